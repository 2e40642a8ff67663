"""lossy-router.py DELAY_MS LOSS_PERCENT [MBIT QUEUE_KB]: routes IPv4 between its TUN devices wan1 to wan4.

A packet for x.x.x.N goes to wanN after the one-way delay. Fragments are dropped. SIGUSR1 blocks or unblocks UDP.
With MBIT, all that a host sends shares one link of that rate, which drops what its queue cannot hold.
Unlike netem, it needs no optional kernel module.
"""
import errno
import fcntl
import heapq
import os
import random
import select
import signal
import socket
import struct
import sys
import time

TUNSETIFF = 0x400454CA
TUN_WITHOUT_PACKET_INFO = 0x1001
FRAGMENT_BITS = 0x3FFF
delay = float(sys.argv[1]) / 1000
loss = float(sys.argv[2]) / 100
seconds_per_byte = 8e-6 / float(sys.argv[3]) if len(sys.argv) > 3 else 0
queue_seconds = 1000 * float(sys.argv[4]) * seconds_per_byte if seconds_per_byte else 0
blocked = set()
signal.signal(signal.SIGUSR1, lambda *_: blocked.symmetric_difference_update({socket.IPPROTO_UDP}))
random.seed(1)


def passes(packet):
    is_whole = packet[0] >> 4 == 4 and not struct.unpack_from("!H", packet, 6)[0] & FRAGMENT_BITS
    return is_whole and packet[19] in devices and packet[9] not in blocked and random.random() >= loss


devices = {host: os.open("/dev/net/tun", os.O_RDWR) for host in (1, 2, 3, 4)}
for host, device in devices.items():
    fcntl.ioctl(device, TUNSETIFF, struct.pack("16sH22x", b"wan%d" % host, TUN_WITHOUT_PACKET_INFO))
queue = []
busy_until = dict.fromkeys(devices.values(), 0)
while True:
    timeout = max(0, queue[0][0] - time.monotonic()) if queue else None
    for device in select.select(devices.values(), [], [], timeout)[0]:
        packet = os.read(device, 1 << 16)
        now = time.monotonic()
        if passes(packet) and busy_until[device] - now <= queue_seconds:
            busy_until[device] = max(busy_until[device], now) + len(packet) * seconds_per_byte
            heapq.heappush(queue, (busy_until[device] + delay, packet))
    while queue and queue[0][0] <= time.monotonic():
        packet = heapq.heappop(queue)[1]
        try:
            os.write(devices[packet[19]], packet)
        except OSError as failure:
            if failure.errno != errno.EIO:  # a device that is not up yet loses the packet
                raise
