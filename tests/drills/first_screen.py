"""The main job's first screen, and the short search behind it. Prints TAP."""

import html
import json
import os
import re
import subprocess
import sys

from command_test import DRYDOCK, ROOT, Session, main
from whole_job import Answer, catalogue, pasted, write

PAIR = ("--conf", ROOT / "docs/examples/pair", "--faults", "basic", "--seed", "1..2")


def files_in(session, name):
    return {path.name: path.read_text() for path in (session.folder / name).glob("*.conf")}


def depths(session: Session) -> None:
    short = session.run("run", *PAIR).stdout
    answer = Answer(session, "out", *PAIR)
    session.check("the whole search leaves the screen as it is", short == answer.text, short + answer.text)
    fixes = answer.result["advice"]["fixes"]
    # With its only slave, the pair either loses messages with its host or cannot resume.
    cheapest = min((fix for fix in fixes if fix["new_hosts"] > 0), key=lambda fix: fix["new_hosts"])
    for step, letter in (("1", "A"), ("2", cheapest["letter"])):
        session.run("run", *PAIR, "--fix-out", f"short-{step}", "--fix", step)
        session.run("run", *PAIR, "--fix-out", f"whole-{step}", "--fix", step, "--verbose")
        session.run("run", *PAIR, "--fix-out", letter, "--fix", letter)
        written = files_in(session, letter)
        session.check(f"--fix {step} writes fix {letter} at either depth",
                      written and all(files_in(session, f"{depth}-{step}") == written
                                      for depth in ("short", "whole")),
                      str(written))
    after = Answer(session, "after", "--conf=short-2", "--faults=destroyed", "--seed=7..9")
    session.check("with step 2, other seeds survive a destroyed host", (after.status, after.risks) == (0, []),
                  after.shown)


def command(session: Session) -> None:
    conf = write(session, "a.conf", "brokerName=a")
    text = session.run("run", conf, "--faults=power-loss", "--seed=1").stdout
    done = pasted(session, re.search(r"Apply +(drydock (?:.*\\\n)*.*)", text)[1].replace("\\\n", ""))
    shown = re.findall(r"(?m)^ +(\w+=\w+)$", text)
    session.check("the printed command writes the settings that its step lists",
                  done.returncode == 0 and shown == ["flushDiskType=SYNC_FLUSH"]
                  and files_in(session, "fixed") == {"a.conf": "brokerName=a\nflushDiskType=SYNC_FLUSH\n"},
                  text + done.stdout + done.stderr)
    done = session.run("run", conf, "--faults=process-kill", "--seed=1", "--fix-out=none", "--fix=2")
    session.check("a step that the answer lacks is refused",
                  done.returncode == 2 and not files_in(session, "none"), done.stdout + done.stderr)


def order(session: Session) -> None:
    text = subprocess.run([DRYDOCK, "run", *map(str, PAIR)], cwd=session.folder, text=True, check=False,
                          stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
                          env={**os.environ, "DRYDOCK_PROGRESS": "0"}).stdout
    session.check("the losses are printed before the first run of the search",
                  0 < text.find("Acked messages lost") < text.find("search for a fix"), text)


def last_line(session: Session) -> None:
    for lines, losing in (
        (("transientStorePoolEnable=true",), 3),
        (("brokerName=a",), 2),
        (("flushDiskType=SYNC_FLUSH",), 1),
    ):
        conf = write(session, "a.conf", *lines)
        answer = Answer(session, "out", "--conf", conf, "--faults=basic", "--seed=1..2", "--quiet")
        session.check(f"{lines[0]}: the last line counts {losing} faults, and begins with the worst",
                      len(answer.losses) == losing
                      and answer.text.startswith(f"PASS WITH RISKS: {losing} of 3 common faults")
                      and "messages: a destroyed host" in answer.text, answer.shown)


def reports(session: Session) -> None:
    answer = Answer(session, "out", *PAIR)
    page = (answer.out / "report.html").read_text()
    data = json.loads(re.search(r'id="data"[^>]*>([^<]*)', page)[1])
    markdown = " ".join(html.unescape((answer.out / "summary.md").read_text()).replace("\\", "").split())
    screen, _, rest = markdown.partition("## All faults and fixes")
    texts = [cell for row in data["screen"]["table"] for cell in row]
    for step in data["screen"]["steps"]:
        texts += [step["instruction"], *step["settings"], *(note[1] for note in step["effects"])]
    session.check("the page has two steps", len(data["screen"]["steps"]) == 2)
    session.check("the page and summary.md open with the terminal's screen",
                  all(text in screen and text in answer.words for text in texts), screen + answer.text)
    caveats = [text for fix in answer.result["advice"]["fixes"] for text in fix["caveats"]]
    notes = " ".join(note[1] for note in data["notes"])
    session.check("both have every caveat of every fix",
                  caveats and all(text in rest and text in notes for text in caveats), f"{caveats}\n{rest}")


def nouns(session: Session) -> None:
    tiers = catalogue()
    lacking = [name for entries in tiers.values() for name, entry in entries.items()
               if entry.get("needs", 1) == 1 and "noun" not in entry]
    session.check("every entry with one fault has a noun for the screen's lists", not lacking, str(lacking))


if __name__ == "__main__":
    sys.exit(main(depths, command, order, last_line, reports, nouns))
