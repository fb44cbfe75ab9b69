"""The root file system of a guest: busybox, kernel modules, the scripts in guest/, and a job's programs."""

import os
import re
import shutil
import stat
import subprocess
from pathlib import Path, PurePosixPath

from kernel import InfrastructureError, Kernel, output_of

MODULES = ["configfs", "nvmet", "nvme-loop", "nvme-tcp", "nvmet-tcp", "loop", "dm-delay", "ext4",
           "virtio_pci", "virtio_blk", "fuse"]
TOOLS = ["busybox", "dmsetup", "e2fsck", "losetup", "mkfs.ext4", "sfdisk"]
_GUEST = Path(__file__).resolve().parent / "guest"


def installed(name: str) -> Path:
    """Returns the path of one of this machine's programs."""
    found = shutil.which(name, path=os.environ.get("PATH", "") + ":/usr/sbin:/sbin")
    if not found:
        raise InfrastructureError(f"{name} is not installed; run tools/install-packages test")
    return Path(found)


class Initramfs:
    def __init__(self, kernel: Kernel) -> None:
        self._entries: dict[PurePosixPath, tuple[int, bytes]] = {}  # The mode and the content.
        for applet in output_of(installed("busybox"), "--list").split():
            self.add(f"/bin/{applet}", b"busybox", stat.S_IFLNK | 0o777)
        for tool in TOOLS:
            self.add_program(installed(tool))
        self._modules: list[str] = []
        self.add_modules(kernel, MODULES)
        self.add("/init", (_GUEST / "init.sh").read_bytes())
        self.add("/helpers.sh", (_GUEST / "helpers.sh").read_bytes())
        self.add("/etc/passwd", b"root:x:0:0::/:/bin/sh\nnobody:x:65534:65534::/:/bin/sh\n")
        self.add("/etc/group", b"root:x:0:\nnogroup:x:65534:\n")

    def add(self, path: str, content: bytes, mode: int = stat.S_IFREG | 0o755) -> None:
        for parent in PurePosixPath(path).parents[:-1]:
            self._entries[parent] = (stat.S_IFDIR | 0o755, b"")
        self._entries[PurePosixPath(path)] = (mode, content)

    def add_modules(self, kernel: Kernel, names: list[str]) -> None:
        """Adds modules that the guest loads at its start, with their dependencies."""
        for name, module in kernel.modules(names).items():
            if name not in self._modules:
                self.add(f"/modules/{len(self._modules):02}-{name}.ko", module)
                self._modules.append(name)

    def add_program(self, program: Path) -> None:
        """Adds a program to /bin, with the shared libraries that it loads."""
        self.add(f"/bin/{program.name}", program.read_bytes())
        # ldd fails for a static program, which needs nothing.
        needed = subprocess.run(["ldd", program], capture_output=True, text=True, check=False).stdout
        for library in re.findall(r"(/\S+) \(0x", needed):
            # The guest has no ld.so.cache, so it would not find the compiler's own libraries.
            is_runtime = Path(library).name.startswith(("libstdc++", "libgcc_s"))
            self.add(f"/lib/{Path(library).name}" if is_runtime else library, Path(library).read_bytes())

    def write(self, file: Path) -> None:
        """Writes cpio's format newc. It is not compressed, because an emulated CPU unpacks slowly."""
        entries = [(str(path)[1:], *entry) for path, entry in sorted(self._entries.items())]
        with file.open("wb") as archive:
            for inode, (name, mode, content) in enumerate([*entries, ("TRAILER!!!", 0, b"")], 1):
                path = name.encode() + b"\0"
                fields = (inode, mode, 0, 0, 1, 0, len(content), 0, 0, 0, 0, len(path), 0)
                for part in (b"070701" + b"".join(b"%08x" % field for field in fields) + path, content):
                    archive.write(part + bytes(-len(part) % 4))
