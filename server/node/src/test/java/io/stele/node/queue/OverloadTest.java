package io.stele.node.queue;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.machine.AuthRequests;
import io.stele.machine.model.Request;
import io.stele.machine.model.RequestCodec;
import io.stele.machine.request.RequestType;
import io.stele.node.SimCluster;
import io.stele.node.SimCluster.Member;
import io.stele.protocol.ApiError;
import io.stele.protocol.ReplySplitter;
import io.stele.protocol.TimingsFlag;
import io.stele.transport.peer.StreamKind;
import io.stele.transport.peer.sim.SimPeerFaults;
import io.stele.transport.server.port.Caller;
import io.stele.transport.server.sim.SimClient;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** More work than the leader does, in simulated time. */
@Tag("slow")
@Tag("long")
class OverloadTest {
    private static final long COST_NS = MILLISECONDS.toNanos(4);

    /** A round of the cluster takes a millisecond more than its one request. */
    private static final int CAPACITY = 200;

    /** The writes that are begun just before their deadlines are late. */
    private static final double USEFUL_SHARE_MIN = 0.7;

    private static final Request PUT = Request.put("key", "value");
    private static final Request.Range MISS = Request.get("none");

    private final Links links = new Links();
    private SimCluster cluster = new SimCluster(3, links, 0, member -> member.walSegmentBytes = 1024 * 1024);
    private Member leader = cluster.leader();

    /** JUnit keeps the instance of a parameterized test. */
    @AfterEach
    void releaseCluster() {
        cluster.close();
        cluster = null;
        leader = null;
    }

    /** Each member sends its entries and forwarded writes over one link, which is unlimited at first. */
    private final class Links implements SimPeerFaults {
        private final Map<Long, Long> freeNs = new HashMap<>();
        private long byteNs;
        private long distanceNs;

        @Override
        public long delayNs(long from, long to, StreamKind streamKind, int length) {
            if (byteNs == 0 || streamKind != StreamKind.BULK) {
                return distanceNs;
            }
            long sentNs = Math.max(cluster.nowNs, freeNs.getOrDefault(from, cluster.nowNs)) + length * byteNs;
            freeNs.put(from, sentNs);
            return sentNs - cluster.nowNs + distanceNs;
        }
    }

    /** Callers with one timeout, on enough connections that none reaches its limit of requests in flight. */
    private final class Load {
        private final RequestCodec codec = new RequestCodec();
        private final List<SimClient> clients = new ArrayList<>();
        private final List<Long> sentNs = new ArrayList<>();
        private final List<Long> answeredInTime = new ArrayList<>();
        private final long timeoutNs;
        private int succeededCount;
        private int refusedCount;

        private ApiError expectedError = ApiError.OVERLOADED;

        Load(Member member, long timeoutNs, boolean tellsTimeout) {
            this.timeoutNs = timeoutNs;
            for (int i = 0; i < 64; i++) {
                clients.add(member.connect()
                        .caller(new Caller("", "", "10.0.0.1:1", false))
                        .timeoutNs(tellsTimeout ? timeoutNs : 0));
            }
        }

        void send(Request request) {
            int length = codec.encode(request, sentNs.size());
            TimingsFlag.set(codec.buffer(), 0); // so that the node thread serves a read
            clients.get(sentNs.size() % clients.size()).send(codec.buffer(), 0, length);
            sentNs.add(cluster.nowNs);
        }

        void round() {
            cluster.round();
            collect();
        }

        /** One round of a loader that replaces each answered write with a new one. */
        void keepInFlight(int count) {
            while (sentNs.size() - succeededCount - refusedCount < count) {
                send(PUT);
            }
            round();
        }

        void collect() {
            for (SimClient client : clients) {
                for (byte[] frame = client.receive(); frame != null; frame = client.receive()) {
                    onReply(new UnsafeBuffer(frame));
                }
            }
        }

