"""What the tests of `explore --on` have in common."""

import contextlib
import os
import re
import shutil
import sqlite3
import subprocess
import sys
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "drills"))
from command_test import DRYDOCK, HANG_LIMIT_S, main, wait_until  # noqa: E402, F401

# Most runs of this exploration fail, with more than one signature.
EXPLORE = ["explore", "--mode", "single", "--bug", "pull-skips-message"]
# A directory name that a shell, sbatch and the kubelet would each misread without quoting.
ODD = "it's #1 $(HOME) $$ `id` \u00e9"


def recorded(database):
    """Returns the runs and the coverage of a database, without identifiers and CPU times."""
    with contextlib.closing(sqlite3.connect(f"{database.as_uri()}?mode=ro", uri=True)) as connection:
        return [connection.execute(query).fetchall() for query in (
            "SELECT seed, shard, subject, drill, cell, faults, unchecked, verdict, signature, note,"
            " fingerprint, acked, lost, rto_ns, virtual_ns, repro"
            " FROM runs JOIN explorations USING (exploration) ORDER BY seed",
            "SELECT shard, feature, runs FROM coverage JOIN explorations USING (exploration) ORDER BY 1, 2")]


def local_shards(session, explore, runs):
    """Runs one shard for each number in `runs` with --shard, and returns what they have recorded."""
    for shard, count in enumerate(runs, 1):
        session.run(*explore, "--shard", f"{shard}/{len(runs)}", "--runs", count, "--store", "local.db",
                    "--out", "local", "--shrink-for", "0s")
    result = recorded(session.folder / "local.db")
    assert [run[0] for run in result[0]] == list(range(1, sum(runs) + 1))
    return result


def refused(session, name, arguments, pattern, program=DRYDOCK, **options):
    """Checks for exit status 2 and one line of error."""
    done = session.command(program, *arguments, **options)
    errors = [line for line in done.stderr.splitlines() if line.startswith("drydock: ")]
    session.check(name, done.returncode == 2 and len(errors) == 1 and bool(re.search(pattern, errors[0])),
                  f"status {done.returncode}\n{done.stderr}")


def other_build(folder):
    """Returns a copy of the program that has another build ID."""
    notes = subprocess.run(["readelf", "--notes", DRYDOCK], capture_output=True, text=True, check=True,
                           env=os.environ | {"LC_ALL": "C"}).stdout
    build = bytes.fromhex(re.search(r"Build ID: (\w+)", notes)[1])
    copy = Path(shutil.copy(DRYDOCK, folder / "other-drydock"))
    copy.write_bytes(copy.read_bytes().replace(build, build[::-1]))
    return copy


def run_container(container, variables, program=DRYDOCK):
    """Runs a container's command as a process, with the kubelet's expansion of $(NAME) and $$."""
    def expand(match):
        return "$" if match[0] == "$$" else variables.get(match[1], match[0])

    assert container["command"] == ["drydock"]
    arguments = [re.sub(r"\$\$|\$\((\w+)\)", expand, argument) for argument in container["args"]]
    return subprocess.run([program, *arguments], cwd=container["workingDir"], env={}, check=False,
                          capture_output=True, timeout=HANG_LIMIT_S).returncode


class Waiting(contextlib.AbstractContextManager):
    """A drydock that runs in the background. Its output can be read at any time."""

    def __init__(self, session, arguments, environment):
        self._log = session.folder / "waiting.log"
        with open(self._log, "wb") as log:
            self.process = subprocess.Popen([DRYDOCK, *map(str, arguments)], cwd=session.folder, stdout=log,
                                            stderr=log, env=environment)

    def output(self):
        return self._log.read_text()

    def shows(self, text):
        """Waits for the text, and returns False if drydock ends without printing it."""
        wait_until(lambda: text in self.output() or self.process.poll() is not None)
        return text in self.output()

    def status(self):
        return self.process.wait(HANG_LIMIT_S)

    def __exit__(self, *_):
        self.process.kill()
        self.process.wait()
