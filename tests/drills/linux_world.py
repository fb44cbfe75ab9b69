"""drydock run --world linux: verdicts, faults, isolation, refusals and cleanup."""

import json
import os
import select
import shutil
import signal
import socket
import sys
import tempfile
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from pathlib import Path

import jsonschema
from command_test import DRYDOCK, HANG_LIMIT_S, ROOT, main, wait_until

LINUX = ["--world", "linux"]
LOG = "/store/commitlog/00000000000000000000"
RESUME = {"at_most": "60 s", "until": "writes-resume"}
SCHEMA = json.loads((ROOT / "reports/result.schema.json").read_text())


def needs_root(session, name):
    """Returns true if partitions can be tested. Outside CI, a user without root may leave them out."""
    if os.geteuid() == 0:
        return True
    session.skip(name, "needs root" if os.environ.get("CI") else "optional: needs root")
    return False


def write_drill(session, name, faults, slave=False, **sections):
    """Writes a short drill whose phases wait for events."""
    disk = {"disk": {"profile": "local-nvme", "size": "8 GiB"}}
    brokers = {"a": {"host": "master-host", "role": "master"}}
    if slave:
        brokers["b"] = {"host": "slave-host", "role": "slave"}
    drill = {
        "drill": name,
        "seeds": "1",
        "topology": {"hosts": {"master-host": disk, "slave-host": disk, "client-host": {}},
                     "name_servers": {"names": {"host": "client-host"}}, "brokers": brokers},
        "load": {"producers": {"p": {"host": "client-host", "topic": "t", "body": "1 KiB", "rate": "50/s"}}},
        # Other tests run RocketMQ, which listens on its default replication port at every address.
        "conf": {broker: {"listenPort": 20911} for broker in brokers},
        "faults": {"plan": faults},
        "expectations": [{"every_run": "acked_loss = 0"}],
        **sections,
        "phases": {"warm": {"at_most": "60 s", "until": {"event": "send.acknowledged", "occurrence": 10}},
                   "inject": "0 s", "hold": RESUME, "heal": "0 s", "settle": "60 s", "judge": "60 s",
                   **sections.get("phases", {})},
    }
    (session.folder / f"{name}.json").write_text(json.dumps(drill))
    return f"{name}.json"


def results_of(session, *commands):
    """Runs the commands at the same time. Returns the exit status and result.json of each."""
    def result_of(arguments):
        done = session.run("run", *arguments, "--json")
        assert done.stdout, done.stderr
        return done.returncode, json.loads(done.stdout)
    with ThreadPoolExecutor(len(commands)) as pool:
        return list(pool.map(result_of, commands))


def run_of(result):
    return result["cells"][0]["runs"][0]


def outcome(status, result):
    """Returns what both worlds must agree on."""
    run = run_of(result)
    return (status, run["verdict"], run["signature"],
            [fault["began_ns"] is not None for fault in run["faults"]],
            [each["holds"] for each in result["cells"][0]["expectations"]])


def check_outcome(session, name, found, expected):
    session.check(name, outcome(*found) == expected, f"{outcome(*found)}: {run_of(found[1])['note']}")


def passing_drill(session):
    if not needs_root(session, "a kill, a pause and a partition pass in both worlds"):
        return
    drill = "linux/kill-pause-partition"
    for world, found in zip(("sim", "linux"), results_of(session, [drill], [drill, *LINUX]), strict=True):
        check_outcome(session, f"a kill, a pause and a partition pass in {world}", found,
                      (0, "pass", "", [True] * 3, [True] * 2))


