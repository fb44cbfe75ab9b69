"""--conf reads deployments as people keep them. The checks look at the file of `import`. Prints TAP.

DRYDOCK=build/tools/cli/drydock python3 tests/drills/deployments.py [PART ...]
"""

import json
import os
import sys
from typing import Any

from command_test import Session, main

MASTER = "brokerName=a\nbrokerRole=SYNC_MASTER\nflushDiskType=SYNC_FLUSH\n"
SLAVE = "brokerName=a\nbrokerId=1\nbrokerRole=SLAVE\n"
CONTROLLED = "brokerName=a\nenableControllerMode=true\ncontrollerAddr=127.0.0.1:9878\n"
STORE = "/home/rocketmq/store"
PROJECT = "compose project compose.yml"


def write(session: Session, files: dict[str, str]) -> None:
    for name, text in files.items():
        (session.folder / name).parent.mkdir(parents=True, exist_ok=True)
        (session.folder / name).write_text(text)


def imported(session: Session, files: dict[str, str], *arguments: str) -> Any:
    write(session, files)
    done = session.run("import", "--conf", *(arguments or files), "--out", "cluster.json")
    assert done.returncode == 0, done.stderr
    return json.loads((session.folder / "cluster.json").read_text())


def refused(session: Session, files: dict[str, str], text: str, *arguments: str) -> None:
    write(session, files)
    done = session.run("import", "--conf", *(arguments or files), "--out", "no.json")
    right = done.returncode == 2 and text in done.stderr and done.stderr.count("\n") == 1
    session.check(f"refused in one line: {text}", right, done.stdout + done.stderr)


def equal(session: Session, name: str, found: object, wanted: object) -> None:
    session.check(name, found == wanted, f"found {found}, wanted {wanted}")


def setting(cluster: Any, key: str) -> list[str | None]:
    return [entry["values"].get(key, {}).get("value") for entry in cluster["conf"]]


def machines(cluster: Any, part: str = "conf") -> list[str | None]:
    return [entry.get("machine") for entry in cluster[part]]


def values(cluster: Any) -> dict[str, object]:
    return {name: entry["value"] for name, entry in cluster["values"].items()}


def missing(cluster: Any) -> list[str | None]:
    return [fact.get("supplied_by") for fact in cluster["missing"]]


def compose(**services: dict[str, object]) -> dict[str, str]:
    """A service is a broker that reads /c/b.conf, unless it says something else."""
    broker = {"image": "apache/rocketmq:5.3.3", "command": "sh mqbroker -c /c/b.conf"}
    lines = [f"  {name}: {json.dumps(broker | keys)}\n" for name, keys in services.items()]
    return {"compose.yml": "services:\n" + "".join(lines)}


def mounting(file: str, *more: object) -> dict[str, object]:
    return {"volumes": [f"./{file}:/c/b.conf:ro", *more]}


def compose_project(session: Session) -> None:
    text = """x-image: &image
  image: apache/rocketmq:${TAG}
services:
  names: {<<: *image, command: sh mqnamesrv, deploy: {replicas: "${NAMES:-2}"}}
  database: {image: postgres, environment: {POSTGRES_PASSWORD: hunter2}}
  master:
    <<: *image
    command: sh mqbroker -n "a:9876;b:9876" -c /etc/mq/master.conf
    env_file: jvm.env
    volumes: ["./conf:/etc/mq/", "data:/mq/store"]
  slave:
    extends: master
    command: [sh, mqbroker, -c, /inline]
    configs: [inline]
  spare: {extends: slave, profiles: [test]}
configs:
  inline:
    content: |
      brokerName=a
      brokerId=1
      brokerRole=${ROLE:-${OTHER:-SLAVE}}
"""
    files = {"p/compose.yml": text, "p/.env": 'export TAG="4.9.4" # old\n', "p/conf/master.conf": MASTER}
    cluster = imported(session, files | {"p/jvm.env": "JAVA_OPT_EXT=-Xmx2g -Dpassword=hunter2"}, "p")
    equal(session, "mounted and inline files", setting(cluster, "brokerRole"), ["SYNC_MASTER", "SLAVE"])
    equal(session, "an inline file keeps its lines", cluster["conf"][1]["values"]["brokerId"]["line"], 20)
    jvm = {"jvm/heap": "2 GiB", "image_jdk": 8, "jvm_options": "-Dpassword=<redacted>"}
    equal(session, "the release and the JVM", values(cluster), {"rocketmq": "4.9.4"} | jvm)
    everything = machines(cluster) + machines(cluster, "name_servers")
    equal(session, "one machine", everything, ["compose project p/compose.yml"] * 4)
    equal(session, "nothing is in doubt", (cluster["missing"], cluster["lists_all_brokers"]), ([], True))
    session.check("a service that is left out is named", "COMPOSE_PROFILES=test" in str(cluster["notices"]))
    session.check("no password is stored", "hunter2" not in str(cluster))
    direct, stored = (session.run("check", option) for option in ("--conf=p", "--cluster=cluster.json"))
    equal(
        session,
        "the cluster file gives the same drill",
        (stored.returncode, stored.stdout),
        (0, direct.stdout),
    )
    override = 'services:\n  master:\n    volumes: ["./m.conf:/etc/mq/master.conf"]\n'
    files = {"p/compose.override.yml": override, "p/m.conf": "brokerName=a\nbrokerRole=ASYNC_MASTER\n"}
    equal(session, "an override", setting(imported(session, files, "p"), "brokerRole")[0], "ASYNC_MASTER")
    cluster = imported(session, {"all.yml": "include:\n- p/one.yml\n", "p/one.yml": text}, "all.yml")
    equal(session, "an included file has its own directory", setting(cluster, "brokerRole")[0], "SYNC_MASTER")


