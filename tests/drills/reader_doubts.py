"""The readers name what they do not understand, and clusters that cannot work. Prints TAP.

reader_originals.py covers the shell and the merging of Compose files.
"""

import base64
import json
import sys

from command_test import ROOT, main
from deployments import MASTER, SLAVE, STORE, compose, equal, imported, machines, missing, mounting
from deployments import refused, reported, setting, values, write

SAFE, FAST = (f"brokerName=a\nflushDiskType={mode}_FLUSH\n" for mode in ("SYNC", "ASYNC"))
SOUND = {"restart": "always", "environment": {"NAMESRV_ADDR": "n:9876"}, "volumes": ["./c:/c", STORE]}


def script(text):
    return {"command": ["sh", "-c", text + "; mqbroker -c /c/b.conf"]}


def compose_doubts(session):
    write(session, {"c/b.conf": SAFE, "app.jar": "x" * (5 << 20), "api.yaml": "a: b\n" * 110_000})
    app = {"image": "java", "command": "sh /app.jar", "volumes": ["./app.jar:/app.jar", "./c:/d:ro"]}
    app |= {"env_file": "app.jar", "scale": "$N", "build": "."}
    cluster = imported(session, compose(a=SOUND, app=app), ".")
    equal(session, "another service changes nothing", cluster["missing"] + cluster["warnings"], [])
    for keys, text in (
        ({"build": "."}, "the key build"),
        ({"volumes_from": ["x"]}, "the key volumes_from"),
        ({"deploy": {"mode": "global"}}, "the nodes decide"),
        ({"command": "mqbroker -n a:1;b:1 -c /c/b.conf"}, "unquoted ';'"),
        ({"command": "mqbroker -c /c/b.conf -c /x"}, "second option -c"),
        ({"command": "./mqbroker-own -c /c/b.conf"}, "the command mqbroker-own"),
        ({"volumes": ["./c:/c", "./x:/bin/mqbroker"]}, "the replaced mqbroker"),
        ({"volumes": ["./c:/c", "./c/b.conf:/bin/runbroker.sh"]}, "the replaced runbroker.sh"),
        ({"command": f"sh -c 'mqbroker -c /c/b.conf || rm -r {STORE}'"}, "its store"),
        (script(f"trap 'rm -r {STORE}' EXIT"), "its store"),
        ({"environment": ["JAVA_OPT_EXT=-Duser.home=/dev/shm"]}, "in memory"),
        ({"environment": ["LD_PRELOAD=x.so"]}, "LD_PRELOAD"),
        (script(f"rm -rf {STORE}/*"), "its store"),
        (script("mqadmin updateBrokerConfig -k a -v b"), "updateBrokerConfig"),
        (script("echo a=b >>/c/b.conf") | mounting("c/b.conf"), "/c/b.conf, which is mounted read-only"),
        (script("sed -i s/a/b/ /c/b.conf") | {"volumes": ["./c/b.conf:/c/b.conf"]}, "this use of sed"),
        (script("echo flushDiskType=$${F:-SYNC_FLUSH} >>/c/b.conf") | {"image": "x:5.3.3"}, "flushDiskType"),
        (script("echo storePathRootDir=s >>/c/b.conf; cd /m") | {"tmpfs": "/m"}, "in memory"),
        (script("echo storePathCommitLog=/c/l,/m/l >>/c/b.conf") | {"tmpfs": "/m"}, "in memory"),
    ):
        reported(session, f"a doubt about {keys}", compose(a=SOUND | keys), "missing", text)
    for command, wanted in (("sed -i s/a/b/ /d/b.conf", True), ("/tune", True), ("chown 1 /d", False)):
        files = compose(a=SOUND, init={"image": "busybox", "command": command, "volumes": ["./c:/d"]})
        reported(session, f"another service runs {command}", files, "missing", "init can change", wanted)
    files = compose(a=SOUND, init={"image": "busybox", "command": "/tune", "volumes_from": ["a"]})
    reported(session, "another service borrows the mounts", files, "missing", "volumes_from")


def accepting(session):
    cluster = imported(session, compose(a=SOUND | script("tune --key=hunter2")) | {"c/b.conf": SAFE}, ".")
    session.check("a doubt does not quote arguments", "hunter2" not in str(cluster))
    for source in ("--conf=.", "--cluster=cluster.json"):
        run = ["run", source, "--faults=process-kill", "--seed=1"]
        session.expect(f"a doubt makes {source} inconclusive", run, 4, "--as-read")
        session.expect("--as-read accepts it, and lists it", [*run, "--as-read"], 0, "Accepted as read")
    imported(session, compose(a=SOUND | script("echo flushDiskType=$$(ask) >>/c/b.conf")))
    session.expect("it supplies no unknown value", [*run, "--as-read"], 4, "flushDiskType")
    both = SOUND | script("tune")
    refused(session, compose(a=both, b=both), "the command tune")


