package io.stele.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.machine.model.Request;
import io.stele.machine.record.TreeIds;
import io.stele.storage.page.PageStoreContext;
import io.stele.storage.page.cursor.Cursor;
import org.agrona.ExpandableArrayBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Of the two newest versions, the first is in the {@link ExpectedVersions} and the second is not. */
final class ReceivedStateTest {
    private final MachineFixture fixture = new MachineFixture();

    @BeforeEach
    void write() {
        fixture.ask(new Request.LeaseGrant(7, 60));
        fixture.ask(Request.put("a", "1"));
        fixture.ask(Request.txn(Request.put("a", "2", 7), Request.put("b", "3", 7)));
    }

    @AfterEach
    void close() {
        fixture.close();
    }

    @Test
    void shouldAcceptAnIntactState() {
        assertNull(receive(-1, 0));
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({"create revision, 0", "version, 18", "lease, 22", "key, -2", "value, -1"})
    void shouldRejectANewestVersionThatDiffersFromItsKey(String field, int offset) {
        assertEquals("of 2 keys only 1 have a value that matches its hash", receive(1, offset), field);
        assertEquals("of 2 keys only 1 have a value that matches its hash", receive(2, offset), field);
    }

    @Test
    void shouldForgetARevisionThatAnotherDisplaces() {
        ExpectedVersions expected = new ExpectedVersions();
        expected.add(5, 0, 1);
        expected.add(5 + ExpectedVersions.SLOTS, 0, 2);

        assertFalse(expected.contains(5, 0));
        assertTrue(expected.contains(5 + ExpectedVersions.SLOTS, 0));
        assertEquals(2, expected.hashAt(5 + ExpectedVersions.SLOTS));
    }

    /** Flips a bit of one version. A negative offset counts from its end. */
    private String receive(int damagedVersion, int offset) {
        ReceivedState state = new ReceivedState(fixture.store());
        ExpandableArrayBuffer entry = new ExpandableArrayBuffer();
        for (int treeId = 0; treeId < PageStoreContext.TREE_COUNT; treeId++) {
            Cursor cursor = fixture.store().tree(treeId).cursor();
            int number = 0;
            for (boolean on = cursor.first(); on; on = cursor.next(), number++) {
                byte[] key = cursor.key().toByteArray();
                byte[] value = cursor.value().toByteArray();
                if (treeId == TreeIds.REVISIONS && number == damagedVersion) {
                    value[Math.floorMod(offset, value.length)] ^= 8;
                }
                entry.putBytes(0, key);
                entry.putBytes(key.length, value);
                state.onEntry(treeId, entry, 0, key.length, key.length, value.length);
            }
        }
        return state.problem(fixture.machine().appliedIndex(), fixture.machine().appliedTerm());
    }
}
