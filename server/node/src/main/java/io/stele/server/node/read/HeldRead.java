package io.stele.server.node.read;

import io.stele.server.node.envelope.Envelope;
import io.stele.server.node.envelope.Origin;
import io.stele.server.node.envelope.Responder;
import io.stele.server.node.envelope.Stage;
import io.stele.transport.client.Caller;
import io.stele.transport.client.IoReader;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** A read that an I/O thread has taken. After its reply the node counts it, and returns it to that thread for reuse. */
public final class HeldRead {
    /** A get of one key fits, unless the key is long. */
    static final int SHORT_LENGTH = 192;

    private final UnsafeBuffer shortFrame = new UnsafeBuffer(new byte[SHORT_LENGTH]);

    IoReader.Client client;
    long connectionId;
    Caller caller;
    ReadPermit permit;
    UnsafeBuffer frame = shortFrame;
    int length;

    /** Whether it needs a read index. */
    boolean isLinearizable;

    /** Its {@linkplain ReadTickets ticket} for that; 0 until it is known to be a hit. */
    long ticket;

    /** The entry that must be applied first, or 0. */
    long awaitedIndex;

    long receivedNs;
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

    /** The envelope of the answered read, in the state in which the node would have sent the reply. */
    public Envelope open(Responder responder) {
        Envelope request = responder.open(Origin.CLIENT, connectionId, frame, 0, length, receivedNs);
        request.from(caller, receivedNs).authenticated(permit.principal());
        request.authorizedAt(awaitedIndex);
        request.reassign(isLinearizable ? Stage.REPLICATION : Stage.APPLY, waitedNs);
        request.enter(Stage.APPLY, repliedNs - executionNs);
        request.enter(Stage.SEND, repliedNs);
        return request;
    }

    public ReadPermit permit() {
        return permit;
    }

    public long executionNs() {
        return executionNs;
    }

    public long repliedNs() {
        return repliedNs;
    }

    public int replyLength() {
        return replyLength;
    }
}
