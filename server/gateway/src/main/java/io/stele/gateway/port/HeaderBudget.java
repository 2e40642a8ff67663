package io.stele.gateway.port;

import io.netty.channel.Channel;
import io.stele.transport.client.AcceptedSocket;
import io.stele.transport.client.MemoryAccount;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;

/**
 * Heap for the open calls of one thread's connections: their headers, tokens included, and the decoded requests that
 * they keep. Beyond the budget the connection that holds the most is closed, unauthenticated ones before all others.
 */
public final class HeaderBudget {
    private static final Comparator<Holder> CLOSING_ORDER = Comparator.<Holder, Boolean>comparing(
                    one -> one.held > 0 && AcceptedSocket.isUnauthenticated(one.channel))
            .thenComparingLong(one -> one.held);

    private final MemoryAccount account;
    private final Map<Channel, Holder> holders = new HashMap<>();

    /** What one connection holds. After the connection has closed, nothing is counted. */
    public final class Holder {
        private final Channel channel;
        private long held;
        private boolean isClosed;

        private Holder(Channel channel) {
            this.channel = channel;
        }

        public void hold(long length) {
            add(length);
            while (account.isOverdrawn()) {
                Holder largest = Collections.max(holders.values(), CLOSING_ORDER);
                largest.end();
                // Bypasses the pipeline, where gRPC would wait for the calls to finish.
                largest.channel.unsafe().close(largest.channel.voidPromise());
            }
        }

        /** Holds a decoded request, and returns what to release. The longest request fits into any budget. */
        public long holdRequest(long decodedBytes) {
            long counted = Math.min(decodedBytes, account.limitBytes() / 2);
            hold(counted);
            return counted;
        }

        public void release(long length) {
            add(-length);
        }

        private void add(long length) {
            if (!isClosed) {
                held += length;
                account.add(length);
            }
        }

        private void end() {
            release(held);
            isClosed = true;
            holders.remove(channel);
        }
    }

    public HeaderBudget(long bytesMax) {
        account = new MemoryAccount(bytesMax);
    }

    public Holder of(Channel channel) {
        Holder known = holders.get(channel);
        if (known != null) {
            return known;
        }
        Holder holder = new Holder(channel);
        holders.put(channel, holder);
        var unused = channel.closeFuture().addListener(closed -> holder.end());
        return holder;
    }
}
