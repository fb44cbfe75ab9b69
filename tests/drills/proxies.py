"""Proxies in the user's files and in drills, and the steps of clients. No JVM runs here."""

import json
import sys

from command_test import ROOT, main
from whole_job import Answer, write

IMAGE = "apache/rocketmq:5.3.3"
ROUTED = {"brokers": {"a": {}}, "name_servers": {"n": {}}}
SECRET = "Zq8-the-users-own-secret"


def compose(session, broker="", proxies=(), settings=None):
    services = {
        "ns": {"image": IMAGE, "command": "sh mqnamesrv"},
        "a": {"image": IMAGE, "command": "sh mqbroker -n ns:9876" + broker},
    }
    for index, command in enumerate(proxies):
        services[f"p{index}"] = {"image": IMAGE, "command": command}
    for name, service in services.items():
        service |= {"restart": "always", "volumes": ["./store:/home/rocketmq/store"] if name == "a" else []}
        if settings is not None:
            write(session, "rmq-proxy.json", json.dumps(settings))
            service["volumes"].append("./rmq-proxy.json:/home/rocketmq/rocketmq-5.3.3/conf/rmq-proxy.json")
    lines = (f"  {name}: {json.dumps(service)}" for name, service in services.items())
    return write(session, "compose.yaml", "services:", *lines)


def drill(session, *faults, **keys):
    scenario = {"topology": ROUTED, "load": {"producers": {"p": {}}}, "expectations": ["acked_loss = 0"]}
    scenario |= {"faults": {"plan": faults}} if faults else {}
    return write(session, "drill.json", json.dumps(scenario | keys))


def bound_proxies(session, *words):
    """Returns the section that a drill with proxies gets from the user's files."""
    file = drill(session, topology=ROUTED | {"proxies": {}})
    return Answer(session, "out", file, *words, "--seed=1").result["scenario"]["topology"]["proxies"]


def deployments(session):
    settings = {"rocketMQClusterName": "DefaultCluster", "grpcShutdownTimeSeconds": 5, "grpcServerPort": 9000}
    settings |= {"innerClientAuthenticationCredentials": SECRET, "futureToken": SECRET}
    file = compose(session, proxies=["sh mqproxy -n ns:9876"] * 2, settings=settings)
    session.expect("the deployment is imported", ["import", "--conf", file, "--out", "cluster.json"], 0)
    for words in (["--conf", file], ["--cluster", "cluster.json"]):
        section = bound_proxies(session, *words)
        session.check(f"{words[0]} gives two proxies", len(section["hosts"]) == 2, str(section))
        keys = {"rocketMQClusterName": "DefaultCluster", "grpcShutdownTimeSeconds": 5}
        session.check("with their settings, but not their port", section["conf"] == keys, str(section))
    outputs = [session.folder / "cluster.json", *(session.folder / "out").iterdir()]
    session.check("no file has the secret", not any(SECRET in each.read_text() for each in outputs))
    local = bound_proxies(session, "--conf", compose(session, " --enable-proxy"))
    session.check("--enable-proxy is the local mode", local["mode"] == "local", str(local))


def mistakes(session):
    start = ["sh mqproxy -n ns:9876"]
    for proxies, name, status in (
        (start, "DefaultCluster", 0),
        (start, "Other", 2),
        (["sh mqproxy"], "DefaultCluster", 2),
    ):
        file = compose(session, proxies=proxies, settings={"rocketMQClusterName": name})
        words = ["run", drill(session), "--conf", file, "--strict", "--seed=1"]
        session.expect(f"--strict with {proxies[0]} and the cluster {name}", words, status)
    file = compose(session, proxies=start)
    text = (session.folder / "compose.yaml").read_text().splitlines()
    write(session, "compose.yaml", *text[:-1], text[-1].replace('"always"', '"no"'))
    words = ["run", drill(session), "--conf", file, "--strict", "--seed=1"]
    session.expect("a proxy that nothing restarts is a mistake", words, 2, "nothing restarts p0")
    file = compose(session, proxies=start, settings={})
    write(session, "rmq-proxy.json", "{", '"proxyMode": }')
    session.expect("a malformed file is named", ["run", "--conf", file], 2, "rmq-proxy.json:2")


