"""Bundles the page's script and style sheet, and writes the page as a C++ source.

    python3 reports/html/bundle.py ESBUILD OUTPUT.cpp NOTICES.txt

D3 comes from Debian's packages, or else from the directory NODE_PATH. The licence of each bundled
package goes into the page and into NOTICES.txt.
"""

import base64
import hashlib
import html
import json
import os
import re
import subprocess
import sys
import tempfile
from pathlib import Path

HERE = Path(__file__).resolve().parent
DEBIAN_MODULES = Path("/usr/share/nodejs")
MODULES = (DEBIAN_MODULES if (DEBIAN_MODULES / "d3-axis").is_dir()
           else Path(os.environ.get("NODE_PATH", DEBIAN_MODULES)))
# Debian ships this module as a part of another one.
PACKAGE_OF_MODULE = {"internmap": "d3-array"}

# The policy lets only this script and this style sheet run, and forbids every request.
BEFORE_DATA = """\
<!DOCTYPE html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta http-equiv="Content-Security-Policy" content="default-src 'none'; img-src data:; \
script-src '{script_hash}'; style-src '{style_hash}'">
<meta name="viewport" content="width=device-width, initial-scale=1">
<link rel="icon" href="data:,">
<title>Drydock</title>
<style>{style}</style>
</head>
<body>
<main><noscript>This page needs JavaScript. Drydock prints the same summary as text.</noscript></main>
<footer><details><summary>The charts use D3. Show its licences</summary>
<pre>{notices}</pre></details></footer>
<script type="application/json" id="data">"""
AFTER_DATA = """\
</script>
<script>{script}</script>
</body>
</html>
"""
SOURCE = """\
// Written by reports/html/bundle.py.
#include "reports/html/page_template.hpp"

std::string_view drydock::reports::page_before_data() {{ return {before}; }}
std::string_view drydock::reports::page_after_data() {{ return {after}; }}
"""


def bundle(esbuild: str, entry: str) -> tuple[str, list[str]]:
    """Returns the bundled text, and the files that went into it."""
    with tempfile.TemporaryDirectory() as folder:
        output, meta = Path(folder) / "bundle", Path(folder) / "meta.json"
        done = subprocess.run([esbuild, entry, "--bundle", "--minify", "--target=es2020",
                               "--log-level=warning", f"--outfile={output}", f"--metafile={meta}"],
                              cwd=HERE, env={**os.environ, "NODE_PATH": str(MODULES)}, check=False)
        if done.returncode != 0:
            sys.exit(f"bundle.py: cannot bundle {entry}; if D3 is missing, run tools/quickstart")
        return output.read_text().strip(), list(json.loads(meta.read_text())["inputs"])


def licence_of(file: str) -> "tuple[str, Path] | None":
    """Returns the package that a bundled file belongs to, and its licence; None for our own files."""
    if match := re.fullmatch(r"(.*node_modules/([^/]+))/.*", file):
        return match[2], HERE / match[1] / "LICENSE"
    if match := re.search(r"share/nodejs/([^/]+)/", file):
        name = PACKAGE_OF_MODULE.get(match[1], match[1])
        return name, Path(f"/usr/share/doc/node-{name}/copyright")
    return None


def notices_of(files: list[str]) -> str:
    licences = dict(filter(None, map(licence_of, files)))
    return "\n".join(f"== {name} ==\n" + licences[name].read_text("utf-8") for name in sorted(licences))


def policy_hash(text: str) -> str:
    return "sha256-" + base64.b64encode(hashlib.sha256(text.encode()).digest()).decode()


def literal(text: str) -> str:
    return f'{{R"embedded({text})embedded", {len(text.encode())}}}'


def main(esbuild: str, output: str, notices_file: str) -> None:
    script, files = bundle(esbuild, "main.ts")
    style, _ = bundle(esbuild, "page.css")
    notices = notices_of(files)
    before = BEFORE_DATA.format(script_hash=policy_hash(script), style_hash=policy_hash(style),
                                style=style, notices=html.escape(notices))
    after = AFTER_DATA.format(script=script)
    Path(output).write_text(SOURCE.format(before=literal(before), after=literal(after)), "utf-8")
    Path(notices_file).write_text(notices, "utf-8")


if __name__ == "__main__":
    main(*sys.argv[1:])
