"""Drills without brokers: their reports, the roles of servers, and the HA modes that move a program."""

import json
import re
import shutil
import sys
from pathlib import Path

import shop
from shop import ALLOW, check_of, doubts_of, run, shell

POWER_LOSS = {"do": "host.power-loss", "on": "db", "for": "1 s"}
CONNECTS = {"run": ["bash", "-c", "exec 3<>/dev/tcp/localhost/7000"]}
# It gets no answer from a server that is paused.
ANSWERS = {"run": ["bash", "-c", "exec 3<>/dev/tcp/localhost/7000; printf list >&3; cat <&3"]}
SHARED = {
    "hosts": {"a": {"boot": "5 s"}, "b": {"boot": "5 s"}},
    "disks": {"data": {"attached_to": ["a", "b"]}},
}
SECOND = 10**9


def key_program(*words, **keys):
    return {"run": ["python3", "-S", "key_server.py", *words], "files": ["key_server.py"]} | keys


# It keeps writing to the first host.
STALE_WRITER = key_program("write", "a", role="client")


def server(syncs="sync", path="/tmp/keys", **keys):
    return key_program("serve", path, syncs, ready={"port": 7000}) | keys


def moving(syncs="sync", **keys):
    return server(syncs, "/data/keys", host="a", ready=CONNECTS) | keys


def drill(session, faults, programs=None, **keys):
    """Writes drill.json. `faults` is one list, or an object of them."""
    shutil.copy(Path(__file__).with_name("key_server.py"), session.folder)
    usual = {
        "db": server(),
        "writer": key_program("write", "db", role="client", facts={"acknowledged": r"^acknowledged (\S+)"}),
        "reader": key_program("read", "db", role="verifier", facts={"stored": r"^(key-\d+)$"}),
    }
    scenario = {
        "topology": {},
        "programs": usual | (programs or {}),
        "faults": faults if isinstance(faults, dict) else {"plan": faults},
        "checks": [{"every": "acknowledged", "in": "stored"}],
    }
    (session.folder / "drill.json").write_text(json.dumps(scenario | keys))
    return "drill.json"


def alone(session):
    def without_rocketmq(name, words, status):
        done = session.expect(name, words, status)
        found = re.findall(r"(?i).{0,40}(?:rocketmq|broker|SEND_OK).{0,40}", done.stdout + done.stderr)
        session.check(name + ", and does not mention RocketMQ", not found, str(found))

    without_rocketmq("a safe server passes", ["run", drill(session, [POWER_LOSS]), ALLOW, "--out", "safe"], 0)
    unsafe = drill(session, [POWER_LOSS], {"db": server("none")})
    without_rocketmq("an unsafe one fails", ["run", unsafe, ALLOW, "--verbose", "--out", "unsafe"], 1)
    for name in ["summary.md", "junit.xml"]:
        text = (session.folder / "unsafe" / name).read_text()
        session.check(f"{name} does not mention RocketMQ", not re.search("(?i)rocketmq|broker", text), text)
    without_rocketmq("compare shows the loss", ["compare", "safe", "unsafe"], 1)
    without_rocketmq(
        "the run shrinks", ["shrink", "unsafe/repro.json", ALLOW, "--for", "2s", "--out", "small"], 0
    )
    without_rocketmq("the smaller run replays", ["replay", "small/repro.json", ALLOW], 1)

    long = POWER_LOSS | {"for": "8 s"}
    limited = drill(session, [long], expectations=["check.longest_pause <= 5 s"])
    late = run(session, "an outage can break an expectation", limited, 1)["plan"]
    fact = next(each for each in late["application"]["facts"] if each["name"] == "acknowledged")
    session.check("it lasts as long as the fault", 8 * SECOND < fact["longest_gap_ns"] < 10 * SECOND)
    session.check("nothing else has failed", late["signature"] == "slo/check.longest_pause")
    session.check("no cause of a broker is named", late["causes"] == {})
    session.expect(
        "compare asks for more seeds about it", ["compare", "safe", "out"], 4, "check.longest_pause"
    )


