package io.stele.node.read;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.harness.Tier;
import io.stele.machine.model.Reply;
import io.stele.machine.model.ReplyCodec;
import io.stele.machine.model.Request;
import io.stele.machine.model.RequestCodec;
import io.stele.node.SimCluster;
import io.stele.protocol.ApiError;
import io.stele.protocol.MessageSequence;
import io.stele.protocol.ReplySplitter;
import io.stele.protocol.codec.ErrorReplyDecoder;
import io.stele.protocol.codec.KeyValueDecoder;
import io.stele.protocol.codec.MessageHeaderDecoder;
import io.stele.protocol.codec.SortOrder;
import io.stele.protocol.codec.SortTarget;
import io.stele.protocol.codec.StatusReplyDecoder;
import io.stele.transport.peer.sim.SimPeerFaults;
import io.stele.transport.server.sim.SimClient;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Paused, slow and fast readers beside a writer that compacts. No write is refused while the live data and its history
 * fit the quota, every compaction is answered, every fast reader finishes, and no reader gets a wrong list.
 */
final class MixedReadersTest {
    private static final int PAIRS = 50;
    private static final int VALUE_LENGTH = 40_000;
    private static final long QUOTA_BYTES = 6 << 20;
    private static final String ABORTED = ApiError.RESPONSE_ABORTED.text();

    private final RequestCodec codec = new RequestCodec();
    private final List<Reader> readers = new ArrayList<>();

    @AutoClose
    private SimCluster cluster;

    private enum Speed {
        PAUSED,
        SLOW,
        FAST
    }

    private enum Read {
        RANGE,
        SORTED,
        TXN,
        WRITING_TXN,
        SNAPSHOT
    }

    private final class Reader {
        final SimClient client;
        final Read read;
        Speed speed;
        long nextFrameNs;
        int pairCount;
        String outcome;

        Reader(SimCluster.Member member, Read read, Speed speed) {
            this.read = read;
            this.speed = speed;
            client = member.connect();
            Request.Range list = Request.range("list/", "list0");
            int length = switch (read) {
                case RANGE -> codec.encode(list, 1);
                case SORTED ->
                    codec.encode(
                            Request.sorted("list/", "list0", 0, SortOrder.DESCEND.value(), SortTarget.MOD.value()), 1);
                case TXN -> codec.encode(Request.txn(list), 1);
                case WRITING_TXN -> codec.encode(Request.txn(Request.put("seen", ""), list), 1);
                case SNAPSHOT -> codec.snapshot().withId(1);
            };
            client.send(codec.buffer(), 0, length);
        }

        void poll() {
            while (outcome == null && (speed == Speed.FAST || (speed == Speed.SLOW && cluster.nowNs >= nextFrameNs))) {
                byte[] frame = client.receive();
                if (frame == null) {
                    return;
                }
                nextFrameNs = cluster.nowNs + TimeUnit.SECONDS.toNanos(2);
                take(new UnsafeBuffer(frame));
            }
        }

        private void take(DirectBuffer frame) {
            MessageSequence messages = new MessageSequence().wrap(frame, 0, frame.capacity());
            outcome = ReplySplitter.isPartial(frame, 0) ? null : "ok";
            while (messages.next()) {
                if (messages.templateId() == ErrorReplyDecoder.TEMPLATE_ID) {
                    outcome = messages.decode(new ErrorReplyDecoder()).text();
                } else if (messages.templateId() == KeyValueDecoder.TEMPLATE_ID) {
                    pairCount++;
                }
            }
            assertTrue(!"ok".equals(outcome) || read == Read.SNAPSHOT || pairCount == PAIRS, read + ": " + pairCount);
        }
    }

