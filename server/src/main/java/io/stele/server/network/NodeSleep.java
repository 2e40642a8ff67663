package io.stele.server.network;

import io.stele.server.node.agent.ParkingIdleStrategy;
import io.stele.transport.client.ClientLinkContext;
import io.stele.transport.client.NettyClientLink;

/**
 * How the idle node thread sleeps until a client request or a peer packet arrives. If it serves clients itself, it
 * sleeps in their event loop; otherwise it parks and the I/O threads wake it.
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
        if (ioThreads == 0) {
            link = new NettyClientLink(context.driven(true));
            idle = new ParkingIdleStrategy(yieldNs, sleepNsMax, timeoutNs -> await(timeoutNs, peers), link::wakeup);
            peers.watchWith((channel, onPacket) -> link.watch(channel, () -> {
                onPacket.run();
                idle.endSleep();
            }));
        } else {
            idle = new ParkingIdleStrategy(yieldNs, sleepNsMax);
            link = new NettyClientLink(context.loopCount(ioThreads).wakeup(idle::wake));
            // The callback may run only on the node thread, so just wake that thread, which polls peers every cycle.
            peers.watchWith((channel, onPacket) -> link.watch(channel, idle::endSleep));
        }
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
