"""Runs real programs through traced-driver. Prints TAP.

python3 tests/linux_traced/programs.py CHECK DRIVER [PROGRAM]
"""

import contextlib
import json
import os
import re
import select
import shutil
import signal
import subprocess
import sys
import tempfile
from pathlib import Path

HERE = Path(__file__).resolve().parent
sys.path.insert(0, str(HERE.parent / "guards"))
import process_handle  # noqa: E402
import sizes  # noqa: E402
import tap  # noqa: E402

NOBODY = 65534
# The options of stores/writer.hpp, and what the search must find. The manual explains each finding.
SEARCHES = {
    "store-leveldb": {"synced": None, "unsafe": "loss:", "hybrid": "hole:"},
    "store-rocksdb": {"synced": None, "unsafe": "loss:"},
    "store-lmdb": {
        "synced+renew": None,
        "synced+renew+writemap": None,
        "unsafe+renew": "loss:",
        "synced": "MDB_INVALID",
    },
    "store-sqlite3": {
        "synced": None,
        "synced+rollback+extra": None,
        "unsafe": "loss:",
        "synced+rollback": "loss:",
    },
}


def drive(*command, **options):
    """Returns the driver's result, and the lines before it."""
    output = subprocess.run(
        list(map(str, command)), stdout=subprocess.PIPE, text=True, check=False, **options
    ).stdout
    *lines, last = output.splitlines()
    return json.loads(last), lines


def check_contract(report, driver, program):
    real = subprocess.check_output([program], text=True).splitlines()
    report.check("the program runs to its end on Linux", real[-1] == "end of the contracts")
    runs = [drive(driver, "run", seed, program) for seed in range(sizes.size(4, 40))]
    report.check(
        "every seed passes and repeats",
        all(result["verdict"] == "PASS" for result, _ in runs),
        str([result for result, _ in runs]),
    )
    logged, _ = drive(driver, "run", 0, program, env=os.environ | {"DRYDOCK_CALL_LOG": "."})
    report.check("a named log does not change the run", logged == runs[0][0])
    unnamed = set(re.findall(r" (\w+)\(arg1=", Path("seed-0.calls").read_text()))
    report.check("the log names the arguments of every call", not unnamed, str(unnamed))
    for index, line in enumerate(real):
        simulated = {"".join(lines[index : index + 1]) for _, lines in runs}
        report.check(line, simulated == {line}, f"in the simulator: {simulated}")


def check_store(report, driver, program, runs=15):
    for options, finding in SEARCHES[program.name].items():
        result, lines = drive(driver, "store", 1000 if finding else runs, program, options)
        holds = (
            result["verdict"] == "FAIL" and finding in result["message"]
            if finding
            else result["verdict"] == "PASS"
        )
        report.check(f"{options}: {finding or 'no loss'} in {result['runs']} runs", holds, "\n".join(lines))


def check_store_in_full(report, driver, program):
    check_store(report, driver, program, runs=100)


def check_java(report, driver, collectors=("Serial",), replays=4):
    subprocess.run(["javac", "-Xlint:all", "-Werror", "-d", ".", HERE / "Threads.java"], check=True)
    driver = shutil.copy(driver, "./driver")
    for path in (Path(), *Path().iterdir()):
        path.chmod(0o755)
    cores = sorted(os.sched_getaffinity(0))
    unprivileged = {"user": NOBODY, "group": NOBODY, "extra_groups": []} if os.getuid() == 0 else {}
    for collector in collectors:
        java = [
            Path(shutil.which("javac")).resolve().with_name("java"),
            "-Xbatch",
            "-Xmx64m",
            f"-XX:+Use{collector}GC",
            "-XX:ActiveProcessorCount=2",
            "-cp",
            Path.cwd(),
            "Threads",
        ]
        first, lines = drive(driver, "run", 1, *java)
        report.check(f"{collector}: the program passes", first["verdict"] == "PASS", "\n".join(lines))
        report.check(
            f"{collector}: another seed prints other values", drive(driver, "run", 2, *java)[1] != lines
        )
        for index in range(replays):
            pinned = ["taskset", "-c", str(cores[index % len(cores)])]
            loaded, user = index % 3 > 0, unprivileged if index % 4 >= 2 else {}
            with subprocess.Popen([*pinned, "yes" if loaded else "true"], stdout=subprocess.DEVNULL) as load:
                try:
                    result, _ = drive(*pinned, driver, "run", 1, *java, **user)
                finally:
                    load.kill()
            report.check(
                f"{collector}: replay {index} is equal (core {pinned[2]}, load {loaded}, user "
                f"{user.get('user', os.getuid())})",
                result == first,
                f"{first}\n{result}",
            )


def check_java_in_full(report, driver):
    check_java(report, driver, ("Serial", "G1"), replays=20)


def start_endless(driver, subject):
    """Returns a running driver, and a descriptor for each of the four processes that it traces."""
    script = 'setsid "$0" idle & ("$0" idle &); sleep 1; "$0" thread wait end say=ready count=-1; true'
    process = subprocess.Popen(
        [driver, "run", "1", "bash", "-c", script, subject],
        stdout=subprocess.PIPE,
        text=True,
        cwd=subject.parent,
        start_new_session=True,
        preexec_fn=lambda: signal.signal(signal.SIGINT, signal.SIG_DFL),
    )
    assert process.stdout.readline() == "!ready\n"
    traced = subprocess.check_output(["pgrep", "-P", str(process.pid)]).split()
    assert len(traced) == 4
    return process, [process_handle.handle_of(int(each)) for each in traced]


def check_lifetime(report, driver, subject):
    for name, send, number in (("Ctrl-C", os.killpg, signal.SIGINT), ("SIGKILL", os.kill, signal.SIGKILL)):
        process, traced = start_endless(driver, subject)
        send(process.pid, number)
        report.check(f"{name} ends the test", process.wait() == -number)
        report.check(
            f"{name} ends all traced processes", all(select.select([each], [], [], 60)[0] for each in traced)
        )
    process, traced = start_endless(driver, subject)
    for each in traced:
        with contextlib.suppress(ProcessLookupError):  # The driver may have ended the others by now.
            process_handle.kill(each)
    result = json.loads(process.communicate()[0].splitlines()[-1])
    report.check(
        "a kill from outside is inconclusive",
        result["verdict"] == "INCONCLUSIVE" and "outside" in result["message"],
        str(result),
    )


def check_other_processor(report, driver):
    result, _ = drive(driver, "run", 1, "true")
    report.check(
        "without the tracer, a command is inconclusive",
        result["verdict"] == "INCONCLUSIVE" and "x86-64" in result["message"],
        str(result),
    )


def check_example(report, example):
    for variant, status, verdict in (("wal", 1, "is lost"), ("compact", 0, "PASS")):
        done = subprocess.run([example, variant, "5"], capture_output=True, text=True, check=False)
        report.check(
            f"{variant}: {verdict}",
            done.returncode == status and verdict in done.stdout,
            done.stdout + done.stderr,
        )


def main():
    report = tap.Report()
    paths = [Path(path).resolve() for path in sys.argv[2:]]
    with tempfile.TemporaryDirectory() as folder:
        os.chdir(folder)
        globals()["check_" + sys.argv[1].replace("-", "_")](report, *paths)
    return report.finish()


if __name__ == "__main__":
    sys.exit(main())
