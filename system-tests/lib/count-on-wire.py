"""count-on-wire.py TEXT PORT...: captures IPv4 on the loopback interface of the calling check's network namespace.

Prints "capturing", then on SIGTERM the number of TCP and UDP packets of these ports and how many contain TEXT.
"""
import signal
import socket
import struct
import sys

ETH_P_IP = 0x0800
text = sys.argv[1].encode()
ports = {int(port) for port in sys.argv[2:]}
signal.signal(signal.SIGTERM, lambda *_: sys.exit())
capture = socket.socket(socket.AF_PACKET, socket.SOCK_DGRAM)
capture.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 16 << 20)
capture.bind(("lo", ETH_P_IP))
packets = matches = 0
print("capturing", flush=True)
try:
    while True:
        packet = capture.recv(1 << 16)
        if packet[9] in (socket.IPPROTO_TCP, socket.IPPROTO_UDP):
            if ports.intersection(struct.unpack_from("!HH", packet, 4 * (packet[0] & 15))):
                packets += 1
                matches += text in packet
finally:
    print(packets, matches)
