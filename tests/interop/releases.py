"""The differential recovery of recovery.py against another release of RocketMQ. That release also
writes the stores. Prints TAP. Run it by hand with:

    DRYDOCK=build/tools/cli/drydock python3 tests/interop/releases.py 4.9.4 --first 0 --count 100
"""

import random
import struct
import subprocess
import sys
import tempfile
from pathlib import Path

import damage
import driver
import recovery
from release_jars import class_path

HERE = Path(__file__).resolve().parent
SOURCES = HERE / "java" / "releases"
# RocketMQ 4.9 needs these for unmapping files on Java 17.
OPENS = [f"--add-opens=java.base/{name}=ALL-UNNAMED"
         for name in ("java.nio", "sun.nio.ch", "jdk.internal.ref")]
SEEDS = 720


def build(version, out):
    """Compiles the driver against the release's store, and returns its class path."""
    jars = class_path(version, "store", out)
    sources = [*SOURCES.glob("*.java"), SOURCES / version[0] / "Release.java",
               HERE / "java/src/main/java/interop/Messages.java"]
    subprocess.run(["javac", "-encoding", "UTF-8", "-cp", jars, "-d", out, *sources],
                   stdout=sys.stderr, check=True)
    return f"{out}:{jars}"


def vary_queue_offset(store, source):
    """Sets the checkpoint's logicsPhysicalOffset, which only 5.5 reads, in most stores."""
    offset = source.choice([None, 0, -1, *(source.randrange(6 * 64 * 1024) for _ in range(3))])
    if offset is None or not (store / "checkpoint").exists():
        return ""
    with open(store / "checkpoint", "r+b") as file:
        file.seek(40)
        file.write(struct.pack(">q", offset))
    return f"; logicsPhysicalOffset={offset}"


def compare(version, jvm, stores, folder, seed):
    """Returns what was done to which store, and the disagreement. None means no comparison."""
    source = random.Random(seed)
    store = stores[seed // len(damage.KINDS) % len(stores)]
    files = source.choice([10, 10, 0, 1, 2, 3])  # Releases without the key must ignore it.
    conf = driver.write_conf(folder / "seed.conf", commitLogRecoverMaxNum=files)
    with tempfile.TemporaryDirectory(dir=folder, ignore_cleanup_errors=True) as work:
        damaged = driver.copy_store(store, Path(work) / "damaged")
        done = damage.damage(damaged, damage.KINDS[seed % len(damage.KINDS)], source)
        done = f"{store.name}: {done}{vary_queue_offset(damaged, source)}; {files} files"
        ours = driver.recovered_by_drydock(damaged, conf, "--rocketmq", version)
        try:
            theirs = jvm("recover", directory=damaged, conf=conf)
        except driver.DriverError as problem:
            theirs = {"loaded": False, "problem": str(problem)}
    # CommitLog of 4.9 allocates as many bytes as a record claims to have. Whether that ends
    # the start depends on the size of the heap.
    if version.startswith("4.") and "OutOfMemoryError" in theirs.get("problem", ""):
        return done, None
    if "refused" in ours or not theirs["loaded"]:
        both = "refused" in ours and not theirs["loaded"]
        return done, "" if both else f"RocketMQ: {theirs}\nDrydock: {ours}"
    return done, driver.difference(recovery.without_impossible_queues(theirs), ours)


def main():
    version = sys.argv[1]
    seeds = recovery.chosen_seeds(sys.argv[2:], range(SEEDS))
    report = driver.tap.Report()
    with driver.work_folder() as name:
        folder = Path(name)
        classpath = build(version, folder)
        if version.startswith("4."):  # It has no records of version 2.
            recovery.KINDS = tuple(kind for kind in recovery.KINDS if kind != "long-topic")
        with driver.Driver(folder, *OPENS, classpath=classpath) as jvm:
            stores = recovery.write_stores(jvm, folder, conf=driver.write_conf(folder / "broker.conf"))
        for first in range(0, len(seeds), recovery.SEEDS_OF_A_JVM):
            with driver.Driver(folder, *OPENS, classpath=classpath) as jvm:
                for seed in seeds[first:first + recovery.SEEDS_OF_A_JVM]:
                    done, difference = compare(version, jvm, stores, folder, seed)
                    title = f"{version}, seed {seed}, {damage.KINDS[seed % len(damage.KINDS)].__name__}"
                    if difference is None:
                        report.skip(title, "optional: RocketMQ ran out of memory on a damaged length")
                    else:
                        report.check(f"{title}: equal", not difference, f"{done}\n{difference}")
    return report.finish()


if __name__ == "__main__":
    sys.exit(main())