def directory(session):
    (session.folder / "conf").mkdir()
    write(session, "conf/broker.conf", "flushDiskType=SYNC_FLUSH")
    write(session, "conf/rmq-proxy.json", '{"rocketMQClusterName": "DefaultCluster"}')
    answer = Answer(session, "out", "conf", "--faults", "process-kill", "--seed=1")
    named = any("--world sim-rocketmq" in notice for notice in answer.result.get("notices", []))
    session.check("a proxy's file is no drill, and the answer names the command", named, answer.shown)


def refusals(session):
    proxied = ROUTED | {"proxies": {}}
    grpc = {"clients": "grpc", "topology": proxied}
    short_pop = {"pop": {"invisible": "5 s"}}
    for text, keys in (
        ("needs a proxy", {"clients": "grpc"}),
        ("no proxy before RocketMQ 5.0", {"topology": proxied, "rocketmq": "4.9.4"}),
        ("chooses its mode", {"topology": ROUTED | {"proxies": {"conf": {"namesrvAddr": "a:1"}}}}),
        ("each broker has a proxy", {"topology": ROUTED | {"proxies": {"mode": "local", "count": 2}}}),
        ("no delay levels", grpc | {"load": {"producers": {"p": {"delay_level": 1}}}}),
        ("invisible time below", grpc | {"load": {"producers": {"p": {}}, "consumers": {"c": short_pop}}}),
        ("one type of message", grpc | {"load": {"producers": {"p": {}, "q": {"keys": 4}}}}),
        ("has this tag", {"load": {"producers": {"p": {}}, "consumers": {"c": {"tags": ["paid"]}}}}),
    ):
        session.expect(text, ["check", drill(session, **keys)], 2, text)
    session.expect("the model gives no PASS for a proxy", ["run", drill(session, **grpc), "--seed=1"], 4)


def steps(session):
    def only_run(status, *faults, **keys):
        answer = Answer(session, "out", drill(session, *faults, **keys), "--seed=1")
        session.check(f"{faults[0]['do']} has the status {status}", answer.status == status, answer.shown)
        return answer.result["cells"][0]["runs"][0]

    producers = {"p": {"rate": "10/s"}, "once": {"topic": "late", "messages": 1}}
    consumers = {"c": {"topic": "late"}}
    start = {"do": "load.start", "on": "once", "when": "1 s"}
    load = {"producers": producers, "consumers": consumers}
    late = only_run(0, start, load=load, phases={"prepare": "30 s"}, demands="safety-and-progress")
    session.check("one message is sent", late["metrics"]["delivered"] == 1, str(late["accounts"]))

    def outage(kind):
        return only_run(0, {"do": kind, "on": "a", "for": "1 s"})["metrics"]["rto.client"]

    session.check("a new address needs a new route", outage("host.new-address") > outage("process.kill"))
    pair = ROUTED | {"brokers": {"a": {}, "b": {"role": "slave"}}}
    demotion = {"do": "operator.demote", "on": "a"}
    only_run(1, demotion, topology=pair)
    promotion = {"do": "operator.promote", "on": "b", "when": "40 s"}
    switched = only_run(0, demotion, promotion, topology=pair, phases={"prepare": "120 s"})
    session.check("the time without a master is an outage", switched["metrics"]["rto.fault"] > 40e9)
    harmless = {"do": "net.delay", "on": "a", "latency": "1 ms", "when": "120 s", "for": "2 s"}
    both = only_run(0, demotion, promotion, harmless, topology=pair, phases={"prepare": "120 s"})
    session.check("also before another fault", both["metrics"]["rto.fault"] > 40e9, str(both["metrics"]))
    shrink = {"do": "operator.create-topic", "on": "a", "topic": "drill", "queues": 1, "when": "1 s"}
    once = {"topics": {"drill": {"queues": 4}}, "load": {"producers": {"p": {"rate": 5, "retries": 0}}}}
    only_run(4, shrink, harmless, expectations=["rto < 500 ms"], **once)
    resend = {"producers": {"p": {"rate": 5, "retries": 0, "resend": {"times": 99, "pause": "1 s"}}}}
    only_run(4, shrink, harmless, expectations=["rto < 500 ms"], **once | {"load": resend})
    only_run(0, shrink, harmless, expectations=["rto < 60 s"], **once)
    only_run(0, shrink | {"queues": 8}, harmless, expectations=["rto < 500 ms"], **once)
    only_run(0, shrink, harmless, **once)
    causes = str(json.loads((session.folder / "out/result.json").read_text())["diagnoses"])
    session.check(
        "a later fault is not blamed for a step's failures",
        "failed-sends" in causes and "net.delay" not in causes,
        causes,
    )
    early = only_run(0, demotion, promotion | {"when": "2 s"}, topology=pair, phases={"prepare": "120 s"})
    causes = str(json.loads((session.folder / "out/result.json").read_text())["diagnoses"])
    session.check("a demoted master is not busy", "broker-busy" not in causes, causes + early["note"])
    waits = {"a": {"brokerRole": "SYNC_MASTER", "inSyncReplicas": 2}}
    only_run(0, {"do": "host.new-address", "on": "a", "for": "1 s"}, topology=pair, conf=waits)
    restart = {"do": "operator.restart", "on": "p", "for": "3 s"}
    stages = only_run(0, restart, load={"producers": {"p": {"rate": 2}}})["rto"]["detailed_stages_ns"]
    session.check(
        "a producer that restarts does not wait for a route meanwhile",
        stages["fault_duration"] > 0.99 * sum(stages.values()),
        str(stages),
    )
    down = {"do": "process.kill", "on": "a", "for": "5 s"}
    only_run(0, down, start, load={"producers": {"p": {}, "once": {"messages": 1}}})
    risks = str(json.loads((session.folder / "out/result.json").read_text())["judgement"])
    session.check("a single send that fails is a risk", "no send of once" in risks, risks)
    pinned = drill(session, {"do": "host.new-address"}, load={"producers": {"p": {"broker": "a"}}})
    session.expect("a client with a fixed address is refused", ["check", pinned], 2, "fixed address")


