package io.stele.node.read;

import io.stele.node.diagnostics.Hit;
import io.stele.transport.server.IoReader;
import io.stele.transport.server.port.Caller;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** A read that an I/O thread has taken, until it replies or passes the read to the node. */
final class HeldRead implements Hit {
    /** A get of one key fits, unless the key is long. */
    static final int SHORT_LENGTH = 192;

    private final UnsafeBuffer shortFrame = new UnsafeBuffer(new byte[SHORT_LENGTH]);

    IoReader.Client client;
    Caller caller;
    ReadPermit permit;
    UnsafeBuffer frame = shortFrame;
    int length;

    boolean needsReadIndex;

    /** Its {@linkplain ReadTickets ticket} for that; 0 until it is known to be a hit. */
    long ticket;

    /** The entry that must be applied first, or 0. */
    long awaitedIndex;

    long receivedNs;
    long timeoutNs;
    long waitBeganNs;
    long waitedNs;
    long executionNs;
    long repliedNs;
    int replyLength;

    void copy(DirectBuffer request, int offset, int requestLength) {
        length = requestLength;
        if (length > SHORT_LENGTH) {
            frame = new UnsafeBuffer(new byte[length]);
        }
        frame.putBytes(0, request, offset, length);
    }

    void clear() {
        client = null;
        caller = null;
        permit = null;
        frame = shortFrame;
        ticket = 0;
        waitedNs = 0;
    }

    @Override
    public Caller caller() {
        return caller;
    }

    @Override
    public DirectBuffer frame() {
        return frame;
    }

    @Override
    public int length() {
        return length;
    }

    @Override
    public long receivedNs() {
        return receivedNs;
    }

    @Override
    public long repliedNs() {
        return repliedNs;
    }

    @Override
    public long replicationNs() {
        return needsReadIndex ? waitedNs : 0;
    }

    @Override
    public long applyNs() {
        return needsReadIndex ? executionNs : executionNs + waitedNs;
    }
}