def late_stop(session):
    gate = "python3 -S key_server.py serve /tmp/keys sync & ((${incarnation} == 1)) && wait; "
    gate += "sleep SECONDS; kill -9 $!; sleep 1000"
    for seconds in [13, 15]:
        stopping = server(run=["bash", "-c", gate.replace("SECONDS", str(seconds))])
        reader = shell("cat /tmp/keys", role="verifier", host="db", facts={"stored": "(.+)"})
        name = drill(session, [POWER_LOSS], {"db": stopping, "reader": reader})
        plan = run(session, f"a server that stops {seconds} s after its restart is no pass", name, 4)["plan"]
        session.check(
            "its progress is in doubt", doubts_of(plan) == {("incomplete", "the progress of acknowledged")}
        )


def brief_recoveries(session):
    serve = "python3 -S key_server.py serve /tmp/keys sync & ((${incarnation} == 1)) && wait; "
    reader = shell("cat /tmp/keys", role="verifier", host="db", facts={"stored": "(.+)"})
    for seconds in [3, 12]:
        # It crashes only while it gets writes.
        script = (
            serve
            + f"while size=$(stat -c %s /tmp/keys); sleep {seconds}; "
            + "[ $size = $(stat -c %s /tmp/keys) ]; do :; done; exit 1"
        )
        name = drill(session, [POWER_LOSS], {"db": server(run=["bash", "-c", script]), "reader": reader})
        plan = run(session, f"a server that crashes every {seconds} s is no pass", name, 4)["plan"]
        session.check("the doubt names it", doubts_of(plan) == {("incomplete", "the crashes of db")})
    stopping = server(run=["bash", "-c", serve + "sleep 5; kill -9 $!; sleep 1000"])
    for seconds in [18, 30]:
        words = ["bash", "-c", f"timeout {seconds} python3 -S key_server.py write db; true"]
        writer = key_program(role="client", run=words, facts={"acknowledged": r"^acknowledged (\S+)"})
        name = drill(session, [POWER_LOSS], {"db": stopping, "reader": reader, "writer": writer})
        plan = run(session, f"a client that exits after {seconds} s hides no pause", name, 4)["plan"]
        fact = next(each for each in plan["application"]["facts"] if each["name"] == "acknowledged")
        session.check("the pause lasts until that exit", fact["longest_gap_ns"] > (seconds - 13) * SECOND)


def two_clients(session):
    def shard(script):
        writer = key_program(
            "write", "other", role="client", facts={"acknowledged": r"^acknowledged key(-\d+)"}
        )
        reader = shell("cat /tmp/keys", role="verifier", host="other", facts={"stored": r"key(-\d+)"})
        return {"other": server(run=["bash", "-c", script]), "other-writer": writer, "other-reader": reader}

    serve = "python3 -S key_server.py serve /tmp/keys sync"
    kill = {"do": "process.kill", "on": "other", "for": "8 s"}
    limited = drill(session, [kill], shard(serve), expectations=["check.longest_pause <= 5 s"])
    run(session, "one client does not hide the outage of another", limited, 1)
    brief = shard(serve + " & ((${incarnation} == 1)) || { sleep 8; kill -9 $!; sleep 1000; }; wait")
    plan = run(session, "nor that it has stopped again", drill(session, [kill], brief), 4)["plan"]
    session.check(
        "its progress is in doubt", doubts_of(plan) == {("incomplete", "the progress of acknowledged")}
    )


def crashing_script(incarnation, seconds):
    crash = f"((${{incarnation}} != {incarnation})) || {{ sleep {seconds}; exit 1; }}"
    return f"python3 -S key_server.py serve /data/keys sync & {crash}; wait"