def blame(session):
    """The producer's stop is the longer outage, but only the consumer's stop repeats messages."""
    load = {"producers": {"p": {"rate": "50/s"}}, "consumers": {"c": {}}}
    for kind in ("process.kill", "process.pause", "operator.restart"):
        producer = {"do": kind, "on": "p", "when": "3 s", "for": "5 s"}
        consumer = {"do": "process.kill", "on": "c", "when": "2 s", "for": "1 s"}
        answer = Answer(session, "out", drill(session, producer, consumer, load=load), "--seed=1")
        (text,) = (each["text"] for each in answer.result["diagnoses"] if each["symptom"] == "redeliveries")
        session.check(f"{kind} of a producer is not blamed", text.endswith("process.kill on c"), text)


def older_symptoms(session):
    """A producer or a consumer that never worked is named, and no later fault is blamed for it."""
    kill = {"do": "process.kill", "on": "a", "for": "1 s"}
    producers = {"p": {"rate": "5/s"}, "big": {"rate": "5/s", "body": "8 KiB"}}
    cut = {"do": "net.partition", "on": "far", "from": "a-host", "when": "1 s"}
    away = {"rate": "5/s", "host": "far"}
    for second, faults, dead in (
        (producers["big"], [], True),
        (producers["big"], [kill], True),
        (producers["big"] | {"messages": 3}, [], True),
        (away, [cut | {"for": "2 s"}], False),
        (away, [{"do": "host.power-loss", "on": "a-host", "for": "1 s"}], False),
    ):
        file = drill(
            session,
            *faults,
            topology=ROUTED | {"hosts": {"far": {}}},
            load={"producers": producers | {"big": second}},
            conf={"a": {"maxMessageSize": 4096}},
            phases={"hold": "20 s", "heal": "1 ms"},
        )
        risks = str(Answer(session, "out", file, "--seed=1").result["judgement"])
        session.check(f"the risk of {second} with {faults}", ("dead-producer" in risks) == dead, risks)
    load = {"producers": {"p": {"rate": "5/s"}}, "consumers": {"c": {}}}
    for permission, symptom in ((2, "late"), (4, "failed-sends")):
        file = drill(
            session, kill, load=load, conf={"a": {"brokerPermission": permission}}, phases={"warm": "20 s"}
        )
        diagnoses = Answer(session, "out", file, "--seed=1").result["diagnoses"]
        texts = [each["text"] for each in diagnoses if each["symptom"] == symptom]
        session.check(
            f"the kill is not the cause of {symptom}",
            len(texts) == 1 and "kill" not in texts[0],
            str(diagnoses),
        )


