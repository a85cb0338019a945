"""Consumes a topic with the C++ client from the first message on until its standard input ends.

Arguments and events: as java/programs/batonmq/e2e/Consumer.java.
"""

import os
import sys

from cpp_wire import emit, number_of, options
from rocketmq.client import PushConsumer

consumer = PushConsumer(options["group"])
consumer.set_namesrv_addr(options["namesrv"])
consumer.subscribe(
    options["topic"],
    lambda message: emit("consumed", n=number_of(message.body), queue=message.queue_id, offset=message.queue_offset),
)
consumer.start()
emit("ready")
sys.stdin.read()
consumer.shutdown()
emit("done")
# The library's threads may block forever on a stopped server.
os._exit(0)