        private void onReply(DirectBuffer reply) {
            ApiError error = AuthRequests.error(reply);
            long beganNs = sentNs.get((int) ReplySplitter.correlationId(reply, 0));
            if (error == null) {
                succeededCount++;
                if (cluster.nowNs - beganNs <= timeoutNs) {
                    answeredInTime.add(cluster.nowNs);
                }
            } else {
                assertTrue(error == expectedError || error == ApiError.NOT_PROPOSED, error.text());
                refusedCount++;
            }
        }

        /** Returns the share of the capacity that was answered in time in the second half. */
        double offer(Request request, int times, int seconds, Runnable eachRound) {
            SplittableRandom random = new SplittableRandom(timeoutNs + times);
            long halfNs = cluster.nowNs + SECONDS.toNanos(seconds) / 2;
            long endNs = cluster.nowNs + SECONDS.toNanos(seconds);
            for (long dueNs = cluster.nowNs; cluster.nowNs < endNs; round()) {
                for (; dueNs <= cluster.nowNs; dueNs += random.nextLong(2 * SECONDS.toNanos(1) / CAPACITY / times)) {
                    send(request);
                }
                eachRound.run();
            }
            return answeredInTime.stream().filter(atNs -> atNs >= halfNs).count() * 2.0 / seconds / CAPACITY;
        }

        void offerBatches(int count, int intervalMs, int batchCount) {
            for (int batch = 0; batch < batchCount; batch++) {
                for (int i = 0; i < count; i++) {
                    send(PUT);
                }
                for (long endNs = cluster.nowNs + MILLISECONDS.toNanos(intervalMs); cluster.nowNs < endNs; ) {
                    round();
                }
            }
        }

        /** Returns how long that took. */
        long drain() {
            long beganNs = cluster.nowNs;
            while (succeededCount + refusedCount < sentNs.size()) {
                assertTrue(cluster.nowNs - beganNs < SECONDS.toNanos(60), "requests have no reply");
                round();
            }
            return cluster.nowNs - beganNs;
        }
    }

    @ParameterizedTest
    @CsvSource({"true, 3, 1000", "false, 3, 1000", "true, 10, 500", "true, 3, 300", "false, 2, 300"})
    void shouldApplyMostOfItsCapacityInTimeAndNoneThatItRefuses(boolean isAtLeader, int times, int timeoutMs) {
        assertEquals("ok", leader.putNow("key", "first"));
        long revision = leader.machine().revision();
        leader.updateNs = COST_NS;
        Load load = new Load(isAtLeader ? leader : cluster.follower(), MILLISECONDS.toNanos(timeoutMs), true);

        double useful = load.offer(PUT, times, 6, () -> {});

        assertTrue(useful > USEFUL_SHARE_MIN, "useful share " + useful);
        assertTrue(
                load.drain() <= load.timeoutNs + 20 * COST_NS, "the backlog outlasts a timeout and the log's window");
        cluster.rounds(100);
        assertEquals(revision + load.succeededCount, leader.machine().revision());
    }

    /** The leader's speed varies, as on a busy host. */
    @ParameterizedTest
    @CsvSource({"1, 3, 2000", "2, 3, 2000", "3, 10, 2000", "4, 2, 4000", "5, 5, 3000"})
    void shouldServeTheClientsOfEveryMemberAlike(long seed, int times, int timeoutMs) {
        assertEquals("ok", leader.putNow("key", "first"));
        SplittableRandom random = new SplittableRandom(seed);
        List<Load> loads = new ArrayList<>();
        cluster.members.forEach(member -> loads.add(new Load(member, MILLISECONDS.toNanos(timeoutMs), true)));

        offerToAll(loads, times, 3 * timeoutMs, random);
        for (Load load : loads) {
            load.answeredInTime.clear();
            load.refusedCount = 0;
        }
        offerToAll(loads, times, 10_000, random);

        List<Integer> served =
                loads.stream().map(load -> load.answeredInTime.size()).toList();
        int total = served.stream().mapToInt(Integer::intValue).sum();
        assertTrue(total > USEFUL_SHARE_MIN * 10 * CAPACITY, "served " + served);
        assertTrue(served.stream().allMatch(count -> count > total / 5), "served " + served);
    }

