package io.stele.gateway.port;

import io.netty.channel.Channel;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;

/**
 * Heap for the open calls of one thread's connections and for their headers, tokens included. Clients can fill it
 * before they have authenticated. Beyond the budget the connection that holds the most is closed, so the others are
 * still served.
 */
public final class HeaderBudget {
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
                Account largest = Collections.max(accounts.values(), Comparator.comparingLong(one -> one.held));
                largest.end();
                // Past the handlers: gRPC would wait for the calls to finish.
                largest.channel.unsafe().close(largest.channel.voidPromise());
            }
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
