"""RocketMQ's proxy, its gRPC client and its access control, on the jars."""

import json
import sys

from jars import ROOT, drill, main, run

ROUTED = {"brokers": {"a": {}}, "name_servers": {"n": {}}}
SMALL = {"mappedFileSizeCommitLog": 1 << 24}
SECRET = "Zq8-the-users-own-secret"
COMPOSE = """services:
  namesrv:
    image: apache/rocketmq:5.3.3
    command: sh mqnamesrv
  broker:
    image: apache/rocketmq:5.3.3
    environment: [NAMESRV_ADDR=namesrv:9876]
    volumes: ["./broker.conf:/home/rocketmq/broker.conf"]
    command: sh mqbroker -c /home/rocketmq/broker.conf{}
"""
PROXY = """
  proxy:
    image: apache/rocketmq:5.3.3
    environment: [NAMESRV_ADDR=namesrv:9876]
    command: sh mqproxy"""


def deployment(session, ending):
    folder = session.folder / "deployment"
    folder.mkdir()
    (folder / "compose.yml").write_text(COMPOSE.format(ending))
    (folder / "broker.conf").write_text("flushDiskType=SYNC_FLUSH\nmappedFileSizeCommitLog=16777216\n")
    return ["--conf", folder]


def written(session):
    files = (file for file in (session.folder / "out").rglob("*") if file.is_file())
    return "".join(file.read_text(errors="replace") for file in files)


def separate_proxy(session):
    job = [*deployment(session, PROXY), "--faults", "proxy-kill,proxy-partition"]
    runs = run(session, "the main job breaks the proxy", job, 0)
    kinds = sorted(each["faults"][0]["kind"] for each in runs)
    session.check("by a kill and a partition", kinds == ["net.partition", "process.kill"], str(kinds))
    for each in runs:
        metrics = each["metrics"]
        session.check("sends stop, although no broker does", metrics["rto.client"] > 1e9, str(metrics))
        session.check("all messages arrive", metrics["undelivered"] == 0 < each["deliveries"]["delivered"])
        line = each["health"]["first_exception"]
        session.check("the first new exception follows the fault",
                      "Exception" in line and float(line.split()[0]) * 1e9 >= each["faults"][0]["began_ns"],
                      line)


def local_proxy(session):
    job = [*deployment(session, " --enable-proxy"), "--faults", "process-kill"]
    (result,) = run(session, "a broker with its own proxy survives a kill", job, 0)
    session.check("the gRPC client has sent", "grpc-acked" in written(session))
    session.check("all arrive", result["metrics"]["undelivered"] == 0 < result["deliveries"]["delivered"])


def grpc_kinds(session):
    file = ROOT / "scenarios/rocketmq/proxy-kinds.json"
    for result in run(session, "all kinds cross both faults", [file, "--rocketmq", "5.4.0", "--verify"], 0):
        session.check("the run repeats", result["divergence"] == "")
        delivered = [account["delivered"] for account in result["accounts"]]
        session.check("each kind is delivered", len(delivered) == 4 and min(delivered) > 0, str(delivered))


def proxy_defects(session):
    """These drills expect the damage."""
    for name in ("acl-pop", "proxy-fifo", "proxy-restart"):
        run(session, f"{name} shows its defect", [ROOT / f"scenarios/rocketmq/{name}.json"], 0)


def proxy_remedies(session):
    """With the remedy from the table of defects, the harm that each drill expects is absent."""

    def metrics_with(name, settings):
        words = ["--set", "topology/proxies=" + json.dumps({"conf": settings})]
        runs = run(session, f"{name} misses its harm", [ROOT / f"scenarios/rocketmq/{name}.json", *words], 1)
        return [each["metrics"] for each in runs]

    caches = ("topicConfigCache", "subscriptionGroupConfigCache")
    lives = {f"{cache}{life}Seconds": 3600 for cache in caches for life in ("Refresh", "Expired")}
    (fifo,) = metrics_with("proxy-fifo", lives)
    session.check("all FIFO messages arrive", fifo["undelivered"] == 0 < fifo["delivered"], str(fifo))
    outages = [each["rto.client"] for each in metrics_with("proxy-restart", {"grpcShutdownTimeSeconds": 1})]
    session.check("a clean restart is short", max(outages) < 30e9, str(outages))


