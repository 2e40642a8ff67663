package io.stele.client;

import static io.stele.protocol.codec.MessageHeaderEncoder.ENCODED_LENGTH;

import io.stele.protocol.ApiError;
import io.stele.protocol.codec.ErrorReplyEncoder;
import io.stele.protocol.codec.MemberItemEncoder;
import io.stele.protocol.codec.MemberListReplyEncoder;
import io.stele.protocol.codec.MessageHeaderEncoder;
import io.stele.protocol.codec.OpenSessionReplyEncoder;
import io.stele.protocol.codec.PutRequestDecoder;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/** The state that fake members share: the member list, the leader and the deduplication sessions. */
final class FakeCluster {
    static final int SLOTS = 8;

    private final Map<Long, String> endpoints = new TreeMap<>();
    private final Map<Long, Map<Long, byte[]>> sessions = new HashMap<>();
    private final Set<Long> replicaIds = new HashSet<>();
    private long leaderId;
    private final long id;
    private long term = 2;
    private boolean losesReplies;

    FakeCluster() {
        this(77);
    }

    FakeCluster(long id) {
        this.id = id;
    }

    long id() {
        return id;
    }

    synchronized void add(long memberId, String endpoint) {
        endpoints.put(memberId, endpoint);
    }

    synchronized void markReplica(long memberId) {
        replicaIds.add(memberId);
    }

    /** Makes this member the leader, in a new term. */
    synchronized void leader(long memberId) {
        leaderId = memberId;
        term++;
    }

    synchronized void forgetSessions() {
        sessions.clear();
    }

    /** From now on, a repeated write is reported as applied, but without its reply. */
    synchronized void loseReplies() {
        losesReplies = true;
    }

    synchronized int sessionCount() {
        return sessions.size();
    }

    synchronized long term() {
        return term;
    }

    synchronized int list(MutableDirectBuffer buffer, long correlationId, boolean knowsLeader) {
        MessageHeaderEncoder header = new MessageHeaderEncoder();
        MemberListReplyEncoder reply = new MemberListReplyEncoder().wrapAndApplyHeader(buffer, 0, header);
        reply.correlationId(correlationId).revision(0).raftTerm(term);
        reply.flags().clear();
        reply.memberCount(endpoints.size()).memberId(0).leaderId(knowsLeader ? leaderId : 0);
        int[] end = {reply.limit()};
        endpoints.forEach((memberId, endpoint) -> {
            MemberItemEncoder item = new MemberItemEncoder().wrapAndApplyHeader(buffer, end[0], header);
            short isReplica = (short) (replicaIds.contains(memberId) ? 1 : 0);
            item.memberId(memberId).learner(isReplica).replica(isReplica);
            item.name("m" + memberId).peerUrls("http://unused:1").clientUrls("http://" + endpoint);
            end[0] = item.limit();
        });
        return end[0];
    }

    /** As on a real server, the ID depends on the client's nonce, so a new cluster does not repeat old IDs. */
    synchronized int openSession(MutableDirectBuffer buffer, long correlationId, long nonce) {
        long sessionId = nonce + sessions.size();
        sessions.put(sessionId, new HashMap<>());
        OpenSessionReplyEncoder reply =
                new OpenSessionReplyEncoder().wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder());
        reply.correlationId(correlationId).revision(1).raftTerm(term);
        reply.flags().clear();
        reply.sessionId(sessionId).slotCount(SLOTS);
        return reply.limit();
    }

    /**
     * Encodes the reply to a repeated write, or the error for an unknown session. Returns its length, or 0 for a new
     * write.
     */
    synchronized int recall(DirectBuffer request, int offset, MutableDirectBuffer buffer) {
        long sessionId = sessionId(request, offset);
        if (sessionId == 0) {
            return 0;
        }
        Map<Long, byte[]> session = sessions.get(sessionId);
        byte[] reply = session == null ? null : session.get(sequence(request, offset));
        if (session == null || (reply != null && losesReplies)) {
            ApiError error = session == null ? ApiError.SESSION_NOT_FOUND : ApiError.REPLY_LOST;
            ErrorReplyEncoder encoder =
                    new ErrorReplyEncoder().wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder());
            encoder.correlationId(0).revision(1).raftTerm(term).code(error.code());
            encoder.flags().clear().notApplied(session == null).applied(session != null);
            encoder.text(error.text());
            return encoder.limit();
        }
        if (reply != null) {
            buffer.putBytes(0, reply);
            return reply.length;
        }
        return 0;
    }

    synchronized void remember(DirectBuffer request, int offset, DirectBuffer reply, int length) {
        Map<Long, byte[]> session = sessions.get(sessionId(request, offset));
        if (session != null) {
            byte[] copy = new byte[length];
            reply.getBytes(0, copy);
            session.put(sequence(request, offset), copy);
        }
    }

    private static long sessionId(DirectBuffer request, int offset) {
        return request.getLong(offset + ENCODED_LENGTH + PutRequestDecoder.sessionIdEncodingOffset());
    }

    private static long sequence(DirectBuffer request, int offset) {
        return request.getLong(offset + ENCODED_LENGTH + PutRequestDecoder.sequenceEncodingOffset());
    }
}