def hidden_clients(session):
    """A healthy client does not hide that another one has failed, or has not taken part."""
    producers = {"p": {"rate": "5/s"}, "q": {"rate": "5/s", "host": "far"}}
    cut = {"do": "net.partition", "on": "far", "from": "a-host", "for": "8 s"}
    file = drill(session, cut, topology=ROUTED | {"hosts": {"far": {}}}, load={"producers": producers})
    answer = Answer(session, "out", file, "--seed=1")
    session.check(
        "the failed sends are shown", "net.partition" in answer.shown.split("Why")[-1], answer.shown
    )
    for after, absent in (("1 s", False), ("100 s", True)):
        consumers = {"c": {"group": "g"}, "d": {"group": "g", "after": after}}
        kill = {"do": "process.kill", "on": "a", "for": "1 s"}
        file = drill(session, kill, load={"producers": {"p": {"rate": "5/s"}}, "consumers": consumers})
        doubts = str(Answer(session, "out", file, "--seed=1").result["judgement"]["doubts"])
        session.check(f"a member that joins after {after}", ("consumer d began" in doubts) == absent, doubts)


def met_something(session, faults, producer, consumers=None):
    """Returns whether the last fault met the load, which has a direct producer too."""
    load = {
        "producers": {"d": {"rate": "5/s"}, "p": {"rate": "5/s"} | producer},
        "consumers": consumers or {},
    }
    topology = ROUTED | {"proxies": {}, "hosts": {"far": {}}}
    file = drill(session, *faults, topology=topology, load=load, phases={"warm": "6 s", "hold": "40 s"})
    (result,) = Answer(session, "out", file, "--seed=1").result["cells"][0]["runs"]
    return result["faults"][-1]["reach"]["noun"] != "process that the load uses"


def idle_targets(session):
    """A fault tests nothing if the only client that it could meet is stopped or has finished."""
    via = {"proxy": True, "host": "far"}
    done = {"messages": 5}
    on_proxy = {"on": "proxy-1", "when": "2 s"}
    pause = on_proxy | {"do": "process.pause", "for": "3 s"}
    cases = []
    for kind in ("process.kill", "process.pause"):
        for lasts, met in (("15 s", False), ("1 s", True)):
            stop = {"do": kind, "when": "0 s", "for": lasts}
            cases.append(([stop | {"on": "p"}, pause], via, None, met))
            cases.append(([stop | {"on": "c"}, pause], {}, {"c": via}, met))
    for fault in (
        on_proxy | {"do": "net.partition", "for": "3 s"},
        on_proxy | {"do": "net.reset"},
        {"do": "net.partition", "on": "a", "from": "proxy-1", "for": "3 s"},
        {"do": "net.partition", "on": "p", "from": "proxy-1", "for": "3 s"},
        {"do": "net.delay", "on": "p", "latency": "10 ms", "for": "3 s"},
        {"do": "net.reset", "on": "proxy-1", "from": "p"},
        {"do": "load.burst", "on": "p", "rate": "20/s", "for": "2 s"},
    ):
        cases += [([fault], via | done, None, False), ([fault], via, None, True)]
    # A direct client on the same host does not use the link to the proxy.
    for ends in ({"on": "proxy-1", "from": "p"}, {"on": "p", "from": "proxy-1"}):
        cut = ends | {"do": "net.partition", "for": "3 s"}
        neighbours = {"near": {"host": "far"}, "c": {"proxy": True}}
        cases += [([cut], via | done, neighbours, False), ([cut], via, neighbours, True)]
    # The first consumer begins while the proxy starts again.
    kill = {"do": "process.kill", "on": "proxy-1", "when": "0 s", "for": "1 ms"}
    cases += [
        ([kill], {}, {"c": via | {"after": after}}, met) for after, met in (("7 s", True), ("40 s", False))
    ]
    for faults, producer, consumers, met in cases:
        found = met_something(session, faults, producer, consumers)
        session.check(f"{faults} with {producer} and {consumers}", found == met)


