"""run --confirm, and confirm --world sim-rocketmq."""

import json
import os
import signal
import sys

import jsonschema
from jars import CACHE, ROOT, WORLD, main
from whole_job import pasted

OLD = ["--rocketmq", "4.9.4"]
JOB = ["run", "--conf", "broker.conf", *OLD, "--faults", "power-loss", "--confirm", "--out", "out"]


def result_of(session, name="result.json"):
    return json.loads((session.folder / "out" / name).read_text())


def outcomes(session):
    (row,) = result_of(session)["confirmation"]["rows"]
    return row["now"]["outcome"], row["fixed"]["outcome"]


def answer(session):
    """On Linux too, ASYNC_FLUSH loses messages in a power loss, and SYNC_FLUSH does not."""
    (session.folder / "broker.conf").write_text("flushDiskType=ASYNC_FLUSH\n")
    session.expect("an unknown fix is refused", [*JOB, "--fix", "H"], 2, "no such fix")
    cache = session.folder / "drydock/rocketmq-4.9.4"
    cache.mkdir(parents=True)
    (cache / "class-path").write_text((CACHE / "rocketmq-4.9.4/class-path").read_text())
    os.environ["XDG_CACHE_HOME"] = str(session.folder)
    with session.start(*JOB, "--jobs", 1, "--fix-out", "fixed") as process:
        next(line for line in process.stderr if "1 of 2" in line)
        process.send_signal(signal.SIGINT)
        process.communicate()
    got = process.returncode, outcomes(session)
    session.check("an interruption keeps the first run", got == (130, ("reproduced", "not-run")), str(got))
    session.expect("the command resumes", [*JOB, "--fix-out", "fixed"], 0, "1 of 1: power-loss with fix A")
    session.check("the fix closes the loss", outcomes(session) == ("reproduced", "not-reproduced"))
    result = result_of(session)
    jsonschema.validate(result, json.loads((ROOT / "reports/result.schema.json").read_text()))
    now = result["confirmation"]["rows"][0]["now"]
    (again,) = json.loads(pasted(session, now["replay"], "--json").stdout)["cells"][0]["runs"]
    session.check("its command repeats the run", again["fingerprint"] == now["runs"][0]["fingerprint"])
    session.check("with the same loss", again["metrics"]["acked_loss"] == now["amount"] > 0)
    kept = min((cache / "confirmed").iterdir())
    kept.write_text(kept.read_text().replace('"acked":', '"acked":1'))
    session.expect("a damaged result is made again", JOB, 0, "1 of 1: power-loss")
    session.check("and is the same", result_of(session)["confirmation"] == result["confirmation"])
    del os.environ["XDG_CACHE_HOME"]


def limits(session):
    (session.folder / "broker.conf").write_text("flushDiskType=ASYNC_FLUSH\n")
    session.expect("--confirm needs the model", [*JOB, *WORLD], 2, "remove --world")
    session.expect("and a JDK", JOB, 2, "JAVA_HOME", env=os.environ | {"JAVA_HOME": "none"})
    broken = [*JOB, "--set", "adminBrokerThreadPoolNums=0"]
    session.expect("a broker that never starts is inconclusive", broken, 4, "IllegalArgumentException")
    session.check("it confirms nothing", outcomes(session) == ("no-answer", "no-answer"))
    profile = ["confirm", "confirm/timing", *WORLD, "--save-profile", "times.json"]
    session.expect("the jars measure no times", profile, 2, "on Linux")


def lost_master(session):
    """The model lacks the defect slave-keeps-dead-master, which is in the source of 4.9.4."""
    job = ["--conf", ROOT / "docs/examples/broker.conf", *OLD, "--faults", "destroyed", "--seed", 7]
    session.run("run", *job, "--confirm", "--out", "out")
    session.check("two slaves prevent the loss", outcomes(session) == ("reproduced", "not-reproduced"))
    warnings = result_of(session)["confirmation"]["warnings"]
    session.check("but the outage is reported", len(warnings) == 1, str(warnings))


def model(session):
    words = ["confirm", "windows/async-flush", *OLD, *WORLD, "--sim-seed", "1..30", "--spread", "0s"]
    session.run(*words, "--out", "out")
    result = result_of(session, "confirm.json")
    session.check("confirm.json names the world", result["world"] == "sim-rocketmq")
    got = [(cell["real"][0]["outcomes"]["acked_loss"] > 0, cell["outcomes"]) for cell in result["cells"]]
    session.check(
        "both sides lose only with ASYNC_FLUSH", got == [(True, "agree"), (False, "agree")], str(got)
    )
    done = session.command(sys.executable, ROOT / "tools/record_outcomes.py", "out/confirm.json", words[1])
    session.check("it is not recorded as a run on Linux", done.returncode == 1 and not done.stdout)


if __name__ == "__main__":
    sys.exit(main(answer, limits, lost_master, model))
