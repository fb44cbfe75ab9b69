"""RocketMQ drops timed messages on a full disk, unless retries are enabled. It needs root, and 7 minutes."""

import json
import sys
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "drills"))
from command_test import main


def full_disk(session):
    process = session.start("run", "rocketmq/timed-full-disk", "--world", "rocketmq", "--json")
    output, errors = process.communicate()
    session.check("the drill's expectations hold", process.returncode == 0, errors)
    result = json.loads(output)
    lost = [cell["runs"][0]["metrics"]["acked_loss"] for cell in result["cells"]]
    session.check("only the cell without the remedy loses messages", lost[0] > 0 == lost[1], str(lost))
    session.check("the result names the kind of message and the defect",
                  result["message_kinds"] == ["timed"]
                  and [defect["id"] for defect in result["defects"]] == ["timed-messages-dropped"])


if __name__ == "__main__":
    sys.exit(main(full_disk))