def dropped_acks(session):
    """A full disk drops the ACKs of pops. The messages come again, although no offset moves back."""
    file = drill(
        session,
        clients="grpc",
        topology=ROUTED | {"proxies": {}},
        conf={"a": SMALL},
        load={"producers": {"p": {"rate": "5/s"}}, "consumers": {"c": {"pop": {"unacked": "0%"}}}},
        phases={"warm": "15 s"},
        faults={"full": [{"do": "disk.fill", "on": "a", "used": "95%", "for": "25 s"}]},
    )
    run(session, "nothing is lost", [file], 0)
    findings = json.loads((session.folder / "out/result.json").read_text())["findings"]
    causes = [each["cause"] for each in findings if each["symptom"] == "redeliveries"]
    session.check("no saved offset is blamed", causes == ["unknown"], str(findings))


def confirmed_proxy(session):
    """A loss window needs Drydock's own clients, so it bypasses the proxy."""
    job = [*deployment(session, PROXY), "--faults", "read-only", "--confirm", "--out", "out"]
    session.run("run", *job)
    rows = json.loads((session.folder / "out/result.json").read_text())["confirmation"]["rows"]
    outcomes = [row["now"]["outcome"] for row in rows]
    session.check("the jars answer", outcomes != [] and "no-answer" not in outcomes, str(rows))


def upgrade_job(session):
    """With seed 1 on JDK 8, two threads spin for the lock of SYNC_FLUSH when the load begins."""
    job = [*deployment(session, PROXY), "--rocketmq", "5.2.0", "--jdk", 8, "--to", "5.3.3"]
    runs = run(session, "all servers are upgraded under gRPC clients", ["upgrade", *job], 0)
    session.check("and rolled back", [len(each["steps"]) for each in runs] == [3, 6])


def unused_proxy(session):
    """A remoting client sends through only one of its proxies."""
    faults = {}
    for name in ("proxy-1", "proxy-2"):
        faults[f"kill-{name}"] = [{"do": "process.kill", "on": name, "for": "5 s"}]
        faults[f"cut-{name}"] = [{"do": "net.partition", "on": "a", "from": name, "for": "25 s"}]
        faults[f"upgrade-{name}"] = [{"do": "operator.upgrade", "on": name, "to": "5.3.3"}]
    file = drill(
        session,
        clients="rocketmq",
        topology=ROUTED | {"proxies": {"count": 2}},
        conf={"a": SMALL},
        load={"producers": {"p": {"rate": "5/s", "proxy": True}}},
        faults=faults,
        phases={"warm": "6 s"},
        expectations=["rto.client < 90 s"],
    )
    verdicts = sorted(each["verdict"] for each in run(session, "one proxy's faults miss", [file], 4))
    session.check("and the other's count", verdicts == 3 * ["inconclusive"] + 3 * ["pass"], str(verdicts))


def idle_proxy(session):
    """The kill tests nothing if the proxy's only client has finished, or begins afterwards."""
    via = {"rate": "5/s", "proxy": True, "messages": 5}
    for producers, consumers, missed in (
        ({"via": via}, {}, True),
        ({}, {"c": {"proxy": True, "after": "18 s"}}, True),
        ({}, {"c": {"proxy": True}}, False),
    ):
        file = drill(
            session,
            {"do": "process.kill", "on": "proxy-1", "when": "0 s", "for": "1 s"},
            clients="rocketmq",
            topology=ROUTED | {"proxies": {}},
            conf={"a": SMALL},
            load={"producers": {"p": {"rate": "5/s"}} | producers, "consumers": consumers},
            phases={"warm": "6 s", "hold": "20 s"},
        )
        (result,) = run(session, "the drill runs", [file], 0)
        doubted = "no process that the load uses" in str(result["doubts"])
        session.check(f"the doubt with {producers or consumers}", doubted == missed, str(result["doubts"]))