    private void offerToAll(List<Load> loads, int times, int durationMs, SplittableRandom random) {
        long endNs = cluster.nowNs + MILLISECONDS.toNanos(durationMs);
        long changeNs = cluster.nowNs;
        for (long dueNs = cluster.nowNs; cluster.nowNs < endNs; cluster.round()) {
            if (cluster.nowNs >= changeNs) {
                leader.updateNs = random.nextLong(COST_NS / 4, 2 * COST_NS);
                changeNs = cluster.nowNs + MILLISECONDS.toNanos(random.nextLong(300));
            }
            for (; dueNs <= cluster.nowNs; dueNs += random.nextLong(2 * SECONDS.toNanos(1) / CAPACITY / times)) {
                loads.get(random.nextInt(loads.size())).send(PUT);
            }
            loads.forEach(Load::collect);
        }
    }

    /** The entries queue on the leader's link, so their commit latency is no reason to accept more of them. */
    @ParameterizedTest
    @CsvSource({"1, 3, 2000, 0", "2, 3, 2000, 20", "3, 5, 2000, 1", "4, 2, 4000, 10"})
    void shouldServeTheClientsOfEveryMemberInTimeOverANarrowPeerLink(
            long seed, int times, int timeoutMs, int distanceMs) {
        assertEquals("ok", leader.putNow("key", "first"));
        Request put = Request.put("key", "v".repeat(1000));
        links.byteNs = SECONDS.toNanos(1) / CAPACITY / (2 * 1100);
        links.distanceNs = MILLISECONDS.toNanos(distanceMs);
        SplittableRandom random = new SplittableRandom(seed);
        List<Load> loads = new ArrayList<>();
        cluster.members.forEach(member -> loads.add(new Load(member, MILLISECONDS.toNanos(timeoutMs), true)));

        long endNs = cluster.nowNs + MILLISECONDS.toNanos(6L * timeoutMs);
        for (long dueNs = cluster.nowNs; cluster.nowNs < endNs; cluster.round()) {
            for (; dueNs <= cluster.nowNs; dueNs += random.nextLong(2 * SECONDS.toNanos(1) / CAPACITY / times)) {
                loads.get(random.nextInt(loads.size())).send(put);
            }
            loads.forEach(Load::collect);
        }

        long sinceNs = endNs - MILLISECONDS.toNanos(4L * timeoutMs);
        List<Long> served = loads.stream()
                .map(load -> load.answeredInTime.stream()
                        .filter(atNs -> atNs > sinceNs)
                        .count())
                .toList();
        long total = served.stream().mapToLong(Long::longValue).sum();
        assertTrue(total > 0.6 * CAPACITY * 4 * timeoutMs / 1000, "served " + served);
        assertTrue(served.stream().allMatch(count -> count > total / 6), "served " + served);
    }

