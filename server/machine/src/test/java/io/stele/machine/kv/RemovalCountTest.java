package io.stele.machine.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.stele.machine.MachineFixture;
import io.stele.machine.model.Request;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

final class RemovalCountTest {

    @AutoClose
    private final MachineFixture fixture = new MachineFixture();

    @Test
    void shouldCountKeysInRangesAndOnLeases() {
        fixture.ask(new Request.LeaseGrant(7, 1000));
        fixture.ask(new Request.LeaseGrant(8, 1000));
        for (int i = 0; i < 10; i++) {
            fixture.ask(Request.put("k" + i, "v", i < 4 ? 7 : 0));
        }
        fixture.ask(Request.put("other", "v", 8));
        assertEquals(1, fixture.removalCount(Request.delete("k1")));
        assertEquals(10, fixture.removalCount(Request.deleteRange("k", "l")));
        assertEquals(11, fixture.removalCount(Request.deleteRange("\0", "\0")));
        assertEquals(0, fixture.removalCount(Request.deleteRange("x", "a")));
        assertEquals(4, fixture.removalCount(new Request.LeaseRevoke(7)));
        assertEquals(0, fixture.removalCount(new Request.LeaseRevoke(9)));
        assertEquals(0, fixture.removalCount(new Request.Compact(3)));
        Request deletions =
                new Request.Txn(List.of(), List.of(Request.delete("a")), List.of(Request.deleteRange("k", "l")));
        assertEquals(11, fixture.removalCount(deletions));
    }

    @Test
    void shouldCountTheKeysThatATransactionReads() {
        for (int i = 0; i < 10; i++) {
            fixture.ask(Request.put("k" + i, "v", 0));
        }
        Request.Compare all = new Request.Compare("k", "l", 0, 0, 1, "");
        Request.Compare one = new Request.Compare("k", "", 0, 0, 1, "");
        Request.Range some = new Request.Range("k", "l", 0, 3, 0, 0, 0, 0, 0, 0, false, false, false);
        assertEquals(1, fixture.removalCount(new Request.OpenSession(1)), "a client opens a session before it deletes");
        Request.Txn inner = new Request.Txn(List.of(all), List.of(some), List.of(Request.sorted("k", "l", 3, 1, 1)));
        assertEquals(23, fixture.txnSteps(inner));
        assertEquals(33, fixture.txnSteps(new Request.Txn(List.of(all, one), List.of(inner), List.of())));
        Request.Range count = new Request.Range("k", "l", 0, 0, 0, 0, 0, 0, 0, 0, false, true, false);
        assertEquals(0, fixture.txnSteps(Request.txn(count)));
        long before = fixture.machine().revision();
        fixture.ask(Request.delete("k1"));
        Request.Range old = new Request.Range("k", "l", before, 3, 0, 0, 0, 0, 0, 0, false, false, false);
        assertEquals(10, fixture.txnSteps(Request.txn(old)));
        Request.Compare values = new Request.Compare("k", "l", 3, 0, 0, "v");
        assertEquals(9 * 16, fixture.txnSteps(new Request.Txn(List.of(values), List.of(), List.of())));
    }

    @Test
    void shouldRecognizeRequestsThatAddData() {
        assertEquals(-1, fixture.removalCount(Request.put("a", "v")));
        assertEquals(-1, fixture.removalCount(new Request.LeaseGrant(7, 1000)));
        Request.Txn inner = new Request.Txn(List.of(), List.of(), List.of(Request.put("a", "v")));
        assertEquals(-1, fixture.removalCount(Request.txn(Request.delete("a"), inner)));
    }
}