def lost_proxy(session):
    """A direct producer keeps the topic writable, so the rto metrics do not show the other one."""
    file = drill(
        session,
        {"do": "host.destroy", "on": "proxy-1", "when": "2 s"},
        clients="rocketmq",
        topology=ROUTED | {"proxies": {}},
        conf={"a": SMALL},
        load={"producers": {"p": {"rate": "5/s", "proxy": True}, "d": {"rate": "5/s"}}},
        phases={"hold": "20 s"},
    )
    run(session, "the topic stays writable", [file], 0)
    risks = json.loads((session.folder / "out/result.json").read_text())["judgement"]["risks"]
    session.check("the producer behind the proxy is a risk", "dead-producer" in str(risks), str(risks))


def proxy_outages(session):
    """The broker is back early, and the proxy's caches then fail the sends with changing errors."""
    for fault, client in (
        ({"do": "process.kill", "for": "5 s"}, {"proxy": True}),
        ({"do": "host.new-address", "for": "3 s"}, {"client": "grpc"}),
    ):
        file = drill(
            session,
            fault | {"on": "a"},
            clients="rocketmq",
            topology=ROUTED | {"proxies": {}},
            conf={"a": SMALL},
            load={"producers": {"p": client | {"rate": "5/s"}}, "consumers": {"c": client}},
            timing={"pre_touch": "instant", "host_boot": "5 s"},
            phases={},
        )
        (result,) = run(session, f"writes resume after {fault['do']}", [file], 0)
        stages = result["rto"]["client_stages_ns"]
        session.check("most of it is not explained", max(stages, key=stages.get) == "unknown", str(stages))
        session.check("the client gets no part of it", stages["client_retry"] == stages["route_refresh"] == 0)
        diagnoses = json.loads((session.folder / "out/result.json").read_text())["diagnoses"]
        (outage,) = (each for each in diagnoses if each["symptom"] == "outage")
        session.check(
            "no single error explains it", outage["text"].endswith(f"s after {fault['do']} on a"), str(outage)
        )
        session.check("no message was too large", "message-too-large" not in str(diagnoses), str(diagnoses))


def cut_off_group(session):
    """The gRPC client repeats its attempts at the other group, and does not report that."""
    file = drill(
        session,
        {"do": "net.partition", "on": "proxy-1", "from": "b", "for": "40 s"},
        clients="grpc",
        topology=ROUTED | {"brokers": {"a": {}, "b": {}}, "proxies": {}},
        conf={"a": SMALL, "b": SMALL},
        load={"producers": {"p": {"rate": "5/s"}}, "consumers": {}},
        phases={"warm": "15 s"},
        expectations=[{"of": "b", "every_run": "group.outage < 15 s"}],
    )
    (result,) = run(session, "the limit is broken", [file], 1)
    healthy, cut_off = (group["outage_ns"] for group in result["groups"])
    session.check(
        "only b is down, for the whole cut", healthy == 0 and cut_off >= 39e9, str(result["groups"])
    )


def silent_group(session):
    """The group is destroyed before its first acknowledgement, and the gRPC client hides its failures."""
    file = drill(
        session,
        {"do": "host.destroy", "on": "b"},
        {"do": "load.start", "on": "p", "when": "1 s"},
        clients="grpc",
        topology=ROUTED | {"brokers": {"a": {}, "b": {}}, "proxies": {}},
        conf={"a": SMALL, "b": SMALL},
        topics={"own": {"groups": ["a"]}, "drill": {}},
        load={"producers": {"p": {"rate": "5/s"}, "q": {"rate": "5/s", "topic": "own"}}, "consumers": {}},
        phases={"hold": "40 s"},
        expectations=["group.outage < 20 s"],
    )
    (result,) = run(session, "the limit is undecided", [file], 4)
    session.check("for one producer", result["groups"][1]["unserved_producers"] == 1, str(result["groups"]))
    judgement = json.dumps(json.loads((session.folder / "out/result.json").read_text())["judgement"])
    session.check("the fault is not called unfelt", "fault-unfelt" not in judgement, judgement)


