"""The generated pages are current, and the examples of the manual work. Prints TAP.

    DRYDOCK=build/tools/cli/drydock python3 tests/drills/manual.py [PART ...]
"""

import json
import re
import sys

from command_test import DRYDOCK, ROOT, main
from manual_examples import blocks, is_excerpt, shows

sys.path.insert(0, str(ROOT / "tools"))
import write_reference  # noqa: E402


def generated(session):
    for path, text in write_reference.generated_pages(DRYDOCK).items():
        session.check(f"{path.name} is current", path.exists() and path.read_text(encoding="utf-8") == text,
                      "run tools/write_reference.py")


def events(session):
    sections = re.search(r"(?ms)^events\n(.*?)^quantities", session.run("list").stdout)[1]
    names = re.findall(r"(?m)^  (\S+)", sections)
    explained = re.findall(r"(?m)^\| `(\S+)` \| [A-Z].*\. \|$", session.run("list", "events").stdout)
    session.check("every event, crash point and buggify site has a meaning",
                  "store.flushed" in names and explained == names, str(set(names) ^ set(explained)))


def drills(session):
    page = "docs/guide/writing-a-drill.md"
    outputs = []
    for text in blocks(page, "json"):
        (session.folder / "drill.json").write_text(text)
        outputs.append(session.expect(json.loads(text)["title"], ["run", "drill.json"], 0).stdout)
    session.check("the guide shows the first drill's output", shows(page, outputs[0]), outputs[0])
    folder = ROOT / "docs/examples/application"
    examples = [(folder / name).read_text() for name in ("programs.json", "drill.json")]
    shown = blocks("docs/guide/application.md", "json")
    session.check("the guide shows the application's files", shown == examples)
    (shown,) = blocks("docs/guide/other-servers.md", "json")
    example = (ROOT / "docs/examples/servers/redis/drill.json").read_text()
    session.check("the guide shows the drill of Redis", example.endswith(shown))


def fragments(session):
    for name in ("aged-stores", "fencing", "kubernetes", "shared-storage"):
        text = blocks(f"docs/reference/{name}.md", "json")[0]
        (session.folder / "drill.json").write_text("{" + text + "}")
        session.expect(f"the example of {name}.md is a valid drill", ["check", "drill.json"], 0)


def excerpts(session):
    output = "a 1\nb 2\nc 3\n"
    session.check("an excerpt may omit lines", is_excerpt("a 1\n...\nc 3\n", output))
    for wrong in ("a 1\nc 3\n", "c 3\n...\na 1\n", "a 2\n", "1\n", "...\n"):
        session.check(f"{wrong!r} is no excerpt", not is_excerpt(wrong, output))


if __name__ == "__main__":
    sys.exit(main(generated, events, drills, fragments, excerpts))