def compose_processes(session: Session) -> None:
    embedded = "enableControllerInNamesrv=true\ncontrollerDLegerPeers=n0-n:9878\ncontrollerDLegerSelfId=n0\n"
    write(session, {"m": MASTER, "s": SLAVE, "n": embedded + "controllerDLegerGroup=g\n"})
    write(session, {"c": "brokerName=a\nenableControllerMode=true\ncontrollerAddr=n:9878\n"})
    name_server = mounting("n") | {"command": "mqnamesrv -c /c/b.conf"}
    cluster = imported(session, compose(a=mounting("c") | {"scale": 2}, n=name_server))
    equal(session, "replicas and a controller's file", setting(cluster, "brokerName"), ["a", "a", None])
    equal(session, "the controller shares the machine", machines(cluster, "controllers"), [PROJECT])
    for constraint, machine in (("node.role==worker", None), ("node.hostname == x", "swarm node x")):
        swarm = {"deploy": {"placement": {"constraints": [constraint]}}}
        cluster = imported(session, compose(a=mounting("m") | swarm, b=mounting("s") | swarm))
        equal(session, f"a swarm with {constraint}", machines(cluster), [machine] * 2)
    hosts = {f"{name}.yml": compose(a=mounting(name))["compose.yml"] for name in "ms"}
    equal(session, "two projects are two machines", machines(imported(session, hosts)), [None, None])
    script = "sh -c 'touch ran; echo \"$$TEXT\" > /c/b.conf && mqbroker -c /c/b.conf'"
    cluster = imported(session, compose(a={"command": script, "environment": {"TEXT": MASTER}}))
    equal(session, "a file that the command writes", setting(cluster, "flushDiskType"), ["SYNC_FLUSH"])
    session.check("the command is not run", not (session.folder / "ran").exists())
    home = {"environment": ["JAVA_OPT_EXT=-Duser.home=/mq"]}
    for volume, lost in (
        ("./d:/mq/store", False),
        ("D:\\mq:/mq", False),
        ("./d:/", False),
        ("./d:/opt/store", True),
        ("./d:/mq/store2", True),
    ):
        warnings = str(imported(session, compose(a=mounting("m", volume) | home))["warnings"])
        equal(session, f"the store with {volume}", "lost with its container" in warnings, lost)


