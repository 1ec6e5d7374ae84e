"""Runs the librdkafka clients of a workload, each on a thread, until it is killed.

    parity.py WORKLOAD.json

The Java package io.millrace.acceptance.parity describes the file (Workload) and the output (Observation).
"""
import itertools
import json
import os
import sys
import threading
import time
import traceback
from pathlib import Path

from confluent_kafka import Consumer, KafkaException, Producer, TopicPartition

LAST_PHASE = -1
workload = json.loads(Path(sys.argv[1]).read_text())
phase = 0


def report(spec, kind, detail):
    line = f"{int(time.time() * 1000)} {spec['name']} {kind} {detail}".replace("\n", " ")
    os.write(1, f"{line}\n".encode())


def settings(name):
    common = {
        "bootstrap.servers": workload["bootstrap"],
        "client.id": name,
        # With the default of five minutes, no run would see a new topic or partition.
        "topic.metadata.refresh.interval.ms": 5000,
        # The default is three refresh intervals, so this keeps it.
        "metadata.max.age.ms": 900_000,
        "security.protocol": workload["security"],
        "ssl.ca.location": workload["ca"],
        "log_level": 0,
    }
    if workload["security"] == "SASL_SSL":
        common |= {"sasl.mechanism": "PLAIN", "sasl.username": "app", "sasl.password": "secret"}
    return common


def produce(spec):
    numbers = itertools.count()
    transactions = itertools.count()
    transactional = spec["delivery"] == "TRANSACTIONAL"
    delivery = {
        "DEFAULT": {},
        "ACKS_0": {"acks": 0},
        "ACKS_1": {"acks": 1},
        "ACKS_ALL": {"acks": "all"},
        "IDEMPOTENT": {"enable.idempotence": True},
        "TRANSACTIONAL": {"transactional.id": spec["name"]},
    }[spec["delivery"]]
    pending = set()

    def resolve(outcome, values):
        for value in list(values):
            pending.discard(value)
            report(spec, outcome, value)

    def delivered(error, message):
        resolve("FAILED" if error else "ACKED", [message.value().decode()])
        if error:
            report(spec, "ERROR", error)

    def send(producer):
        time.sleep(1 / workload["recordsPerSecond"])
        number = next(numbers)
        value = f"{spec['name']}:{number}"
        report(spec, "SENT", value)
        pending.add(value)
        producer.produce(workload["topics"][number % 2], value, value,
                         on_delivery=None if transactional else delivered)
        if spec["synchronous"]:
            producer.flush()
        producer.poll(0)

    def transact(producer):
        producer.begin_transaction()
        for _ in range(5):
            send(producer)
        if next(transactions) % 4 == 3:
            producer.flush()
            producer.abort_transaction()
            resolve("ABORTED", pending)
        else:
            producer.commit_transaction()
            resolve("ACKED", pending)

    def use(producer):
        if transactional:
            producer.init_transactions()
        steps = range(4 if transactional else 20) if spec["shortLived"] else itertools.count()
        for _ in itertools.takewhile(lambda _: phase != LAST_PHASE, steps):
            (transact if transactional else send)(producer)
        producer.flush()

    while phase != LAST_PHASE:
        try:
            use(Producer(settings(spec["name"]) | delivery))
        except KafkaException as failure:
            report(spec, "ERROR", failure)
            resolve("FAILED", pending)
            time.sleep(1)
    report(spec, "DONE", next(numbers))


def consume(spec, index):
    def restarts_due():
        return 0 if spec["restarts"] == "NEVER" else (phase + index) // spec["members"]

    committed_topics = {"EACH_BATCH": workload["topics"], "FIRST_TOPIC": workload["topics"][:1]}.get(spec["commits"], [])

    def poll(consumer):
        offsets = {}
        # consume() would drop the messages that it has collected when a rebalance interrupts it.
        deadline = time.monotonic() + 0.2
        while time.monotonic() < deadline and (message := consumer.poll(0.2)) is not None:
            if message.error():
                report(spec, "ERROR", message.error())
                continue
            report(spec, "READ", f"{message.topic()} {message.partition()} {message.offset()} {message.value().decode()}")
            offsets[message.topic(), message.partition()] = message.offset() + 1
        if offsets and spec["slow"]:
            time.sleep(2)
        commits = [TopicPartition(*key, offset) for key, offset in offsets.items() if key[0] in committed_topics]
        if commits:
            consumer.commit(offsets=commits, asynchronous=False)

    while True:
        restarts = restarts_due()
        own = {
            "group.id": spec["name"],
            "enable.auto.commit": spec["commits"] == "AUTOMATIC",
            "auto.offset.reset": "latest" if spec["fromEnd"] else "earliest",
        }
        if spec["staticMembers"]:
            own["group.instance.id"] = f"member-{index}"
        if spec["restarts"] == "NEW_ASSIGNOR" and restarts > 0:
            own["partition.assignment.strategy"] = "roundrobin"
        consumer = Consumer(settings(f"{spec['name']}-{index}") | own)
        consumer.subscribe([workload["pattern"]] if spec["pattern"] else workload["topics"])
        while restarts_due() <= restarts:
            try:
                poll(consumer)
            except KafkaException as failure:
                report(spec, "ERROR", failure)
        # librdkafka can hang here for ever if an assigned topic was just deleted (its issue 4362).
        closing = threading.Thread(target=consumer.close, daemon=True)
        closing.start()
        closing.join(5)


def crash(failure):
    traceback.print_exception(failure.exc_value)
    os._exit(1)


threading.excepthook = crash
for each in workload["producers"]:
    if each["library"] == "LIBRDKAFKA":
        threading.Thread(target=produce, args=(each,), daemon=True).start()
for each in workload["groups"]:
    if each["library"] == "LIBRDKAFKA":
        for member in range(each["members"]):
            threading.Thread(target=consume, args=(each, member), daemon=True).start()
while True:
    phase = int(Path(workload["phaseFile"]).read_text())
    time.sleep(0.1)