def losing_drill(session):
    drill = "linux/pool-loses-messages"
    sim, linux, control = results_of(session, [drill, "--world", "sim"], [drill, *LINUX, "--out", "out"],
                                     [drill, *LINUX, "--set", "transientStorePoolEnable=false"])
    for world, found in (("sim", sim), ("linux", linux)):
        check_outcome(session, f"the transient pool loses messages in {world}", found,
                      (1, "safety", "safety/acked-loss", [True], [False]))
        session.check(f"result.json names the world {world}",
                      (found[1]["world"], found[1]["deterministic"]) == (world, world == "sim"))
    check_outcome(session, "without the pool, the kill loses nothing", control,
                  (0, "pass", "", [True], [True]))
    problems = [error.message for error in jsonschema.Draft202012Validator(SCHEMA).iter_errors(linux[1])]
    session.check("the result keeps to the schema", not problems, str(problems))
    summary = (session.folder / "out/summary.md").read_text()
    session.check("nothing offers to repeat a real run",
                  not (session.folder / "out/repro.json").exists() and run_of(linux[1])["fingerprint"] == ""
                  and "To repeat" not in summary and "not deterministic" in summary, summary)
    session.expect("the summary names the pool", ["run", drill], 1, "the transient pool was lost")
    unbroken = [drill, "--set", "faults/kill=[]", "--set", "phases/hold=1s",
                "--set", "commitCommitLogThoroughInterval=5000"]
    session.expect("the read-back waits for a slow commit", ["run", *unbroken], 0)


def actions(session):
    """These runs have the same ports, so they also show that each run has its own addresses."""
    damage = {"do": "fs.corrupt", "on": "a", "file": LOG, "damage": "flip", "offset": "500 B"}
    promotion = [{"do": "process.kill", "on": "a"}, {"do": "operator.promote", "on": "b", "when": "0 s"},
                 {"do": "operator.demote", "on": "a"}]
    restart = [{"do": "operator.restart", "on": "a", "for": "0 s"},
               {"do": "process.pause", "on": "p", "for": "200 ms"},
               {"do": "process.kill", "on": "names", "for": "0 s"}]
    direct = {"producers": {"p": {"host": "client-host", "broker": "a", "topic": "t", "rate": "50/s"}}}
    serving = {"heal": {"at_most": "60 s", "until": "brokers-serving"}}
    promoted = {"phases": {**serving, "hold": {"at_most": "60 s", "until": {"event": "serving.started"}}},
                "matrix": {"brokerRole": ["SYNC_MASTER"], "inSyncReplicas": [2]}, "demands": "safety"}
    cases = {
        "file damage is found": (write_drill(session, "damage", [damage]), 1),
        "a slave is promoted": (write_drill(session, "promote", promotion, slave=True, **promoted), 0),
        "servers restart": (write_drill(session, "restart", restart, load=direct, phases=serving), 0),
    }
    found = results_of(session, *([drill, *LINUX] for drill, _ in cases.values()))
    for (name, (drill, status)), result in zip(cases.items(), found, strict=True):
        simulated = outcome(*results_of(session, [drill])[0])
        session.check(f"{name} in sim", simulated[0] == status and all(simulated[3]), str(simulated))
        check_outcome(session, f"{name} on Linux", result, simulated)


def settings(session):
    """A seeded bug, a matrix cell and --set all reach the real broker."""
    bug = write_drill(session, "bug", [], behaviour={"bugs": ["append-repeated-at-roll"]},
                      matrix={"mappedFileSizeCommitLog": [4096]},
                      expectations=[{"every_run": "stored_twice = 0"}])
    session.expect("a seeded bug fails on Linux", ["run", bug, *LINUX], 1, "stored_twice")
    waits = write_drill(session, "waits", [], expectations=[{"every_run": "wait.journal.longest < 1 s"}])
    done = session.expect("a check without its probe is not a pass", ["run", waits, *LINUX], 4, "not checked")
    summary = " ".join(done.stdout.split())
    session.check("the summary names the world and what is not applied",
                  "ran on Linux" in summary and "Not applied on Linux: JVM; disk profiles" in summary
                  and "Replay" not in summary, summary)


def traffic(session):
    if not needs_root(session, "a partition drops only its kind of traffic"):
        return
    kinds = ("clients", "replication")
    drills = [write_drill(session, kind, [{"do": "net.partition", "on": "a", "traffic": kind}], slave=True,
                          phases={"hold": "1 s" if kind == "clients" else RESUME, "heal": RESUME})
              for kind in kinds]
    for kind, (status, result) in zip(kinds, results_of(session, *([each, *LINUX] for each in drills)),
                                      strict=True):
        fault = run_of(result)["faults"][0]
        served = status == 0 and fault["began_ns"] + fault["rto_fault_ns"] < fault["ended_ns"]
        session.check(f"a partition of {kind} {'stops' if kind == 'clients' else 'does not stop'} sends",
                      status == 0 and served == (kind == "replication"), str(fault))