def guesses(session: Session) -> None:
    write(session, {"m": MASTER, "s": SLAVE, "variable": "flushDiskType=${FLUSH}\n"})
    os.mkfifo(session.folder / "pipe")
    cases: dict[str, dict[str, object]] = {
        "a missing file": mounting("none"),
        "a pipe": mounting("pipe"),
        "a file in another place": mounting("elsewhere/m"),
        "a file in the image": {},
        "a script": {"command": "/start.sh", "ports": ["10911:10911"]},
        "an unset variable": {"command": "sh mqbroker $OPTIONS"},
        "a missing env_file": {"env_file": "none", "command": "sh -c 'mqbroker $$OPTIONS'"},
    }
    for name, keys in cases.items():
        cluster = imported(session, compose(a=keys))
        session.check(f"{name} is a missing fact", "--conf" in str(cluster["missing"]), str(cluster))
        cluster = imported(session, {}, "compose.yml", "m")
        equal(
            session,
            f"--conf replaces {name}",
            (missing(cluster), setting(cluster, "brokerName")),
            ([], ["a"]),
        )
    cluster = imported(session, compose(a={}, b={}), "compose.yml", "b=s", "a=m")
    equal(
        session,
        "SERVICE=FILE",
        (setting(cluster, "brokerId"), machines(cluster)),
        ([None, "1"], [PROJECT] * 2),
    )
    for files in ({"b.conf": "flushDiskType=${FLUSH}\n"}, compose(a=mounting("variable"))):
        equal(session, f"a variable in {[*files]}", missing(imported(session, files)), ["flushDiskType"])
    old = compose(a=mounting("m") | {"image": "apache/rocketmq:4.1.0"})
    equal(session, "an unsupported tag", missing(imported(session, old)), ["rocketmq"])
    equal(session, "--rocketmq supplies it", missing(imported(session, old, *old, "--rocketmq=4.9.4")), [])


def reported(
    session: Session, name: str, files: dict[str, str], kind: str, text: str, wanted: bool = True
) -> None:
    """Checks whether the first file gives a missing fact, a warning or a note with the text."""
    found = str(imported(session, files, next(iter(files)))[kind])
    session.check(name, (text in found) == wanted, found)


def misread_projects(session: Session) -> None:
    peers = "brokerName=a\nenableDLegerCommitLog=true\ndLegerGroup=g\ndLegerSelfId=n0\n"
    peers += "dLegerPeers=n0-h:1;n1-h:2;n2-h:3\n"
    write(session, {"m": MASTER, "s": SLAVE, "d": peers, "c": CONTROLLED, "other.conf": "port 6379\n"})
    for tag, wanted in (("4.9.4", True), ("latest", True), ("5.3.3-alpine", False)):
        files = compose(a=mounting("m"), b=mounting("s") | {"image": f"apache/rocketmq:{tag}"})
        reported(session, f"a second tag {tag}", files, "missing", "--rocketmq", wanted)
    hidden: dict[str, object] = {"image": "own/mq:5.3.3", "command": None}
    for name, keys, wanted in (
        ("an unknown image", mounting("s"), True),
        ("an unknown script", mounting("s") | {"command": "/run.sh"}, True),
        ("a known command", mounting("s") | {"command": "chown mq /c/b.conf"}, False),
        ("an exporter", mounting("s") | {"image": "own/exporter"}, False),
        ("another program's file", mounting("other.conf"), False),
    ):
        files = compose(a=mounting("m"), b=hidden | keys)
        reported(session, f"a mounted file with {name}", files, "missing", "--conf b=FILE", wanted)
    for one, other, wanted in (("x", "x", True), ("x", "y", False)):
        a, b = ({"deploy": {"placement": {"constraints": [f"node.labels.mq=={n}"]}}} for n in (one, other))
        files = compose(a=mounting("m") | a, b=mounting("s") | b)
        reported(session, f"a swarm with the labels {one}, {other}", files, "missing", "one node", wanted)
    memory = "volumes: {v: {driver_opts: {type: tmpfs}}}\n"
    for volume in (
        f"v:{STORE}",
        f"/dev/shm/mq:{STORE}",
        {"type": "tmpfs", "target": STORE},
        {"type": "tmpfs", "target": STORE + "/commitlog"},
    ):
        files = {"compose.yml": compose(a=mounting("m", volume))["compose.yml"] + memory}
        reported(session, f"a store on {volume}", files, "missing", "in memory")
    reported(session, "a store in /dev/shm", {"f": "storePathRootDir=/dev/shm/s\n"}, "missing", "in memory")
    for one, other, wanted in (("./x", "./x", True), ("v", "v", True), ("./x", "./y", False)):
        files = compose(a=mounting("m", f"{one}:{STORE}"), b=mounting("s", f"{other}:{STORE}"))
        reported(session, f"stores in {one} and {other}", files, "warnings", "both keep", wanted)
    for servers, wanted in (("y:1", True), ("y:1;x:1", False)):
        a, b = ({"environment": {"NAMESRV_ADDR": each}} for each in ("x:1", servers))
        files = compose(a=mounting("m") | a, b=mounting("s") | b)
        reported(session, f"a slave with {servers}", files, "warnings", "no name server in common", wanted)
    reported(session, "no controller", compose(a=mounting("c")), "missing", "controller=FILE")
    for name, file, drill, text in (
        ("one of three DLedger members", "d", [], "dLegerPeers has 3 members"),
        ("a drill with a slave that the project lacks", "m", ["partition"], "The drill needs 1 slave"),
    ):
        write(session, compose(a=mounting(file)))
        session.expect(name, ["run", *drill, "--conf=compose.yml", "--seed=1", "--rate=10/s"], 4, text)
    overlay = 'services:\n  a: {volumes: ["./s:/c/b.conf"]}\n'
    refused(session, {".env": "COMPOSE_FILE=compose.yml:o.yml\n", "o.yml": overlay}, "COMPOSE_FILE", ".")
    cluster = imported(session, {}, "compose.yml", "o.yml")
    equal(session, "the files of COMPOSE_FILE", setting(cluster, "brokerRole"), ["SLAVE"])


