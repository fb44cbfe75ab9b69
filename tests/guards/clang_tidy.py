"""Runs clang-tidy on every C and C++ file that is not in released_files.txt.

    python3 tests/guards/clang_tidy.py            all new files, then the planted violations; prints TAP
    python3 tests/guards/clang_tidy.py FILE...    only these files; prints the findings

DRYDOCK_LONG=1 adds the static analyzer. A translation unit without findings is remembered in the user's
cache, and is skipped until a file that it includes, the settings or clang change.
"""

import concurrent.futures
import hashlib
import os
import subprocess
import sys
import tempfile
from pathlib import Path

import guard
import linters
import released_files
import sizes
from guard import Plant

RULES = {"clang-tidy": "new C++ files pass clang-tidy 22"}

_SETTINGS = linters.SETTINGS / "clang-tidy.yaml"
# The build is a unity build, so compile_commands.json has no flags for a single file.
_MACROS = ("DRYDOCK_SOURCE_ROOT", "DRYDOCK_EXAMPLES", "DRYDOCK_SUBJECT")
_FLAGS = ("-w", "-I.", "-Itools/library", "-DSPDLOG_COMPILED_LIB", "-DSPDLOG_FMT_EXTERNAL",
          *(f'-D{name}="text"' for name in _MACROS))
# The shallow mode follows calls only into small functions.
_ANALYZER = ("--checks=clang-analyzer-core.*,clang-analyzer-cplusplus.*,clang-analyzer-unix.Malloc,"
             "performance-unnecessary-value-param",  # It takes longer than all the gate's checks together.
             *(f"--extra-arg={word}" for word in ("-Xclang", "-analyzer-config", "-Xclang", "mode=shallow")))
_COMPILE_ERROR = "[clang-diagnostic-error]"


def _clean_mark(root, text, flags):
    """Returns the file whose existence says that this translation unit has no findings."""
    digest = hashlib.sha256(repr((sizes.LONG, text)).encode())
    for settings in (_SETTINGS, Path(__file__)):
        digest.update(settings.read_bytes())
    for arguments in (["--version"], [*flags, "-E", "-frewrite-includes", "-"]):
        digest.update(subprocess.run(["clang++-22", *arguments], cwd=root, input=text.encode(),
                                     capture_output=True, check=False).stdout)
    return linters.CACHE / "clang-tidy" / digest.hexdigest()


def _lint_together(root, paths):
    """Lints the files as one translation unit, because the headers that they share take most of the time.

    Files that do not compile together, such as two programs, are linted by folder, and then one by one.
    """
    text = "".join(f'#include "{path}"\n' for path in paths)
    flags = (*_FLAGS, *(("-xc",) if paths[0].endswith(".c") else ("-xc++", "-std=c++23")))
    mark = _clean_mark(root, text, flags)
    if mark.exists():
        return []
    # The analyzer follows paths through included .cpp files only if the main file has this name.
    with tempfile.NamedTemporaryFile("w", prefix="UnifiedSource-", suffix=".cpp") as unit:
        unit.write(text)
        unit.flush()
        found = linters.run(root, "clang-tidy",
                            ["clang-tidy-22", "--quiet", f"--config-file={_SETTINGS}",
                             *sizes.size((), _ANALYZER), unit.name, "--", *flags], paths)
    errors = [finding for finding in found if _COMPILE_ERROR in finding.message]
    if len(paths) > 1 and errors:
        print(f"# linting in smaller units, which is slower: {errors[0]}", file=sys.stderr)
        parts = linters.grouped(paths, os.path.dirname)
        if len(parts) == 1:
            parts = [[path] for path in paths]
        return [finding for part in parts for finding in _lint_together(root, part)]
    found = errors or [each for each in found if each.path in paths and not each.message.startswith("note:")]
    if not found:
        mark.parent.mkdir(parents=True, exist_ok=True)
        mark.touch()
    return found