def direct_outage(session):
    """The longest outage is that of a direct producer, so its stages are known."""
    direct = {"rate": "5/s", "topic": "own", "route_poll": "90 s"}
    file = drill(
        session,
        {"do": "host.new-address", "on": "a", "for": "3 s"},
        clients="rocketmq",
        topology=ROUTED | {"proxies": {}},
        conf={"a": SMALL},
        load={"producers": {"p": {"client": "grpc", "rate": "5/s"}, "d": direct}},
        phases={"warm": "2 s", "hold": "100 s"},
    )
    (result,) = run(session, "both topics take writes again", [file], 0)
    stages = result["rto"]["client_stages_ns"]
    session.check("it waits for its route", max(stages, key=stages.get) == "route_refresh", str(stages))


def hidden_outage(session):
    """A direct producer of the same topic does not hide that the proxy was down."""
    file = drill(
        session,
        {"do": "process.kill", "on": "proxy-1", "for": "8 s"},
        clients="rocketmq",
        topology=ROUTED | {"proxies": {}},
        conf={"a": SMALL},
        load={"producers": {"p": {"client": "grpc", "rate": "5/s"}, "d": {"rate": "5/s"}}},
        phases={"warm": "2 s", "hold": "40 s"},
        expectations=["rto < 5 s"],
    )
    (result,) = run(session, "the limit is exceeded", [file], 1)
    session.check("by the proxy's outage", result["metrics"]["rto.client"] > 8e9, str(result["metrics"]))


def proxy_on_linux(session):
    done = session.run("run", "rocketmq/proxy-restart", "--world", "rocketmq", "--seed", 1, "--json")
    for cell in json.loads(done.stdout)["cells"]:
        metrics = cell["runs"][0]["metrics"]
        lost = (metrics["acked_loss"], metrics["pop.lost"], metrics["undelivered"])
        session.check(f"{cell['id']} loses nothing", lost == (0, 0, 0), str(metrics))
        session.check("unacked messages come back", metrics["pop.returned"] > 0)


def upgraded_proxy(session):
    file = drill(
        session,
        {"do": "operator.upgrade", "on": "proxy-1", "to": "5.3.3", "when": "0 s"},
        rocketmq="5.2.0",
        topology=ROUTED | {"proxies": {}},
        conf={"a": SMALL},
        load={"producers": {"p": {"rate": "5/s", "proxy": True}}, "consumers": {"c": {"proxy": True}}},
        phases={"warm": "5 s"},
    )
    (result,) = run(session, "remoting clients cross the upgrade of their proxy", [file], 0)
    session.check("sends stop meanwhile", result["metrics"]["rto.client"] > 1e9)
    session.check(
        "the new jars run", "proxy-1#2 drydock: the JVM starts with RocketMQ 5.3.3" in written(session)
    )


def with_access_control(session, version, conf):
    """Runs a pair with both kinds of client, and returns all text that the run has written."""
    file = drill(
        session,
        {"do": "operator.restart", "on": "a", "when": "0 s", "for": "0 s"},
        rocketmq=version,
        topology=ROUTED | {"brokers": {"a": {}, "b": {"role": "slave"}}},
        conf={name: SMALL | conf for name in "ab"},
        load={
            "producers": {"p": {"rate": "5/s"}, "q": {"rate": "5/s", "client": "rocketmq"}},
            "consumers": {"c": {}, "d": {"client": "rocketmq"}},
        },
        phases={"warm": "15 s"},
    )
    (result,) = run(session, f"{version} passes with access control", [file], 0)
    session.check("both consumers are served", all(each["delivered"] > 0 for each in result["accounts"]))
    return written(session)


