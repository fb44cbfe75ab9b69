"""Checks that drydock accepts what RocketMQ accepts in broker.conf, and leaks no secret. Prints TAP."""

import json
import os
import subprocess
import sys
import tempfile
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
sys.path.insert(0, str(ROOT / "tests" / "guards"))
import tap  # noqa: E402

DRYDOCK = os.environ["DRYDOCK"]
CONFS = ROOT / "tests" / "cases" / "conf"
POWER_LOSS = ROOT / "tests" / "cases" / "drills" / "one-power-loss.json"
WITH_SLAVE = ROOT / "tests" / "cases" / "drills" / "mismatched-broker-name.json"
ACK_MATRIX = ROOT / "scenarios" / "ack-matrix.json"
LIMIT_S = 300

TEMPLATE = """brokerClusterName={{ cluster }}
brokerName=${NAME}
brokerId=${ID}
brokerIP1=%IP%
namesrvAddr=${NAMESRV}
listenPort={{ port }}
storePathRootDir=${HOME}/store
storePathCommitLog=/data/../${DISK}//commitlog
"""


def drydock(*arguments):
    return subprocess.run(
        [DRYDOCK, *map(str, arguments)],
        cwd=ROOT,
        capture_output=True,
        text=True,
        timeout=LIMIT_S,
        check=False,
    )


def words(done):
    """Returns both output streams without line breaks."""
    return " ".join((done.stdout + done.stderr).split())


def write(folder, name, text):
    (folder / name).write_text(text)
    return folder / name


def run(folder, drill, *arguments):
    """Runs one seed. Returns the process and its result.json, which is empty after a refusal."""
    out = Path(tempfile.mkdtemp(dir=folder))
    done = drydock("run", drill, "--seed", "1", "--jobs", "1", "--out", out, *arguments)
    file = out / "result.json"
    return done, json.loads(file.read_text()) if file.exists() else {}


def first_run(result):
    return result["cells"][0]["runs"][0]


def accepted(report, folder):
    files = [
        CONFS / f"{name}.conf"
        for name in (
            "hostname-namesrv",
            "hostname-brokerip",
            "empty-values",
            "relative-path",
            "windows-path",
            "multi-path",
            "acl",
        )
    ]
    plain = first_run(run(folder, POWER_LOSS)[1])[
        "fingerprint"
    ]  # ASYNC_FLUSH loses messages, so it exits with 1.
    for file in files:
        done, result = run(folder, POWER_LOSS, "--conf", file)
        report.check(
            f"{file.name} gives the same run as no file",
            done.returncode == 1 and first_run(result)["fingerprint"] == plain,
            words(done),
        )
    template = write(folder, "template.conf", TEMPLATE)
    done, result = run(
        folder, WITH_SLAVE, "--conf", template, "--set", "expectations/0/every_run=acked_loss < 20"
    )
    report.check("a template with placeholders runs and replicates", done.returncode == 0, words(done))
    for file in [*files, template, CONFS / "controller.conf"]:
        done = drydock("lint-conf", file)
        report.check(
            f"lint-conf calls {file.name} valid and prints its table and guarantees",
            done.returncode == 0
            and "line key value default state" in words(done)
            and "Guarantees" in done.stdout
            and "is valid" in done.stdout,
            words(done),
        )
    done = drydock("check", POWER_LOSS, "--conf", CONFS / "acl.conf")
    report.check("access control gets a notice", "no access control" in done.stderr, done.stderr)


def real_commands(report, folder):
    """None of these brokers starts, so no socket is opened."""
    for name, wanted in (
        ("hostname-namesrv", "write IPv4 addresses"),
        ("relative-path", "an absolute path"),
        ("multi-path", "one absolute path"),
        ("acl", "no access control"),
        ("lowercase", "uses ASYNC_FLUSH"),
        ("controller", "set controllerAddr"),
    ):
        done = drydock("serve", "broker", "--listen", "127.0.0.1", "--conf", CONFS / f"{name}.conf")
        report.check(
            f"serve refuses {name}.conf", done.returncode == 2 and wanted in done.stderr, words(done)
        )
    (folder / "store" / "commitlog").mkdir(parents=True)
    done = drydock("store", "dump", folder / "store", "--conf", CONFS / "hostname-namesrv.conf")
    report.check("store commands do not need addresses", done.returncode == 0, words(done))


