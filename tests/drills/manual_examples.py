"""Reads the examples in the manual's code blocks, so that no test depends on the text around them."""

import re
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]


def blocks(page, language=""):
    found = re.findall(r"(?ms)^```(\S*)\n(.*?)^```$", (ROOT / page).read_text(encoding="utf-8"))
    return [text for kind, text in found if kind == language]


def is_excerpt(block, output):
    """Returns whether the output has the block's lines in order. A line `...` stands for any lines."""
    parts = [re.escape(part) for part in re.split(r"(?m)^\.\.\.\n", block) if part]
    return bool(parts) and re.search("(?m)^" + r"(?:.*\n)*?".join(parts), output) is not None


def shows(page, output):
    return any(is_excerpt(block, output) for block in blocks(page))
