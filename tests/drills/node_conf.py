"""Checks the configuration file of `serve agent` and `serve prober`, and their systemd units. Prints TAP.

No agent is started here. tests/kernel/jobs/two-nodes.sh runs the two commands.
"""

import json
import os
import pwd
import subprocess
import sys
from typing import Any

from command_test import DRYDOCK, ROOT, Session, main
from linux_world import needs_root

SECRET = "5ec2e7f00dfacade5ec2e7f00dfacade"
USER = pwd.getpwnam("nobody") if os.geteuid() == 0 else pwd.getpwuid(os.geteuid())


def write_secret(session: Session, name: str, text: str, mode: int = 0o600) -> str:
    path = session.folder / name
    path.write_text(text)
    os.chown(path, USER.pw_uid, -1)
    path.chmod(mode)
    return str(path)


def write_broker_conf(session: Session, name: str, text: str) -> str:
    path = session.folder / name
    path.write_text(text)
    path.chmod(0o644)
    return str(path)


def valid_volume(session: Session) -> dict[str, Any]:
    session.folder.chmod(0o755)
    return {"disk": "serial:no-such-disk", "target": "spec", "mount": "/srv/a", "listen": "127.0.0.1:10911",
            "secret_file": write_secret(session, "a.secret", SECRET + "\n"),
            "broker_conf": write_broker_conf(session, "a.conf", "flushDiskType=SYNC_FLUSH\n")}


def check_node(session: Session, volumes: dict[str, Any], **keys: Any) -> subprocess.CompletedProcess[str]:
    node = {"node": 1, "user": USER.pw_name, "volumes": volumes, **keys}
    (session.folder / "node.json").write_text(json.dumps(node, indent=1))
    done: subprocess.CompletedProcess[str] = session.run("serve", "agent", "--conf", "node.json", "--check")
    return done


def accepted(session: Session) -> None:
    volume = valid_volume(session)
    done = check_node(session, {"a": volume})
    session.check("--check reports a missing disk with status 1",
                  done.returncode == 1 and "no-such-disk" in done.stderr, done.stderr)
    printed = json.loads(done.stdout)["volumes"]["a"]
    session.check("the defaults are those of docs/reference/fenced-nodes.md",
                  printed["fencing"] == {"interval": "1 s", "misses": 5, "recovery_misses": 15,
                                         "step_timeout": "1 min", "failback": "never", "quiesce": "never"}
                  and printed["behaviour"] == "hardened", done.stdout)
    again = check_node(session, {"a": printed})
    session.check("the printed file means the same", again.stdout == done.stdout)
    session.check("the secret is not printed", SECRET[:8] not in done.stdout + done.stderr)
    session.expect("the prober refuses an unknown volume", ["serve", "prober", "b", "--conf", "node.json"], 2,
                   "node.json: there is no volume 'b'")
    session.expect("the broker refuses an unknown preset",
                   ["serve", "broker", "--conf", "a.conf", "--behaviour", "hardend"], 2, "'hardened'")


