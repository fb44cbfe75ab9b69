"""`drydock explore --on kubernetes` with a real kubectl, API server and Job controller.

No pod is run, because the cluster has no kubelet. The test runs each pod's command as a process, and sets
the pod's status as a kubelet would.
"""

import os
import re
import signal
import subprocess
import sys
from pathlib import Path

from shard_checks import EXPLORE, ODD, Waiting, local_shards, main, recorded, refused, run_container

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "kubernetes"))
from real_cluster import RealCluster, programs  # noqa: E402

PODS = "/api/v1/namespaces/default/pods"
JOBS = "/apis/batch/v1/namespaces/default/jobs"
INDEX = "batch.kubernetes.io/job-completion-index"
ON_KUBERNETES = [*EXPLORE, "--runs", 50, "--shards", 3, "--on", "kubernetes", "--image", "drydock:test",
                 "--volume", "shared", "--shrink-for", "0s"]


def pending_pods(cluster, count):
    """Waits for that many pending pods, and returns them in the order of their indexes."""
    def pending():
        return cluster.call("GET", PODS + "?fieldSelector=status.phase=Pending")["items"]

    cluster.wait_for(f"{count} pods", lambda: len(pending()) == count)
    return sorted(pending(), key=lambda pod: pod["metadata"]["annotations"][INDEX])


def set_phase(cluster, pod, phase):
    cluster.call("PATCH", f"{PODS}/{pod['metadata']['name']}/status", {"status": {"phase": phase}})


def run_pod(cluster, pod):
    container, = pod["spec"]["containers"]
    variables = {variable["name"]: pod["metadata"]["annotations"][INDEX] for variable in container["env"]
                 if INDEX in variable["valueFrom"]["fieldRef"]["fieldPath"]}
    set_phase(cluster, pod, "Failed" if run_container(container, variables) else "Succeeded")


def indexed_job(session):
    expected = local_shards(session, EXPLORE, (17, 17, 16))
    with RealCluster(session.folder, "job-controller,garbage-collector-controller") as cluster:
        cluster.start()
        environment = {"PATH": f"{programs()}:{os.defpath}", "HOME": str(session.folder),
                       "KUBECONFIG": str(session.folder / "kubeconfig")}
        arguments = [*ON_KUBERNETES, "--work", ODD, "--store", "runs.db"]
        with Waiting(session, arguments, environment) as first:
            session.check("the API server accepts the Job", first.shows("as job job.batch/"), first.output())
            pods = pending_pods(cluster, 3)
            run_pod(cluster, pods[0])
            set_phase(cluster, pods[1], "Running")
            session.check("progress shows the state of the pods",
                          first.shows("1 of 3 finished, 1 running, 1 waiting"), first.output())
            set_phase(cluster, pods[2], "Failed")
            session.check("a failed pod's shard is submitted again while another pod still runs",
                          first.shows("resubmitted   shard 3 of 3"), first.output())
            first.process.send_signal(signal.SIGINT)
            first.status()
            cancel = re.search(r"or run (kubectl .*)", first.output())[1]
        with Waiting(session, arguments, environment) as second:
            second.shows("1 of 3 finished")
            for pod in (pods[1], *pending_pods(cluster, 1)):
                run_pod(cluster, pod)
            session.check("after an interrupt, the same command finds both Jobs and submits nothing",
                          second.status() == 1 and len(cluster.call("GET", JOBS)["items"]) == 2,
                          second.output())
        session.check("the merged runs equal those of the same shards run locally",
                      recorded(session.folder / "runs.db") == expected)
        subprocess.run(cancel.split(), env=environment, check=True, capture_output=True)
        session.check("the printed command deletes the Jobs", not cluster.call("GET", JOBS)["items"])
        refused(session, "a rejected Job is reported with the server's reason",
                [*ON_KUBERNETES, "--engine-option=--namespace=none"], "did not accept.*not found",
                env=environment)


if __name__ == "__main__":
    sys.exit(main(indexed_job))
