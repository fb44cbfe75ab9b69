"""Apache RocketMQ loses acknowledged delayed messages in a failover, in spite of two synchronous copies.

This is the loss window `internal.writes-not-awaited` of docs/reference/loss-windows.md. No drill can show
it, because a drill's load has no delayed messages. The test waits about a minute for a slave's first copy of
the delay offsets, so it runs only with DRYDOCK_LONG=1. Prints TAP.
"""

import os
import re
import subprocess
import sys
import time
from pathlib import Path

import driver
from driver import Driver, tap
from sizes import LONG  # driver has put its folder on the path.

NAME_SERVER = "127.0.0.1:9876"
MASTER_PORT, SLAVE_PORT = 10911, 10921
OPENED = ("java.nio", "sun.nio.ch", "jdk.internal.misc", "jdk.internal.ref")
COUNT = 10
CUT_REPLICATION = f"""table inet cut {{ chain input {{
    type filter hook input priority 0; tcp sport {MASTER_PORT + 1} drop; }}; }}"""


def start_broker(folder, port, **keys):
    """Starts a broker with the store in `folder`, and returns when it serves."""
    folder.mkdir(exist_ok=True)
    conf = driver.write_conf(
        folder / "broker.conf", brokerName="b", brokerIP1="127.0.0.1", brokerIP2="127.0.0.1",
        namesrvAddr=NAME_SERVER, listenPort=port, storePathRootDir=folder / "store",
        flushDiskType="SYNC_FLUSH", messageDelayLevel="15s", haSendHeartbeatInterval=1000,
        timerWheelEnable="false", **keys)
    process = driver.child(
        ["java", "-Xmx256m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", f"-Duser.home={folder}",
         *(f"--add-opens=java.base/{package}=ALL-UNNAMED" for package in OPENED),
         "-cp", driver.CLASSPATH, "org.apache.rocketmq.broker.BrokerStartup", "-c", conf],
        env={**os.environ, "ROCKETMQ_HOME": str(folder)}, stdout=subprocess.PIPE, text=True, cwd=folder)
    if not any("boot success" in line for line in process.stdout):
        raise RuntimeError(f"the broker in {folder} did not start")
    return process


def await_delay_offset(store, offset):
    """Returns true as soon as the store's file says that this many messages of level 1 were delivered."""
    path = store / "config" / "delayOffset.json"
    end = time.monotonic() + 2 * driver.LIMIT_S
    while time.monotonic() < end:
        if path.exists() and re.search(rf'\b1"?:{offset}\b', path.read_text()):
            return True
        time.sleep(0.2)
    return False


def fail_over(report, folder):
    with Driver(folder) as jvm:
        def send(topic="orders", **arguments):
            answer = jvm("send", name_server=NAME_SERVER, topic=topic, **arguments)
            return [result["status"] for result in answer["results"]]

        def keys(count):
            answer = jvm("lite_pull", name_server=NAME_SERVER, topic="orders", count=count, wait_s=30)
            return sorted(int(message["body"].split("-")[1]) for message in answer["messages"])

        jvm("start_name_server", address="127.0.0.1", port=9876)
        master = start_broker(folder / "master", MASTER_PORT, brokerRole="SYNC_MASTER", inSyncReplicas=2)
        slave = start_broker(folder / "slave", SLAVE_PORT, brokerRole="SLAVE", brokerId=1)
        driver.await_route(jvm, NAME_SERVER)
        # Each attempt waits for the slave for 3 s.
        any(send("first-of-all", how="sync", count=1) == ["SEND_OK"] for _ in range(40))
        statuses = send(how="delayed", count=COUNT)
        subprocess.run(["nft", "-f", "-"], input=CUT_REPLICATION, text=True, check=True)
        report.check("the delayed messages get SEND_OK, so the slave has them",
                     statuses == ["SEND_OK"] * COUNT, str(statuses))
        report.check("the master delivers them without its slave", keys(COUNT) == list(range(COUNT)))
        report.check("the slave copies the delay offset, which is past them",
                     await_delay_offset(folder / "slave" / "store", COUNT))
        for process in (master, slave):
            process.kill()
            process.wait()
        start_broker(folder / "slave", SLAVE_PORT, brokerRole="ASYNC_MASTER")
        driver.await_route(jvm, NAME_SERVER)
        # A later message of the same level shows that the promoted slave has worked through its queue.
        send(how="delayed", first=COUNT, count=1)
        found = keys(COUNT + 1)
        report.check("the promoted slave delivers a later message, but none of them", found == [COUNT],
                     str(found))


def main():
    report = tap.Report()
    # RocketMQ's replication port cannot be bound to one address, so the test uses a network of its own.
    isolate = ["unshare", "--map-root-user", "--net"]
    if not LONG:
        report.skip("delayed messages are lost in a failover", "optional: runs with tools/test --long")
    elif sys.argv[1:] == ["--isolated"]:
        subprocess.run(["ip", "link", "set", "lo", "up"], check=True)
        with driver.work_folder() as folder:
            fail_over(report, Path(folder))
    elif subprocess.run([*isolate, "true"], capture_output=True, check=False).returncode == 0:
        os.execvp(isolate[0], [*isolate, sys.executable, "-B", __file__, "--isolated"])
    else:
        report.skip("delayed messages are lost in a failover", "optional: needs a network namespace")
    return report.finish()


if __name__ == "__main__":
    sys.exit(main())
