"""The archive and the quickstart on machines that are not Debian. Prints TAP.

    DRYDOCK=build/tools/cli/drydock python3 tests/install/other_machines.py [PART...]

Each part that needs the archive makes it from the build that DRYDOCK belongs to.
"""

import json
import os
import re
import shutil
import socket
import subprocess
import sys
import tempfile
from functools import cache
from pathlib import Path

sys.path[:0] = [str(Path(__file__).resolve().parents[1] / name) for name in ("drills", "linux_traced")]
import jars  # noqa: E402
from command_test import DRYDOCK, ROOT, main  # noqa: E402

BUILD = Path(DRYDOCK).parents[2]
CONF = "share/doc/drydock/docs/examples/broker.conf"
SYSROOT = jars.CACHE / "sysroot_linux-64-2.17/x86_64-conda-linux-gnu/sysroot"
PACKAGES = tempfile.TemporaryDirectory()


@cache
def packaged():
    """Returns the archive and the Debian package."""
    subprocess.run(
        [ROOT / "tools/package", "--plain", "--build", BUILD, "--out", PACKAGES.name],
        check=True,
        stdout=sys.stderr,
    )
    return [next(Path(PACKAGES.name).glob(pattern)) for pattern in ("*.tar.gz", "*.deb")]


def root_with_archive(session):
    root = session.folder / "root"
    (root / "work").mkdir(parents=True)
    (root / "work").chmod(0o777)
    session.command("tar", "-xf", packaged()[0], "-C", root, "--strip-components=1")
    shutil.copy(root / CONF, root / "work")
    return root


def confined(session, root, kernel, shared, *words, **variables):
    for directory in shared:
        (root / directory.lstrip("/")).mkdir(exist_ok=True)
    return session.command(
        sys.executable,
        Path(__file__).with_name("confined.py"),
        root,
        kernel,
        *shared,
        "--",
        "/bin/drydock",
        *words,
        env={"PATH": os.environ["PATH"], **variables},
    )


def empty_root(session):
    """The root has no C library, /proc, /dev or /tmp, and the kernel has the calls of CentOS 7."""
    root = root_with_archive(session)
    shutil.copy(root / CONF, session.folder)
    faults = [] if os.environ.get("DRYDOCK_LONG") else ["--faults", "basic,new-log-file,read-only"]
    job = ["run", "broker.conf", *faults, "--out", "out", "--timelines", 1]
    there = confined(session, root, "3.10", [], *job)
    here = session.run(*job, env={})
    session.check(
        "the archive gives this build's answer",
        (there.returncode, there.stdout) == (here.returncode, here.stdout),
        there.stdout + there.stderr,
    )
    for name in ("result.json", "report.html"):
        ours, theirs = ((place / "out" / name).read_text() for place in (session.folder, root / "work"))
        session.check(f"{name} is the same, with its fingerprints", ours == theirs)
    cells = json.loads((root / "work/out/result.json").read_text())["cells"]
    session.check(
        "the runs have fingerprints", all(run["fingerprint"] for cell in cells for run in cell["runs"])
    )
    done = confined(session, root, "3.10", [], "explore", "--runs", 20, "--store", "runs.db")
    session.check("it explores into a database", done.returncode == 0, done.stdout + done.stderr)
    ids = [
        re.search(r"Build ID: \w+", session.command("readelf", "-n", program).stdout)[0]
        for program in (DRYDOCK, root / "bin/drydock")
    ]
    session.check("shards take it for the same build", ids[0] == ids[1], str(ids))
    sources = (root / "share/doc/drydock/libraries/SOURCES").read_text()
    session.check(
        "it names the sources of its libraries",
        all(f"source package {name} " in sources for name in ("glibc", "libnvme", "fuse3", "fmtlib")),
        sources,
    )


def name_services(session):
    """The services that nsswitch.conf names belong to another C library, so they must not be tried."""
    root = root_with_archive(session)
    (root / "etc").mkdir()
    (root / "etc/nsswitch.conf").write_text("hosts: foreign [UNAVAIL=return] files\n")
    (root / "etc/hosts").write_text("127.0.0.1 names.test\n")
    with socket.socket() as reserved:  # It refuses connections, because it does not listen.
        reserved.bind(("127.0.0.1", 0))
        port = reserved.getsockname()[1]
        done = confined(
            session, root, "3.10", ["/dev"], "import", "--from", f"names.test:{port}", "--out", "c.json"
        )
    session.check(
        "a name comes from /etc/hosts, whatever nsswitch.conf says",
        done.returncode == 2 and "refused" in done.stderr,
        done.stderr,
    )


