"""The permission for programs, their secrets and their files, and wrong drills."""

import json
import os
import sys

import shop
from shop import ALLOW, EVERY, KILL, billing, customers, drill, ledger, run, shell


def permission(session):
    job = drill(session, programs={"billing": billing()})
    run(session, "with the option, the drill runs", job, 1)
    (session.folder / "suite").mkdir()
    (session.folder / "suite/one.json").write_text((session.folder / job).read_text())
    for words in [
        ["run", job],
        ["run", "suite"],
        ["run", job, "--world", "sim-rocketmq"],
        ["explore", job],
        ["replay", "out/repro.json"],
        ["replay", "out/repro.json", "--seed", "2"],
        ["shrink", "out/repro.json"],
    ]:
        session.expect(f"{' '.join(words)} prints the commands", words, 2, "python3 orders.py consume")
    session.expect(
        "no variable grants it", ["run", job], 2, ALLOW, env=os.environ | {"DRYDOCK_ALLOW_PROGRAMS": "1"}
    )
    session.expect("no key grants it", ["run", job, "--set", "/allow_programs=true"], 2)
    for words in [
        ["why", "out/repro.json"],
        ["why", job],
        ["explain", "out/result.json"],
        ["confirm", job],
        ["replay", "out/repro.json", "--trace"],
        ["run", job, ALLOW, "--world", "linux"],
        ["run", job, ALLOW, "--on", "local"],
    ]:
        session.expect(f"{' '.join(words)} is refused", words, 2)
    session.expect("check needs no permission", ["check", job], 0)
    varied = drill(session, matrix={"programs/ledger/run/2": ["cat charges", "rm charges"]})
    session.expect("the commands of every cell are shown", ["run", varied], 2, "rm charges")


def secrets(session):
    values = [f"s3cr3t{letter}" for letter in "ABCDEFGHIJK"]
    a, b, c, d, e, f, g, h, i, j, k = values
    script = f'echo "$@" $DB_PASSWORD $URL $OTHER $API_TOKEN; PGPASSWORD={g} true; '
    script += f': --requirepass {h} "Authorization: Bearer {i}"; '
    script += 'test $DB_PASSWORD = s3cr3"tA" && echo right'
    environment = {"DB_PASSWORD": a, "URL": f"postgres://me:{b}@db/x?password={c}", "OTHER": "${env:MINE}"}
    talker = shell(script, role="setup", ready={"line": "right"}, environment=environment)
    talker["run"] += [
        "bash",
        f"--spring.datasource.password={d}",
        "--secret-key",
        e,
        f"-Drocketmq.access-key={j}",
    ]
    job = [
        drill(session, programs={"billing": billing(), "talker": talker}),
        "--set",
        f"programs/talker/environment/API_TOKEN={k}",
    ]
    variables = os.environ | {"MINE": f}
    outputs = [
        session.expect(
            "the program gets its secrets",
            ["run", *job, ALLOW, "--out", "out", "--verbose"],
            1,
            env=variables,
        ),
        session.expect("without permission", ["run", *job], 2, env=variables),
        session.expect("check", ["check", *job], 0, env=variables),
        session.expect(
            "a failed start",
            ["run", *job, ALLOW, "--set", "programs/talker/ready/line=never"],
            4,
            env=variables,
        ),
        session.expect(
            "a replay names the variable that it needs",
            ["replay", "out/repro.json", ALLOW],
            2,
            "DRYDOCK_SECRET_",
            env=variables,
        ),
        session.expect(
            "a search",
            ["explore", *job, ALLOW, "--runs", 6, "--shrink-for", "1s", "--out", "out/found"],
            1,
            env=variables,
        ),
        session.expect(
            "a matrix cannot have one",
            [
                "run",
                *job,
                ALLOW,
                "--set",
                f'matrix={{"programs/talker/environment/DB_PASSWORD": ["{a}"]}}'.replace("matrix", "/matrix"),
            ],
            2,
        ),
    ]
    texts = [done.stdout + done.stderr for done in outputs]
    texts += [file.read_text() for file in (session.folder / "out").rglob("*") if file.is_file()]
    for value in values:
        session.check(f"{value} reaches no output", not any(value in text for text in texts))
    session.expect("a missing variable is named", ["run", *job, ALLOW], 2, "MINE")

    job = drill(session, programs={"billing": billing(environment={"DB_PASSWORD": a})})
    run(session, "a drill with one secret fails", job, 1)
    again = os.environ | {"DRYDOCK_SECRET_1": a}
    session.expect(
        "its repro repeats with that variable",
        ["replay", "out/repro.json", ALLOW],
        1,
        "bit for bit",
        env=again,
    )


