package io.stele.node.request;

import io.stele.node.lineage.LineageDescriptor;
import io.stele.node.lineage.LineageRequestDescriptor;
import io.stele.node.lineage.MemberTimeline;
import io.stele.node.member.LineageCheck;
import io.stele.node.queue.Envelope;
import io.stele.node.queue.Responder;
import io.stele.protocol.codec.LineageReplyEncoder;
import io.stele.protocol.codec.MessageHeaderEncoder;
import org.agrona.ExpandableArrayBuffer;

/** Answers the queries that arrive on the peer port. */
public record LineageRequests(LineageCheck check, Responder responder) {

    public void answer(Envelope request, long nowNs) {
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
