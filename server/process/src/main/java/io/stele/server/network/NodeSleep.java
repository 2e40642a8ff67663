package io.stele.server.network;

import io.stele.node.platform.ParkingIdleStrategy;
import io.stele.transport.server.connection.ClientLinkContext;
import io.stele.transport.server.connection.NettyClientLink;
import java.util.concurrent.TimeUnit;

/**
 * Where the idle node thread sleeps. If it serves any sockets itself, it sleeps in an event loop that has them all.
 * Otherwise it parks, and the I/O threads and the peer thread wake it.
 */
public final class NodeSleep {
    /** The longest sleep. In each duty cycle the node sets an earlier deadline. */
    private static final long SLEEP_NS_MAX = TimeUnit.HOURS.toNanos(1);

    private final NettyClientLink link;
    private final ParkingIdleStrategy idle;

    /**
     * Listens for clients.
     *
     * @param ioThreads threads that serve clients; 0: the node's own does
     * @param yieldNs how long to stay awake without work
     */
    public NodeSleep(ClientLinkContext context, int ioThreads, long yieldNs, PeerSockets peers) {
        context.localWakeup(this::wake);
        if (ioThreads > 0) {
            context.loopCount(ioThreads).wakeup(this::wake);
        }
        boolean servesSockets = ioThreads == 0 || !peers.hasPeerThread();
        idle = servesSockets
                ? new ParkingIdleStrategy(yieldNs, SLEEP_NS_MAX, ns -> link().await(ns), () -> link().wakeup())
                : new ParkingIdleStrategy(yieldNs, SLEEP_NS_MAX);
        link = new NettyClientLink(context.driven(servesSockets));
        link.afterWait(peers::onWaitEnded);
        peers.watchWith(link::watch);
        peers.wakeWith(idle::wake);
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
