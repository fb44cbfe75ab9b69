"""Prints the C++ examples of a Markdown page as one source file."""

import re
import sys
from pathlib import Path

examples = re.findall(r"^```cpp\n(.*?)^```", Path(sys.argv[1]).read_text(), re.S | re.M)
if not examples:
    sys.exit(f"{sys.argv[1]} has no example")
print("\n".join(examples))
