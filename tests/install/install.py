"""Installs a build, packages it, and uses the results. Prints TAP.

    python3 tests/install/install.py BUILD_DIR

With DRYDOCK_LONG=1 it installs a new build of a clone instead, which contains only what is committed.
"""

import contextlib
import os
import re
import shlex
import subprocess
import sys
import tempfile
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
sys.path.insert(0, str(ROOT / "tests" / "guards"))
import sizes  # noqa: E402
import tap  # noqa: E402

INSTALLED = (
    "bin/drydock",
    "share/man/man1/drydock.1*",
    "share/bash-completion/completions/drydock",
    "share/zsh/*/_drydock",
    "share/drydock/scenario.schema.json",
    "share/drydock/result.schema.json",
    "share/drydock/seccomp.json",
    "share/doc/drydock/docs/reference/cli.md",
    "include/drydock/scenarios/world_sim/testbed.hpp",
    "lib/systemd/system/drydock-agent.service",
    "lib/systemd/system/drydock-prober@.service",
    "lib*/**/libdrydock.a",
    "lib*/**/pkgconfig/drydock.pc",
)


class StepFailed(Exception):
    """A step failed that the later steps depend on."""


def step(report, name, command, folder, **variables):
    """Checks that the command succeeds, and returns its standard output."""
    done = subprocess.run(command, cwd=folder, env={**os.environ, **variables}, capture_output=True,
                          text=True, check=False)
    report.check(name, done.returncode == 0,
                 f"status {done.returncode}\n{done.stdout[-4000:]}{done.stderr[-4000:]}")
    if done.returncode != 0:
        raise StepFailed
    return done.stdout


def check_installation(report, kind, prefix, conf):
    missing = [pattern for pattern in INSTALLED if not any(prefix.glob(pattern))]
    report.check(f"{kind}: every file is in its place", not missing, str(missing))
    drydock = prefix / "bin" / "drydock"
    with tempfile.TemporaryDirectory() as empty:
        summary = step(report, f"{kind}: run --conf works in an empty directory",
                       [drydock, "run", "--conf", conf, "--seed", "1"], empty)
        report.check(f"{kind}: the summary ends with the verdict PASS",
                     any("PASS" in line for line in summary.splitlines()[-5:]), summary)
        step(report, f"{kind}: a shipped drill finds its disk profile",
             [drydock, "check", "incidents/cold-read-storm"], empty)


def check_library(report, prefix, folder):
    page = (prefix / "share/doc/drydock/docs/guide/library.md").read_text()
    examples = re.findall(r"^```cpp\n(.*?)^```", page, re.DOTALL | re.MULTILINE)
    examples.append(f"""TEST(Readers, AreLinked) {{
      EXPECT_EQ(load_cluster({{.conf = {{"{ROOT}/docs/examples/k8s/broker.yaml"}},
                              .pod_volume = "movable"}}).cells.size(), 1u); }}""")
    (folder / "my_test.cpp").write_text("\n".join(examples))
    command = re.search(r"^g\+\+ .*pkg-config.*", page, re.MULTILINE)[0]
    step(report, "the examples of docs/guide/library.md compile with the command on that page",
         ["sh", "-c", command], folder, PKG_CONFIG_PATH=str(next(prefix.rglob("drydock.pc")).parent))
    output = step(report, "the examples run", ["./my_test"], folder, RC_PARAMS="seed=1 max_success=5")
    report.check("the examples pass", "[  PASSED  ] 3 tests" in output, output)


def check_own_code(report, prefix, folder):
    docs = prefix / "share/doc/drydock/docs"
    found = {"PKG_CONFIG_PATH": str(next(prefix.rglob("drydock.pc")).parent)}
    page = (docs / "guide/own-code.md").read_text()
    examples = re.findall(r"^```cpp\n(.*?)^```", page, re.DOTALL | re.MULTILINE)
    (folder / "my_test.cpp").write_text("\n".join(examples))
    step(report, "the examples of docs/guide/own-code.md compile with the command on that page",
         ["sh", "-c", re.search(r"^g\+\+ .*", page, re.MULTILINE)[0]], folder, **found)
    output = step(report, "they run", ["./my_test"], folder, RC_PARAMS="seed=1")
    report.check("they pass", "[  PASSED  ] 4 tests" in output, output)
    step(report, "blocking code links through pkg-config",
         ["sh", "-c", 'g++ "$0" $(pkg-config --cflags --libs drydock-blocking sqlite3) && ./a.out FULL 10',
          docs / "examples/own-code/sqlite.cpp"], folder, **found)


