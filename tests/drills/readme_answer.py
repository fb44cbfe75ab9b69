"""The main job's answer for the README's example. Prints TAP."""

import json
import sys
from xml.etree import ElementTree

import jsonschema
from command_test import ROOT, Session, main
from manual_examples import blocks
from whole_job import Answer, catalogue, fits_a_screen, pasted


def quickstart(session: Session) -> None:
    (session.folder / "docs").symlink_to(ROOT / "docs")
    answer = Answer(session, "out", "--conf", "docs/examples/broker.conf")
    lines = answer.text.splitlines()
    session.check(
        "the example passes with risks, on one screen",
        answer.status == 0 and fits_a_screen(answer.text) and lines[-1].startswith("PASS WITH RISKS: 1 of 3"),
        answer.shown,
    )
    session.check(
        "the README shows this output whole",
        answer.text in blocks("README.md"),
        "copy the output of: drydock run --conf docs/examples/broker.conf\n" + answer.text,
    )
    schema = json.loads((ROOT / "reports/result.schema.json").read_text())
    errors = [error.message for error in jsonschema.Draft202012Validator(schema).iter_errors(answer.result)]
    session.check("result.json follows the schema", not errors, "\n".join(errors[:5]))
    session.check(
        "its cells are the three basic faults, and they pass",
        [(cell["id"], cell["verdict"]) for cell in answer.result["cells"]]
        == [(f"fault={name}", "pass") for name in ("process-kill", "power-loss", "destroyed")],
    )
    junit = ElementTree.parse(answer.out / "junit.xml")
    session.check("junit.xml has no failure", not junit.findall(".//failure") + junit.findall(".//error"))
    for name in ("junit.xml", "summary.md", "report.html"):
        text = (answer.out / name).read_text()
        session.check(
            f"{name} has the verdict and every loss",
            all(word in text for word in ("PASS WITH RISKS", "B: 2 slaves", *answer.losses)),
        )
    fixes = answer.result["advice"]["fixes"]
    session.check(
        "settings come first, and slaves are best",
        [(fix["new_hosts"], fix["best"]) for fix in fixes]
        == [(0, False), (2, True), (4, False), (2, False)],
        answer.shown,
    )
    closers = {row["cause"]: "".join(row["closed_by"]) for row in answer.result["causes"]}
    for cause, letters in (
        ("not-in-queue", "ABCD"),
        ("store-destroyed", "BCD"),
        ("failed-write", ""),
        ("state-files", "D"),
        ("deleted-unread", "D"),
    ):
        session.check(
            f"{cause} is closed by {letters or 'no fix'}", closers.get(cause) == letters, str(closers)
        )
    session.check(
        "an election does not close failed-flush, because the old master keeps the hole",
        "failed-flush" not in [loss["name"] for loss in fixes[2]["closes"]],
        answer.shown,
    )
    for row in answer.result["causes"]:
        (run,) = json.loads(pasted(session, row["replay"], "--json").stdout)["cells"][0]["runs"]
        session.check(
            f"the replay of {row['cause']} shows it",
            run["causes"].get(row["cause"]) == row["onset"],
            str(run["causes"]),
        )
    strongest = answer.result["advice"]["strongest"]
    session.check(
        "no cluster survives every single fault, because a failed fsync counts as a flush",
        (strongest["letter"], strongest["survives_single_faults"], strongest["obstacles"][0]["defect"])
        == ("D", False, "failed-flush"),
        str(strongest),
    )
    prose = answer.text
    session.check(
        "a loss that a fix closes is not blamed on a defect",
        "efect" not in prose.split("\nStep 2")[0],
        answer.text,
    )
    session.check(
        "no name from the catalogue stands for its description",
        not [
            name
            for tier in catalogue().values()
            for name, entry in tier.items()
            if "-" in name and name in prose and name not in entry["when"]
        ],
    )
    for name, risk in answer.losses.items():
        done = pasted(session, risk["replay"], "--expect", "acked_loss = 0", "--quiet")
        session.check(f"the replay of {name} loses messages", done.returncode == 1, done.stdout + done.stderr)


if __name__ == "__main__":
    sys.exit(main(quickstart))