    /** A transaction that waits is validated once, and its envelope is then used for other requests. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldRefuseEachInvalidTransactionAmongThoseThatWait(boolean isAtLeader) {
        assertEquals("ok", leader.putNow("key", "first"));
        long revision = leader.machine().revision();
        leader.updateNs = COST_NS;
        Member member = isAtLeader ? leader : cluster.follower();
        Load valid = new Load(member, SECONDS.toNanos(30), true);
        Load invalid = new Load(member, SECONDS.toNanos(30), true);
        invalid.expectedError = ApiError.DUPLICATE_KEY;

        valid.offer(Request.txn(Request.put("key", "value")), 3, 2, () -> {
            invalid.send(Request.txn(Request.put("key", "a"), Request.put("key", "b")));
            invalid.collect();
        });
        valid.drain();
        invalid.drain();

        assertEquals(0, valid.refusedCount);
        assertEquals(0, invalid.succeededCount);
        assertEquals(revision + valid.succeededCount, leader.machine().revision());
    }

    /** At the pace of the slow moment it would be late, but it sends no faster than it is answered. */
    @ParameterizedTest
    @CsvSource({"true, 300", "true, 450", "false, 350"})
    void shouldRefuseNothingOfALoaderWhenAWarmLeaderIsSlowForAMoment(boolean isAtLeader, int inFlightCount) {
        assertEquals("ok", leader.putNow("key", "first"));
        leader.updateNs = COST_NS;
        long slowNs = cluster.nowNs + SECONDS.toNanos(3);
        Load load = new Load(isAtLeader ? leader : cluster.follower(), SECONDS.toNanos(4), true);
        while (load.sentNs.size() < 1500) {
            boolean isSlow = cluster.nowNs > slowNs && cluster.nowNs < slowNs + SECONDS.toNanos(1);
            leader.updateNs = isSlow ? 4 * COST_NS : COST_NS;
            load.keepInFlight(inFlightCount);
        }
        load.drain();
        assertEquals(load.sentNs.size(), load.answeredInTime.size());
    }

    /** Replies come in batches over a narrow link, and so for moments the writes arrive faster than any are applied. */
    @ParameterizedTest
    @CsvSource({"true, 300, 800", "true, 450, 1000", "false, 350, 1100", "true, 400, 1300"})
    void shouldRefuseNothingOfALoaderThatSendsInBatchesWhenAWarmLeaderIsSlowForAMoment(
            boolean isAtLeader, int inFlightCount, int batchMs) {
        assertEquals("ok", leader.putNow("key", "first"));
        leader.updateNs = COST_NS;
        long slowNs = cluster.nowNs + SECONDS.toNanos(3);
        long batchNs = cluster.nowNs;
        int dueCount = 0;
        Load load = new Load(isAtLeader ? leader : cluster.follower(), SECONDS.toNanos(4), true);
        while (load.sentNs.size() < 1500) {
            boolean isSlow = cluster.nowNs > slowNs && cluster.nowNs < slowNs + MILLISECONDS.toNanos(1500);
            leader.updateNs = isSlow ? 4 * COST_NS : COST_NS;
            if (cluster.nowNs >= batchNs) {
                batchNs += MILLISECONDS.toNanos(batchMs);
                dueCount = load.succeededCount + load.refusedCount + inFlightCount;
            }
            for (int i = 0; i < 5 && load.sentNs.size() < dueCount; i++) {
                load.send(PUT);
            }
            load.round();
        }
        load.drain();
        assertEquals(load.sentNs.size(), load.answeredInTime.size());
    }

    @ParameterizedTest
    @CsvSource({"true, 3, 2", "false, 3, 2", "true, 5, 1", "true, 2, 4"})
    void shouldServeASurgeWholeThatEndsInTime(boolean isAtLeader, int times, int seconds) {
        assertEquals("ok", leader.putNow("key", "first"));
        leader.updateNs = COST_NS;
        Load load = new Load(isAtLeader ? leader : cluster.follower(), SECONDS.toNanos(5), true);
        load.offer(PUT, times, seconds, () -> {});
        load.drain();
        assertEquals(load.sentNs.size(), load.answeredInTime.size());
    }