def own_crashes(session):
    script = crashing_script(2, 5)
    kill = {"do": "process.kill", "on": "db"}
    harmless = [{"do": "net.delay", "on": "a", "latency": "5 ms", "for": "20 s"}]
    late = crashing_script(1, 15)
    section = {"shared_fs": {"disk": "data"}, "run": ["bash", "-c", late]}
    name = drill(session, harmless, {"db": moving(**section)}, topology=SHARED)
    (takeover,) = run(session, "a crash without a cause fails the control", name, 4)["plan"]["application"][
        "takeovers"
    ]
    session.check("a harmless fault is not blamed for it", takeover["began_ns"] > 15 * SECOND, str(takeover))
    for section in [
        {"fencing": {"disk": "data"}},
        {"pod": {"volume": "data"}},
        {"shared_fs": {"disk": "data"}},
    ]:
        plan = moved(
            session,
            "a server crashes 5 s after a takeover",
            section | {"run": ["bash", "-c", script]},
            [kill],
        )["plan"]
        first, second = plan["application"]["takeovers"]
        session.check(
            "the next one counts from the crash",
            4 * SECOND < second["began_ns"] - first["ready_ns"] < 6.1 * SECOND,
            str([first, second]),
        )
        session.check("little of it is fencing", second["stages_ns"].get("fencing", 0) < SECOND, str(second))


def own_hangs(session):
    # The second process replaces the first one on the port, and accepts no connection.
    deaf = "import socket, time; s = socket.create_server((str(), 7000)); time.sleep(1000)"
    script = "python3 -S key_server.py serve /data/keys sync & ((${incarnation} > 1)) && wait; "
    script += f"sleep 12; kill -9 $!; sleep 0.1; python3 -Sc '{deaf}'"
    probe = {"kind": "exec", "period": "2 s"}
    for section in [{"fencing": {"disk": "data"}}, {"pod": {"volume": "data", "liveness_probe": probe}}]:
        keys = section | {"run": ["bash", "-c", script], "ready": ANSWERS}
        harmless = {"do": "net.delay", "on": "a", "latency": "1 ms", "for": "20 s"}
        runs = moved(session, "a server hangs by itself", keys, [harmless], 4)
        session.check("the run without faults says so", ("program", "db") in doubts_of(runs["no-faults"]))
        for each in runs.values():
            (takeover,) = each["application"]["takeovers"]
            session.check(
                "it counts from the hang", 11 * SECOND < takeover["began_ns"] < 17.5 * SECOND, str(takeover)
            )


def late_crashes(session):
    loop = (
        "python3 -S key_server.py serve /data/keys sync & ((${incarnation} == 1)) && wait; sleep 25; exit 1"
    )
    section = {"pod": {"volume": "data"}, "run": ["bash", "-c", loop]}
    plan = moved(session, "a pod keeps crashing", section, [{"do": "process.kill", "on": "db"}], 4)["plan"]
    session.check("the doubt names it", ("incomplete", "the crashes of db") in doubts_of(plan))

    def crashing(name, seconds, passes=True, **keys):
        script = crashing_script(1, seconds)
        db = moving(run=["bash", "-c", script], fencing={"disk": "data"})
        cut = {"do": "net.partition", "on": "a", "for": "2 s"}
        written = drill(session, [cut], {"db": db}, topology=SHARED, **keys)
        # The server also crashes in the run without faults, which therefore has no answer.
        plan = run(session, name, written, 4 if passes else 1)["plan"]
        session.check("the run with the fault has an answer", (plan["verdict"] == "pass") == passes)
        return plan

    (takeover,) = crashing("a fenced server crashes after a fault", 18)["application"]["takeovers"]
    session.check("the takeover counts from the crash", takeover["began_ns"] > 18 * SECOND, str(takeover))
    crashing("a takeover after the load does not count", 50, False, expectations=["takeovers >= 1"])
    for seconds in [98, 99, 100]:
        plan = crashing(f"the verifier waits after a crash at {seconds} s", seconds)
        session.check("that is no stall", plan["application"]["stalls"] == [])


