package io.stele.node.read;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.machine.model.Request;
import io.stele.machine.model.RequestCodec;
import io.stele.node.SimCluster;
import io.stele.node.SimCluster.Member;
import io.stele.protocol.ReaderTimeouts;
import io.stele.protocol.codec.CancelRequestEncoder;
import io.stele.protocol.codec.ErrorReplyDecoder;
import io.stele.protocol.codec.MessageHeaderDecoder;
import io.stele.protocol.codec.MessageHeaderEncoder;
import io.stele.protocol.codec.RangeReplyDecoder;
import io.stele.transport.server.sim.SimClient;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.agrona.MutableDirectBuffer;
import org.agrona.collections.Long2LongHashMap;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Long range reads for clients that request many at once and read the replies slowly. */
final class RangeScansTest {
    private static final int PAIRS = 150;
    private static final int LISTS = 400;

    private final RequestCodec codec = new RequestCodec();
    private final MutableDirectBuffer buffer = codec.buffer();
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private final Long2LongHashMap pairs = new Long2LongHashMap(0);
    private final Long2LongHashMap errors = new Long2LongHashMap(0);
    private final Long2LongHashMap ended = new Long2LongHashMap(0);

    @AutoClose
    private SimCluster cluster;

    private Member member;

    @BeforeEach
    void fill() {
        fill(1);
    }

    private void fill(int members) {
        cluster = new SimCluster(members);
        member = cluster.leader();
        for (int i = 0; i < PAIRS; i++) {
            assertEquals("ok", member.putNow("key " + i, "v".repeat(1024)));
        }
    }

    /**
     * Together the lists far exceed a connection's queue, so each slice is read only when the connection has capacity.
     */
    @Test
    void shouldServeManyListsToAClientThatBeginsToReadLate() {
        for (int i = 1; i <= LISTS; i++) {
            sendList(i);
        }
        cluster.rounds(50);
        cluster.until("all are served", this::readAll);
        for (int i = 1; i <= LISTS; i++) {
            assertEquals(PAIRS, pairs.get(i), "list " + i);
        }
    }

    /** A leader that only scanned for an election timeout would lose its leadership. */
    @Test
    void shouldBoundTheScanTimePerCycle() {
        member.lookupNs = TimeUnit.MILLISECONDS.toNanos(1);
        for (int i = 1; i <= LISTS; i++) {
            member.get(i, "key 1", true);
        }
        long beganNs = cluster.nowNs;
        member.node.nodeAgent().doWork();
        long longestNs = cluster.nowNs - beganNs;
        assertTrue(longestNs <= TimeUnit.MILLISECONDS.toNanos(4), longestNs + " ns");
        for (int i = 1; i <= LISTS; i++) {
            assertEquals("v".repeat(1024), member.answer());
        }
    }

    /** A client that repeats its request at once does not overtake those that have waited. */
    @Test
    void shouldServeRepeatingClientsInTurn() {
        int count = 6;
        SimClient[] clients = new SimClient[count];
        int[] answers = new int[count];
        for (int i = 0; i < count; i++) {
            clients[i] = member.connect();
            sendGet(clients[i]);
        }
        member.lookupNs = TimeUnit.MILLISECONDS.toNanos(6);
        for (int round = 0; round < 200; round++) {
            cluster.round();
            for (int i = 0; i < count; i++) {
                while (clients[i].receive() != null) {
                    answers[i]++;
                    sendGet(clients[i]);
                }
            }
        }
        int fewest = IntStream.of(answers).min().orElseThrow();
        int most = IntStream.of(answers).max().orElseThrow();
        assertTrue(fewest > 0 && 2 * fewest >= most, "answers: " + Arrays.toString(answers));
    }

    private void sendGet(SimClient client) {
        client.send(buffer, 0, encodeRange(1, "key 1".getBytes(StandardCharsets.UTF_8), new byte[0]));
    }

