"""Controller mode with Drydock's and RocketMQ's controllers and brokers in one cluster. Prints TAP.

RocketMQ's servers run as its own scripts start them, one JVM each, so that they can be killed. Each is
confined to one loopback address.
"""

import ipaddress
import itertools
import os
import re
import subprocess
import sys
import time
from pathlib import Path

import driver
from driver import DRYDOCK, Driver, drydock, tap

HOST_SOCKETS = os.path.abspath(os.environ["INTEROP_HOST_SOCKETS"])


class Cluster:
    """One broker group named "g", and controllers that are also its name servers."""

    def __init__(self, folder, jvm, addresses):
        self.folder, self.jvm, self.addresses = Path(folder), jvm, addresses
        self.folder.mkdir()
        self.controllers = []
        self.processes = {}  # By address.
        self.acked = set()  # Keys.
        self.first_keys = itertools.count(1, 500)
        self.last_output = ""  # The output of the last client or mqadmin command.

    def start(self, address, whose, kind, keys):
        home = self.folder / address
        home.mkdir(exist_ok=True)
        conf = home / f"{kind}.conf"
        conf.write_text("".join(f"{key}={value}\n" for key, value in keys.items()))
        command = [DRYDOCK, "serve", kind, "--conf", str(conf), "--listen", address]
        environment = None
        if whose == "RocketMQ":
            main = "broker.BrokerStartup" if kind == "broker" else "namesrv.NamesrvStartup"
            command = ["java", "-Xmx400m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-XX:-UsePerfData",
                       "--add-opens=java.base/java.nio=ALL-UNNAMED",  # DLedger needs both to remove a file.
                       "--add-opens=java.base/jdk.internal.ref=ALL-UNNAMED",
                       "-Djava.net.preferIPv4Stack=true", f"-Duser.home={home}", "-cp", driver.CLASSPATH,
                       f"org.apache.rocketmq.{main}", "-c", str(conf)]
            environment = {"PATH": os.environ["PATH"], "ROCKETMQ_HOME": str(home), "LD_PRELOAD": HOST_SOCKETS,
                           "DRYDOCK_HOST": str(int(ipaddress.IPv4Address(address))),
                           "DRYDOCK_HOST_MASK": str(0xFFFFFF00)}
        with open(home / "output", "ab") as output:
            self.processes[address] = driver.child(command, stdout=output, stderr=subprocess.STDOUT,
                                                   env=environment, cwd=home)

    def start_controllers(self, whose, count):
        self.controllers = [next(self.addresses) for _ in range(count)]
        peers = ";".join(f"n{index}-{address}:9878" for index, address in enumerate(self.controllers))
        for index, address in enumerate(self.controllers):
            self.start(address, whose, "controller", {
                "enableControllerInNamesrv": "true", "controllerDLegerGroup": "group1",
                "controllerDLegerPeers": peers, "controllerDLegerSelfId": f"n{index}",
                "controllerStorePath": self.folder / address / "raft", "mappedFileSize": 1 << 20})
        return self.leader()

    def start_broker(self, whose, address=None):
        address = address or next(self.addresses)
        self.start(address, whose, "broker", {
            "brokerName": "g", "brokerIP1": address, "brokerIP2": address, "listenPort": 10911,
            "enableControllerMode": "true", "allAckInSyncStateSet": "true",
            "controllerAddr": ";".join(f"{one}:9878" for one in self.controllers),
            "namesrvAddr": ";".join(f"{one}:9876" for one in self.controllers),
            "storePathRootDir": self.store(address), "mappedFileSizeCommitLog": 1 << 20,
            "mappedFileSizeConsumeQueue": 20_000, "maxHashSlotNum": 1009, "maxIndexNum": 20_000,
            "timerWheelEnable": "false"})
        return address

    def store(self, address):
        return self.folder / address / "store"

    def kill(self, address):
        process = self.processes.pop(address)
        process.kill()
        process.wait()

    def admin(self, command, *words):
        """Runs a command of RocketMQ's mqadmin against a live controller, and returns its output."""
        controller = next(one for one in self.controllers if one in self.processes)
        self.last_output = self.jvm("admin", words=[command, "-a", f"{controller}:9878", *words])["printed"]
        return self.last_output

    def client(self, *words):
        done = drydock(*words, "--topic", "orders")
        self.last_output = done.stdout[-500:] + done.stderr
        return done.stdout

    def wait_for(self, what, probe):
        """Returns the first true result of `probe`."""
        end = time.monotonic() + driver.LIMIT_S
        while not (result := probe()):
            if time.monotonic() > end or any(one.poll() is not None for one in self.processes.values()):
                outputs = [f"{path}: {path.read_text()[-600:]}" for path in self.folder.glob("*/output")]
                lines = [f"gave up waiting for {what}", self.last_output, *outputs]
                raise driver.DriverError("\n".join(lines))
            time.sleep(0.5)
        return result

    def leader(self):
        def live_leader():
            found = re.search(r"#ControllerLeaderAddress\s+([\d.]+):", self.admin("getControllerMetaData"))
            return found and found[1] in self.processes and found[1]
        return self.wait_for("a leader of the controllers", live_leader)

    def wait_for_roles(self, master, *slaves):
        """Waits until the SyncStateSet has exactly these brokers, and returns the master epoch."""
        def epoch():
            printed = self.admin("getSyncStateSet", "-b", "g")
            members = re.findall(r"^InSyncReplica:.*brokerAddress='([\d.]+):", printed, re.M)
            found = re.search(rf"#MasterAddr\s+{re.escape(master)}:10911\s+#MasterEpoch\s+(\d+)", printed)
            return found and sorted(members) == sorted([master, *slaves]) and int(found[1])
        return self.wait_for(f"the master {master} and the slaves {slaves}", epoch)

    def send(self):
        """Sends through the name servers until 500 more messages are acknowledged."""
        name_servers = ";".join(f"{one}:9876" for one in self.controllers if one in self.processes)
        wanted = len(self.acked) + 500

        def enough():
            acked = self.folder / "acked"
            acked.unlink(missing_ok=True)
            self.client("send", "--namesrv", name_servers, "--count", 500, "--acked", acked,
                        "--keys", next(self.first_keys))
            for line in acked.read_text().splitlines() if acked.exists() else []:
                self.acked.add(int(line.split()[0]))
            return len(self.acked) >= wanted
        self.wait_for("acknowledged sends", enough)

    def fail_over(self, report, what, master, slave):
        """Kills the master, and checks that the slave takes over with every acknowledged message."""
        epoch = self.wait_for_roles(master, slave)
        self.send()
        self.kill(master)
        new_epoch = self.wait_for_roles(slave)
        report.check(f"{what}: the slave is the master in the next epoch", new_epoch == epoch + 1,
                     f"epoch {epoch}, then {new_epoch}")
        self.send()

        def all_read():
            read = self.client("consume", "--broker", f"{slave}:10911")
            return self.acked <= {int(key) for key in re.findall(r"^(\d+) ", read, re.M)}
        report.check(f"{what}: the new master serves every acknowledged message",
                     self.wait_for("the acknowledged messages", all_read), "")

    def stop(self):
        for address in list(self.processes):
            self.kill(address)


