"""tools/bench NAME [--peers] [--repeats N] [--core N] [--build DIR]
tools/bench explore|classic --against PROGRAM
tools/bench production [--long]
tools/bench incidents|own-code
tools/bench traced [--against PROGRAM]
tools/bench jars [--against PROGRAM] [--part NAME]
tools/bench linux-io [--dir DIR]
tools/bench rocketmq [--help]

Builds the contestants (g++ -O2) and measures one benchmark, or all. A table goes to stderr,
one JSON line per target to stdout, the one met least last. Exit status: 0 measured, whether or not
the targets are met; 1 the contestants did not do the same work, no result, or `counts` exceeds a
recorded value; 2 wrong arguments or a failed build.
"""
import argparse
import json
import shutil
import subprocess
import sys
from pathlib import Path

import aged
import classic
import compare
import cluster
import counts
import exploration
import incidents
import jar_costs
import linux_io
import main_job
import measure
import own_code
import page_size
import production
import programs
import quarterly_time
import report
import topic_growth
import traced
from catalogue import BENCHMARKS, PROGRAMS

ROOT = Path(__file__).resolve().parents[3]


def fail(line):
    print(f"tools/bench: {line}", file=sys.stderr)
    return 2


class Arguments(argparse.ArgumentParser):
    def error(self, message):
        sys.exit(fail(message))