def refused(session: Session) -> None:
    volume = valid_volume(session)

    def expect(done: subprocess.CompletedProcess[str], place: str, text: str) -> None:
        session.check(f"{place}: {text}",
                      done.returncode == 2 and done.stdout == "" and done.stderr.count("\n") == 1
                      and done.stderr.startswith("drydock: node.json:") and f" {place}" in done.stderr
                      and text in done.stderr and SECRET[:8] not in done.stderr, done.stderr)

    for key, value, text in [
        ("disk", "/dev/nvme0n1", "nguid:"),
        ("disk", "serial:x,partition=1", "whole disk"),
        ("target", "nvme", "spec, nvmet, spdk"),
        ("target", "spdk-25.09", "upgrade SPDK"),
        ("fencing", {"health": "auto"}, "set namesrvAddr"),
        ("fencing", {"health": True}, '"auto"'),
        ("fencing", {"health": "3 s"}, "4 intervals"),
        ("health_servers", ["127.0.0.9:9876"], "without fencing/health"),
        ("mount", "/srv/..", "absolute path"),
        ("listen", "broker.example:10911", "IPv4"),
        ("prober_metrics", "0.0.0.0:10911", "also used"),
        ("prober_metrics", "127.0.0.1:10912", "also used"),
        ("listen", "127.0.0.1:65535", "1026 to 65534"),
        ("broker_metrics", "127.0.0.2:5557", "same address"),
        ("behaviour", "hardend", "did you mean"),
        ("fencing", {"misses": 1}, "from 2"),
        ("fencing", {"start": "1 s"}, "unknown key"),
        ("secret", SECRET, "unknown key"),
        ("secret_file", SECRET, "absolute path"),
        ("secret_file", str(session.folder / "missing"), "No such file"),
        ("secret_file", write_secret(session, "open", SECRET, 0o644), "open to other users"),
        ("secret_file", write_secret(session, "closed", SECRET, 0), "Permission denied"),
        ("secret_file", write_secret(session, "short", SECRET[:-1]), "32 hexadecimal"),
        ("broker_conf", write_broker_conf(session, "slave", "brokerRole=SLAVE\nbrokerId=1\n"), "a master"),
    ]:
        expect(check_node(session, {"a": {**volume, key: value}}), f"/volumes/a/{key}", text)

    local = {**volume, "listen": "0.0.0.0:10911", "fencing": {"health": "auto"},
             "broker_conf": write_broker_conf(session, "local", "namesrvAddr=127.0.0.1:9876\n")}
    expect(check_node(session, {"a": local}), "/volumes/a/fencing/health", "is on this node")
    other = {**local, "listen": "127.0.0.1:10911", "health_servers": ["127.0.0.9:9876"]}
    printed = check_node(session, {"a": other}).stdout
    session.check("health_servers replaces namesrvAddr", '"health": "10 s"' in printed and ".9:" in printed)
    hidden = {**volume, "broker_conf": "/srv/a/broker.conf"}
    expect(check_node(session, {"a": hidden}), "/volumes/a/mount", "would hide")
    second = {**volume, "disk": "serial:another", "mount": "/srv/b", "listen": "127.0.0.1:10921",
              "secret_file": write_secret(session, "b.secret", SECRET[::-1])}
    for key, text in [("disk", "its own"), ("mount", "overlaps"), ("secret_file", "same secret")]:
        both = {"a": volume, "b": {**second, key: volume[key]}}
        expect(check_node(session, both), f"/volumes/b/{key}", text)
    expect(check_node(session, {}), "/volumes", "1 to 8")
    expect(check_node(session, {"../a": volume}), "/volumes", "only letters")
    expect(check_node(session, {"a": volume}, node=2), "/node", "0 to 1")
    expect(check_node(session, {"a": volume}, user="root"), "/user", "unprivileged")
    expect(check_node(session, {"a": volume}, user="no-such-user"), "/user", "useradd")


