"""The limits of docs/reference/limits.md, under a memory cap of 1 GiB: input beyond a limit gets one line and
exit status 2, and input at the limit does not crash. Prints TAP:

    DRYDOCK=build/tools/cli/drydock python3 tests/drills/input_limits.py
"""

import json
import os
import resource
import subprocess
import sys
import tempfile
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
sys.path.insert(0, str(ROOT / "tests" / "guards"))
import tap  # noqa: E402

DRYDOCK = os.path.abspath(os.environ["DRYDOCK"])
FIO = json.loads((ROOT / "tests" / "cases" / "fio" / "ok.json").read_text())
MIB = 1 << 20


def capped(folder, *arguments):
    def cap():
        resource.setrlimit(resource.RLIMIT_AS, (1 << 30, 1 << 30))
    return subprocess.run([DRYDOCK, *arguments], cwd=folder, capture_output=True, text=True, errors="replace",
                          preexec_fn=cap)


def check_refused(report, title, done, message):
    lines = done.stderr.splitlines()
    report.check(f"refused: {title}", done.returncode == 2 and len(lines) == 1 and message in lines[0]
                 and done.stdout == "", f"status {done.returncode}\n{done.stderr[:2000]}")


def nested(depth):
    return '{"a":' + "[" * (depth - 1) + "]" * (depth - 1) + "}"


def json_readers(report, folder):
    """Every reader of JSON has the same limits on nesting and counts."""
    (folder / "empty.json").write_text("{}")
    (folder / "fio.json").write_text(json.dumps(FIO))
    (folder / "disk.json").write_text('{"topology": {"hosts": {"h": {"disk": {"profile": "in.json"}}},'
                                      ' "brokers": {"b": {"host": "h"}}}}')
    readers = {"a scenario": ["check", "in.json"], "a disk profile": ["check", "disk.json"],
               "a base profile": ["calibrate", "--fio", "fio.json", "--base", "in.json", "--out", "p.json"],
               "fio output": ["calibrate", "--fio", "in.json", "--out", "p.json"],
               "repro.json": ["replay", "in.json"], "the input of shrink": ["shrink", "in.json"]}
    row = "[" + "0," * 9_998 + "0]"
    for title, text, message in (
            ("100,000 arrays deep", nested(100_000), "nested more than 64 levels"),
            ("100,000 objects deep", '{"a":' * 100_000, "nested more than 64 levels"),
            ("65 levels deep", nested(65), "nested more than 64 levels"),
            ("with 10,001 keys", json.dumps(dict.fromkeys(map(str, range(10_001)), 0)), "than 10000 entries"),
            ("with too many values", '{"a":[' + ",".join([row] * 101) + "]}", "more than 1000000 values")):
        (folder / "in.json").write_text(text)
        for reader, arguments in readers.items():
            check_refused(report, f"{reader} {title}", capped(folder, *arguments), message)
    (folder / "in.json").write_text(nested(64))
    for reader, arguments in readers.items():
        done = capped(folder, *arguments)
        report.check(f"{reader} 64 levels deep is parsed",
                     done.returncode == 2 and "nested" not in done.stderr, done.stderr)
    (folder / "in.json").write_text('{"a":[' + ",".join([row] * 99) + "]}")
    check_refused(report, "990,000 values, for their key", capped(folder, "check", "in.json"), "unknown key")

    deep = "[" * 50_000 + "]" * 50_000
    for title, setting, message in (("a deep value", f"phases/warm={deep}", "nested more than 64"),
                                    ("a deep path", "a/" * 100 + "b=1", "more than 64 parts"),
                                    ("bytes that are not UTF-8", b"/title=\xff", "must be UTF-8")):
        check_refused(report, f"--set with {title}", capped(folder, "check", "empty.json", "--set", setting),
                      message)
    for title, text in (("a deep CPU profile", '{"topology": {"hosts": {"h": {"cpu": {"profile": ' + deep),
                        ("deep JSON in a matrix value", json.dumps({"matrix": {"phases/warm": [deep]}}))):
        (folder / "in.json").write_text(text)
        check_refused(report, title, capped(folder, "check", "in.json"), "nested more than 64")
    for title, text, message in (
            ("1,001 fio jobs", json.dumps({**FIO, "jobs": FIO["jobs"] * 1001}), "1000 jobs"),
            ("10,001 fio reports", "{}\n" * 10_001, "10000 reports")):
        (folder / "in.json").write_text(text)
        check_refused(report, title, capped(folder, *readers["fio output"]), message)


