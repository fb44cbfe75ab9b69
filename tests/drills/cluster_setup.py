"""How a run sets up its cluster, and the verdicts of runs that show nothing. Prints TAP:

    DRYDOCK=build/tools/cli/drydock python3 tests/drills/cluster_setup.py
"""

import json
import os
import subprocess
import sys
import tempfile
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
sys.path.insert(0, str(ROOT / "tests" / "guards"))
import tap  # noqa: E402

DRYDOCK = os.path.abspath(os.environ["DRYDOCK"])
CONF = ROOT / "tests" / "cases" / "conf"
DRILLS = ROOT / "tests" / "cases" / "drills"

POWER_LOSS = [{"do": "host.power-loss", "on": "m", "when": {"at": "1 s"}, "for": "1 s"}]
DESTROY = [{"do": "host.destroy", "on": "m", "when": {"at": "1 s"}}]
FAILOVER = [*DESTROY, {"do": "operator.promote", "on": "role:slave", "when": {"at": "3 s"}}]


def cluster(slaves, faults=None, prepare="120 s"):
    """Returns a drill with a master, `slaves` slaves, a producer and a consumer."""
    disk = {"disk": {"profile": "local-nvme", "size": "64 GiB"}, "boot": "2 s"}
    hosts = {"m": disk, "ns": {}, "app": {}}
    brokers = {"master-a": {"host": "m", "role": "master"}}
    for number in range(1, slaves + 1):
        hosts[f"s{number}"] = disk
        brokers[f"slave-{number}"] = {"host": f"s{number}", "role": "slave"}
    producer = {"host": "app", "topic": "t", "queues": 4, "body": "1 KiB", "rate": "20/s", "in_flight": 32,
                "timeout": "3 s", "retries": 2}
    hold = {"at_most": "120 s", "until": "writes-resume", "then": "1 s"} if faults else "1 s"
    phases = {"warm": "2 s", "inject": "4 s", "hold": hold, "heal": "1 s", "settle": "10 s", "judge": "60 s"}
    drill = {"drill": "cluster", "title": "A cluster", "seeds": "1",
             "topology": {"hosts": hosts, "name_servers": {"names": {"host": "ns"}}, "brokers": brokers},
             "load": {"producers": {"p": producer}, "consumers": {"c": {"host": "app", "topic": "t"}}},
             "phases": {"prepare": prepare, **phases} if prepare else phases}
    if faults:
        drill["faults"] = {"fault": faults}
    return drill


class Result:
    """Runs a drill, which is a file or a dictionary, and holds its exit status and result.json."""

    def __init__(self, drill, *arguments):
        with tempfile.TemporaryDirectory() as folder:
            if isinstance(drill, dict):
                (Path(folder) / "drill.json").write_text(json.dumps(drill))
                drill = Path(folder) / "drill.json"
            done = subprocess.run([DRYDOCK, "run", drill, "--jobs", "1", "--out", folder, *arguments],
                                  capture_output=True, text=True, check=False)
            if done.returncode == 2:
                raise RuntimeError(done.stderr)
            self.status = done.returncode
            self.cells = json.loads((Path(folder) / "result.json").read_text())["cells"]
        self.run = self.cells[0]["runs"][0]
        self.loss = self.run["loss"]
        self.lost = len(self.loss["lost"] or [])
        self.resumed = self.run["rto"]["fault_ns"] is not None
        self.why = f"exit {self.status}; {self.run['note']}; {self.lost} lost; " + str(
            {key: value for key, value in self.loss.items() if key != "lost"})


def prepared_clusters(report):
    for conf, slaves in (("three", 2), ("async-two", 1), ("recommended", 4), ("no-auto-topic", 0)):
        result = Result(cluster(slaves), "--conf", CONF / f"{conf}.conf")
        unacknowledged = sum(result.loss[key] for key in ("failed", "unknown_stored", "unknown_absent"))
        report.check(f"{conf}.conf with {slaves} slaves: every send succeeds once, and is consumed",
                     result.status == 0 and unacknowledged == 0 and result.loss["duplicates"] == 0
                     and result.run["deliveries"]["delivered"] == result.loss["acked"] > 100
                     and result.run["note"] == "", result.why)
    for limit, why in (("3 s", "slave-1 was not replicating from master-a"),
                       ({"at_most": "30 s"}, "slave-1 had not copied the topics")):
        result = Result({**cluster(1, prepare=limit), "timing": {"timers": "fresh"}})
        report.check(f"a preparation that runs out of time says: {why}",
                     why in result.run["note"] and result.loss["acked"] > 100, result.why)