def unused_links(session):
    """A working client on the same host does not use a link to another group, or of another kind."""
    topology = {"brokers": {"a": {}, "b": {}}, "name_servers": {"n": {}}, "hosts": {"far": {}}}
    cut = {"do": "net.partition", "on": "far", "for": "35 s"}
    fixed = {"topic": "old", "broker": "b"}
    for fault, neighbour, met in (
        (cut | {"from": "a"}, {"topic": "old"}, False),
        (cut | {"from": "b"}, {"topic": "old"}, True),
        (cut | {"from": "a"}, {"topic": "new"}, True),
        (cut | {"traffic": "name-service"}, {"topic": "old"}, True),
        (cut | {"from": "n"}, fixed, False),
        (cut | {"traffic": "name-service"}, fixed, False),
        (cut | {"traffic": "clients"}, fixed, True),
    ):
        producers = {
            "app": {"topic": "new", "rate": "5/s"},
            "done": {"topic": "new", "rate": "5/s", "host": "far", "messages": 2},
            "neighbour": {"rate": "5/s", "host": "far"} | neighbour,
        }
        topics = {"new": {"groups": ["a"]}, "old": {"groups": ["b"]}}
        file = drill(session, fault, topology=topology, topics=topics, load={"producers": producers})
        (result,) = Answer(session, "out", file, "--seed=1").result["cells"][0]["runs"]
        reach = result["faults"][0]["reach"]
        session.check(f"{fault} beside {neighbour}", (reach["met"] > 0) == met, str(reach))


def hidden_details(session):
    """A condition on what the gRPC client does not report is never taken as met."""
    hidden = [
        "send.busy",
        "stored_twice",
        "failed_stored",
        "status.service-not-available",
        "status.no-permission",
    ]
    hidden += ["route.changes", "route.unwritable", "status.not-connected", "status.other-refusal"]
    pause = {"do": "process.pause", "on": "a", "for": "1 s"}
    for metric in (*hidden, "duplicates", "status.system-busy"):
        for producer in ({"client": "grpc"}, {"proxy": True}):
            load = {"producers": {"p": producer | {"rate": "5/s"}}}
            file = drill(
                session, pause, topology=ROUTED | {"proxies": {}}, load=load, expectations=[f"{metric} = 0"]
            )
            doubts = Answer(session, "out", file, "--seed=1").result["judgement"]["doubts"]
            unmeasured = any(each["kind"] == "unmeasured" for each in doubts)
            expected = metric in hidden and "client" in producer
            session.check(f"{metric} with {producer}", unmeasured == expected, str(doubts))


def hidden_order(session):
    """An unordered gRPC consumer cannot show that the order was kept."""
    pause = {"do": "process.pause", "on": "a", "for": "1 s"}
    for keys in ({}, {"pop": {}}, {"ordered": True}):
        load = {"producers": {"p": {"rate": "5/s"}}, "consumers": {"c": keys | {"client": "grpc"}}}
        file = drill(session, pause, topology=ROUTED | {"proxies": {}}, load=load)
        (result,) = Answer(session, "out", file, "--seed=1").result["cells"][0]["runs"]
        measured = "delivered_out_of_order" not in result["unmeasured"]
        session.check(f"the order with {keys}", measured == ("ordered" in keys), str(result["unmeasured"]))