    /** Its writes wait for more than the quarter of their timeout that a shedding spares. */
    @ParameterizedTest
    @CsvSource({"true, 80", "true, 130", "false, 80", "false, 130"})
    void shouldStopRefusingALoaderThatReplacesEachRefusedWrite(boolean isAtLeader, int inFlightCount) {
        assertEquals("ok", leader.putNow("key", "first"));
        Load load = new Load(isAtLeader ? leader : cluster.follower(), SECONDS.toNanos(1), true);
        long beganNs = cluster.nowNs;
        int refusedBefore = 0;
        while (cluster.nowNs - beganNs < SECONDS.toNanos(12)) {
            leader.updateNs = cluster.nowNs - beganNs < SECONDS.toNanos(2) ? 4 * COST_NS : COST_NS;
            refusedBefore = cluster.nowNs - beganNs < SECONDS.toNanos(6) ? load.refusedCount : refusedBefore;
            load.keepInFlight(inFlightCount);
        }
        assertTrue(refusedBefore > 0, "no overload began");
        assertEquals(refusedBefore, load.refusedCount);
    }

    /** What it has done lately is far below what it can do. */
    @Test
    void shouldServeABurstWholeAfterALightLoad() {
        assertEquals("ok", leader.putNow("key", "first"));
        leader.updateNs = COST_NS;
        Load load = new Load(leader, SECONDS.toNanos(3), true);
        for (int i = 0; i < 30_000; i++) {
            if (i % 10 == 0) {
                load.send(PUT);
            }
            load.round();
        }
        load.offer(PUT, 2, 2, () -> {});
        load.drain();
        assertEquals(load.sentNs.size(), load.answeredInTime.size());
    }

    /** The late write took most of its timeout to get here, and the loader's wait for less than a quarter of theirs. */
    @ParameterizedTest
    @CsvSource({"true, 2000, 60, 4000", "true, 2000, 60, 60000", "true, 4000, 150, 6000", "false, 8000, 260, 20000"})
    void shouldRefuseNothingOfALoaderWithAShortWaitWhenAMorePatientCallerIsLate(
            boolean isAtLeader, int timeoutMs, int inFlightCount, int patientMs) {
        assertEquals("ok", leader.putNow("key", "first"));
        leader.updateNs = COST_NS;
        Member member = isAtLeader ? leader : cluster.follower();
        Load load = new Load(member, MILLISECONDS.toNanos(timeoutMs), true);
        Load delayed = new Load(member, MILLISECONDS.toNanos(200), true);
        delayed.clients.forEach(client -> client.spentNs(MILLISECONDS.toNanos(patientMs - 200)));

        for (int count = 600; count <= 1800; count += 600) {
            while (load.sentNs.size() < count) {
                load.keepInFlight(inFlightCount);
            }
            delayed.send(PUT);
        }
        load.drain();

        assertEquals(load.sentNs.size(), load.answeredInTime.size());
    }

