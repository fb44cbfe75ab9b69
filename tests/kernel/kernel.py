"""Fetches a Debian kernel whose NVMe target has reservations, and keeps it in the user's cache.

apt runs with private sources, lists and caches. Nothing is installed, and the machine's apt
configuration does not change. Delete the cache directory to get the newest kernel.
"""

import dataclasses
import fcntl
import lzma
import os
import re
import subprocess
import tempfile
from pathlib import Path

# The target has had reservations since Linux 6.13, but the first versions preempt incorrectly.
SUITE = "trixie-backports"
PACKAGE = "linux-image-cloud-amd64"
KEYRING = "/usr/share/keyrings/debian-archive-keyring.gpg"


class InfrastructureError(Exception):
    """The test cannot run. The message says why."""


def output_of(*command: str | Path, cwd: Path | None = None) -> str:
    """Runs a command that must succeed, and returns its standard output."""
    try:
        done = subprocess.run(command, cwd=cwd, stdin=subprocess.DEVNULL, capture_output=True, text=True,
                              env={**os.environ, "LC_ALL": "C"}, timeout=600)
    except (OSError, subprocess.TimeoutExpired) as error:
        raise InfrastructureError(f"cannot run {command[0]}: {error}") from error
    if done.returncode != 0:
        raise InfrastructureError(f"{command[0]} failed: {done.stderr.strip()[-500:]}")
    return done.stdout


@dataclasses.dataclass(frozen=True)
class Kernel:
    version: str
    image: Path
    module_folder: Path

    def modules(self, names: list[str]) -> dict[str, bytes]:
        """Returns these modules and their dependencies in load order, without those that are built in."""
        def name_of(path: str | Path) -> str:
            return Path(path).name.split(".")[0].replace("-", "_")

        files = {name_of(path): path for path in self.module_folder.rglob("*.ko.xz")}
        built_in = set(map(name_of, (self.module_folder / "modules.builtin").read_text().split()))
        ordered: dict[str, bytes] = {}

        def add(name: str) -> None:
            if name in ordered or name in built_in:
                return
            if name not in files:
                raise InfrastructureError(f"Linux {self.version} has no module {name}")
            module = lzma.decompress(files[name].read_bytes())
            depends = re.search(rb"\0depends=([^\0]+)", module)
            for other in depends[1].decode().split(",") if depends else []:
                add(name_of(other))
            ordered[name] = module

        for name in names:
            add(name_of(name))
        return ordered


def debian_mirror() -> str:
    """Returns the address from which this machine gets Debian's main archive."""
    targets = output_of("apt-get", "indextargets", "--no-release-info", "--format",
                        "$(RELEASE) $(COMPONENT) $(REPO_URI)", "Created-By: Packages")
    found = re.search(r"^(?:bookworm|trixie|(?:old)*stable) main (\S+)$", targets, re.MULTILINE)
    if not found:
        raise InfrastructureError("apt has no source for Debian's main archive, so no kernel can be fetched")
    return found[1]


def _download(work: Path) -> None:
    """Unpacks the newest kernel's packages into work/files."""
    (work / "lists/partial").mkdir(parents=True)
    (work / "sources.list").write_text(
        f"deb [arch=amd64 signed-by={KEYRING}] {debian_mirror()} {SUITE} main\n")
    # The machine's hooks would act on the machine's own lists and caches.
    (work / "apt.conf").write_text(f"""
        #clear APT::Update;
        Dir::Etc {{ sourcelist "{work}/sources.list"; sourceparts "/dev/null"; }};
        Dir::State {{ lists "{work}/lists"; status "/dev/null"; }};
        Dir::Cache "{work}";
        Dir::Cache {{ pkgcache "pkgcache.bin"; srcpkgcache ""; }};
        APT::Architecture "amd64";
        Acquire {{ Languages "none"; Retries "3"; }};
    """)
    private = ("-c", work / "apt.conf")
    output_of("apt-get", *private, "--error-on=any", "update")
    # A kernel consists of the packages that have its version in their names.
    depends = output_of("apt-cache", *private, "depends", "--recurse", "--important", PACKAGE)
    packages = re.findall(r"^linux-(?:image|base|binary|modules)-\d\S+$", depends, re.MULTILINE)
    if not packages:
        raise InfrastructureError(f"{PACKAGE} in {SUITE} depends on no kernel")
    output_of("apt-get", *private, "download", *packages, cwd=work)
    for package in work.glob("*.deb"):
        output_of("dpkg-deb", "--extract", package, work / "files")


def _kernel_in(folder: Path) -> Kernel:
    images = [path for path in folder.rglob("vmlinuz*") if not path.is_symlink()]
    lists = list(folder.rglob("modules.builtin"))
    if len(images) != 1 or len(lists) != 1:
        raise InfrastructureError(f"{folder} does not hold exactly one kernel; delete it and try again")
    return Kernel(lists[0].parent.name, images[0], lists[0].parent)


def cached_kernel() -> Kernel:
    """Returns the kernel, after fetching it if necessary. Several tests may call this at once."""
    cache = Path(os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache") / "drydock"
    cache.mkdir(parents=True, exist_ok=True)
    folder = cache / f"kernel-{SUITE}"
    with (cache / "kernel.lock").open("w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not folder.exists():
            with tempfile.TemporaryDirectory(dir=cache) as work:
                _download(Path(work))
                (Path(work) / "files").rename(folder)
    return _kernel_in(folder)