def refusals(session):
    def refused(place, **keys):
        session.expect(f"{place} is refused", ["run", drill(session, **keys), ALLOW], 2, place + ":")

    for place, program in {
        "/run": {"run": "python3 app.py"},
        "/run/0": {"run": ["no-such-program"]},
        "/run/2": {"run": ["java", "-jar", "missing.jar"]},
        "/run/1": {"run": ["echo", "${name_server}"]},
        "/files/0": shell("true", files=["missing"]),
        "/role": shell("true", role="sever"),
        "/host": shell("true", host="nowhere"),
        "/after": shell("true", after=["extra"]),
        "/after/0": shell("true", after=["ledger"]),
        "/facts/a": shell("true", facts={"a": "(unclosed"}),
        "/facts/b": shell("true", facts={"b": "no capture"}),
        "/facts/accepted": shell("true", role="verifier", facts={"accepted": "(.+)"}),
        "/ready": shell("true", ready={"port": 1, "line": "x"}),
        "/restart": shell("true", role="verifier", facts={"c": "(.+)"}, restart=True),
        "": shell("true", role="step"),
    }.items():
        refused("/programs/extra" + place, programs={"extra": program})
    refused("/programs", checks=None)
    refused("/programs", checks=[])
    refused("/expectations/0/every_run", expectations=["send.failed = 0"])
    refused("/checks/0", checks=[{"every": "accepted"}])
    refused("/checks/0/in", checks=[{"every": "accepted", "in": "accepted"}])
    refused("/checks/0/every", checks=[EVERY | {"every": "acepted"}])
    refused("/faults/plan/0/on", faults=[{"do": "operator.run", "on": "billing"}])
    refused("/faults/plan/0/on", faults=[KILL | {"on": "ledger"}])
    refused("/faults/plan/0/when/fact", faults=[KILL | {"when": {"fact": "charged"}}])

    def with_faults(faults, **keys):
        path = session.folder / drill(session, **keys)
        path.write_text(json.dumps(json.loads(path.read_text()) | {"faults": faults}))
        return ["run", path.name, ALLOW]

    misnamed = with_faults({"plan": [KILL], "no-faults": [KILL]})
    session.expect("faults under the control's name are refused", misnamed, 2, "/faults/no-faults:")
    false = {"load": {"producers": {"p": {}}}, "expectations": ["acked_loss >= 1"]}
    alone = with_faults({"no-faults": []}, checks=[EVERY], **false)
    session.expect("a drill's only cell keeps its expectations under that name", alone, 1)
    false["expectations"] = ["rto < 1 ms"]
    unchecked = with_faults(
        {"plan": [KILL], "no-faults": [KILL | {"on": "broker-a"}]},
        checks=None,
        programs={"customers": None, "ledger": None},
        **false,
    )
    session.expect("so does a cell of a drill without checks", [*unchecked, "--out", "unchecked"], 1)
    cells = json.loads((session.folder / "unchecked/result.json").read_text())["cells"]
    session.check("each has the expectation", [len(cell["expectations"]) for cell in cells] == [1, 1])


def real_files(session):
    (session.folder / "app").mkdir()
    (session.folder / "app/main.py").write_text(
        "import helper\nprint('key', helper.address(), open('note').read())\n"
    )
    (session.folder / "app/helper.py").write_text(
        "import socket\ndef address():\n    return socket.gethostbyname('reader')\n"
    )
    (session.folder / "app/note").write_text("${reader.ip} ${other}")
    source = {
        "run": ["python3", "main.py"],
        "role": "client",
        "files": ["main.py", "helper.py", "note"],
        "facts": {"a": r"key (\S+) \1 \$\{other\}"},
    }
    programs = {
        "source": source,
        "reader": shell("echo ${reader.ip}; echo x", role="verifier", facts={"b": "(.+)"}),
    }
    scenario = {
        "topology": {},
        "programs": programs,
        "checks": [{"every": "a", "in": "b"}, {"only": "a", "in": "b"}],
    }
    (session.folder / "app/drill.json").write_text(json.dumps(scenario))
    (result,) = run(session, "files are found beside the drill", "app/drill.json", 1).values()
    session.check(
        "names resolve, and files get their addresses",
        shop.check_of(result, "every")["tested"] and shop.check_of(result, "every")["failed"] == 0,
    )
    (recorded,) = json.loads((session.folder / "out/repro.json").read_text())["runs"]
    session.check(
        "the repro has their digests", {"/home/app/main.py", "/home/app/note"} <= set(recorded["platform"])
    )
    with (session.folder / "app/helper.py").open("a") as file:
        file.write("# changed\n")
    session.expect(
        "a replay names a changed file",
        ["replay", "out/repro.json", ALLOW],
        1,
        "/home/app/helper.py has changed",
    )
    job = drill(session, programs={"customers": customers(files=[]), "ledger": ledger()})
    session.expect("a file that is not listed is named", ["run", job, ALLOW], 4, "orders.py; add that")


if __name__ == "__main__":
    sys.exit(shop.main(permission, secrets, refusals, real_files))
