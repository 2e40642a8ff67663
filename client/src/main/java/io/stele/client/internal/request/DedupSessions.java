package io.stele.client.internal.request;

import static io.stele.protocol.codec.MessageHeaderDecoder.ENCODED_LENGTH;
import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.stele.client.SteleException;
import io.stele.client.internal.codec.ReplyReader;
import io.stele.client.internal.codec.ReplyReader.OpenedSession;
import io.stele.client.internal.request.Request.Trait;
import io.stele.client.internal.settings.ClientSettings;
import io.stele.protocol.MessageSequence;
import io.stele.protocol.RequestFrame;
import io.stele.protocol.codec.AuthChangeRequestDecoder;
import io.stele.protocol.codec.CompactRequestDecoder;
import io.stele.protocol.codec.DeleteRangeRequestDecoder;
import io.stele.protocol.codec.ErrorCode;
import io.stele.protocol.codec.IndexCreateRequestDecoder;
import io.stele.protocol.codec.IndexDropRequestDecoder;
import io.stele.protocol.codec.LeaseGrantRequestDecoder;
import io.stele.protocol.codec.LeaseRevokeRequestDecoder;
import io.stele.protocol.codec.PutRequestDecoder;
import io.stele.protocol.codec.TxnRequestDecoder;
import java.security.SecureRandom;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.agrona.collections.IntArrayList;
import org.jspecify.annotations.Nullable;

/**
 * The deduplication sessions that number this client's writes, so that the cluster applies each once however often it
 * is retried.
 *
 * <p>A write takes a free slot of a session and that slot's next sequence number, and keeps both until its outcome is
 * known or it is abandoned. When all slots are taken, another session is opened while the write waits. The first write
 * opens the first session.
 *
 * <p>A write that is abandoned with an unknown outcome may still be on its way, and leaves its slot <em>in doubt</em>.
 * The next write then waits while the client sends a no-op in each such slot: a write without an effect, whose higher
 * sequence number makes the cluster reject the abandoned one. So no write is applied after one that was started later.
 */
public final class DedupSessions {
    private static final int SESSION_OFFSET = ENCODED_LENGTH + PutRequestDecoder.sessionIdEncodingOffset();
    private static final int SEQUENCE_OFFSET = ENCODED_LENGTH + PutRequestDecoder.sequenceEncodingOffset();

    /** The delay before another attempt to open a session. */
    private static final long REOPEN_NS = TimeUnit.MILLISECONDS.toNanos(5);

    /** One session. Guarded by the enclosing object's lock. */
    private static final class DedupSession {
        private final long id;
        private final long[] nextSequences;
        private final IntArrayList free = new IntArrayList();
        private boolean isLost;

        DedupSession(OpenedSession opened) {
            id = opened.id();
            nextSequences = new long[opened.slotCount()];
            for (int slot = nextSequences.length - 1; slot >= 0; slot--) {
                nextSequences[slot] = slot == 0 ? nextSequences.length : slot; // sequence 0 is reserved
                free.addInt(slot);
            }
        }
    }

    /** The session and the slot that number one write. */
    static final class Numbering {
        /** Null while the write has no number. */
        private @Nullable DedupSession session;

        private int slot;

        boolean isNumbered() {
            return session != null;
        }
    }

    private record Slot(DedupSession session, int index) {}

    private final ClientCore client;
    private final boolean isExactlyOnce;
    private final int sessionsMax;
    private final List<DedupSession> sessions = new ArrayList<>();
    private final ArrayDeque<Request> waiting = new ArrayDeque<>();
    private boolean isOpening;

    /** The slots in doubt whose no-op has not been sent. */
    private final List<Slot> doubtful = new ArrayList<>();

    private int noOpCount;

    /** Whether a thread is sending the waiting writes. New ones queue behind them, so that they keep their order. */
    private boolean isResuming;

    /** Whether the server does not support sessions. */
    private boolean isUnsupported;

    DedupSessions(ClientCore client, ClientSettings settings) {
        this.client = client;
        isExactlyOnce = settings.isExactlyOnce();
        sessionsMax = 1 + settings.inFlightMax * settings.connectionCount / 64;
    }

