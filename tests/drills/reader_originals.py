"""Drydock must read what bash and Docker Compose make of generated inputs, or say that it cannot.

READER_SEEDS=FIRST..LAST selects other inputs. Prints TAP.
"""

import collections
import json
import os
import random
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

from command_test import DRYDOCK, HANG_LIMIT_S, main
from generated_projects import KEY, Project
from generated_scripts import ENVIRONMENT, KEYS, script_files

FIRST, LAST = map(int, os.environ.get("READER_SEEDS", "1..500").split(".."))
CACHE = Path(os.environ.get("XDG_CACHE_HOME", Path.home() / ".cache"))
COMPOSE = CACHE / "drydock/docker-compose-5.5.1/bin/docker-compose"


def run(folder, *words, **variables):
    variables |= {"PATH": f"{folder}/bin:{os.environ['PATH']}", "PWD": str(folder)}
    return subprocess.run(
        words, cwd=folder, env=variables, input="", capture_output=True, text=True, timeout=HANG_LIMIT_S
    )


def write(folder, files, broker):
    """Writes the files, and a script that stands in for mqbroker."""
    for name, data in (files | {"bin/mqbroker": "#!/bin/bash\n" + broker}).items():
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_bytes(data.encode() if isinstance(data, str) else data)
    (folder / "bin/mqbroker").chmod(0o755)


def read(folder, *files):
    """Returns the cluster file, or None after a refusal."""
    done = run(folder, DRYDOCK, "import", "--conf", *files, "--out", "cluster.json")
    assert done.returncode in (0, 2), done
    return json.loads((folder / "cluster.json").read_text()) if done.returncode == 0 else None


def values(cluster, keys):
    files = cluster["conf"] if cluster else []
    return {key: sorted(file["values"].get(key, {}).get("value", "") for file in files) for key in keys}


def script_case(rng, folder):
    """Returns the cluster that Drydock reads, and the values that the brokers really get."""
    variables = ENVIRONMENT | {"C": f"{folder}/c"}
    service = {"image": "apache/rocketmq:5.3.3", "environment": variables, "working_dir": f"{folder}/w"}
    service |= {"command": ["bash", f"{folder}/c/start.sh"], "volumes": [f"./c:{folder}/c"]}
    files = {f"c/{name}": text for name, text in script_files(rng).items()}
    files |= {"compose.yml": json.dumps({"services": {"broker": service}}), "w/.empty": ""}
    # The first line makes any text a broker's file.
    write(folder, files, f'[ -f "$2" ] && {{ echo brokerId=0; cat "$2"; }} > {folder}/seen-$$')
    cluster = read(folder, "compose.yml")
    run(folder, "bash", "-c", 'cd w; ulimit -f 100; exec bash "$C/start.sh"', **variables)
    seen = [path.name for path in folder.glob("seen-*")]
    return cluster, values(read(folder, *seen) if seen else None, KEYS)


def value_in_container(folder, service, services):
    """Runs the command of a rendered service, and returns KEY of the file that it gives mqbroker."""
    words = (service["entrypoint"] or []) + (service["command"] or [])
    given = service.get("environment", {}).items()
    variables = {name: value.replace("$$", "$") for name, value in given if value is not None}
    printed = run(folder, *[word.replace("$$", "$") for word in words] or ["true"], **variables).stdout
    if not printed.startswith("started"):
        return None
    if " -c " not in printed:
        return ""
    path = Path(printed.split(" -c ")[-1].rstrip("\n"))
    owners = [services[name] for name in service.get("volumes_from", [])] + [service]
    mounts = {Path(each["target"]): each["source"] for owner in owners for each in owner.get("volumes", [])}
    for target in (path, *path.parents):
        if target in mounts:
            file = mounts[target] / path.relative_to(target)
            return file.read_text().split("=")[1].strip() if file.is_file() else "no file"
    return "no mount"


def project_case(rng, folder):
    project = Project(rng)
    write(folder, project.files, 'echo started "$@"')
    options = [word for name in project.named for word in ("-f", name)]
    # R is a required variable from the user's shell, which Drydock does not see.
    done = run(folder, *compose_command(), "-p", "mq", *options, "config", "--format=json", R="b")
    services = json.loads(done.stdout)["services"] if done.returncode == 0 else {}
    found = []
    for service in services.values():
        replicas = service.get("deploy", {}).get("replicas", 1)
        found += [value_in_container(folder, service, services)] * replicas
    return read(folder, *project.named or "."), {KEY: sorted(each for each in found if each is not None)}


def compose_command():
    return [COMPOSE] if COMPOSE.exists() else ["docker", "compose"]


def verdict(cluster, truth):
    """A missing fact about one key excuses only that key."""
    if cluster is None:
        return "refused"
    missing = {fact.get("supplied_by", "") for fact in cluster["missing"]}
    if missing & {"", "--as-read", "--conf"}:
        return "doubted"
    if any(key not in missing and found != truth[key] for key, found in values(cluster, truth).items()):
        return "wrong"
    return "doubted" if missing else "answered"


def compare(session, case):
    seeds = collections.defaultdict(list)
    credulous = 0
    for seed in range(FIRST, LAST + 1):
        # Drydock knows that a container's /tmp starts empty.
        with tempfile.TemporaryDirectory(dir="/tmp") as folder:
            cluster, truth = case(random.Random(seed), Path(folder))
        seeds[verdict(cluster, truth)].append(seed)
        credulous += verdict(cluster and cluster | {"missing": []}, truth) == "wrong"
    counts = ", ".join(f"{len(seeds[name])} {name}" for name in ("answered", "doubted", "refused", "wrong"))
    print(f"# {case.__name__}: {counts}")
    session.check("no value is wrong", not seeds["wrong"], f"seeds {seeds['wrong']}")
    session.check("a third of the inputs are answered", 3 * len(seeds["answered"]) > LAST - FIRST, counts)
    session.check("a reader that reports no missing facts is caught", credulous > 0)


def scripts(session):
    compare(session, script_case)


def projects(session):
    if shutil.which(compose_command()[0]) and run(session.folder, *compose_command(), "version").stdout:
        compare(session, project_case)
    else:
        session.skip("Compose projects", "optional: install Docker Compose or micromamba")


if __name__ == "__main__":
    sys.exit(main(scripts, projects))
