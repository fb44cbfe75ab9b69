"""drydock import and run --cluster. Prints TAP.

DRYDOCK=build/tools/cli/drydock python3 tests/drills/cluster_file.py [PART ...]
"""

import json
import shlex
import sys
from typing import Any

from command_test import CASES, ROOT, Session, main

EXAMPLES = ROOT / "docs/examples"
MACHINE = [
    "--jvm",
    EXAMPLES / "host/jvm.txt",
    "--sysctl",
    EXAMPLES / "host/sysctl.txt",
    "--memory",
    "64G",
    "--fio",
    CASES / "fio/ok.json",
]


def imported(session: Session, *options: object) -> Any:
    done = session.run("import", *options, "--out", "cluster.json")
    assert done.returncode == 0, done.stderr
    return json.loads((session.folder / "cluster.json").read_text())


def checked(session: Session, *options: object) -> tuple[Any, str]:
    """Returns the effective scenario and the notes."""
    done = session.run("check", *options, "--cluster", "cluster.json")
    assert done.returncode == 0, done.stderr
    return json.loads(done.stdout), done.stderr


def same_as_conf(session: Session) -> None:
    """A cluster file gives the drill, the warnings and the refusals of the files that it was made from."""
    (session.folder / "huge.conf").write_text("brokerName=a\\\\b c\nmappedFileSizeCommitLog=1\n")
    for conf in (
        *sorted((CASES / "conf").glob("*.conf")),
        EXAMPLES / "broker.conf",
        EXAMPLES / "two-groups",
        EXAMPLES / "controller",
        EXAMPLES / "dledger",
        session.folder / "huge.conf",
    ):
        direct = session.run("check", "--conf", conf)
        done = session.run("import", "--conf", conf, "--out", "cluster.json")
        if done.returncode == 0:
            done = session.run("check", "--cluster", "cluster.json")
        serious = [
            {line for line in each.stderr.splitlines() if "WARNING" in line or "inconclusive" in line}
            for each in (direct, done)
        ]
        session.check(
            f"{conf.name} gives the same drill",
            (direct.returncode, direct.stdout, serious[0]) == (done.returncode, done.stdout, serious[1]),
            direct.stderr + done.stderr,
        )


def machine(session: Session) -> None:
    (session.folder / "namesrv.conf").write_text("listenPort=9876\nscanNotActiveBrokerInterval=5000\n")
    cluster = imported(
        session, "--conf", EXAMPLES / "broker.conf", "namesrv.conf", *MACHINE, "--rocketmq", "4.9.4"
    )
    flush = cluster["conf"][0]["values"]["flushDiskType"]
    line = (EXAMPLES / "broker.conf").read_text().splitlines()[flush["line"] - 1]
    session.check(
        "values record their sources",
        line.startswith("flushDiskType")
        and cluster["values"]["jvm/heap"]["source"].endswith("jvm.txt:1: -Xmx16g")
        and cluster["values"]["host/dirty/ratio"]["source"].endswith("sysctl.txt:8: vm.dirty_ratio"),
    )
    ignored = "\n".join(cluster["ignored"])
    session.check(
        "what is ignored is listed",
        all(
            word in ignored
            for word in (
                "vm.swappiness",
                "2 keys outside vm",
                "-XX:+UseG1GC",
                "namesrv.conf",
                "putMsgIndexHightWater",
            )
        ),
        ignored,
    )
    drill, _ = checked(session)
    host = drill["topology"]["hosts"]["master-host"]
    session.check(
        "the default drill has the JVM, the kernel and the release",
        (
            drill["topology"]["brokers"]["master"]["jvm"],
            host["kernel"],
            host["memory"],
            host["dirty"],
            drill["rocketmq"],
        )
        == (
            {
                "heap": "16 GiB",
                "pre_touch": True,
                "jdk": "17",
                "options": "java -XX:+UseG1GC -XX:MaxDirectMemorySize=15g -Drocketmq.home.dir=<redacted>",
            },
            "el8",
            {"size": "64G", "min_free": "88 MiB"},
            {"ratio": "30%", "background_ratio": "10%", "expire": "30 s", "writeback": "5 s"},
            "4.9.4",
        ),
        str(drill),
    )
    session.run("calibrate", "--fio", CASES / "fio/ok.json", "--out", "imported.json")
    calibrated = session.run(
        "check",
        "--conf",
        EXAMPLES / "broker.conf",
        "--set",
        "topology/hosts/master-host/disk/profile=imported.json",
    ).stdout
    session.check(
        "the disk is that of calibrate",
        host["disk"] == json.loads(calibrated)["topology"]["hosts"]["master-host"]["disk"],
    )
    drill, _ = checked(session, "--set", "topology/brokers/master/jvm/heap=2G", "--rocketmq", "5.3.3")
    session.check(
        "options override the file",
        (drill["topology"]["brokers"]["master"]["jvm"]["heap"], drill["rocketmq"]) == ("2G", "5.3.3"),
    )
    brokers = checked(session, "controller/failover")[0]["topology"]["brokers"].values()
    session.check("a shipped drill gets the JVM", all(each["jvm"]["heap"] == "16 GiB" for each in brokers))
    drill, notes = checked(session, "incidents/dirty-throttle")
    session.check(
        "a drill keeps its own memory, and says so",
        "64G" not in str(drill) and "the drill has its own" in notes,
        notes,
    )


