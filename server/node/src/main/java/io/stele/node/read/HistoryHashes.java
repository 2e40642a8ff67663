package io.stele.node.read;

import io.stele.machine.kv.HistoryHash;
import io.stele.node.queue.Responder;
import io.stele.node.state.StateView;
import io.stele.protocol.ApiError;
import io.stele.protocol.codec.HashKvReplyEncoder;
import io.stele.protocol.codec.HashKvRequestDecoder;
import io.stele.protocol.codec.MessageHeaderDecoder;
import io.stele.protocol.codec.MessageHeaderEncoder;
import java.util.ArrayList;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** Computes hashes of the history for clients, in slices between the node's other work, the oldest request first. */
public final class HistoryHashes {
    private static final int HASHES_MAX = 4;
    /** etcd's hash of an empty store. A hash of 0 would be left out of JSON, where scripts expect the field. */
    private static final int EMPTY_HASH = 1_084_519_789;

    private static final int SLICE_BYTES = 128 * 1024;

    private final StateView state;
    private final Responder responder;
    private final List<PendingRequest> asked = new ArrayList<>();
    private final MessageHeaderDecoder requestHeader = new MessageHeaderDecoder();
    private final HashKvRequestDecoder request = new HashKvRequestDecoder();
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private final HashKvReplyEncoder reply = new HashKvReplyEncoder();
    private final UnsafeBuffer buffer =
            new UnsafeBuffer(new byte[MessageHeaderEncoder.ENCODED_LENGTH + HashKvReplyEncoder.BLOCK_LENGTH]);

    private record PendingRequest(long connectionId, long correlationId, HistoryHash hash) {}

    public HistoryHashes(StateView state, Responder responder) {
        this.state = state;
        this.responder = responder;
    }

    public boolean hasCapacity() {
        return asked.size() < HASHES_MAX;
    }

    public void start(long connectionId, DirectBuffer frame, int offset) {
        request.wrapAndApplyHeader(frame, offset, requestHeader);
        long correlationId = request.correlationId();
        long wanted = request.atRevision();
        long newest = state.machine().revision();
        ApiError error = null;
        if (wanted > 0
                && wanted < state.machine().compactRevision()
                && !state.machine().recentCompactions().contains(wanted)) {
            error = ApiError.COMPACTED;
        } else if (wanted > newest) {
            error = ApiError.FUTURE_REVISION;
        }
        if (error != null) {
            responder.sendError(connectionId, correlationId, error);
            return;
        }
        asked.add(new PendingRequest(connectionId, correlationId, state.historyHash(wanted)));
    }

    public int doWork() {
        if (asked.isEmpty()) {
            return 0;
        }
        PendingRequest oldest = asked.get(0);
        if (!oldest.hash.isReady(SLICE_BYTES)) {
            return 0;
        }
        if (!oldest.hash.add(SLICE_BYTES)) {
            answer(oldest.connectionId, oldest.correlationId, oldest.hash);
            close(oldest);
        }
        return 1;
    }

    private void answer(long connectionId, long correlationId, HistoryHash result) {
        reply.wrapAndApplyHeader(buffer, 0, header)
                .correlationId(correlationId)
                .revision(state.machine().revision())
                .raftTerm(responder.raftTerm())
                .hash(Integer.toUnsignedLong(result.value() == 0 ? EMPTY_HASH : result.value()))
                .compactRevision(result.compactRevision())
                .hashRevision(result.hashRevision());
        reply.flags().clear();
        responder.send(connectionId, buffer, 0, reply.limit());
    }

    /** Cancels a hash request; false if there is none with these IDs. */
    public boolean cancel(long connectionId, long correlationId) {
        for (PendingRequest each : asked) {
            if (each.connectionId == connectionId && each.correlationId == correlationId) {
                responder.sendError(connectionId, correlationId, ApiError.CANCELLED);
                close(each);
                return true;
            }
        }
        return false;
    }

    public void onDisconnected(long connectionId) {
        for (int i = asked.size() - 1; i >= 0; i--) {
            if (asked.get(i).connectionId == connectionId) {
                close(asked.get(i));
            }
        }
    }

    /** Fails all requests, because the state is being replaced. */
    public void failAll() {
        while (!asked.isEmpty()) {
            PendingRequest first = asked.get(0);
            responder.sendError(first.connectionId, first.correlationId, ApiError.LEADER_CHANGED);
            close(first);
        }
    }

    private void close(PendingRequest done) {
        asked.remove(done);
        done.hash.close();
    }
}