def ignored_values(report, folder):
    file = CONFS / "inline-comment.conf"
    sentences = [
        'line 1: brokerRole: RocketMQ ignores "SYNC_MASTER # ..." and uses ASYNC_MASTER',
        'line 2: flushDiskType: RocketMQ ignores "SYNC_FLUSH # ..." and uses ASYNC_FLUSH',
    ]
    done = drydock("lint-conf", file)
    report.check(
        "lint-conf lists every ignored value and the guarantees, and exits with 2",
        done.returncode == 2
        and all(sentence in words(done) for sentence in sentences)
        and "SEND_OK does not wait for the disk" in words(done),
        words(done),
    )
    done = drydock("lint-conf", CONFS / "lowercase.conf")
    report.check(
        "lint-conf rejects a value in lower case",
        done.returncode == 2 and '"sync_flush" and uses ASYNC_FLUSH' in words(done),
        words(done),
    )
    done = drydock("check", POWER_LOSS, "--conf", file)
    report.check(
        "check reports the ignored values",
        done.returncode == 0 and all(f"{file}: {text}" in done.stderr for text in sentences),
        words(done),
    )
    report.check(
        "a run uses RocketMQ's value",
        first_run(run(folder, POWER_LOSS, "--conf", file)[1])["fingerprint"]
        == first_run(run(folder, POWER_LOSS)[1])["fingerprint"],
    )
    odd = write(folder, "odd.conf", "checkCRCOnRecover=yes\ndeleteWhen=04 # at night\nlistenPort=x\n")
    effective = write(folder, "effective.json", drydock("check", POWER_LOSS, "--conf", odd).stdout)
    report.check(
        "the effective scenario holds RocketMQ's values and loads again",
        json.loads(effective.read_text())["conf"]["b"]
        == {"checkCRCOnRecover": "false", "deleteWhen": "never"}
        and drydock("check", effective).returncode == 0,
        effective.read_text(),
    )
    for setting in ("flushDiskType=sync_flush", 'conf={"b": {"flushDiskType": "sync_flush"}}'):
        done = drydock("check", POWER_LOSS, "--set", "/" + setting if "{" in setting else setting)
        report.check(
            f"a bad value in {setting} is an error",
            done.returncode == 2 and "write ASYNC_FLUSH or SYNC_FLUSH" in done.stderr,
            words(done),
        )


def unsupported(report, folder):
    for line, mode in (
        ("duplicationEnable=true", "Duplication mode"),
    ):
        done, _ = run(folder, POWER_LOSS, "--conf", write(folder, "mode.conf", f"brokerId=-1\n{line}\n"))
        report.check(
            f"run names the missing mode of {line}",
            done.returncode == 2 and f"{mode} is not supported yet" in done.stderr,
            words(done),
        )
    for line, drill, matters in (
        ("asyncSendEnable=false", POWER_LOSS, True),
        ("storeType=defaultRocksDB", POWER_LOSS, True),
        ("brokerPermission=4", POWER_LOSS, False),
        ("haFlowControlEnable=true", WITH_SLAVE, True),
        ("haFlowControlEnable=true", POWER_LOSS, False),
        ("syncFlushTimeout=0", POWER_LOSS, True),
    ):
        done = drydock("check", drill, "--conf", write(folder, "key.conf", line))
        report.check(
            f"{line} {'makes' if matters else 'does not make'} {drill.stem} inconclusive",
            done.returncode == 0 and ("inconclusive: " in done.stderr) == matters,
            done.stderr,
        )
    huge = write(folder, "huge.conf", "".join(f"key{i}=1\n" for i in range(2001)))
    for command in (["lint-conf", huge], ["check", POWER_LOSS, "--conf", huge]):
        done = drydock(*command)
        report.check(
            f"{command[0]} refuses too many entries in one line",
            done.returncode == 2
            and done.stdout == ""
            and done.stderr.count("\n") == 1
            and "2,000 entries" in done.stderr,
            words(done)[:500],
        )


def overrides(report, folder):
    pair = ["--conf", f"master={CONFS / 'pair-master.conf'}", "--conf", f"slave={CONFS / 'pair-slave.conf'}"]
    done = drydock("check", ACK_MATRIX, *pair)
    report.check(
        "an override of the slave's value gets a notice",
        f"override flushDiskType=SYNC_FLUSH in {CONFS / 'pair-slave.conf'}" in done.stderr,
        done.stderr,
    )
    _, result = run(folder, WITH_SLAVE, *pair, "--set", '/matrix={"flushDiskType": ["ASYNC_FLUSH"]}')
    report.check(
        "a cell that changes only the slave counts as changed",
        result["cells"][0]["changes"] == {"flushDiskType": "ASYNC_FLUSH"},
        str(result)[:500],
    )
    done = drydock("check", WITH_SLAVE, *pair, "--set", '/conf={"a": {"inSyncReplicas": 1}}')
    report.check(
        "an override by the scenario gets a notice",
        "The drill overrides inSyncReplicas=2 in" in done.stderr,
        done.stderr,
    )
    done = drydock("check", WITH_SLAVE, "--conf", CONFS / "other-name-master.conf")
    report.check(
        "one master's file serves the slave too, without a notice",
        done.returncode == 0 and "note:" not in done.stderr,
        done.stderr,
    )
    done = drydock("check", ACK_MATRIX, "--conf", CONFS / "other-name-slave.conf")
    report.check(
        "one slave's file serves the master too, with a notice",
        done.returncode == 0 and "describes a slave" in done.stderr,
        done.stderr,
    )
    done = drydock(
        "check",
        WITH_SLAVE,
        "--conf",
        f"master={CONFS / 'other-name-master.conf'}",
        "--conf",
        f"slave={CONFS / 'other-name-slave.conf'}",
    )
    report.check(
        "different brokerNames get a notice with both names",
        '"east-main" and the slave "east-copy"' in done.stderr,
        done.stderr,
    )