def runs(session: Session) -> None:
    (session.folder / "drill.json").write_text(
        json.dumps(
            {
                "load": {"producers": {"p": {"rate": 10}}},
                "faults": {"kill": [{"do": "process.kill", "for": "1s"}]},
            }
        )
    )
    results = []
    for heap in ("1g", "9g"):
        (session.folder / "jvm.txt").write_text(f"-Xmx{heap} -XX:+AlwaysPreTouch")
        imported(session, "--conf", EXAMPLES / "broker.conf", "--jvm", "jvm.txt")
        results.append(
            json.loads(session.run("run", "drill.json", "--cluster", "cluster.json", "--json").stdout)
        )
    small, large = (result["cells"][0]["runs"][0] for result in results)
    longer = (large["rto"]["fault_ns"] - small["rto"]["fault_ns"]) / 1e9
    session.check(
        "8 GiB more heap take 9 s more to pre-touch at 910 MiB/s", abs(longer - 9) < 0.2, str(longer)
    )
    again = json.loads(session.run(*shlex.split(results[1]["replay"])[1:], "--json").stdout)
    session.check(
        "the replay command repeats the run",
        again["cells"][0]["runs"][0]["fingerprint"] == large["fingerprint"],
    )
    imported(session, "--conf", EXAMPLES / "broker.conf", *MACHINE)
    session.expect(
        "the default drill runs, and its loss can be replayed without the file",
        [
            "run",
            "--cluster",
            "cluster.json",
            "--seed",
            1,
            "-j1",
            "--expect",
            "acked_loss = 0",
            "--out",
            "out",
        ],
        1,
        "--cluster cluster.json",
    )
    (session.folder / "cluster.json").unlink()
    session.expect("the repro has everything", ["replay", "out/repro.json"], 1, "bit for bit")


def every_drill(session: Session) -> None:
    drills = [line.split()[0] for line in session.run("list", "drills").stdout.splitlines()]
    drills[drills.index("quarterly")] = "quarterly/stale-route"
    drills[drills.index("compare-ha")] = "compare-ha/fenced"
    for conf, release in (("two-groups", "4.9.4"), ("controller", "5.3.3"), ("dledger", "5.3.3")):
        imported(session, "--conf", EXAMPLES / conf, *MACHINE, "--rocketmq", release)
        refusals = {
            drill: done.stderr
            for drill in drills
            if (done := session.run("check", drill, "--cluster", "cluster.json")).returncode != 0
        }
        since_5 = {"rocketmq/pop", "rocketmq/timed", "rocketmq/timed-full-disk"}
        # proxy-kinds has controllers, so it does not take the release 4.9.4 from the cluster.
        since_5 |= {"rocketmq/proxy-fifo", "rocketmq/proxy-restart"}
        too_new = since_5 if release == "4.9.4" else set()
        session.check(f"{conf} applies to all shipped drills whose features {release} has",
                      set(refusals) == too_new, "".join(refusals.values()))
    drill, notes = checked(session, "controller/failover")
    session.check(
        "in a drill of another HA mode, yours is left out with a note",
        "dLeger" not in str(drill) and "The HA mode of cluster.json is not used" in notes,
        notes,
    )


def spellings(session: Session) -> None:
    for option, text, expected in (
        (
            "--jvm",
            "java\0-Xmx1g\0-Xmn256M\0-Xmx2G\0",
            {"heap": "2 GiB", "young": "256 MiB", "pre_touch": False},
        ),
        (
            "--jvm",
            "42:\n-XX:+AlwaysPreTouch -XX:MaxHeapSize=4294967296 -XX:MaxNewSize=1048576 \n",
            {"heap": "4 GiB", "young": "1 MiB", "pre_touch": True},
        ),
        ("--jvm", '\ufeff# -Xmx1g\r\nJAVA_OPT="${JAVA_OPT} -Xmx3g" # -Xmx9g\r\n', {"heap": "3 GiB"}),
        (
            "--sysctl",
            "vm.dirty_ratio=50\nvm.dirty_background_ratio=50\n",
            {"dirty/ratio": "50%", "dirty/background_ratio": "25%", "dirty/expire": "30 s"},
        ),
        (
            "--sysctl",
            "; note\r\nvm.dirty_ratio = 5\r\nvm/dirty_bytes = 1073741824\r\n",
            {"dirty/bytes": "1 GiB", "dirty/ratio": None, "dirty/background_ratio": "10%"},
        ),
        (
            "--sysctl",
            "vm.dirty_bytes = 8192\nvm.dirty_ratio = 40\nkernel.osrelease = 5.4.278-1.el7.elrepo.x86_64\n",
            {"dirty/bytes": None, "dirty/ratio": "40%", "kernel": None},
        ),
    ):
        (session.folder / "input").write_bytes(text.encode())
        values = imported(session, option, "input", "--memory", "32G")["values"]
        found = {name.split("/", 1)[-1]: entry["value"] for name, entry in values.items()}
        session.check(
            f"{text!r} is read", {name: found.get(name) for name in expected} == expected, str(found)
        )