def hidden_stages(session):
    """Behind a proxy, the time of a route or of a retry is not known to be 0."""
    kill = {"do": "process.kill", "on": "a", "for": "1 s"}
    for stage in ("registration", "route_refresh", "route", "unknown", "process_stop"):
        for proxy in (True, False):
            load = {"producers": {"p": {"proxy": proxy, "rate": "5/s"}}}
            file = drill(
                session,
                kill,
                topology=ROUTED | {"proxies": {}},
                load=load,
                expectations=[f"stage.{stage} = 0"],
            )
            (found,) = Answer(session, "out", file, "--seed=1").result["cells"][0]["expectations"]
            hidden = proxy and stage != "process_stop"
            session.check(f"stage.{stage} with proxy={proxy}", found["evaluated"] != hidden, str(found))


def unfelt_outage(session):
    """The gap between two sends is not put down to retries if no send has failed or waited."""
    load = {"producers": {"p": {"rate": "5/s"}}, "consumers": {"c": {"host": "far"}}}
    for fault in (
        {"do": "process.kill", "on": "c"},
        {"do": "process.pause", "on": "c"},
        {"do": "net.partition", "on": "far", "from": "a-host"},
        {"do": "process.kill", "on": "a"},
    ):
        file = drill(session, fault | {"for": "3 s"}, load=load, topology=ROUTED | {"hosts": {"far": {}}})
        shown = Answer(session, "out", file, "--seed=1").shown
        session.check(f"the stage after {fault}", ("mostly spent" in shown) == (fault["on"] == "a"), shown)


def other_topic(session):
    """A send to a healthy topic ends rto.fault, but does not hide the stages of the real outage."""
    topology = ROUTED | {"brokers": {"a": {}, "b": {}}}
    topics = {"hit": {"groups": ["a"]}, "spared": {"groups": ["b"]}}
    load = {"producers": {name: {"topic": name, "rate": "5/s"} for name in topics}}
    for kind in ("process.kill", "host.new-address"):
        for limit, status in (("= 0 s", 1), ("< 1 s", 1), ("< 60 s", 0)):
            file = drill(
                session,
                {"do": kind, "on": "a", "for": "1 s"},
                topology=topology,
                topics=topics,
                load=load,
                phases={"hold": "60 s"},
                expectations=[f"stage.process_start {limit}"],
            )
            session.expect(f"process_start {limit} after {kind}", ["run", file, "--seed=1"], status)


def hidden_retries(session):
    """The retries of one consumer do not stand for those of another that Drydock cannot count."""
    fails = {"fails": {"share": "10%", "times": 1}}
    for other, hidden in (
        ({"client": "grpc"}, True),
        ({"client": "rocketmq", "broadcast": True}, True),
        ({}, False),
    ):
        load = {"producers": {"p": {"rate": "5/s"}}, "consumers": {"c": fails, "d": fails | other}}
        file = drill(
            session, topology=ROUTED | {"proxies": {}}, load=load, expectations=["retry.failures < 1000"]
        )
        doubts = Answer(session, "out", file, "--seed=1").result["judgement"]["doubts"]
        unmeasured = any(each["kind"] == "unmeasured" for each in doubts)
        session.check(f"retry.failures beside {other}", unmeasured == hidden, str(doubts))


def silent_master(session):
    """Only a client that talks to the masters itself is said to keep sending to a dead one."""
    topology = {"brokers": {"a": {}, "b": {}}, "name_servers": {"n": {}}, "proxies": {}}
    pause = {"do": "process.pause", "on": "b", "for": "40 s"}
    for producer, direct in (({}, True), ({"client": "grpc"}, False), ({"proxy": True}, False)):
        load = {"producers": {"p": producer | {"rate": "20/s", "in_flight": 64}}}
        result = Answer(
            session, "out", drill(session, pause, topology=topology, load=load), "--seed=1"
        ).result
        causes = {each["symptom"]: each["cause"] for each in result["diagnoses"]}
        session.check(
            f"the cause with {producer}", (causes["failed-sends"] == "silent-broker") == direct, str(causes)
        )


