"""Drydock's broker on faulty disk images: each fault on ext4 and XFS, the refusals and the cleanup."""

import json
import os
import signal
import sys
import tempfile
from pathlib import Path

from command_test import DRYDOCK, HANG_LIMIT_S, main, sizes, wait_until
from linux_world import LINUX, LOG, descendants, left_over, needs_root, results_of, run_of, state_of

SYNC = {"flushDiskType": "SYNC_FLUSH"}
# Nothing is flushed after the first messages, however slow the machine is.
LAZY = {"flushIntervalCommitLog": 600000}
LATER = {"event": "send.acknowledged", "occurrence": 20}
POWER_LOSS = {"do": "host.power-loss", "when": LATER, "for": "100 ms"}
LIE = {"do": "disk.flush-lie", "when": "0 s"}
ERROR = {"do": "disk.error", "when": "0 s", "part": "data-writes", "range": {"file": LOG}}
QUEUE = "/store/consumequeue/drill/0/00000000000000000000"
RESTARTED = {"at_most": "60 s", "until": {"event": "serving.started"}}


def write_drill(session, name, faults, conf, hold=RESTARTED, system="ext4", **mount):
    """Writes a drill of one broker whose disk has a volatile cache."""
    disk = {"profile": "sata-ssd", "size": "512 MiB", "mount": {"type": system, **mount}}
    drill = {
        "drill": name, "seeds": "1", "demands": "safety", "timing": "instant",
        "topology": {"hosts": {"a-host": {"disk": disk}}, "brokers": {"a": {"host": "a-host"}}},
        "conf": {"a": {"listenPort": 20911, "mappedFileSizeCommitLog": 1 << 24, "maxIndexNum": 10000,
                       "maxHashSlotNum": 100, **conf}},
        "load": {"producers": {"p": {"queues": 1, "rate": "50/s", "body": "8 KiB", "retries": 0}}},
        "phases": {"warm": {"at_most": "60 s", "until": LATER}, "inject": "0 s", "hold": hold,
                   "heal": {"at_most": "60 s", "until": "brokers-serving"}},
        "faults": {"plan": [{"on": "a", **fault} for fault in faults]},
    }
    (session.folder / f"{name}.json").write_text(json.dumps(drill))
    return f"{name}.json"


def check_in_both_worlds(session, name, drill, holds):
    for _, result in results_of(session, [drill], [drill, *LINUX]):
        run = run_of(result)
        fired = all(fault["began_ns"] is not None for fault in run["faults"])
        session.check(f"{name} in {result['world']}", fired and holds(run["metrics"]),
                      f"{run['note']}\n{run['metrics']}")


def losses(session):
    cases = {
        "a power loss keeps what was flushed": ([POWER_LOSS], SYNC, False),
        "a power loss erases the page cache": ([POWER_LOSS], LAZY, True),
        "a power loss erases the cache of a disk that ignores flushes": ([LIE, POWER_LOSS], SYNC, True),
        "a panic erases the page cache": ([{**POWER_LOSS, "do": "host.panic"}], LAZY, True),
        "failed writes of the CommitLog lose messages": ([ERROR, POWER_LOSS], SYNC, True),
        "a wiped disk is empty": ([{**POWER_LOSS, "do": "disk.wipe"}], SYNC, True),
    }
    for system in ("ext4", "xfs"):
        for name, (faults, conf, loses) in cases.items():
            check_in_both_worlds(session, f"{system}: {name}",
                                 write_drill(session, "loss", faults, conf, system=system),
                                 lambda metrics, loses=loses: (metrics["acked_loss"] > 0) == loses)


def aborted_journal(session):
    """Only ext4 with delayed allocation lets the broker go on writing to its mapped CommitLog."""
    abort = {"do": "fs.read-only", "when": "0 s"}
    power_loss = {**POWER_LOSS, "when": {**LATER, "occurrence": 60}}
    for mount, writable in (({}, True), ({"lazytime": True}, True), ({"data": "journal"}, False),
                            ({"system": "xfs"}, False)):
        faults = [abort, power_loss] if writable else [{**abort, "for": "1 s"}]
        check_in_both_worlds(
            session, f"SYNC_FLUSH {'keeps' if writable else 'stops'} acknowledging with {mount}",
            write_drill(session, "aborted", faults, SYNC, **mount),
            lambda metrics, writable=writable: (metrics["acked_loss"] >= 20) == writable)


