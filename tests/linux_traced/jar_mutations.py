"""Builds copies of RocketMQ 5.3.3 that each have one regression, to measure what a search detects.

    tests/python tests/linux_traced/jar_mutations.py OUT [NAME...]

Each build is a directory OUT/NAME for `--rocketmq-home`. Its folder `lib` has the release's jars, in which
one class is recompiled from Maven's sources jar. The unchanged jars are hard links to the files of Maven's
repository where possible, so do not write to them.
"""

import argparse
import os
import re
import shutil
import subprocess
import sys
import tempfile
import tomllib
import zipfile
from dataclasses import dataclass
from pathlib import Path

VERSION = "5.3.3"
CACHE = Path(os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache") / "drydock"
JDK_8 = CACHE / "openjdk-8"
DEPENDENCY_PLUGIN = "org.apache.maven.plugins:maven-dependency-plugin:3.11.0"


class MutationError(Exception):
    """A mutation could not be built."""


@dataclass(frozen=True)
class Edit:
    """Replaces the only match of a regular expression in the bodies of the methods with a given name.

    The pattern does not see comments or literals. The replacement is a template as in `re.sub`, in which
    `\\g<0>` stands for the matched text.
    """

    method: str
    pattern: str
    replacement: str


@dataclass(frozen=True)
class Mutation:
    """An edit of one class. `module` is a Maven artifact, and `class_name` is fully qualified."""

    description: str
    module: str
    class_name: str
    edit: Edit

    @property
    def path(self) -> str:
        """The path of the class in its jar, without an extension."""
        return self.class_name.replace(".", "/")


def _blind_mutations() -> dict[str, Mutation]:
    """Reads the mutations that were chosen without knowledge of the search's plans."""
    tables = tomllib.loads(Path(__file__).with_name("jar_mutations_blind.toml").read_text())
    return {name: Mutation(**table | {"edit": Edit(**table["edit"])}) for name, table in tables.items()}


_COMMIT_LOG = ("rocketmq-store", "org.apache.rocketmq.store.CommitLog")

# The mutation score counts these.
SCORED: dict[str, Mutation] = {
    "early-flush-answer": Mutation(
        "The group commit answers a send before it forces the CommitLog.",
        *_COMMIT_LOG,
        Edit(
            "doCommit",
            r"boolean flushOK(?! = false)",
            r"req.future().complete(PutMessageStatus.PUT_OK); \g<0>",
        ),
    ),
    "one-copy-too-few": Mutation(
        "A SYNC_MASTER waits for one replica fewer than inSyncReplicas demands.",
        *_COMMIT_LOG,
        Edit("handleHA", r"if \(needAckNums", r"if (needAckNums > 1) needAckNums--; \g<0>"),
    ),
    "last-record-dropped": Mutation(
        "Recovery after a crash truncates the last valid record of the CommitLog.",
        *_COMMIT_LOG,
        Edit("recoverAbnormally", r"\+= mappedFileOffset", "= lastValidMsgPhyOffset"),
    ),
    "offset-too-high": Mutation(
        "The broker stores a committed consumer offset one too high.",
        "rocketmq-broker",
        "org.apache.rocketmq.broker.offset.ConsumerOffsetManager",
        Edit("commitOffset", r"\.commitOffset\([^)]*", r"\g<0> + 1"),
    ),
    "delay-offset-advances": Mutation(
        "The offset of a delay level advances after the store has refused the due message.",
        "rocketmq-broker",
        "org.apache.rocketmq.broker.schedule.ScheduleMessageService",
        Edit("executeOnTimeUp", r"(!deliverSuc[^;]*)currOffset", r"\1nextOffset"),
    ),
    "rollback-committed": Mutation(
        "The broker commits a transaction that the producer rolls back in answer to a check.",
        "rocketmq-broker",
        "org.apache.rocketmq.broker.processor.EndTransactionProcessor",
        Edit(
            "processRequest",
            r"OperationResult result",
            r"if (requestHeader.getFromTransactionCheck()) "
            r"requestHeader.setCommitOrRollback(MessageSysFlag.TRANSACTION_COMMIT_TYPE); \g<0>",
        ),
    ),
    "checkpoint-ignored": Mutation(
        "Recovery after a crash ignores the checkpoint, and starts at the last file that has a record.",
        *_COMMIT_LOG,
        Edit(
            "isMappedFileMatchedRecover",
            r"if \(0 == storeTimestamp",
            r"if (storeTimestamp != 0) return true; \g<0>",
        ),
    ),
    **_blind_mutations(),
}

MUTATIONS: dict[str, Mutation] = {
    **SCORED,
    "saved-offset-too-high": Mutation(
        "The broker adds one to each consumer offset when it loads the saved ones.",
        "rocketmq-broker",
        "org.apache.rocketmq.broker.offset.ConsumerOffsetManager",
        Edit(
            "decode",
            r"this\.setOffsetTable",
            r"obj.getOffsetTable().values().forEach(table -> table.replaceAll((queue, at) -> at + 1)); \g<0>",
        ),
    ),
    "saved-retry-too-high": Mutation(
        "The broker adds one to each offset of a retry topic when it loads the saved ones.",
        "rocketmq-broker",
        "org.apache.rocketmq.broker.offset.ConsumerOffsetManager",
        Edit(
            "decode",
            r"this\.setOffsetTable",
            r'obj.getOffsetTable().forEach((key, table) -> { if (key.startsWith("%RETRY%")) '
            r"table.replaceAll((queue, at) -> at + 1); }); \g<0>",
        ),
    ),
    "halved-retry": Mutation(
        "A message that a consumer sends back loses the second half of its body.",
        "rocketmq-broker",
        "org.apache.rocketmq.broker.processor.AbstractSendMessageProcessor",
        Edit(
            "consumerSendMsgBack",
            r"(?<=setBody\()\w+\.getBody\(\)",
            r"java.util.Arrays.copyOf(\g<0>, \g<0>.length / 2)",
        ),
    ),
    "emptied-delay": Mutation(
        "A delayed message loses its body when it becomes due.",
        "rocketmq-broker",
        "org.apache.rocketmq.broker.schedule.ScheduleMessageService",
        Edit("messageTimeUp", r"(?<=setBody\()\w+\.getBody\(\)", "new byte[0]"),
    ),
    "slave-time-out-succeeds": Mutation(
        "A SYNC_MASTER reports success when its wait for the slave times out.",
        "rocketmq-store",
        "org.apache.rocketmq.store.ha.GroupTransferService",
        Edit("doWaitTransfer", r"FLUSH_SLAVE_TIMEOUT", "PUT_OK"),
    ),
    "no-start": Mutation(
        "The CommitLog cannot be loaded.",
        *_COMMIT_LOG,
        Edit("load", r"boolean result =", r"\g<0> false &&"),
    ),
    "harmless": Mutation(
        "Each append also computes and logs a hash of the body, which changes only the timing.",
        *_COMMIT_LOG,
        Edit(
            "asyncPutMessage",
            r"AppendMessageResult result",
            r'log.info("The body has the hash {}", java.util.Arrays.hashCode(msg.getBody())); \g<0>',
        ),
    ),
}

_COMMENT_OR_LITERAL = re.compile(r"""//[^\n]*|/\*.*?\*/|"(?:\\.|[^"\\])*"|'(?:\\.|[^'\\])*'""", re.DOTALL)


def _method_bodies(code: str, method: str) -> list[tuple[int, int]]:
    """Returns the start and end of the body of each method with this name. `code` has no comments."""
    bodies = []
    for declaration in re.finditer(rf"\b{re.escape(method)}\s*\([^()]*\)\s*(?:throws[\w\s,.]+)?\{{", code):
        depth = 1
        for brace in re.compile(r"[{}]").finditer(code, declaration.end()):
            depth += 1 if brace[0] == "{" else -1
            if depth == 0:
                bodies.append((declaration.end(), brace.start()))
                break
    return bodies


def apply_edit(source: str, edit: Edit) -> str:
    """Returns the edited Java source. Raises MutationError unless the pattern matches exactly once."""
    code = _COMMENT_OR_LITERAL.sub(lambda match: " " * len(match[0]), source)
    pattern = re.compile(edit.pattern)
    matches = [match for body in _method_bodies(code, edit.method) for match in pattern.finditer(code, *body)]
    if len(matches) != 1:
        raise MutationError(
            f"the pattern {edit.pattern} matches {len(matches)} times in {edit.method}; it must match once"
        )
    (match,) = matches
    if match[0] != source[match.start() : match.end()]:
        raise MutationError(f"the pattern {edit.pattern} spans a comment or a literal; shorten it")
    return source[: match.start()] + match.expand(edit.replacement) + source[match.end() :]


def _run(*command: str | Path, folder: Path) -> None:
    try:
        done = subprocess.run(command, cwd=folder, stdin=subprocess.DEVNULL, capture_output=True, text=True)
    except FileNotFoundError:
        raise MutationError(f"{command[0]} is missing; install it") from None
    if done.returncode != 0:
        raise MutationError(f"{command[0]} exited with {done.returncode}:\n{done.stdout}{done.stderr}")


def _download(file: Path, goal: str, *options: str) -> None:
    """Runs a goal of Maven's dependency plugin that writes `file.name`, and renames the result to `file`."""
    dependencies = "".join(
        f"<dependency><groupId>org.apache.rocketmq</groupId><artifactId>rocketmq-{module}</artifactId>"
        f"<version>{VERSION}</version></dependency>"
        for module in ("broker", "namesrv")
    )
    file.parent.mkdir(parents=True, exist_ok=True)
    with tempfile.TemporaryDirectory(dir=file.parent) as temporary:
        folder = Path(temporary)
        (folder / "pom.xml").write_text(
            "<project><modelVersion>4.0.0</modelVersion><groupId>drydock</groupId>"
            "<artifactId>mutations</artifactId><version>1</version>"
            f"<dependencies>{dependencies}</dependencies></project>"
        )
        maven = ("mvn", "--batch-mode", "--quiet", "--strict-checksums")
        _run(*maven, f"{DEPENDENCY_PLUGIN}:{goal}", *options, folder=folder)
        (folder / file.name).replace(file)


def release_jars() -> list[Path]:
    """Returns the jars that Drydock runs for the release. Maven resolves them if no list is cached."""
    own_list = CACHE / f"mutations-{VERSION}/class-path"
    for listing in (CACHE / f"rocketmq-{VERSION}/class-path", own_list):
        if listing.is_file():
            jars = [Path(jar) for jar in listing.read_text().split(":")]
            if all(jar.is_file() for jar in jars):
                return jars
    _download(own_list, "build-classpath", f"-Dmdep.outputFile={own_list.name}")
    return [Path(jar) for jar in own_list.read_text().split(":")]


def release_source(mutation: Mutation) -> str:
    """Returns the unchanged source of the class that the mutation edits."""
    jar = CACHE / f"mutations-{VERSION}/{mutation.module}-{VERSION}-sources.jar"
    if not jar.is_file():
        artifact = f"org.apache.rocketmq:{mutation.module}:{VERSION}:jar:sources"
        _download(jar, "copy", f"-Dartifact={artifact}", "-DoutputDirectory=.")
    with zipfile.ZipFile(jar) as sources:
        return sources.read(f"{mutation.path}.java").decode()


def _compile(source: Path, jars: list[Path], classes: Path, jdk: Path | None) -> None:
    """Compiles for Java 8.

    `--release 8` would hide sun.nio.ch, which the store imports. `-source 8` does not, but it links against
    the compiler's own class library, where methods such as ByteBuffer.flip have newer signatures. So the
    library of JDK 8 is used if it is installed.
    """
    options = ["-source", "8", "-target", "8", "-encoding", "UTF-8", "-g", "-proc:none"]
    library = JDK_8 / "jre/lib"
    if library.is_dir():
        options += ["-bootclasspath", f"{library}/rt.jar:{library}/jce.jar"]
        jdk = jdk or JDK_8
    else:
        print("warning: the build may not run on JDK 8; run tools/install-packages test", file=sys.stderr)
    javac = jdk.absolute() / "bin/javac" if jdk else "javac"
    classes.mkdir()
    _run(javac, *options, "-cp", ":".join(map(str, jars)), "-d", classes, source, folder=source.parent)


def _write_patched_jar(original: Path, class_path: str, classes: Path, target: Path) -> None:
    """Copies a jar, and replaces a class and its nested classes. Equal classes give an equal jar."""
    replaced = re.compile(rf"{re.escape(class_path)}(\$.*)?\.class")
    with zipfile.ZipFile(original) as old, zipfile.ZipFile(target, "x") as new:
        date = old.getinfo(f"{class_path}.class").date_time
        for entry in old.infolist():
            if not replaced.fullmatch(entry.filename):
                new.writestr(entry, old.read(entry))
        for file in sorted(classes.rglob("*.class")):
            entry = zipfile.ZipInfo(file.relative_to(classes).as_posix(), date)
            new.writestr(entry, file.read_bytes(), zipfile.ZIP_DEFLATED)


def build(name: str, folder: Path, jdk: Path | None = None) -> Path:
    """Builds the mutation `name` in `folder/lib`, and returns `folder` for use with `--rocketmq-home`.

    An existing `folder/lib` is replaced. `jdk` is the home of the JDK that compiles the class. The default
    is the JDK 8 of `tools/install-packages test`, or else the javac on the PATH. Raises MutationError if
    the download, the edit or the compilation fails.
    """
    mutation = MUTATIONS[name]
    source = apply_edit(release_source(mutation), mutation.edit)
    jars = release_jars()
    folder.mkdir(parents=True, exist_ok=True)
    with tempfile.TemporaryDirectory(dir=folder.absolute()) as temporary:
        work = Path(temporary)
        file = work / f"{Path(mutation.path).name}.java"
        file.write_text(source)
        _compile(file, jars, work / "classes", jdk)
        lib = work / "lib"
        lib.mkdir()
        (original,) = (jar for jar in jars if jar.name == f"{mutation.module}-{VERSION}.jar")
        _write_patched_jar(original, mutation.path, work / "classes", lib / original.name)
        for jar in jars:
            if jar != original:
                try:
                    (lib / jar.name).hardlink_to(jar)
                except OSError:
                    jar.copy_into(lib)
        if (folder / "lib").exists():
            shutil.rmtree(folder / "lib")
        lib.rename(folder / "lib")
    return folder


def main() -> int:
    parser = argparse.ArgumentParser(description=f"Builds RocketMQ {VERSION} with seeded regressions.")
    parser.add_argument("out", metavar="OUT", type=Path, help="Directory that receives NAME/lib")
    parser.add_argument("names", metavar="NAME", nargs="*", help="Mutation to build (default: all)")
    parser.add_argument("--jdk", type=Path, help="Home of the JDK that compiles (default: the cached JDK 8)")
    arguments = parser.parse_args()
    for name in arguments.names:
        if name not in MUTATIONS:
            parser.error(f"there is no mutation {name}; choose from {', '.join(MUTATIONS)}")
    for name in arguments.names or MUTATIONS:
        try:
            print(build(name, arguments.out / name, arguments.jdk), flush=True)
        except MutationError as error:
            print(f"{name}: {error}", file=sys.stderr)
            return 1
    return 0


if __name__ == "__main__":
    sys.exit(main())
