"""Links a build's drydock again, so that it runs on a machine without the compiler's own libraries.

    python3 tools/install/link_static.py all|c++ BUILD_DIR OUTPUT

With "all", the program needs nothing of a machine but its kernel. With "c++", it loads the machine's C
libraries, and so it can use the machine's name services.

It prints one file of each system library that went into the program.
"""

import re
import shlex
import subprocess
import sys
import tempfile
from pathlib import Path

PROGRAM = "tools/cli/drydock"
PARTS = Path(__file__).resolve().with_name("static_parts.cpp")
# static_parts.cpp has the code of the first two. The others consist of headers.
HEADERS = ("fmt/format.h", "spdlog/spdlog.h", "CLI/CLI.hpp", "nlohmann/json.hpp", "xxhash.h")
# A shared one of these would load the machine's C++ runtime beside the program's.
CPP_LIBRARIES = ("yaml-cpp", "pugixml", "SQLiteCpp", "boost_context")
# The linker warns of each function that could load a library. static_parts.cpp restricts the name
# services, and the program uses no extension of SQLite and no module of FUSE.
EXPECTED_WARNING = re.compile(r"in function|in statically linked applications requires")


def output_of(command: list[str], build: Path) -> str:
    done = subprocess.run(command, cwd=build, capture_output=True, text=True, check=False)
    for line in done.stderr.splitlines():
        if done.returncode != 0 or not EXPECTED_WARNING.search(line):
            print(line, file=sys.stderr)
    if done.returncode != 0:
        sys.exit("link_static.py: the static program cannot be built; the reason is above")
    return done.stdout


def static_form(word: str, everything: bool) -> list[str]:
    """Returns what replaces a word of the dynamic program's link command."""
    if not (match := re.fullmatch(r"/.*/lib([^/]+)\.so[.\d]*|-l(.+)", word)):
        return [] if word.startswith("-Wl,-rpath") else [word]
    name = match[1] or match[2]
    if name in ("fmt", "spdlog"):
        return []
    if name in CPP_LIBRARIES:
        return [f"-l:lib{name}.a"]
    return [f"-l{name}" if everything else word]


def main(everything: bool, build: Path, output: Path) -> None:
    words = shlex.split(output_of(["ninja", "-t", "commands", "-s", PROGRAM], build))
    at = words.index("-o")
    compiler, inputs = words[:at], words[at + 2 :]
    # Both programs have the same code. With the same id, one can be a shard of the other.
    build_id = re.findall(r"Build ID: (\w+)", output_of(["readelf", "--notes", PROGRAM], build))
    with tempfile.TemporaryDirectory() as folder:
        parts = f"{folder}/parts.o"
        output_of(
            [
                *compiler,
                "-std=c++23",
                "-O2",
                "-w",
                "-DFMT_HEADER_ONLY",
                "-DSPDLOG_FMT_EXTERNAL",
                f"-DDRYDOCK_STATIC_LIBC={everything:d}",
                "-fkeep-inline-functions",
                "-ffunction-sections",
                "-c",
                str(PARTS),
                "-o",
                parts,
            ],
            build,
        )
        read = output_of(
            [
                *compiler,
                "-o",
                str(output),
                *(["-static-pie"] if everything else ["-static-libstdc++", "-static-libgcc"]),
                "-Wl,--gc-sections,--trace",
                parts,
                *(new for word in inputs for new in static_form(word, everything)),
                *(f"-Wl,--build-id=0x{each}" for each in build_id),
            ],
            build,
        )
    # The licence of GCC's runtime asks for no notice in a program that contains it.
    archives = (Path(line) for line in read.splitlines() if re.fullmatch(r"/.*\.a", line))
    libraries = {path.resolve() for path in archives if not re.match(r"lib(stdc\+\+|gcc|atomic)", path.name)}
    print(*sorted(libraries), *(f"/usr/include/{name}" for name in HEADERS), sep="\n")


if __name__ == "__main__":
    main(sys.argv[1] == "all", Path(sys.argv[2]), Path(sys.argv[3]).resolve())
