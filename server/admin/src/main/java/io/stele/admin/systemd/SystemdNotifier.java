package io.stele.admin.systemd;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.netty.channel.ChannelException;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.unix.DomainSocketAddress;
import io.netty.channel.unix.Socket;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reports the state of a {@code Type=notify} service. Uses Netty, as the JDK has no Unix datagram sockets. */
public final class SystemdNotifier {
    public static final String VARIABLE = "NOTIFY_SOCKET";

    private static final Logger LOG = LoggerFactory.getLogger(SystemdNotifier.class);

    private SystemdNotifier() {}

    /** {@code address}: the value of {@link #VARIABLE}, where {@code @} starts an abstract name; null if unset. */
    public static void send(String address, String state) {
        if (address == null || address.isEmpty()) {
            return;
        }
        try {
            if (!Epoll.isAvailable()) {
                sendByProgram(state);
                return;
            }
            Socket socket = Socket.newSocketDomainDgram();
            try {
                socket.connect(new DomainSocketAddress(address.replaceFirst("^@", "\0")));
                ByteBuffer message = ByteBuffer.allocateDirect(state.length()).put(state.getBytes(US_ASCII));
                if (socket.write(message, 0, state.length()) == 0) {
                    throw new IOException("its queue is full");
                }
            } finally {
                socket.close();
            }
        } catch (IOException | ChannelException e) {
            LOG.warn("cannot send {} to systemd at {}: {}", state, address, e.toString());
        }
    }

    /** For hosts where Netty's native library cannot load. The unit must have {@code NotifyAccess=all}. */
    private static void sendByProgram(String state) throws IOException {
        Process process =
                new ProcessBuilder("systemd-notify", state).inheritIO().start();
        int code = process.onExit().join().exitValue();
        if (code != 0) {
            throw new IOException("systemd-notify exited with code " + code);
        }
    }
}
