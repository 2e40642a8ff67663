package io.stele.transport.client;

import java.net.InetAddress;
import java.util.concurrent.atomic.AtomicInteger;

/** Counts the connections of a group of ports, in total and by remote address. Thread-safe. */
final class ConnectionLimit {
    /** Sockets beyond the limit that may stay open while their clients are told why they were refused. */
    static final int REFUSALS_MAX = 64;

    /** Every connection may hold a token of this length, which covers simple tokens and ordinary JWTs. */
    private static final int TOKEN_CHARS_FREE = 1024;
    /** What all longer tokens together may have beyond that. */
    private static final int TOKEN_CHARS_SHARED = 4 * 1024 * 1024;

    private final int connectionsMax;
    private final int perAddressMax;
    private final AtomicInteger socketCount = new AtomicInteger();
    private final AtomicInteger connectionCount = new AtomicInteger();
    private final AtomicInteger tokenChars = new AtomicInteger();
    private final AddressCounts addresses = new AddressCounts();

    ConnectionLimit(int connectionsMax, int perAddressMax) {
        this.connectionsMax = connectionsMax;
        this.perAddressMax = perAddressMax;
    }

    /** Takes a file descriptor from the budget. False: the socket must be closed at once. */
    boolean openSocket() {
        if (socketCount.incrementAndGet() > connectionsMax + REFUSALS_MAX) {
            closeSocket();
            return false;
        }
        return true;
    }

    void closeSocket() {
        socketCount.decrementAndGet();
    }

    /** Counts a connection until {@link #leave}, even a refused one. Returns why it is refused, or null. */
    String admit(InetAddress address) {
        boolean isOverall = connectionCount.incrementAndGet() > connectionsMax;
        boolean isOfAddress = addresses.add(address) > perAddressMax;
        if (isOverall) {
            return refusal();
        }
        return isOfAddress ? "the limit of " + perAddressMax + " connections for one address is reached" : null;
    }

    void leave(InetAddress address) {
        addresses.remove(address);
        connectionCount.decrementAndGet();
    }

    /** Accounts for a connection's change of token. False: there is no memory for the new one, and the old stays. */
    boolean replaceToken(String previous, String next) {
        int growth = Math.max(next.length(), TOKEN_CHARS_FREE) - Math.max(previous.length(), TOKEN_CHARS_FREE);
        if (tokenChars.addAndGet(growth) > TOKEN_CHARS_SHARED && growth > 0) {
            tokenChars.addAndGet(-growth);
            return false;
        }
        return true;
    }

    String refusal() {
        return "the limit of " + connectionsMax + " connections is reached";
    }

    int count() {
        return connectionCount.get();
    }
}
