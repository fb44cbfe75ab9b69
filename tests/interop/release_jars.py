"""Downloads a module of any release of RocketMQ with Maven."""

import subprocess
import sys
from pathlib import Path

POM = Path(__file__).resolve().parent / "java/releases/pom.xml"


def class_path(version, module, folder):
    jars = folder / "jars.txt"
    subprocess.run(["mvn", "--batch-mode", "--quiet", "--file", POM, f"-Drocketmq.version={version}",
                    f"-Drocketmq.module={module}", f"-Dmdep.outputFile={jars}",
                    "org.apache.maven.plugins:maven-dependency-plugin:3.11.0:build-classpath"],
                   stdin=subprocess.DEVNULL, stdout=sys.stderr, check=True, timeout=600)
    return jars.read_text()
