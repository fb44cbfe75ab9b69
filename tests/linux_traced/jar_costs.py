"""What makes runs of RocketMQ's jars cheaper, and the searches that must live with their cost."""

import json
import os
import re
import shutil
import sys
import zipfile

from jars import CACHE, EQUAL, POWER_LOSS, WORLD, drill, main, run

OLD = ["--rocketmq", "4.9.4"]
AT_AN_ACK = POWER_LOSS | {"when": {"event": "send.acknowledged", "occurrence": 15}}
SHORT = {"warm": "1 s", "inject": "1 s", "hold": {"until": "writes-resume"}, "heal": "100 ms"}


def runs_of(session, name, words, status, **options):
    """Returns the fingerprints of two seeds, and the stops of their processes."""
    words = ["run", drill(session, phases=SHORT), *WORLD, *OLD, "--seed", "1..2", "-j", 2, *words]
    session.expect(name, [*words, "--out", "out"], status, **options)
    (cell,) = json.loads((session.folder / "out/result.json").read_text())["cells"]
    logs = "".join(log.read_text() for log in sorted(session.folder.glob("out/rocketmq-logs/*")))
    return [each["fingerprint"] for each in cell["runs"]], re.findall(r"after (\d+) stops", logs)


def cache(session):
    usual = runs_of(session, "with the usual cache", [], 0)
    session.check("stops are counted", len(usual[1]) == 2 and "0" not in usual[1], str(usual))
    classes = session.folder / "cache/drydock/rocketmq-4.9.4/classes"
    classes.mkdir(parents=True)
    shutil.copy(CACHE / "rocketmq-4.9.4/class-path", classes.parent)
    environment = os.environ | {"XDG_CACHE_HOME": str(session.folder / "cache")}

    def check_equal(name):
        session.check(f"{name} gives the same runs", runs_of(session, name, [], 0, env=environment) == usual)

    for age in range(5):
        (classes / f"{age}.jsa").touch()
        os.utime(classes / f"{age}.jsa", (1000 - age, 1000 - age))
    check_equal("a cold cache")
    *old, archive = sorted(classes.iterdir(), key=lambda file: (len(file.name), file.name))
    session.check("the oldest archives are removed", [file.stem for file in old] == ["0", "1", "2"])
    whole = archive.read_bytes()
    session.check("the archive has the broker", b"org/apache/rocketmq/store/CommitLog" in whole)
    check_equal("a warm cache")
    archive.write_bytes(whole.replace(b"CommitLog", b"CommitLag"))
    check_equal("a damaged cache")
    session.check("the archive is made again, bit for bit", archive.read_bytes() == whole)
    shutil.rmtree(classes)
    classes.touch()
    runs_of(session, "a cache that cannot be written gives no pass", [], 4, env=environment)


def registration(session):
    """A faster start must not decide this race. A broker that loses it registers after 10 s."""
    kill = POWER_LOSS | {"do": "process.kill"}
    topology = {"brokers": {"a": {}}, "name_servers": {"ns": {}}}
    phases = SHORT | {"heal": "1 s"}
    for share, expected in (("0%", [True, True]), ("100%", [True, False])):
        timing = {"pre_touch": "instant", "first_registration_lost": share}
        file = drill(session, kill, topology=topology, phases=phases, timing=timing)
        session.expect(share, ["run", file, *WORLD, "--seed", "1..5", "--out", "out"], 0)
        for seed in range(1, 6):
            log = (session.folder / f"out/rocketmq-logs/seed-{seed}.log").read_text()
            first = [re.search(rf"a#{n} INFO (Registering current|The broker)", log)[1] for n in (1, 2)]
            at_start = [line == "Registering current" for line in first]
            session.check(f"the profile's {share} decides in seed {seed}", at_start == expected, str(first))


def memory(session):
    usual = runs_of(session, "two jobs", [], 0)
    limited = runs_of(session, "memory for only one", ["--max-memory", "250MiB"], 0)
    session.check("gives the same runs", limited == usual)
    runs_of(session, "half of that is too little for one", ["--max-memory", "125MiB"], 4)


def shrink(session):
    harmless = {"do": "process.pause", "on": "a", "when": "0 s", "for": "10 ms"}
    run(session, "two faults", [drill(session, harmless, AT_AN_ACK, phases=SHORT), *OLD], 1)

    def shrunk(name, *words):
        session.expect(name, ["shrink", "out/repro.json", "--out", name, *words], 0)
        return json.loads((session.folder / name / "repro.json").read_text())

    first = json.loads((session.folder / "out/repro.json").read_text())
    session.check("no budget keeps the run", shrunk("none", "--for", "0s")["runs"] == first["runs"])
    small = shrunk("small", "-j", 2)
    kinds = [fault["do"] for fault in small["scenario"]["faults"]["plan"]]
    session.check("only the power loss stays", kinds == ["host.power-loss"], str(kinds))
    session.check("on the same jars", small["jars"] == first["jars"])
    in_place = ["shrink", "small/repro.json", "--out", "small"]
    session.expect("another failure is not shrunk", [*in_place, "--limit", "100ms"], 4, "not shrunk")
    (session.folder / "lib").mkdir()
    for jar in ("broker", "namesrv"):
        zipfile.ZipFile(session.folder / f"lib/rocketmq-{jar}-5.3.3.jar", "w").close()
    session.expect("nor is another release", [*in_place, "--rocketmq-home", "."], 2, "another release")
    session.expect("it replays", ["replay", "small/repro.json"], 1, EQUAL)


def why(session):
    """The file states the harmful value, so the remedy must replace that line."""
    (session.folder / "broker.conf").write_text("flushDiskType=ASYNC_FLUSH\n")
    run(session, "a loss", [drill(session, AT_AN_ACK, phases=SHORT), "--conf", "broker.conf", *OLD], 1)
    words = ["why", "out/repro.json", "--seed", "1..2"]
    session.expect("the remedy is found", words, 0, "flushDiskType=SYNC_FLUSH")
    other_seed = session.run(*words[:-1], "2", "--for", "0s").stdout
    both_seeds = session.run(*words, "--for", "0s").stdout
    sums = [re.search(r"^none +(\d+)", text, re.M)[1] for text in (other_seed, both_seeds)]
    session.check("the recorded seed always runs", sums[0] == sums[1], str(sums))
    session.expect("a search without time is inconclusive", [*words, "--for", "0s"], 4, "raise --for")


if __name__ == "__main__":
    sys.exit(main(cache, registration, memory, shrink, why))
