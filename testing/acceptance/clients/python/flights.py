"""Writes lines `key TAB value` into a topic, or reads a topic in a consumer group into lines
`partition TAB offset TAB key TAB value`. `transact` writes each part of the lines twice, in a
transaction that is aborted and in one that is committed.

    flights.py write BOOTSTRAP TOPIC FILE
    flights.py transact BOOTSTRAP TOPIC FILE
    flights.py read BOOTSTRAP TOPIC GROUP COUNT FILE
"""
import sys
import time

from confluent_kafka import Consumer, Producer


def write(bootstrap, topic, file):
    failures = []

    def delivered(error, _message):
        if error is not None:
            failures.append(error)

    producer = Producer({
        "bootstrap.servers": bootstrap,
        "enable.idempotence": True,
        "compression.type": "lz4",
        "linger.ms": 5,
    })
    with open(file, encoding="utf-8") as lines:
        for line in lines:
            key, value = line.rstrip("\n").split("\t", 1)
            producer.produce(topic, key=key, value=value, on_delivery=delivered)
            producer.poll(0)
    left = producer.flush(60)
    if failures or left:
        sys.exit(f"{left} not delivered, failures: {failures[:3]}")


def transact(bootstrap, topic, file):
    producer = Producer({
        "bootstrap.servers": bootstrap,
        "transactional.id": f"flights-{topic}",
    })
    producer.init_transactions(60)
    with open(file, encoding="utf-8") as lines:
        pairs = [line.rstrip("\n").split("\t", 1) for line in lines]
    for start in range(0, len(pairs), 2000):
        for end in (producer.abort_transaction, producer.commit_transaction):
            producer.begin_transaction()
            for key, value in pairs[start:start + 2000]:
                producer.produce(topic, key=key, value=value)
                producer.poll(0)
            producer.flush(60)
            end(60)


def read(bootstrap, topic, group, count, file):
    consumer = Consumer({
        "bootstrap.servers": bootstrap,
        "group.id": group,
        "auto.offset.reset": "earliest",
        "enable.auto.commit": False,
    })
    consumer.subscribe([topic])
    deadline = time.monotonic() + 60
    left = int(count)
    with open(file, "w", encoding="utf-8") as out:
        while left > 0:
            if time.monotonic() > deadline:
                sys.exit(f"{left} of {count} not read in 60 s")
            for message in consumer.consume(500, 0.5):
                if message.error():
                    sys.exit(str(message.error()))
                out.write(f"{message.partition()}\t{message.offset()}\t"
                          f"{message.key().decode()}\t{message.value().decode()}\n")
                left -= 1
    consumer.commit(asynchronous=False)
    consumer.close()


{"write": write, "transact": transact, "read": read}[sys.argv[1]](*sys.argv[2:])
