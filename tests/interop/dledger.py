"""DLedger mode with Drydock's and RocketMQ's brokers in one group. Prints TAP."""

import re
import sys
from pathlib import Path

import driver
from controllers import Cluster
from driver import tap


class Group(Cluster):
    """Three members, of which the first is the preferred leader. Clients use no name server."""

    def __init__(self, folder, addresses):
        super().__init__(folder, None, addresses)
        self.members = [next(addresses) for _ in range(3)]

    def start_member(self, number, whose):
        address = self.members[number]
        self.start(address, whose, "broker", {
            "brokerName": "g", "brokerIP1": address, "brokerIP2": address, "listenPort": 10911,
            "enableDLegerCommitLog": "true", "dLegerGroup": "g", "dLegerSelfId": f"n{number}",
            "dLegerPeers": ";".join(f"n{index}-{one}:40911" for index, one in enumerate(self.members)),
            "preferredLeaderId": "n0", "storePathRootDir": self.store(address),
            "mappedFileSizeCommitLog": 1 << 18, "mappedFileSizeConsumeQueue": 20_000,
            "maxHashSlotNum": 1009, "maxIndexNum": 20_000, "timerWheelEnable": "false"})

    def send_to(self, number):
        """Sends to one member until it has acknowledged 500 more messages, which fill two files."""
        wanted = len(self.acked) + 500

        def enough():
            acked = self.folder / "acked"
            acked.unlink(missing_ok=True)
            self.client("send", "--to", f"{self.members[number]}:10911", "--count", 500,
                        "--acked", acked, "--keys", next(self.first_keys))
            for line in acked.read_text().splitlines() if acked.exists() else []:
                self.acked.add(int(line.split()[0]))
            return len(self.acked) >= wanted
        self.wait_for(f"n{number} to acknowledge sends", enough)

    def serves_everything(self, number):
        def all_read():
            read = self.client("consume", "--broker", f"{self.members[number]}:10911")
            return self.acked <= {int(key) for key in re.findall(r"^(\d+) ", read, re.M)}
        return self.wait_for(f"n{number} to serve the acknowledged messages", all_read)


def story(report, group):
    # With two members running, every commit needs both.
    group.start_member(0, "RocketMQ")
    group.start_member(1, "Drydock")
    group.send_to(0)
    report.check("Drydock's follower acknowledges RocketMQ's entries", group.serves_everything(0), "")

    # The empty member cannot win, so Drydock's broker leads and fills it.
    group.kill(group.members[0])
    group.start_member(2, "RocketMQ")
    group.send_to(1)
    report.check("Drydock's broker is elected, and RocketMQ's follower acknowledges its entries",
                 group.serves_everything(1), "")

    group.start_member(0, "Drydock")
    group.send_to(0)
    report.check("Drydock opens RocketMQ's store, catches up and becomes the preferred leader",
                 group.serves_everything(0), "")

    group.kill(group.members[1])
    group.kill(group.members[0])
    group.start_member(0, "RocketMQ")
    group.send_to(0)
    report.check("RocketMQ opens the store that Drydock has continued, and leads again",
                 group.serves_everything(0), "")


def main():
    report = tap.Report()
    with driver.work_folder() as folder:
        group = Group(Path(folder) / "group", driver.loopback_addresses())
        try:
            story(report, group)
        except driver.DriverError as problem:
            report.check("the story runs to its end", False, str(problem))
        group.stop()
    return report.finish()


if __name__ == "__main__":
    sys.exit(main())