    /** Each open scan delays the sweep of compacted versions. */
    @Test
    void shouldAbortListsThatTheClientStopsReading() {
        for (int i = 1; i <= LISTS; i++) {
            sendList(i);
        }
        cluster.rounds(50);
        for (long untilNs = cluster.nowNs + ReaderTimeouts.STALLED_NS; cluster.nowNs < untilNs; cluster.round()) {
            cluster.nowNs += TimeUnit.MILLISECONDS.toNanos(50);
        }
        cluster.rounds(LISTS);
        cluster.until("all are served", this::readAll);
        int givenUp = 0;
        for (int i = 1; i <= LISTS; i++) {
            givenUp += errors.get(i) == 1 ? 1 : 0;
            assertEquals(errors.get(i) == 0, pairs.get(i) == PAIRS, "list " + i);
        }
        assertTrue(givenUp > 0, "no list was aborted");
    }

    @Test
    void shouldCancelAListThatHasNotStarted() {
        for (int i = 1; i <= LISTS; i++) {
            sendList(i);
        }
        cluster.rounds(50);
        cancel(LISTS);
        cluster.until("all are served", this::readAll);
        assertEquals(PAIRS, pairs.get(LISTS - 1));
        assertEquals(1, errors.get(LISTS));
        assertEquals(0, pairs.get(LISTS));
    }

    /** A follower has admitted the lists and is waiting for a read index. */
    @Test
    void shouldNotStartListsForADisconnectedClient() {
        takeUpListsAtAFollower();
        member.cut();
        for (int i = 0; i < 50; i++) {
            cluster.round();
            assertEquals(0, member.node.nodeAgent().openScanCount());
        }
    }

    @Test
    void shouldNotStartACancelledList() {
        takeUpListsAtAFollower();
        for (int i = 2; i <= LISTS; i++) {
            cancel(i);
        }
        cluster.until("all are served", this::readAll);
        assertEquals(PAIRS, pairs.get(1));
        for (int i = 2; i <= LISTS; i++) {
            assertEquals(1, errors.get(i));
            assertEquals(0, pairs.get(i));
        }
    }

    private void takeUpListsAtAFollower() {
        cluster.close();
        fill(3);
        member = cluster.follower();
        cluster.until("caught up", () -> member.machine().revision() > PAIRS);
        for (int i = 1; i <= LISTS; i++) {
            sendList(i);
        }
        member.node.nodeAgent().doWork();
    }

    private void cancel(long correlationId) {
        CancelRequestEncoder cancel = new CancelRequestEncoder();
        cancel.wrapAndApplyHeader(buffer, 0, header).correlationId(correlationId);
        member.send(buffer, cancel.limit());
    }

    private void sendList(long correlationId) {
        byte[] all = {0};
        member.send(buffer, encodeRange(correlationId, all, all));
    }

    private int encodeRange(long correlationId, byte[] key, byte[] end) {
        return codec.encode(Request.range(new String(key, ISO_8859_1), new String(end, ISO_8859_1)), correlationId);
    }

    private boolean readAll() {
        for (byte[] bytes = member.receiveFrame(); bytes != null; bytes = member.receiveFrame()) {
            UnsafeBuffer frame = new UnsafeBuffer(bytes);
            MessageHeaderDecoder head = new MessageHeaderDecoder().wrap(frame, 0);
            if (head.templateId() == ErrorReplyDecoder.TEMPLATE_ID) {
                long id = new ErrorReplyDecoder()
                        .wrapAndApplyHeader(frame, 0, head)
                        .correlationId();
                errors.put(id, errors.get(id) + 1);
                ended.put(id, 1);
                continue;
            }
            RangeReplyDecoder reply = new RangeReplyDecoder().wrapAndApplyHeader(frame, 0, head);
            long id = reply.correlationId();
            pairs.put(id, pairs.get(id) + reply.kvCount());
            if (!reply.flags().partial()) {
                ended.put(id, 1);
            }
        }
        return ended.size() == LISTS;
    }
}
