"""Declared topics, and topics that an operator creates or deletes during a drill."""

import json
import sys

from command_test import main


def cluster(auto_create=False, **more):
    """Two groups of one master each, and a producer for each of two topics."""
    conf = {"autoCreateTopicEnable": auto_create, "mappedFileSizeCommitLog": 1 << 20,
            "mappedFileSizeConsumeQueue": 20_000, "maxHashSlotNum": 500, "maxIndexNum": 2000}
    return {
        "timing": "instant",
        "topology": {"name_servers": {"ns": {}},
                     "brokers": {"a": {"role": "master"}, "b": {"role": "master"}}},
        "conf": {"a": dict(conf), "b": dict(conf)},
        "topics": {"orders": {"queues": 1, "groups": ["a"]}, "audit": {"queues": 1, "groups": ["a"]}},
        "load": {"producers": {name: {"topic": name, "rate": "10/s", "queues": 1, "retries": 0, "body": 64}
                               for name in ("orders", "audit")}},
        "phases": {"warm": "2 s", "inject": "4 s", "hold": "1 s", "heal": "1 s"},
        **more,
    }


def write(session, drill, faults):
    (session.folder / "d.json").write_text(json.dumps({**drill, "faults": {"f": list(faults)}}))


def run(session, drill, *faults):
    """Returns the run with seed 1, with the text of the terminal under "shown"."""
    write(session, drill, faults)
    done = session.run("run", "d.json", "--seed", 1, "--jobs", 1, "--out", "out")
    assert done.returncode in (0, 1, 4), done.stderr
    result = json.loads((session.folder / "out/result.json").read_text())
    return {**result["cells"][0]["runs"][0], "shown": done.stdout}


def delete(topic, when, on="a"):
    return {"do": "operator.delete-topic", "on": on, "topic": topic, "when": when}


def create(topic, when, on, **more):
    return {"do": "operator.create-topic", "on": on, "topic": topic, "when": when, **more}


def remove_queue(topic, when, on="a", queue=0):
    """Loses the messages of one queue. The fault misses if the broker has no such queue."""
    return {"do": "fs.remove", "on": on, "when": when, "file": f"/store/consumequeue/{topic}/{queue}/{0:020}"}


def hits(result):
    return [fault["began_ns"] is not None and fault["began_ns"] >= 0 for fault in result["faults"]]


def lost_and_deleted(result):
    return result["metrics"]["acked_loss"], result["metrics"]["deleted_with_topic"]


def declarations(session):
    drill = cluster(auto_create=True, topics={"orders": {}, "audit": {"queues": 3, "groups": ["b"]}})
    places = {("audit", "b", 2): True, ("audit", "b", 3): False, ("audit", "a", 0): False,
              ("orders", "a", 7): True, ("orders", "b", 7): True, ("orders", "b", 8): False}
    result = run(session, drill, *(remove_queue(topic, "3 s", on, queue) for topic, on, queue in places))
    session.check("a topic has its declared queues, and only on its groups",
                  hits(result) == list(places.values()), str(hits(result)))

    drill = cluster(topics={"audit": {"groups": []}})
    result = run(session, drill, create("audit", "0 s", "b", queues=2),
                 *(remove_queue("audit", "3900 ms", on, queue)
                   for on, queue in (("b", 1), ("b", 2), ("a", 0))))
    session.check("a topic without groups refuses sends until an operator creates it on one master",
                  hits(result) == [True, True, False, False] and result["loss"]["failed"] >= 20,
                  f"{hits(result)} {result['loss']['failed']}")


def deletion(session):
    # 31 messages of each topic are sent before the deletion, and 50 after it.
    drill = cluster(auto_create=True)
    drill["load"]["consumers"] = {"reader": {"topic": "audit"}}
    result = run(session, drill, delete("audit", "1050 ms"))
    session.check("deleted messages are reported apart, and are neither lost nor gone",
                  lost_and_deleted(result) == (0, 31) and result["deliveries"]["delivered"] >= 31
                  and result["deliveries"]["gone"] == 0 and "removed 31 acked messages" in result["shown"],
                  result["shown"] + str(result["metrics"]))
    session.check("with autoCreateTopicEnable, the next send creates the topic again",
                  result["loss"]["failed"] == 0, result["shown"])

    result = run(session, cluster(), delete("audit", "1050 ms"))
    session.check("without it, the later sends fail",
                  lost_and_deleted(result) == (0, 31) and result["loss"]["failed"] == 50, str(result["loss"]))

    drill = cluster(topics={"audit": {"queues": 1}})
    drill["phases"]["hold"] = "40 s"
    result = run(session, drill, delete("audit", "1050 ms"), create("audit", "1060 ms", "b", queues=1))
    # Every other send goes to the broker without the topic, until the producer polls its route after 30 s.
    session.check("the name server forgets the deleted topic's route",
                  lost_and_deleted(result) == (0, 31) and 125 <= result["loss"]["failed"] <= 145,
                  str(result["loss"]))


