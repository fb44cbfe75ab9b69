"""Every command takes the same cluster, and a drill grows to hold it."""

import json
import sys

import command_test
from command_test import ROOT, sizes

EXAMPLES = ROOT / "docs" / "examples"
SYNC = "flushDiskType=SYNC_FLUSH\n"
FILES = {
    "one.conf": SYNC,
    "async.conf": "flushDiskType=ASYNC_FLUSH\n",
    "pair.conf": SYNC + "brokerRole=SYNC_MASTER\n",
    "controller.conf": SYNC + "enableControllerMode=true\nallAckInSyncStateSet=true\n"
                              "namesrvAddr=n1:9876;n2:9876;n3:9876\n",
    "dledger.conf": "enableDLegerCommitLog=true\n",
    "slave.conf": SYNC + "brokerRole=SLAVE\nbrokerId=1\n",
    "mixed/a.conf": SYNC + "brokerName=a\n",
    "mixed/b.conf": "brokerName=b\n",
}
# The options, the number of brokers, and a key of the topology that shows the mode.
CLUSTERS = {
    "classic": (["--conf", "pair.conf"], 2, "slave"),
    "controller": (["--conf", "controller.conf"], 2, "controllers"),
    "dledger": (["--conf", "dledger.conf"], 3, "dledger"),
    "fenced": (["--conf", "one.conf", "--ha", "fenced"], 1, "fencing"),
    "shared_fs": (["--conf", "one.conf", "--ha", "shared-fs"], 1, "shared_fs"),
    "k8s": (["--conf", "one.conf", "--ha", "k8s-pv"], 1, "pod"),
    "replicated pods": (["--conf", "controller.conf", "--ha", "k8s-pv"], 2, "pod"),
    "two groups": (["--conf", EXAMPLES / "two-groups"], 4, "group"),
}
QUICK = ["--rate", sizes.size("5/s", "100/s"), "--boot-time", "2s", "--operator-delay", "5s"]


def write(session, files=None, **drills):
    texts = {**FILES, **(files or {}), **{f"{name}.json": json.dumps(each) for name, each in drills.items()}}
    for name, text in texts.items():
        (session.folder / name).parent.mkdir(exist_ok=True)
        (session.folder / name).write_text(text)


def checked(session, *arguments):
    done = session.run("check", *arguments)
    assert done.returncode == 0, done.stderr
    return json.loads(done.stdout)


def losses(session, *arguments):
    """Returns the exit status, and the faults under which a message is lost."""
    done = session.run("run", *arguments, "--json")
    assert done.stdout, done.stderr
    return done.returncode, {cell["values"]["fault"] for cell in json.loads(done.stdout)["cells"]
                             if cell["quantiles"]["lost"]}


def kill(target):
    return {"faults": {"kill": [{"do": "process.kill", "on": target, "for": "1 s"}]}}


def every_command(session):
    write(session, kill=kill("role:master"))
    modes = (ROOT / "scenarios/src/ha/modes.txt").read_text().split()
    session.check("every mode has a cluster here", set(modes) <= set(CLUSTERS))
    for name, (cluster, brokers, key) in CLUSTERS.items():
        options = [*cluster, *QUICK]
        session.expect(f"{name}: init", ["init", f"{name}.json", *options], 0)
        for what, arguments in (("check", options), ("check with a drill", ["kill.json", *options]),
                                ("the drill of init", [f"{name}.json"])):
            topology = checked(session, *arguments)["topology"]
            session.check(f"{name}: {what} has the brokers and the mode",
                          len(topology["brokers"]) == brokers and f'"{key}"' in json.dumps(topology),
                          str(topology))
        session.expect(f"{name}: run", ["run", *options, "--seed", "1"], 0, "host destroyed")
        session.expect(f"{name}: run with a drill", ["run", "kill.json", *options], 0, "PASS")
        session.expect(f"{name}: why", ["why", *options, "--seed", "1"], 0)
        session.expect(f"{name}: capacity", ["capacity", *cluster, "--max-rate", "100", "--p99", "1s"], 0,
                       "at least 100/s")
        runs = sizes.size(3, 40)
        done = session.run("explore", *options, "--runs", runs, "--shrink-for", "0s", "--rocketmq", "5.5.1")
        session.check(f"{name}: explore searches under the preset of the release",
                      done.returncode in (0, 1) and "your-cluster; rocketmq-5.5.1" in done.stdout,
                      done.stdout + done.stderr)
        # RocketMQ itself has none of the modes of --ha.
        session.expect(f"{name}: confirm", ["confirm", *options, "--only", "simulator", "--sim-seed", "1"], 4,
                       "cannot reproduce any cell" if "--ha" in cluster else "results are missing")


