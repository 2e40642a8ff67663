package io.stele.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.machine.model.Reply;
import io.stele.machine.model.Request;
import io.stele.machine.record.LeaseRecord;
import io.stele.machine.record.MachineLimits;
import io.stele.machine.record.RevisionView;
import io.stele.protocol.ApiError;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Granting, attaching and revoking leases in the state machine, which has no clock. */
class LeaseTest {

    @AutoClose("checkAndClose")
    private final MachineFixture fixture = new MachineFixture();

    @Test
    void shouldChooseAPositiveUnusedLeaseId() {
        Reply.LeaseGrant first = (Reply.LeaseGrant) fixture.ask(new Request.LeaseGrant(0, 60));
        Reply.LeaseGrant second = (Reply.LeaseGrant) fixture.ask(new Request.LeaseGrant(0, 60));
        assertTrue(first.id() > 0 && second.id() > 0 && first.id() != second.id());
        assertEquals(1, first.revision(), "a grant takes no revision");
        assertEquals(2, fixture.machine().leases().count());
    }

    @Test
    void shouldRefuseAnIdInUseAndATimeToLiveBeyondTheLimit() {
        fixture.ask(new Request.LeaseGrant(5, 60));
        assertEquals(new Reply.Refusal(9, ApiError.LEASE_EXISTS.text(), 1), fixture.ask(new Request.LeaseGrant(5, 60)));
        Request tooLong = new Request.LeaseGrant(6, 9_000_000_001L);
        assertEquals(new Reply.Refusal(11, ApiError.LEASE_TTL_TOO_LARGE.text(), 1), fixture.ask(tooLong));
        assertEquals(new Reply.Refusal(11, ApiError.LEASE_TTL_TOO_LARGE.text(), 1), fixture.apply(tooLong));
    }

    /** A leader keeps all leases in memory, so without a limit no member might be able to lead. */
    @Test
    void shouldLimitTheNumberOfLeases() {
        try (MachineFixture small = new MachineFixture(new MachineLimits().leasesMax(2))) {
            small.ask(new Request.LeaseGrant(5, 60));
            small.ask(new Request.LeaseGrant(6, 60));
            Reply.Refusal refused = (Reply.Refusal) small.ask(new Request.LeaseGrant(7, 60));
            assertEquals(ApiError.TOO_MANY_REQUESTS.text(), refused.text());
            small.ask(new Request.LeaseRevoke(5));
            small.ask(new Request.LeaseGrant(7, 60));
            assertEquals(2, small.machine().leases().count());
        }
    }

    @Test
    void shouldRaiseATimeToLiveThatIsTooShort() {
        assertEquals(new Reply.LeaseGrant(1, 5, 2), fixture.ask(new Request.LeaseGrant(5, 1)));
        assertEquals(new Reply.LeaseGrant(1, 6, 2), fixture.ask(new Request.LeaseGrant(6, -3)));
        assertEquals(new Reply.LeaseGrant(1, 7, 60), fixture.ask(new Request.LeaseGrant(7, 60)));
        List<String> seen = new ArrayList<>();
        fixture.machine()
                .leases()
                .forEach(lease -> seen.add(lease.leaseId() + ":" + lease.ttl() + "@" + lease.grantedIndex()));
        assertEquals(List.of("5:2@1", "6:2@2", "7:60@3"), seen);
    }

    @Test
    void shouldDeleteAllKeysOfARevokedLeaseInOneRevisionInOrder() {
        fixture.ask(new Request.LeaseGrant(5, 60));
        for (int i = 999; i >= 0; i--) {
            fixture.ask(Request.put("k" + i, "v", 5));
        }
        fixture.ask(Request.put("other", "v"));
        assertEquals(new Reply.LeaseRevoke(1003), fixture.ask(new Request.LeaseRevoke(5)));
        assertNull(fixture.get("k0"));
        assertEquals("v", fixture.get("other").value());
        assertEquals(-1, fixture.machine().leases().ttl(5));
        RevisionView first = fixture.machine().space().content(1003, 0, new RevisionView());
        assertTrue(first.isTombstone());
        assertEquals(2, first.keyLength(), "k0");
        assertTrue(
                fixture.machine().space().content(1003, 999, new RevisionView()).isTombstone());
        assertEquals(
                new Reply.Refusal(5, ApiError.LEASE_NOT_FOUND.text(), 1003), fixture.ask(new Request.LeaseRevoke(5)));
    }

