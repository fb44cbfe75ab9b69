"""Runs the archive, the quickstart and the C++ tests in a new Debian 13. It needs root. Prints TAP.

    python3 tests/install/debian_13.py BUILD_DIR

The archive is made from BUILD_DIR. The rest is built from a clone, which contains only what is committed.
"""

import contextlib
import os
import shutil
import sys
import tempfile
from pathlib import Path

from install import ROOT, StepFailed, step, tap, unpack_archive

sys.path.insert(0, str(ROOT / "tests" / "kernel"))
from kernel import debian_mirror  # noqa: E402

# The mounts and all processes end with the namespaces.
ENTER = """
mount --bind "$1" "$1"
mount -t proc proc "$1/proc"
mount --bind "$2" "$1/cache"
exec chroot "$1" sh -ec "$3"
"""
# With these files, apt, pip, npm and micromamba reach the same mirrors as on this machine.
NETWORK_FILES = ("/etc/hosts", "/etc/pip.conf", "/usr/local/share/ca-certificates")
CACHE = Path(os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache") / "drydock" / "debian-13"


def inside(report, system, name, script):
    command = ["unshare", "--mount", "--pid", "--kill-child", "sh", "-ec", ENTER, "-", system, CACHE, script]
    return step(report, name, command, ROOT, PATH="/opt/toolchain/bin:/usr/sbin:/usr/bin", HOME="/cache",
                TMPDIR="/tmp", XDG_CACHE_HOME="/cache", LC_ALL="C.UTF-8", DRYDOCK_LONG="")


def bootstrap(report, system, release="trixie"):
    step(report, f"debootstrap installs {release}",
         ["debootstrap", "--variant=minbase", release, system, debian_mirror()], ROOT)
    CACHE.mkdir(parents=True, exist_ok=True)
    (system / "cache").mkdir()
    for path in filter(Path.exists, map(Path, NETWORK_FILES)):
        (shutil.copytree if path.is_dir() else shutil.copy)(path, system / path.relative_to("/"))
    step(report, "it gets micromamba",
         ["sh", "-c", 'cp "$(command -v micromamba)" "$0"', system / "usr/bin"], ROOT)
    no_services = system / "usr/sbin/policy-rc.d"
    no_services.write_text("#!/bin/sh\nexit 101\n")
    no_services.chmod(0o755)


def use(report, build, folder):
    system = folder / "system"
    bootstrap(report, system)
    answer = step(report, "this build answers",
                  [build / "tools/cli/drydock", "run", "--conf", "docs/examples/broker.conf"], ROOT)
    step(report, "tools/package works",
         ["tools/package", "--plain", "--build", build, "--out", folder], ROOT)
    unpack_archive(report, folder, system / "opt/drydock")
    output = inside(report, system, "the archive runs before any package is added",
                    "cd /opt/drydock/share/doc/drydock; /opt/drydock/bin/drydock run"
                    " --conf docs/examples/broker.conf")
    report.check("it gives the same answer", output == answer, output)

    step(report, "the repository is cloned", ["git", "clone", "--depth=1", ROOT.as_uri(), "src"], system)
    inside(report, system, "GCC and Python are installed",
           "apt-get install --yes ca-certificates; /src/tools/install/toolchain /opt/toolchain")
    output = inside(report, system, "the quickstart works", "/src/tools/quickstart")
    report.check("it ends with the same answer", output.endswith(answer), output[-3000:])
    inside(report, system, "the unit tests and the Catch2 tests pass",
           "apt-get install --yes --no-install-recommends $(/src/tools/install-packages list);"
           " meson test -C /src/build --print-errorlogs --suite unit --suite stories")


def main():
    report = tap.Report()
    if os.geteuid() != 0:
        report.skip("Debian 13", "debootstrap needs root")
        return report.finish()
    with tempfile.TemporaryDirectory(dir="/var/tmp") as folder, contextlib.suppress(StepFailed):
        use(report, Path(sys.argv[1]).resolve(), Path(folder))
    return report.finish()


if __name__ == "__main__":
    sys.exit(main())