def applications(session: Session) -> None:
    store = "storePathRootDir=/srv/a/s\nstorePathCommitLog=/srv/a/log\nflushDiskType=SYNC_FLUSH\n"
    file = write_broker_conf(session, "real.conf", store + "aclEnable=true\n")
    start = {"start": ["/bin/sh", "/opt/mqbroker", "-c", file]}
    volume = {**valid_volume(session), "broker_conf": file, "application": start}
    done = check_node(session, {"a": volume})
    printed = json.loads(done.stdout)["volumes"]["a"]
    session.check("an application has a watchdog, and may have settings that Drydock's broker lacks",
                  printed["fencing"]["watchdog"] and printed["application"]["stop_signal"] == "SIGTERM")
    session.check("the printed file means the same",
                  check_node(session, {"a": printed}).stdout == done.stdout)
    for limit in ("undoes updateBrokerConfig", "even if it refuses all sends"):
        session.check(f"--check states a limit: {limit}", limit in done.stderr, done.stderr)
    for keys, lines, status, text in [
        ({"application": "/bin/sh"}, "", 2, "/application"),
        ({"application": {"start": "/bin/sh -c x"}}, "", 2, "must be a list"),
        ({"application": {"start": ["sh"]}}, "", 2, "absolute path"),
        ({"application": {"start": ["/bin/sh", None]}}, "", 2, "must be a string"),
        ({"application": {"start": ["/no/such"]}}, "", 2, "/application/start: /no/such: No such file"),
        ({"application": {"start": ["/srv/a/run"]}}, "", 2, "would hide"),
        ({"application": {**start, "ready": [file]}}, "", 2, "Permission denied"),
        ({"application": {**start, "stop_signal": "TERM"}}, "", 2, "one of SIGTERM"),
        ({"application": {"start": ["/usr/bin/env", "A=b", "/no/such"]}}, "", 2, "/no/such: No such file"),
        ({"application": {"start": ["/bin/sh", "/opt/mqbroker", file]}}, "", 2, "pass it -c"),
        ({"application": {"start": ["/usr/bin/env", "JAVA_HOME=/no/jdk", *start["start"]]}}, "", 1,
         "there is no /no/jdk/bin/java"),
        ({}, "brokerIP1=127.0.0.11", 1, "brokerIP1 is not"),
        ({"behaviour": "hardened"}, "", 2, "only to Drydock's own broker"),
        ({"fencing": {"misses": 2}}, "", 2, "at least 3"),
        ({"fencing": {"watchdog": "off"}}, "", 2, "true, false"),
        ({}, "storePathRootDir=/srv/ab", 2, "set storePathRootDir"),
        ({}, "storePathCommitLog=/srv/a/../log", 2, "set storePathCommitLog"),
        ({}, "storePathCommitLog=/srv/a/log,/data", 2, "set storePathCommitLog"),
        ({}, "listenPort=10921", 2, "set listenPort=10911"),
        ({}, "enableControllerMode=true", 2, "a master"),
        ({}, "brokerRole=SLAVE", 2, "a master"),
        ({}, "flushDiskType=SYNC_FLUSH # safe", 1, "loses unflushed messages"),
        ({"fencing": {"watchdog": False}}, "", 1, "set fencing/watchdog"),
        ({"application": {"start": ["/bin/sh"]}}, "", 1, "passes -c"),
    ]:
        write_broker_conf(session, "real.conf", store + lines)
        changed = check_node(session, {"a": {**volume, **keys}})
        session.check(f"{lines or keys}: {text}".replace("#", ""),
                      changed.returncode == status and text in changed.stderr and text not in done.stderr,
                      changed.stderr)
    session.expect("a keeper needs its namespace", ["serve", "keeper", "{}"], 2, "only an agent")


def groups(session: Session) -> None:
    if not needs_root(session, "a file that only a supplementary group can read is refused"):
        return
    volume = valid_volume(session)
    check_node(session, {"a": volume})
    os.chmod(volume["broker_conf"], 0o640)
    session.expect("a file that only a supplementary group can read is refused",
                   ["serve", "agent", "--conf", "node.json", "--check"], 2, "a.conf", extra_groups=[0])


def units(session: Session) -> None:
    def verify(old: str, new: str) -> str:
        for unit in (ROOT / "tools" / "install").glob("*.service"):
            text = unit.read_text().replace("ExecStart=drydock", f"ExecStart={DRYDOCK}")
            (session.folder / unit.name).write_text(text.replace(old, new))
        done = session.command("systemd-analyze", "verify", "--man=no", "./drydock-agent.service",
                               "./drydock-prober@a.service")
        lines = [line for line in done.stderr.splitlines() if "drydock-" in line or done.returncode != 0]
        return "\n".join(lines)

    complaints = verify("", "")
    session.check("systemd-analyze accepts the units", not complaints, complaints)
    session.check("control: it finds a misspelt key", "Usr" in verify("User=", "Usr="))
    for unit in sorted((ROOT / "tools" / "install").glob("*.service")):
        keys = dict(line.split("=", 1) for line in unit.read_text().splitlines() if "=" in line)
        session.check(f"{unit.name} keeps restarting while its address is missing",
                      keys["Restart"] == "on-failure" and keys.get("StartLimitIntervalSec") == "0"
                      and "RestartPreventExitStatus" not in keys)


if __name__ == "__main__":
    sys.exit(main(accepted, refused, applications, groups, units))
