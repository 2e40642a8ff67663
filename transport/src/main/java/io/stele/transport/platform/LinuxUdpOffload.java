package io.stele.transport.platform;

import io.netty.channel.epoll.Epoll;
import io.netty.channel.unix.Socket;
import java.io.IOException;
import java.nio.channels.DatagramChannel;

/** {@code UDP_SEGMENT} (Linux 4.18) and {@code UDP_GRO} (5.0). The JDK has neither, so Netty's library sets them. */
public final class LinuxUdpOffload implements UdpOffload {
    private static final int SOL_UDP = 17;
    private static final int UDP_SEGMENT = 103;
    private static final int UDP_GRO = 104;

    @Override
    public boolean segment(DatagramChannel socket, int datagramLength) {
        return set(socket, UDP_SEGMENT, datagramLength);
    }

    @Override
    public boolean coalesce(DatagramChannel socket) {
        return set(socket, UDP_GRO, 1);
    }

    private static boolean set(DatagramChannel socket, int option, int value) {
        int descriptor = SocketWatch.descriptor(socket);
        if (descriptor < 0 || !Epoll.isAvailable()) {
            return false;
        }
        try {
            new Socket(descriptor).setIntOpt(SOL_UDP, option, value);
            return true;
        } catch (IOException e) {
            return false; // an older kernel
        }
    }
}
