package io.stele.server.network;

import io.stele.server.node.agent.ParkingIdleStrategy;
import io.stele.transport.client.ClientLinkContext;
import io.stele.transport.client.NettyClientLink;

/**
 * How the idle node thread sleeps until a client request or a peer packet arrives. It sleeps in its own event loop,
 * which has the peers' sockets. That loop has the clients' too, unless I/O threads serve them and wake the node.
 */
public final class NodeSleep {
    private final NettyClientLink link;
    private final ParkingIdleStrategy idle;

    /**
     * Listens for clients.
     *
     * @param ioThreads threads that serve clients; 0: the node's own does
     * @param yieldNs how long to stay awake without work
     * @param sleepNsMax longest sleep without a wake-up
     */
    public NodeSleep(ClientLinkContext context, int ioThreads, long yieldNs, long sleepNsMax, PeerSockets peers) {
        context.localWakeup(this::wake);
        if (ioThreads > 0) {
            context.loopCount(ioThreads).wakeup(this::wake);
        }
        idle = new ParkingIdleStrategy(
                yieldNs, sleepNsMax, timeoutNs -> await(timeoutNs, peers), () -> link().wakeup());
        link = new NettyClientLink(context.driven(true));
        peers.watchWith((channel, onPacket) -> link.watch(channel, () -> {
            onPacket.run();
            idle.endSleep();
        }));
        peers.wakeWith(idle::endSleep);
    }

    private void await(long timeoutNs, PeerSockets peers) {
        long beganNs = System.nanoTime();
        link.await(timeoutNs);
        peers.onWaited(System.nanoTime() - beganNs);
    }

    private void wake() {
        idle.wake();
    }

    public NettyClientLink link() {
        return link;
    }

    public ParkingIdleStrategy idle() {
        return idle;
    }
}