def flags(session):
    write(session)
    given = ["--rate", "2000/s", "--body", "4KiB", "--send-timeout", "7s", "--send-retries", "0",
             "--disk", "sata-ssd", "--memory", "32GiB"]
    for job in ([], ["power-loss"], ["quarterly/failover"], ["compare-ha/yours"]):
        drill = checked(session, *job, "--conf", "pair.conf", *given)
        producer, topology = drill["load"]["producers"]["producer"], drill["topology"]
        hosts = [topology["hosts"][broker["host"]] for broker in topology["brokers"].values()]
        session.check(f"the flags reach {job or 'the main job'}",
                      [producer[key] for key in ("rate", "body", "timeout", "retries")]
                      == ["2000/s", "4KiB", "7s", 0] and producer["in_flight"] >= 200
                      and all(host["disk"]["profile"] == "sata-ssd" and host["memory"] == {"size": "32GiB"}
                              for host in hosts), str(drill))
    for flag in (*given[::2], "--ha"):
        session.expect(f"a wrong {flag} is named", ["check", "--conf", "one.conf", flag, "x"], 2,
                       f"drydock: {flag}: ")
    session.expect("a mode without replicas refuses them",
                   ["check", "--conf", "dledger.conf", "--ha", "fenced"], 2, "this mode has no replicas")
    session.expect("the command that repeats a failure has the flags",
                   ["run", "--conf", "async.conf", "--ha", "fenced", *QUICK, "--seed", "1", "--json",
                    "--expect", "acked_loss = 0"], 1, "--ha fenced --rate")


def one_rule(session):
    write(session, slave=kill("role:slave"), controller=kill("role:controller"))
    for job in ([], ["quarterly/failover"], ["compare-ha/yours"], ["partition"]):
        servers = checked(session, *job, "--conf", "controller.conf")["topology"]["name_servers"]
        session.check(f"{job or 'the main job'} has the listed name servers", len(servers) == 3, str(servers))
    session.run("import", "--conf", "controller.conf", "--out", "c.json")
    drill = checked(session, "partition", "--conf", "controller.conf")
    session.check("--conf and --cluster give one drill, in the cluster's mode",
                  "controllers" in drill["topology"]
                  and drill == checked(session, "partition", "--cluster", "c.json"))
    write(session, {"copy.json": (ROOT / "scenarios/k8s/failover.json").read_text() + "\n"})
    drill = checked(session, "copy.json", "--conf", "async.conf")
    session.check("an edited copy of k8s/failover takes the user's flush mode too",
                  drill == checked(session, "k8s/failover", "--conf", "async.conf")
                  and drill["conf"]["broker-a"]["flushDiskType"] == "ASYNC_FLUSH", str(drill))
    for role in ("slave", "controller"):
        session.expect(f"a drill for a {role} runs on a cluster that has one",
                       ["run", f"{role}.json", "--conf", "controller.conf", *QUICK], 0, "PASS")
        session.expect(f"the missing {role} is named", ["run", f"{role}.json", "--conf", "one.conf"], 2,
                       f"role '{role}'")
    found = losses(session, "power-loss", "--conf", "mixed", "--seed", "1..2")
    session.check("a drill for one broker finds the group that flushes late", found == (1, {"power-loss-b"}),
                  str(found))


