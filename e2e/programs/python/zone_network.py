"""A network of namespaces with a delay between zones, for kernels without netem. Needs root.

Each machine is a namespace with one TUN device, and this program relays the IP packets. The third byte of an address
is its zone. Arguments: the delay in ms for each direction, then the addresses. Emits ready {namespaces}. Each line of
standard input lists the addresses to cut off, which then reach only each other, and is answered by cut.
"""
import collections
import ctypes
import fcntl
import json
import os
import select
import socket
import struct
import subprocess
import sys
import time

CLONE_NEWNET, TUNSETIFF, IFF_TUN_NO_PI = 0x40000000, 0x400454CA, 0x1001


def create_machine(address):
    """Returns its device, and the path of its namespace. Both last as long as this process."""
    if ctypes.CDLL(None, use_errno=True).unshare(CLONE_NEWNET) != 0:
        raise OSError(ctypes.get_errno(), "cannot create a network namespace")
    device = os.open("/dev/net/tun", os.O_RDWR)
    fcntl.ioctl(device, TUNSETIFF, struct.pack("16sH", b"eth0", IFF_TUN_NO_PI))
    setup = f"link set lo up\naddr add {address}/16 dev eth0\nlink set eth0 mtu 9000 up\n"
    subprocess.run(["ip", "-batch", "-"], input=setup.encode(), check=True)
    return device, f"/proc/{os.getpid()}/fd/{os.open('/proc/self/ns/net', os.O_RDONLY)}"


def emit(event, **fields):
    print(json.dumps({"event": event, **fields}), flush=True)


def relay(devices, delay_s):
    cut, delayed = set(), collections.deque()
    while True:
        timeout = max(0, delayed[0][0] - time.monotonic()) if delayed else None
        for readable in select.select([0, *devices.values()], [], [], timeout)[0]:
            data = os.read(readable, 65536)
            if readable == 0:
                if not data:
                    return
                cut = {socket.inet_aton(address) for address in data.decode().split()}
                emit("cut")
                continue
            source, target = data[12:16], data[16:20]
            if data[0] >> 4 != 4 or target not in devices or (source in cut) != (target in cut):
                continue
            if source[2] == target[2]:
                os.write(devices[target], data)
            else:
                delayed.append((time.monotonic() + delay_s, devices[target], data))
        while delayed and delayed[0][0] <= time.monotonic():
            os.write(*delayed.popleft()[1:])


machines = {address: create_machine(address) for address in sys.argv[2:]}
emit("ready", namespaces={address: path for address, (_, path) in machines.items()})
relay({socket.inet_aton(address): device for address, (device, _) in machines.items()}, float(sys.argv[1]) / 1000)
