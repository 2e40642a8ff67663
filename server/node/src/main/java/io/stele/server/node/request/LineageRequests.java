package io.stele.server.node.request;

import io.stele.server.node.envelope.Envelope;
import io.stele.server.node.envelope.Responder;
import io.stele.server.node.lineage.LineageDescriptor;
import io.stele.server.node.lineage.MemberHistory;
import io.stele.server.node.member.LineageCheck;
import io.stele.storage.wal.ClusterOrigin;
import io.stele.transport.codec.LineageReplyEncoder;
import io.stele.transport.codec.LineageRequestDecoder;
import io.stele.transport.codec.MessageHeaderDecoder;
import io.stele.transport.codec.MessageHeaderEncoder;
import org.agrona.ExpandableArrayBuffer;

/** Answers the probes that arrive on the peer port. */
record LineageRequests(LineageCheck check, Responder responder) {

    void answer(Envelope request, long nowNs) {
        LineageRequestDecoder probe = new LineageRequestDecoder()
                .wrapAndApplyHeader(request.buffer(), request.offset(), new MessageHeaderDecoder());
        MemberHistory sender = MemberHistory.of(probe.clusterId(), origin(probe), probe.memberId());
        byte[] report = LineageDescriptor.encode(check.answer(sender, nowNs));
        ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
        LineageReplyEncoder reply = new LineageReplyEncoder()
                .wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder())
                .correlationId(request.correlationId())
                .putReport(report, 0, report.length);
        responder.complete(request, buffer, 0, reply.limit());
    }

    /** An origin that this release cannot read counts as unknown. */
    private static ClusterOrigin origin(LineageRequestDecoder probe) {
        ClusterOrigin.Status status = ClusterOrigin.Status.of(probe.originStatus());
        return status == null || probe.originId() >>> ClusterOrigin.ID_BITS != 0
                ? ClusterOrigin.UNDRAWN
                : new ClusterOrigin(probe.originId(), status);
    }
}
