"""A fault of the machine or of the download is never a failure of RocketMQ."""

import json
import os
import resource
import shutil
import sys
import zipfile
from pathlib import Path

from jars import DRYDOCK, NOBODY, WORLD, copy_jars, drill, main, run

REPOSITORY = Path.home() / ".m2/repository"


def address_limit(session):
    file = drill(session)
    run(session, "the drill passes without a limit", [file], 0)
    cases = [("sim-rocketmq", 2), ("sim-rocketmq", 6), ("sim-rocketmq", 11), ("rocketmq", 2), ("rocketmq", 4)]
    for world, gibibytes in cases:

        def limit(size=gibibytes << 30):
            resource.setrlimit(resource.RLIMIT_AS, (size, size))

        done = session.run("run", file, "--world", world, "--seed", 1, preexec_fn=limit)
        session.check(
            f"with {gibibytes} GiB, {world} passes or names the limit (status {done.returncode})",
            done.returncode == 0 or (done.returncode in (2, 4) and "ulimit" in done.stdout + done.stderr),
            done.stdout + done.stderr,
        )


def damaged_jars(session):
    file = drill(session)
    run(session, "the drill passes with whole jars", [file], 0)
    home = copy_jars("5.3.3", session.folder / "home")
    words = ["run", file, *WORLD, "--seed", 1, "--rocketmq-home", home]
    store = home / "lib/rocketmq-store-5.3.3.jar"
    whole = store.read_bytes()
    for name, content in (("half", whole[: len(whole) // 2]), ("an error page", b"<html>503</html>")):
        store.write_bytes(content)
        session.expect(f"{name} in place of a jar is refused", words, 2, store.name)
    store.write_bytes(whole)
    with zipfile.ZipFile(store) as jar:
        # The first class is loaded at the start, and the second one at the first send.
        names = ("DefaultMessageStore", "PutMessageContext")
        places = [
            jar.getinfo(f"org/apache/rocketmq/store/{name}.class").header_offset + 150 for name in names
        ]
    for place in places:
        store.write_bytes(whole[:place] + bytes(64) + whole[place + 64 :])
        session.expect("zeros in a class give no answer", words, 4, "download RocketMQ again")
    store.unlink()
    session.expect("so does a missing jar", words, 4, "org.apache.rocketmq.store.")


def mirror(session):
    """Maven downloads from a copy of its own repository, as a user without a home."""
    file = drill(session)
    run(session, "the jars are in the repository", [file], 0)
    served = session.folder / "mirror"
    shutil.copytree(REPOSITORY, served, ignore=lambda place, names: unneeded(Path(place), names))
    for listing in list(served.rglob("maven-metadata-central.xml*")):
        listing.rename(listing.with_name(listing.name.replace("-central", "")))
    home = session.folder / "home"
    (home / ".m2").mkdir(parents=True)
    (home / ".m2/settings.xml").write_text(
        f"<settings><mirrors><mirror><id>own</id><url>{served.as_uri()}</url>"
        "<mirrorOf>*</mirrorOf></mirror></mirrors></settings>"
    )
    store = served / "org/apache/rocketmq/rocketmq-store/5.3.3/rocketmq-store-5.3.3.jar"
    whole = store.read_bytes()
    store.write_bytes(whole[:100_000])
    program = shutil.copy(DRYDOCK, session.folder)
    session.command("chmod", "-R", "a+rwX", session.folder)
    environment = {"HOME": home, "PATH": os.environ["PATH"]}
    if not NOBODY:
        environment["MAVEN_OPTS"] = f"-Duser.home={home}"
    words = [program, "run", file, *WORLD, "--seed", 1]
    done = session.command(*words, env=environment, **NOBODY)
    session.check(
        "a short download is refused", done.returncode == 2 and "checksum" in done.stderr, done.stderr
    )
    store.write_bytes(whole)
    done = session.command(*words, env=environment, **NOBODY)
    session.check("the next download passes", done.returncode == 0, done.stdout + done.stderr)


def unneeded(place, names):
    """Returns the other releases of RocketMQ, which would only make the copy large."""
    of_release = place.parent.name == "rocketmq" and "5.3.3" in names
    return [name for name in names if of_release and name != "5.3.3"]


def newer_processor(session):
    """The launcher is marked as RHEL 10 marks its programs."""
    jdk = Path(os.environ.get("JAVA_HOME") or Path(shutil.which("javac")).resolve().parents[1])
    copy = session.folder / "jdk"
    session.command("cp", "-rL", jdk, copy)
    (session.folder / "java.c").write_text("""
        int JLI_Launch(int, char**, int, const char**, int, const char**, const char*, const char*,
                       const char*, const char*, int, int, int, int);
        int main(int argc, char** argv) {
          return JLI_Launch(argc, argv, 0, 0, 0, 0, "", "", "java", "openjdk", 0, 1, 0, 0);
        }""")
    flags = ["-Wl,-z,x86-64-v3", "-Wl,-rpath,$ORIGIN/../lib", f"-L{copy}/lib", "-ljli"]
    built = session.command("gcc", "java.c", "-o", copy / "bin/java", *flags)
    session.check("the launcher is built", built.returncode == 0, built.stderr)
    file = drill(session, expectations=["send.acked = 0"])
    (result,) = run(session, "the drill runs", [file], 1, env=os.environ | {"JAVA_HOME": str(copy)})
    session.check("the broker serves", result["loss"]["acked"] > 0)
    platform = json.loads((session.folder / "out/repro.json").read_text())["runs"][0]["platform"]
    session.check("on the real processor", "pinned" not in platform["processor"], platform["processor"])


if __name__ == "__main__":
    sys.exit(main(address_limit, damaged_jars, mirror, newer_processor))
