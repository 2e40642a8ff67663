package io.stele.node;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.harness.Tier;
import io.stele.machine.AuthRequests;
import io.stele.machine.FeatureLevel;
import io.stele.machine.index.IndexRequests;
import io.stele.machine.model.Reply;
import io.stele.machine.model.Request;
import io.stele.machine.record.MachineLimits;
import io.stele.machine.request.RequestType;
import io.stele.node.SimCluster.Member;
import io.stele.protocol.ApiError;
import io.stele.protocol.ReplySplitter;
import io.stele.protocol.codec.CompareResult;
import io.stele.protocol.codec.CompareTarget;
import io.stele.protocol.codec.SortOrder;
import io.stele.protocol.codec.SortTarget;
import io.stele.transport.peer.sim.SimPeerFaults;
import io.stele.transport.server.port.Caller;
import io.stele.transport.server.sim.SimClient;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.IntFunction;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * No request makes a member read more than a few slices in one duty cycle: it runs in slices, or is refused for its
 * cost. The limits are scaled down, so that a single pass over the keys exceeds the bound.
 */
final class CycleWorkTest {
    private static final int KEYS = 3000;
    private static final int LONG_VALUES = 60;

    /** A slice of a label query opens a cursor for each value, up to a quarter of its usual steps. */
    private static final int LABEL_VALUES = 32;

    private static final int SLICE_STEPS = 128;
    private static final int TXN_STEPS_MAX = 1000;

    /** A request gets up to three slices in a cycle, and a row of an old revision takes up to five reads. */
    private static final int CYCLE_READS_MAX = 3 * 5 * SLICE_STEPS;

    private SimCluster cluster;
    private long oldRevision;
    private long sessionId;
    private long sequence;

    @AfterEach
    void close() {
        cluster.close();
    }

    /** Starts members with short keys, deleted keys, long values and a label index. */
    private void start(int memberCount, int level, UnaryOperator<MachineLimits> flaw) {
        cluster = new SimCluster(memberCount, SimPeerFaults.FAIR, 0, member -> {
            member.featureLevelMax = level;
            member.walSegmentBytes = 1024 * 1024;
            member.limits = limits -> flaw.apply(limits.scanRowsPerSlice(SLICE_STEPS)
                    .countedChangesMax(SLICE_STEPS)
                    .selectStepsPerSlice(SLICE_STEPS)
                    .txnStepsMax(TXN_STEPS_MAX));
        });
        Member leader = cluster.leader();
        assertEquals("ok", leader.sendNow(IndexRequests.create("labels", "k")));
        for (int i = 0; i < LONG_VALUES; i++) {
            assertEquals("ok", leader.putNow("long" + i, "v".repeat(50_000) + i));
        }
        writeAll(i -> Request.put("k" + i, "{\"l\":{\"id\":\"" + i % LABEL_VALUES + "\"}}"));
        writeAll(i -> Request.put("deleted" + i, ""));
        oldRevision = leader.machine().revision();
        leader.ask(Request.deleteRange("deleted", "deletee"));
        sessionId = ((Reply.OpenSession) leader.ask(new Request.OpenSession(1))).id();
        cluster.rounds(100);
        assertEquals(level, leader.machine().featureLevel());
        cluster.members.forEach(member -> member.host.limitCycleReads(CYCLE_READS_MAX));
    }

    private void writeAll(IntFunction<Request.Operation> write) {
        for (int first = 0; first < KEYS; first += 100) {
            var writes = IntStream.range(first, first + 100).mapToObj(write).toList();
            assertEquals("ok", cluster.leader().sendNow(AuthRequests.of(txn(List.of(), writes))));
        }
    }

    private static Request.Txn txn(List<Request.Compare> compares, List<Request.Operation> operations) {
        return new Request.Txn(compares, operations, List.of());
    }

    /** It holds for every key. */
    private static Request.Compare compare(String key, String end, CompareTarget target) {
        return new Request.Compare(key, end, target.value(), CompareResult.NOT_EQUAL.value(), -1, "other");
    }

