package io.stele.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.stele.machine.model.Reply;
import io.stele.machine.model.Request;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Operations on more keys than a page, a batch or a slice holds. */
final class LargeStateTest {

    @AutoClose("checkAndClose")
    private final MachineFixture fixture = new MachineFixture();

    @Test
    void shouldRevokeALeaseWithManyKeysAndLeaveItsNeighbours() {
        for (long lease = 1; lease <= 3; lease++) {
            fixture.ask(new Request.LeaseGrant(lease, 60));
        }
        for (int i = 0; i < 3000; i++) {
            fixture.ask(Request.put("key" + i, "v", 1 + i % 3));
        }
        fixture.checkpoint();
        long revision = fixture.machine().revision();
        assertEquals(new Reply.LeaseRevoke(revision + 1), fixture.ask(new Request.LeaseRevoke(2)));
        Reply.Range left = (Reply.Range) fixture.ask(Request.range("key", "kez"));
        assertEquals(
                2000, left.pairs().stream().filter(pair -> pair.lease() != 2).count());
        assertEquals(2000, left.count());
    }

    @Test
    void shouldIndexOnlyKeysThatAreRead() {
        fixture.ask(Request.put("read", "1"));
        fixture.ask(Request.put("written", "1"));
        assertEquals(0, entryCount());
        fixture.ask(Request.get("read"));
        fixture.ask(Request.get("absent"));
        assertEquals(2, entryCount());
        fixture.ask(Request.put("read", "2"));
        assertEquals(1, entryCount(), "the put has outdated its key's entry");
        assertEquals(
                2,
                ((Reply.Range) fixture.ask(Request.get("read"))).pairs().get(0).version());
        assertEquals(2, entryCount());
        fixture.ask(Request.delete("read"));
        assertEquals(1, entryCount(), "the absent key's entry stays");
    }

    private int entryCount() {
        int[] count = {0};
        fixture.machine().space().index().forEach((key, entry) -> count[0]++);
        return count[0];
    }
}
