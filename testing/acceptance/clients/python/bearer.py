"""Signs in with a token and lists the topics: bearer.py BOOTSTRAP TOKEN. Prints OK, or why not."""

import sys
import time

from confluent_kafka import Producer

bootstrap, token = sys.argv[1:]
errors = []
producer = Producer(
    {
        "bootstrap.servers": bootstrap,
        "security.protocol": "sasl_plaintext",
        "sasl.mechanism": "OAUTHBEARER",
        "oauth_cb": lambda _: (token, time.time() + 3600),
        "error_cb": lambda error: errors.append(str(error)),
    }
)
deadline = time.time() + 30
while time.time() < deadline and not errors:
    producer.poll(0.1)
    try:
        producer.list_topics(timeout=1)
        print("OK")
        sys.exit(0)
    except Exception as e:  # the sign-in may still be under way
        last = e
print("\n".join(errors) or last)
sys.exit(1)
