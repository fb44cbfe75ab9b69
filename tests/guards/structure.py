"""Keeps the drill runner open to new HA modes and worlds."""

import re
import sys

import cpp_text
import guard
from guard import Plant, Violation

METHODS_MAX = 30

RULES = {
    "large-class": f"no class in scenarios has more than {METHODS_MAX} methods",
    "mode-in-generic-code": "the loader, the runner and the worlds name no HA mode",
}

_GENERIC = ("scenarios/src/", "faults/schedule/", "faults/on_sim/", "faults/on_linux/")
_MODES = "scenarios/src/ha/"
# These paths below scenarios/src may name some modes.
_MAY_NAME = {
    # They read or write the files of RocketMQ and Kubernetes, or start real programs.
    "readers/": ("controller", "dledger", "k8s"),
    "spec/grouping.cpp": ("controller", "dledger"),
    "spec/controller_file.": ("controller",),
    "rocketmq/": ("controller", "dledger"),
    "world_linux/": ("controller", "dledger"),
    "world_hosts/": ("fenced",),
    # These still test a key of broker.conf where they should ask the mode. Add no file here.
    "cluster/elected_deployment.cpp": ("dledger",),
    "drill/aged_store.cpp": ("dledger",),
    "drill/cells.cpp": ("controller", "dledger"),
    "drill/promises.cpp": ("dledger",),
    "run/result.cpp": ("controller", "dledger"),
}
# A controller is also a kind of process, like a name server.
_PROCESS_NAMES = {"controller", "controllers", "ControllerFile", "ControllerConfiguration", "run_controller",
                  "take_controller_file", "add_controller_settings"}
# The library's Drill has had these members since before modes were plug-ins, so they stay.
_RELEASED_DATA = "scenarios/src/drill/drill.hpp"
_RELEASED_NAMES = {"fence_programs", "FenceProgramSpec"}
_CLASS = re.compile(r"\b(?<!enum )(?:class|struct)\s+(\w+)[^;{()]*\{")
_NESTED = re.compile(r"\([^(){}]*\)|\{[^(){}]*\}|<[^<>(){};]*>")


def _members(code, begin):
    """Returns the body of the class that opens before `begin`, with "@" for each parameter list."""
    depth, end = 1, begin
    while depth > 0 and end < len(code):
        depth += {"{": 1, "}": -1}.get(code[end], 0)
        end += 1
    body, count = code[begin:end - 1], 1
    while count:
        body, count = _NESTED.subn(lambda found: {"(": "@", "{": ";", "<": ""}[found[0][0]], body)
    return body


def _methods(body):
    return sum(1 for member in body.split(";") if re.match(r"(?:[^=@]*|.*\boperator\W+)@", member, re.S))


def _mode_names(root, path):
    """Returns a pattern for the identifiers that name a mode of modes.txt which this file must not know."""
    allowed = {mode for start, modes in _MAY_NAME.items() if path.startswith("scenarios/src/" + start)
               for mode in modes}
    stems = [mode.removesuffix("ed").replace("_", "_?")
             for mode in guard.read(root, _MODES + "modes.txt").split() if mode not in allowed]
    return re.compile(rf"\b\w*(?:{'|'.join(stems)})\w*", re.IGNORECASE)


def check(root):
    found = []
    for path in guard.cpp_sources(root):
        if not path.startswith(_GENERIC):
            continue
        code = "\n".join(cpp_text.CppText(guard.read(root, path)).code_lines)
        for match in _CLASS.finditer(code):
            count = _methods(_members(code, match.end()))
            if count > METHODS_MAX:
                found.append(Violation(path, code.count("\n", 0, match.start()), "large-class",
                                       f"{match[1]} has {count} methods; split it by job"))
        if path.startswith(_MODES) or path == _RELEASED_DATA:
            continue
        found += [Violation(path, code.count("\n", 0, match.start()), "mode-in-generic-code",
                            f"{match[0]}: move this behind HaMode, ClusterRules or Deployment")
                  for match in _mode_names(root, path).finditer(code)
                  if match[0] not in _RELEASED_NAMES | _PROCESS_NAMES]
    return found


_LIST = {_MODES + "modes.txt": "classic\nfenced\ncontroller\nnew_one\n"}


def _class(declared, defined=0, extra=""):
    members = [f"int a{i}(int x = f(1)) const;" for i in range(declared)]
    members += [f"void b{i}() {{ if (g()) {{ h(); }} }}" for i in range(defined)]
    text = "class A : public B {\n" + "\n".join(members) + extra + "\n};\n"
    return {**_LIST, "scenarios/src/run/a.hpp": text}


SELF_TESTS = (
    Plant("a class with too many declarations", "large-class", _class(METHODS_MAX + 1)),
    Plant("a class with too many inline methods", "large-class", _class(1, METHODS_MAX)),
    Plant("a class at the limit, with data members", None,
          _class(METHODS_MAX, extra="std::function<void(int)> c; Duration d = Duration::s(1);")),
    *(Plant(f"a runner that names {name}", "mode-in-generic-code",
            {**_LIST, "scenarios/src/run/a.cpp": f"bool f() {{ return broker.{name}; }}\n"})
      for name in ("fencing", "controller_mode", "isNewOne")),
    Plant("a mode that names itself, and a comment", None,
          {**_LIST, "scenarios/src/ha/fenced/a.cpp": "bool f() { return broker.fencing; }\n",
           "scenarios/src/run/a.cpp": "// A fenced broker.\nint f();\n"}),
)

if __name__ == "__main__":
    sys.exit(guard.run(RULES, check, SELF_TESTS))