def unrelated_failures(session):
    """Sends that fail all the time beside others that succeed do not explain an outage."""
    load = {"producers": {"p": {"rate": "5/s"}, "big": {"rate": "5/s", "body": "8 KiB"}}}
    for fault in ({"do": "process.pause", "for": "2500 ms"}, {"do": "process.kill", "for": "1 s"}):
        file = drill(
            session,
            fault | {"on": "a"},
            load=load,
            conf={"a": {"maxMessageSize": 4096}},
            phases={"warm": "60 s"},
        )
        diagnoses = Answer(session, "out", file, "--seed=1").result["diagnoses"]
        causes = {each["symptom"]: each["cause"] for each in diagnoses}
        session.check(
            f"each symptom has its own cause after {fault['do']}",
            causes["failed-sends"] == "message-too-large" != causes["outage"],
            str(diagnoses),
        )


def unwritten_topic(session):
    """A topic that never took a write makes the outage endless, and no fault is blamed for that."""
    own = {"rate": "5/s", "topic": "own"}
    for producer, conf, cause in (
        (own | {"body": "8 KiB"}, {"maxMessageSize": 4096}, "message-too-large"),
        (own | {"body": "2 MiB", "rate": "1/s"}, {"mappedFileSizeCommitLog": 1 << 20}, "message-too-large"),
    ):
        for kind in ("process.pause", "process.kill"):
            load = {"producers": {"p": {"rate": "5/s"}, "q": producer}}
            fault = {"do": kind, "on": "a", "for": "2 s"}
            file = drill(session, fault, load=load, conf={"a": conf}, phases={"warm": "5 s"})
            diagnoses = Answer(session, "out", file, "--seed=1").result["diagnoses"]
            causes = {each["symptom"]: each["cause"] for each in diagnoses}
            session.check(f"the outage with {producer} and {kind}", causes["outage"] == cause, str(diagnoses))


def silent_topic(session):
    """No fault is blamed for a topic whose sends have always ended without a response."""
    for change in ({"timeout": "1 ms"}, {"timeout": "2 ms", "retries": 0}):
        for kind in ("process.kill", "host.power-loss"):
            load = {
                "producers": {
                    "p": {"rate": "5/s"},
                    "q": {"rate": "2/s", "topic": "own", "body": "4000 KiB"} | change,
                }
            }
            file = drill(session, {"do": kind, "on": "a", "for": "2 s"}, load=load)
            diagnoses = Answer(session, "out", file, "--seed=1").result["diagnoses"]
            (text,) = (each["text"] for each in diagnoses if each["symptom"] == "outage")
            session.check(
                f"the outage with {change} and {kind}", "own" in text.split() and kind not in text, text
            )


def borrowed_error(session):
    """A topic whose producer begins during a fault does not get the older error of another topic."""
    producers = {
        "p": {"rate": "5/s"},
        "big": {"rate": "5/s", "body": "8 KiB"},
        "late": {"rate": "5/s", "topic": "own", "host": "far", "messages": 3},
    }
    cut = {"do": "net.partition", "on": "far", "from": "a-host", "for": "15 s"}
    file = drill(
        session,
        cut,
        {"do": "load.start", "on": "late", "when": "1 s"},
        topology=ROUTED | {"hosts": {"far": {}}},
        load={"producers": producers},
        conf={"a": {"maxMessageSize": 4096}},
        phases={"warm": "5 s", "hold": "20 s"},
    )
    diagnoses = Answer(session, "out", file, "--seed=1").result["diagnoses"]
    causes = {each["symptom"]: each["cause"] for each in diagnoses}
    session.check("the outage has its own cause", causes["outage"] != "message-too-large", str(diagnoses))


def late_failures(session):
    """A step has not recovered while sends fail, even if they had succeeded after its start."""
    upgrade = {"do": "operator.upgrade", "on": "n", "to": "5.3.3", "when": "0 s"}
    cut = {"do": "net.partition", "on": "client-host", "from": "a-host", "when": "15 s", "for": "40 s"}
    file = drill(session, upgrade, cut, load={"producers": {"p": {"rate": "5/s"}}})
    (result,) = Answer(session, "out", file, "--seed=1").result["cells"][0]["runs"]
    step, partition = (fault["ended_ns"] for fault in result["faults"])
    session.check("the step outlasts the failing sends", step > partition, str(result["faults"]))


