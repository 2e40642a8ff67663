package io.stele.gateway.node;

import io.netty.util.concurrent.EventExecutor;
import io.stele.transport.server.limit.MemoryAccount;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Limits the memory of the long revisions that watch streams assemble, over all threads. etcd sends a watch all events
 * of a revision in one response, and the node streams them without knowing its length, so it is assembled in full.
 *
 * <p>Within the budget, all assemblies continue. Beyond it each pauses after its next frame, except the oldest. Beyond
 * twice the budget, the oldest also waits for the responses that are being sent. Responses thus pile up neither during
 * assembly nor behind slow clients. A very slow client must not block the others forever: see {@link Share#stall}.
 */
public final class RevisionBudget {
    private final MemoryAccount account;
    private final long bytesMax;
    /** The responses that are being assembled, oldest first. */
    private final Set<Share> open = new LinkedHashSet<>();

    private final Set<Share> sending = new LinkedHashSet<>();
    /** Responses that no longer block the others, in the order in which they stalled. */
    private final ArrayDeque<Share> stalled = new ArrayDeque<>();

    private final Total all = new Total();
    private final Total unstalled = new Total();

    /** One response that is being assembled. It is called in a task of its own thread. */
    public interface Assembly {
        /** {@link Share#mustPause} may have become false. */
        void resume();

        /** Other responses need the memory and the client reads too slowly: the call must end soon. */
        void giveUp();
    }

    /** Bytes that several responses may hold. */
    private record Piece(Object key, long length) {}

    /** A sum in which a piece counts once, for as long as any response holds it. */
    private static final class Total {
        final Map<Piece, Integer> holderCounts = new HashMap<>();
        long bytes;

        void add(Piece piece) {
            bytes += holderCounts.merge(piece, 1, Integer::sum) == 1 ? piece.length : 0;
        }

        void remove(Share share) {
            for (Piece piece : share.pieces) {
                if (holderCounts.compute(piece, (same, count) -> count == 1 ? null : count - 1) == null) {
                    bytes -= piece.length;
                }
            }
            bytes -= share.ownBytes;
        }
    }

    /** The memory that one response holds. */
    public final class Share {
        private final Assembly assembly;
        private final EventExecutor thread;
        private final List<Piece> pieces = new ArrayList<>();
        private long ownBytes;
        private boolean isPaused;

        private Share(Assembly assembly, EventExecutor thread) {
            this.thread = thread;
            this.assembly = assembly;
        }

        public void grow(long own) {
            synchronized (RevisionBudget.this) {
                ownBytes += own;
                all.bytes += own;
                unstalled.bytes += own;
                reclaim();
            }
        }

        /** Grows by {@code own}, and by {@code shared} unless another response holds the bytes with this key. */
        public void grow(long own, Object key, long shared) {
            synchronized (RevisionBudget.this) {
                Piece piece = new Piece(key, shared);
                pieces.add(piece);
                all.add(piece);
                unstalled.add(piece);
                grow(own);
            }
        }

        /** Whether the stream must take no more frames until {@link Assembly#resume}. */
        public boolean mustPause() {
            synchronized (RevisionBudget.this) {
                isPaused = open.contains(this) && !mayContinue(this);
                return isPaused;
            }
        }

        /** The response is complete and is being sent, so the next oldest assembly may continue. */
        public void complete() {
            synchronized (RevisionBudget.this) {
                open.remove(this);
                sending.add(this);
                resumePaused();
            }
        }

        /** Sending has taken so long that the others stop waiting. It keeps its memory while the account has some. */
        public void stall() {
            synchronized (RevisionBudget.this) {
                if (sending.remove(this)) {
                    stalled.add(this);
                    unstalled.remove(this);
                    reclaim();
                    resumePaused();
                }
            }
        }

        /** Returns the memory to the budget. */
        public void end() {
            synchronized (RevisionBudget.this) {
                if (open.remove(this) || sending.remove(this)) {
                    unstalled.remove(this);
                    release(this);
                    resumePaused();
                } else if (stalled.remove(this)) {
                    release(this);
                }
            }
        }

        private void later(Runnable task) {
            if (!thread.isShuttingDown()) {
                thread.execute(task);
            }
        }
    }

    public RevisionBudget(MemoryAccount account, long bytesMax) {
        this.account = account;
        this.bytesMax = bytesMax;
    }

    /** Whether the member has no memory left for what is held, although all stalled streams have been given up. */
    public boolean isOverdrawn() {
        return account.isOverdrawn();
    }

    public synchronized Share begin(Assembly assembly, EventExecutor thread) {
        Share share = new Share(assembly, thread);
        open.add(share);
        return share;
    }

    private boolean mayContinue(Share share) {
        return unstalled.bytes <= bytesMax
                || (share == open.iterator().next() && (sending.isEmpty() || unstalled.bytes <= 2 * bytesMax));
    }

    private void resumePaused() {
        for (Share share : open) {
            if (share.isPaused && mayContinue(share)) {
                share.isPaused = false;
                share.later(share.assembly::resume);
            }
        }
    }

    /**
     * Aborts the newest stalled responses and lets the oldest finish. If the oldest were aborted, many slow clients
     * would keep aborting each other and none would complete. The oldest is aborted only when the member has no memory
     * left.
     */
    private void reclaim() {
        account.bytes(all.bytes);
        while ((stalled.size() > 1 && account.isFull()) || (!stalled.isEmpty() && account.isOverdrawn())) {
            Share last = stalled.removeLast();
            release(last);
            last.later(last.assembly::giveUp);
        }
    }

    private void release(Share share) {
        all.remove(share);
        account.bytes(all.bytes);
    }
}
