package io.stele.transport.server.limit;

import io.netty.channel.Channel;
import io.stele.protocol.Budget;
import java.net.InetAddress;

/**
 * The heap that clients keep in a member: their connections, open calls and watches. Thread-safe.
 *
 * <p>What lasts until its client ends it is also charged to a smaller {@link Budget}, so that admitted clients can
 * still make requests when connections and watches have filled theirs.
 */
public final class ClientBudget {
    /**
     * This bounds time, not memory. The node thread may have to visit every watch in one cycle, such as after a change
     * of permissions.
     */
    static final int WATCHES_MAX = 1_000_000;

    /** The holder of work that no client's socket stands behind. It refuses nothing. */
    public static final Holder UNCHARGED = new ClientBudget(0).open(null);

    static {
        UNCHARGED.close();
    }

    private final long bytesMax;
    private final Budget allBytes;
    private final Budget lastingBytes;
    private final Budget watchCount = new Budget(WATCHES_MAX);

    public ClientBudget(long bytesMax) {
        this.bytesMax = bytesMax;
        allBytes = new Budget(bytesMax);
        lastingBytes = new Budget(allBytes.holderMax());
    }

    /** The holder of an accepted connection. */
    public static Holder holderOf(Channel channel) {
        AcceptedSocket socket = AcceptedSocket.of(channel);
        return socket == null ? UNCHARGED : socket.holder;
    }

    /** Opens the account of a connection. All Unix domain sockets have the address null. */
    public Holder open(InetAddress address) {
        return new Holder(address);
    }

    /** What all clients hold. */
    public long bytes() {
        return allBytes.held();
    }

    /** What one connection holds. Once it is closed, it counts and refuses nothing. */
    public final class Holder {
        private final Budget.Holder all;
        private final Budget.Holder lasting;
        private final Budget.Holder watches;

        private Holder(InetAddress address) {
            all = allBytes.open(address);
            lasting = lastingBytes.open(address);
            watches = watchCount.open(address);
        }

        /** Charges a request that will end by itself. False: it must be refused, and nothing was charged. */
        public boolean tryHold(long length) {
            return all.tryAdd(length);
        }

        public void release(long length) {
            all.add(-length);
        }

        /** Like {@link #tryHold}, for a connection or stream, which lasts until its client ends it. */
        public boolean tryHoldLasting(long length) {
            boolean fits = lasting.admits(length) && all.tryAdd(length);
            lasting.add(fits ? length : 0);
            return fits;
        }

        /** Charges a connection that takes the place of one that is being closed. */
        void holdLasting(long length) {
            all.add(length);
            lasting.add(length);
        }

        public void releaseLasting(long length) {
            holdLasting(-length);
        }

        /** Like {@link #tryHoldLasting}, for one watch. */
        public boolean tryHoldWatch(long length) {
            boolean fits = watches.admits(1) && tryHoldLasting(length);
            watches.add(fits ? 1 : 0);
            return fits;
        }

        public void releaseWatch(long length) {
            releaseLasting(length);
            watches.add(-1);
        }

        /** What to charge for a decoded request, so that the longest one fits into any budget. */
        public long chargeOf(long decodedBytes) {
            return Math.min(decodedBytes, bytesMax / 2);
        }

        /** Returns everything. */
        public void close() {
            all.close();
            lasting.close();
            watches.close();
        }
    }
}