def with_drydock_controllers(report, cluster):
    leader = cluster.start_controllers("Drydock", 3)
    first = cluster.start_broker("RocketMQ")
    cluster.wait_for_roles(first)
    second = cluster.start_broker("RocketMQ")
    cluster.fail_over(report, "Drydock's controllers, RocketMQ's brokers", first, second)

    printed = cluster.admin("cleanBrokerMetadata", "-c", "DefaultCluster", "-bn", "g", "-b", "1")
    members = cluster.admin("getSyncStateSet", "-b", "g")
    report.check("mqadmin cleanBrokerMetadata removes the dead broker from Drydock's controllers",
                 f"{second}:" in members and f"{first}:" not in members, printed + members)

    cluster.kill(leader)
    cluster.leader()
    ours = cluster.start_broker("Drydock")
    cluster.fail_over(report, "a new leader, RocketMQ's master, Drydock's slave", second, ours)
    cluster.start_broker("RocketMQ", second)
    cluster.fail_over(report, "Drydock's master, RocketMQ's returning slave", ours, second)


def with_rocketmq_controller(report, cluster):
    cluster.start_controllers("RocketMQ", 1)
    first = cluster.start_broker("Drydock")
    cluster.wait_for_roles(first)
    second = cluster.start_broker("Drydock")
    cluster.fail_over(report, "RocketMQ's controller, Drydock's brokers", first, second)


def main():
    report = tap.Report()
    addresses = driver.loopback_addresses()
    with driver.work_folder() as folder:
        jvm = Driver(folder)
        for story in (with_drydock_controllers, with_rocketmq_controller):
            cluster = Cluster(Path(folder) / story.__name__, jvm, addresses)
            try:
                story(report, cluster)
            except driver.DriverError as problem:
                report.check(f"{story.__name__} runs to its end", False, str(problem))
            cluster.stop()
        jvm.kill()
    return report.finish()


if __name__ == "__main__":
    sys.exit(main())
