"""What the programs on the C++ client share: arguments, events, numbered bodies as java/programs/batonmq/e2e/Body.java has them."""

import json
import os
import re
import sys
import threading

options = dict(argument.split("=", 1) for argument in sys.argv[1:])
lock = threading.Lock()


def emit(event, **fields):
    with lock:
        os.write(1, (json.dumps({"event": event, **fields}) + "\n").encode())


def body_of(number):
    return ("%d|" % number).ljust(64, "x")


def number_of(body):
    found = re.fullmatch(rb"(\d+)\|x*", body)
    return -1 if found is None else int(found.group(1))
