package io.stele.gateway.node;

import io.netty.util.concurrent.EventExecutor;
import io.stele.transport.client.MemoryAccount;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Limits the memory of the long revisions that watch streams assemble, over all threads. etcd sends a watch all events
 * of a revision in one response, and the node streams them without knowing its length, so it is assembled in full. A
 * stream is called back on its own thread.
 *
 * <p>Within the budget, all assemblies continue. Beyond it only the oldest does, and beyond {@link #SENDING_FACTOR}
 * times the budget only while no response is being sent. Responses thus pile up neither during assembly nor behind slow
 * clients. An assembly that holds nothing may still start, since most end with their first frame, unless too many first
 * frames are held already.
 *
 * <p>A very slow client must not block the others forever: see {@link Share#stall}. Its response keeps its memory
 * while the account has some.
 *
 * <p>Bytes that several responses hold are charged only to the first of them. When it ends, the next is charged.
 */
public final class RevisionBudget {
    /** Limits the total, in budgets, while responses are being sent. The oldest alone may exceed it. */
    static final int SENDING_FACTOR = 2;
    /** Stalled responses keep their memory until the total exceeds this many budgets, and the account is full. */
    static final int STALLED_FACTOR = 3;

    private final MemoryAccount account;
    private final long bytesMax;
    /** No assembly starts while those behind the oldest hold more than this. */
    private final long waitingBytesMax;

    private final ArrayDeque<Share> open = new ArrayDeque<>();
    /** Responses that no longer block the others, in the order in which they stalled. */
    private final ArrayDeque<Share> stalled = new ArrayDeque<>();
    /** Held by responses that are being assembled or sent, without the stalled ones. */
    private long bytes;

    private final Map<Object, Piece> pieces = new HashMap<>();
    private long sendingBytes;
    private long stalledBytes;

    /** One response that is being assembled. */
    public interface Assembly {
        void pause();

        void unpause();

        /** Other responses need the memory and the client reads too slowly: the call must end soon. */
        void giveUp();
    }

    /** Bytes that several responses may hold. {@code heirs}: those that are not charged for them, oldest first. */
    private static final class Piece {
        final Object key;
        final long length;
        final ArrayDeque<Share> heirs = new ArrayDeque<>(1);

        Piece(Object key, long length) {
            this.key = key;
            this.length = length;
        }
    }

    /** The memory that one response holds. */
    public final class Share {
        private final Assembly assembly;
        private final EventExecutor thread;
        private final List<Piece> chargedPieces = new ArrayList<>();
        private long held;
        private boolean isSending;
        private boolean isStalled;
        private boolean hasGivenUp;
        private boolean isOver;

        private Share(Assembly assembly, EventExecutor thread) {
            this.thread = thread;
            this.assembly = assembly;
        }

        public void grow(long more) {
            synchronized (RevisionBudget.this) {
                held += more;
                bytes += more;
                reclaim();
                if (crosses(bytes, bytesMax, more)
                        || crosses(bytes, SENDING_FACTOR * bytesMax, more)
                        || crosses(waitingBytes(), waitingBytesMax, more)) {
                    resume();
                } else if (!mayContinue(this)) {
                    assembly.pause(); // it was only allowed its first frame
                }
            }
        }

        /** Grows by {@code own}, and by {@code shared} unless another response holds the bytes with this key. */
        public void grow(long own, Object key, long shared) {
            synchronized (RevisionBudget.this) {
                Piece piece = pieces.get(key);
                if (piece == null) {
                    piece = new Piece(key, shared);
                    pieces.put(key, piece);
                    chargedPieces.add(piece);
                    grow(own + shared);
                } else {
                    piece.heirs.add(this);
                    grow(own);
                }
            }
        }

        private void passOn(Piece piece) {
            Share heir = piece.heirs.poll();
            while (heir != null && (heir.isOver || heir.hasGivenUp)) {
                heir = piece.heirs.poll();
            }
            if (heir == null) {
                pieces.remove(piece.key);
                return;
            }
            heir.chargedPieces.add(piece);
            heir.held += piece.length;
            if (heir.isStalled) {
                stalledBytes += piece.length;
            } else {
                bytes += piece.length;
                sendingBytes += heir.isSending ? piece.length : 0;
            }
        }

        /** The response is complete and is being sent, so the next oldest assembly may continue. */
        public void complete() {
            synchronized (RevisionBudget.this) {
                isSending = true;
                open.remove(this);
                sendingBytes += held;
                resume();
            }
        }

        /** Sending has taken so long that the other responses stop waiting for this one. */
        public void stall() {
            synchronized (RevisionBudget.this) {
                if (isSending && !isStalled && !isOver) {
                    isStalled = true;
                    stalled.add(this);
                    stalledBytes += held;
                    forget();
                    reclaim();
                }
            }
        }

        /** Returns the memory to the budget. Call it once. */
        public void end() {
            synchronized (RevisionBudget.this) {
                assert !isOver;
                isOver = true;
                open.remove(this);
                chargedPieces.forEach(this::passOn);
                chargedPieces.clear();
                if (!isStalled) {
                    forget();
                } else if (stalled.remove(this)) {
                    stalledBytes -= held;
                }
                updateAccount();
            }
        }

        /** Pauses or resumes the stream, as the budget stands when its thread gets to it. */
        private void update() {
            onOwnThread(() -> {
                synchronized (RevisionBudget.this) {
                    if (isOver || isSending) {
                        return;
                    }
                    if (mayContinue(this)) {
                        assembly.unpause();
                    } else {
                        assembly.pause();
                    }
                }
            });
        }

        private void onOwnThread(Runnable task) {
            if (thread.inEventLoop()) {
                task.run();
            } else if (!thread.isShuttingDown()) {
                thread.execute(task);
            }
        }

        private void forget() {
            bytes -= held;
            sendingBytes -= isSending ? held : 0;
            assert bytes >= 0 && sendingBytes >= 0;
            resume();
        }
    }

    public RevisionBudget(MemoryAccount account, long bytesMax) {
        this.account = account;
        this.bytesMax = bytesMax;
        waitingBytesMax = bytesMax + bytesMax / 2;
    }

    /** Whether the member has no memory left for what is held, although all stalled streams have been given up. */
    public boolean isOverdrawn() {
        return account.isOverdrawn();
    }

    private void updateAccount() {
        account.bytes(bytes + stalledBytes);
    }

    /** Call it on {@code thread}. */
    public synchronized Share begin(Assembly assembly, EventExecutor thread) {
        Share share = new Share(assembly, thread);
        open.add(share);
        if (!mayContinue(share)) {
            assembly.pause();
        }
        return share;
    }

    private static boolean crosses(long sum, long limit, long more) {
        return sum > limit && sum - more <= limit;
    }

    /** The bytes held by all assemblies but the oldest. */
    private long waitingBytes() {
        Share oldest = open.peek();
        return bytes - sendingBytes - (oldest == null ? 0 : oldest.held);
    }

    /**
     * Aborts the newest stalled responses and lets the oldest finish. If the oldest were aborted, many slow clients
     * would keep aborting each other and none would complete. The oldest is aborted only when the member has no memory
     * left.
     */
    private void reclaim() {
        updateAccount();
        while ((stalled.size() > 1 && bytes + stalledBytes > STALLED_FACTOR * bytesMax && account.isFull())
                || (!stalled.isEmpty() && account.isOverdrawn())) {
            Share last = stalled.removeLast();
            stalledBytes -= last.held;
            last.hasGivenUp = true;
            updateAccount();
            last.onOwnThread(last.assembly::giveUp);
        }
    }

    private void resume() {
        for (Share share : open.toArray(new Share[0])) {
            share.update();
        }
    }

    private boolean mayContinue(Share share) {
        if (bytes <= bytesMax || (share.held == 0 && waitingBytes() <= waitingBytesMax)) {
            return true;
        }
        return share == open.peek() && (sendingBytes == 0 || bytes <= SENDING_FACTOR * bytesMax);
    }

    synchronized long bytes() {
        return bytes;
    }
}
