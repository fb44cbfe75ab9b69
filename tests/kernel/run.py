"""Runs a job in a guest with a real Linux kernel, and prints its checks as TAP.

A job is a script for busybox's `sh -eu`. It runs as root, with the functions of guest/helpers.sh. These
comment lines in it say what it needs:

    # programs: PATH...   programs in the build directory; they are put into /bin
    # tools: NAME...      programs of this machine, in addition to TOOLS in initramfs.py
    # files: PATH...      files or folders of the repository; they are put below /src
    # rocketmq: PATH      where to put RocketMQ; see rocketmq.py
    # kernel: WORD...     more arguments for the kernel
    # qemu: WORD...       more arguments for QEMU
    # nodes: HOST...      more guests, which the job reaches with `ssh node-HOST`; see network.py
    # memory: MIB         (default: 512)
    # limit: SECONDS      (default: 300)

If JOB.py exists beside JOB.sh, it runs afterwards on this machine. Its arguments are a directory with
the files that the job has left in $OUT, and the build directory. Its exit status is one more check.
"""

import argparse
import contextlib
import re
import signal
import subprocess
import sys
import tempfile
from pathlib import Path

import network
import rocketmq
from guest import Guest
from initramfs import Initramfs, installed
from kernel import InfrastructureError, Kernel, cached_kernel

HERE = Path(__file__).resolve().parent
ROOT = HERE.parents[1]
sys.path.append(str(ROOT / "tests/guards"))
from tap import Report  # noqa: E402


def header(job: Path, key: str, default: str = "") -> list[str]:
    """Returns the words of the job's lines `# KEY: ...`."""
    return (" ".join(re.findall(rf"^# {key}: (.*)", job.read_text(), re.MULTILINE)) or default).split()


def initramfs_for(job: Path, kernel: Kernel, build: Path) -> Initramfs:
    initramfs = Initramfs(kernel)
    initramfs.add("/job.sh", job.read_bytes())
    for name in header(job, "programs"):
        if not (build / name).is_file():
            raise InfrastructureError(f"{name} is not built; run ninja -C {build} {name}")
        initramfs.add_program(build / name)
    for name in header(job, "tools"):
        initramfs.add_program(installed(name))
    for name in header(job, "files"):
        if not (ROOT / name).exists():
            raise InfrastructureError(f"{job.name} needs {name}, which is not in the repository")
        for file in filter(Path.is_file, [ROOT / name, *(ROOT / name).rglob("*")]):
            initramfs.add(f"/src/{file.relative_to(ROOT)}", file.read_bytes())
    for home in header(job, "rocketmq"):
        rocketmq.add_files(initramfs, build, home)
    return initramfs


def run_job(job: Path, build: Path, work: Path, out: Path, report: Report) -> None:
    kernel = cached_kernel()
    print(f"# {job.stem} on Linux {kernel.version}", flush=True)
    limit = int(header(job, "limit", "300")[0])
    memory, nodes = int(header(job, "memory", "512")[0]), header(job, "nodes")
    initramfs = initramfs_for(job, kernel, build)
    if nodes:
        network.add_files(initramfs, kernel, work)
    with contextlib.ExitStack() as guests:
        guest = guests.enter_context(Guest(kernel, initramfs, work, memory, header(job, "kernel"),
                                           header(job, "qemu") + network.cards_of_job(nodes)))
        for node in nodes:
            guests.enter_context(network.start_node(node, kernel, initramfs, work, memory))
        stopped = guest.wait(limit)
    for verdict, fact, why in re.findall(r"^(ok|not ok) (.*)\n((?:# .*\n)*)", guest.results(), re.MULTILINE):
        report.check(fact, verdict == "ok", re.sub(r"(?m)^# ", "", why))
    status = re.search(r"^exit (\d+)$", guest.results(), re.MULTILINE)
    if status:
        why = f"its exit status is {status[1]}"
    else:
        why = "the guest crashed" if stopped else f"it did not end within {limit} s"
    report.check("the job runs to its end", status is not None and status[1] == "0",
                 f"{why}; see the console's output")
    guest.copy_output(out)
    if job.with_suffix(".py").exists():
        done = subprocess.run([sys.executable, "-B", job.with_suffix(".py"), out, build], text=True,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT, check=False)
        print(done.stdout, end="", file=sys.stderr)
        report.check(f"{job.stem}.py accepts the job's output", done.returncode == 0, done.stdout)


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawTextHelpFormatter)
    parser.add_argument("job", help="the name of a script in tests/kernel/jobs, or the path of a script")
    parser.add_argument("--build", type=Path, default=ROOT / "build", help="build directory (default: build)")
    parser.add_argument("--out", type=Path, help="keep the files of $OUT in this directory")
    options = parser.parse_args()
    job = Path(options.job) if options.job.endswith(".sh") else HERE / "jobs" / f"{options.job}.sh"
    if not job.is_file():
        names = ", ".join(sorted(path.stem for path in HERE.glob("jobs/*.sh")))
        parser.exit(2, f"there is no job {options.job}; the jobs are {names}\n")
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))  # Leaves the `with` blocks, which ends QEMU.
    report = Report()
    with tempfile.TemporaryDirectory(prefix="drydock-guest-") as work:
        out = options.out or Path(work) / "out"
        out.mkdir(parents=True, exist_ok=True)
        try:
            run_job(job, options.build.resolve(), Path(work), out, report)
        except InfrastructureError as error:
            report.check("the guest can be started", False, str(error))
    return int(report.finish())


if __name__ == "__main__":
    sys.exit(main())
