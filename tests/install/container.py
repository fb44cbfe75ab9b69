"""Builds the Containerfile with Buildah, and runs the image. It needs root. Prints TAP.

    python3 tests/install/container.py BUILD_DIR

A new Debian 12 with this machine's micromamba stands in for the images that the file names, so no registry
is needed. The context is a clone, which contains only what is committed.
"""

import contextlib
import os
import re
import shutil
import sys
import tempfile
from pathlib import Path

from debian_13 import bootstrap
from install import ROOT, StepFailed, step, tap

JOB = ["run", "broker.conf", "--faults", "basic", "--seed", "1"]


def use(report, build, folder):
    def buildah(name, *words, where=folder):
        storage = ["--root", folder / "images", "--runroot", folder / "run", "--storage-driver", "vfs"]
        return step(report, name, ["buildah", *storage, *words], where, BUILDAH_ISOLATION="chroot").strip()

    def answer_of(context):
        compiled = step(report, "ccache has a directory", ["ccache", "-k", "cache_dir"], folder).strip()
        buildah(
            f"the image builds from {context.name}",
            "build",
            "--pull-never",
            "--tag",
            "drydock",
            "--volume",
            compiled + ":" + os.path.expanduser("~root/.cache/ccache"),
            "--file",
            ROOT / "tools/install/Containerfile",
            ".",
            where=context,
        )
        container = buildah("it starts", "from", "--pull-never", "drydock")
        run = ["run", "--volume", f"{work}:/tmp", container, "--"]
        buildah("its packages can be copied out", *run, "cp", "-r", "/packages", ".")
        return buildah("it runs a configuration", *run, "drydock", *JOB)

    bootstrap(report, folder / "base", "bookworm")
    empty = buildah("Buildah works", "from", "scratch")
    buildah("it takes the system", "add", empty, folder / "base", "/")
    images = re.findall(r"docker\.io/\S+", (ROOT / "tools/install/Containerfile").read_text())
    for image in sorted(set(images)):
        buildah(f"it becomes {image}", "commit", empty, image)
    work = folder / "work"
    work.mkdir()
    work.chmod(0o777)
    shutil.copy(ROOT / "docs/examples/broker.conf", work)
    expected = step(report, "this build answers", [build / "tools/cli/drydock", *JOB], work).strip()
    step(report, "the repository is cloned", ["git", "clone", "--depth=1", ROOT.as_uri(), "checkout"], folder)
    for context in (folder / "checkout", work / "packages"):
        answer = answer_of(context)
        report.check("the image gives this build's answer", answer == expected, answer)
    report.check("the packages include the archive", any(work.glob("packages/drydock-*.tar.gz")))


def main():
    report = tap.Report()
    if os.geteuid() != 0:
        report.skip("the container", "debootstrap needs root")
        return report.finish()
    with tempfile.TemporaryDirectory(dir="/var/tmp") as folder, contextlib.suppress(StepFailed):
        use(report, Path(sys.argv[1]).resolve(), Path(folder))
    return report.finish()


if __name__ == "__main__":
    sys.exit(main())
