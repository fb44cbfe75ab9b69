"""A host's memory on Linux. tests/kernel/jobs/memory.sh has the other version of cgroups."""

import json
import os
import shutil
import signal
import sys
from pathlib import Path

from command_test import DRYDOCK, HANG_LIMIT_S, ROOT, main, wait_until
from linux_world import LINUX, needs_root, results_of, run_of
from real_disk import start_until

DRILL = ROOT / "tests/cases/drills/small-memory.json"
MEMORY = "topology/hosts/a-host/memory/size="


def cgroup_of(pid):
    groups = dict(line.split(":", 2)[1:] for line in Path(f"/proc/{pid}/cgroup").read_text().splitlines())
    return Path("/sys/fs/cgroup" + ("/memory" + groups["memory"] if "memory" in groups else groups[""]))


def can_limit(session):
    enabled = cgroup_of("self") / "cgroup.subtree_control"
    if enabled.exists() and "memory" not in enabled.read_text():
        session.skip("memory limits", "optional: this cgroup cannot have any; kernel-memory tests them")
        return False
    return needs_root(session, "memory limits")


def eviction(session):
    if not can_limit(session):
        return
    for size, least, most in (("48 MiB", 16, 1000), ("512 MiB", 0, 1)):
        words = [DRILL, "--set", MEMORY + size]
        for status, result in results_of(session, words, [*words, *LINUX]):
            mib = run_of(result)["disks"][0]["read_bytes"] >> 20
            session.check(
                f"{result['world']}: with {size}, a recovery reads what does not fit of 64 MiB",
                status == 0 and least <= mib <= most and not run_of(result)["oom_kills"],
                f"status {status}, {mib} MiB",
            )
    session.expect(
        "the hit ratio is not checked on Linux",
        [
            "run",
            DRILL,
            *LINUX,
            "--set",
            '/expectations=[{"of": "a-host", "every_run": "disk.hit_percent < 50"}]',
        ],
        4,
        "file-counters",
    )


def cleanup(session):
    if not can_limit(session):
        return
    for number in (signal.SIGINT, signal.SIGKILL):
        command, broker = start_until(session, DRILL, "S", "--set", "load/producers/p/rate=1/s")
        group = cgroup_of(broker)
        session.check(
            "only the broker is in a cgroup, which is below the command's",
            group.parent == cgroup_of(command.pid) == cgroup_of("self")
            and (group / "cgroup.procs").read_text().split() == [str(broker)],
            str(group),
        )
        command.send_signal(number)
        command.communicate(timeout=HANG_LIMIT_S)
        session.check(f"{number.name} leaves no cgroup", wait_until(lambda group=group: not group.exists()))


def not_applied(session):
    session.expect(
        "a size beyond the machine's is not applied",
        ["run", DRILL, *LINUX, "--set", MEMORY + "8 TiB"],
        0,
        "NOT applied",
    )
    if not needs_root(session, "another user"):
        return
    session.folder.chmod(0o777)
    program, drill = (shutil.copy(file, session.folder) for file in (DRYDOCK, DRILL))
    done = session.command(
        program,
        "run",
        drill,
        *LINUX,
        "--json",
        user="nobody",
        env={**os.environ, "TMPDIR": str(session.folder)},
    )
    session.check(
        "without the right to create a cgroup, the run says that it had no limit",
        done.returncode == 0
        and "memory limit was NOT applied" in done.stdout
        and not run_of(json.loads(done.stdout))["disks"],
        done.stderr,
    )


if __name__ == "__main__":
    os.environ["PATH"] += ":/usr/sbin:/sbin"
    sys.exit(main(eviction, cleanup, not_applied))
