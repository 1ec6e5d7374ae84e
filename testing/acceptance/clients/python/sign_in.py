"""Signs in over TLS by each mechanism it is given, writes a record and reads it again. Prints a line
for each: what it has read, or why it was refused.

    sign_in.py BOOTSTRAP CA TOPIC USER MECHANISM=SECRET...
"""
import sys
import time

from confluent_kafka import Consumer, KafkaError, Producer, TopicPartition

bootstrap, ca, topic, user, *ways = sys.argv[1:]


def write_and_read(mechanism, secret):
    refused, written = [], []

    def failed(error):
        if error.code() == KafkaError._AUTHENTICATION:
            refused.append(error.str())

    settings = {
        "bootstrap.servers": bootstrap,
        "security.protocol": "SASL_SSL",
        "ssl.ca.location": ca,
        "sasl.mechanism": mechanism,
        "error_cb": failed,
    }
    if mechanism == "OAUTHBEARER":
        settings["oauth_cb"] = lambda _: (secret, time.time() + 3600)
    else:
        settings |= {"sasl.username": user, "sasl.password": secret}
    deadline = time.monotonic() + 60
    producer = Producer(settings)
    producer.produce(topic, mechanism, on_delivery=lambda error, message: written.append(error or message))
    while not refused and not written and time.monotonic() < deadline:
        producer.poll(0.1)
    if refused or not written or isinstance(written[0], KafkaError):
        producer.purge()
        return (refused or written or ["nothing written in 60 s"])[0]
    consumer = Consumer(settings | {"group.id": "none"})
    consumer.assign([TopicPartition(topic, written[0].partition(), written[0].offset())])
    while time.monotonic() < deadline:
        message = consumer.poll(0.5)
        if message is not None and message.error() is None:
            consumer.close()
            return f"read {message.value().decode()}"
    return "nothing read in 60 s"


for way in ways:
    name, password = way.split("=", 1)
    print(f"{name}: {write_and_read(name, password)}")