def groups(report, folder):
    def broker(name, number, cluster="c"):
        role = "SLAVE" if number else "ASYNC_MASTER"
        return write(
            folder,
            f"{cluster}-{name}-{number}.conf",
            f"brokerClusterName={cluster}\nbrokerName={name}\nbrokerId={number}\nbrokerRole={role}\n",
        )

    for title, files, status, wanted in (
        (
            "two masters with a slave each",
            [broker(name, i) for name in "ab" for i in (0, 1)],
            0,
            "0 warnings",
        ),
        (
            "different names",
            [CONFS / "other-name-master.conf", CONFS / "other-name-slave.conf"],
            2,
            'no master has that name (brokerName "east-main"',
        ),
        (
            "two slaves with one id",
            [broker("a", 0), broker("a", 1), broker("a", 1)],
            2,
            "both run with brokerId=1",
        ),
        ("two masters with one name", [broker("a", 0), broker("a", 0)], 2, "both run with brokerId=0"),
        ("different clusters", [broker("a", 0), broker("a", 1, "d")], 0, 'cluster names: "c" and "d"'),
        ("no names", [CONFS / "pair-master.conf", CONFS / "pair-slave.conf"], 0, "uses the host name"),
    ):
        done = drydock("lint-conf", *files)
        report.check(
            f"lint-conf of a group: {title}", done.returncode == status and wanted in words(done), words(done)
        )


def secrets(report, folder):
    conf = write(
        folder,
        "secrets.conf",
        (CONFS / "secrets.conf").read_text()
        + 'brokerRole=SYNC_MASTER # DUMMY\nnamesrvAddr=a:1 # DUMMY\nDUMMYbase64==\n"pw": "DUMMY"\n',
    )
    out = folder / "secret-outputs"
    out.mkdir()
    drill = json.loads(POWER_LOSS.read_text())
    drill["conf"] = {"b": {"initAuthenticationUser": "DUMMY-scenario"}}
    drill["expectations"] = [{"every_run": "acked_loss = 0"}]
    given = [
        write(folder, "secret.json", json.dumps(drill)),
        "--conf",
        conf,
        "--set",
        "socksProxyConfig=DUMMY",
        "--set",
        "conf/b/metricsGrpcExporterHeader=DUMMY",
    ]
    repro = out / "run" / "repro.json"
    for status, *command in (
        (1, "run", *given, "--seed", "1", "--jobs", "1", "--out", repro.parent),
        (0, "check", *given),
        (2, "lint-conf", conf),
        (2, "serve", "broker", "--listen", "127.0.0.1", "--conf", conf),
        (2, "check", POWER_LOSS, "--set", "secretKey=DUMMY"),
        (
            None,
            "explore",
            *given,
            "--runs",
            "2",
            "--jobs",
            "1",
            "--store",
            out / "runs.db",
            "--out",
            out / "found",
        ),
        (1, "replay", repro),
        (None, "why", repro),
        (None, "shrink", repro, "--out", out / "small"),
    ):
        done = drydock(*command)
        good = done.returncode in (0, 1) if status is None else done.returncode == status
        report.check(
            f"{command[0]} prints no secret",
            good and "DUMMY" not in words(done),
            f"status {done.returncode}\n{words(done)}",
        )
    written = [file for file in out.rglob("*") if file.is_file()]
    leaks = [str(file) for file in written if b"DUMMY" in file.read_bytes()]
    report.check(
        "no written file holds a secret",
        {repro, out / "runs.db", out / "small" / "repro.json"} <= set(written) and not leaks,
        f"leaks: {leaks}, written: {written}",
    )


def main():
    report = tap.Report()
    for test in (accepted, real_commands, ignored_values, unsupported, overrides, groups, secrets):
        with tempfile.TemporaryDirectory() as folder:
            test(report, Path(folder))
    return report.finish()


if __name__ == "__main__":
    sys.exit(main())
