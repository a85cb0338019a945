"""Sends the numbers 0 .. count-1 to a topic with the C++ client (librocketmq.so, as PyPI's rocketmq brings it) at a steady rate.

Arguments and events: as java/programs/batonmq/e2e/Producer.java, but without offsetMsgId: the library does not tell it.
"""

import threading
import time

from cpp_wire import body_of, emit, options
from rocketmq.client import Message, Producer, SendStatus

count, rate = int(options["count"]), float(options["rate"])
give_up = int(options.get("giveUpMs", 120_000)) / 1000
producer = Producer(options["group"], timeout=3000)
producer.set_namesrv_addr(options["namesrv"])
producer.start()
emit("ready")
begun = time.monotonic()
numbers = iter(range(count))
lock = threading.Lock()
results = {"acked": 0, "gaveUp": 0}


def send(number):
    give_up_at = time.monotonic() + give_up
    tries = 0
    while True:
        tries += 1
        message = Message(options["topic"])
        message.set_keys("key-%d" % number)
        message.set_tags("tag-%d" % (number % 3))
        message.set_body(body_of(number))
        sent_at = int(time.time() * 1000)
        try:
            result = producer.send_sync(message)
            if result.status == SendStatus.OK:
                emit("ack", n=number, sentAt=sent_at, at=int(time.time() * 1000), tries=tries)
                return "acked"
            why = result.status.name
        except Exception as error:  # whatever the library reports
            why = str(error).splitlines()[0][:300]
        emit("rejected", n=number, why=why)
        if time.monotonic() > give_up_at:
            emit("gaveUp", n=number)
            return "gaveUp"
        # This build of the library skips a route refresh if another thread is connecting at that moment, and the next
        # refresh is 30 s later. Rapid retries at the dead master can make it miss several in a row.
        time.sleep(1)


def send_all():
    while True:
        with lock:
            number = next(numbers, None)
        if number is None:
            return
        time.sleep(max(0.0, begun + number / rate - time.monotonic()))
        result = send(number)
        with lock:
            results[result] += 1


threads = [threading.Thread(target=send_all) for _ in range(8)]
for thread in threads:
    thread.start()
for thread in threads:
    thread.join()
emit("done", **results)
producer.shutdown()
