"""Sends every kind of message with the official 5.x client for Python, and consumes them, until its standard input ends.

Arguments and events: as java/grpc/batonmq/e2e/GrpcClient.java.
"""

import json
import os
import sys
import threading
import time

from rocketmq import (ClientConfiguration, ConsumeResult, Credentials, FilterExpression, Message, MessageListener, Producer,
                      PushConsumer, TransactionChecker, TransactionResolution)

TOPICS = ("orders", "steps", "later", "payments")
options = dict(argument.split("=", 1) for argument in sys.argv[1:])
suffix = options["suffix"]
seen = set()
lock = threading.Lock()


def emit(event, **fields):
    with lock:
        os.write(1, (json.dumps({"event": event, **fields}) + "\n").encode())


class Listener(MessageListener):
    def consume(self, message):
        body = message.body.decode()
        emit("received", body=body, attempt=message.delivery_attempt, corrupted=bool(message.corrupted))
        seen.add(body)
        if body == "in 2 s" and "slowMs" in options:
            time.sleep(int(options["slowMs"]) / 1000)
            emit("handled")
        rejected = body == "rejected once" and message.delivery_attempt == 1
        return ConsumeResult.FAILURE if rejected else ConsumeResult.SUCCESS


class Checker(TransactionChecker):
    def check(self, message):
        emit("asked", body=message.body.decode())
        forgotten = message.body.decode() == "forgotten"
        return TransactionResolution.COMMIT if forgotten else TransactionResolution.TRANSACTION_RESOLUTION_UNSPECIFIED


def message(topic, body, group=None, deliver_at=None):
    one = Message()
    one.topic = topic + suffix
    one.body = body.encode()
    if group is not None:
        one.message_group = group
    if deliver_at is not None:
        one.delivery_timestamp = int(deliver_at)
    return one


def transaction(body):
    one = producer.begin_transaction()
    producer.send(message("payments", body), one)
    return one


configuration = ClientConfiguration(options["endpoint"], Credentials(), request_timeout=10)
consumer = PushConsumer(configuration, options["group"], Listener(), {topic + suffix: FilterExpression() for topic in TOPICS})
producer = Producer(configuration, [topic + suffix for topic in TOPICS], checker=Checker())
consumer.startup()
producer.startup()
while not all(f"begin {topic}" in seen for topic in TOPICS):
    producer.send(message("orders", "begin orders"))
    producer.send(message("steps", "begin steps", group="first"))
    producer.send(message("later", "begin later", deliver_at=time.time()))
    transaction("begin payments").commit()
    time.sleep(0.5)
emit("ready")
producer.send(message("orders", "rejected once"))
for n in range(5):
    producer.send(message("steps", f"step {n}", group="g"))
producer.send(message("later", "in 2 s", deliver_at=time.time() + 2))
transaction("paid").commit()
transaction("rolled back").rollback()
transaction("forgotten")
emit("sent")
sys.stdin.read()
os._exit(0)