def assumptions(session: Session) -> None:
    peers = "enableDLegerCommitLog=true\ndLegerGroup=g\ndLegerSelfId=n0\n"
    peers += "dLegerPeers=n0-127.0.0.1:1;n1-127.0.0.1:2;n2-127.0.0.1:3\n"
    write(session, {"m": MASTER, "c": CONTROLLED, "d": peers, "app": "rocketmq.name-server=h:1\n"})
    for options, status, text in (
        (["m"], 0, "assumes 1 slave"),
        (["c"], 0, "controllers have default settings"),
        (["c"], 0, "controllerAddr has only loopback"),
        (["d"], 0, "One host runs 3 processes"),
        (["app"], 2, "is a client's file; add a broker's"),
        (["m", "--ha=fenced", "--disk=sata-ssd"], 2, "drydock: --disk: the mode of --ha"),
    ):
        session.expect(text, ["check", "--conf", *options], status, text)
    done = session.run("check", "--conf=d", "--separate-hosts")
    session.check("--separate-hosts settles it", done.returncode == 0 and "loopback" not in done.stderr)
    refused(session, {"rendered.yaml": "# Source: chart\n"}, "seems to be empty")


def shared_addresses(session: Session) -> None:
    for address in ("192.0.2.1", "mq-1.example", "127.0.0.1", "localhost", "0.0.0.0", "::1", "${IP}"):
        line = f"brokerIP1={address}\n"
        wanted = f"address {address}" if address.startswith(("192", "mq")) else None
        if address in ("127.0.0.1", "localhost", "::1"):
            wanted = "the loopback address"
        cluster = imported(session, {"m": MASTER + line, "s": SLAVE + line})
        equal(session, f"two brokers at {address}", machines(cluster), [wanted] * 2)
    text = "brokerIP1=h1\nnamesrvAddr=h1:9876;h2:9876\nenableControllerMode=true\n"
    text += "controllerAddr=h3:1;h3:2;h1:1\n"
    cluster = imported(session, {"m": text})
    equal(session, "name servers", machines(cluster, "name_servers"), ["address h1", None])
    equal(session, "controllers", machines(cluster, "controllers"), ["address h3"] * 2 + ["address h1"])
    text = (
        "enableDLegerCommitLog=true\ndLegerGroup=g\ndLegerPeers=n0-h-1:1;n1-h-2:1;n2-h-2:2\ndLegerSelfId=n0\n"
    )
    cluster = imported(session, {"m": text + "brokerName=a\nbrokerIP1=192.0.2.1\n"})
    equal(session, "DLedger members without a file", machines(cluster), [None] + ["address h-2"] * 2)
    files = {"d/box.conf": "brokerConfigPaths=/mq/m.conf:/mq/s.conf\n", "d/m.conf": MASTER, "d/s.conf": SLAVE}
    for argument in ("d", "d/box.conf"):
        cluster = imported(session, files, argument)
        equal(session, f"a container in {argument}", machines(cluster), ["broker container d/box.conf"] * 2)


