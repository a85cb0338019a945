"""One producer and one consumer of the official 5.x client for Python, until standard input ends.

Arguments and events: as java/grpc/batonmq/e2e/GrpcTraffic.java.
"""

import json
import os
import sys
import threading
import time

from rocketmq import (ClientConfiguration, Credentials, FilterExpression, Message, Producer, SimpleConsumer, TransactionChecker,
                      TransactionResolution)

PAUSE_SECONDS = 0.02
INVISIBLE_SECONDS = 20
options = dict(argument.split("=", 1) for argument in sys.argv[1:])
topic = options["topic"]
stopping = threading.Event()
lock = threading.Lock()
still_open = set()
acknowledged = set()


def emit(event, **fields):
    with lock:
        os.write(1, (json.dumps({"event": event, **fields}) + "\n").encode())


class Checker(TransactionChecker):
    def check(self, message):
        return TransactionResolution.COMMIT


def send(n):
    """Every kind of message in turn."""
    message = Message()
    message.topic = topic
    message.body = str(n).encode()
    if n % 4 == 1:
        message.message_group = "g"
    if n % 4 == 2:
        message.delivery_timestamp = int(time.time()) + 1
    if n % 4 != 3:
        producer.send(message)
        return
    transaction = producer.begin_transaction()
    producer.send(message, transaction)
    transaction.commit()


def succeeded(call, work):
    """The result of the call in a list; an empty list after a failure."""
    try:
        return [work()]
    except Exception as error:  # whatever the client raises counts
        emit("failed", call=call, error=repr(error))
        return []


def produce():
    n = 0
    while not stopping.is_set():
        start = time.monotonic()
        if succeeded("send", lambda: send(n)):
            still_open.add(n)
            if n in acknowledged:
                still_open.discard(n)
            emit("sent", n=n, ms=round((time.monotonic() - start) * 1000))
        n += 1
        time.sleep(PAUSE_SECONDS)


def consume():
    while not stopping.is_set() or still_open:
        for messages in succeeded("receive", lambda: consumer.receive(16, INVISIBLE_SECONDS)):
            for message in messages or []:
                n = int(message.body.decode())
                emit("received", n=n)
                if succeeded("ack", lambda: consumer.ack(message)):
                    acknowledged.add(n)
                    still_open.discard(n)


configuration = ClientConfiguration(options["endpoint"], Credentials(), request_timeout=30)
producer = Producer(configuration, [topic], checker=Checker())
consumer = SimpleConsumer(configuration, options["group"], {topic: FilterExpression()}, await_duration=5)
producer.startup()
consumer.startup()
emit("ready")
threads = [threading.Thread(target=work) for work in (produce, consume)]
for thread in threads:
    thread.start()
sys.stdin.read()
stopping.set()
for thread in threads:
    thread.join()
emit("done")
os._exit(0)