def check_cmake(report, prefix, folder):
    examples = prefix / "share/doc/drydock/docs/examples/own-code"
    step(report, "CMake finds a package that was moved",
         ["cmake", "-GNinja", "-S", examples, "-B", "cmake", f"-DCMAKE_PREFIX_PATH={prefix}"], folder)
    step(report, "CMake builds the examples", ["cmake", "--build", "cmake", "-t", "wal", "sqlite"], folder)
    step(report, "an example from CMake passes", ["cmake/wal", "fixed", "20"], folder)


def check_package(report, package, unpacked):
    fields = step(report, "the package has a control file", ["dpkg-deb", "--field", package], ROOT)
    report.check("the package depends on the shared libraries of the program",
                 re.search(r"^Depends: .*libc6 .*libsqlite3-0", fields, re.MULTILINE), fields)
    report.check("it does not depend on Debian's older C++ runtime", "libstdc++" not in fields, fields)
    step(report, "the package unpacks", ["dpkg-deb", "-x", package, unpacked], ROOT)
    report.check("the package installs only below /usr",
                 [path.name for path in unpacked.iterdir()] == ["usr"])
    description = next(unpacked.rglob("drydock.pc")).read_text()
    report.check("its pkg-config file points to /usr", description.startswith("prefix=/usr\n"), description)


def unpack_archive(report, folder, target):
    """Unpacks the archive that tools/package has put into `folder`."""
    target.mkdir()
    archive, = folder.glob("drydock-*.tar.gz")
    step(report, "the archive unpacks", ["tar", "-xf", archive, "--strip-components=1"], target)


def check_archive(report, folder):
    prefix = folder / "archive"
    unpack_archive(report, folder, prefix)
    step(report, "it runs a drill", ["bin/drydock", "run", "power-loss", "--seed", "1"], prefix)


def install_and_use(report, build, folder):
    clone, prefix, unpacked = folder / "clone", folder / "prefix", folder / "unpacked"
    step(report, "the repository is cloned", ["git", "clone", "--depth=1", ROOT.as_uri(), clone], folder)
    # With this compiler, which tools/configure also uses, checkouts share their ccache entries.
    compiler = os.environ.get("CXX", "g++").removeprefix("ccache ")
    step(report, "meson setup works", ["meson", "setup", "build", f"--prefix={prefix}"], clone,
         CXX=f"env CCACHE_BASEDIR={shlex.quote(str(clone))} ccache {compiler}")
    plan = step(report, "ninja plans the build", ["ninja", "-C", "build", "-n"], clone)
    objects = re.findall(r"Compiling C\+\+ object (\S+)", plan)
    unwanted = [name for name in objects if name.startswith(("tests/", "tools/install/"))]
    report.check("installing compiles no test, and nothing a second time", objects and not unwanted,
                 "\n".join(unwanted))
    if unwanted:
        return
    commands = (clone / "build/compile_commands.json").read_text()
    report.check("warnings are not errors there", "-Werror" not in commands)
    if sizes.LONG:
        build = clone / "build"
        step(report, "meson install works", ["meson", "install", "-C", build], clone)
    else:
        step(report, "meson install works",
             ["meson", "install", "-C", build, "--no-rebuild", "--destdir", folder / "staged"], clone)
        (folder / "staged/usr/local").rename(prefix)
        for description in prefix.rglob("drydock*.pc"):
            description.write_text(description.read_text().replace("prefix=/usr/local", f"prefix={prefix}"))
    package = step(report, "tools/package works",
                   ["tools/package", "--plain", "--build", build, "--out", folder], ROOT).strip()
    check_archive(report, folder)
    check_package(report, package, unpacked)

    # The installed files must work without the clone.
    clone.rename(folder / "moved")
    conf = prefix / "share/doc/drydock/docs/examples/broker.conf"
    check_installation(report, "meson install", prefix, conf)
    check_installation(report, "Debian package", unpacked / "usr", conf)
    check_library(report, prefix, folder)
    check_own_code(report, prefix, folder)
    check_cmake(report, unpacked / "usr", folder)


def main():
    report = tap.Report()
    with tempfile.TemporaryDirectory() as folder, contextlib.suppress(StepFailed):
        install_and_use(report, Path(sys.argv[1]).resolve(), Path(folder))
    return report.finish()


if __name__ == "__main__":
    sys.exit(main())
