package io.stele.transport.server.sim;

import io.stele.protocol.codec.GoodbyeReason;
import io.stele.transport.server.port.Caller;
import java.util.ArrayDeque;
import org.agrona.DirectBuffer;

/** A client of a {@link SimClientLink}. */
public final class SimClient {
    private final SimClientLink link;
    private final long connectionId;
    private final ArrayDeque<byte[]> received = new ArrayDeque<>();
    final ArrayDeque<byte[]> unflushed = new ArrayDeque<>();
    /** The frames that lack their lent values. */
    final ArrayDeque<byte[]> unfilled = new ArrayDeque<>();

    final SimClientLink.ServerEnd serverEnd;
    long queuedBytes;
    int inFlightCount;
    boolean isHeldBack;
    private boolean isClosed;
    private long timeoutNs;
    private long spentNs;
    private Caller caller = Caller.ANONYMOUS;
    private GoodbyeReason reason;

    SimClient(SimClientLink link, long connectionId) {
        this.link = link;
        serverEnd = link.new ServerEnd(this);
        this.connectionId = connectionId;
    }

    public long connectionId() {
        return connectionId;
    }

    /** Sets the credentials of the requests that are sent from now on. */
    public SimClient caller(Caller newCaller) {
        caller = newCaller;
        return this;
    }

    /** Sets how long the callers of the requests that are sent from now on wait; 0 without a limit. */
    public SimClient timeoutNs(long value) {
        timeoutNs = value;
        return this;
    }

    /** Sets how long those callers have waited before. */
    public SimClient spentNs(long value) {
        spentNs = value;
        return this;
    }

    /** Sends one request frame; false when the connection has ended. */
    public boolean send(DirectBuffer buffer, int offset, int length) {
        if (isClosed) {
            return false;
        }
        byte[] frame = new byte[length];
        buffer.getBytes(offset, frame);
        link.offer(this, caller, timeoutNs, spentNs, frame);
        return true;
    }

    /** The next reply frame, or null if none is available. */
    public byte[] receive() {
        byte[] frame = unfilled.contains(received.peek()) ? null : received.poll();
        if (frame != null) {
            queuedBytes -= frame.length;
        }
        return frame;
    }

    /** Closes the connection abruptly. Frames in flight are lost. */
    public void cut() {
        if (!isClosed) {
            isClosed = true;
            received.clear();
            unflushed.clear();
            link.remove(this);
        }
    }

    public boolean isClosed() {
        return isClosed;
    }

    /** Why the server ended the connection; null while it has not. */
    public GoodbyeReason reason() {
        return reason;
    }

    /** A reply of the I/O thread, which does not wait for the node's flush. */
    void deliver(byte[] frame) {
        queuedBytes += frame.length;
        received.add(frame);
    }

    void flush() {
        if (!unflushed.isEmpty()) {
            received.addAll(unflushed);
            unflushed.clear();
        }
    }

    void ended(GoodbyeReason why, String text) {
        isClosed = true;
        reason = why;
    }
}