def broken_clusters(session):
    write(session, {"c/b.conf": MASTER, "s": SLAVE, "moved": "storePathRootDir=/d\n"})
    for keys, text in (
        ({"restart": "no"}, "nothing restarts a or b"),
        ({"environment": {}}, "reaches no name server"),
        ({"environment": ["NAMESRV_ADDR=localhost:9876"]}, "reaches no name server"),
        ({"ports": ["10911:10911"]}, "both publish the port 10911"),
        ({"network_mode": "host"}, "both use the port"),
    ):
        reported(session, text, compose(a=SOUND | keys, b=SOUND | mounting("s") | keys), "warnings", text)
    old = compose(a=mounting("moved", "./d:/d") | {"image": "apache/rocketmq:4.9.2"})
    reported(session, "the CommitLog of 4.9.2", old, "warnings", f"{STORE}/commitlog is on no volume")
    line = "brokerIP1=h\nstorePathRootDir=/s\n"
    for port, wanted in ((10911, True), (10912, True), (10921, False)):
        found = str(imported(session, {"m": MASTER + line, "s": f"{SLAVE}{line}listenPort={port}"}))
        equal(session, f"a slave at {port}", ("both use" in found, "both keep" in found), (wanted, True))
    for line, shared in (("localhost:9876", True), ("localhost:9876;n:9876", False)):
        files = {"m": f"{MASTER}namesrvAddr={line}\n", "s": f"{SLAVE}namesrvAddr={line}\n"}
        equal(session, f"one host with {line}", all(machines(imported(session, files))), shared)
    for line in ("haMasterAddress=127.0.0.1:10912", "brokerIP2=127.0.0.1"):
        write(session, {"m": MASTER, "s": SLAVE + line})
        session.expect(line, ["check", "--conf=m", "--conf=s"], 0, "only loopback")
    run = ["run", "--conf", ROOT / "docs/examples/dledger", "--faults=destroyed", "--seed=1", "--fix-out=f"]
    session.expect("peers on loopback are lost together", [*run, "--expect=acked_loss=0"], 1, "To test")


def item(kind, name, space=None, **members):
    return {"apiVersion": "v1", "kind": kind, "metadata": {"name": name, "namespace": space}} | members


def settings(name, text, space=None):
    return item("ConfigMap", name, space, data={"b": text})


def brokers(conf=None, container=None, replicas=1, **spec):
    mounts = [{"name": "conf", "mountPath": "/c"}, {"name": "store", "mountPath": STORE}]
    broker = {"image": "apache/rocketmq:5.3.3", "command": ["mqbroker", "-c", "/c/b"], "volumeMounts": mounts}
    volumes = [{"name": "conf"} | (conf or {"configMap": {"name": "safe"}})]
    volumes += [{"name": "store", "nfs": {"server": "nas", "path": "/mq"}}]
    pod = {"containers": [broker | (container or {})], "volumes": volumes} | spec
    return item("StatefulSet", "mq", spec={"replicas": replicas, "template": {"spec": pod}})


def manifest(*objects):
    return {"m.json": json.dumps(item("List", "", items=[settings("safe", SAFE), *objects]))}


def manifest_forms(session):
    fast = settings("fast", FAST)
    sources = [{"configMap": {"name": name}} for name in ("safe", "fast")]
    binary = item("ConfigMap", "fast", binaryData={"b": base64.b64encode(FAST.encode()).decode()})
    folder = {"configMap": {"name": "fast", "items": [{"key": "b", "path": "x/b"}]}}
    part = {"volumeMounts": [{"name": "conf", "mountPath": "/c", "subPath": "x"}]}
    secret = {"env": [{"name": "F", "valueFrom": {"secretKeyRef": {"name": "s", "key": "k"}}}]}
    secret["command"] = ["mqbroker", "-c", "/c/$(F)"]
    pod = item("Pod", "p", spec=brokers(sources[1])["spec"]["template"]["spec"])
    pod["metadata"]["ownerReferences"] = [{"kind": "ReplicaSet", "name": "gone-1"}]
    for name, objects in (
        ("the last projected source", [fast, brokers({"projected": {"sources": sources}})]),
        ("binaryData", [binary, brokers(sources[1])]),
        ("a directory as subPath", [fast, brokers(folder, part)]),
        ("secretKeyRef", [fast, item("Secret", "s", stringData={"k": "b"}), brokers(sources[1], secret)]),
        ("a pod without its owner", [fast, pod]),
    ):
        cluster = imported(session, manifest(*objects) | {"app.yaml": "kind: {{ .Values.kind }}\n"}, ".")
        equal(session, name, (setting(cluster, "flushDiskType"), missing(cluster)), (["ASYNC_FLUSH"], []))
    text = manifest(brokers())["m.json"]
    refused(session, {"m.json": f"```\n{text}\n```"}, "m.json:1: invalid", ".")
    equal(session, "any list", len(imported(session, {"m.json": text.replace("List", "list")})["conf"]), 1)
    pair = brokers({"configMap": {"name": "any"}}, replicas=2)
    nameless = settings("any", "flushDiskType=SYNC_FLUSH")
    reported(session, "pods on one share", manifest(nameless, pair), "warnings", "both keep")
    pair["spec"]["volumeClaimTemplates"] = [item("", "store", spec={"storageClassName": "disk"})]
    rule = {"key": "kubernetes.io/hostname", "operator": "In", "values": ["a"]}
    pin = {"nodeAffinity": {"required": {"nodeSelectorTerms": [{"matchExpressions": [rule]}]}}}
    specs = {"a": {"claimRef": {"name": "backup"}}, "b": pin, "c": pin}
    disks = [item("PersistentVolume", n, spec=specs[n] | {"storageClassName": "disk"}) for n in specs]
    cluster = imported(session, manifest(nameless, pair, *disks))
    equal(session, "volumes on one node", machines(cluster), ["the node a"] * 2)


