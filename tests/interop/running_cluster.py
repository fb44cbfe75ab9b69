"""`import --from` and the dumps of a real master and slave give the cluster of their files. Prints TAP."""

import ipaddress
import json
import os
import subprocess
import sys
import time
from pathlib import Path
from typing import Any

import driver
from driver import drydock, tap

SECRET = "not-to-be-stored"
BROKER = "broker.BrokerStartup"
# A broker derives these from its machine, so a dump has them and a file need not.
DERIVED = ("ThreadPoolNums", "haListenPort", "listenPort", "bitMapLength", "rocketmqHome")
# A dump keeps these defaults, because other releases have different ones.
DEFAULTS = {
    "aclEnable": "false",
    "dataReadAheadEnable": "true",
    "flushCommitLogTimed": "true",
    "registerBrokerTimeoutMills": "24000",
    "transactionCheckInterval": "30000",
    "transactionCheckMax": "15",
    "transactionTimeOut": "6000",
}


def java(home: Path, address: str, main_class: str, *arguments: object) -> Any:
    """Starts one of RocketMQ's programs. All of its sockets are bound to the loopback address."""
    command = [
        "java",
        "-Xmx300m",
        "-XX:+UseSerialGC",
        "-XX:TieredStopAtLevel=1",
        "-XX:-UsePerfData",
        "-Djava.net.preferIPv4Stack=true",
        f"-Duser.home={home}",
        "-cp",
        driver.CLASSPATH,
    ]
    if main_class == BROKER:
        command.append("-Drmq.logback.configurationFile=rmq.broker.logback.xml")
    environment = {
        "PATH": os.environ["PATH"],
        "ROCKETMQ_HOME": str(home),
        "LD_PRELOAD": os.environ["INTEROP_HOST_SOCKETS"],
        "DRYDOCK_HOST": str(int(ipaddress.IPv4Address(address))),
        "DRYDOCK_HOST_MASK": str(0xFFFFFF00),
    }
    return driver.child(
        [*command, f"org.apache.rocketmq.{main_class}", *map(str, arguments)],
        cwd=home,
        env=environment,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
    )


def imported(out: Path, *options: object) -> Any:
    done = drydock("import", *options, "--out", out)
    return json.loads(out.read_text()) if done.returncode == 0 else {"conf": [], "missing": [done.stderr]}


def settings(cluster: Any) -> list[dict[str, str]]:
    return [
        {
            key: entry["value"]
            for key, entry in broker["values"].items()
            if not any(word in key for word in DERIVED)
            and entry["value"] not in (DEFAULTS.get(key), "<redacted>")
        }
        for broker in cluster["conf"]
    ]


def check(report: Any, home: Path) -> None:
    addresses = driver.loopback_addresses()
    server, master, slave = (next(addresses) for _ in range(3))
    out = home / "cluster.json"
    files = {
        address: driver.write_conf(
            home / f"{role}.conf",
            brokerClusterName="east",
            brokerName="orders",
            brokerId=number,
            brokerRole=role,
            flushDiskType="SYNC_FLUSH",
            totalReplicas=2,
            inSyncReplicas=2,
            brokerIP1=address,
            brokerIP2=address,
            namesrvAddr=f"{server}:9876",
            storePathRootDir=home / role,
            mappedFileSizeCommitLog=8 << 20,
            timerWheelEnable="false",
            metricsGrpcExporterHeader=SECRET,
        )
        for number, (address, role) in enumerate([(master, "SYNC_MASTER"), (slave, "SLAVE")])
    }
    wanted = settings(imported(out, "--conf", *files.values()))
    assert any("boot success" in line for line in java(home, server, "namesrv.NamesrvStartup").stdout)
    for broker in [java(home, address, BROKER, "-c", file) for address, file in files.items()]:
        assert any("boot success" in line for line in broker.stdout)

    # A store in memory is not simulated, so each reader must report it.
    in_memory = ["storePathRootDir"] if home.is_relative_to("/dev/shm") else []

    def same(name: str, cluster: Any, count: int) -> None:
        report.check(
            f"{name} gives the settings of the files, and no secret",
            len(wanted) == 2
            and settings(cluster) == wanted[:count]
            and [fact["supplied_by"] for fact in cluster["missing"]] == in_memory * count
            and not cluster["warnings"]
            and SECRET not in str(cluster)
            and cluster["lists_all_brokers"] == (count == 2),
            f"{wanted}\n{settings(cluster)}\n{cluster}",
        )

    def dumped(*command: Any) -> Any:
        (home / "dump.txt").write_text(java(home, master, *command).communicate(timeout=driver.LIMIT_S)[0])
        return imported(out, "--conf", home / "dump.txt")

    end = time.monotonic() + 45  # A broker repeats its registration after 30 s at the latest.
    while len((live := imported(out, "--from", server))["conf"]) < 2 and time.monotonic() < end:
        time.sleep(0.2)
    same("import --from", live, 2)
    report.check("import --from finds the release", live["values"]["rocketmq"]["value"] == "5.3.3")
    admin = ["tools.command.MQAdminStartup", "getBrokerConfig", "-n", f"{server}:9876"]
    same("getBrokerConfig -c", dumped(*admin, "-c", "east"), 2)
    same("getBrokerConfig -b", dumped(*admin, "-b", f"{master}:10911"), 1)
    for key in ("brokerClusterName", "brokerName", "brokerId"):  # mqbroker does not print these.
        del wanted[0][key]
    same("mqbroker -p", dumped(BROKER, "-c", files[master], "-p"), 1)
    short = dumped(BROKER, "-c", files[master], "-m")
    report.check(
        "mqbroker -m gives a part of the settings, and the HA mode is a missing fact",
        "SYNC_FLUSH" in str(short)
        and settings(short)[0].items() <= wanted[0].items()
        and "enableControllerMode" in str(short["missing"]),
        str(short),
    )


def main() -> int:
    report = tap.Report()
    with driver.work_folder() as folder:
        check(report, Path(folder))
    return int(report.finish())


if __name__ == "__main__":
    sys.exit(main())
