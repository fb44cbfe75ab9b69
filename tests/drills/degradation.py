"""Harm short of an outage is measured, and gets a cause and a remedy. Prints TAP."""

import sys

import root_causes
from command_test import Session, main
from root_causes import SECOND, drill
from whole_job import Answer, write


def two_groups(session, *lines):
    for name in "ab":
        write(session, f"conf/{name}.conf", f"brokerName={name}", "brokerRole=SYNC_MASTER", *lines)
        write(session, f"conf/{name}-s.conf", f"brokerName={name}", "brokerRole=SLAVE", "brokerId=1", *lines)
    return ("--conf", "conf", "--seed=1")


def degradation_in(answer):
    return answer.result["cells"][0]["runs"][0]["health"]["degradation"]


def slow_topic(session: Session) -> None:
    options = (*two_groups(session), "--faults=power-loss", "--boot-time=60s", "--verbose")
    answer = Answer(session, "out", *options)
    found = degradation_in(answer)
    # The host is off for 5 s, and has its network 5 s before the end of its boot.
    session.check("sends fail, and the topic is slow, for as long as a booting host is silent",
                  all(abs(found[key] - 60 * SECOND) <= 5 * SECOND for key in ("failing_ns", "slow_ns")),
                  str(found))
    (degraded,) = answer.result["advice"]["degraded_sends"]
    session.check("the answer says so, with a simulated setting of the client",
                  degraded["cause"] == "silent-broker" and degraded["text"] in answer.words
                  and "sendLatencyFaultEnable=true" in degraded["remedy"]
                  and "same run" in degraded["remedy"], answer.shown)
    killed = Answer(session, "out", *two_groups(session), "--faults=process-kill")
    session.check("a killed broker refuses at once, and slows nothing",
                  degradation_in(killed)["slow_ns"] == 0 and not killed.result["advice"]["degraded_sends"],
                  killed.shown)


def failed_sends(session: Session) -> None:
    """This is apache/rocketmq#1390."""
    options = (*two_groups(session), "--rocketmq=4.9.0", "--faults=slave-down")
    answer = Answer(session, "out", *options, "--verbose")
    found = degradation_in(answer)
    session.check("one of two groups fails half of the sends, and the answer names the status and the remedy",
                  0.4 < found["failed"] / found["sends"] < 0.6 and "SLAVE_NOT_AVAILABLE" in answer.words
                  and "retryAnotherBrokerWhenNotStoreOK=true" in answer.words, answer.shown)
    client = write(session, "app.properties", "rocketmq.producer.retryNextServer=on",
                   "rocketmq.producer.retry-times-when-send-async-failed=1",
                   "rocketmq.producer.retry-key\uff1aA-SECRET")
    answer = Answer(session, "out", *options, "--conf", client)
    session.check("Spring's setting for it is read", degradation_in(answer)["failed"] == 0, answer.shown)
    session.check("other settings for retries are named as unread, without a value",
                  "async-failed" in answer.words.split("Not read:")[1] and "SECRET" not in answer.shown,
                  answer.shown)
    write(session, client, "rocketmq.producer.retry-next-server=maybe")
    session.expect("a bad switch is refused", ["run", *options, "--conf", client], 2, "app.properties:1")
    session.expect("an unknown option is named", ["run", *options, "--send-retry", "1"], 2,
                   "--send-retry (did you mean --send-retries?)")


def delayed_messages(session: Session) -> None:
    for cause, fault, producer in [
        ("stopped-schedule", {"do": "process.kill", "on": "a", "for": "30 s"}, {}),
        ("stopped-schedule", {"do": "process.pause", "on": "a", "for": "30 s"}, {"messages": 10}),
        ("fault", {"do": "process.pause", "on": "reader", "for": "30 s"}, {}),
        (None, {"do": "process.pause", "on": "a", "for": "1 s"}, {}),
    ]:
        answer = root_causes.Answer(session, drill(fault, producer={"delay_level": 2, **producer},
                                                   consumer={}, inject="40 s", hold="60 s"))
        session.check(f"late delayed messages after {fault} have the cause {cause}",
                      answer.cause("late-delayed") == cause
                      and ("delayed messages were up to" in answer.text) == bool(cause), answer.text)


def operator_steps(session: Session) -> None:
    cut = {"do": "net.partition", "on": "a", "traffic": "replication", "for": "9 s"}
    promote = {"do": "operator.promote", "on": "b", "when": "5 s"}
    alone = root_causes.Answer(session, drill(promote, brokers="ab", warm="9 s"))
    answer = root_causes.Answer(session, drill(cut, promote, brokers="ab", warm="9 s"))
    session.check("a fault is not needed if the step alone loses messages",
                  alone.run["loss"]["lost"] and "together" not in answer.text, alone.text + answer.text)
    # This producer ends before the promotion, and the cut outlasts the slave's shutdown.
    early = drill(cut | {"for": "25 s"}, promote, brokers="ab", warm="9 s", producer={"messages": 120})
    answer = root_causes.Answer(session, early)
    session.check("a loss that needs a fault and an operator's step names both",
                  "needs net.partition" in answer.text
                  and "and operator.promote on b together" in answer.text,
                  answer.text)
    destroy = {"do": "host.destroy", "on": "a-host", "when": "4 s"}
    answer = root_causes.Answer(session, drill(cut, destroy, promote, brokers="ab", warm="9 s"))
    session.check("a step that only ends an outage is not blamed",
                  "needs net.partition" in answer.text and "operator.promote" not in answer.text, answer.text)


def torn_record(session: Session) -> None:
    conf = write(session, "pod.conf", "brokerName=orders", "flushDiskType=SYNC_FLUSH",
                 "brokerRole=SYNC_MASTER", "inSyncReplicas=2", "flushConsumeQueueLeastPages=0")
    options = ["run", "--conf", conf, "--ha=k8s-pv", "--rocketmq=5.3.0", "--faults=power-loss", "--quiet"]
    answer = Answer(session, "torn", *options[1:])
    session.check("a torn record that nobody acknowledged is a risk",
                  answer.status == 0 and "torn" in [risk["harm"] for risk in answer.risks], answer.shown)
    session.expect("an --expect still fails on it", [*options, "--expect", "corruption = 0"], 1)


def losses_from_one_fault(session: Session) -> None:
    options = (*two_groups(session, "flushDiskType=SYNC_FLUSH"), "--faults=new-log-file", "--quiet")
    session.expect("a second group does not take the load that a loss window needs", ["run", *options], 1)
    conf = write(session, "sync.conf", "flushDiskType=SYNC_FLUSH")
    session.expect("--faults single has the windows that need one fault",
                   ["run", "--conf", conf, "--seed=1", "--faults=single", "--quiet"], 1, "under 2 of")


if __name__ == "__main__":
    sys.exit(main(slow_topic, failed_sends, delayed_messages, operator_steps, torn_record,
                  losses_from_one_fault))
