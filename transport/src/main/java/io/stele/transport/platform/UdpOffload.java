package io.stele.transport.platform;

import java.nio.channels.DatagramChannel;

/** The socket options with which one system call moves many datagrams. The datagrams on the wire stay the same. */
public interface UdpOffload {
    /** For a system that has no such options. */
    UdpOffload NONE = new UdpOffload() {
        @Override
        public boolean segment(DatagramChannel socket, int datagramLength) {
            return false;
        }

        @Override
        public boolean coalesce(DatagramChannel socket) {
            return false;
        }
    };

    /** Makes the kernel cut each write into datagrams of this length, or with 0 stop that. False if it refuses. */
    boolean segment(DatagramChannel socket, int datagramLength);

    /** Lets one read return several datagrams of one sender, end to end. False if the kernel refuses. */
    boolean coalesce(DatagramChannel socket);
}
