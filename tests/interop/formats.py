"""Compressed bodies between RocketMQ's client and Drydock's, and records of version 2 that Drydock's broker
writes. Prints TAP."""

import sys
from pathlib import Path

import driver
from brokers import SIZES, Served, conf_file, numbers
from driver import Driver, difference, drydock, recovered_by_drydock, tap

GROUP = "g" * 125  # Its retry topic has 132 bytes.
MAGIC_V2 = bytes.fromhex("daa320ab")


def compressed_by_java(report, jvm, name_server):
    for kind in ("ZLIB", "LZ4", "ZSTD"):
        at = {"name_server": name_server, "topic": f"java-{kind}"}
        jvm("send", **at, count=1, how="sync", repeats=1000, compression=kind)
        read = jvm("lite_pull", **at, count=1)["messages"]
        report.check(f"{kind}: 6,000 bytes are stored compressed, and RocketMQ's client gets them back",
                     [(one["body"], one["record_bytes"] < 1000) for one in read] == [("body-0" * 1000, True)],
                     str(read))
        done = drydock("consume", "--namesrv", name_server, "--topic", at["topic"], "--body")
        told = done.stdout + done.stderr
        if kind == "ZLIB":
            report.check("ZLIB: drydock consume shows the body as it was sent",
                         done.returncode == 0 and f'"{"body-0" * 1000}"' in done.stdout, told)
        else:
            report.check(f"{kind}: drydock consume says that it does not read that",
                         done.returncode == 1 and "not LZ4 or ZSTD" in told and "key-0" not in done.stdout, told)


def compressed_by_drydock(report, jvm, name_server, broker):
    """A body is a function of its key, so the same one is sent twice: as it is, and with --compress."""
    for size, compressed in ((4095, False), (4096, True), (20_000, True)):
        topic = f"drydock-{size}"
        for options in ((), ("--compress",)):
            drydock("send", "--to", f"{broker}:10911", "--topic", topic, "--queue", 0,
                    "--body-size", f"{size}B", *options)
        plain, other = jvm("lite_pull", name_server=name_server, topic=topic, count=2)["messages"]
        report.check(f"drydock send --compress, {size} bytes: {'' if compressed else 'not '}compressed,"
                     " and RocketMQ's client gets the body",
                     plain["body"] == other["body"] and plain["record_bytes"] > size
                     and (plain["record_bytes"] != other["record_bytes"]) == compressed,
                     f"records of {plain['record_bytes']} and {other['record_bytes']} bytes")


def retried_by_a_long_group(report, jvm, name_server):
    at = {"name_server": name_server, "topic": "retried"}
    jvm("send", **at, count=4, how="sync")
    read = jvm("push", **at, group=GROUP, count=8, fails_once=True, wait_s=60)["messages"]
    report.check("a group of 125 characters gets again what it has failed",
                 numbers(read) == sorted([*range(4)] * 2), str(read))
    return jvm("lite_pull", name_server=name_server, topic=f"%RETRY%{GROUP}", count=4)["messages"]


def version_2(report, jvm, store, conf, retried):
    log = (store / "commitlog" / ("0" * 20)).read_bytes()
    magics = [log[one["physical"] + 4:one["physical"] + 8] for one in retried]
    report.check("what RocketMQ's client reads of its retry topic are records of version 2",
                 magics == [MAGIC_V2] * 4, str(magics))
    theirs = jvm("recover", directory=driver.copy_store(store, f"{store}-copy"), **SIZES)
    told = difference(theirs, recovered_by_drydock(store, conf))
    report.check("RocketMQ recovers that store as Drydock does", not told, told)


def main():
    report = tap.Report()
    addresses = driver.loopback_addresses()
    with driver.work_folder() as folder, Driver(folder) as jvm:
        name_server, broker, store = f"{next(addresses)}:9876", next(addresses), Path(folder) / "store"
        Served("nameserver", "--listen", name_server)
        conf = conf_file(folder, namesrvAddr=name_server, messageDelayLevel="1s 1s 1s")
        served = Served("broker", "--conf", conf, "--store", store, "--listen", broker)
        driver.await_route(jvm, name_server)
        compressed_by_java(report, jvm, name_server)
        compressed_by_drydock(report, jvm, name_server, broker)
        retried = retried_by_a_long_group(report, jvm, name_server)
        served.stop()
        version_2(report, jvm, store, conf, retried)
    return report.finish()


if __name__ == "__main__":
    sys.exit(main())
