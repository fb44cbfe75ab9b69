"""One virtual machine under QEMU's software emulation, which needs neither KVM nor root."""

import subprocess
import sys
import tarfile
from collections.abc import Sequence
from pathlib import Path

from initramfs import Initramfs, installed
from kernel import Kernel

# Without multipathing, each connection to a namespace is a block device with its own page cache.
_COMMAND_LINE = "console=ttyS0 quiet panic=-1 oops=panic mitigations=off nvme_core.multipath=N"
_OUTPUT_BYTES = 64 << 20


class Guest:
    """A guest runs from its construction until it powers off or its `with` block ends.

    Its console goes to the standard error stream. It reports its checks on a second serial port, and
    leaves a tar archive of its output on a disk. It has one CPU, because the emulator is slower and less
    reliable with two. It has no network card unless `qemu_arguments` adds one. Several guests can run at
    once if each has its own `folder`.
    """

    def __init__(self, kernel: Kernel, initramfs: Initramfs, folder: Path, memory_mib: int,
                 kernel_arguments: Sequence[str] = (), qemu_arguments: Sequence[str] = ()) -> None:
        self._results, self._disk = folder / "results", folder / "output.tar"
        self._results.touch()
        with self._disk.open("wb") as disk:
            disk.truncate(_OUTPUT_BYTES)
        initramfs.write(folder / "initramfs")
        self._process = subprocess.Popen(
            [str(installed("qemu-system-x86_64")), "-machine", "q35", "-accel", "tcg", "-cpu", "max",
             "-smp", "1", "-m", str(memory_mib), "-nodefaults", "-display", "none", "-no-reboot",
             "-serial", "stdio", "-serial", f"file:{self._results.name}",
             "-drive", f"file={self._disk.name},format=raw,if=virtio,cache=unsafe",
             "-kernel", str(kernel.image), "-initrd", "initramfs",
             "-append", " ".join([_COMMAND_LINE, *kernel_arguments]), *qemu_arguments],
            cwd=folder, stdin=subprocess.DEVNULL, stdout=sys.stderr)

    def __enter__(self) -> "Guest":
        return self

    def __exit__(self, *_: object) -> None:
        self._process.kill()
        self._process.wait()

    def wait(self, seconds: float) -> bool:
        """Returns whether the guest has stopped within that time."""
        try:
            self._process.wait(seconds)
        except subprocess.TimeoutExpired:
            return False
        return True

    def results(self) -> str:
        """Returns what the guest has written to its second serial port so far."""
        return self._results.read_text(errors="replace")

    def copy_output(self, folder: Path) -> None:
        """Copies the regular files that the job has left in $OUT."""
        with tarfile.open(self._disk, "r:") as archive:
            for member in archive:
                content = archive.extractfile(member) if member.isfile() else None
                file = (folder / member.name).resolve()
                if content and file.is_relative_to(folder.resolve()):
                    file.parent.mkdir(parents=True, exist_ok=True)
                    file.write_bytes(content.read())
