"""tools/bench linux-io: synced appends through the Linux backend, as a ratio to fio in the same directory."""

import json
import os
import statistics
import subprocess
import sys
import tempfile
from collections.abc import Callable
from pathlib import Path

TARGET_RATIO = 0.9
RECORDS = 4096
RECORD_BYTES = 4096
# The ways to append, with fio's engine for each. fio's mmap engine syncs with msync.
FIO_ENGINES = {"write": "psync", "map": "mmap"}


def output_of(*command: object) -> str:
    return subprocess.run(list(map(str, command)), capture_output=True, text=True, check=True).stdout


def drydock_seconds(program: Path, way: str, file: Path) -> float:
    return int(output_of(program, way, file, RECORDS, RECORD_BYTES)) / 1e9


def fio_seconds(way: str, file: Path) -> float:
    name = str(file).replace(":", "\\:")  # fio separates file names with colons.
    result = output_of("fio", "--name=append", f"--filename={name}", f"--ioengine={FIO_ENGINES[way]}",
                       "--rw=write", f"--bs={RECORD_BYTES}", f"--size={RECORDS * RECORD_BYTES}",
                       "--fdatasync=1", "--fallocate=none", "--buffer_pattern=0x78", "--output-format=json")
    return int(json.loads(result)["jobs"][0]["write"]["runtime"]) / 1e3


def rate(directory: Path, seconds: Callable[..., float], *arguments: object) -> float:
    """Runs one contestant on a new sparse file. Returns its synced appends per second."""
    with tempfile.NamedTemporaryFile(dir=directory, prefix="linux-io-") as file:
        file.truncate(RECORDS * RECORD_BYTES)
        os.fsync(file.fileno())
        taken = seconds(*arguments, Path(file.name))
        if Path(file.name).read_bytes() != b"x" * (RECORDS * RECORD_BYTES):
            raise ValueError("a contestant did not write all of its records")
    return RECORDS / taken


def measure(program: Path, directory: Path, repeats: int) -> int:
    """Prints one JSON line for each way to append, and returns the exit status."""
    results = []
    for way in FIO_ENGINES:
        try:
            pairs = [(rate(directory, drydock_seconds, program, way), rate(directory, fio_seconds, way))
                     for _ in range(repeats)]
        except (subprocess.CalledProcessError, OSError, ValueError) as error:
            print(f"tools/bench: {getattr(error, 'stderr', '').strip() or error}; no result", file=sys.stderr)
            return 1
        ratios = [ours / fio for ours, fio in pairs]
        ratio = statistics.median(ratios)
        ours, fio = (round(statistics.median(rates)) for rates in zip(*pairs, strict=True))
        results.append((ratio, json.dumps({
            "name": f"linux-io {way}", "value": round(ratio, 3), "unit": "of fio", "target": TARGET_RATIO,
            "better": "higher", "met": round(ratio / TARGET_RATIO, 4),
            "appends_per_s": {"drydock": ours, "fio": fio},
            "spread_pct": round((max(ratios) - min(ratios)) / ratio * 100, 1), "repeats": repeats,
            "load": round(os.getloadavg()[0], 2)})))
    for _, line in sorted(results, reverse=True):
        print(line)
    return 0