    /**
     * Writes to etcd get no number, and so are not retried once they may have been applied. One that was numbered for
     * Stele is never sent to etcd: the connection rejects it like a write of an evicted session.
     */
    public synchronized void onConnected(boolean canDeduplicate) {
        isUnsupported = !canDeduplicate;
    }

    /** Whether a request is a write that is to be deduplicated. */
    boolean appliesTo(Request request) {
        if (!isExactlyOnce) {
            return false;
        }
        return switch (RequestFrame.templateId(request.body.frame, 0)) {
            case PutRequestDecoder.TEMPLATE_ID,
                    DeleteRangeRequestDecoder.TEMPLATE_ID,
                    TxnRequestDecoder.TEMPLATE_ID,
                    CompactRequestDecoder.TEMPLATE_ID,
                    LeaseGrantRequestDecoder.TEMPLATE_ID,
                    LeaseRevokeRequestDecoder.TEMPLATE_ID,
                    IndexCreateRequestDecoder.TEMPLATE_ID,
                    IndexDropRequestDecoder.TEMPLATE_ID,
                    AuthChangeRequestDecoder.TEMPLATE_ID -> request.body.isWrite();
            default -> false;
        };
    }

    /** Numbers a write. Returns false if it must wait for a slot; it is then sent when it gets one. */
    boolean assign(Request request) {
        boolean mustOpen;
        synchronized (this) {
            if (tryAssign(request)) {
                return true;
            }
            waiting.add(request);
            mustOpen = !isResuming && mustOpen();
        }
        if (mustOpen) {
            open();
        }
        sendNoOps();
        return false;
    }

    /** Numbers a write if it need not wait. */
    synchronized boolean tryAssign(Request request) {
        return waiting.isEmpty() && !isResuming && (isUnsupported || take(request));
    }

    private boolean mustOpen() {
        boolean mustOpen = !isOpening && sessions.size() < sessionsMax && !hasDoubts();
        isOpening |= mustOpen;
        return mustOpen;
    }

    private boolean take(Request request) {
        if (hasDoubts()) {
            return false;
        }
        for (int i = sessions.size() - 1; i >= 0; i--) {
            DedupSession session = sessions.get(i);
            if (!session.free.isEmpty()) {
                number(request, session, session.free.popInt());
                return true;
            }
        }
        return false;
    }

    private static void number(Request request, DedupSession session, int slot) {
        request.numbering.session = session;
        request.numbering.slot = slot;
        request.body.frame.putLong(SESSION_OFFSET, session.id, LITTLE_ENDIAN);
        request.body.frame.putLong(SEQUENCE_OFFSET, session.nextSequences[slot], LITTLE_ENDIAN);
        session.nextSequences[slot] += session.nextSequences.length;
    }

    private boolean hasDoubts() {
        return noOpCount > 0 || !doubtful.isEmpty();
    }

    /** The write will not be sent again, but may still be applied. */
    void doubt(Request request) {
        synchronized (this) {
            DedupSession session = Objects.requireNonNull(request.numbering.session);
            if (!session.isLost) { // the cluster rejects every write of a lost session
                doubtful.add(new Slot(session, request.numbering.slot));
            }
            request.numbering.session = null;
            if (waiting.isEmpty() || request.is(Trait.NO_OP)) {
                return;
            }
        }
        client.schedule(this::sendNoOps, 0);
    }

    /** Sends the no-ops, if a write waits for them. No lease has the ID 0, so revoking it changes nothing. */
    private void sendNoOps() {
        List<Call<?>> noOps = new ArrayList<>();
        synchronized (this) {
            if (doubtful.isEmpty() || waiting.isEmpty() || client.dispatcher.isClosed) {
                return;
            }
            for (Slot slot : doubtful) {
                Call<?> noOp = Call.of(client, client.writer().leaseRevoke(0), true, ReplyReader::leaseRevoke);
                noOp.request().mark(Trait.NO_OP);
                noOp.request().mark(Trait.UNREPORTED);
                number(noOp.request(), slot.session, slot.index);
                noOps.add(noOp);
            }
            doubtful.clear();
            noOpCount += noOps.size();
        }
        for (Call<?> noOp : noOps) {
            var unused = client.startInternal(noOp).whenComplete((revoked, failure) -> onNoOpEnded(failure));
        }
    }