def transient_pool(session: Session) -> None:
    (session.folder / "a.conf").write_text(
        "transientStorePoolEnable=true\ntransientStorePoolSize=20\nbrokerRole=SYNC_MASTER\n"
    )
    (session.folder / "jvm.txt").write_text("-Xmx8g")
    session.expect(
        "without a flag, the heap size limits the pool",
        ["import", "--conf", "a.conf", "--jvm", "jvm.txt", "--out", "no.json"],
        2,
        "does not fit in 8 GiB of direct memory",
    )
    (session.folder / "jvm.txt").write_text("-Xmx8g -XX:MaxDirectMemorySize=24g")
    imported(session, "--conf", "a.conf", "--jvm", "jvm.txt")
    brokers = checked(session)[0]["topology"]["brokers"]
    session.check(
        "a pool beyond the default limit gets its own", brokers["master"]["jvm"]["direct"] == "24 GiB"
    )


def secrets(session: Session) -> None:
    (session.folder / "a.conf").write_text(
        "brokerName=a\n# hunter2\nmyPassword=hunter2\ninnerClientAuthenticationCredentials=hunter2\n"
    )
    (session.folder / "namesrv.conf").write_text("password=hunter2\n")
    (session.folder / "jvm.txt").write_text(
        "java -Xmx1g -Dpassword=hunter2 -Dx='a -Dhunter2' -javaagent:a.jar=hunter2 hunter2")
    (session.folder / "sysctl.txt").write_text("vm.dirty_ratio = 20\nnet.ipv4.tcp_fastopen_key = hunter2\n")
    done = session.run(
        "import",
        "--conf",
        "a.conf",
        "namesrv.conf",
        "--jvm",
        "jvm.txt",
        "--sysctl",
        "sysctl.txt",
        "--memory",
        "8G",
        "--out",
        "cluster.json",
    )
    session.check(
        "no password is printed or written",
        done.returncode == 0 and "hunter2" not in done.stdout + (session.folder / "cluster.json").read_text(),
        done.stderr,
    )


def bad_input(session: Session) -> None:
    def refused(arguments: list[str], text: str) -> None:
        done = session.run(*arguments)
        session.check(
            f"refused in one line: {text}",
            done.returncode == 2
            and text in done.stderr
            and done.stderr.count("\n") == 1
            and not (session.folder / "no.json").exists(),
            done.stderr,
        )

    for options, content, text in (
        ("--jvm input", "java -server", "has no -Xmx"),
        ("--jvm input", "-Xmx8gb", "input:1: -Xmx8gb"),
        ("--jvm input", "-Xmx${HEAP}", "no size"),
        ("--jvm input", "-Xmx1g\n-Xmx2g", "line 1 has a heap"),
        ("--jvm input", "if [ a ]; then\n", "a script"),
        ("--jvm input", "-Xmx1g -Xmn2g", "-Xmn2g"),
        ("--jvm input --memory 4G", "-Xmx8g -XX:+AlwaysPreTouch", "--memory: must be more"),
        ("--jvm input --memory lots", "-Xmx1g", "--memory: must be a size"),
        ("--sysctl input", "vm.dirty_ratio = 20", "add --memory"),
        ("--sysctl input", "", "has no vm.dirty"),
        ("--sysctl input", "vm.dirty_ratio: 20", "vm.dirty_ratio = VALUE"),
        ("--sysctl input", "vm.dirty_bytes = 1G", "plain decimal"),
        ("--sysctl input --memory 64G", "vm.dirty_ratio = 200", "input:1: vm.dirty_ratio"),
        ("--fio input", "{", "input"),
        ("--conf input", "listenPort=9876", "no broker settings"),
        ("--conf missing", "", "No such file"),
        ("", "", "nothing to import"),
    ):
        (session.folder / "input").write_text(content)
        refused(["import", *options.split(), "--out", "no.json"], text)
    (session.folder / "input").write_text("-Xmx1g")
    refused(["import", "--jvm", "input", "--out", "./input"], "is also an input")
    cluster = imported(session, "--conf", EXAMPLES / "broker.conf")
    refused(["run", "--cluster", "cluster.json", "--conf", "input"], "already has the brokers' files")
    for edit, text in (
        ({"format": 1}, "is not a cluster file"),
        ({"values": {"jvm/haep": {"value": 1}}}, "jvm/heap"),
        ({"values": {"jvm/heap": {"value": "big"}}}, "cluster.json: jvm/heap: "),
    ):
        (session.folder / "cluster.json").write_text(json.dumps({**cluster, **edit}))
        refused(["run", "partition", "--cluster", "cluster.json"], text)


if __name__ == "__main__":
    sys.exit(main(same_as_conf, machine, runs, every_drill, spellings, transient_pool, secrets, bad_input))
