"""The jars run on the JDK that the user names, with the user's options and no hidden ones."""

import json
import os
import shutil
import sys
from pathlib import Path

from jars import CACHE, POWER_LOSS, WORLD, drill, main, run

KILL = POWER_LOSS | {"do": "process.kill"}
POOL = {"transientStorePoolEnable": True, "mappedFileSizeCommitLog": 1 << 20}
PACKAGES = ("java.nio", "sun.nio.ch", "jdk.internal.ref")
JDK = Path(os.environ.get("JAVA_HOME") or Path(shutil.which("javac")).resolve().parents[1])
WITHOUT_JAVA_HOME = {name: value for name, value in os.environ.items() if name != "JAVA_HOME"}


def with_jvm(**jvm):
    return {"brokers": {"a": {"jvm": jvm}}}


def result_of(session):
    return json.loads((session.folder / "out/result.json").read_text())


def notices(session):
    return " ".join(result_of(session)["notices"])


def has_jdk(session, major):
    found = major == 25 or (CACHE / f"openjdk-{major}").exists()  # The tests require JDK 25.
    if not found:
        session.skip(f"JDK {major}", "install micromamba, and run tools/install-packages test")
    return found


def module_options(session):
    """In apache/rocketmq#9779, the transient pool needs a package that JDK 17 does not export."""
    file = drill(session, conf={"a": POOL}, topology=with_jvm(jdk=17))
    (failed,) = run(session, "the pool fails on JDK 17", [file], 1)
    session.check("for lack of access", "IllegalAccessError" in failed["note"], failed["note"])
    options = "--add-exports=java.base/sun.nio.ch=ALL-UNNAMED -XX:MaxGCPauseMillis=50"
    file = drill(session, conf={"a": POOL}, topology=with_jvm(jdk=17, options=options))
    run(session, "it works with the user's option", [file], 0)
    session.check(
        "the tracer's change is named", "-XX:MaxGCPauseMillis" in notices(session), notices(session)
    )
    run(session, "it works if a newer JDK only stands in", [drill(session, conf={"a": POOL})], 0)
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
        opens = " ".join(f"--add-opens=java.base/{name}=ALL-UNNAMED" for name in PACKAGES)
        for options, status in ((opens, 4), (f"java {opens}", 0)):
            file = drill(session, KILL, rocketmq="4.9.4", topology=with_jvm(jdk=21, options=options))
            run(session, "only a whole command line replaces the script", [file], status)


def refused_options(session):
    """The simulator leaves these options out. JDK 17 ignores CMS if the script of 5.3.3 lets it."""
    for options, status, named in (
        ("-XX:+UseParallelGC", 4, "collector"),
        ("-XX:G1NewSizePercent=30", 4, "G1New"),
        ("-XX:+UseConcMarkSweepGC", 0, ""),
    ):
        run(
            session,
            f"{options} is checked",
            [drill(session, topology=with_jvm(jdk=17, options=options))],
            status,
        )
        session.check("a refusal is named", named in " ".join(result_of(session)["unsimulated"]))
    withheld = "-Drocketmq.broker.diskSpaceWarningLevelRatio"
    file = drill(session, topology=with_jvm(heap="48 MiB", options=f"{withheld}=<redacted>"))
    run(session, "a small heap works", [file], 0)
    session.check("a withheld property is a doubt", withheld in json.dumps(result_of(session)["judgement"]))


def dumped_flags(session):
    """The JVM lists an experimental flag that it has set itself, but not the user's --add-exports."""
    flags = "-XX:G1EagerReclaimRemSetThreshold=8 -XX:InitialHeapSize=1073741824 -XX:MaxHeapSize=1073741824"
    (session.folder / "flags.txt").write_text(f"4711:\n{flags} -XX:+UseG1GC\n")
    (session.folder / "b.conf").write_text("transientStorePoolEnable=true\nmappedFileSizeCommitLog=1048576\n")
    words = ["import", "--conf", "b.conf", "--jvm", "flags.txt", "--jdk", 17, "--out", "cluster.json"]
    session.expect("the flags are imported", words, 0)
    run(session, "the broker runs", [drill(session), "--cluster", "cluster.json"], 0)
    (session.folder / "ps.txt").write_text("java -Xmx1g -Xss1m -XX:")
    session.run("import", "--conf", "b.conf", "--jvm", "ps.txt", "--out", "cut.json")
    options = json.loads((session.folder / "cut.json").read_text())["values"]["jvm_options"]["value"]
    session.check("a cut line has unseen options", options == "java -Xss1m @<redacted>", options)
    session.check("the run has a doubt", "--add-opens" in json.dumps(result_of(session)["judgement"]))