    /** At the pace of its first second, it would be late. */
    @ParameterizedTest
    @CsvSource({"true, 400", "true, 500", "false, 450"})
    void shouldRefuseNothingOfALoaderWhileTheLeaderWarmsUp(boolean isAtLeader, int inFlightCount) {
        assertEquals("ok", leader.putNow("key", "first"));
        long warmNs = cluster.nowNs + MILLISECONDS.toNanos(1200);
        Load load = new Load(isAtLeader ? leader : cluster.follower(), SECONDS.toNanos(4), true);
        while (load.sentNs.size() < 1500) {
            leader.updateNs = cluster.nowNs < warmNs ? 4 * COST_NS : COST_NS;
            load.keepInFlight(inFlightCount);
        }
        load.drain();
        assertEquals(load.sentNs.size(), load.answeredInTime.size());
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldServeABurstWholeThatKeepsArrivingWhileTheLeaderIsCold(boolean isAtLeader) {
        assertEquals("ok", leader.putNow("key", "first"));
        Load load = new Load(isAtLeader ? leader : cluster.follower(), SECONDS.toNanos(5), true);
        leader.updateNs = 5 * COST_NS;
        load.offer(PUT, 2, 2, () -> {});
        leader.updateNs = 0;
        load.drain();
        assertEquals(load.sentNs.size(), load.answeredInTime.size());
    }

    /** The former leader has writes in its log that have waited for seconds, and applies them in under a second. */
    @ParameterizedTest
    @ValueSource(ints = {2, 3, 4})
    void shouldAnswerEveryForwardedWriteOfABacklogAcrossALeadershipTransfer(int slowdown) {
        assertEquals("ok", leader.putNow("key", "first"));
        Member follower = cluster.follower();
        leader.updateNs = COST_NS;
        Load load = new Load(follower, SECONDS.toNanos(30), true);
        load.offer(PUT, 3, 2, () -> {});

        leader.updateNs = slowdown * COST_NS;
        assertEquals("ok", leader.moveLeader(cluster.beside(leader, follower).id()));
        load.drain();

        assertEquals(load.sentNs.size(), load.succeededCount);
    }

    /** The control: without deadlines, every write waits until its caller has given up. */
    @Test
    void shouldDoNoUsefulWorkForCallersThatHideTheirTimeout() {
        assertEquals("ok", leader.putNow("key", "first"));
        leader.updateNs = COST_NS;
        assertEquals(0, new Load(leader, SECONDS.toNanos(1), false).offer(PUT, 3, 4, () -> {}));
    }

    @Test
    void shouldAnswerReadsInTimeAtFullSpeed() {
        leader.lookupNs = COST_NS;
        Load load = new Load(leader, SECONDS.toNanos(1), true);

        double useful = load.offer(MISS, 3, 6, () -> {});

        assertTrue(load.refusedCount > 0);
        assertTrue(useful > 0.9, "useful share " + useful);
        assertTrue(load.drain() <= load.timeoutNs, "the backlog outlasts a timeout");
    }

    @Test
    void shouldRefuseNothingOfALightClientBesideAnOverloadingOne() {
        assertEquals("ok", leader.putNow("key", "first"));
        leader.updateNs = COST_NS;
        Load heavy = new Load(leader, SECONDS.toNanos(1), true);
        SimClient light = leader.connect().caller(new Caller("", "", "10.0.0.2:1", false));
        DirectBuffer get = AuthRequests.of(MISS);
        int[] rounds = {0};

        double useful = heavy.offer(Request.put("key", "v".repeat(4000)), 3, 6, () -> {
            if (rounds[0]++ % 20 == 0) {
                light.send(get, 0, get.capacity());
            }
        });

        assertTrue(useful > 0.7, "useful share " + useful);
        for (byte[] frame = light.receive(); frame != null; frame = light.receive()) {
            assertNull(AuthRequests.error(new UnsafeBuffer(frame)));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldServeABurstOfPatientCallersWholeAndKeepAlivesAtOnce(boolean isAtLeader) {
        assertEquals("ok", leader.putNow("key", "first"));
        leader.updateNs = COST_NS;
        Member member = isAtLeader ? leader : cluster.follower();
        Load load = new Load(member, SECONDS.toNanos(30), true);
        load.offer(PUT, 10, 1, () -> {});

        long askedNs = cluster.nowNs;
        assertEquals("ok", member.sendNow(AuthRequests.blank(RequestType.LEASE_KEEP_ALIVE)));
        assertTrue(cluster.nowNs - askedNs < SECONDS.toNanos(3), "the keep-alive waited for the writes");

        load.drain();
        assertTrue(cluster.nowNs - askedNs > Envelope.TIMEOUT_NS, "the burst was short");
        assertEquals(0, load.refusedCount);
    }

    @Test
    void shouldServeABurstWholeThatOnlyJustFitsItsTimeout() {
        assertEquals("ok", leader.putNow("key", "first"));
        leader.updateNs = COST_NS;
        Load load = new Load(leader, SECONDS.toNanos(5), true);
        load.offer(PUT, 4, 1, () -> {});
        load.drain();
        assertEquals(load.sentNs.size(), load.answeredInTime.size());
    }

    @ParameterizedTest
    @CsvSource({"true, 300", "true, 500", "false, 500"})
    void shouldRefuseNothingOfALoaderThatLimitsItself(boolean isAtLeader, int inFlightCount) {
        assertEquals("ok", leader.putNow("key", "first"));
        leader.updateNs = COST_NS;
        Load load = new Load(isAtLeader ? leader : cluster.follower(), SECONDS.toNanos(3), true);
        while (load.sentNs.size() < 2000) {
            load.keepInFlight(inFlightCount);
        }
        load.drain();
        assertEquals(load.sentNs.size(), load.answeredInTime.size());
    }

    @Test
    void shouldRefuseNothingForASlowDiskThatIsInTime() {
        assertEquals("ok", leader.putNow("key", "first"));
        cluster.members.forEach(member -> member.fsyncNs = MILLISECONDS.toNanos(150));
        Load load = new Load(leader, MILLISECONDS.toNanos(400), true);
        load.offer(PUT, 1, 5, () -> {});
        load.drain();
        assertEquals(0, load.refusedCount);
    }

    /** Batches with idle gaps go on while the disks are too slow for them, and afterwards. */
    @ParameterizedTest
    @CsvSource({"true, 1200, 100", "false, 1200, 100", "true, 1600, 30", "false, 2500, 200"})
    void shouldRefuseNothingOnceASlowDiskHasRecovered(boolean isAtLeader, int syncMs, int batchCount) {
        assertEquals("ok", leader.putNow("key", "first"));
        leader.updateNs = COST_NS / 10;
        Member member = isAtLeader ? leader : cluster.follower();
        long usualNs = leader.fsyncNs;
        cluster.members.forEach(each -> each.fsyncNs = MILLISECONDS.toNanos(syncMs));
        Load during = new Load(member, MILLISECONDS.toNanos(600), true);
        during.offerBatches(batchCount, 300, 20);
        cluster.members.forEach(each -> each.fsyncNs = usualNs);
        during.drain();
        cluster.rounds(syncMs); // the last slow sync ends
        assertTrue(during.answeredInTime.size() < during.sentNs.size() / 2, "the disks were fast enough");

        Load after = new Load(member, MILLISECONDS.toNanos(600), true);
        after.offerBatches(batchCount, 300, 10);
        after.drain();
        assertEquals(after.sentNs.size(), after.answeredInTime.size());
    }

    /** A sync costs the same for three writes and for thousands, whatever a steady client has shown before. */
    @ParameterizedTest
    @CsvSource({"true, 400, 800, 20", "false, 400, 800, 20", "true, 400, 3000, 0", "true, 150, 5000, 20"})
    void shouldServeABurstInAFewSlowSyncs(boolean isAtLeader, int syncMs, int burstCount, int steadyCount) {
        assertEquals("ok", leader.putNow("key", "first"));
        leader.updateNs = 20_000;
        cluster.members.forEach(each -> each.fsyncNs = MILLISECONDS.toNanos(syncMs));
        Load load = new Load(isAtLeader ? leader : cluster.follower(), MILLISECONDS.toNanos(5L * syncMs), true);

        load.offerBatches(1, 125, steadyCount);
        load.offerBatches(burstCount, 1, 1);

        load.drain();
        assertEquals(load.sentNs.size(), load.answeredInTime.size());
    }

    @Test
    void shouldDropTheWaitingWritesOfAClientThatHasLeft() {
        assertEquals("ok", leader.putNow("key", "first"));
        long revision = leader.machine().revision();
        leader.updateNs = COST_NS;
        Load load = new Load(leader, SECONDS.toNanos(30), false);
        load.offer(PUT, 3, 2, () -> {});

        load.clients.forEach(SimClient::cut);
        cluster.rounds(1000);

        long lateCount = leader.machine().revision() - revision - load.succeededCount;
        assertTrue(lateCount < CAPACITY / 2, lateCount + " writes were applied after their client had left");
    }
}
