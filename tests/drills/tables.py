"""The schemas agree with the metrics and fault kinds that the program lists."""

import json
import re
import sys

from command_test import CASES, ROOT, main


def listed(session, title):
    return re.search(rf"^{title}\n((?:  .*\n)+)", session.run("list").stdout, re.M)[1].split()


def metrics(session):
    page = session.run("list", "metrics").stdout
    rows = dict(re.findall(r"^\| `([\w.]+)` \| [^|]+ \| [^|]+ \| ([^|]*)\|", page, re.M))
    names = listed(session, "quantities for expectations")
    session.check("the page and `drydock list` have every metric",
                  sorted(rows) == sorted(names), str(set(rows) ^ set(names)))
    probes = set(re.findall(r"probe `([\w-]+)`", page))
    schema = json.loads((ROOT / "reports/result.schema.json").read_text(encoding="utf-8"))
    session.check("the result schema has every probe, and each probe has a metric",
                  set(schema["$defs"]["probe"]["enum"]) == probes, str(probes))

    command = ["run", CASES / "drills/one-power-loss.json", "--seed", "1", "--jobs", "1",
               "--set", 'load/consumers={"reader": {}}']
    session.run(*command, "--out", "out")
    run = json.loads((session.folder / "out/result.json").read_text(encoding="utf-8"))["cells"][0]["runs"][0]
    values = run["metrics"]
    session.check("result.json has the metrics that a run measured",
                  values["duplicates"] == run["loss"]["duplicates"]
                  and values["rto.fault"] == run["rto"]["fault_ns"] > 0
                  and not {"takeovers", "index.missed"} & set(values) and set(values) < set(names),
                  str(values))
    conditions = [word for name, value in values.items() if name not in run["unmeasured"]
                  for word in ("--expect", condition(page, name, value))]
    session.expect("each of those values satisfies an expectation of equality", [*command, *conditions], 0)


def fault_kinds(session):
    catalogue = session.run("list", "faults").stdout
    members = {name for line in re.findall(r"members: +(.*)", catalogue) for name in line.split()}
    schema = json.loads((ROOT / "scenarios/schema.json").read_text(encoding="utf-8"))
    in_schema = set(schema["$defs"]["fault"]["properties"]) - {"do", "on", "when", "for"}
    session.check("the schema has exactly the members of the catalogue", members == in_schema,
                  str(members ^ in_schema))
    kinds = set(schema["$defs"]["fault"]["properties"]["do"]["enum"]) ^ set(listed(session, "faults"))
    session.check("the schema has exactly the kinds of the catalogue", not kinds, str(kinds))


def condition(page, name, value):
    if value is None:
        return f"{name} = never"
    is_time = re.search(rf"^\| `{re.escape(name)}` \| [^|]+ \| time", page, re.M)
    return f"{name} = {value}{' ns' if is_time else ''}"


if __name__ == "__main__":
    sys.exit(main(metrics, fault_kinds))