def cold_queue(session):
    """A consumer starts at the end of a new queue only if the broker sees that its start is not cached."""
    file = drill(
        session,
        {"do": "operator.restart", "on": "c", "when": "0 s", "for": "70 s"},
        {"do": "operator.create-topic", "on": "a", "topic": "drill", "queues": 8, "when": "1 s"},
        POWER_LOSS | {"when": "55 s"},
        topology={"name_servers": {"n": {}}, "brokers": {"a": {}}},
        topics={"drill": {"queues": 4}},
        conf={
            "a": {
                "mappedFileSizeCommitLog": 16384,
                "flushDiskType": "SYNC_FLUSH",
                "flushConsumeQueueLeastPages": 0,
                "timerWheelEnable": False,
            }
        },
        load={"producers": {"p": {"rate": "10/s"}}, "consumers": {"c": {"group": "c", "from": "last"}}},
        phases={"warm": "12 s", "inject": "75 s", "hold": "20 s", "heal": "1 s", "settle": "40 s"},
        demands="safety",
    )
    for major in (8, 17):
        if major == 17 or has_jdk(session, major):
            session.run("run", file, *WORLD, "--jdk", major, "--seed", 1, "--out", "out")
            skipped = result_of(session)["cells"][0]["runs"][0]["metrics"]["delivery_skipped"]
            session.check(f"JDK {major} skips {skipped}, and only JDK 8 skips", (skipped > 0) == (major == 8))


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


def checked_deployment(session, *brokers):
    """Returns the first broker's JVM, and the result. Each broker is an image and its variables."""
    services = {"names": {"image": "apache/rocketmq:5.3.3", "command": "sh mqnamesrv"}}
    for index, (image, variables) in enumerate(brokers):
        (session.folder / f"{index}.conf").write_text(f"brokerName=b{index}\nnamesrvAddr=names:9876\n")
        services[f"b{index}"] = {
            "image": image,
            "command": "sh mqbroker -c /b.conf",
            "environment": variables,
        }
        services[f"b{index}"]["volumes"] = [f"./{index}.conf:/b.conf", f"./s{index}:/home/rocketmq/store"]
    (session.folder / "compose.yaml").write_text(json.dumps({"services": services}))
    checked = json.loads(session.run("check", "--conf", "compose.yaml").stdout)
    session.run("run", "--conf", "compose.yaml", "--faults", "process-kill", "--seed", 1, "--out", "out")
    return next(iter(checked["topology"]["brokers"].values()))["jvm"], result_of(session)


def deployment(session):
    ratio = "-Drocketmq.broker.diskSpaceWarningLevelRatio=0.5"
    variables = {
        "JAVA_OPT": "-XX:MaxDirectMemorySize=1m -Xss1m",
        "JAVA_TOOL_OPTIONS": "--add-opens java.base/java.nio=ALL-UNNAMED",
        "JAVA_OPT_EXT": f"-Xmx1g -Xms1g {ratio} -Drocketmq.acl.sk=x4711 -javaagent:/x4711.jar @/x4711",
    }
    jvm, result = checked_deployment(session, ("apache/rocketmq:5.3.3", variables))
    kept = f"--add-opens= -Xss1m {ratio} -Drocketmq.acl.sk=<redacted> -javaagent:<redacted> @<redacted>"
    session.check("the drill has the JVM", (jvm["image_jdk"], jvm["options"]) == ("8", kept), str(jvm))
    session.check("the result has no secret", "x4711" not in json.dumps(result))
    for tag, jdk, defects in (
        ("jdk11", "11", {"unmap-needs-export"}),
        ("java17", "17", {"unmap-needs-opens"}),
        ("jre-22", "21", {"unmap-needs-opens", "script-needs-biased-locking"}),
    ):
        jvm, result = checked_deployment(session, (f"mq:4.9.4-{tag}", {}))
        named = {each["id"] for each in result["defects"] if "-needs-" in each["id"]}
        session.check(f"{tag} has its JDK's defects", (jvm["image_jdk"], named) == (jdk, defects), str(named))
    sizes = "-Xms1g -Xmx1g "
    for options in ("-Xms16g", "-Xmx1g", sizes + "-Xmn512mb", sizes + "Xmn512m", sizes + "-Xmn512m"):
        _, result = checked_deployment(session, ("mq:5.3.3-jdk17", {"JAVA_OPT_EXT": options}))
        doubted = "JVM does not start" in json.dumps(result["judgement"])
        session.check(f"{options} is a doubt if the JVM refuses it", doubted != options.endswith("-Xmn512m"))
    first = ("mq:5.3.3-jdk17", {})
    for second, differs in (
        (first, False),
        (("mq:5.3.3", {}), True),
        ((first[0], {"JAVA_OPT": ratio}), True),
    ):
        _, result = checked_deployment(session, first, second)
        doubts = json.dumps(result["judgement"])
        session.check(
            f"{second} is a doubt if it differs", ("brokers have different" in doubts) == differs, doubts
        )
    file = drill(session, topology=with_jvm(options="-Ddb.password=4711"))
    done = session.expect("a secret is refused", ["run", file, *WORLD], 2, "-Ddb.password")
    session.check("and not shown", "4711" not in done.stderr)


def property_of_user(session):
    fill = {"do": "disk.fill", "on": "a", "used": 60, "when": "0 s", "for": "15 s"}
    for options, refuses in (("", False), ("-Drocketmq.broker.diskSpaceWarningLevelRatio=0.5", True)):
        topology = with_jvm(options=options)
        file = drill(session, fill, phases={"inject": "15 s"}, topology=topology, demands="safety")
        (result,) = run(session, f"the drill runs with '{options}'", [file], 0)
        session.check(
            "only the property stops sends", ("service-not-available" in result["statuses"]) == refuses
        )


if __name__ == "__main__":
    sys.exit(
        main(
            module_options,
            unmapping,
            newer,
            refused_options,
            cold_queue,
            dumped_flags,
            jdks_on_linux,
            version_manager,
            deployment,
            property_of_user,
        )
    )