def manifest_doubts(session):
    init = {"name": "i", "command": ["/tune"], "volumeMounts": [{"name": "store", "mountPath": "/s"}]}
    home = {"image": "own/mq:5.3.3", "env": [{"name": "JAVA_OPTS", "value": "-Duser.home=/home/rocketmq"}]}
    old = item("Broker", "b", spec={"replicationMode": "SYNC"}, apiVersion="rocketmq.apache.org/v1alpha1")
    own = {"env": [{"name": "P", "valueFrom": {"fieldRef": {"fieldPath": "metadata.name"}}}]}
    own |= {"command": ["mqbroker"], "volumeMounts": [{"mountPath": STORE, "subPathExpr": "$(P)"}]}
    own["volumeMounts"][0]["name"] = "store"
    for objects, text in (
        ([brokers(None, own) | {"kind": "Deployment"}], "an empty store"),
        ([brokers(initContainers=[init])], "mq-0/i can change"),
        ([brokers(runtimeClassName="x")], "the key runtimeClassName"),
        ([brokers(None, {"lifecycle": {"preStop": {"exec": {"command": ["/wipe"]}}}})], "hook preStop"),
        ([brokers() | {"kind": "CloneSet"}], "the kind CloneSet"),
        ([brokers(), settings("safe", FAST, "other")], "both define ConfigMap/safe"),
        ([brokers(None, home)], "only the image knows"),
        ([brokers(securityContext={"runAsUser": 1000})], "only the image knows"),
        ([old], "early operator"),
    ):
        reported(session, f"a doubt: {text}", manifest(*objects), "missing", text)
    for resources, wanted in (("m.json", []), ("m.json, ../base", ["--as-read"]), ("", ["--as-read"])):
        files = manifest(brokers()) | {"kustomization.yaml": f"resources: [{resources}]\n"}
        equal(session, f"a Kustomization of [{resources}]", missing(imported(session, files, ".")), wanted)
    files = {"d/m.json": manifest(brokers())["m.json"], "d/app/kustomization.yaml": "namePrefix: x\n"}
    equal(session, "another Kustomization", set(missing(imported(session, files, "d"))), {"--as-read"})
    sources = [{"configMapRef": {"name": name}} for name in ("env", "absent")]
    for name in ("b", "HOSTNAME"):
        keys = {"command": ["mqbroker", "-c", f"/c/$({name})"], "envFrom": sources}
        refused(session, manifest(settings("env", "b"), brokers(None, keys)), f"$({name}) is not in")


def spring_forms(session):
    key = "rocketmq.producer.send-message-timeout"
    nested = "rocketmq:\n  producer:\n    send-message-timeout: 700\n"
    for number, (name, text, wanted) in enumerate(
        (
            ("a.yml", key + ": 700 # ms\n", "700 ms"),
            ("a.yml", nested + "services:\n  kind: x\n", "700 ms"),
            ("a.yml", " " + nested.replace("\n", "\n\u00a0"), "700 ms"),
            ("a.properties", f"t=700\n{key.title()}=${{t:9000}}\n", "700 ms"),
            ("a.yml", nested + "spring.config.activate.on-profile: dev\n", None),
            ("application-dev.yml", nested, None),
        )
    ):
        cluster = imported(session, {f"{number}/b.conf": SAFE, f"{number}/{name}": text}, str(number))
        found = (values(cluster).get("producer/timeout"), missing(cluster))
        equal(session, f"{name} with {text!r}", found, (wanted, [] if wanted else ["producer/timeout"]))


if __name__ == "__main__":
    sys.exit(main(compose_doubts, accepting, broken_clusters, manifest_forms, manifest_doubts, spring_forms))
