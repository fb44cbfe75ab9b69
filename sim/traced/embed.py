"""Prints the C++ source that defines the functions of embedded.hpp.

python3 embed.py SHIM COMPILER...
"""

import re
import subprocess
import sys
from pathlib import Path

SOURCE = """\
#include "sim/traced/embedded.hpp"

std::string_view drydock::sim::traced::shim_library() {{ return {{"{shim}", {size}}}; }}

std::string drydock::sim::traced::call_name(std::int64_t number) {{
  const char* name = nullptr;
  switch (number) {{ {cases} }}
  return name != nullptr ? name : std::to_string(number);
}}"""


def source_of(shim: bytes, compiler: list[str]) -> str:
    macros = subprocess.check_output(
        [*compiler, "-E", "-dM", "-x", "c++", "-"], text=True, input="#include <sys/syscall.h>\n"
    )
    cases = (
        f'case {number}: name = "{name}"; break;\n'
        for name, number in sorted(re.findall(r"#define __NR_(\w+) (\d+)", macros))
    )
    return SOURCE.format(shim="".join(f"\\{byte:o}" for byte in shim), size=len(shim), cases="".join(cases))


if __name__ == "__main__":
    print(source_of(Path(sys.argv[1]).read_bytes(), sys.argv[2:]))