def isolation(session):
    outside = session.folder / "outside"
    outside.mkdir()
    (outside / "keep").write_text("data")
    escape = f"{'/..' * 20}{outside}"
    with socket.create_server(("127.0.0.1", 0)) as names, socket.create_server(("127.0.0.1", 0)) as master:
        ports = [listener.getsockname()[1] for listener in (names, master)]
        # A broker that bound brokerIP1 would find its port taken.
        (session.folder / "user.conf").write_text(
            f"namesrvAddr=127.0.0.1:{ports[0]}\nhaMasterAddress=127.0.0.1:{ports[1]}\n"
            f"brokerIP1=127.0.0.1\nbrokerIP2=127.0.0.1\nlistenPort={ports[0]}\nhaListenPort={ports[1]}\n"
            f"storePathRootDir={outside}/store\nstorePathCommitLog={escape}/log\n")
        faults = [{"do": "fs.remove", "on": "a", "file": f"{path}/keep"} for path in (outside, escape)]
        connected = {"at_most": "60 s", "until": "slaves-caught-up"}
        drill = write_drill(session, "paths", faults, slave=True, demands="safety", conf={},
                            behaviour={"preset": "hardened"},  # RocketMQ 5 does not use haMasterAddress.
                            phases={"inject": "10 ms", "hold": connected})
        [found] = results_of(session, [drill, *LINUX, "--conf", "user.conf"])
        check_outcome(session, "a drill runs with the user's addresses and paths", found,
                      (0, "pass", "", [False, False], [True]))
        session.check("the user's addresses are not contacted",
                      not select.select([names, master], [], [], 0)[0])
    session.check("paths stay inside the run's directory", list(outside.iterdir()) == [outside / "keep"])


def refusals(session):
    plain = write_drill(session, "plain", [])
    crash = {"do": "process.kill", "on": "a", "when": {"crash_point": "store.before-flush"}}
    for arguments, text in (
            (["windows/unsynced-name"], "names=directory-sync"),
            ([write_drill(session, "crash", [crash])], "the crash point store.before-flush"),
            (["fenced/takeover"], "shared disks"),
            (["storage/hang"], "bare writers"),
            ([plain, "--verify"], "--verify cannot be used"),
            ([plain, "--perturb"], "--perturb cannot be used"),
            ([plain, "--evidence"], "--evidence cannot be used"),
            ([plain, "--jobs", 2], "--jobs above 1"),
            (["--conf", ROOT / "docs/examples/broker.conf"], "needs a drill")):
        session.expect(f"refused: {text}", ["run", *arguments, *LINUX], 2, text)
    session.expect("an unknown world is refused", ["run", plain, "--world", "mars"], 2, "mars")
    session.expect("a missing TMPDIR is refused", ["run", plain, *LINUX], 2, "set TMPDIR",
                   env={**os.environ, "TMPDIR": str(session.folder / "missing")})
    session.expect("serve refuses a wrong --drill", ["serve", "nameserver", "--drill", "{}"], 2, "--drill")
    with socket.socket() as everywhere:
        everywhere.bind(("", 0))
        port = everywhere.getsockname()[1]
        session.expect("a port that is taken at every address is refused",
                       ["run", plain, *LINUX, "--set", f"listenPort={port}"], 2, f"cannot use port {port}")
    partition = ["run", "linux/kill-pause-partition", *LINUX]
    unprivileged = ["setpriv", "--bounding-set=-sys_admin", "--inh-caps=-all"] if os.geteuid() == 0 else []
    done = session.command(*unprivileged, DRYDOCK, *partition)
    session.check("a partition without root is refused",
                  done.returncode == 2 and "net.partition" in done.stderr and "root" in done.stderr,
                  done.stderr)
    if needs_root(session, "a missing tool is refused"):
        for tool, package in (("ip", "iproute2"), ("nft", "nftables")):
            session.expect(f"a missing {tool} is refused", partition, 2, f"install the package {package}",
                           env={**os.environ, "PATH": str(session.folder)})
            (session.folder / tool).symlink_to(shutil.which(tool))


