"""The shipped seccomp profile is enough for the tracer, without any capability. Prints TAP.

    DRYDOCK=build/tools/cli/drydock python3 tests/install/seccomp_profile.py [PART...]

The test loads the profile with libseccomp, as a container runtime does. It starts no container.
"""

import ctypes
import errno
import json
import os
import re
import struct
import sys
from pathlib import Path

sys.path[:0] = [str(Path(__file__).resolve().parents[1] / name) for name in ("drills", "linux_traced")]
import jars  # noqa: E402
from command_test import ROOT, main  # noqa: E402

PROFILE = json.loads((ROOT / "tools/install/seccomp.json").read_text())
ALLOWED = {name for rule in PROFILE["syscalls"] for name in rule["names"]}
# These values are from <seccomp.h> and <linux/capability.h>.
ACTIONS = {"SCMP_ACT_ALLOW": 0x7FFF0000, "SCMP_ACT_ERRNO": 0x50000}
OPERATORS = {"SCMP_CMP_EQ": 4, "SCMP_CMP_MASKED_EQ": 7}
CAPABILITY_VERSION_3 = 0x20080522
LIBC = ctypes.CDLL(None)
SECCOMP = ctypes.CDLL("libseccomp.so.2")
SECCOMP.seccomp_init.restype = ctypes.c_void_p


def require(result, what):
    if result != 0:
        raise OSError(f"{what} failed with {result}")


def confinement(without=None):
    """Returns a function that confines a child process. The profile lacks the call `without`."""
    default = ACTIONS[PROFILE["defaultAction"]] | PROFILE["defaultErrnoRet"]
    context = ctypes.c_void_p(SECCOMP.seccomp_init(default))
    for rule in PROFILE["syscalls"]:
        conditions = [
            struct.pack("IIQQ", each["index"], OPERATORS[each["op"]], each["value"], each.get("valueTwo", 0))
            for each in rule.get("args", [])
        ]
        for name in sorted(set(rule["names"]) - {without}):
            number = SECCOMP.seccomp_syscall_resolve_name(name.encode())
            added = SECCOMP.seccomp_rule_add_array(
                context, ACTIONS[rule["action"]], number, len(conditions), b"".join(conditions)
            )
            require(added, f"adding the rule for {name}")

    def confine():
        # libseccomp also sets no_new_privs, so root does not regain its capabilities at execve.
        require(SECCOMP.seccomp_load(context), "seccomp_load")
        header = ctypes.create_string_buffer(struct.pack("Ii", CAPABILITY_VERSION_3, 0))
        require(LIBC.capset(header, bytes(24)), "capset")

    return confine


def rules(session):
    """The profile's refusal wins over the tracer's answer, so it must allow the simulated calls too."""
    sources = "".join(file.read_text() for file in (ROOT / "sim/traced").rglob("*.[ch]pp"))
    refused = set(re.findall(r"\bSYS_([a-z]\w+)", sources)) - ALLOWED
    session.check(
        "of the tracer's calls, it refuses only those that Docker refuses too",
        refused == {"clone3", "get_mempolicy", "io_uring_setup"},
        str(refused),
    )
    session.check("they get ENOSYS, as from the tracer's filter", PROFILE["defaultErrnoRet"] == errno.ENOSYS)
    status = session.command("cat", "/proc/self/status", preexec_fn=confinement()).stdout
    session.check(
        "a confined program has a filter and no capability",
        "Seccomp:\t2\n" in status and f"CapPrm:\t{0:016}\n" in status,
        status,
    )


def drill(session):
    # With an empty cache, Maven and javac run under the profile too.
    environment = os.environ | {"XDG_CACHE_HOME": str(session.folder / "cache")}
    job = [jars.drill(session, jars.POWER_LOSS, conf={"a": {"flushDiskType": "SYNC_FLUSH"}}), "-j", 1]
    (confined,) = jars.run(session, "the jars pass", job, 0, env=environment, preexec_fn=confinement())
    session.check("they acknowledge messages", confined["loss"]["acked"] > 0)
    (free,) = jars.run(session, "they also pass without the profile", job, 0, env=environment)
    session.check("the profile does not change the run", confined["fingerprint"] == free["fingerprint"])
    done = session.expect(
        "without the rule for personality, the run is inconclusive",
        ["run", *job, *jars.WORLD, "--seed", 1],
        4,
        env=environment,
        preexec_fn=confinement(without="personality"),
    )
    text = " ".join((done.stdout + done.stderr).split())
    session.check("it names the call", "personality is refused" in text, text)
    session.check("it names the remedy", "seccomp.json" in text and "--security-opt" in text, text)


if __name__ == "__main__":
    sys.exit(main(rules, drill))
