package io.stele.node.recovery;

import io.stele.node.queue.Envelope;
import io.stele.node.queue.Responder;
import io.stele.node.recovery.rules.MemberTimeline;
import io.stele.node.recovery.rules.TimelineQueryDescriptor;
import io.stele.node.recovery.rules.TimelineReportDescriptor;
import io.stele.protocol.codec.LineageReplyEncoder;
import io.stele.protocol.codec.MessageHeaderEncoder;
import org.agrona.ExpandableArrayBuffer;

/** Answers the queries that arrive on the peer port. */
public record TimelineRequests(TimelineCheck check, Responder responder) {

    public void answer(Envelope request, long nowNs) {
        MemberTimeline sender = TimelineQueryDescriptor.decode(request.buffer(), request.offset());
        byte[] report = TimelineReportDescriptor.encode(check.answer(sender, nowNs));
        ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
        LineageReplyEncoder reply = new LineageReplyEncoder()
                .wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder())
                .correlationId(request.correlationId())
                .putReport(report, 0, report.length);
        responder.complete(request, buffer, 0, reply.limit());
    }
}
