"""Every header compiles alone: it includes what it uses, whatever came before it.

The gate checks the headers that have no source file of their own, with the common standard headers
precompiled, so it finds missing includes of the project. `tools/test --long` checks every header
without that help.
"""

import concurrent.futures
import functools
import os
import subprocess
import sys
import tempfile
from pathlib import Path

import guard
import sizes
from guard import Plant, Violation

RULES = {"header-alone": "every header outside tests compiles alone"}


_STANDARD = ("algorithm", "array", "chrono", "coroutine", "deque", "expected", "functional", "map", "memory",
             "optional", "set", "span", "string", "variant", "vector")
_COMPILER = ("g++", "-std=c++23")


def _precompile(work):
    """Returns the flags that include the standard headers, precompiled."""
    header = work / "standard.hpp"
    header.write_text("".join(f"#include <{name}>\n" for name in _STANDARD))
    subprocess.run([*_COMPILER, str(header), "-o", f"{header}.gch"], check=True)
    return ("-include", str(header))


def _compile(root, flags, path):
    return subprocess.run([*_COMPILER, *flags, "-I", str(root), "-fsyntax-only", "-x", "c++", "-"],
                          input=f'#include "{path}"\n', capture_output=True, text=True, errors="replace")


def check(root, thorough=True):
    headers = [path for path in guard.cpp_sources(root)
               if path.endswith(".hpp") and not path.startswith("tests/")
               and (thorough or not (root / path).with_suffix(".cpp").exists())]
    found = []
    with tempfile.TemporaryDirectory(prefix="drydock-guard-") as work, \
            concurrent.futures.ThreadPoolExecutor(os.cpu_count() or 1) as pool:
        flags = () if thorough else _precompile(Path(work))
        for path, done in zip(headers, pool.map(lambda path: _compile(root, flags, path), headers)):
            if done.returncode != 0:
                first = next((line for line in done.stderr.splitlines() if "error" in line),
                             done.stderr.strip())
                found.append(Violation(path, 1, "header-alone",
                                       f"include what it uses: {first.replace(str(root) + '/', '')}"))
    return found


SELF_TESTS = (
    Plant("a header that lives by its includer", "header-alone",
          {"engine/types/a.hpp": "#pragma once\ninline std::size_t f() { return 1; }\n"}),
    Plant("a header that names a type of its neighbour", "header-alone",
          {"engine/types/a.hpp": "#pragma once\nstruct A {};\n",
           "engine/types/b.hpp": "#pragma once\nstruct B { A a; };\n"}),
    Plant("headers that include what they use", None,
          {"engine/types/a.hpp": "#pragma once\n#include <cstddef>\ninline std::size_t f() { return 1; }\n",
           "engine/types/b.hpp": '#pragma once\n#include "engine/types/a.hpp"\n'
                                 "inline std::size_t g() { return f(); }\n"}),
)


if __name__ == "__main__":
    sys.exit(guard.run(RULES, functools.partial(check, thorough=sizes.LONG), SELF_TESTS, self_test_check=check))