    /** Runs a request beside another client's put, which must not wait for it. Returns the error, or null. */
    private ApiError run(Member member, DirectBuffer request) {
        SimClient heavy = member.connect().caller(new Caller("", "", "10.0.0.1:1", false));
        heavy.send(request, 0, request.capacity());
        long beganNs = cluster.nowNs;
        assertEquals("ok", member.putNow("other", "v"));
        assertTrue(cluster.nowNs - beganNs < 30_000_000, "the put took " + (cluster.nowNs - beganNs) + " ns");
        DirectBuffer frame = cluster.next(heavy);
        while (ReplySplitter.isPartial(frame, 0)) {
            frame = cluster.next(heavy);
        }
        heavy.cut();
        return AuthRequests.error(frame);
    }

    private ApiError run(Request request) {
        return run(cluster.leader(), AuthRequests.of(request));
    }

    @Test
    void shouldSliceOrRefuseRandomCostlyRequests() {
        start(3, FeatureLevel.CURRENT, UnaryOperator.identity());
        for (long seed = 1; seed <= Tier.count(40, 400); seed++) {
            runRandom(seed);
        }
        Member leader = cluster.leader();
        for (Member member : cluster.members) {
            cluster.untilCaughtUp(member, leader);
            assertEquals(leader.machine().digestLow(), member.machine().digestLow());
        }
    }

    private void runRandom(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        Member member = cluster.members.get(random.nextInt(cluster.members.size()));
        List<Request.Compare> compares = new ArrayList<>();
        for (int i = random.nextInt(2) * random.nextInt(4); i > 0; i--) {
            String prefix = prefix(random);
            compares.add(compare(prefix, prefix + "~", CompareTarget.get((short) random.nextInt(5))));
        }
        List<Request.Operation> operations = new ArrayList<>();
        for (int i = 1 + random.nextInt(3); i > 0; i--) {
            operations.add(range(random));
        }
        int kind = random.nextInt(5);
        boolean isInLog = kind >= 2;
        if (kind >= 3) {
            operations.add(random.nextInt(operations.size()), Request.put("k0", "{}"));
        }
        Request request = switch (kind) {
            case 0 -> operations.get(0);
            case 2 -> Request.txn(txn(compares, operations));
            case 4 -> new Request.Once(sessionId, ++sequence, txn(compares, operations));
            default -> txn(compares, operations);
        };
        String what = "seed " + seed + ": " + request;
        ApiError error = assertDoesNotThrow(() -> run(member, AuthRequests.of(request)), what);
        boolean mayBeRefused = isInLog && !compares.isEmpty();
        assertTrue(error == null || (mayBeRefused && error == ApiError.TOO_MANY_OPERATIONS), error + " for " + what);
    }

    private static String prefix(SplittableRandom random) {
        return List.of("k", "k", "k11", "long", "deleted").get(random.nextInt(5));
    }

    private Request.Range range(SplittableRandom random) {
        String prefix = prefix(random);
        long revision = List.of(0L, oldRevision, oldRevision / 2).get(random.nextInt(3));
        long minMod = random.nextInt(3) == 0 ? Long.MAX_VALUE : 0;
        int order = random.nextInt(3);
        int target = random.nextInt(2) * random.nextInt(5);
        boolean countOnly = random.nextInt(5) == 0;
        return new Request.Range(
                prefix,
                prefix + "~",
                revision,
                random.nextInt(3),
                minMod,
                0,
                0,
                0,
                order,
                target,
                random.nextBoolean(),
                countOnly,
                random.nextBoolean());
    }

