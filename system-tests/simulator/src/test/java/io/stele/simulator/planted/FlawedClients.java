package io.stele.simulator.planted;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.stele.protocol.RequestFrame;
import io.stele.protocol.SendResult;
import io.stele.protocol.codec.CompactRequestDecoder;
import io.stele.protocol.codec.MessageHeaderDecoder;
import io.stele.protocol.codec.PutReplyDecoder;
import io.stele.protocol.codec.WatchCreateRequestDecoder;
import io.stele.simulator.ForwardingClientLink;
import io.stele.simulator.Ports;
import io.stele.transport.server.ClientHandler;
import io.stele.transport.server.ClientLink;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** A client link that changes or drops requests and replies. */
final class FlawedClients extends ForwardingClientLink {
    static final int BODY = MessageHeaderDecoder.ENCODED_LENGTH;
    static final int START_AT = BODY + WatchCreateRequestDecoder.startRevisionEncodingOffset();
    static final int REVISION_AT = BODY + PutReplyDecoder.revisionEncodingOffset();

    /** A bug that sees copies of all client frames, and knows only what those frames show. */
    abstract static class Flaw {
        /** The newest revision seen in a reply. */
        long known;

        /** The revisions of compaction requests. */
        final Set<Long> compacted = new HashSet<>();

        /** First revisions of watches, by connection and watch. */
        final Map<String, Long> starts = new HashMap<>();

        ClientLink link;
        ClientHandler node;

        /** Changes a request; false: it never reaches the node. */
        boolean onRequest(long connectionId, UnsafeBuffer frame) {
            return true;
        }

        /** Changes a reply; null: it is never sent. */
        UnsafeBuffer onReply(long connectionId, UnsafeBuffer frame) {
            return frame;
        }
    }

    private final Flaw flaw;

    private FlawedClients(ClientLink link, Flaw flaw) {
        super(link);
        this.flaw = flaw;
        flaw.link = link;
    }

    static Ports of(Supplier<Flaw> flaws) {
        return new Ports() {
            @Override
            public ClientLink clients(ClientLink link) {
                return new FlawedClients(link, flaws.get());
            }
        };
    }

    static boolean is(DirectBuffer frame, int templateId) {
        return RequestFrame.templateId(frame, 0) == templateId;
    }

    @Override
    public int poll(ClientHandler handler, int limit) {
        flaw.node = handler;
        return link.poll(new Requests(), limit);
    }

    @Override
    public int send(long connectionId, DirectBuffer buffer, int offset, int length) {
        UnsafeBuffer changed = flaw.onReply(connectionId, copy(buffer, offset, length));
        flaw.known = Math.max(flaw.known, buffer.getLong(offset + REVISION_AT, LITTLE_ENDIAN));
        return changed == null ? SendResult.QUEUED : link.send(connectionId, changed, 0, changed.capacity());
    }

    private static UnsafeBuffer copy(DirectBuffer buffer, int offset, int length) {
        byte[] bytes = new byte[length];
        buffer.getBytes(offset, bytes);
        return new UnsafeBuffer(bytes);
    }

    private final class Requests implements ClientHandler {
        @Override
        public void onConnected(long connectionId) {
            flaw.node.onConnected(connectionId);
        }

        @Override
        public void onRequest(long connectionId, DirectBuffer buffer, int offset, int length) {
            UnsafeBuffer frame = copy(buffer, offset, length);
            if (is(frame, CompactRequestDecoder.TEMPLATE_ID)) {
                flaw.compacted.add(compaction(frame).revision());
            } else if (is(frame, WatchCreateRequestDecoder.TEMPLATE_ID)) {
                long start = frame.getLong(START_AT, LITTLE_ENDIAN);
                flaw.starts.put(connectionId + "/" + start, start);
            }
            if (flaw.onRequest(connectionId, frame)) {
                flaw.node.onRequest(connectionId, frame, 0, length);
            }
        }

        @Override
        public void onDisconnected(long connectionId) {
            flaw.node.onDisconnected(connectionId);
        }
    }

    static CompactRequestDecoder compaction(UnsafeBuffer frame) {
        return new CompactRequestDecoder().wrapAndApplyHeader(frame, 0, new MessageHeaderDecoder());
    }
}