    private void onNoOpEnded(@Nullable Throwable failure) {
        boolean mustRepeat;
        synchronized (this) {
            noOpCount--;
            mustRepeat = noOpCount == 0 && !doubtful.isEmpty();
        }
        if (failure instanceof SteleException e && isRefusal(e)) {
            failWaiting(e);
        } else if (mustRepeat) {
            client.schedule(this::sendNoOps, REOPEN_NS);
        } else {
            resume(false);
        }
    }

    /** Whether a session or a no-op was refused for a reason that the waiting writes would meet too. */
    private static boolean isRefusal(SteleException e) {
        return switch (e.code()) {
            case UNAUTHENTICATED, PERMISSION_DENIED, INVALID_ARGUMENT, FAILED_PRECONDITION, DATA_LOSS -> true;
            default -> false;
        };
    }

    /** Frees the slot of a write that will not be sent again. Returns whether to {@link #resume}. */
    synchronized boolean release(Request request) {
        if (request.numbering.session != null) {
            request.numbering.session.free.addInt(request.numbering.slot);
            request.numbering.session = null;
        }
        return !waiting.isEmpty();
    }

    /** The cluster has evicted this write's session. */
    void lost(Request request) {
        boolean mustOpen;
        synchronized (this) {
            Objects.requireNonNull(request.numbering.session).isLost = true;
            sessions.remove(request.numbering.session);
            request.body.frame.putLong(SESSION_OFFSET, 0, LITTLE_ENDIAN); // it may be sent again without a number
            request.body.frame.putLong(SEQUENCE_OFFSET, 0, LITTLE_ENDIAN);
            request.numbering.session = null;
            mustOpen = !waiting.isEmpty() && mustOpen();
        }
        if (mustOpen) {
            open();
        }
    }

    /** The IDs of the open sessions, for closing them. */
    public synchronized List<Long> ids() {
        return sessions.stream().map(session -> session.id).toList();
    }

    /** Moves waiting writes that timed out or were cancelled to {@code late}. Returns whether any still wait. */
    synchronized boolean expire(long nowNs, List<Request> late) {
        waiting.removeIf(request -> {
            boolean isOver = request.isOver(nowNs);
            if (isOver) {
                late.add(request);
            }
            return isOver;
        });
        return !waiting.isEmpty();
    }

    private void open() {
        byte[] request = client.writer().openSession(new SecureRandom().nextLong());
        Call<OpenedSession> opening = new Call<>(client, request, false) {
            // Not a write, so it is retried: a duplicate session is harmless.
            @Override
            protected OpenedSession decode(ReplyReader reader, MessageSequence reply) {
                return reader.openSession(reply);
            }
        };
        var unused = client.startInternal(opening).whenComplete(this::opened);
    }

    private void opened(OpenedSession opened, @Nullable Throwable failure) {
        synchronized (this) {
            isOpening = false;
            if (failure == null) {
                sessions.add(new DedupSession(opened));
            } else {
                isUnsupported |= failure instanceof SteleException e && e.code() == ErrorCode.UNIMPLEMENTED;
            }
        }
        if (failure instanceof SteleException e && isRefusal(e)) {
            failWaiting(e);
        } else {
            resume(failure != null);
        }
    }

    /** Sends the waiting writes that can have a slot now, and opens a session for the others. */
    void resume(boolean hasOpeningFailed) {
        synchronized (this) {
            if (isResuming) {
                return;
            }
            isResuming = true;
        }
        boolean mustOpen;
        while (true) {
            Request next;
            synchronized (this) {
                if (waiting.isEmpty() || !(isUnsupported || take(waiting.peek()))) {
                    isResuming = false;
                    mustOpen = !waiting.isEmpty() && !client.dispatcher.isClosed && mustOpen();
                    break;
                }
                next = waiting.poll();
            }
            client.dispatcher.submit(next);
        }
        if (mustOpen && !hasOpeningFailed) {
            open();
        } else if (mustOpen) {
            client.schedule(this::open, REOPEN_NS); // a delay avoids a tight loop of failures
        }
    }

    /** The writes would be denied for the same reason, so report it now instead of a timeout later. */
    private void failWaiting(SteleException cause) {
        List<Request> denied;
        synchronized (this) {
            denied = List.copyOf(waiting);
            waiting.clear();
        }
        denied.forEach(request -> client.dispatcher.failWaiting(request, cause));
    }
}
