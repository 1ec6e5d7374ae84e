"""follow.py BOOTSTRAP TOPIC

One librdkafka producer and one consumer, which run until the process is killed. Writes a number,
waits until it has read it back, commits, prints it, and continues with the next.
Pauses while the working directory has a file named "pause".
"""
import itertools
import os
import sys
import time

from confluent_kafka import Consumer, Producer

bootstrap, topic = sys.argv[1:]
common = {"bootstrap.servers": bootstrap, "reconnect.backoff.max.ms": 1000}
producer = Producer({**common, "enable.idempotence": True})
consumer = Consumer({
    **common,
    "group.id": topic,
    "auto.offset.reset": "earliest",
    "enable.auto.commit": False,
})
consumer.subscribe([topic])


def delivered(error, _):
    if error:
        sys.exit(f"not delivered: {error}")


for number in map(str, itertools.count()):
    producer.produce(topic, number, on_delivery=delivered)
    value = None
    while value != number:
        producer.poll(0)
        message = consumer.poll(0.1)
        if message is not None and not message.error():
            value = message.value().decode()
            consumer.commit(message)
            print(value, flush=True)
    time.sleep(0.1)
    while os.path.exists("pause"):
        print("paused", file=sys.stderr, flush=True)
        time.sleep(0.2)
