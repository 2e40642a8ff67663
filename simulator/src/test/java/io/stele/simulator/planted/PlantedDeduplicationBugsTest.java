package io.stele.simulator.planted;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.stele.simulator.Ports;
import io.stele.simulator.cluster.ClusterPorts;
import io.stele.simulator.cluster.Profile;
import io.stele.simulator.planted.PlantedNodeBugs.PassingHandler;
import io.stele.simulator.planted.PlantedNodeBugs.PassingLink;
import io.stele.transport.ReplySplitter;
import io.stele.transport.RequestFrame;
import io.stele.transport.client.ClientHandler;
import io.stele.transport.client.ClientLink;
import io.stele.transport.codec.MessageHeaderDecoder;
import io.stele.transport.codec.OpenSessionReplyDecoder;
import io.stele.transport.codec.PutReplyDecoder;
import io.stele.transport.codec.PutRequestDecoder;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.Stream;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Bugs planted in exactly-once writes. */
@Tag("slow")
class PlantedDeduplicationBugsTest {
    private static final int BODY = MessageHeaderDecoder.ENCODED_LENGTH;
    private static final int SESSION_AT = BODY + PutRequestDecoder.sessionIdEncodingOffset();
    private static final int SEQUENCE_AT = BODY + PutRequestDecoder.sequenceEncodingOffset();
    private static final int REVISION_AT = BODY + PutReplyDecoder.revisionEncodingOffset();
    private static final int OPENED_AT = BODY + OpenSessionReplyDecoder.sessionIdEncodingOffset();

    static Stream<ClusterBug> bugs() {
        return Stream.of(
                new ClusterBug(
                        "retried writes have no sequence numbers",
                        Profile.SESSIONS,
                        PlantedDeduplicationBugsTest::omitsSequenceNumbers,
                        "exactly once"),
                new ClusterBug(
                        "a repeated put shows another revision",
                        Profile.SESSIONS,
                        PlantedDeduplicationBugsTest::changesRepeatedReplies,
                        "answers"),
                new ClusterBug(
                        "sessions have the same ID",
                        Profile.SESSIONS,
                        PlantedDeduplicationBugsTest::givesIdsTwice,
                        "exactly once"));
    }

    @ParameterizedTest
    @MethodSource("bugs")
    void shouldFind(ClusterBug bug) {
        bug.assertFound();
    }

    /** Retries without deduplication, as if there were no sessions. */
    private static ClusterPorts omitsSequenceNumbers() {
        return new ClusterPorts() {
            @Override
            public boolean writesAreNumbered() {
                return false;
            }
        };
    }

    /** A repeated write gets a revision one higher than its first reply. */
    private static ClusterPorts changesRepeatedReplies() {
        Set<String> numbers = new HashSet<>();
        Set<Long> repetitions = new HashSet<>();
        return onClients(new Flaw() {
            @Override
            public void onRequest(UnsafeBuffer frame) {
                boolean isPut = RequestFrame.templateId(frame, 0) == PutRequestDecoder.TEMPLATE_ID;
                long sessionId = isPut ? frame.getLong(SESSION_AT, LITTLE_ENDIAN) : 0;
                if (sessionId != 0 && !numbers.add(sessionId + "/" + frame.getLong(SEQUENCE_AT, LITTLE_ENDIAN))) {
                    repetitions.add(ReplySplitter.correlationId(frame, 0));
                }
            }

            @Override
            public void onReply(UnsafeBuffer frame) {
                boolean isPut = RequestFrame.templateId(frame, 0) == PutReplyDecoder.TEMPLATE_ID;
                if (isPut && repetitions.contains(ReplySplitter.correlationId(frame, 0))) {
                    frame.putLong(REVISION_AT, frame.getLong(REVISION_AT, LITTLE_ENDIAN) + 1, LITTLE_ENDIAN);
                }
            }
        });
    }

    private static ClusterPorts givesIdsTwice() {
        return onClients(new Flaw() {
            @Override
            public void onRequest(UnsafeBuffer frame) {
                // requests are not changed
            }

            @Override
            public void onReply(UnsafeBuffer frame) {
                if (RequestFrame.templateId(frame, 0) == OpenSessionReplyDecoder.TEMPLATE_ID) {
                    frame.putLong(OPENED_AT, 77, LITTLE_ENDIAN);
                }
            }
        });
    }

    /** Sees copies of all frames, and may change those of replies. */
    private interface Flaw {
        void onRequest(UnsafeBuffer frame);

        void onReply(UnsafeBuffer frame);
    }

    private static ClusterPorts onClients(Flaw flaw) {
        return ClusterBug.inAll(new Ports() {
            @Override
            public ClientLink clients(ClientLink link) {
                return new FlawedLink(link, flaw);
            }
        });
    }

    private static final class FlawedLink extends PassingLink {
        private final Flaw flaw;

        FlawedLink(ClientLink link, Flaw flaw) {
            super(link);
            this.flaw = flaw;
        }

        @Override
        public int poll(ClientHandler handler, int limit) {
            return link.poll(
                    new PassingHandler(handler) {
                        @Override
                        public void onRequest(long connectionId, DirectBuffer buffer, int offset, int length) {
                            flaw.onRequest(copy(buffer, offset, length));
                            handler.onRequest(connectionId, buffer, offset, length);
                        }
                    },
                    limit);
        }

        @Override
        public int send(long connectionId, DirectBuffer buffer, int offset, int length) {
            UnsafeBuffer frame = copy(buffer, offset, length);
            flaw.onReply(frame);
            return link.send(connectionId, frame, 0, length);
        }
    }

    private static UnsafeBuffer copy(DirectBuffer buffer, int offset, int length) {
        byte[] bytes = new byte[length];
        buffer.getBytes(offset, bytes);
        return new UnsafeBuffer(bytes);
    }
}
