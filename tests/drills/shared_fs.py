"""The mode shared-fs from the command line: its drills, timers, exploration and bad input."""

import json
import sys

from command_test import ROOT, Session, main
from ha_timelines import Json, runs_of, scenario_with, stage_s, within
from sizes import size

DRILLS = ROOT / "scenarios" / "shared-fs"
SECTION = "topology/brokers/broker-a/shared_fs"
BUGS = ("expiry-keeps-access", "restart-forgets-lock", "lease-never-expires", "lost-lock-ignored")


def drill_with(name: str, fault: str, **settings: object) -> Json:
    drill = scenario_with(f"shared-fs/{name}", fault)
    drill["topology"]["brokers"]["broker-a"]["shared_fs"] |= settings
    return drill


def drills(session: Session) -> None:
    for path in sorted(DRILLS.glob("*.json")):
        seeds = "1..5" if path.stem == "frozen-host" else "1"  # Its loss depends on a race.
        session.expect(f"{path.name} holds", ["run", path, "--seed", size(seeds, "1..20")], 0)
    session.expect("a seed repeats bit for bit",
                   ["run", DRILLS / "no-fencing.json", "--seed", 1, "--verify"], 0)
    unfenced = drill_with("no-fencing", "partition", fencing=False)
    (session.folder / "drill.json").write_text(json.dumps(unfenced))
    session.expect("without fencing, the old host's writes fail the run", ["run", "drill.json", "--seed", 1],
                   1, "did not own the disk")


def nfs_timers(session: Session) -> None:
    """Linux renews an idle lease after 2/3 of it, and every request renews it (RFC 8881, section 8.3)."""
    seeds = size(30, 300)
    idle = [stage_s(run, "lease_expiry")
            for run in runs_of(session, drill_with("nfsv4", "host-lost", io_renews=False), seeds)]
    within(session, "the wait for the lease of an idle client", idle, 29.7, 90.2)
    thirds = [sum(low <= wait < low + 20 for wait in idle) for low in (30, 50, 70)]
    session.check("it is spread over that whole range", min(thirds) >= seeds / 6, str(thirds))
    runs = runs_of(session, drill_with("nfsv4", "host-lost"), size(5, 50))
    within(session, "the wait for the lease of a busy client",
           [stage_s(run, "lease_expiry") for run in runs], 89, 90.2)
    moved = runs_of(session, drill_with("nfsv4", "server-lost", grace_ends_early=False), size(5, 50))
    within(session, "the outage after the loss of a server, with the whole grace period,",
           [run["rto"]["fault_ns"] / 1e9 for run in moved], 90 + 7, 90 + 60 + 4)
    session.check("both kinds of stages add up to the outage",
                  all(sum(rto["detailed_stages_ns"].values()) == sum(rto["stages_ns"].values())
                      == rto["fault_ns"] for rto in (run["rto"] for run in runs + moved)))


def reboots(session: Session) -> None:
    for protocol, low, high in (("nfsv4", 29, 31), ("cephfs", 284, 301)):
        drill = drill_with(protocol, "host-lost")
        drill["topology"]["hosts"]["a"]["boot"] = "20 s"
        drill["faults"]["host-lost"][0] |= {"do": "host.power-loss", "for": "10 s"}
        runs = runs_of(session, drill)
        stages = ("fault_duration", "host_boot", "lease_expiry")
        within(session, f"the wait for the lock of a host that is back after 30 s on {protocol}",
               [sum(stage_s(run, stage) for stage in stages) for run in runs], low, high)
        session.check("only a lock that the reboot does not free has to expire",
                      all((stage_s(run, "lease_expiry") > 0) == (protocol == "cephfs") for run in runs))


def write_latency(session: Session) -> None:
    for protocol, write_ms in (("nfsv4", 2.7), ("cephfs", 0.8)):
        drill = drill_with(protocol, "host-lost") | {"faults": {"none": []}, "phases": {"warm": "60 s"}}
        drill["load"]["producers"]["producer"]["rate"] = "20/s"
        (run,) = runs_of(session, drill)
        within(session, f"the median send on {protocol}, in writes,",
               [run["metrics"]["send.p50"] / 1e6 / write_ms], 0.9, 2)


def lost_data(session: Session) -> None:
    drill = drill_with("nfsv4", "host-lost")
    drill["faults"] = {"data-lost": [{"do": "disk.destroy", "on": "broker-a"}]}
    (session.folder / "drill.json").write_text(json.dumps(drill))
    session.expect("every message is lost with the file system's data", ["run", "drill.json", "--seed", 1],
                   1, "lost its data")


def exploration(session: Session) -> None:
    runs = size(50, 300)
    for first in range(1, size(50, 3000), runs):
        session.expect(f"{runs} hardened runs find nothing",
                       ["explore", "--mode", "shared-fs", "--first-seed", first, "--runs", runs], 0)
    for bug in BUGS:
        session.expect(f"{bug} is found", ["sensitivity", "--bug", bug, "--runs", 200, "--shrink-for=0s"], 0)


def bad_input(session: Session) -> None:
    def refused(message: str, setting: str) -> None:
        done = session.run("run", DRILLS / "no-fencing.json", "--set", setting, "--out", "refused")
        session.check(f"{setting} is refused", done.returncode == 2 and message in done.stderr
                      and done.stderr.count("\n") == 1 and not (session.folder / "refused").exists(),
                      done.stderr)

    def fault(kind: str, on: str, **more: object) -> str:
        return "faults/partition=" + json.dumps([{"do": kind, "on": on} | more])

    refused("must be one of nfsv4, cephfs", f"{SECTION}/protocol=smb")
    refused("no shared disk", f"{SECTION}/disk=other")
    refused("must be at least 1 s", f"{SECTION}/lease=10ms")
    refused("would lose its lease", f"{SECTION}/renewal=90s")
    refused("name at least one host", f"{SECTION}/servers=[]")
    refused("already a server or a client", f'{SECTION}/servers=["b"]')
    refused("no host", f'{SECTION}/servers=["elsewhere"]')
    refused("must be a time, or a list", f"{SECTION}/server_failover=[]")
    refused("supports one broker", 'topology/brokers/other={"host": "b", "shared_fs": {"disk": "fs"}}')
    refused("is not supported with shared_fs", fault("disk.fill", "a", used=100))
    refused("a host that mounts its file system", fault("disk.destroy", "file-server-1"))
    refused("must be a fenced broker", fault("fence.forget", "a"))
    session.expect("a bug of this mode needs it", ["explore", "--mode", "single", "--bug", BUGS[0]], 2,
                   "use --mode shared-fs")


if __name__ == "__main__":
    sys.exit(main(drills, nfs_timers, reboots, write_latency, lost_data, exploration, bad_input))
