package io.stele.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.machine.kv.ChangeListener;
import io.stele.machine.model.Request;
import io.stele.machine.record.RevisionView;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The history that a compaction keeps for watches that start at the compact revision. */
class CompactorTest {
    /**
     * etcd allows this in sibling transactions: the later one's deletions are not checked against the earlier one's
     * puts.
     */
    @Test
    void shouldKeepEveryChangeOfTheCompactRevisionUntilTheNextCompaction() {
        try (MachineFixture fixture = new MachineFixture()) {
            fixture.ask(Request.put("k", "1"));
            fixture.ask(twiceInOneRevision());
            fixture.ask(new Request.Compact(3));
            fixture.settle();
            assertEquals(List.of("3/0 put k", "3/1 delete k"), changesFrom(fixture, 3));

            fixture.ask(Request.put("k", "3"));
            fixture.ask(new Request.Compact(4));
            fixture.settle();
            assertEquals(List.of("4/0 put k"), changesFrom(fixture, 4));
            assertEquals(1, fixture.machine().space().revisions.entryCount());
        }
    }

    @Test
    void shouldSweepLongValuesInShortSteps() {
        try (MachineFixture fixture = new MachineFixture()) {
            for (int i = 0; i < 8; i++) {
                fixture.ask(Request.put("k", "v".repeat(1 << 20)));
            }
            fixture.settle();
            fixture.ask(new Request.Compact(9));
            fixture.machine().sweep().doBackgroundWork(1000);
            assertTrue(fixture.machine().space().revisions.entryCount() >= 5);
            fixture.settle();
            assertEquals(1, fixture.machine().space().revisions.entryCount());
        }
    }

    private static Request twiceInOneRevision() {
        Request.Txn put = Request.txn(Request.put("k", "2"));
        Request.Txn delete = Request.txn(Request.delete("k"));
        return Request.txn(put, delete);
    }

    private static List<String> changesFrom(MachineFixture fixture, long revision) {
        List<String> changes = new ArrayList<>();
        fixture.machine().reads().history().read(revision, 0, 100, new ChangeListener() {
            @Override
            public boolean onChange(long main, int sub, RevisionView change) {
                byte[] key = new byte[change.keyLength()];
                change.buffer().getBytes(change.keyOffset(), key);
                changes.add(main + "/" + sub + (change.isTombstone() ? " delete " : " put ")
                        + new String(key, StandardCharsets.UTF_8));
                return true;
            }

            @Override
            public void onRevision(long main) {
                // only the changes are of interest
            }
        });
        return changes;
    }
}