def roles(session):
    def member(script):
        return shell(script + "; sleep 1000", role_lines={"leader": "^leads", "follower": "^follows"})

    def targets(name, programs, faults, status=0):
        plan = run(session, name, drill(session, faults, programs), status)["plan"]
        return [fault["target"] for fault in plan["faults"]], plan

    kill = {"do": "process.kill", "on": "role:leader", "for": "20 s"}
    late = kill | {"when": "10 s", "for": "1 s"}
    members = {"one": member("echo leads"), "two": member("echo follows; sleep 10; echo leads")}
    hit, _ = targets("a fault follows the role", members, [kill, late])
    session.check("it hits the leader of its time", hit == ["one", "two"], str(hit))
    hit, _ = targets("an old leader may not know of the new one", members, [late])
    session.check("the later claim counts", hit == ["two"], str(hit))
    cut = {"do": "net.partition", "on": "role:leader", "from": "role:follower", "for": "1 s"}
    resigning = {"one": member("echo leads; echo follows"), "two": member("sleep 1; echo elected")}
    _, plan = targets("a role that nobody has is no pass", resigning, [late, cut], 4)
    session.check("the faults have missed", {kind for kind, _ in doubts_of(plan)} == {"fault-missed"})
    _, plan = targets(
        "one line may not show two roles",
        {"one": member("echo leads") | {"role_lines": {"leader": "ea", "follower": "ds"}}},
        [late],
        4,
    )
    session.check("the run says so", plan["signature"] == "inconclusive/program-failed", plan["signature"])


def moved(session, name, section, faults, status=0, syncs="sync", **keys):
    programs = {"db": moving(syncs, **section)}
    return run(session, name, drill(session, faults, programs, **({"topology": SHARED} | keys)), status)


def check_move(session, plan, stage, least, most):
    (takeover,) = plan["application"]["takeovers"]
    stages = takeover["stages_ns"]
    session.check("the program has moved", (takeover["from"], takeover["to"]) == ("a", "b"), str(takeover))
    session.check("the takeover counts from the fault", takeover["began_ns"] == plan["faults"][0]["began_ns"])
    session.check("the stages add up", sum(stages.values()) == takeover["ready_ns"] - takeover["began_ns"])
    session.check(
        f"{stage} follows the settings", least * SECOND <= stages.get(stage, 0) <= most * SECOND, str(stages)
    )
    session.check("every stage is known", "client_retry" not in stages, str(stages))


def fenced(session):
    section = {"fencing": {"disk": "data", "interval": "2 s", "misses": 3}}
    down = POWER_LOSS | {"for": "12 s"}
    runs = moved(session, "a server that syncs keeps its keys", section, [down])
    check_move(session, runs["plan"], "failure_detection", 4, 8)
    session.check("nothing moves without a fault", runs["no-faults"]["application"]["takeovers"] == [])
    plan = moved(session, "one that does not sync loses them", section, [down], 1, "none")["plan"]
    session.check("the check says so", check_of(plan, "every")["failed"] > 0)

    stall = {"do": "process.pause", "on": "db-prober@a", "for": "12 s"}
    bug = {"bugs": ["no-fence"]}
    plan = moved(session, "without the reservation, two hosts can write", section, [stall], 1, behaviour=bug)[
        "plan"
    ]
    check_move(session, plan, "failure_detection", 4, 8)
    session.check("the result says so", plan["fencing"]["dual_writers"] > 0)
    warm = [{"do": "cache.scan", "on": "b"}, down | {"when": "3 s"}]
    bug = {"bugs": ["no-first-purge", "no-second-purge"]}
    plan = moved(
        session, "without the purges, the new host reads its old cache", section, warm, 1, behaviour=bug
    )["plan"]
    session.check("the disk has seen it", plan["ownership"]["stale_reads"] > 0)

    again = key_program(
        "read", "db", role="verifier", after_power_loss=True, facts={"stored": r"^(key-\d+)$"}
    )
    slow = SHARED | {"hosts": SHARED["hosts"] | {"reader-host": {"boot": "60 s"}}}
    name = drill(
        session,
        [{"do": "process.pause", "on": "writer", "for": "1 s"}],
        {"db": moving(**section), "reader": again},
        topology=slow,
    )
    runs = run(session, "after the final power loss, a verifier waits for its own host", name, 0)
    for plan in runs.values():
        session.check(
            "that is no takeover", plan["application"]["takeovers"] == plan["fencing"]["takeovers"] == []
        )

    paused = {"do": "process.pause", "on": "db", "for": "20 s"}
    for ready, moves in [(ANSWERS, 1), (CONNECTS, 0)]:
        plan = moved(session, "a server is paused", section | {"ready": ready}, [paused])["plan"]
        session.check(
            f"its readiness command causes {moves} takeovers", len(plan["application"]["takeovers"]) == moves
        )