def loses_on_jars(session, name, done, out):
    session.check(f"{name}: the drill fails", done.returncode == 1, done.stdout + done.stderr)
    if done.returncode == 1:
        runs = [cell["runs"][0] for cell in json.loads((out / "result.json").read_text())["cells"]]
        verdicts = [(run["metrics"]["acked_loss"] > 0, run["verdict"]) for run in runs]
        session.check(f"{name}: only ASYNC_FLUSH loses", verdicts == [(True, "safety"), (False, "pass")])


def jar_job(session):
    fault = jars.POWER_LOSS | {"when": {"event": "send.acknowledged", "occurrence": 15}}
    file = jars.drill(session, fault, matrix={"flushDiskType": ["ASYNC_FLUSH", "SYNC_FLUSH"]})
    return ["run", file, *jars.WORLD, "--seed", 1, "--out", "out"]


def installed_jars(session):
    session.command("dpkg-deb", "-x", packaged()[1], "package")
    job = jar_job(session)
    done = session.command("package/usr/bin/drydock", *job)
    loses_on_jars(session, "the Debian package", done, session.folder / "out")


def old_glibc(session):
    """JDK 8 and RocketMQ run on the C library of CentOS 7, with what Drydock loads into a JVM."""
    jdk = jars.CACHE / "openjdk-8"
    if not (SYSROOT.exists() and jdk.exists()):
        session.skip("glibc 2.17", "install micromamba, and run tools/install-packages test")
        return
    for library in ("sim/traced/shim.so", "scenarios/src/rocketmq/libhost-sockets.so"):
        done = session.command(
            SYSROOT / "lib64/ld-linux-x86-64.so.2",
            "--library-path",
            SYSROOT / "lib64",
            SYSROOT / "usr/bin/getconf",
            "GNU_LIBC_VERSION",
            env={"LD_PRELOAD": str(BUILD / library), "LD_BIND_NOW": "1"},
        )
        session.check(f"{library} loads", (done.stdout, done.stderr) == ("glibc 2.17\n", ""), done.stderr)
    root = root_with_archive(session)
    job = jar_job(session)
    if not (jars.CACHE / "rocketmq-5.3.3/class-path").exists():
        session.run(*job)  # This downloads the jars.
    jars.copy_jars("5.3.3", root / "rocketmq")
    shutil.copy(session.folder / "drill.json", root / "work")
    shutil.copytree(SYSROOT / "lib64", root / "lib64", symlinks=True)
    shutil.copytree(jdk, root / "jdk", symlinks=True)
    session.command("chmod", "-R", "a+rX", root)
    done = confined(
        session,
        root,
        "4.8",
        ["/proc", "/dev"],
        *job,
        "--verify",
        "--rocketmq-home",
        "/rocketmq",
        JAVA_HOME="/jdk",
        HOME="/work",
        TMPDIR="/work",
    )
    loses_on_jars(session, "glibc 2.17", done, root / "work/out")


def elsewhere(session, *command, **variables):
    """Runs a command on a machine that has no dpkg-query, and only the programs in the folder bin."""
    return session.command(*command, env={"PATH": str(session.folder / "bin"), **variables})


def quickstart(session):
    programs = session.folder / "bin"
    programs.mkdir()
    for name in ("bash", "dirname", "grep", "env", "nproc", "as", "ld", "g++", "pkg-config", "ninja"):
        (programs / name).symlink_to(shutil.which(name))
    (programs / "python3").symlink_to(sys.executable)
    done = elsewhere(session, ROOT / "tools/quickstart", PKG_CONFIG_LIBDIR="/nonexistent")
    named = re.findall(r"(?m)^  (\S+)", done.stderr)
    session.check("the quickstart stops if dependencies are missing", done.returncode == 2, done.stderr)
    session.check(
        "it names the missing programs and the container, and no others",
        {"Meson", "esbuild", "podman"} <= set(named) and not {"g++", "Ninja", "boost"} & set(named),
        done.stderr,
    )
    done = elsewhere(session, ROOT / "tools/quickstart", PKG_CONFIG_LIBDIR="/nonexistent", CXX="none")
    text = "".join((ROOT / name).read_text() for name in ("meson.build", "tools/cli/meson.build"))
    needed = set(re.findall(r"(?:\bdependency|find_library)\('([^']+)'", text)) - {"threads"}
    session.check(
        "it can name every library that the build needs",
        len(needed) > 10 and not [name for name in needed if name not in done.stderr],
        done.stderr,
    )
    for name in ("meson", "esbuild"):
        (programs / name).symlink_to(shutil.which(name))
    done = elsewhere(session, ROOT / "tools/check-dependencies")
    session.check(
        "with all of them, it chooses a compiler",
        (done.returncode, done.stdout) == (0, "g++\n"),
        done.stderr,
    )


if __name__ == "__main__":
    sys.exit(main(quickstart, empty_root, name_services, installed_jars, old_glibc))
