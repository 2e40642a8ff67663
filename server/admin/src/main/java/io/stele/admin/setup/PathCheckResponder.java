package io.stele.admin.setup;

import io.stele.settings.ListenUrl;
import io.stele.transport.peer.PathCheckPacket;
import java.io.Closeable;
import java.io.IOException;
import java.net.ServerSocket;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import org.agrona.CloseHelper;
import org.agrona.concurrent.UnsafeBuffer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Stands in for the member on the peer port, while the members check their paths to a new host. */
public final class PathCheckResponder implements Closeable {
    private static final Logger LOG = LoggerFactory.getLogger(PathCheckResponder.class);

    private final ServerSocket tcp = new ServerSocket();
    private final DatagramChannel udp = DatagramChannel.open();
    private final Thread thread = new Thread(this::answer, "stele-path-check");

    public PathCheckResponder(ListenUrl url) throws IOException {
        try {
            tcp.bind(url.address()); // the kernel completes connections without an accept
            udp.bind(url.address());
        } catch (IOException e) {
            CloseHelper.closeAll(tcp, udp);
            throw e;
        }
        thread.setDaemon(true);
        thread.start();
    }

    @Override
    public void close() {
        CloseHelper.closeAll(tcp, udp, thread::join); // the port is free only once the thread has left its read
    }

    private void answer() {
        ByteBuffer received = ByteBuffer.allocate(PathCheckPacket.REQUEST_LENGTH_MIN);
        UnsafeBuffer view = new UnsafeBuffer(received);
        try {
            while (true) {
                SocketAddress source = udp.receive(received.clear());
                if (PathCheckPacket.isRequest(view, received.position())) {
                    PathCheckPacket.answer(view, udp, source);
                }
            }
        } catch (IOException e) {
            if (udp.isOpen()) {
                LOG.warn("cannot answer the members' UDP path checks: {}", e.toString());
            }
        }
    }
}