def kubernetes(session):
    lost = [{"do": "host.destroy", "on": "a"}, {"do": "operator.out-of-service", "on": "a", "when": "60 s"}]
    section = {"pod": {"volume": "data"}}
    plan = moved(
        session,
        "a pod moves with its volume",
        section,
        lost,
        phases={"heal": {"until": "writes-resume", "then": "3 s", "at_most": "300 s"}},
    )["plan"]
    check_move(session, plan, "failure_detection", 39, 56)
    plan = moved(session, "without an operator, it stays on its dead node", section, lost[:1], 1)["plan"]
    session.check("that is a stall, and no loss", plan["signature"] == "liveness/application-stalled")
    probed = {
        "ready": ANSWERS,
        "pod": {"volume": "data", "grace_period": "2 s", "liveness_probe": {"kind": "exec", "period": "3 s"}},
    }
    plan = moved(
        session, "a probe finds a paused server", probed, [{"do": "process.pause", "on": "db", "for": "30 s"}]
    )["plan"]
    session.check(
        "it starts again on its node", [each["to"] for each in plan["application"]["takeovers"]] == ["a"]
    )


def shared_fs(session):
    section = {"shared_fs": {"disk": "data", "lease": "9 s"}}
    plan = moved(session, "the lock moves a server", section, [POWER_LOSS | {"for": "20 s"}])["plan"]
    check_move(session, plan, "lease_expiry", 8, 10)
    later = [
        {"do": kind, "on": "a", "when": "7 s"} | keys
        for kind, keys in [("clock.step", {"by": "1 s"}), ("process.kill", {"on": "db"})]
    ]
    cut = {"do": "net.partition", "on": "a", "for": "20 s"}
    plan = moved(
        session,
        "later faults do not shorten a takeover",
        section,
        [cut, *later],
        expectations=["takeovers = 1"],
    )["plan"]
    check_move(session, plan, "lease_expiry", 8, 10)
    plan = moved(session, "a host reboots within its lease", {"shared_fs": {"disk": "data"}}, [POWER_LOSS])[
        "plan"
    ]
    stages = plan["application"]["takeovers"][0]["stages_ns"]
    session.check(
        "it has waited for its boot",
        "lease_expiry" not in stages and stages["host_boot"] > 4.8 * SECOND,
        str(stages),
    )
    unfenced = {"shared_fs": section["shared_fs"] | {"fencing": False, "io_renews": False}}
    stall = {"do": "process.pause", "on": "lock-client@a", "for": "30 s"}
    programs = {"db": moving(**unfenced), "stale": STALE_WRITER}
    plan = run(
        session, "without fencing, the old host writes", drill(session, [stall], programs, topology=SHARED), 1
    )["plan"]
    session.check("the disk has seen it", plan["ownership"]["foreign_writes"] > 0)


def searched_moves(session):
    def search(name, db, runs, status, text=""):
        words = ["explore", drill(session, [], {"db": db}, topology=SHARED), ALLOW, "--runs", runs]
        session.expect(name, [*words, "--shrink-for", "0s", "--out", "found"], status, text)

    wiping = "[ $(uname -n) = a ] || rm -f /data/keys; exec python3 -S key_server.py serve /data/keys sync"
    for section in [{"pod": {"volume": "data"}}, {"shared_fs": {"disk": "data"}}]:
        search(
            "a search moves a server that then loses its keys",
            moving(run=["bash", "-c", wiping], **section),
            6,
            1,
        )
    bound = wiping.replace("rm -f /data/keys", "exit 1")
    search(
        "a search without a takeover is no pass",
        moving(run=["bash", "-c", bound], fencing={"disk": "data"}),
        2,
        4,
        "No run has tested",
    )
    search(
        "nor is one with a role that nobody shows",
        moving(pod={"volume": "data"}, role_lines={"leader": "no such line"}),
        6,
        4,
    )