    @Test
    void shouldSliceSortsQueriesAndListsAndRefuseCopiesOfLongValues() {
        start(1, FeatureLevel.CURRENT, UnaryOperator.identity());
        Member member = cluster.leader();
        for (String prefix : List.of("k", "long")) {
            assertNull(
                    run(Request.sorted(prefix, prefix + "~", 1, SortOrder.ASCEND.value(), SortTarget.VALUE.value())));
        }
        assertNull(run(txn(List.of(), Collections.nCopies(128, Request.rangeAt("deleted11", "deleted12", 2)))));
        for (String selector : List.of("id", "id!=1", "absent")) {
            assertNull(run(member, IndexRequests.select("k", "l", selector, 0, 0, IndexRequests.COUNT_ONLY)));
        }
        for (int i = 1; i <= KEYS; i += 100) {
            IntStream.range(i, i + 100).forEach(id -> {
                DirectBuffer grant = AuthRequests.of(new Request.LeaseGrant(id, 1000));
                member.send(grant, grant.capacity());
            });
            IntStream.range(0, 100).forEach(answer -> assertEquals("ok", member.answer()));
        }
        assertNull(run(member, AuthRequests.blank(RequestType.LEASE_LEASES)));
        assertNull(run(member, AuthRequests.blank(RequestType.HASH_KV)));

        List<Request.Compare> singleKeys = Collections.nCopies(128, compare("long0", "", CompareTarget.VALUE));
        assertNull(run(txn(singleKeys, List.of())));
        assertEquals(ApiError.TOO_MANY_OPERATIONS, run(txn(singleKeys, List.of(Request.put("a", "")))));
        List<Request.Operation> copies = IntStream.range(0, LONG_VALUES)
                .<Request.Operation>mapToObj(i -> new Request.Put("long" + i, "", 0, false, true, false))
                .toList();
        assertEquals(ApiError.TOO_MANY_OPERATIONS, run(txn(List.of(), copies)));
        assertNull(run(txn(List.of(), copies.subList(0, 2))));
    }

    /** Members of the previous release would apply them whatever they cost. */
    @Test
    void shouldNotProposeCostlyTransactionsBelowTheirFeatureLevel() {
        start(1, FeatureLevel.BOUNDED_TXNS - 1, UnaryOperator.identity());
        Request.Operation put = Request.put("a", "");
        Request.Operation sorted = Request.sorted("k", "l", 1, SortOrder.ASCEND.value(), SortTarget.CREATE.value());
        Request compares = txn(List.of(compare("k", "l", CompareTarget.MOD)), List.of(put));
        Member member = cluster.leader();
        long lastIndex = member.node.raft().lastIndex();

        for (Request request : List.of(compares, new Request.Once(sessionId, 1, Request.txn(put, sorted)))) {
            assertEquals(ApiError.TOO_MANY_OPERATIONS.text(), member.sendNow(AuthRequests.of(request)));
        }
        assertEquals(lastIndex, member.node.raft().lastIndex());
        assertNull(run(Request.txn(put, sorted)));
    }

    /** Each is within its limit. */
    @Test
    void shouldLetAnotherClientOvertakeABurstOfCostlyTransactions() {
        start(1, FeatureLevel.CURRENT, UnaryOperator.identity());
        List<Request.Compare> compares = Collections.nCopies(8, compare("k11", "k12", CompareTarget.MOD));
        DirectBuffer costly = AuthRequests.of(txn(compares, List.of(Request.put("a", ""))));
        SimClient heavy = cluster.leader().connect().caller(new Caller("", "", "10.0.0.1:1", false));
        for (int i = 0; i < 100; i++) {
            heavy.send(costly, 0, costly.capacity());
        }
        long before = cluster.leader().machine().revision();

        long overtaken = cluster.leader().ask(Request.put("other", "v")).revision() - before - 1;

        assertTrue(overtaken < 5, overtaken + " transactions were ahead");
        for (int i = 0; i < 100; i++) {
            assertNull(AuthRequests.error(cluster.next(heavy)));
        }
    }

    @Test
    void shouldFindAReadOnlyTransactionThatIsNotSliced() {
        start(1, FeatureLevel.CURRENT, limits -> limits.scanRowsPerSlice(Integer.MAX_VALUE));
        assertFindsLongCycle(txn(List.of(compare("k", "l", CompareTarget.VALUE)), List.of()));
    }

    @Test
    void shouldFindAWriteWhoseComparisonsAreNotRefused() {
        start(1, FeatureLevel.CURRENT, limits -> limits.txnStepsMax(50_000_000));
        assertFindsLongCycle(txn(List.of(compare("k", "l", CompareTarget.MOD)), List.of(Request.put("a", ""))));
    }

    private void assertFindsLongCycle(Request request) {
        String failure = assertThrows(AssertionError.class, () -> run(request)).getMessage();
        assertTrue(failure.contains("reads of one cycle"), failure);
    }
}
