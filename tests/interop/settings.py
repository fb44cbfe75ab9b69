"""Drydock reads generated broker.conf files as each release's own classes do. Prints TAP.

    INTEROP_SETTINGS=build/tests/interop/interop-settings python3 tests/interop/settings.py 4.9.4 5.5.1
"""

import json
import os
import random
import re
import subprocess
import sys
import tempfile
from collections import Counter
from pathlib import Path

from generated_settings import choices_for, generated_file
from release_jars import class_path

HERE = Path(__file__).resolve().parent
sys.path.insert(0, str(HERE.parent / "guards"))
import tap  # noqa: E402

FILES = 1000
# ReadSettings intercepts System.exit with a security manager, which JDK 24 has removed.
JDK_17 = Path(os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache") / "drydock/openjdk-17/bin"
# BrokerStartup checks these keys. Other mistakes end the start later.
CHECKED_AT_START = {"namesrvAddr", "brokerRole", "enableControllerMode"}
CONTROLLER = """package org.apache.rocketmq.broker;
public class BrokerController {
    public BrokerController(org.apache.rocketmq.common.BrokerConfig broker,
            org.apache.rocketmq.remoting.netty.NettyServerConfig server,
            org.apache.rocketmq.remoting.netty.NettyClientConfig client,
            org.apache.rocketmq.store.config.MessageStoreConfig store%s) throws Exception {
        interop.ReadSettings.report(broker, server, client, store);
    }
}
"""


def output_of(*command):
    done = subprocess.run(command, capture_output=True, text=True, timeout=600, check=False)
    assert done.returncode == 0, done.stderr[-3000:]
    return [json.loads(line) for line in done.stdout.splitlines()]


def java_reader(version, folder):
    """Returns the command that reads files with this release. It resolves no name outside the folder."""
    jars = class_path(version, "broker", folder)
    auth = ", org.apache.rocketmq.auth.config.AuthConfig auth" if "rocketmq-auth" in jars else ""
    (folder / "BrokerController.java").write_text(CONTROLLER % auth)
    (folder / "conf").mkdir()
    log = folder / "conf/logback_broker.xml"
    log.write_text('<configuration><root level="OFF"/></configuration>')
    (folder / "hosts").write_text(f"127.0.0.1 localhost {os.uname().nodename}\n")
    output_of(JDK_17 / "javac", "-proc:none", "-cp", jars, "-d", folder,
              folder / "BrokerController.java", HERE / "java/settings/ReadSettings.java")
    return [JDK_17 / "java", "-XX:TieredStopAtLevel=1", "-Djava.security.manager=allow",
            f"-Duser.home={folder}", f"-Drocketmq.home.dir={folder}",
            f"-Drmq.logback.configurationFile={log}", f"-Djdk.net.hosts.file={folder}/hosts",
            "-cp", f"{folder}:{jars}", "interop.ReadSettings"]


def canonical(key, value):
    """Gives equal values one spelling. RocketMQ parses the two lists only when it uses them."""
    text = str(value)
    if key == "deleteWhen" and not re.fullmatch(r"\+?\d{1,9}(;\d+)*;*", text):
        return "never"
    if key == "messageDelayLevel":
        return text.rstrip(" ")
    if text.lower() in ("true", "false"):
        return text.lower()
    return int(text) if re.fullmatch(r"[+-]?\d+", text) else text


def differences(ours, theirs, defaults, counts):
    notes = ours["notes"]
    # With a blank in an address, the broker starts and cannot connect. Its value is compared below.
    refusals = [note for note in notes if note["no_start"] and "reads the blanks" not in note["text"]]
    refused = any(note["key"] in CHECKED_AT_START for note in refusals)
    if refused or theirs is None:
        counts["refused starts"] += 1
        return [] if refused == (theirs is None) else [f"the start: Drydock refuses it: {refused}"]
    found = []
    for key in ours["values"].keys() & theirs.keys():
        our, their = canonical(key, ours["values"][key]), canonical(key, theirs[key])
        own_notes = [note for note in notes if note["key"] == key]
        if our == their:
            counts["equal values that are not the default"] += theirs[key] != defaults[key]
        elif any(note["unsimulated"] or note["no_start"] or "cannot simulate" in note["text"]
                 or ("#" in theirs[key] and "comment as part" in note["text"]) for note in own_notes):
            counts["values that Drydock reports as unusable"] += 1
        elif not is_derived(key, our, theirs, defaults):
            found.append(f"{key}: Drydock {our!r}, RocketMQ {their!r}")
    return found


def is_derived(key, our, theirs, defaults):
    """Returns true if both sides use a default that depends on the machine, or on the store's root."""
    below_root = defaults[key].replace(defaults["storePathRootDir"], theirs["storePathRootDir"])
    return str(our).startswith("derived:") and theirs[key] in (
        defaults[key], defaults[key] if key == "storePathRootDir" else below_root)


def compare(version, folder, report):
    java, probe = java_reader(version, folder), os.environ["INTEROP_SETTINGS"]
    defaults, = output_of(*java, os.devnull)
    known, = output_of(probe, version, os.devnull)
    choices = choices_for({key: value for key, value in defaults.items() if key in known["values"]})
    files = [folder / f"{seed}.conf" for seed in range(FILES)]
    for seed, file in enumerate(files):
        file.write_bytes(generated_file(random.Random(seed), choices))
    real = output_of(*java, *files)

    def read_as(release, counts):
        return [f"{found} in {file.read_bytes()!r}"
                for file, ours, theirs in zip(files, output_of(probe, release, *files), real, strict=True)
                if (found := differences(ours, theirs, defaults, counts))]

    counts = Counter()
    wrong = read_as(version, counts)
    print(f"# {version}: {len(known['values'].keys() & defaults.keys())} keys, {dict(counts)}")
    report.check(f"{version}: {FILES} files give no differing value", not wrong,
                 "\n".join([f"{len(wrong)} files differ", *wrong[:30]]))
    report.check(f"{version}: most files start, and some do not", 0 < counts["refused starts"] < FILES / 3)
    other = "5.3.3" if version < "5.2" else "5.1.4"
    report.check(f"{version}: reading them as {other} does is noticed",
                 any("flushDiskType: " in line.split("] in ")[0] for line in read_as(other, Counter())))


def main():
    report = tap.Report()
    for version in sys.argv[1:]:
        with tempfile.TemporaryDirectory() as folder:
            compare(version, Path(folder), report)
    return report.finish()


if __name__ == "__main__":
    sys.exit(main())