def manual_topics(report):
    settings = ("--conf", CONF / "no-auto-topic.conf", "--set", "flushDiskType=SYNC_FLUSH")
    result = Result(cluster(0, POWER_LOSS, prepare=None), *settings)
    report.check("with autoCreateTopicEnable=false the topic exists, also after a power loss",
                 result.status == 0 and result.resumed, result.why)
    result = Result(cluster(1, FAILOVER, prepare=None), *settings)
    report.check("a promoted slave knows that topic", result.resumed, result.why)
    result = Result(cluster(0, prepare=None), "--set", "autoCreateSubscriptionGroup=false")
    report.check("with autoCreateSubscriptionGroup=false the consumer gets every message",
                 result.run["deliveries"]["delivered"] == result.loss["acked"] > 100, result.why)


def failovers(report):
    conf = ("--conf", CONF / "recommended.conf")
    result = Result(cluster(2, FAILOVER), *conf)
    report.check("the second slave follows the promoted one, so writes resume",
                 result.status == 0 and result.resumed and result.lost == 0, result.why)
    result = Result(cluster(2, FAILOVER), *conf, "--set", "haMasterAddress=127.0.0.1:10912",
                    "--rocketmq", "4.9.8")
    report.check("so does a slave with haMasterAddress in RocketMQ 4.9",
                 result.status == 0 and result.resumed and result.lost == 0, result.why)
    lagging = {"do": "net.partition", "on": "s1", "from": "m", "when": {"at": "0 s"}}
    result = Result(cluster(2, [*FAILOVER, lagging]), *conf)
    report.check("the slave with the longest log is promoted",
                 result.run["faults"][1]["target"] == "slave-2" and result.lost == 0, result.why)
    result = Result(cluster(0, DESTROY))
    report.check("a destroyed broker without a slave loses every message",
                 result.status == 1 and result.lost == result.loss["acked"] > 0, result.why)


def broker_names(report):
    drill = DRILLS / "mismatched-broker-name.json"
    master = ("--conf", f"master={CONF / 'other-name-master.conf'}")
    slave = ("--conf", f"slave={CONF / 'other-name-slave.conf'}")
    result = Result(drill, *master, *slave)
    report.check("a slave with another brokerName copies nothing",
                 result.status == 0 and result.lost >= 390, result.why)
    for title, arguments in (
            ("another brokerName and haMasterAddress in RocketMQ 4.9",
             (*master, *slave, "--set", "haMasterAddress=127.0.0.1:10912", "--rocketmq", "4.9.8")),
            ("no file", master),
            ("a file without brokerName", (*master, "--conf", f"slave={CONF / 'pair-slave.conf'}")),
            ("a master without a file", slave)):
        result = Result(drill, *arguments)
        report.check(f"a slave with {title} follows its master",
                     result.lost < 5 and result.loss["acked"] > 390, result.why)


def no_acknowledgement(report):
    drill = json.loads((DRILLS / "no-fault.json").read_text())
    too_large = ("--set", "maxMessageSize=512")
    result = Result(drill, *too_large)
    report.check("a run in which every send is refused fails, and names the refusal",
                 result.status == 1 and result.run["signature"] == "liveness/no-ack"
                 and "401 of 401 sends got MESSAGE_ILLEGAL" in result.run["note"]
                 and "maxMessageSize=512" in result.run["note"], result.why)
    result = Result({**drill, "demands": "safety"}, "--conf", CONF / "three.conf")
    report.check("so does a run in which every send waits in vain for a slave",
                 result.status == 1 and "3 copies" in result.run["note"], result.why)
    for condition, status in (("send.acked = 0", 0), ("send.acked >= 0", 0), ("duplicates = 0", 1)):
        result = Result({**drill, "expectations": [{"every_run": condition}]}, *too_large)
        report.check(f"with the expectation {condition} the exit status is {status}",
                     result.status == status, result.why)


def too_few_seeds(report):
    drill = json.loads((DRILLS / "no-fault.json").read_text())
    drill["seeds"] = "1..2"
    for over, condition, seeds, status in (("total", "acked_loss > 0", "1", 4),
                                           ("p90", "acked_loss > 0", "1", 4),
                                           ("total", "acked_loss > 0", "1..2", 1),
                                           ("total", "send.acked > 0", "1", 0),
                                           ("total", "send.acked < 1", "1", 1),
                                           ("every_run", "acked_loss > 0", "1", 1)):
        result = Result({**drill, "expectations": [{over: condition}]}, "--seed", seeds)
        report.check(f"{over} {condition} with seeds {seeds} of 1..2 exits with {status}",
                     result.status == status, result.why)
    result = Result(ROOT / "scenarios" / "ack-matrix.json", "--seed", "1")
    report.check("ack-matrix with one seed is not a failure", result.status in (0, 4),
                 str([(cell["id"], cell["verdict"]) for cell in result.cells]))


def main():
    report = tap.Report()
    for part in (prepared_clusters, manual_topics, failovers, broker_names, no_acknowledgement,
                 too_few_seeds):
        part(report)
    return report.finish()


if __name__ == "__main__":
    sys.exit(main())
