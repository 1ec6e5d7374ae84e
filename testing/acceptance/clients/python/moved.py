"""moved.py BOOTSTRAP MOVED LOCAL: a transaction on a topic that has moved away aborts, and the next one commits."""
import sys
from confluent_kafka import KafkaException, Producer

bootstrap, moved, local = sys.argv[1:]
producer = Producer({'bootstrap.servers': bootstrap, 'transactional.id': 'moved'})
producer.init_transactions(60)
for topic in (moved, local):
    producer.begin_transaction()
    producer.produce(topic, b'value')
    try:
        producer.commit_transaction(30)
        print('committed')
    except KafkaException as e:
        if not e.args[0].txn_requires_abort():
            raise
        producer.abort_transaction(30)
        print('aborted')