def _translation_unit(path):
    if path == "tests/drills/catch.hpp":  # Catch2's macros clash with GoogleTest's.
        return path
    if path.startswith("docs/"):  # Each example is a program.
        return path
    if path.endswith((".c", "/shim.cpp", "linux_traced/driver.cpp", "linux_traced/services.cpp")):
        return path  # It is compiled by itself.
    if "linux_traced/stores/" in path:
        return path
    if path.startswith("sim/traced/"):  # Its two variants define the same function.
        return "engine" if path.endswith("/unavailable.cpp") else "traced"
    if "/library/" in path or "/linux_traced/" in path:
        return "library"  # Its public names would clash with those of other tools and tests.
    top = path.split("/")[0]
    return "engine" if top in ("sim", "faults") else top


def lint(root, paths):
    """Returns the findings in those of `paths` that are C or C++ and not released."""
    sources = set(guard.cpp_sources(root, guard.WITH_EXAMPLES))
    sources |= {path for path in paths if path.endswith(".c")}
    new = sorted(set(paths) & sources - set(released_files.read(root)))
    units = sorted(linters.grouped(new, _translation_unit), key=len, reverse=True)
    with concurrent.futures.ThreadPoolExecutor(os.cpu_count() or 1) as pool:
        return [each for found in pool.map(lambda unit: _lint_together(root, unit), units) for each in found]


def check(root):
    return lint(root, guard.project_files(root))


_BAD_CPP = "inline double half(int n) { return 1.0 * (n / 2); }\n"
_MAIN = "int main() { return 0; }\n"
_HALF = '#include "sim/old.hpp"\ndouble half(Number n) { return 1.0 * (n / 2); }\n'

SELF_TESTS = (
    Plant("an integer division in a test", "clang-tidy", {"tests/unit/a.cpp": _BAD_CPP}),
    Plant("a finding in C", "clang-tidy", {"tests/a.c": _BAD_CPP}),
    Plant("C that is not C++", None, {"tests/a.c": "char* f(void* new) { return new; }\n"}),
    Plant("a finding in a header that nothing includes", "clang-tidy", {"sim/a.hpp": _BAD_CPP}),
    Plant("a finding in one of two programs", "clang-tidy",
          {"tools/a.cpp": _MAIN, "tools/b.cpp": _BAD_CPP + _MAIN}),
    Plant("a finding in one of two folders that both define main", "clang-tidy",
          {"tools/a/a.cpp": _MAIN, "tools/b/b.cpp": _BAD_CPP + _MAIN}),
    Plant("C++ that does not compile", "clang-tidy", {"sim/a.cpp": '#include "missing.hpp"\n'}),
    Plant("two programs in two folders", None, {"tools/a/a.cpp": _MAIN, "tools/b/b.cpp": _MAIN}),
    Plant("two programs in one folder", None, {"tools/a.cpp": _MAIN, "tools/b.cpp": _MAIN}),
    Plant("a use after a move", "clang-tidy", {"sim/a.cpp": """#include <utility>
        struct A { A(A&&) noexcept; int size(); };
        int f(A a) { A b = std::move(a); return a.size(); }"""}),
    Plant("an optional that may be empty", "clang-tidy",
          {"sim/a.cpp": "#include <optional>\nint f(std::optional<int> a) { return *a; }\n"}),
    Plant("a new file that uses a released file with a finding", None, {
        released_files.LIST: "sim/old.hpp\n", "sim/new.cpp": _HALF,
        "sim/old.hpp": _BAD_CPP + "using Number = double;\n"}),
    Plant("the same new file after its header has changed", "clang-tidy", {
        released_files.LIST: "sim/old.hpp\n", "sim/new.cpp": _HALF, "sim/old.hpp": "using Number = int;\n"}),
    *sizes.size((), (
        Plant("a null dereference", "clang-tidy", {"sim/a.cpp": "int f(int* a) { return a ? 0 : *a; }\n"}),
        Plant("a use after free", "clang-tidy", {"sim/a.cpp": "int f(int* a) { delete a; return *a; }\n"}))),
)

if __name__ == "__main__":
    os.environ.setdefault("GLIBC_TUNABLES", "glibc.malloc.hugetlb=1")  # Saves most page faults.
    sys.exit(linters.main(RULES, check, SELF_TESTS, lint))