def dumps(session: Session) -> None:
    """tests/interop/running_cluster.py reads the output of the real programs."""
    printed = "".join(f"2025-01-01 00:00:00 INFO main - {line}\n" for line in MASTER.splitlines())
    cluster = imported(session, {"m.txt": "$ mqbroker -m\n" + printed})
    equal(session, "mqbroker -m", cluster["conf"][0]["values"]["brokerName"], {"value": "a", "line": 2})
    session.check("what it omits is missing", "enableDLegerCommitLog" in missing(cluster))
    refused(session, {"m.txt": printed + printed.replace("=a", "=b")}, "has another brokerName")
    cluster = imported(
        session,
        {"s.txt": "2025-01-01 00:00:00 INFO main - brokerRole=SLAVE\n", "m.txt": printed},
        "m.txt",
        "s.txt",
    )
    session.check("the group of a slave without a name is missing", "brokerName" in missing(cluster))
    start = f"============Master: h:1============\n{MASTER}"
    start += "============My Master: h:1=====Slave: h:2============\n"
    cluster = imported(session, {"d/all.txt": start + SLAVE}, "d")
    equal(session, "getBrokerConfig -c", setting(cluster, "brokerRole"), ["SYNC_MASTER", "SLAVE"])
    refused(session, {"all.txt": start + "SubCommandException: failed\n"}, "(h:2): has no broker settings")


def spring(session: Session) -> None:
    timeout = "rocketmq.producer.sendMessageTimeout="
    for text in (
        timeout
        + "500\nrocketmq.producer.retry-times-when-send-failed=0\nrocketmq.producer.secret-key=hunter2\n",
        "v: @v@\nrocketmq:\n  producer:\n    send-message-timeout: ${T:500}\n"
        "    retryTimesWhenSendFailed:\u00a00\n",
    ):
        cluster = imported(session, {"m": MASTER, "client": text})
        wanted = {"producer/timeout": "500 ms", "producer/retries": 0}
        equal(session, repr(text[:30]), (values(cluster), len(cluster["conf"])), (wanted, 1))
        session.check("no password is stored", "hunter2" not in str(cluster))
    for files in ({"a": timeout + "${T}"}, {"a": timeout + "1", "b": timeout + "2"}):
        equal(session, f"the time-out of {files}", missing(imported(session, files)), ["producer/timeout"])
    refused(session, {"a": timeout + "3s"}, "a:1: rocketmq.producer.send-message-timeout must be")


def other_files(session: Session) -> None:
    for text in ("", "# nothing\n", "namesrvAddr=h:9876\n", "flushDiskTyp=SYNC_FLUSH\n", "brokerName: a\n"):
        equal(session, f"{text!r} is a broker's file", len(imported(session, {"f": text})["conf"]), 1)
    for text, words in (
        ((session.folder / "cluster.json").read_text(), "--cluster"),
        ('{"seeds": 1}', "a drill"),
        ("vm.dirty_ratio = 40\n", "--sysctl"),
        ("java -Xmx1g\n", "--jvm"),
        ("#!/bin/sh\ncat <<E\nbrokerName=a\nE\n", "a script"),
        ("broker:\n  flushDiskType: SYNC_FLUSH\n", "helm template"),
        ("log4j.rootLogger=INFO\n", "another program"),
        ("broker.id=1\nlog.dirs=/data\n", "another program"),
        ("brokerConfigPaths=/mq/none.conf\n", "/mq/none.conf, which is missing"),
        ("services:\n  a: {image: postgres}\n", "starts a broker"),
        ("services:\n  a: {extends: a}\n", "leads back here"),
        ("include:\n- f\n", "leads back here"),
        (compose(a={"scale": "$N"})["compose.yml"], "scale is not a known number"),
        (compose(a={"scale": 999})["compose.yml"], "more than 256"),
        (compose(a={"profiles": ["x"]}, b={"profiles": ["y"]})["compose.yml"], "COMPOSE_PROFILES"),
    ):
        refused(session, {"f": text}, words)
    refused(session, compose(a={}), "not the file of one broker", "master=compose.yml")
    refused(session, {f"d/{name}.yml": compose(a={})["compose.yml"] for name in "ab"}, "several Compose", "d")
    refused(session, {".env": "A=x\n" + "A=$A$A\n" * 60}, "too large", "compose.yml")
    session.expect("a failed pipeline is not an empty file", ["check", "--conf=-"], 2, "is empty", input="")
    files = {"m": MASTER, "sysctl": "vm.dirty_background_ratio = 0\n"}
    cluster = imported(session, files, "m", "--sysctl=sysctl", "--memory=64G")
    equal(session, "a background ratio of 0", values(cluster)["host/dirty/background_bytes"], "4 KiB")


COMPOSE = (compose_project, compose_processes, misread_projects)

if __name__ == "__main__":
    sys.exit(main(*COMPOSE, guesses, assumptions, shared_addresses, dumps, spring, other_files))
