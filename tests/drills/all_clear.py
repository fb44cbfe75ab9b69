"""No false all-clear: on generated clusters, an exploration finds no cause of a loss, and no harm from one
fault, that the main job has not shown. The files of --fix-out keep what the fix says, and names change
nothing. Prints TAP.

DRYDOCK_CLUSTERS=FIRST..LAST selects other clusters.
"""

import itertools
import json
import os
import re
import shutil
import sys

import generated_clusters
from command_test import Session, main, sizes
from generated_clusters import NAMES
from whole_job import Answer, pasted

RUNS = 200


def check_fix(session: Session, name: str, answer: Answer) -> None:
    """Runs the copies with another seed than the adviser's."""
    command = re.search(r"To test the copies: (.*)", answer.text)
    fix = answer.result["fix"]
    best = [each for each in answer.result["advice"]["fixes"] if each["best"]]
    closed = [loss["name"] for each in best for loss in each["closes"]]
    closed += ["single"] if re.search(r": no loss under \d+ single", fix) else []
    if not closed:
        return
    # A closed window may no longer apply, and one fault must.
    done = pasted(session, command[1], "--seed=51", "--faults", ",".join(["name-server-down", *closed]),
                  "--expect", "acked_loss = 0", "--quiet")
    resumes = "and writes resume" not in fix or "stop writes" not in done.stdout
    session.check(f"{name}: the copies close {', '.join(closed)}", done.returncode == 0 and resumes,
                  answer.text + done.stdout + done.stderr)


def causes_and_fix(answer: Answer) -> list:
    return [answer.result["fix"].split(": ")[0],
            *((name, risk["loss_kinds"], risk["closed_by"]) for name, risk in sorted(answer.losses.items())
              if not name.startswith("found-"))]


def is_owed(session: Session, drill: object) -> bool:
    run, = json.loads(session.run("run", drill, "--json").stdout)["cells"][0]["runs"]
    return bool(run["loss"]["lost"]) or len(run["faults"]) <= 1


def clusters(session: Session) -> None:
    first, last = map(int, os.environ.get("DRYDOCK_CLUSTERS", sizes.size("0..5", "60..119")).split(".."))
    for number, cluster in itertools.islice(enumerate(generated_clusters.clusters()), first, last + 1):
        name = f"cluster-{number}"
        # The search counts up from the first seed, so each cluster gets other plans.
        seeds = f"--seed={number * RUNS + 1}..{number * RUNS + 2}"
        options = [*cluster.write(session.folder / name, NAMES[0]), seeds, "--search", f"{RUNS} runs"]
        # The adviser takes as long as the search. With --quiet and no files, it does not run.
        if sizes.LONG or number == 0:
            answer = Answer(session, f"{name}-out", *options, "--fix-out", f"{name}-fixed")
            check_fix(session, name, answer)
            renamed = Answer(session, f"{name}-renamed-out", seeds,
                             *cluster.write(session.folder / f"{name}-renamed", NAMES[1]))
            session.check(f"{name}: other names give the same causes and fix",
                          causes_and_fix(renamed) == causes_and_fix(answer), answer.shown + renamed.shown)
            status, shown, folder = answer.status, answer.shown, answer.out
        else:
            done = session.run("run", *options, "--quiet")
            status, shown = done.returncode, done.stdout + done.stderr
            folder = session.folder / "drydock-found"
        found = sorted(folder.glob("found-*"))
        owed = [each for each in found if is_owed(session, each / "drill.json")]
        session.check(f"{name}: the search finds no other cause", status == 0 and not owed,
                      f"{options}\n{shown}" + "".join((each / "drill.json").read_text() for each in owed))
        for each in found:
            shutil.rmtree(each)


if __name__ == "__main__":
    sys.exit(main(clusters))
