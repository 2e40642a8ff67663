package io.stele.simulator.planted;

import static io.stele.simulator.planted.FlawedClients.BODY;
import static io.stele.simulator.planted.FlawedClients.REVISION_AT;
import static io.stele.simulator.planted.FlawedClients.is;
import static io.stele.simulator.planted.Search.search;
import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.stele.protocol.ReplySplitter;
import io.stele.protocol.codec.OpenSessionReplyDecoder;
import io.stele.protocol.codec.PutReplyDecoder;
import io.stele.protocol.codec.PutRequestDecoder;
import io.stele.simulator.Ports;
import io.stele.simulator.cluster.ClusterPorts;
import io.stele.simulator.cluster.Profile;
import io.stele.simulator.planted.FlawedClients.Flaw;
import java.util.HashSet;
import java.util.Set;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Bugs planted in exactly-once writes. */
@Tag("slow")
class PlantedDeduplicationBugsTest {
    private static final int SESSION_AT = BODY + PutRequestDecoder.sessionIdEncodingOffset();
    private static final int SEQUENCE_AT = BODY + PutRequestDecoder.sequenceEncodingOffset();
    private static final int OPENED_AT = BODY + OpenSessionReplyDecoder.sessionIdEncodingOffset();

    /** Retries without deduplication, as if there were no sessions. */
    @Test
    void shouldFindThatRetriedWritesHaveNoSequenceNumbers() {
        search(Profile.SESSIONS, "exactly once").inCluster(() -> new ClusterPorts() {
            @Override
            public boolean writesAreNumbered() {
                return false;
            }
        });
    }

    /** A repeated write gets a revision one higher than its first reply. */
    private static ClusterPorts changesRepeatedReplies() {
        Set<String> numbers = new HashSet<>();
        Set<Long> repetitions = new HashSet<>();
        Ports bug = FlawedClients.of(() -> new Flaw() {
            @Override
            boolean onRequest(long connectionId, UnsafeBuffer frame) {
                boolean isPut = is(frame, PutRequestDecoder.TEMPLATE_ID);
                long sessionId = isPut ? frame.getLong(SESSION_AT, LITTLE_ENDIAN) : 0;
                if (sessionId != 0 && !numbers.add(sessionId + "/" + frame.getLong(SEQUENCE_AT, LITTLE_ENDIAN))) {
                    repetitions.add(ReplySplitter.correlationId(frame, 0));
                }
                return true;
            }

            @Override
            UnsafeBuffer onReply(long connectionId, UnsafeBuffer frame) {
                boolean isPut = is(frame, PutReplyDecoder.TEMPLATE_ID);
                if (isPut && repetitions.contains(ReplySplitter.correlationId(frame, 0))) {
                    frame.putLong(REVISION_AT, frame.getLong(REVISION_AT, LITTLE_ENDIAN) + 1, LITTLE_ENDIAN);
                }
                return frame;
            }
        });
        return Search.members(Integer.MAX_VALUE, bug);
    }

    @Test
    void shouldFindThatARepeatedPutShowsAnotherRevision() {
        search(Profile.SESSIONS, "answers").inCluster(PlantedDeduplicationBugsTest::changesRepeatedReplies);
    }

    @Test
    void shouldFindThatSessionsHaveTheSameId() {
        search(Profile.SESSIONS, "exactly once").inClients(() -> new Flaw() {
            @Override
            UnsafeBuffer onReply(long connectionId, UnsafeBuffer frame) {
                if (is(frame, OpenSessionReplyDecoder.TEMPLATE_ID)) {
                    frame.putLong(OPENED_AT, 77, LITTLE_ENDIAN);
                }
                return frame;
            }
        });
    }
}
