package io.stele.transport.server.limit;

import io.netty.channel.Channel;
import io.stele.protocol.Budget;
import java.net.InetAddress;

/**
 * The memory of requests that have partly arrived. All threads share it, so that no limit depends on their number.
 *
 * <p>Beyond the account's share, connections finish their requests in turns. Each that waits has had one read, and one
 * that interleaves requests can begin any number in its turn. So a {@link Budget} also refuses the largest holder.
 * Unauthenticated connections have only one share together.
 */
public final class PartialBudget {
    /** The limit has room for this many of the longest requests, so that one connection's part has room for one. */
    private static final int REQUESTS_MIN = 4;

    /** One share before the turns, one for the turns, and three for the reads of the connections that wait. */
    public static final int SHARES_MIN = 5;

    private final MemoryAccount account;
    private final long shareBytes;
    private final Budget allBytes;
    private final Budget unauthenticatedBytes;
    private final ConnectionTurns<Holder> turns;

    private enum Turn {
        NONE,
        AWAITED,
        GRANTED
    }

    public PartialBudget(MemoryAccount account, long requestLengthMax) {
        this.account = account;
        shareBytes = Math.max(account.shareBytes(), requestLengthMax);
        long bytesMin = Math.max(SHARES_MIN * account.shareBytes(), REQUESTS_MIN * requestLengthMax);
        allBytes = new Budget(Math.max(account.limitBytes(), bytesMin));
        unauthenticatedBytes = new Budget(shareBytes);
        turns = new ConnectionTurns<>((int) (shareBytes / requestLengthMax));
    }

    /** {@code resume} runs as a task of the channel's thread when its wait for a turn is over. */
    public Holder open(Channel channel, Runnable resume) {
        return new Holder(channel, resume);
    }

    /** Whether connections need turns. */
    public boolean isShort() {
        return account.bytes() > shareBytes;
    }

    /** What one connection holds. Belongs to its thread. It needs no closing once it holds nothing. */
    public final class Holder {
        private final Channel channel;
        private final Runnable resume;
        private long held;
        private Turn turn = Turn.NONE;

        /** Null while it holds nothing. */
        private Budget.Holder charge;

        /** Null unless it has been unauthenticated for as long as it has held anything. */
        private Budget.Holder unauthenticatedCharge;

        private Holder(Channel channel, Runnable resume) {
            this.channel = channel;
            this.resume = resume;
        }

        public long held() {
            return held;
        }

        /** Sets what it holds to this length. False: there is no room for more, and nothing has changed. */
        public boolean tryHold(long length) {
            boolean isUnauthenticated = AcceptedSocket.isUnauthenticated(channel);
            if (charge == null) {
                charge = allBytes.open(host());
                unauthenticatedCharge = isUnauthenticated ? unauthenticatedBytes.open(host()) : null;
            } else if (!isUnauthenticated) {
                closeUnauthenticated();
            }
            long more = length - held;
            boolean fits = charge.admits(more) && (unauthenticatedCharge == null || unauthenticatedCharge.admits(more));
            add(more);
            if (more > 0 && (!fits || account.isOverdrawn())) {
                add(-more);
                return false;
            }
            return true;
        }

        /** Returns bytes. With the last of them, its turn ends. */
        public void release(long length) {
            if (length > 0) {
                add(-length);
            }
        }

        private void add(long length) {
            held += length;
            account.add(length);
            charge.add(length);
            if (unauthenticatedCharge != null) {
                unauthenticatedCharge.add(length);
            }
            if (held == 0) {
                charge.close();
                charge = null;
                closeUnauthenticated();
                endTurn();
            }
        }

        private void closeUnauthenticated() {
            if (unauthenticatedCharge != null) {
                unauthenticatedCharge.close();
                unauthenticatedCharge = null;
            }
        }

        /** Asks for a turn if it needs one. */
        public void requestTurn() {
            if (turn == Turn.NONE && isShort()) {
                turn = turns.acquire(this, host()) ? Turn.GRANTED : Turn.AWAITED;
            }
        }

        /** Whether the connection must not be read. */
        public boolean awaitsTurn() {
            return turn == Turn.AWAITED;
        }

        /** Ends its turn, or its wait for one. */
        public void endTurn() {
            if (turn == Turn.NONE) {
                return;
            }
            if (turn == Turn.AWAITED) {
                later(resume);
            }
            turn = Turn.NONE;
            Holder next = turns.release(this, host());
            if (next != null) {
                next.later(next::onTurn);
            }
        }

        private void onTurn() {
            if (turn == Turn.AWAITED) {
                turn = Turn.GRANTED;
                resume.run();
            }
        }

        private void later(Runnable task) {
            if (!channel.eventLoop().isShuttingDown()) {
                channel.eventLoop().execute(task);
            }
        }

        private InetAddress host() {
            AcceptedSocket socket = AcceptedSocket.of(channel);
            return socket == null ? null : socket.host;
        }
    }
}
