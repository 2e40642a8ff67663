package io.stele.server.node.request;

import io.stele.server.node.envelope.Envelope;
import io.stele.server.node.envelope.Responder;
import io.stele.server.node.lineage.LineageDescriptor;
import io.stele.server.node.lineage.MemberTimeline;
import io.stele.server.node.member.LineageCheck;
import io.stele.storage.wal.ClusterOrigin;
import io.stele.transport.codec.LineageReplyEncoder;
import io.stele.transport.codec.LineageRequestDecoder;
import io.stele.transport.codec.MessageHeaderDecoder;
import io.stele.transport.codec.MessageHeaderEncoder;
import org.agrona.ExpandableArrayBuffer;

/** Answers the queries that arrive on the peer port. */
record LineageRequests(LineageCheck check, Responder responder) {

    void answer(Envelope request, long nowNs) {
        LineageRequestDecoder query = new LineageRequestDecoder()
                .wrapAndApplyHeader(request.buffer(), request.offset(), new MessageHeaderDecoder());
        MemberTimeline sender = MemberTimeline.of(query.clusterId(), origin(query), query.memberId());
        byte[] report = LineageDescriptor.encode(check.answer(sender, nowNs));
        ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
        LineageReplyEncoder reply = new LineageReplyEncoder()
                .wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder())
                .correlationId(request.correlationId())
                .putReport(report, 0, report.length);
        responder.complete(request, buffer, 0, reply.limit());
    }

    /** An origin that this release cannot read counts as unknown. */
    private static ClusterOrigin origin(LineageRequestDecoder query) {
        ClusterOrigin.Status status = ClusterOrigin.Status.of(query.originStatus());
        return status == null || query.originId() >>> ClusterOrigin.ID_BITS != 0
                ? ClusterOrigin.UNDRAWN
                : new ClusterOrigin(query.originId(), status);
    }
}
