package io.stele.transport.server.connection;

import io.stele.protocol.codec.GoodbyeReason;
import io.stele.transport.server.ClientLink;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.concurrent.CompletableFuture;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;

/** The contract over real sockets, on each kind of network thread. */
class NettyClientLinkTest {

    abstract static class OverSockets extends ClientLinkContract {
        @AutoClose
        private final NettyClientLink link = new NettyClientLink(context());

        abstract void configure(ClientLinkContext context);

        private ClientLinkContext context() {
            ClientLinkContext context = new ClientLinkContext()
                    .address(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                    .inFlightMax(IN_FLIGHT_MAX)
                    .connectionQueueBytesMax(QUEUE_BYTES_MAX);
            configure(context);
            return context;
        }

        @Override
        ClientLink link() {
            return link;
        }

        @Override
        Peer connect() {
            SocketPeer peer = new SocketPeer(link.ports()[0]);
            peer.write(SocketPeer.hello(1 << 20));
            int before = recorder.connected.size();
            pollUntil(() -> recorder.connected.size() > before);
            var hello = CompletableFuture.supplyAsync(peer::receive);
            pollUntil(hello::isDone);
            return peer;
        }
    }

    @Nested
    class WithEpoll extends OverSockets {
        @Override
        void configure(ClientLinkContext context) {}
    }

    @Nested
    @Tag("slow")
    class WithNio extends OverSockets {
        @Override
        void configure(ClientLinkContext context) {
            context.useEpoll(false).loopCount(2);
        }
    }

    @Nested
    @Tag("slow")
    class WithTwoThreads extends OverSockets {
        @Override
        void configure(ClientLinkContext context) {
            context.loopCount(2);
        }
    }

    @Nested
    class Driven extends OverSockets {
        @Override
        void configure(ClientLinkContext context) {
            context.driven(true);
        }

        /** A driven link does its I/O inside poll, so the test must poll while a client waits. */
        @Override
        Peer connect() {
            Peer peer = super.connect();
            return new Peer() {
                @Override
                public void send(DirectBuffer buffer, int offset, int length) {
                    peer.send(buffer, offset, length);
                }

                @Override
                public byte[] receive() {
                    var frame = CompletableFuture.supplyAsync(peer::receive);
                    pollUntil(frame::isDone);
                    return frame.join();
                }

                @Override
                public void cut() {
                    peer.cut();
                }

                @Override
                public GoodbyeReason reason() {
                    return peer.reason();
                }
            };
        }
    }
}
