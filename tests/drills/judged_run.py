"""Runs a drill that is given as a dictionary, and reads its result.json."""

import json

KILL = {"do": "process.kill", "on": "a", "when": "1 s", "for": "1 s"}
# RocketMQ copies a damaged state file over its backup before it saves it. After a kill in between, the
# broker does not start.
UNSTARTABLE = [
    {
        "do": "fs.corrupt",
        "on": "a",
        "file": "/store/config/consumerOffset.json",
        "damage": "truncate",
        "offset": "8 B",
        "when": "0 s",
    },
    {**KILL, "when": {"after": 0, "delay": "1 ms"}},
    {**KILL, "when": {"crash_point": "config.during-write"}},
]
LONG_ENOUGH = {
    "warm": "20 s",
    "hold": "70 s",
}  # For two saves of the file before the fault, and one after it.
FATES = ["delivered", "waiting", "skipped", "deleted_unread", "lost", "unchecked", "not_owed"]


def drill(*expectations, faults=(KILL,), producer=None, consumers=None, **more):
    """One broker and a name server, with a light load."""
    load = {"producers": {"p": {"rate": "20/s", **(producer or {})}}}
    if consumers is not None:
        load["consumers"] = consumers
    return {
        "topology": {"name_servers": {"ns": {}}, "brokers": {"a": {}}},
        "load": load,
        "seeds": "1",
        "faults": {"f": list(faults)},
        "expectations": list(expectations),
        **more,
    }


class Judged:
    """`result` is None if the drill was refused."""

    def __init__(self, session, scenario, *options, out="out"):
        (session.folder / "drill.json").write_text(json.dumps(scenario))
        self.done = session.run("run", "drill.json", "--quiet", "--jobs", 1, "--out", out, *options)
        self.status = self.done.returncode
        self.result = (
            None if self.status == 2 else json.loads((session.folder / out / "result.json").read_text())
        )

    @property
    def judgement(self):
        return self.result["judgement"]

    @property
    def cell(self):
        return self.result["cells"][0]

    @property
    def run(self):
        return self.cell["runs"][0]

    def kinds(self, part):
        return [each["kind"] for each in self.judgement[part]]

    def __str__(self):
        return f"status {self.status}\n{self.done.stdout}{self.done.stderr}"