    static IntStream seeds() {
        return IntStream.rangeClosed(1, Integer.getInteger("seeds", Tier.count(1, 6)));
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    @Tag("slow")
    void shouldServeWritersAndFastReaders(int seed) {
        SplittableRandom random = new SplittableRandom(seed);
        start(random.nextBoolean() ? 1 : 3);
        boolean hasPhysicalCompactions = random.nextBoolean();
        for (int turn = 0; turn < 16; turn++) {
            SimCluster.Member member = any(cluster.members, random);
            for (int count = random.nextInt(4); count > 0; count--) {
                readers.add(new Reader(
                        any(cluster.members, random),
                        any(List.of(Read.values()), random),
                        any(List.of(Speed.values()), random)));
            }
            long revision = 0;
            for (int count = 1 + random.nextInt(40); count > 0; count--) {
                revision = succeed(member, put("list/" + random.nextInt(PAIRS)));
            }
            succeed(member, new Request.Compact(revision, hasPhysicalCompactions && random.nextInt(4) == 0));
            run(20 + random.nextInt(1000));
        }
        run(6000);
        for (SimCluster.Member member : cluster.members) {
            succeed(member, put("list/0"));
            assertTrue(usedBytes(member) <= QUOTA_BYTES + 2 * VALUE_LENGTH, member.name + " keeps compacted versions");
        }
        for (Reader reader : readers) {
            if (reader.speed == Speed.FAST) {
                assertEquals("ok", reader.outcome, reader.read.toString());
            }
            String outcome = finish(reader);
            assertTrue(outcome.equals("ok") || outcome.startsWith(ABORTED), outcome);
        }
    }

    @Test
    void shouldKeepAPausedReaderUntilItsSpaceIsNeeded() {
        SimCluster.Member member = start(1);
        Reader kept = pause(member, Read.RANGE);
        Reader ended = pause(member, Read.RANGE);
        succeed(member, new Request.Compact(succeed(member, put("list/9"))));
        run(10_000);
        assertEquals("ok", finish(kept));

        succeed(member, new Request.Compact(succeed(member, put("list/9")), true));
        assertEquals(ApiError.RESPONSE_ABORTED.text("a physical compaction waits"), finish(ended));
    }

    @Test
    void shouldEnforceTheQuotaAlthoughSomeReaderAlwaysDelaysTheSweep() {
        SimCluster.Member member = start(1);
        for (int i = 0; i < 2 * QUOTA_BYTES / VALUE_LENGTH; i++) {
            if (i % 10 == 0) {
                pause(member, Read.RANGE);
            }
            Reply reply = member.ask(put("live/" + i));
            if (reply instanceof Reply.Refusal refusal) {
                assertEquals(ApiError.NO_SPACE.text(), refusal.text());
                return;
            }
            succeed(member, new Request.Compact(reply.revision()));
            run(100);
        }
        throw new AssertionError("twice the quota was written");
    }

    @Test
    @Tag("slow")
    void shouldServeSnapshotsInTurnBehindPausedOnes() {
        SimCluster.Member member = start(1);
        for (int i = 0; i < 16; i++) {
            pause(member, Read.SNAPSHOT);
        }
        assertEquals("ok", finish(pause(member, Read.SNAPSHOT)));
        assertEquals(
                1,
                readers.stream()
                        .map(this::finish)
                        .filter(outcome -> outcome.startsWith(ABORTED))
                        .count());
    }

    private SimCluster.Member start(int memberCount) {
        cluster = new SimCluster(memberCount, SimPeerFaults.FAIR, QUOTA_BYTES);
        for (int i = 0; i < PAIRS; i++) {
            succeed(cluster.leader(), put("list/" + i));
        }
        return cluster.leader();
    }

    private Reader pause(SimCluster.Member member, Read read) {
        Reader reader = new Reader(member, read, Speed.PAUSED);
        readers.add(reader);
        run(20);
        return reader;
    }

    private String finish(Reader reader) {
        reader.speed = Speed.FAST;
        until("the reader finishes", () -> reader.outcome != null);
        return reader.outcome;
    }

    /** Returns the reply's revision. */
    private long succeed(SimCluster.Member member, Request request) {
        DirectBuffer frame = answer(member, codec.encode(request, 1));
        Reply reply = new ReplyCodec().decode(frame, 0, frame.capacity());
        assertFalse(reply instanceof Reply.Refusal, reply::toString);
        return reply.revision();
    }

    private long usedBytes(SimCluster.Member member) {
        return new StatusReplyDecoder()
                .wrapAndApplyHeader(answer(member, codec.status().withId(1)), 0, new MessageHeaderDecoder())
                .dbLengthInUse();
    }

    private DirectBuffer answer(SimCluster.Member member, int requestLength) {
        member.send(codec.buffer(), requestLength);
        byte[][] frame = new byte[1][];
        until("the request is answered", () -> (frame[0] = member.receiveFrame()) != null);
        return new UnsafeBuffer(frame[0]);
    }

    private void run(long ms) {
        long endNs = cluster.nowNs + TimeUnit.MILLISECONDS.toNanos(ms);
        until("the time has passed", () -> cluster.nowNs >= endNs);
    }

    private void until(String what, BooleanSupplier condition) {
        cluster.until(what, () -> {
            readers.forEach(Reader::poll);
            return condition.getAsBoolean();
        });
    }

    private static Request put(String key) {
        return Request.put(key, "v".repeat(VALUE_LENGTH));
    }

    private static <T> T any(List<T> choices, SplittableRandom random) {
        return choices.get(random.nextInt(choices.size()));
    }
}
