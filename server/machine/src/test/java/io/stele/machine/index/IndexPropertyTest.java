package io.stele.machine.index;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.machine.AuthRequests;
import io.stele.machine.FeatureLevel;
import io.stele.machine.MachineFixture;
import io.stele.machine.StateMachine;
import io.stele.machine.model.Reply;
import io.stele.machine.model.Request;
import io.stele.machine.record.MachineLimits;
import io.stele.machine.record.TreeIds;
import io.stele.protocol.ApiError;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Label queries equal a range read at the same revision with a filter, while writes, compaction, builds, drops and
 * crashes happen between their slices. {@code -Dseeds=N} runs more seeds.
 */
@Tag("slow")
class IndexPropertyTest {
    private static final int STEPS = 2500;

    private record Open(SelectReader reader, Reply expected, String text) {}

    private final List<DirectBuffer> log = new ArrayList<>();
    private final List<Open> open = new ArrayList<>();
    private Random random;
    private LabelWorkload workload;
    private MachineFixture member;
    /** Applies the same log, but never compacts physically or restarts. */
    private MachineFixture replica;

    private long indexedCount;
    private long pairCount;

    @Test
    void shouldEqualScanAndFilter() {
        for (int seed = 1; seed <= Integer.getInteger("seeds", 6); seed++) {
            try {
                run(seed);
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError("seed " + seed, e);
            }
        }
        assertTrue(indexedCount > 500 && pairCount > 5000, indexedCount + " indexed queries, " + pairCount + " pairs");
    }

    private void run(int seed) {
        random = new Random(seed);
        workload = new LabelWorkload(random);
        log.clear();
        MachineLimits limits = new MachineLimits().selectStepsPerSlice(1 << (seed % 8));
        try (MachineFixture first = new MachineFixture(limits);
                MachineFixture second = new MachineFixture()) {
            member = first;
            replica = second;
            apply(AuthRequests.level(FeatureLevel.INDEXES));
            for (int i = 0; i < STEPS; i++) {
                step();
            }
            finishQueries();
            dropEverything();
        }
    }

    private void step() {
        StateMachine machine = member.machine();
        int choice = random.nextInt(1000);
        if (choice < 450) {
            DirectBuffer write = AuthRequests.of(workload.write());
            if (machine.checks().validate(write, 0, write.capacity()) == null) {
                apply(write);
            }
        } else if (choice < 650) {
            query();
        } else if (choice < 850) {
            open.removeIf(query -> !query.reader.step() && verify(query));
        } else if (choice < 920) {
            apply(random.nextBoolean() ? IndexRequests.build(1 + random.nextInt(40)) : IndexRequests.purge(50));
        } else if (choice < 950) {
            machine.sweep().doBackgroundWork(1 + random.nextInt(100));
        } else if (choice < 960) {
            apply(AuthRequests.of(new Request.Compact(machine.revision() - random.nextInt(60))));
        } else if (choice < 984) {
            int number = random.nextInt(LabelWorkload.PREFIXES.size());
            String name = "index" + number;
            apply(
                    choice < 963
                            ? IndexRequests.drop(name)
                            : IndexRequests.create(name, LabelWorkload.PREFIXES.get(number)));
        } else if (choice < 990) {
            member.checkpoint();
        } else if (choice < 997) {
            member.check();
        } else {
            crash();
        }
    }

    private void apply(DirectBuffer request) {
        log.add(request);
        assertEquals(IndexRequests.apply(replica.machine(), request), IndexRequests.apply(member.machine(), request));
        assertEquals(replica.machine().digestLow(), member.machine().digestLow());
    }

    private void crash() {
        finishQueries();
        member.restart();
        StateMachine machine = member.machine();
        log.subList((int) machine.appliedIndex(), log.size()).forEach(entry -> IndexRequests.apply(machine, entry));
        assertEquals(replica.machine().digestHigh(), machine.digestHigh());
    }

    private void query() {
        String prefix = workload.prefix();
        String key = random.nextInt(3) == 0 ? workload.key(prefix) : prefix;
        String end =
                random.nextInt(4) > 0 ? LabelWorkload.endOf(prefix) : random.nextBoolean() ? workload.key(prefix) : "";
        long revision = random.nextBoolean() ? 0 : Math.max(1, member.machine().revision() + 1 - random.nextInt(80));
        int limit = random.nextBoolean() ? 0 : 1 + random.nextInt(8);
        int flags = (random.nextInt(4) == 0 ? IndexRequests.KEYS_ONLY : 0)
                | (random.nextInt(6) == 0 ? IndexRequests.COUNT_ONLY : 0)
                | (random.nextInt(3) == 0 ? IndexRequests.SKIP_COUNT : 0);
        LabelWorkload.Filter filter = workload.filter();
        Reply scan = member.ask(Request.rangeAt(key, end, revision));
        DirectBuffer request = IndexRequests.select(key, end, filter.text(), revision, limit, flags);
        SelectReader reader = new SelectReader(member.machine(), request, 1 << random.nextInt(14));
        if (member.machine().indexes().catalog().all().stream()
                .noneMatch(index -> index.name().equals("index" + LabelWorkload.PREFIXES.indexOf(prefix)))) {
            assertTrue(((Reply.Refusal) reader.finish()).text().startsWith(ApiError.RANGE_NOT_INDEXED.text()));
            return;
        }
        Reply expected = scan instanceof Reply.Range all ? filtered(all, filter, limit, flags) : scan;
        open.add(new Open(reader, expected, key + ".." + end + " " + filter.text() + " at " + revision + " " + flags));
    }

    private Reply filtered(Reply.Range all, LabelWorkload.Filter filter, int limit, int flags) {
        List<Reply.Pair> matches = all.pairs().stream()
                .filter(pair -> workload.matches(filter, pair))
                .toList();
        if ((flags & IndexRequests.COUNT_ONLY) != 0) {
            return new Reply.Range(all.revision(), matches.size(), false, List.of());
        }
        List<Reply.Pair> page = matches.stream()
                .limit(limit == 0 ? Long.MAX_VALUE : limit)
                .map(pair -> (flags & IndexRequests.KEYS_ONLY) == 0
                        ? pair
                        : new Reply.Pair(pair.key(), "", pair.create(), pair.mod(), pair.version(), 0))
                .toList();
        pairCount += page.size();
        long count = (flags & IndexRequests.SKIP_COUNT) == 0 ? matches.size() : page.size();
        return new Reply.Range(all.revision(), count, page.size() < matches.size(), page);
    }

    private static boolean verify(Open query) {
        assertEquals(query.expected, query.reader.finish(), query.text);
        return true;
    }

    private void finishQueries() {
        open.removeIf(IndexPropertyTest::verify);
        indexedCount += member.machine().indexes().queries().indexedCount();
    }

    /** Nothing may be left behind. */
    private void dropEverything() {
        IndexCatalog catalog = member.machine().indexes().catalog();
        catalog.all().forEach(index -> apply(IndexRequests.drop(index.name())));
        while (catalog.dropped() != null) {
            apply(IndexRequests.purge(100));
        }
        apply(AuthRequests.of(new Request.Compact(member.machine().revision())));
        member.settle();
        member.check();
        replica.check();
        assertEquals(0, member.store().tree(TreeIds.INDEXES).entryCount());
        assertEquals(0, catalog.byteCount());
    }
}