def real_losses(session):
    def check(name, result, expected):
        session.check(name, lost_and_deleted(result) == expected and result["verdict"] == "safety",
                      f"{lost_and_deleted(result)} {result['note']}")

    check("a loss in another topic is found",
          run(session, cluster(), delete("audit", "1050 ms"), remove_queue("orders", "3 s")), (81, 31))
    check("a loss after the topic was created again is found",
          run(session, cluster(auto_create=True), delete("audit", "1050 ms"), remove_queue("audit", "3 s")),
          (50, 31))

    drill = cluster(topics={"audit": {"queues": 1}})
    drill["conf"]["b"]["brokerClusterName"] = "other"
    result = run(session, drill, delete("audit", "1050 ms"), remove_queue("audit", "3 s", on="b"))
    lost, deleted = lost_and_deleted(result)
    session.check("a loss on a group of another cluster is found", lost == 40 and deleted in (15, 16),
                  f"{lost} {deleted}")

    drill = cluster(phases={"warm": "2 s", "inject": "40 s", "hold": "1 s", "heal": "1 s"})
    del drill["load"]["producers"]["orders"]
    power_loss = {"do": "host.power-loss", "on": "a", "when": "1050 ms", "for": "1 s"}
    lost, _ = lost_and_deleted(run(session, drill, power_loss))
    result = run(session, drill, power_loss, delete("audit", "39 s"))
    session.check("a loss before the deletion is found",
                  hits(result) == [True, True] and lost_and_deleted(result)[0] == lost > 0,
                  f"{hits(result)} {lost} {lost_and_deleted(result)}")


def fenced_pair(session):
    drill = json.loads(session.run("check", "fenced/pairing").stdout)
    del drill["matrix"]
    drill["phases"].update(inject="2 s", hold="1 s")
    drill.update(topics={"drill": {"queues": 2, "groups": ["broker-b"]}},
                 expectations=[{"every_run": "send.acked = 0", "of": "broker-a"}, "deleted_with_topic > 50"])
    result = run(session, drill, delete("drill", "1025 ms", on="broker-a"))
    session.check("fenced brokers carry only their topics, and can delete one", result["verdict"] == "pass",
                  result["shown"])


def refusals(session):
    direct = cluster()
    direct["load"]["producers"]["audit"].update(broker="a", queues=2)
    with_slave = cluster()
    with_slave["topology"]["brokers"]["s"] = {"role": "slave", "group": "a"}
    for drill, faults, text in (
            (cluster(topics=["audit"]), [], "/topics: must be an object of topics"),
            (cluster(topics={"audit": 3}), [], "/topics/audit: must be an object"),
            (cluster(topics={"a b": {}}), [], "a topic's name must be 1 to 127 letters"),
            (cluster(topics={"SCHEDULE_TOPIC_XXXX": {}}), [], "is a system topic"),
            (cluster(topics={"audit": {"queues": 0}}), [], "/topics/audit/queues: must be"),
            (cluster(topics={"audit": {"groups": ["c"]}}), [], "there is no broker group 'c'"),
            (cluster(topics={"audit": {"groups": ["a", "a"]}}), [], "/groups/1: is listed twice"),
            (direct, [], "has fewer queues than the 2 to which producer 'audit' sends"),
            (cluster(), [delete("audti", "1 s")], "the scenario has no topic 'audti'; did you mean 'audit'?"),
            (cluster(), [{"do": "operator.delete-topic", "on": "a"}], "'topic' is missing"),
            (cluster(), [{**delete("audit", "1 s"), "queues": 2}], "does not take this key"),
            (with_slave, [delete("audit", "1 s"), create("audit", "2 s", "s")], "must be a master, because")):
        write(session, drill, faults)
        session.expect(f"refused: {text}", ["check", "d.json"], 2, text)


def shipped_drill(session):
    session.expect("the shipped drill passes", ["run", "topics", "--seed", 1, "--jobs", 1], 0, "Deleted")


if __name__ == "__main__":
    sys.exit(main(declarations, deletion, real_losses, fenced_pair, refusals, shipped_drill))
