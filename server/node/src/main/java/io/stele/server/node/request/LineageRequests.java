package io.stele.server.node.request;

import io.stele.server.node.envelope.Envelope;
import io.stele.server.node.envelope.Responder;
import io.stele.server.node.lineage.LineageDescriptor;
import io.stele.server.node.lineage.LineageRequestDescriptor;
import io.stele.server.node.lineage.MemberTimeline;
import io.stele.server.node.member.LineageCheck;
import io.stele.protocol.codec.LineageReplyEncoder;
import io.stele.protocol.codec.MessageHeaderEncoder;
import org.agrona.ExpandableArrayBuffer;

/** Answers the queries that arrive on the peer port. */
record LineageRequests(LineageCheck check, Responder responder) {

    void answer(Envelope request, long nowNs) {
        MemberTimeline sender = LineageRequestDescriptor.decode(request.buffer(), request.offset());
        byte[] report = LineageDescriptor.encode(check.answer(sender, nowNs));
        ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
        LineageReplyEncoder reply = new LineageReplyEncoder()
                .wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder())
                .correlationId(request.correlationId())
                .putReport(report, 0, report.length);
        responder.complete(request, buffer, 0, reply.limit());
    }
}