def descendants(pid):
    found = []
    with suppress(OSError):
        for task in Path(f"/proc/{pid}/task").iterdir():
            for child in map(int, (task / "children").read_text().split()):
                found += [child, *descendants(child)]
    return found


def state_of(pid):
    """Returns the state letter of a process, or an empty string if it is gone."""
    with suppress(OSError):
        return Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()[0]
    return ""


def start_paused(session, faults=(), *options):
    """Starts a drill and waits until its broker is paused. Returns the command and the broker's pid."""
    drill = write_drill(session, "paused", [*faults, {"do": "process.pause", "on": "a", "when": "1 ms"}],
                        phases={"hold": "100 s"})
    command = session.start("run", drill, *LINUX, *options)
    paused = wait_until(lambda: [pid for pid in descendants(command.pid) if state_of(pid) == "T"])
    return command, paused[0]


def left_over(processes):
    files = list(Path(os.environ["TMPDIR"]).iterdir())
    return files + [pid for pid in processes if state_of(pid) not in ("", "Z")]


def cleanup(session):
    session.check("finished runs leave no files", not left_over([]), str(left_over([])))
    for number, status in ((signal.SIGINT, 130), (signal.SIGTERM, 130), (signal.SIGKILL, -signal.SIGKILL)):
        command, broker = start_paused(session)
        processes = descendants(command.pid)
        words = Path(f"/proc/{broker}/cmdline").read_text().split("\0")
        started = words[:3] == ["drydock", "serve", "broker"] and Path(f"/proc/{broker}/cwd{LOG}").exists()
        command.send_signal(number)
        command.wait(HANG_LIMIT_S)
        if number == signal.SIGKILL:
            wait_until(lambda processes=processes: not left_over(processes))
        left = left_over(processes)
        command.communicate(timeout=HANG_LIMIT_S)
        session.check(f"{number.name} removes a paused broker and its files",
                      started and command.returncode == status and not left,
                      f"{words}, status {command.returncode}, left {left}")
    command, broker = start_paused(session, [], "--seed", "1..60")
    command.terminate()
    errors = command.communicate(timeout=HANG_LIMIT_S)[1]
    session.check("a long run announces its time", "at least 101 min of real time" in errors, errors)
    command, broker = start_paused(session)
    processes = descendants(command.pid)
    os.kill(broker, signal.SIGKILL)
    output = command.communicate(timeout=HANG_LIMIT_S)[0]
    session.check("a crash of a broker is an internal error",
                  command.returncode == 3 and "a#1 ended unexpectedly" in output
                  and not left_over(processes), output)


def namespace(session):
    if not needs_root(session, "partitions stay in the run's namespace"):
        return
    own_rules = session.command("nft", "--stateless", "list", "ruleset").stdout
    for direction, side in (("incoming", "daddr"), ("outgoing", "saddr")):
        command, broker = start_paused(session, [{"do": "net.partition", "on": "a", "direction": direction}])
        processes = descendants(command.pid)
        words = Path(f"/proc/{broker}/cmdline").read_text().split("\0")
        address = words[words.index("--listen") + 1].split(":")[0]
        rules = session.command("nsenter", "--target", broker, "--net", "nft", "list", "ruleset").stdout
        session.check(f"an {direction} partition drops one direction",
                      rules.count("drop") == 1 and f"ip {side} {address} " in rules, f"{address}\n{rules}")
        private = os.readlink(f"/proc/{broker}/ns/net") != os.readlink("/proc/self/ns/net")
        untouched = session.command("nft", "--stateless", "list", "ruleset").stdout == own_rules
        command.send_signal(signal.SIGINT)
        command.communicate(timeout=HANG_LIMIT_S)
        session.check(f"an {direction} partition has its own namespace, which ends with the run",
                      private and untouched and not left_over(processes))


if __name__ == "__main__":
    # A broker refuses sends if its real file system is nearly full.
    usage = shutil.disk_usage(tempfile.gettempdir())
    with tempfile.TemporaryDirectory(dir="/dev/shm" if usage.free < usage.used / 4 else None) as scratch:
        os.environ["TMPDIR"] = scratch
        os.environ["PATH"] += ":/usr/sbin:/sbin"
        sys.exit(main(passing_drill, losing_drill, actions, settings, traffic, isolation, refusals, cleanup,
                      namespace))
