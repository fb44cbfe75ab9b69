"""A light order service that speaks RocketMQ's protocol. Its options add the mistakes that tests need."""

import argparse
import contextlib
import itertools
import json
import os
import re
import socket
import struct
import time
from pathlib import Path

SEND, PULL, QUERY_OFFSET, UPDATE_OFFSET, SEND_BACK = 10, 11, 14, 15, 36
HEARTBEAT, END_TRANSACTION, CHECK_TRANSACTION = 34, 37, 39
ROUTE, NOT_FOUND, NO_OFFSET = 105, 19, 22
PREPARED, COMMIT, ROLLBACK = 4, 8, 12
SUBSCRIPTION_FLAG = 4
COMMIT_INTERVAL_S = 5


class Broker:
    def __init__(self, address, reconnects=True, timeout=3, port=10911):
        self.port = port
        self.timeout = timeout
        self.address = address
        self.reconnects = reconnects
        self.stream = None
        self.numbers = itertools.count()

    def endpoint(self):
        return self.address, self.port

    def write(self, code, fields, body=b"", flag=0):
        fields = {key: str(value) for key, value in fields.items()}
        head = {"code": code, "language": "JAVA", "version": 401, "opaque": next(self.numbers), "flag": flag}
        header = json.dumps(head | {"extFields": fields}).encode()
        if self.stream is None:
            self.stream = socket.create_connection(self.endpoint(), self.timeout).makefile("rwb")
        self.stream.write(struct.pack(">II", 4 + len(header) + len(body), len(header)) + header + body)
        self.stream.flush()

    def read(self):
        size, header_size = struct.unpack(">II", self.stream.read(8))
        frame = self.stream.read(size - 4)
        return json.loads(frame[:header_size]), frame[header_size:]

    def ask(self, code, fields, body=b""):
        """Returns the header and the body of the answer. The code is -1 after an error."""
        try:
            self.write(code, fields, body)
            return self.read()
        except (OSError, ValueError, struct.error):
            if self.reconnects:
                self.stream = None
            return {"code": -1}, b""


class Master(Broker):
    """Asks a name server for the master of the first broker group, and again after each failure."""

    def endpoint(self):
        address, port = os.environ["NAMESRV_ADDR"].split(";")[0].split(":")
        _, body = Broker(address, port=int(port)).ask(ROUTE, {"topic": "orders"})
        route = json.loads(re.sub(rb"([{,])(\d+):", rb'\1"\2":', body))
        groups = sorted(route["brokerDatas"], key=lambda group: group["brokerName"])
        if not groups or groups[0]["brokerName"] == "b" or "0" not in groups[0]["brokerAddrs"]:
            raise OSError("there is no master")
        address, port = groups[0]["brokerAddrs"]["0"].split(":")
        return address, int(port)

    def ask(self, code, fields, body=b""):
        header, body = super().ask(code, fields, body)
        if header["code"] not in (0, NOT_FOUND, NO_OFFSET):
            self.stream = None
        return header, body


