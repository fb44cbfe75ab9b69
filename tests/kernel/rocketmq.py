"""Puts this machine's Java and a RocketMQ release into a guest.

The release is the one in $ROCKETMQ_HOME. By default it is the jars of the interop tests. Those come without
scripts, so a substitute for mqbroker is added. Like the original, it passes no signal on to the JVM.
"""

import os
import stat
from pathlib import Path

from initramfs import Initramfs, installed
from kernel import InfrastructureError

_MQBROKER = """#!/bin/sh
export ROCKETMQ_HOME={home}
java $JAVA_OPT_EXT -cp '{home}/lib/*' org.apache.rocketmq.broker.BrokerStartup "$@"
exit
"""


def _add_tree(initramfs: Initramfs, folder: Path, target: str) -> None:
    for file in filter(Path.is_file, folder.rglob("*")):
        initramfs.add(f"{target}/{file.relative_to(folder)}", file.read_bytes())


def add_files(initramfs: Initramfs, build: Path, home: str) -> None:
    java = installed("java").resolve().parents[1]
    for part in ("bin", "conf", "lib"):
        _add_tree(initramfs, java / part, str(java / part))
    for program in ("bin/java", "lib/server/libjvm.so"):
        initramfs.add_program(java / program)  # This adds the system's libraries.
    links = {"/bin/java": f"{java}/bin/java", "/bin/javac": f"{java}/bin/javac", "/usr/bin/env": "/bin/env"}
    for link, target in links.items():
        initramfs.add(link, target.encode(), stat.S_IFLNK | 0o777)
    if release := os.environ.get("ROCKETMQ_HOME"):
        _add_tree(initramfs, Path(release), home)
        return
    name = "tests/interop/driver.classpath"
    if not (build / name).is_file():
        raise InfrastructureError(f"{name} is not built; run ninja -C {build} {name}")
    for jar in filter(Path.is_file, map(Path, (build / name).read_text().split(":"))):
        initramfs.add(f"{home}/lib/{jar.name}", jar.read_bytes())
    initramfs.add(f"{home}/bin/mqbroker", _MQBROKER.format(home=home).encode())
