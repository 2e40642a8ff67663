package io.stele.gateway.port;

import io.netty.channel.Channel;
import io.stele.transport.client.ConnectionSlot;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;

/**
 * Heap for the open calls of one thread's connections: their headers, tokens included, and the decoded requests that
 * they keep. Beyond the budget the connection that holds the most is closed, unauthenticated ones before all others.
 */
public final class HeaderBudget {
    private static final Comparator<Account> CLOSING_ORDER = Comparator.<Account, Boolean>comparing(
                    one -> one.held > 0 && ConnectionSlot.isUnauthenticated(one.channel))
            .thenComparingLong(one -> one.held);

    private final long bytesMax;
    private final Map<Channel, Account> accounts = new HashMap<>();
    private long bytes;

    /** What one connection holds. After the connection has closed, nothing is counted. */
    public final class Account {
        private final Channel channel;
        private long held;
        private boolean isClosed;

        private Account(Channel channel) {
            this.channel = channel;
        }

        public void hold(long length) {
            add(length);
            while (bytes > bytesMax) {
                Account largest = Collections.max(accounts.values(), CLOSING_ORDER);
                largest.end();
                // Bypasses the pipeline, where gRPC would wait for the calls to finish.
                largest.channel.unsafe().close(largest.channel.voidPromise());
            }
        }

        /** Holds a decoded request, and returns what to release. The longest request fits into any budget. */
        public long holdRequest(long decodedBytes) {
            long counted = Math.min(decodedBytes, bytesMax / 2);
            hold(counted);
            return counted;
        }

        public void release(long length) {
            add(-length);
        }

        private void add(long length) {
            if (!isClosed) {
                held += length;
                bytes += length;
            }
        }

        private void end() {
            release(held);
            isClosed = true;
            accounts.remove(channel);
        }
    }

    public HeaderBudget(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    public Account of(Channel channel) {
        Account known = accounts.get(channel);
        if (known != null) {
            return known;
        }
        Account account = new Account(channel);
        accounts.put(channel, account);
        var unused = channel.closeFuture().addListener(closed -> account.end());
        return account;
    }
}