def unstorable_sends(session):
    """After the abort, the broker acknowledges messages that only its page cache has."""
    drill = write_drill(session, "cached", [{"do": "disk.error", "part": "journal", "when": "0 s"}], SYNC,
                        {"at_most": "60 s", "until": LATER})
    for world in ([], LINUX):
        session.expect(f"that is no pass with {world}", ["run", drill, *world], 4, "never resumed")
    drill = write_drill(session, "reset", [{"do": "fs.read-only", "when": "0 s", "for": "20 s"}], SYNC,
                        "60 s")
    run = run_of(json.loads(session.run("run", drill, "--json").stdout))
    session.check("the outage begins with the abort", run["metrics"]["rto"] >= 20e9, str(run["metrics"]))


def stalls(session):
    conf = {**SYNC, "syncFlushTimeout": 100}
    for fault in ({"do": "disk.hang"}, {"do": "disk.hang", "part": "flushes"},
                  {"do": "disk.slow", "factor": 5000}):
        drill = write_drill(session, "stall", [{**fault, "when": "0 s"}], conf, "1 s")
        check_in_both_worlds(session, f"flushes time out with {fault}", drill,
                             lambda metrics: metrics["send.failed"] > 0 == metrics["acked_loss"])
    slow = {"do": "disk.slow", "part": "flushes", "factor": 2, "when": "0 s"}
    drill = write_drill(session, "flushes", [slow], conf, "0 s")
    summary = " ".join(session.run("run", drill, *LINUX).stdout.split())
    session.check("the summary says that a slow flush delays writes", "also delays later writes" in summary,
                  summary)
    faults = [{"do": "fs.sync", "file": QUEUE, "when": "0 s"},
              {**ERROR, "when": LATER, "range": {"file": QUEUE}, "for": "1 s"},
              {**POWER_LOSS, "when": {**LATER, "occurrence": 40}}]
    check_in_both_worlds(session, "an error of another file's blocks spares the CommitLog",
                         write_drill(session, "other", faults, SYNC),
                         lambda metrics: metrics["acked_loss"] == 0)


def full_disk(session):
    drill = write_drill(session, "full", [{"do": "disk.fill", "when": "0 s", "used": "80%"},
                                          {"do": "process.pause", "when": "1 ms"}], {}, "100 s")
    command, broker = start_until(session, drill, "T")

    def is_filled():
        space = os.statvfs(f"/proc/{broker}/cwd")
        return 0.78 < 1 - space.f_bavail / space.f_blocks < 0.83

    session.check("disk.fill takes its share of the broker's file system", bool(wait_until(is_filled)))
    command.terminate()
    command.communicate(timeout=HANG_LIMIT_S)


def throttling(session):
    machine = [path.read_text() for path in sorted(Path("/proc/sys/vm").glob("dirty_*"))]
    done = session.run("run", "linux/throttle", *LINUX, "--set", "listenPort=20911", "--json")
    if "needs Linux 6.2" in done.stderr:
        session.skip("dirty throttling", "optional: needs Linux 6.2")
        return
    busy = {cell["values"]["load"]: cell["runs"][0]["metrics"]["send.busy"]
            for cell in json.loads(done.stdout)["cells"]}
    session.check("a producer that outruns the disk is refused", busy["above"] > busy["below"], str(busy))
    session.check("the result calls the limit approximate", "dirty limit is approximate" in done.stdout)
    session.check("the machine's limits are unchanged",
                  machine == [path.read_text() for path in sorted(Path("/proc/sys/vm").glob("dirty_*"))])


def throttled_pool(session):
    """The load writes 100 MiB in 10 s, and the disk takes 4 MiB/s. The read-back must wait for the pool."""
    words = ["run", "linux/throttle", "--set", "/matrix={}", "--set", "/expectations=[]",
             "--set", "load/producers/producer/body=512KiB",
             "--set", "transientStorePoolEnable=true", "--set", "mappedFileSizeCommitLog=67108864"]
    session.expect("a slow commit is no loss", [*words, "--expect", "acked_loss = 0"], 0)
    session.expect("a commit that does not end in time is no pass", [*words, "--set", "phases/judge=3s"], 4,
                   "phases.judge")