def shared_host(session):
    for address, more, expected in (("192.0.2.1", [], {"destroyed"}), ("127.0.0.1", [], {"destroyed"}),
                                    ("192.0.2.1", ["--separate-hosts"], set())):
        common = SYNC + f"brokerName=a\ninSyncReplicas=2\nbrokerIP1={address}\n"
        write(session, {f"three/{i}.conf": common + f"brokerId={i}\nbrokerRole={role}\n"
                        for i, role in enumerate(("SYNC_MASTER", "SLAVE", "SLAVE"))})
        found = losses(session, "--conf", "three", *more, *QUICK, "--seed", "1")
        session.check(f"three copies at {address} {more} are lost under {expected or 'no fault'}",
                      found == (0, expected), str(found))
    session.expect("the note names the flag", ["check", "--conf", "three"], 0, "--separate-hosts")
    peers = "dLegerSelfId=n0\ndLegerPeers=n0-192.0.2.9:1;n1-192.0.2.1:2;n2-192.0.2.1:3\n"
    write(session, {"peers.conf": FILES["dledger.conf"] + peers})
    session.expect("the faults hit the host with the majority, although its peers have no file",
                   ["run", "--conf", "peers.conf", *QUICK, "--seed", "1", "--strict"], 0,
                   "2 brokers of a group share one host")
    session.expect("a drill that places the brokers itself warns of that",
                   ["check", "dledger/failover", "--conf", "peers.conf"], 0, "WARNING: Your brokers share")


def stores(session):
    manifest = (EXAMPLES / "k8s/broker.yaml").read_text().replace("cloud-ssd", "local-path")
    compose = ("services: {b: {image: 'apache/rocketmq:5.3.3', command: sh mqbroker,"
               " tmpfs: [/home/rocketmq/store]}}\n")
    write(session, {"pods/pod.yaml": manifest, "pods/stray.conf": SYNC, "compose.yml": compose})
    pod = ["--conf", "pods/pod.yaml"]
    for name, options, status, text in (
        ("a file does not silently replace a ConfigMap", ["--conf", "pods"], 2, "both manifests and"),
        ("files add no pods", [*pod, "--conf", "one.conf", "--conf", "slave.conf"], 4, "--conf describes 2"),
        ("a moved store needs a flag", [*pod, "--set", "storePathRootDir=/x"], 4, "--pod-volume"),
        ("a store on a tmpfs does not pass", ["--conf", "compose.yml"], 4, "in memory"),
        ("replicas without volumes keep a known loss",
         ["--conf", "controller.conf", "--ha", "k8s-pv", "--pod-volume", "pod"], 0, "known loss"),
    ):
        session.expect(name, ["run", *options, *QUICK, "--seed", "1"], status, text)


def no_pass_for_a_guess(session):
    write(session, legacy={**kill("role:master"), "timing": "legacy"})
    for command, status in ((["run", "--seed", "1"], 4), (["why", "--seed", "1"], 4), (["init"], 2),
                            (["explore", "--runs", "1", "--preset", "hardened"], 4)):
        session.expect(f"{command[0]} does not pass a master that it has guessed",
                       [*command, "--conf", "slave.conf", *QUICK], status, "No file describes a master")
    session.expect("a drill that cannot take the cluster's mode does not pass",
                   ["run", "legacy.json", "--conf", "controller.conf"], 4, "keeps its own brokers")


def section_errors(session):
    for section, place in (({"zones": 0}, "/cluster/zones"), ({"default": []}, "/cluster/default"),
                           ({"broker_host": 1}, "/cluster/broker_host"), ([], "/cluster"),
                           ({"broker_host": {}, "skip": 1}, "/cluster")):
        write(session, drill={"cluster": section})
        session.expect(f"{section} is refused", ["check", "drill.json", "--conf", "one.conf"], 2, place)


if __name__ == "__main__":
    sys.exit(command_test.main(every_command, flags, one_rule, shared_host, no_pass_for_a_guess,
                               stores, section_errors))