def file_sizes(report, folder):
    path = folder / "in"
    for arguments, size in ((["check", "in"], 4), (["replay", "in"], 64),
                            (["calibrate", "--fio", "in", "--out", "p.json"], 64)):
        with open(path, "wb") as file:
            file.truncate(size * MIB + 1)
        check_refused(report, f"{arguments[0]} with {size} MiB and a byte", capped(folder, *arguments),
                      f"is longer than {size} MiB")
    path.write_text("\n" * 100_001)
    for command in ("check", "lint-conf"):
        check_refused(report, f"{command} with 100,001 lines", capped(folder, command, "in"), "100000 lines")
    path.write_text(("{}" + "\n" * 100_000).ljust(4 * MIB))
    report.check("a scenario of 4 MiB and 100,000 lines is accepted",
                 capped(folder, "check", "in").returncode == 0)
    path.write_text(json.dumps({"matrix": {f"load/producers/producer/{key}": [1, 2, 3]
                                           for key in ("rate", "queues")}}).ljust(4 * MIB))
    check_refused(report, "nine variants of 4 MiB", capped(folder, "check", "in"), "8 combinations")


def named(count, value):
    return {f"n{i}": value for i in range(count)}


def counts(report, folder):
    kill = {"do": "process.kill"}
    master = {"brokers": {"b": {"host": "n0"}}}
    one_producer = {"producers": {"p": {"host": "n0"}}}

    def axes(*sizes):
        return {f"axis{i}": named(size, {}) for i, size in enumerate(sizes)}

    def brokers(count):
        return {"topology": {"brokers": {"m": {}, **named(count - 1, {"role": "slave"})}}}

    for what, limit, scenario in (
            ("hosts", 1000, lambda n: {"topology": {"hosts": named(n, {}), **master}, "load": one_producer}),
            ("brokers", 256, brokers),
            ("name servers", 64,
             lambda n: {"topology": {"name_servers": named(n, {}), "brokers": {"b": {}}}}),
            ("producers", 1000, lambda n: {"load": {"producers": named(n, {})}}),
            ("sends in flight", 500_000,
             lambda n: {"load": {"producers": named(10, {"in_flight": -(-n // 10)})}}),
            ("consumers", 1000, lambda n: {"load": {"producers": {"p": {}}, "consumers": named(n, {})}}),
            ("fault sets", 1000, lambda n: {"faults": named(n, [kill])}),
            ("faults", 1000, lambda n: {"faults": {"f": [kill] * n}}),
            ("expectations", 1000, lambda n: {"expectations": ["acked_loss = 0"] * n}),
            ("axes", 32, lambda n: {"matrix": axes(*[1] * n)}),
            ("values", 1000, lambda n: {"matrix": axes(n)}),
            ("cells", 10_000, lambda n: {"matrix": axes(100, -(-n // 100))}),
            ("brokers, faults and expectations over all cells", 250_000,
             lambda n: {**brokers(-(-n // 10_000)), "matrix": axes(100, 100)})):
        (folder / "in.json").write_text(json.dumps(scenario(limit)))
        done = capped(folder, "check", "in.json")
        report.check(f"{limit} {what} are accepted", done.returncode == 0, done.stderr[:2000])
        (folder / "in.json").write_text(json.dumps(scenario(limit + 1)))
        check_refused(report, f"more than {limit} {what}", capped(folder, "check", "in.json"),
                      f"has more than {limit} {what}")
    for title, scenario, message in (
            ("1,025 queues", {"load": {"producers": {"p": {"queues": 1025}}}}, "from 1 to 1024"),
            ("1,000,001 seeds", {"seeds": "0..1000000"}, "more than 1000000 seeds")):
        (folder / "in.json").write_text(json.dumps(scenario))
        check_refused(report, title, capped(folder, "check", "in.json"), message)


def main():
    report = tap.Report()
    for part in (json_readers, file_sizes, counts):
        with tempfile.TemporaryDirectory() as folder:
            part(report, Path(folder))
    return report.finish()


if __name__ == "__main__":
    sys.exit(main())