def access_1(session):
    text = with_access_control(session, "4.9.4", {"aclEnable": True})
    session.check("the broker has it on", "INFO aclEnable=true" in text)


def access_1_upgraded(session):
    """RocketMQ 5.3.3 has no ACL 1, and no store for the accounts of ACL 2 unless one is set."""
    upgrade = {"do": "operator.upgrade", "on": "a", "to": "5.3.3", "when": "0 s"}
    for version, faults in (("5.3.3", []), ("5.2.0", [upgrade])):
        file = drill(session, *faults, rocketmq=version, conf={"a": SMALL | {"aclEnable": True}})
        run(session, f"a broker of {version} with aclEnable starts", [file], 0)


def local_access(session):
    conf = {}
    for check in ("authentication", "authorization"):
        provider = f"org.apache.rocketmq.auth.{check}.provider.Local{check.title()}MetadataProvider"
        conf |= {f"{check}Enabled": True, f"{check}MetadataProvider": provider}
    file = drill(
        session,
        clients="grpc",
        topology=ROUTED | {"proxies": {"mode": "local", "conf": conf}},
        conf={"a": SMALL | conf},
        load={"producers": {"p": {"rate": "5/s"}}, "consumers": {"c": {}}},
        phases={"warm": "10 s"},
    )
    (result,) = run(session, "a proxy in local mode knows the account", [file], 0)
    session.check("messages arrive", result["deliveries"]["delivered"] > 0)


def access_2(session):
    provider = "org.apache.rocketmq.auth.{}.provider.Local{}MetadataProvider"
    conf = {"initAuthenticationUser": json.dumps({"username": "admin", "password": SECRET})}
    for check in ("authentication", "authorization"):
        conf |= {f"{check}Enabled": True, f"{check}MetadataProvider": provider.format(check, check.title())}
    refusal = "username cannot be null"
    session.check("an unsigned slave is refused", refusal in with_access_control(session, "5.3.3", conf))
    conf["innerClientAuthenticationCredentials"] = json.dumps({"accessKey": "admin", "secretKey": SECRET})
    text = with_access_control(session, "5.3.3", conf)
    session.check("a slave with credentials is accepted", refusal not in text)
    session.check("no file has the secret", SECRET not in text)


def refused_access(session):
    """Without a store for accounts, a broker refuses every send with the code of a read-only one."""
    conf = {"a": SMALL | {"authenticationEnabled": True, "authorizationEnabled": True}}
    file = drill(
        session, clients="rocketmq", topology=ROUTED, conf=conf, load={"producers": {"p": {"rate": "5/s"}}}
    )
    session.run("run", file, "--world", "sim-rocketmq", "--seed", 1, "--out", "out")
    result = json.loads((session.folder / "out/result.json").read_text())
    statuses = result["cells"][0]["runs"][0]["statuses"]
    session.check("the sends get NO_PERMISSION", statuses["no-permission"] > 0, str(statuses))
    causes = [each["cause"] for each in result["diagnoses"]]
    session.check("the broker is not called read-only", causes and "no-permission" not in causes, str(causes))


if __name__ == "__main__":
    parts = (separate_proxy, local_proxy, grpc_kinds, proxy_defects, proxy_on_linux, upgraded_proxy)
    access = (access_1, access_1_upgraded, local_access, access_2, refused_access)
    sys.exit(
        main(
            *parts,
            proxy_remedies,
            unused_proxy,
            idle_proxy,
            lost_proxy,
            proxy_outages,
            direct_outage,
            hidden_outage,
            cut_off_group,
            silent_group,
            dropped_acks,
            confirmed_proxy,
            upgrade_job,
            *access,
        )
    )