def send_fields(order, attempt, options):
    properties = f"UNIQ_KEY\1{order}-{attempt}\2KEYS\1{order}\2"
    if options.property and order % options.special == 0:
        properties += options.property.replace("=", "\1") + "\2"
    fields = {"producerGroup": "shop", "topic": options.topic, "defaultTopic": "TBW102", "queueId": 0}
    fields |= {"defaultTopicQueueNums": 1, "sysFlag": 0, "bornTimestamp": 0, "flag": 0}
    if options.transactions and order % options.special == 0:
        properties += "TRAN_MSG\1true\2PGROUP\1shop\2"
        fields |= {"sysFlag": PREPARED, "bornTimestamp": time.time_ns() // 1_000_000}
    return fields | {"properties": properties}


def batch_of(orders):
    """Returns the body of a batch, in the format of MessageDecoder.encodeMessages."""
    body = b""
    for order in orders:
        text, properties = str(order).encode(), f"UNIQ_KEY\1{order}\2".encode()
        body += struct.pack(">IIIII", 22 + len(text) + len(properties), 0, 0, 0, len(text))
        body += text + struct.pack(">H", len(properties)) + properties
    return body


def place(broker, orders, attempt, options):
    """Returns true if the shop accepts the orders."""
    fields = send_fields(orders[0], attempt, options)
    body = batch_of(orders) if options.batch > 1 else str(orders[0]).encode()
    if options.renames in orders:
        body, fields["properties"] = b"ORD" + body, ""
    if options.misroutes == str(orders[0]):
        fields["queueId"] = 999
    if options.mentions:
        body += b" near %d" % (orders[0] + options.mentions)
    if options.without_keys:
        fields["properties"] = fields["properties"].partition("KEYS")[0]
    if options.without_ids:
        fields |= {"properties": "", "bornTimestamp": time.time_ns() // 1_000_000 + attempt}
    if options.one_way:
        broker.write(SEND, fields, body, flag=2)
    if options.one_way or options.omits in orders:
        return True
    header, _ = broker.ask(SEND, fields | {"batch": str(options.batch > 1).lower()}, body)
    if header["code"] == 0 and options.commits and fields["sysFlag"] == PREPARED:
        answer = header["extFields"]
        end = {"producerGroup": "shop", "commitOrRollback": COMMIT, "fromTransactionCheck": "false"}
        end |= {"commitLogOffset": int(answer["msgId"][-16:], 16), "msgId": answer["msgId"]}
        with contextlib.suppress(OSError):
            broker.write(END_TRANSACTION, end | {"tranStateTableOffset": answer["queueOffset"]}, flag=2)
    return header["code"] == 0 or (options.trusts and header["code"] > 0)


def send(options):
    broker = options.link(options.broker, not options.never_reconnects)
    for first in itertools.islice(itertools.count(options.first, options.batch), options.count):
        orders = range(first, first + options.batch)
        is_accepted = place(broker, orders, 0, options)
        if options.doubles in orders:
            place(broker, orders, 1, options)
        if not is_accepted and options.gives_up:
            time.sleep(10_000)
        if not is_accepted and options.repeats:
            is_accepted = place(broker, orders, int(options.repeats == "as-new"), options)
        for order in orders:
            print("accepted" if is_accepted else "refused", order)
        time.sleep(0.5)
    time.sleep(options.idles)


def answer(options):
    """Gives the outcome of each transaction about which the broker asks."""
    broker = Broker(options.broker, timeout=None)
    heartbeat = {"clientID": "checker", "producerDataSet": [{"groupName": "shop"}], "consumerDataSet": []}
    while True:
        try:
            broker.write(HEARTBEAT, {}, json.dumps(heartbeat).encode())
            while (header := broker.read()[0])["code"] != CHECK_TRANSACTION:
                pass
        except (OSError, struct.error):
            broker.stream = None  # The broker is down, or has closed an idle connection.
            time.sleep(0.25)
            continue
        outcome = {
            "commitOrRollback": ROLLBACK if options.forgets else COMMIT,
            "fromTransactionCheck": "true",
        }
        broker.write(END_TRANSACTION, header["extFields"] | outcome | {"producerGroup": "shop"}, flag=2)


def records(body):
    """Yields the physical offset, the reconsume times and the text of each message."""
    while body:
        size, offset, times, length = struct.unpack(">I24xq36xi8xi", body[:88])
        yield offset, times, body[88 : 88 + length].decode().partition(" near")[0]
        body = body[size:]


def charge(order, options):
    charges = Path("charges")
    time.sleep(options.work)
    if not (options.idempotent and charges.exists() and order in charges.read_text().split()):
        with charges.open("a") as file:
            print(order, file=file, flush=True)
            if not options.unsynced:
                os.fsync(file.fileno())
    print("billed", order)


def postpone(broker, order, options):
    fields = send_fields(order, int(options.repeats == "as-new"), options)
    broker.ask(SEND, fields | {"queueId": 999 if options.misroutes else 0}, str(order).encode())


def consume(options):
    broker = options.link(options.broker)
    offsets = {}
    waiting = []
    has_postponed = False
    committed = received = time.monotonic()
    print("listening")
    while True:
        for topic in [options.topic] + ["%RETRY%" + options.group] * bool(options.retries or options.refuses):
            queue = {"consumerGroup": options.group, "topic": topic, "queueId": 0}
            if topic not in offsets:
                header, _ = broker.ask(QUERY_OFFSET, queue)
                if header["code"] == -1:
                    continue
                offsets[topic] = int(header.get("extFields", {}).get("offset", 0))
            offsets[topic] += offsets[topic] == options.jumps
            pull = {"queueOffset": offsets[topic], "maxMsgNums": 32, "sysFlag": SUBSCRIPTION_FLAG}
            pull |= {"commitOffset": 0, "suspendTimeoutMillis": 0, "subscription": "*", "subVersion": 0}
            header, body = broker.ask(PULL, queue | pull)
            for offset, times, order in records(body):
                if options.forwards:
                    # A broker refuses a send to a queue that its topic lacks.
                    queue_id = 999 if order == options.misroutes else 0
                    fields = send_fields(int(order), 0, options) | {"topic": options.forwards}
                    fields |= {"queueId": queue_id, "properties": f"UNIQ_KEY\1{time.time_ns()}\2"}
                    broker.ask(SEND, fields, order.encode())
                is_wanted = order != options.drops and (order != options.refuses or times > 0)
                if order == options.postpones and not has_postponed:
                    has_postponed = True
                    postpone(broker, int(order), options)
                    is_wanted = False
                if is_wanted and (not options.forwards or options.also_charges):
                    waiting.append(order)
                    received = time.monotonic()
                if len(waiting) > options.late:
                    charge(waiting.pop(0), options)
                is_rejected = options.rejects_from and int(order) >= options.rejects_from
                if (order in (options.retries, options.refuses) or is_rejected) and times == 0:
                    back = {"offset": offset, "group": options.group, "delayLevel": 6, "unitMode": "false"}
                    broker.ask(SEND_BACK, back | {"maxReconsumeTimes": options.reconsume_times})
            offsets[topic] = int(header.get("extFields", {}).get("nextBeginOffset", offsets[topic]))
        if waiting and time.monotonic() > received + 2:
            charge(waiting.pop(0), options)
        if time.monotonic() > committed + COMMIT_INTERVAL_S:
            committed = time.monotonic()
            for topic, offset in offsets.items():
                queue = {"consumerGroup": options.group, "topic": topic, "queueId": 0}
                broker.ask(UPDATE_OFFSET, queue | {"commitOffset": min(offset, options.commits_until)})
        time.sleep(0.25)


def main():
    parser = argparse.ArgumentParser()
    parser.add_argument("action", choices=["send", "answer", "consume"])
    parser.add_argument("broker", help='an address, or "routed"')
    parser.add_argument("--count", type=int)
    parser.add_argument("--idles", type=int, default=0)
    parser.add_argument("--never-reconnects", action="store_true")
    parser.add_argument("--property", help="each tenth message has this NAME=VALUE")
    parser.add_argument("--transactions", action="store_true", help="each tenth message stays a half message")
    parser.add_argument("--special", type=int, default=10, help="the interval of the two options above")
    parser.add_argument("--forgets", action="store_true", help="it rolls each transaction back")
    parser.add_argument("--refuses", help="its first attempt at this order fails")
    parser.add_argument("--group", default="billing")
    parser.add_argument("--idempotent", action="store_true")
    parser.add_argument("--unsynced", action="store_true")
    parser.add_argument("--work", type=float, default=0)
    parser.add_argument("--retries", help="it charges this order, and then sends it back for two minutes")
    parser.add_argument("--first", type=int, default=1)
    parser.add_argument("--batch", type=int, default=1)
    parser.add_argument("--one-way", action="store_true")
    parser.add_argument("--commits", action="store_true", help="it commits each half message at once")
    parser.add_argument("--trusts", action="store_true", help="it takes any answer for SEND_OK")
    parser.add_argument("--repeats", choices=["as-same", "as-new"], help="the id of a second attempt")
    parser.add_argument("--gives-up", action="store_true", help="it hangs after a failed send")
    parser.add_argument("--commits-until", type=int, default=10**9, help="it commits no later offset")
    parser.add_argument("--late", type=int, default=0, help="it charges each order after this many more")
    parser.add_argument("--topic", default="orders", help="the topic to send to, or to consume")
    parser.add_argument("--forwards", help="it sends each order to this topic, and ignores the answer")
    parser.add_argument("--misroutes", help="the broker refuses it when it sends this order")
    parser.add_argument("--postpones", help="it sends this order to its topic again, as --repeats says")
    parser.add_argument("--rejects-from", type=int, help="it sends back this order and all later ones")
    parser.add_argument("--also-charges", action="store_true", help="it charges what it forwards")
    parser.add_argument("--renames", type=int, help="it sends this order in another format")
    parser.add_argument("--mentions", type=int, help="each body also names the order at this distance")
    parser.add_argument("--doubles", type=int, help="it sends this order twice")
    parser.add_argument("--without-keys", action="store_true")
    parser.add_argument("--without-ids", action="store_true")
    parser.add_argument("--omits", type=int, help="it accepts this order, and does not send it")
    parser.add_argument("--drops", help="it receives this order, and does not charge it")
    parser.add_argument("--jumps", type=int, help="it does not pull this offset")
    parser.add_argument("--reconsume-times", type=int, default=16)
    options = parser.parse_args()
    options.link = Master if options.broker == "routed" else Broker
    {"send": send, "answer": answer, "consume": consume}[options.action](options)


main()
