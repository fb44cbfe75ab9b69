"""Renders scenarios/schema.json as Markdown, with one table of keys for each kind of object."""

import re
from collections.abc import Iterable, Iterator
from typing import Any

Schema = dict[str, Any]

INTRODUCTION = """# Scenario keys

Required keys are bold. `NAME` is a name that you choose, and `N` a position in a list.
[Scenarios](scenarios.md) has the units and the rules that concern several keys.
"""
# A longer enumeration has a page of its own.
MOST_CHOICES = 30


def table(head: Iterable[str], rows: Iterable[Iterable[object]]) -> str:
    first, *rest = ("| " + " | ".join(str(cell).replace("|", "\\|") for cell in row) + " |\n"
                    for row in (head, *rows))
    return first + "|---" * (first.count("|") - 1) + "|\n" + "".join(rest)


class KeyTables:
    """Collects the rows of each object. An object of `$defs` gets one table under its own name."""

    def __init__(self, schema: Schema) -> None:
        self.definitions: Schema = schema["$defs"]
        self.rows: dict[str, dict[str, tuple[str, str, str]]] = {}
        self.add(schema, "", optional=False)

    def add(self, node: Schema, path: str, optional: bool) -> None:
        rows = self.rows.setdefault(path, {})
        for key, member in node["properties"].items():
            place = f"{path}/{key}".lstrip("/")
            if "description" not in member:
                raise ValueError(f"scenarios/schema.json: {place}: add a description")
            bold = "**" if key in node.get("required", ()) and not optional else ""
            meaning = re.sub(r"docs/reference/([\w-]+)\.md", r"[\1](\1.md)", member["description"])
            rows[key] = (f"{bold}`{key}`{bold}", self.value(member, place), meaning)

    def value(self, node: Schema, path: str) -> str:
        return ", ".join(dict.fromkeys(self.forms(node, path)))

    def forms(self, node: Schema, path: str, optional: bool = False) -> Iterator[str]:
        """Yields the forms that a value can have, and adds the tables of the objects among them."""
        choices = node.get("enum", [node["const"]] if "const" in node else [])
        if "$ref" in node:
            name = node["$ref"].rpartition("/")[2]
            is_unit = name in ("duration", "size", "rate", "bytes_rate", "share", "name", "condition")
            yield from [name] if is_unit else self.forms(self.definitions[name], name)
        elif choices:
            yield from ["name"] if len(choices) > MOST_CHOICES else (f"`{each}`".lower() for each in choices)
        elif node.get("properties"):
            self.add(node, path, optional)
            yield f"[object](#{path.replace('/', '').lower()})"
        elif "anyOf" in node or "oneOf" in node:
            for form in node.get("anyOf") or node["oneOf"]:
                yield from self.forms(form, path, "oneOf" in node)
        elif "items" in node:
            yield "list of " + self.value(node["items"], f"{path}/N")
        elif isinstance(node.get("additionalProperties"), dict):
            yield "map to " + self.value(node["additionalProperties"], f"{path}/NAME")
        elif "maximum" in node:
            yield f"{node['minimum']:,} to {node['maximum']:,}"
        elif node.get("pattern", "").endswith("%$"):
            yield "share"
        else:
            yield from node["type"] if isinstance(node["type"], list) else [node["type"]]


def keys_page(schema: Schema) -> str:
    return INTRODUCTION + "".join(
        f"\n## {path or 'Top level'}\n\n" + table(("key", "value", "meaning"), rows.values())
        for path, rows in KeyTables(schema).rows.items())
