"""Writes the C++ definition of ha_modes(): python3 write_registry.py OUTPUT NAME...

Each NAME is a folder that defines the function NAME_mode().
"""

import sys
from pathlib import Path


def registry(names: list[str]) -> str:
    declarations = "".join(f"const HaMode& {name}_mode();\n" for name in names)
    entries = ", ".join(f"&{name}_mode()" for name in names)
    return f"""#include <array>
#include <span>

namespace drydock::scenarios {{
class HaMode;
{declarations}
std::span<const HaMode* const> ha_modes() {{
  static const std::array<const HaMode*, {len(names)}> modes = {{{entries}}};
  return modes;
}}
}}  // namespace drydock::scenarios
"""


if __name__ == "__main__":
    Path(sys.argv[1]).write_text(registry(sys.argv[2:]))
