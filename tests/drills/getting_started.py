"""Shipped drills, init, the help, the man page and the completions. Prints TAP.

    DRYDOCK=build/tools/cli/drydock python3 tests/drills/getting_started.py [PART ...]
"""

import json
import os
import re
import sys

from command_test import DRYDOCK, ROOT, main

SCENARIOS = ROOT / "scenarios"


def shipped_drills(session):
    files = {path.relative_to(SCENARIOS).with_suffix("").as_posix(): path
             for path in SCENARIOS.rglob("*.json")
             if path.name != "schema.json" and not {"profiles", "jobs"} & set(path.parts[-3:])}
    titles = dict(line.split(maxsplit=1) for line in session.run("list", "drills").stdout.splitlines())
    session.check("list drills names the quarterly drills", titles.pop("quarterly", ""))
    session.check("list drills names the comparison of the HA modes", titles.pop("compare-ha", ""))
    session.check("list drills names every drill file", titles.keys() == files.keys(),
                  str(titles.keys() ^ files.keys()))
    wrong = []
    for name, path in files.items():
        embedded = session.run("check", name)
        same = embedded.returncode == 0 and embedded.stdout == session.run("check", path).stdout
        if not same or json.loads(embedded.stdout)["title"] != titles.get(name):
            wrong.append(name)
    session.check("every shipped drill equals its file, with its profiles and title", not wrong, str(wrong))


def scenario_names(session):
    short = ["--seed", 1, "--jobs", 1, "--set", "load/producers/producer/rate=5/s"]
    session.expect("run takes the name of a shipped drill",
                   ["run", "power-loss", *short, "--out", "power-loss"], 0)
    session.expect("a directory does not hide a drill", ["check", "power-loss"], 0)
    for path in ("scenarios/ack-matrix.json", "./scenarios/ack-matrix.json"):
        session.expect(f"{path} works outside a checkout", ["check", path], 0, '"ack-matrix"')
    session.expect("explore takes a name", ["explore", "modes/single", "--runs", 1, "-j1"], 0)
    session.expect("why takes a name", ["why", "power-loss", *short, "--conf",
                                        ROOT / "docs/examples/broker.conf"], 0)
    for typed, meant in (("ack-matirx", "ack-matrix"), ("dirty-throttle", "incidents/dirty-throttle"),
                         ("ack-matrix.json", "ack-matrix"), ("fenced/recovery-tim", "fenced/recovery-time"),
                         ("tuning/recovery-tim", "tuning/recovery-time")):
        session.expect(f"{typed} suggests {meant}", ["run", typed], 2, f"the shipped drill '{meant}'?")
    for typed in ("zzz", "schema", "tuning/profiles/nvme-64th"):
        session.expect(f"{typed} is not a drill", ["check", typed], 2, "drydock list drills")
    (session.folder / "ack-matrix").write_text((SCENARIOS / "power-loss.json").read_text())
    session.expect("an existing file wins", ["check", "ack-matrix"], 0, '"power-loss"')
    (session.folder / "mine.json").write_text((ROOT / "sim/profiles/sata-ssd.json").read_text())
    session.expect("a shipped drill can use a profile in the working directory",
                   ["check", "power-loss", "--set", "topology/hosts/broker-host/disk/profile=mine.json"], 0)


def init(session):
    drill = session.folder / "drill.json"
    session.expect("init writes drill.json", ["init"], 0, "drydock run drill.json")
    session.check("the drill has comments", drill.read_text().count("//") > 10)
    session.expect("the drill passes", ["run", "drill.json", "--seed", 1, "--jobs", 1], 0)
    drill.write_text(drill.read_text().replace(': "SYNC_FLUSH"', ': "ASYNC_FLUSH"'))
    session.expect("it fails with ASYNC_FLUSH, as its comment says", ["run", "drill.json", "--jobs", 1], 1)
    session.expect("init refuses an existing file", ["init"], 2, "drill.json: already exists")
    session.check("and leaves it unchanged", ': "ASYNC_FLUSH"' in drill.read_text())
    (session.folder / "link").symlink_to("elsewhere")
    session.expect("init does not write through a link", ["init", "link"], 2, "already exists")
    session.expect("init quotes the path", ["init", "my drill.json"], 0, "drydock run 'my drill.json'")
    session.expect("init names a missing directory", ["init", "no/drill.json"], 2, "No such file")


