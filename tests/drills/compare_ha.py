"""The comparison of the HA modes. Prints TAP.

DRYDOCK=build/tools/cli/drydock python3 tests/drills/compare_ha.py [PART ...]
"""

import json
import os
import sys

from command_test import Session, main

SEEDS = ["--seed", "1..20" if os.environ.get("DRYDOCK_LONG") else "1"]
REPLICATED = ["classic", "controller", "dledger"]
ONE_COPY = ["k8s-pv", "shared-fs", "fenced"]
BODY_BYTES = 1024


def read(session: Session, path):
    return json.loads((session.folder / path).read_text())


def comparison(session: Session) -> None:
    done = session.run("run", "compare-ha", *SEEDS, "--out", "out")
    session.check("all runs pass their checks", done.returncode == 0, done.stdout + done.stderr)
    figures = read(session, "out/result.json")["comparison"]
    outage, loss, steady = figures["outage_ns"], figures["acked_loss"], figures["steady_state"]

    def check(fact, holds):
        session.check(fact, holds, done.stdout)

    check(
        "every figure is known for every mode",
        all(
            sorted(row) == sorted(REPLICATED + ONE_COPY) for rows in figures.values() for row in rows.values()
        ),
    )
    crash, unmanaged = outage["node-crash"], outage["control-plane-outage"]
    check("every mode recovers from a node crash", all(figure["p99"] for figure in crash.values()))
    check("fenced needs no control plane", unmanaged["fenced"] == crash["fenced"])
    check(
        "k8s-pv and Controller mode never recover without their control planes",
        unmanaged["k8s-pv"]["p50"] is None and unmanaged["controller"]["p50"] is None,
    )
    check(
        "only the modes that wait for an operator are marked as assumed after a crash",
        {mode for mode, figure in crash.items() if figure["assumed"]} == {"classic", "k8s-pv"},
    )
    check(
        "the replicated modes lose nothing",
        all(row[mode] == 0 for row in loss.values() for mode in REPLICATED),
    )
    check("the watchdog keeps fenced from losing messages in a hang", loss["io-hang"]["fenced"] == 0)
    plans = set()
    for mode in REPLICATED + ONE_COPY:
        cells = {cell["id"]: cell["runs"] for cell in read(session, f"out/{mode}/result.json")["cells"]}
        run = cells["fault=disk-loss"][0]
        plans.add(json.dumps(cells["fault=node-crash"][0]["plan"][0]))
        if mode in ONE_COPY:
            check(f"{mode} never recovers without its disk", outage["disk-loss"][mode]["p50"] is None)
            check(
                f"{mode} loses everything with its disk",
                run["metrics"]["acked_loss"] == run["loss"]["acked"] > 0,
            )
        copies = figures["needs"]["disks"][mode]
        # A record adds less than half a body, and a sync rewrites at most one page and the journal.
        check(
            f"{mode} writes and sends each message once for each copy",
            all(
                copies <= steady[key][mode] / BODY_BYTES < 3 * copies
                for key in ("written_bytes", "sent_bytes")
            ),
        )
        in_flight = steady["sends_per_s"][mode] * steady["latency_p50_ns"][mode] / 1e9
        check(f"{mode}: rate and latency fit 64 senders (Little's law)", 32 < in_flight < 80)
    check("a seed crashes the host at the same time in every mode", len(plans) == 1)
    page = (session.folder / "out/report.html").read_text()
    check(
        "the chart draws an outage that never ends",
        "<figcaption>zone loss<" in page and '"unbounded"' in page,
    )
    check("the table says what the mark means", "* marks an outage" in done.stdout)


def own_cluster(session: Session) -> None:
    (session.folder / "m.conf").write_text(
        "brokerRole=SYNC_MASTER\ninSyncReplicas=2\ntotalReplicas=2\nflushIntervalCommitLog=123\n"
    )

    def effective(mode):
        return json.loads(session.run("check", f"compare-ha/{mode}", "--conf", "m.conf").stdout)

    fenced = effective("fenced")["conf"]["master"]
    session.check(
        "another mode keeps the storage settings and drops those of replication",
        str(fenced["flushIntervalCommitLog"]) == "123" and "inSyncReplicas" not in fenced,
        str(fenced),
    )
    session.check(
        "yours keeps its own shape",
        sorted(effective("yours")["topology"]["brokers"]) == ["master", "slave-1"],
    )
    done = session.run("run", "compare-ha/classic", "--seed", 1, "--operator-delay", "7m", "--json")
    outages = [run["metrics"]["rto"] for cell in json.loads(done.stdout)["cells"] for run in cell["runs"]]
    session.check(
        "the faults last long enough for a slow operator", 420e9 < max(outages) < 600e9, str(outages)
    )


def bad_input(session: Session) -> None:
    for arguments, words in (
        (["compare-ha/yours"], "--conf"),
        (["compare-ha/raft"], "compare-ha/dledger"),
        (["compare-ha/controller", "--rocketmq", "4.9.4"], "does not have this mode"),
    ):
        done = session.run("run", *arguments)
        session.check(
            f"{' '.join(arguments)} is refused in one line",
            done.returncode == 2 and words in done.stderr and done.stderr.count("\n") == 1,
            done.stderr,
        )


if __name__ == "__main__":
    sys.exit(main(comparison, own_cluster, bad_input))
