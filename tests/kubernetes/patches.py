"""A real API server takes each patched manifest as an update of the original. Prints TAP.

No pod runs. The operator's resource has a definition without a schema, so its claim template is also
checked as a PersistentVolumeClaim.
"""

import json
import re
import sys
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "drills"))
from command_test import ROOT, main  # noqa: E402
from patched_manifests import LAYOUTS, apply_patch, workload, write_fix  # noqa: E402
from real_cluster import RealCluster, programs  # noqa: E402

ANY_OBJECT = {"openAPIV3Schema": {"type": "object", "x-kubernetes-preserve-unknown-fields": True}}
BROKER_DEFINITION = {
    "metadata": {"name": "brokers.rocketmq.apache.org"},
    "spec": {
        "group": "rocketmq.apache.org",
        "scope": "Namespaced",
        "names": {"plural": "brokers", "kind": "Broker"},
        "versions": [{"name": "v1alpha1", "served": True, "storage": True, "schema": ANY_OBJECT}],
    },
}


def patches(session):
    def kubectl(space, *words, **options):
        return session.command(
            programs() / "kubectl",
            "--kubeconfig=kubeconfig",
            "--cache-dir=cache",
            "--namespace",
            space,
            *words,
            **options,
        )

    def expect(what, status, space, file, *flags, **options):
        done = kubectl(space, "apply", "--validate=strict", "-f", file, *flags, **options)
        session.check(f"{space}: {what}", done.returncode == status, done.stderr)

    def apply_on_server(name, *remedy):
        cluster.call("POST", "/api/v1/namespaces", {"metadata": {"name": name}})
        steps = " ".join(write_fix(session, name, workload()).stdout.split())
        session.check(f"{name}: the steps warn of it", "delete the Deployment first" in steps, steps)
        expect("the original is accepted", 0, name, name, "--server-side")
        apply_patch(session, name)
        expect("the new strategy is refused", 1, name, name, "--server-side")
        kubectl(name, *remedy)
        expect("it is accepted after the remedy", 0, name, name, "--server-side")

    with RealCluster(session.folder) as cluster:
        cluster.start()
        cluster.call("POST", "/apis/apiextensions.k8s.io/v1/customresourcedefinitions", BROKER_DEFINITION)
        cluster.wait_for("the definition", lambda: cluster.call("GET", "/apis/rocketmq.apache.org/v1alpha1"))
        expect(
            "a Deployment has no claim templates",
            1,
            "default",
            "-",
            input=workload() + "  volumeClaimTemplates: []\n",
        )
        for name, text in LAYOUTS.items():
            cluster.call("POST", "/api/v1/namespaces", {"metadata": {"name": name}})
            fix = write_fix(session, name, text)
            expect("the original is accepted", 0, name, name)
            session.check(
                f"{name}: the patch applies", apply_patch(session, name).returncode == 0, fix.stdout
            )
            for kind in re.findall(r"elete\s+the\s+(StatefulSet|ConfigMap)", fix.stdout):
                expect("the printed deletion is needed", 1, name, name)
                kubectl(name, "delete", kind, "mq")
            expect("the patched manifests are accepted", 0, name, name)
            stored = kubectl(
                name, "get", "configmap,deployment,statefulset,broker,pvc,storageclass", "-oyaml"
            )
            session.expect(
                f"{name}: what the server has stored loses nothing",
                ["run", "--conf=-", "--faults=power-loss", "--seed=1", "--expect=acked_loss=0", "--quiet"],
                0,
                input=stored.stdout,
            )
        apply_on_server("server-side-deleted", "delete", "deployment", "mq")
        manual = (ROOT / "docs/reference/manifests.md").read_text()
        change = re.search(r"kubectl patch deployment NAME --patch '(.*)'", manual)[1]
        apply_on_server("server-side-patched", "patch", "deployment", "mq", "--patch", change)
        broker = cluster.call("GET", "/apis/rocketmq.apache.org/v1alpha1/namespaces/operator/brokers/orders")
        claim = {
            "apiVersion": "v1",
            "kind": "PersistentVolumeClaim",
            **broker["spec"]["volumeClaimTemplates"][0],
        }
        expect("its claim template is a valid claim", 0, "operator", "-", input=json.dumps(claim))


if __name__ == "__main__":
    sys.exit(main(patches))