def stop_signals(session):
    script = "trap 'echo got INT; exit' INT; trap 'echo got TERM; exit' TERM; "
    restart = {"do": "operator.restart", "on": "idle", "for": "1 s"}
    idle = shell(script + "while :; do sleep 0.2; done", stop_signal="SIGINT")
    run(session, "a server gets its own signal", drill(session, [restart], {"idle": idle}), 0)
    session.check("that is SIGINT", [word for _, word in shop.printed(session, "plan", "got")] == ["INT"])
    child = "trap 'echo got TERM; exit' TERM; while :; do sleep 0.2; done"
    parent = f"({child}) & python3 -S key_server.py serve /data/keys sync & trap '' TERM; wait"
    section = {"fencing": {"disk": "data"}, "run": ["bash", "-c", parent]}
    moved(session, "a fenced script passes no signal on", section, [restart | {"on": "db"}])
    session.check("its child gets one all the same", len(shop.printed(session, "plan", "got")) == 1)


def bad_servers(session):
    fencing = {"fencing": {"disk": "data"}}
    beside = key_program("read", "db", role="verifier", host="db", facts={"stored": "(.+)"})
    for place, programs, keys in [
        ("/programs/db/ready", {"db": moving(**fencing, ready={"port": 7000})}, {}),
        ("/programs/db/after", {"db": moving(**fencing, after=[])}, {}),
        ("/programs/db/fencing/disk", {"db": moving(fencing={"disk": "dta"})}, {}),
        ("/programs/db/pod/volume", {"db": moving(pod={"volume": "pod"})}, {}),
        (
            "/programs/db/pod/liveness_probe/kind",
            {"db": moving(pod={"volume": "data", "liveness_probe": {"kind": "send"}})},
            {},
        ),
        ("/programs/db/shared_fs", {"db": moving(**fencing, shared_fs={"disk": "data"})}, {}),
        ("/programs/reader/host", {"db": moving(**fencing), "reader": beside}, {}),
        ("/programs/db/fencing", {"db": server(**fencing)}, {"topology": {"brokers": {"b": {}}}}),
        ("/behaviour/bugs/0", {"db": moving(**fencing)}, {"behaviour": {"bugs": ["ack-before-flush"]}}),
        ("/programs/db/role_lines/producer", {"db": server(role_lines={"producer": "x"})}, {"topology": {}}),
        ("/programs/db/role_lines/leader", {"db": server(role_lines={"leader": "("})}, {"topology": {}}),
        ("/programs/db/stop_signal", {"db": server(stop_signal="INT")}, {"topology": {}}),
    ]:
        name = drill(session, [POWER_LOSS], programs, **({"topology": SHARED} | keys))
        session.expect(f"{place} is refused", ["check", name], 2, place + ":")
    checked = moving(**fencing, ready={"run": ["sh", "-c", "true", "--password=hunter22"]})
    done = session.expect(
        "a readiness command needs the permission too",
        ["run", drill(session, [POWER_LOSS], {"db": checked}, topology=SHARED)],
        2,
        "sh -c true",
    )
    session.check("its secret is not shown", "hunter22" not in done.stderr)
    never = fencing | {"ready": {"run": ["false"]}}
    plan = moved(session, "a server that never gets ready gives no answer", never, [POWER_LOSS], 4)["plan"]
    session.check("the run says so", plan["signature"] == "inconclusive/program-failed", plan["signature"])


if __name__ == "__main__":
    sys.exit(
        shop.main(
            own_hangs,
            late_crashes,
            brief_recoveries,
            two_clients,
            own_crashes,
            alone,
            late_stop,
            searched_moves,
            roles,
            fenced,
            kubernetes,
            shared_fs,
            stop_signals,
            bad_servers,
        )
    )