def parse(arguments):
    parser = Arguments(prog="tools/bench", description=__doc__.split("\n\n")[1],
                       formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("name", nargs="?", metavar="NAME", help="a benchmark, or: all")
    parser.add_argument("--peers", action="store_true", help="also ns-3, SystemC and SimGrid")
    parser.add_argument("--repeats", type=int, default=5, help="runs per contestant (5)")
    parser.add_argument("--against", type=Path, metavar="PROGRAM",
                        help="for main-job, explore, classic and jars: another build of drydock;"
                        " for traced: another build of traced-driver")
    parser.add_argument("--program", type=Path, metavar="PROGRAM",
                        help="the drydock to measure, such as a packaged one (default: build it)")
    parser.add_argument("--part", action="append", choices=jar_costs.PARTS,
                        help="for jars: measure only this; can be repeated")
    parser.add_argument("--long", action="store_true", help="for production: also ten times the duration")
    parser.add_argument("--dir", type=Path,
                        help="for linux-io: the directory to write in (default: the build folder)")
    parser.add_argument("--core", type=int, help="core to pin to (the one most idle so far)")
    parser.add_argument("--build", type=Path, default=ROOT / "build",
                        help="build folder (default: build)")
    return parser.parse_args(arguments)


def list_benchmarks():
    for name, (_, what) in BENCHMARKS.items():
        print(f"{name:12} {what}")
    print(f"{'all':12} all of these")
    print(f"{'main-job':12} CPU time of the main job, as a ratio to a build of commit a46719f3 (--against)")
    print(f"{'cluster':12} speed and memory of a drill with three brokers and three controllers")
    print(f"{'counts':12} instructions per message, compared with recorded values")
    print(f"{'topics':12} CPU time of 1,000 topics, as a ratio to 100")
    print(f"{'aged':12} CPU time and memory of a drill on an aged store of 2 TiB")
    print(f"{'production':12} CPU time and memory of a drill at 80,000 messages a second")
    print(f"{'incidents':12} CPU time and memory of two published incidents at their real scale")
    print(f"{'report':12} size of report.html for 100 seeds of ack-matrix")
    print(f"{'quarterly':12} CPU time of drydock run quarterly, for each mode")
    print(f"{'explore':12} CPU time of drydock explore, as a ratio to --against PROGRAM")
    print(f"{'classic':12} explored runs per CPU hour, as a ratio to a build of commit 9c03889 (--against)")
    print(f"{'own-code':12} runs per CPU second and memory of the examples for <drydock/sim.hpp>")
    print(f"{'traced':12} runs per CPU second and memory of unmodified storage engines and a JVM")
    print(f"{'jars':12} cost of RocketMQ's jars in the simulator, as a ratio to the same jars on Linux")
    print(f"{'linux-io':12} synced appends through the Linux backend, as a ratio to fio")
    print(f"{'rocketmq':12} drydock serve broker against RocketMQ's own broker; has options of its own")


def progress(line):
    if sys.stderr.isatty():
        print(f"\r\033[K{line}", end="", file=sys.stderr, flush=True)


def built_drydock():
    """For `tools/bench rocketmq`."""
    try:
        return programs.build(ROOT, ROOT / "build", ["drydock"])["drydock"][0]
    except programs.BuildFailed as failure:
        raise compare.servers.Failed(failure) from failure


def is_drydock(program: Path) -> bool:
    try:
        return subprocess.check_output([program, "--version"]).startswith(b"drydock ")
    except (OSError, subprocess.CalledProcessError):
        return False


def measure_linux_io(options):
    if not shutil.which("fio"):
        return fail("linux-io needs fio; install the package fio")
    if options.dir and not options.dir.is_dir():
        return fail(f"--dir {options.dir} is not a directory")
    try:
        program = programs.build(ROOT, options.build.resolve(), ["bench-linux-io"])["bench-linux-io"][0]
    except programs.BuildFailed as failure:
        return fail(failure)
    return linux_io.measure(program, (options.dir or options.build).resolve(), options.repeats)


def main(arguments):
    if arguments[:1] == ["rocketmq"]:
        return compare.main(arguments[1:], built_drydock)
    options = parse(arguments)
    if options.name is None:
        list_benchmarks()
        return 0
    of_drydock = ("main-job", "cluster", "aged", "production", "incidents", "report", "quarterly",
                  "explore", "classic", "counts", "topics", "jars")
    if options.name not in ("all", *of_drydock, "linux-io", "own-code", "traced", *BENCHMARKS):
        return fail(f"no benchmark '{options.name}'; there are: {', '.join(BENCHMARKS)}, all,"
                    f" {', '.join(of_drydock)}, linux-io, own-code, traced")
    compares = options.name in ("main-job", "explore", "classic")
    if compares and not (options.against and options.against.is_file()):
        return fail(f"{options.name} needs --against PROGRAM, the path of another build of drydock")
    if options.program and options.name not in of_drydock:
        return fail(f"--program applies only to: {', '.join(of_drydock)}")
    if options.program and not is_drydock(options.program.resolve()):
        return fail(f"--program: {options.program} is not a drydock program that runs here")
    if options.name == "jars" and options.against and not is_drydock(options.against.resolve()):
        return fail(f"--against: {options.against} is not a drydock program that runs here")
    if options.name == "counts" and not shutil.which("valgrind"):
        return fail("counts needs Valgrind; install the package valgrind")
    if options.repeats < 1:
        return fail("--repeats must be at least 1")
    if options.name == "linux-io":
        return measure_linux_io(options)
    core = measure.quietest_core() if options.core is None else options.core
    if options.name in ("own-code", "traced"):
        wanted = traced.PROGRAMS if options.name == "traced" else own_code.EXAMPLES
        try:
            built = programs.build(ROOT, options.build.resolve(), wanted)
        except programs.BuildFailed as failure:
            return fail(failure)
        paths = {name: path for name, (path, _) in built.items()}
        if options.name == "traced":
            return traced.measure(paths, options.against, ROOT, options.repeats, core)
        return own_code.measure(paths, ROOT, options.repeats)
    if options.name in of_drydock:
        try:
            drydock = (options.program.resolve() if options.program else
                       programs.build(ROOT, options.build.resolve(), ["drydock"])["drydock"][0])
        except programs.BuildFailed as failure:
            return fail(failure)
        if options.name == "counts":
            return counts.measure(drydock)
        if options.name == "jars":
            def driver():
                try:
                    return programs.build(ROOT, options.build.resolve(), ["bench-snapshot"])["bench-snapshot"][0]
                except programs.BuildFailed as failure:
                    raise jar_costs.NoResult(failure) from failure
            return jar_costs.measure(drydock, options.against, ROOT, options.part, driver)
        if options.name == "topics":
            return topic_growth.measure(drydock, options.repeats)
        if options.name == "explore":
            return exploration.measure(drydock, options.against.resolve(), options.repeats)
        if options.name == "classic":
            return classic.measure(drydock, options.against.resolve(), ROOT, options.repeats)
        if options.name == "aged":
            return aged.measure(drydock, ROOT, options.repeats)
        if options.name == "production":
            return production.measure(drydock, ROOT, options.long)
        if options.name == "incidents":
            return incidents.measure(drydock, ROOT)
        if options.name == "report":
            return page_size.measure(drydock)
        if options.name == "quarterly":
            return quarterly_time.measure(drydock, ROOT)
        if options.name == "cluster":
            return cluster.measure(drydock, ROOT, options.repeats)
        return main_job.measure(drydock, options.against.resolve(), ROOT, options.repeats)
    names = list(BENCHMARKS) if options.name == "all" else [options.name]
    series_list = [series for name in names for series in BENCHMARKS[name][0](options.peers)]
    needed = {PROGRAMS[contestant] for series in series_list for contestant in series.contestants}
    try:
        built = programs.build(ROOT, options.build.resolve(), needed)
    except programs.BuildFailed as failure:
        return fail(failure)

    results = []
    status = 0
    for series in series_list:
        try:
            medians = measure.run_series(series, built, PROGRAMS, options.repeats, core, progress)
        except measure.GateFailed as failure:
            progress("")
            print(f"tools/bench: {failure}; no result", file=sys.stderr)
            status = 1
            continue
        progress("")
        print(report.table(series, medians, options.repeats, core), end="\n\n", file=sys.stderr)
        results += [report.result_of(series, target, medians, options.repeats, core)
                    for target in series.targets]
    for result in report.in_order(results):
        print(json.dumps(result))
    return status
