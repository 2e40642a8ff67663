package io.stele.node.read;

import io.stele.machine.kv.CutValues;
import io.stele.machine.kv.ReplyEncoder;
import io.stele.machine.kv.SlicedRead;
import io.stele.machine.range.MeasuredRead;
import io.stele.node.queue.Account;
import io.stele.node.queue.Envelope;
import io.stele.storage.page.io.Fetch;
import io.stele.transport.server.limit.ConcurrencyLimit;

/** One reply that is being sent in slices. */
final class LongReply implements ConcurrencyLimit.Request {
    /** Approximate heap bytes of a reply with its scan, without its request. */
    static final int FOOTPRINT_BYTES = 5 * 1024;

    /** What it answers, which decides how it can fail. */
    enum Kind {
        /** A read whose request is kept, so that it can begin again while nothing has been sent. */
        READ,
        /** A read of which only the outline is left. */
        OUTLINED_READ,
        /** A request that went through the log, so that no error may say that it had no effect. */
        WRITE,
        /** A snapshot. Its envelope was completed when it began. */
        SNAPSHOT
    }

    /** PREPARING → SENDING ⇄ SENDING_VALUES, and from each of them to CLOSED. */
    enum State {
        /** Searches, sorts or measures. The client has got nothing, and its flow control does not apply. */
        PREPARING,
        /** Sends a slice whenever the client has room. */
        SENDING,
        /** Sends the values that were cut from the last slice, a piece whenever the client has room. */
        SENDING_VALUES,
        CLOSED
    }

    final Kind kind;
    final Recipient recipient;

    /** Null for a snapshot, and for a request that is not billed. */
    final Account account;

    final Fetch fetch;
    final int footprint;

    /** The memory of the rows that it has collected to sort them. */
    long sortedBytes;

    /** How long it has waited for its client while its space was claimed. */
    long blockedNs;

    private final Envelope request;
    private State state = State.PREPARING;
    private SlicedRead read;
    private CutValues values;
    private final long callerTimeoutNs;
    private boolean isRefused;

    /** {@code keptLength}: the heap bytes of its request or its outline. */
    LongReply(Kind kind, Recipient recipient, Envelope request, SlicedRead read, int keptLength) {
        this.kind = kind;
        this.recipient = recipient;
        this.request = request;
        this.read = read;
        account = request == null ? null : request.account();
        callerTimeoutNs = request == null ? 0 : request.callerTimeoutNs();
        footprint = FOOTPRINT_BYTES + keptLength;
        fetch = Fetch.ofClient(recipient.address(), () -> {});
    }

    Envelope request() {
        assert kind != Kind.SNAPSHOT : "a snapshot outlives its envelope";
        return request;
    }

    @Override
    public long remainingNs(long nowNs) {
        return request.remainingNs(nowNs);
    }

    @Override
    public long callerTimeoutNs() {
        return callerTimeoutNs;
    }

    /** A reply whose client has got a part of it goes on. */
    @Override
    public void refuse() {
        isRefused = state == State.PREPARING;
    }

    boolean isRefused() {
        return isRefused;
    }

    State state() {
        return state;
    }

    /** The read that holds its history or its pages. */
    SlicedRead read() {
        return read;
    }

    /** Where its next frame comes from. */
    SlicedRead source() {
        return switch (state) {
            case PREPARING, SENDING -> read;
            case SENDING_VALUES -> values;
            case CLOSED -> throw new IllegalStateException("the reply is closed");
        };
    }

    /** Whether its own flow control lets it continue. */
    boolean isAllowed() {
        return state == State.PREPARING
                || !recipient.hasOwnPace()
                || recipient.pace().isOpen();
    }

    /** Takes back its first slice, and goes on with a pass that only measures. */
    void measure(ReplyEncoder slice) {
        assert state == State.PREPARING;
        read = new MeasuredRead(read, slice);
    }

    /** A frame is about to be sent. {@code cut}: the values that were cut from it, or null. */
    void onFrame(int length, CutValues cut) {
        if (state != State.PREPARING && recipient.hasOwnPace()) {
            recipient.pace().onSent(length);
        }
        if (cut != null) {
            assert state != State.SENDING_VALUES;
            values = cut;
            state = State.SENDING_VALUES;
        } else if (state != State.SENDING_VALUES || values.isDone()) {
            state = State.SENDING;
        }
    }

    /** Whether slices follow the values that it is sending. */
    boolean continuesAfterValues() {
        return state == State.SENDING_VALUES && !values.endsReply();
    }

    void close() {
        assert state != State.CLOSED;
        state = State.CLOSED;
        fetch.cancel();
        read.close();
    }
}