def help_texts(session):
    bare = session.run()
    session.check("without arguments, the help is printed and the exit status is 2",
                  bare.returncode == 2 and bare.stdout == session.run("--help").stdout
                  and "Usage: drydock COMMAND" in bare.stdout, bare.stdout + bare.stderr)
    session.expect("a group without a command prints its help", ["store"], 2, "Usage: drydock store COMMAND")
    session.expect("--version equals version", ["--version"], 0, session.run("version").stdout)
    session.expect("a mistyped command gets a suggestion", ["explor"], 2, "did you mean 'explore'?")
    session.expect("a wrong option points to the help", ["store", "dump", "x", "--no"], 2,
                   "see `drydock store dump --help`")
    page = session.run("list", "cli").stdout
    for path in re.findall(r"^## drydock(.*)", page, re.MULTILINE):
        done = session.run(*path.split(), "--help")
        session.check(f"the help of drydock{path} fits 100 columns, and has -j if it has --jobs",
                      done.returncode == 0 and max(map(len, done.stdout.splitlines())) <= 100
                      and not re.search(r"^  --jobs", done.stdout, re.MULTILINE), done.stdout)
    session.check("the help cites no internal document",
                  not re.search(r"\bB\d{3}\b|\b[SH] \d+\.\d|the design|storage reference", page))


def man_page(session):
    (session.folder / "drydock.1").write_text(session.run("list", "man").stdout)
    done = session.command("man", "--warnings=w", "--local-file", "drydock.1",
                           env={**os.environ, "MANWIDTH": "100", "LC_ALL": "C.UTF-8"})
    session.check("man formats the page without warnings", done.returncode == 0 and not done.stderr,
                  done.stderr)
    options = set(re.findall(r"--[a-z][a-z-]*", session.run("list", "cli").stdout))
    missing = [option for option in options if option not in done.stdout]
    session.check("the man page has every option", len(options) > 40 and not missing, str(missing))
    session.check("its examples can be pasted", "--where 'faults=*disk.hang*'" in done.stdout)


# Starts an interactive shell on a pseudo-terminal. For each line of input it types the line and a tab,
# and prints the completed line. $1 starts the shell, and $2 loads the completion.
TYPIST = r"""
zmodload zsh/zpty
zpty shell "$1"
zpty -w shell "$2; echo RE''ADY"
zpty -r shell output '*READY*'
while IFS= read -r typed; do
  zpty -w shell "$typed"$'\t\C-aecho GOT""@\C-e @""END'
  zpty -r shell output '*GOT@*@END*'
  print -r -- ${${output##*GOT@}%% @END*}
done
zpty -d shell
"""
COMPLETIONS = {
    "drydock sens": "drydock sensitivity",
    "drydock store ver": "drydock store verify",
    "drydock run ack-m": "drydock run ack-matrix",
    "drydock run incid": "drydock run incidents/",
    "drydock why incidents/dirty": "drydock why incidents/dirty-throttle",
    "drydock check my-dr": "drydock check my-drill.json",
    "drydock run ack-matrix --conf my-br": "drydock run ack-matrix --conf my-broker.conf",
    "drydock run ack-matrix --conf=my-br": "drydock run ack-matrix --conf=my-broker.conf",
    "drydock explore --unl": "drydock explore --unlimited",
    "drydock explore --mode cl": "drydock explore --mode classic",
    "drydock explore --runs my-br": "drydock explore --runs my-br",
    "drydock store dump my-": "drydock store dump my-store",
    "drydock store dump my-store --part che": "drydock store dump my-store --part checkpoint",
    "drydock list dri": "drydock list drills",
}


def completions(session):
    for name in ("my-drill.json", "my-broker.conf"):
        (session.folder / name).touch()
    (session.folder / "my-store").mkdir()
    (session.folder / "drydock.bash").write_text(session.run("list", "bash-completion").stdout)
    (session.folder / "_drydock").write_text(session.run("list", "zsh-completion").stdout)
    variables = {"PATH": f"{os.path.dirname(DRYDOCK)}:{os.environ['PATH']}", "HOME": str(session.folder),
                 "TERM": "xterm"}
    compinit = "bindkey -e; autoload -U compinit; compinit -D -u"
    for name, shell, load in (("bash", "bash --norc -i", "source ./drydock.bash"),
                              ("zsh", "zsh -f -i", f"fpath=($PWD $fpath); {compinit}"),
                              ("zsh (sourced)", "zsh -f -i", f"{compinit}; source ./_drydock")):
        done = session.command("zsh", "-f", "-c", TYPIST, "typist", shell, load,
                               input="".join(line + "\n" for line in COMPLETIONS), env=variables)
        lines = [line.rstrip("/ ") for line in done.stdout.splitlines()]
        session.check(f"{name} completes commands, options, drills, files and values",
                      lines == [line.rstrip("/") for line in COMPLETIONS.values()], done.stdout + done.stderr)


if __name__ == "__main__":
    sys.exit(main(shipped_drills, scenario_names, init, help_texts, man_page, completions))
