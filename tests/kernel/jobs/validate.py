"""Runs a fenced drill with the profile that validate.sh has written: validate.py OUT_DIR BUILD_DIR."""

import subprocess
import sys
from pathlib import Path

OUT, BUILD = (Path(argument).resolve() for argument in sys.argv[1:3])
ROOT = Path(__file__).resolve().parents[3]
DRYDOCK = BUILD / "tools" / "cli" / "drydock"
DRILL = ROOT / "scenarios" / "fenced" / "b043-warm-shadow.json"


def report(*settings: str) -> str:
    """Returns the summary of the drill on one line."""
    options = [word for setting in settings for word in ("--set", f"topology/disks/d1/{setting}")]
    done = subprocess.run([DRYDOCK, "run", DRILL, "--seed", "1", *options],
                          capture_output=True, text=True, check=False)
    # The measured latencies vary with the load of this machine, so the drill's verdict may too.
    assert done.returncode in (0, 1), done.stdout + done.stderr
    return " ".join(done.stdout.split())


def main() -> None:
    profile = f"profile={OUT / 'device.json'}"
    matching = report(profile, "target=nvmet")
    assert "Disk d1 was validated on Linux" in matching and "all 7 properties hold" in matching
    assert "unlike that device" not in matching
    assert "add --set topology/disks/d1/target=nvmet" in report(profile)
    assert "validated" not in report()

    fio = ROOT / "sim" / "profiles" / "calibration" / "fio_randread_4k_qd1.json"
    subprocess.run([DRYDOCK, "calibrate", "--fio", fio, "--base", OUT / "device.json",
                    "--out", OUT / "fio.json"], stdout=subprocess.DEVNULL, check=True)
    assert "was validated on Linux" in report(f"profile={OUT / 'fio.json'}")


if __name__ == "__main__":
    main()