def risks(session):
    """The checkers cannot see what these consumers lose, so the answer has to name it."""
    producers = {tag: {"tag": tag} for tag in ("paid", "sent")}
    fails = {"fails": {"share": "10%", "times": 1}}
    paid = {"group": "g", "tags": ["paid"]}
    for text, risky, harmless in (
        ("broadcast consumer drops", {"c": fails | {"broadcast": True}}, {"c": fails}),
        (
            "differ in their subscriptions",
            {"c": paid, "d": paid | {"tags": ["sent"]}},
            {"c": paid, "d": paid},
        ),
    ):
        for consumers in (risky, harmless):
            file = drill(session, clients="rocketmq", load={"producers": producers, "consumers": consumers})
            named = text in str(Answer(session, "out", file, "--seed=1").result["judgement"])
            session.check(f"'{text}' with {consumers}", named == (consumers is risky))


def replicas(session):
    broker = (ROOT / "docs/examples/k8s/broker.yaml").read_text()
    container = {"name": "main", "image": IMAGE, "command": ["sh", "mqproxy"]}
    for count in (0, 1, 3):
        spec = {"replicas": count, "template": {"spec": {"containers": [container]}}}
        workload = {"apiVersion": "apps/v1", "kind": "Deployment", "metadata": {"name": "p"}, "spec": spec}
        file = write(session, "all.yaml", broker, "---", json.dumps(workload))
        session.run("import", "--conf", file, "--out", f"{count}.json")
        proxies = json.loads((session.folder / f"{count}.json").read_text()).get("proxies", [])
        session.check(f"a Deployment has {count} proxies", len(proxies) == count, str(proxies))


def defects(session):
    for proxies in ([], ["sh mqproxy -n ns:9876"]):
        words = ["--conf", compose(session, proxies=proxies), "--set", "authorizationEnabled=true"]
        answer = Answer(session, "out", *words, "--faults", "process-kill", "--seed=1")
        named = "authorization-starves-pops" in [defect["id"] for defect in answer.result["defects"]]
        session.check(f"a defect of the proxy is named with {len(proxies)} of them", named == bool(proxies))


def unsigned_slave(session):
    checks = {"authenticationEnabled": True}
    signs = {"innerClientAuthenticationCredentials": json.dumps({"accessKey": "a", "secretKey": SECRET})}
    pair = ROUTED | {"brokers": {"a": {}, "b": {"role": "slave"}}}
    for topology, conf, named in (
        (pair, checks, True),
        (pair, checks | signs, False),
        (ROUTED, checks, False),
    ):
        file = drill(session, topology=topology, conf=dict.fromkeys(topology["brokers"], conf))
        defects = [each["id"] for each in Answer(session, "out", file, "--seed=1").result["defects"]]
        session.check(
            f"{list(topology['brokers'])} with {list(conf)}",
            ("unsigned-slave" in defects) == named,
            str(defects),
        )
    for lines, named in (((), True), (tuple(f"{key}={value}" for key, value in signs.items()), False)):
        file = write(session, "broker.conf", "brokerRole=SYNC_MASTER", "authenticationEnabled=true", *lines)
        session.run("import", "--conf", file, "--out", f"{named}.json")
        for words in (["--conf", file], ["--cluster", f"{named}.json"]):
            result = Answer(session, "out", *words, "--faults", "process-kill", "--seed=1").result
            defects = [each["id"] for each in result["defects"]]
            session.check(
                f"{words[0]} with {len(lines)} credentials",
                ("unsigned-slave" in defects) == named,
                str(defects),
            )


if __name__ == "__main__":
    sys.exit(
        main(
            deployments,
            mistakes,
            directory,
            refusals,
            steps,
            blame,
            older_symptoms,
            hidden_clients,
            idle_targets,
            unused_links,
            hidden_details,
            hidden_order,
            hidden_stages,
            unfelt_outage,
            other_topic,
            hidden_retries,
            silent_master,
            unrelated_failures,
            unwritten_topic,
            silent_topic,
            borrowed_error,
            late_failures,
            risks,
            replicas,
            defects,
            unsigned_slave,
        )
    )
