"""The jars run on the JDK that the user names, with the user's options and no hidden ones."""

import json
import os
import shutil
import sys
from pathlib import Path

from jars import CACHE, POWER_LOSS, WORLD, drill, main, run

KILL = POWER_LOSS | {"do": "process.kill"}
POOL = {"transientStorePoolEnable": True, "mappedFileSizeCommitLog": 1 << 20}
JDK = Path(os.environ.get("JAVA_HOME") or Path(shutil.which("javac")).resolve().parents[1])
WITHOUT_JAVA_HOME = {name: value for name, value in os.environ.items() if name != "JAVA_HOME"}


def with_jvm(**jvm):
    return {"brokers": {"a": {"jvm": jvm}}}


def result_of(session):
    return json.loads((session.folder / "out/result.json").read_text())


def notices(session):
    return " ".join(result_of(session)["notices"])


def has_jdk(session, major):
    if not (CACHE / f"openjdk-{major}").exists():
        session.skip(f"JDK {major}", "install micromamba, and run tools/install-packages test")
    return (CACHE / f"openjdk-{major}").exists()


def module_options(session):
    """In apache/rocketmq#9779, the transient pool needs a package that JDK 17 does not export."""
    file = drill(session, conf={"a": POOL}, topology=with_jvm(jdk=17))
    (failed,) = run(session, "the pool fails on JDK 17", [file], 1)
    session.check("for lack of access", "IllegalAccessError" in failed["note"], failed["note"])
    options = "--add-exports=java.base/sun.nio.ch=ALL-UNNAMED -XX:+UseZGC"
    file = drill(session, conf={"a": POOL}, topology=with_jvm(jdk=17, options=options))
    run(session, "it works with the user's option", [file], 0)
    session.check("the tracer's change is named", "-XX:+UseZGC" in notices(session), notices(session))
    run(session, "it works if JDK 17 only stands in", [drill(session, conf={"a": POOL})], 0)
    session.check("the added options are named", "--add-opens" in notices(session), notices(session))


def unmapping(session):
    """In apache/rocketmq#9030, RocketMQ 4.9 cannot delete an index file after a crash."""
    file = drill(session, KILL, rocketmq="4.9.4", topology=with_jvm(jdk=17))
    (failed,) = run(session, "4.9.4 stays down on JDK 17", [file], 1)
    session.check("for lack of access", "InaccessibleObjectException" in failed["note"], failed["note"])
    if has_jdk(session, 8):
        run(session, "it restarts on JDK 8", [file, "--jdk", 8], 0)
        session.check("which is found", "JDK 8," in notices(session) or "JDK 1.8" in notices(session))


def newer(session):
    for major in (21, 25):
        if not has_jdk(session, major):
            continue
        file = drill(session, KILL, clients="rocketmq")
        first, second = (run(session, f"JDK {major} runs", [file, "--jdk", major], 0)[0] for _ in range(2))
        session.check("it is found", f"run on JDK {major}." in notices(session), notices(session))
        session.check("the run repeats", first["fingerprint"] == second["fingerprint"])
    if has_jdk(session, 21):
        (refused,) = run(session, "4.9.4's script fails", [file, "--jdk", 21, "--rocketmq", "4.9.4"], 4)
        session.check("its option is named", "UseBiasedLocking" in refused["note"], refused["note"])


def jdks_on_linux(session):
    registered = KILL | {"when": {"event": "broker.registered"}}
    topology = {"name_servers": {"n": {}}, "brokers": {"a": {}}}
    phases = {"prepare": "60 s", "warm": "1 s", "inject": "40 s", "heal": "30 s"}
    for major in (8, 25):
        if not has_jdk(session, major):
            continue
        logs = session.folder / f"logs-{major}"
        logs.mkdir()
        file = drill(session, registered, topology=topology, phases=phases, conf={"a": {"slaveTimeout": 0}})
        words = ["run", file, "--world", "rocketmq", "--jdk", major, "--seed", 1, "--out", "out"]
        session.expect(f"JDK {major} runs", words, 0, env=os.environ | {"DRYDOCK_JVM_LOGS": str(logs)})
        fault = result_of(session)["cells"][0]["runs"][0]["faults"][0]
        session.check("a registration is seen", fault["began_ns"] > 0, str(fault))
        text = "".join(log.read_text() for log in logs.iterdir())
        session.check("both starts confirm the setting", text.count("has confirmed 1 settings") == 2)


def version_manager(session):
    shims = session.folder / "shims"
    shims.mkdir()
    for name in ("java", "javac"):
        (shims / name).write_text(f'#!/bin/sh\nexec "{JDK}/bin/{name}" "$@"\n')
        (shims / name).chmod(0o755)
    environment = WITHOUT_JAVA_HOME | {"PATH": f"{shims}:{os.environ['PATH']}"}
    run(session, "the JDK is found behind scripts", [drill(session)], 0, env=environment)


def deployment(session):
    (session.folder / "broker.conf").write_text("brokerName=a\nnamesrvAddr=names:9876\n")
    (session.folder / "compose.yaml").write_text("""services:
  names: {image: "apache/rocketmq:5.3.3", command: sh mqnamesrv}
  broker:
    image: apache/rocketmq:5.3.3
    command: sh mqbroker -c /broker.conf
    volumes: ["./broker.conf:/broker.conf", "store:/home/rocketmq/store"]
    environment:
      JAVA_OPT_EXT: -Xmx1g -Xms1g -Drocketmq.broker.diskSpaceWarningLevelRatio=0.5 -Ddb.pin=4711 -javaagent:/a.jar
volumes: {store: {}}
""")
    checked = json.loads(session.run("check", "--conf", "compose.yaml").stdout)
    (jvm,) = (broker["jvm"] for broker in checked["topology"]["brokers"].values())
    kept = "-Drocketmq.broker.diskSpaceWarningLevelRatio=0.5 -Ddb.pin=<redacted> -javaagent:<redacted>"
    session.check("the drill has the JVM", (jvm["image_jdk"], jvm["options"]) == ("8", kept), str(jvm))
    file = drill(session, topology=with_jvm(options="-Ddb.password=4711"))
    done = session.expect("a secret is refused", ["run", file, *WORLD], 2, "-Ddb.password")
    session.check("and not shown", "4711" not in done.stderr)


def property_of_user(session):
    fill = {"do": "disk.fill", "on": "a", "used": 60, "when": "0 s", "for": "15 s"}
    for options, refuses in (("", False), ("-Drocketmq.broker.diskSpaceWarningLevelRatio=0.5", True)):
        topology = with_jvm(options=options)
        file = drill(session, fill, phases={"inject": "15 s"}, topology=topology, demands="safety")
        (result,) = run(session, f"the drill runs with '{options}'", [file], 0)
        session.check("only the property stops sends", ("service-not-available" in result["statuses"]) == refuses)


if __name__ == "__main__":
    sys.exit(main(module_options, unmapping, newer, jdks_on_linux, version_manager, deployment, property_of_user))
