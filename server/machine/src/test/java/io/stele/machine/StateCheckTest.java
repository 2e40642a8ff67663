package io.stele.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.stele.index.KeyIndex;
import io.stele.machine.model.Reply;
import io.stele.machine.model.Request;
import io.stele.machine.record.MachineMetadata;
import io.stele.machine.record.TreeIds;
import io.stele.storage.page.BTree;
import io.stele.storage.page.cursor.Cursor;
import io.stele.storage.page.layout.Slice;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

/** The state check finds each planted inconsistency. */
class StateCheckTest {
    @Test
    void shouldFindAnEntryMissingFromAnyTree() {
        for (int tree :
                new int[] {TreeIds.KEYS, TreeIds.REVISIONS, TreeIds.TOMBSTONES, TreeIds.LEASES, TreeIds.SESSIONS}) {
            try (MachineFixture fixture = loaded()) {
                removeFirst(fixture.store().tree(tree));
                assertFalse(StateCheck.run(fixture.machine()).isEmpty(), "tree " + tree);
            }
        }
    }

    @Test
    void shouldFindAStaleEntryInTheIndex() {
        assertFindsStaleEntry("a", Request.put("a", "other"));
        assertFindsStaleEntry("a", new Request.DeleteRange("a", "", false));
        assertFindsStaleEntry("zz", Request.put("zz", "new"));
    }

    private static void assertFindsStaleEntry(String name, Request change) {
        try (MachineFixture fixture = loaded()) {
            KeyIndex index = fixture.machine().space().index();
            UnsafeBuffer key = new UnsafeBuffer(name.getBytes(StandardCharsets.US_ASCII));
            UnsafeBuffer old = new UnsafeBuffer(new byte[KeyIndex.ENTRY_LENGTH_MAX]);
            fixture.get(name);
            int length = index.newReader().get(key, 0, key.capacity(), old);
            fixture.ask(change);
            fixture.check();
            index.offer(key, 0, key.capacity(), () -> new UnsafeBuffer(old, 0, length));
            assertFalse(StateCheck.run(fixture.machine()).isEmpty(), change.toString());
        }
    }

    @Test
    void shouldFindOneChangedBitOfAKeysRecordOrAValue() {
        for (int tree : new int[] {TreeIds.KEYS, TreeIds.REVISIONS}) {
            try (MachineFixture fixture = loaded()) {
                changeLastByte(fixture.store().tree(tree));
                assertFalse(StateCheck.run(fixture.machine()).isEmpty(), "tree " + tree);
            }
        }
    }

    @Test
    void shouldFindADigestOfAnotherState() {
        try (MachineFixture fixture = loaded()) {
            MachineMetadata metadata = new MachineMetadata(fixture.store().userMetadata());
            metadata.digest(metadata.digestLow() + 1, metadata.digestHigh());
            assertEquals(List.of("digest differs from that of the data"), StateCheck.run(fixture.machine()));
        }
    }

    private static MachineFixture loaded() {
        MachineFixture fixture = new MachineFixture();
        fixture.settle();
        fixture.ask(new Request.LeaseGrant(5, 60));
        for (String key : List.of("a", "b", "c")) {
            fixture.ask(Request.put(key, "1", 5));
        }
        fixture.ask(Request.put("b", "2", 5));
        fixture.ask(Request.delete("c"));
        long session = ((Reply.OpenSession) fixture.ask(new Request.OpenSession(1))).id();
        fixture.ask(new Request.Once(session, 1, Request.delete("d")));
        fixture.check();
        return fixture;
    }

    private static void removeFirst(BTree tree) {
        Cursor cursor = tree.cursor();
        cursor.first();
        UnsafeBuffer key = new UnsafeBuffer(cursor.key().toByteArray());
        tree.remove(key, 0, key.capacity());
    }

    private static void changeLastByte(BTree tree) {
        Cursor cursor = tree.cursor();
        cursor.first();
        boolean counted = cursor.counted();
        UnsafeBuffer key = new UnsafeBuffer(cursor.key().toByteArray());
        Slice slice = cursor.value();
        UnsafeBuffer value = new UnsafeBuffer(slice.toByteArray());
        int last = value.capacity() - 1;
        value.putByte(last, (byte) (value.getByte(last) ^ 1));
        tree.put(key, 0, key.capacity(), value, 0, value.capacity(), counted);
    }
}