def refusals(session):
    words = [DRYDOCK, "run", write_drill(session, "hang", [{"do": "disk.hang"}], {}), *LINUX]
    (session.folder / "small").mkdir()

    def after(script, command=words):
        return ["unshare", "--mount", "sh", "-c", f'{script} && exec "$@"', "sh", *command]

    validate = [DRYDOCK, "validate", "disk", "small"]
    memory = "mount -t tmpfs memory small"
    little = "mkfs.ext4 -qF image 8M >/dev/null 2>&1 && mount -o loop image small && rm image"
    for text, command in (
            ("run as root", ["setpriv", "--bounding-set=-sys_admin", "--inh-caps=-all", *words]),
            ("modprobe fuse", after("mount -t tmpfs empty /dev")),
            ("modprobe loop", after("mount -t tmpfs empty /dev && touch /dev/fuse")),
            ("MiB free; free some", [*after(little), "--disk-dir", "small"]),
            ("MiB free; free some",
             after(little, ["env", "TMPDIR=small", DRYDOCK, "run", "linux/throttle", *LINUX])),
            ("the test needs 3072 MiB", after(little, validate)),
            ("is in memory; name a directory on a disk", [*after(memory), "--disk-dir", "small"]),
            ("is in memory; name a directory on the disk", after(memory, validate)),
            ("name a writable directory", [*words, "--disk-dir", "missing"]),
            ("e2fsprogs", ["env", "PATH=/missing", *words]),
            ("is not a directory", [DRYDOCK, "validate", "disk", "hang.json"])):
        done = session.command(*command)
        session.check(f"refused in one line: {text}",
                      done.returncode == 2 and text in done.stderr and done.stderr.count("\n") == 1
                      and not done.stdout and not left_over([]), done.stdout + done.stderr)


def start_until(session, drill, state, *options):
    """Starts a drill. Returns the command and its broker, once a thread of that has the state."""
    command = session.start("run", drill, *LINUX, *options)

    def broker():
        for pid in descendants(command.pid):
            if Path(f"/proc/{pid}/cwd{LOG}").exists() and any(
                    state_of(thread) == state for thread in os.listdir(f"/proc/{pid}/task")):
                return pid
        return None

    return command, wait_until(broker)


def cleanup(session):
    images = session.folder / "images"
    images.mkdir()
    (images / "keep").write_text("data")
    # The pause shows that the hang has begun. It cannot stop the thread that waits for the disk.
    faults = [{"do": "disk.hang", "when": "0 s"}, {"do": "process.pause", "when": "1 s"}]
    drill = write_drill(session, "hang", faults, SYNC, "100 s")
    for number, status in ((signal.SIGINT, 130), (signal.SIGKILL, -signal.SIGKILL)):
        command, broker = start_until(session, drill, "T", "--disk-dir", images)
        blocked = "D" in map(state_of, os.listdir(f"/proc/{broker}/task"))
        processes = descendants(command.pid)
        device = os.stat(f"/proc/{broker}/cwd").st_dev
        # Another run can reuse the device's number, but not this entry of sysfs.
        entry = os.open(f"/sys/dev/block/{os.major(device)}:{os.minor(device)}", os.O_RDONLY)
        hidden = "loop" in os.listdir(entry) and os.environ["TMPDIR"] not in Path("/proc/mounts").read_text()
        command.send_signal(number)
        command.communicate(timeout=HANG_LIMIT_S)
        wait_until(lambda processes=processes: not left_over(processes))
        left = left_over(processes) + os.listdir(entry)
        session.check(f"{number.name} in a hang leaves no process, mount or loop device",
                      blocked and hidden and command.returncode == status and not left,
                      f"blocked {blocked}, hidden {hidden}, status {command.returncode}, left {left}")
    session.check("--disk-dir is left as it was", os.listdir(images) == ["keep"])


def validation(session):
    """Whether the times agree depends on the machine."""
    (session.folder / "disk").mkdir()
    done = session.run("validate", "disk", "disk", "--quick", "--out", "mine.json")
    session.check("validate disk compares two drills, says what is emulated, and leaves nothing",
                  done.returncode in (0, 1) and done.stdout.count("AGREE: ") == 2
                  and "measurement 22 of 22" in done.stderr and "23 of" not in done.stderr
                  and "emulated" in done.stdout and not os.listdir(session.folder / "disk"),
                  done.stdout + done.stderr)
    session.expect("its profile can be used", ["run", "windows/async-flush", "--disk", "mine.json"], 0)


def without_root(session):
    needs_root(session, "faulty disks")


if __name__ == "__main__":
    with tempfile.TemporaryDirectory() as scratch:
        # The test's own folders must be on a disk, and outside of the directory that must stay empty.
        tempfile.tempdir = "/var/tmp"
        os.environ["TMPDIR"] = scratch
        os.environ["PATH"] += ":/usr/sbin:/sbin"
        parts = [losses, aborted_journal, unstorable_sends, stalls, full_disk, throttling, throttled_pool,
                 refusals, cleanup, *sizes.size([], [validation])]
        sys.exit(main(*(parts if os.geteuid() == 0 else [without_root])))
