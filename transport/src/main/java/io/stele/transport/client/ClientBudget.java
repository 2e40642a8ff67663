package io.stele.transport.client;

import io.netty.channel.Channel;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The heap that clients keep in a member: their connections, open calls and watches. Nothing that was admitted is ever
 * taken back. All threads share one budget. Thread-safe.
 *
 * <p>A client may hold only a multiple of what is still free. So the largest holder is refused first, and what it
 * leaves goes to smaller ones. Alone, a connection can take three quarters and an address fifteen sixteenths: a proxy
 * may use nearly everything, and one client behind it cannot stop the others.
 *
 * <p>What lasts until its client ends it may take seven eighths. The rest is for the requests of admitted clients.
 */
public final class ClientBudget {
    /**
     * The one count in the budget. The node thread may have to visit every watch in one cycle, such as after a change
     * of permissions, and must finish within an election timeout.
     */
    public static final int WATCHES_MAX = 1_000_000;

    /** The holder of work that no client's socket stands behind. It refuses nothing. */
    public static final Holder UNCHARGED = new ClientBudget(0).new Holder(null);

    /** Measured for HTTP/2, which takes the most. */
    static final int CONNECTION_BYTES = 5 * 1024;

    /** What TLS adds to that: the engine, its session and the client's certificate. */
    static final int TLS_BYTES = 4 * 1024;

    private static final int CONNECTION_MULTIPLE = 3;
    private static final int ADDRESS_MULTIPLE = 15;
    private static final int REQUESTS_SHARE = 8;

    private final long bytesMax;
    private final AtomicLong bytes = new AtomicLong();
    private final AtomicLong lastingBytes = new AtomicLong();
    private final AtomicLong watchCount = new AtomicLong();
    private final Map<InetAddress, Address> addresses = new HashMap<>();

    /** What the connections of one address hold together. */
    private static final class Address {
        final InetAddress key;
        final AtomicLong bytes = new AtomicLong();
        final AtomicLong watchCount = new AtomicLong();
        int holderCount;

        Address(InetAddress key) {
            this.key = key;
        }
    }

    public ClientBudget(long bytesMax) {
        this.bytesMax = Math.min(bytesMax, Long.MAX_VALUE / ADDRESS_MULTIPLE);
    }

    /** The rule for an address, in any unit: whether one that holds this much may have more of what is free. */
    public static boolean mayGrow(long held, long free) {
        return free > 0 && held <= ADDRESS_MULTIPLE * free;
    }

    /** The holder of an accepted connection. */
    public static Holder holderOf(Channel channel) {
        AcceptedSocket socket = AcceptedSocket.of(channel);
        return socket == null ? UNCHARGED : socket.holder;
    }

    /** Opens the account of a connection. All Unix domain sockets have the address null. */
    public synchronized Holder open(InetAddress key) {
        Address address = addresses.computeIfAbsent(key, Address::new);
        address.holderCount++;
        return new Holder(address);
    }

    /** What all clients hold. */
    public long bytes() {
        return bytes.get();
    }

    private synchronized void leave(Address address) {
        if (--address.holderCount == 0) {
            addresses.remove(address.key);
        }
    }

    /** What one connection holds. Once it is closed, it counts and refuses nothing. */
    public final class Holder {
        /** Null after the close. */
        private Address address;

        private long held;
        private long lastingHeld;
        private long watchesHeld;

        private Holder(Address address) {
            this.address = address;
        }

        /** Charges a request that will end by itself. False: it must be refused, and nothing was charged. */
        public synchronized boolean tryHold(long length) {
            return tryAdd(length, 0, 0);
        }

        public synchronized void release(long length) {
            add(-length, 0, 0);
        }

        /** Like {@link #tryHold}, for a connection or stream, which lasts until its client ends it. */
        public synchronized boolean tryHoldLasting(long length) {
            return tryAdd(length, length, 0);
        }

        public synchronized void releaseLasting(long length) {
            add(-length, -length, 0);
        }

        /** Like {@link #tryHoldLasting}, for one watch. */
        public synchronized boolean tryHoldWatch(long length) {
            return tryAdd(length, length, 1);
        }

        public synchronized void releaseWatch(long length) {
            add(-length, -length, -1);
        }

        /** What to charge for a decoded request, so that the longest one fits into any budget. */
        public long chargeOf(long decodedBytes) {
            return Math.min(decodedBytes, bytesMax / 2);
        }

        /** Charges a connection that takes the place of one that is being closed. */
        synchronized void holdLasting(long length) {
            add(length, length, 0);
        }

        /** Returns everything. */
        public synchronized void close() {
            if (address != null) {
                add(-held, -lastingHeld, -watchesHeld);
                leave(address);
                address = null;
            }
        }

        /** Threads that charge at the same moment may exceed the limit by one charge each. */
        private boolean tryAdd(long length, long lastingLength, int watches) {
            if (address == null || length == 0) {
                return true;
            }
            long free = bytesMax - bytes.get() - length;
            if (lastingLength > 0) {
                free = Math.min(free, bytesMax - bytesMax / REQUESTS_SHARE - lastingBytes.get() - length);
            }
            boolean fits = held + length <= CONNECTION_MULTIPLE * free
                    && mayGrow(address.bytes.get() + length, free)
                    && (watches == 0 || hasRoomForWatch());
            if (fits) {
                add(length, lastingLength, watches);
            }
            return fits;
        }

        private boolean hasRoomForWatch() {
            long free = WATCHES_MAX - watchCount.get();
            return watchesHeld <= CONNECTION_MULTIPLE * free && mayGrow(address.watchCount.get(), free);
        }

        private void add(long length, long lastingLength, long watches) {
            if (address == null) {
                return;
            }
            held += length;
            assert held >= 0 : "more bytes were returned than were charged";
            address.bytes.addAndGet(length);
            bytes.addAndGet(length);
            if (lastingLength != 0) {
                lastingHeld += lastingLength;
                lastingBytes.addAndGet(lastingLength);
            }
            if (watches != 0) {
                watchesHeld += watches;
                address.watchCount.addAndGet(watches);
                watchCount.addAndGet(watches);
            }
        }
    }
}
