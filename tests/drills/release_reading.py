"""Every command reads the user's files as the user's release does, and names what it does not simulate.

tests/interop/settings.py compares the reading of single values with RocketMQ.
"""

import json
import sys

from command_test import ROOT, main
from whole_job import Answer, write

MASTER = ("brokerName=a", "brokerRole=SYNC_MASTER", "inSyncReplicas=2")
MANIFEST = (ROOT / "docs/examples/k8s/broker.yaml").read_text()


def short_answer(session, *options, fault="process-kill"):
    return Answer(session, "out", *options, "--faults", fault, "--seed=1")


def blank_after_flush_type(session):
    file = write(session, "a.conf", "brokerName=a", "flushDiskType=SYNC_FLUSH ")
    session.run("import", "--conf", file, "--out", "new.json")
    session.run("import", "--conf", file, "--out", "old.json", "--rocketmq=4.9.4")
    for release, used in (("5.1.4", "ASYNC_FLUSH"), ("5.2.0", "SYNC_FLUSH")):
        for source in (f"--conf={file}", "--cluster=new.json", "--cluster=old.json"):
            answer = short_answer(session, source, "--rocketmq", release, fault="power-loss")
            session.check(f"{source}: {release} uses {used}",
                          answer.result["configuration"]["flushDiskType"] == used and (release == "5.1.4")
                          == bool(answer.losses) == len(answer.result["ignored_values"]), answer.shown)
        session.expect(f"lint-conf for {release}", ["lint-conf", file, "--rocketmq", release],
                       2 if release == "5.1.4" else 0)


def blank_in_a_slave(session):
    """The slave becomes a second master, or joins another group."""
    for role, name, status in (("SLAVE ", "a", 2), ("SLAVE", "a ", 1)):
        write(session, "conf/a.conf", *MASTER)
        write(session, "conf/b.conf", f"brokerName={name}", "brokerId=1", f"brokerRole={role}")
        for release, broken in (("5.1.4", True), ("5.2.0", False)):
            answer = short_answer(session, "--conf=conf", "--rocketmq", release)
            session.check(f"'{role}' of '{name}' in {release}", answer.status == (status if broken else 0),
                          answer.shown)
            session.expect("lint-conf agrees", ["lint-conf", "conf", "--rocketmq", release],
                           2 if broken else 0)


def blank_after_a_path(session):
    """The store is then beside its volume."""
    file = write(session, "pod.yaml", MANIFEST.replace("=/data/store", "=/data/store "))
    for release, lost in (("5.1.4", True), ("5.2.0", False)):
        answer = short_answer(session, "--conf", file, "--rocketmq", release)
        session.check(f"a kill in {release}", bool(answer.losses) == lost, answer.shown)


def ha_port(session):
    for port, release, status in ((20912, "5.1.0", 2), (10912, "5.1.0", 0), (20912, "5.1.1", 0)):
        file = write(session, "a.conf", "brokerName=a", f"haListenPort={port}")
        session.expect(f"haListenPort={port} in {release}",
                       ["lint-conf", file, "--strict", "--rocketmq", release], status)
    write(session, "conf/a.conf", *MASTER, "haListenPort=20912")
    for port, status in ((20912, 4), (10912, 0)):
        write(session, "conf/b.conf", "brokerName=a", "brokerId=1", "brokerRole=SLAVE",
              f"haMasterAddress=a.example:{port}")
        answer = short_answer(session, "--conf=conf", "--rocketmq=4.9.4")
        session.check(f"a slave that connects to {port}", answer.status == status, answer.shown)


def has_notice(answer, word):
    return any(word in notice for notice in answer.result["notices"])


def protection_turned_off(session):
    for key in ("putConsumeQueueDataByFileChannel", "timerWheelEnable", "indexFileWriteEnable",
                "forceRegister"):
        for value in ("false", "true"):
            file = write(session, "a.conf", "brokerName=a", f"{key}={value}")
            answer = short_answer(session, "--conf", file, "--rocketmq=5.5.1")
            session.check(f"{key}={value}", has_notice(answer, key) == (value == "false"), answer.shown)


def proxy(session):
    image = "apache/rocketmq:5.3.3"
    for option, other, expected in (("", {"image": image, "command": "sh mqproxy"}, True),
                                    ("", {"image": "example/rocketmq-proxy:1"}, True),
                                    (" --enable-proxy", {"image": "redis"}, True),
                                    ("", {"image": "haproxy"}, False)):
        services = {"ns": {"image": image, "command": "sh mqnamesrv"}, "other": other,
                    "a": {"image": image, "command": "sh mqbroker -n ns:9876" + option}}
        file = write(session, "compose.yaml", "services:",
                     *(f"  {name}: {json.dumps(service)}" for name, service in services.items()))
        answer = short_answer(session, "--conf", file)
        session.check(f"{other}{option}", has_notice(answer, "proxy is not") == expected, answer.shown)
    pod = {"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "gateway"},
           "spec": {"containers": [{"name": "main", "image": image, "command": ["sh", "mqproxy"]}]}}
    answer = short_answer(session, "--conf", write(session, "pods.yaml", MANIFEST, "---", json.dumps(pod)))
    session.check("a pod with a proxy", has_notice(answer, "proxy is not"), answer.shown)


if __name__ == "__main__":
    sys.exit(main(blank_after_flush_type, blank_in_a_slave, blank_after_a_path, ha_port,
                  protection_turned_off, proxy))