    @Test
    void shouldMoveAKeyBetweenLeases() {
        fixture.ask(new Request.LeaseGrant(5, 60));
        fixture.ask(new Request.LeaseGrant(6, 60));
        fixture.ask(Request.put("a", "1", 5));
        fixture.ask(Request.put("a", "2", 6));
        fixture.ask(new Request.LeaseRevoke(5));
        assertEquals("2", fixture.get("a").value());
        fixture.ask(new Request.LeaseRevoke(6));
        assertNull(fixture.get("a"));
    }

    @Test
    void shouldExpireALeaseOnlyInTheTermOfTheProposingLeader() {
        fixture.ask(new Request.LeaseGrant(5, 60));
        fixture.ask(Request.put("a", "1", 5));
        fixture.applyUnheard(new Request.LeaseExpire(MachineFixture.TERM - 1, 5, 1));
        assertEquals("1", fixture.get("a").value());
        fixture.applyUnheard(new Request.LeaseExpire(MachineFixture.TERM, 5, 1));
        assertNull(fixture.get("a"));
        assertEquals(0, fixture.machine().leases().count());
    }

    @Test
    void shouldNotExpireALeaseThatWasGrantedAgainOrRenewed() {
        fixture.ask(new Request.LeaseGrant(5, 60));
        fixture.ask(new Request.LeaseRevoke(5));
        fixture.ask(new Request.LeaseGrant(5, 60));
        fixture.applyUnheard(new Request.LeaseExpire(MachineFixture.TERM, 5, 1));
        assertEquals(60, fixture.machine().leases().ttl(5));
        fixture.applyUnheard(new Request.LeaseCheckpoint(MachineFixture.TERM, 5, 3, 0));
        fixture.applyUnheard(new Request.LeaseExpire(MachineFixture.TERM, 5, 3));
        assertEquals(60, fixture.machine().leases().ttl(5));
        fixture.applyUnheard(new Request.LeaseExpire(MachineFixture.TERM, 5, 5));
        assertEquals(-1, fixture.machine().leases().ttl(5));
    }

    @Test
    void shouldCheckpointTheRemainingTtl() {
        LeaseRecord seen = new LeaseRecord();
        fixture.ask(new Request.LeaseGrant(5, 600));
        fixture.applyUnheard(new Request.LeaseCheckpoint(MachineFixture.TERM, 5, 1, 200));
        fixture.check();
        fixture.checkpointAndRestart();
        assertTrue(fixture.machine().leases().find(5, seen));
        assertEquals("600 200 1 2", text(seen));
        fixture.applyUnheard(new Request.LeaseCheckpoint(MachineFixture.TERM, 5, 1, 0));
        fixture.applyUnheard(new Request.LeaseCheckpoint(MachineFixture.TERM, 5, 2, 100)); // another lease
        fixture.applyUnheard(new Request.LeaseCheckpoint(MachineFixture.TERM, 6, 1, 100)); // none
        fixture.applyUnheard(new Request.LeaseCheckpoint(MachineFixture.TERM + 1, 5, 1, 100));
        assertTrue(fixture.machine().leases().find(5, seen));
        assertEquals("600 600 1 3", text(seen));
        fixture.ask(new Request.LeaseRevoke(5));
    }

    private static String text(LeaseRecord lease) {
        return lease.ttl() + " " + lease.remaining() + " " + lease.grantedIndex() + " " + lease.epoch();
    }

    @Test
    void shouldKeepLeasesOverARestart() {
        fixture.ask(new Request.LeaseGrant(5, 60));
        fixture.ask(Request.put("a", "1", 5));
        fixture.checkpointAndRestart();
        assertEquals(60, fixture.machine().leases().ttl(5));
        fixture.ask(new Request.LeaseRevoke(5));
        assertNull(fixture.get("a"));
    }
}
