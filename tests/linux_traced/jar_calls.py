"""The log of system calls of RocketMQ's jars, and the first call that --verify finds different."""

import os
import re
import shutil
import sys
from pathlib import Path

import jars

SHORT = {"warm": "100 ms", "inject": "100 ms", "heal": "100 ms"}


def logged(session):
    job = [jars.drill(session, phases=SHORT)]
    calls = session.folder / "calls"
    environment = os.environ | {"DRYDOCK_CALL_LOG": str(calls)}
    words = ["run", *job, *jars.WORLD]
    session.expect("a missing directory is refused", words, 2, "DRYDOCK_CALL_LOG", env=environment)
    calls.mkdir()
    (plain,) = jars.run(session, "the drill passes", job, 0)
    (run,) = jars.run(session, "it also passes with a log", job, 0, env=environment)
    session.check("the log does not change the fingerprint", run["fingerprint"] == plain["fingerprint"])
    (log,) = calls.iterdir()
    session.check("it has the broker's port", re.search(r" bind\(fd=\d+, addr=\S+:10911,", log.read_text()))


def jdk_with_link(folder, name, target):
    """Returns a JDK whose file conf/NAME is a link. Its other files are those of the default JDK."""
    real = Path(os.environ.get("JAVA_HOME") or Path(shutil.which("javac")).resolve().parents[1])
    shutil.copytree(real, folder, symlinks=False, ignore_dangling_symlinks=True, ignore=lambda *_: ["jmods"])
    (folder / "conf" / name).unlink()
    (folder / "conf" / name).symlink_to(target)
    # With another launcher, it gets its own class archive, and other tests do not inherit this one.
    with (folder / "bin/java").open("ab") as launcher:
        launcher.write(b"\0")
    return folder


def divergence(session):
    """The JVM reads a file that exists only once the second run has begun."""
    calls = session.folder / "calls"
    calls.mkdir()
    jdk = jdk_with_link(session.folder / "jdk", "jaxp.properties", calls / "seed-1.copy-1.calls")
    environment = os.environ | {"DRYDOCK_CALL_LOG": str(calls), "JAVA_HOME": str(jdk)}
    job = [jars.drill(session, phases=SHORT), "--verify"]
    (run,) = jars.run(session, "the runs differ", job, 3, env=environment)
    number = int(re.search(r"in line (\d+) of the log", run["divergence"])[1])
    first, second = ((calls / f"seed-1.copy-{copy}.calls").read_text().splitlines() for copy in (1, 2))
    session.check("the logs are equal before that line", first[: number - 1] == second[: number - 1])
    session.check("they differ in it", first[number - 1] != second[number - 1])
    session.check(
        "the report shows both", all(log[number - 1] in run["divergence"] for log in (first, second))
    )
    session.check(
        "the JVM has opened the file by then", any("jaxp.properties" in line for line in first[:number])
    )


if __name__ == "__main__":
    sys.exit(jars.main(logged, divergence))
