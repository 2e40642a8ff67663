package io.stele.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.machine.kv.SlicedRead;
import io.stele.machine.lease.LeaseObserver;
import io.stele.machine.model.Request;
import io.stele.machine.record.LeaseRecord;
import io.stele.machine.record.MachineLimits;
import io.stele.machine.request.RequestType;
import io.stele.protocol.ApiError;
import io.stele.protocol.MessageSequence;
import io.stele.protocol.ReplySplitter;
import io.stele.protocol.codec.ErrorReplyDecoder;
import io.stele.protocol.codec.LeaseItemDecoder;
import io.stele.protocol.codec.LeaseLeasesReplyDecoder;
import io.stele.protocol.codec.LeaseLeasesRequestEncoder;
import io.stele.protocol.codec.MessageHeaderDecoder;
import java.util.ArrayList;
import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class LeaseScanTest {
    private static final int STEPS = 10;

    @AutoClose
    private final MachineFixture fixture =
            new MachineFixture(new MachineLimits().scanRowsPerSlice(STEPS).sortedRowsMax(50));

    private final List<Long> listed = new ArrayList<>();
    private long announcedCount;

    private void grant(long leaseId, long ttl) {
        fixture.ask(new Request.LeaseGrant(leaseId, ttl));
    }

    private SlicedRead begin(int sliceBytes) {
        UnsafeBuffer request = AuthRequests.blank(RequestType.LEASE_LEASES);
        return fixture.startRead(
                AuthRequests.with(request, LeaseLeasesRequestEncoder.correlationIdEncodingOffset(), 7), sliceBytes);
    }

    /** Collects the slice's leases. Returns whether more follow; true for an empty slice. */
    private boolean take() {
        if (fixture.encoder.length() == 0) {
            return true;
        }
        assertEquals(7, ReplySplitter.correlationId(fixture.encoder.buffer(), 0));
        MessageSequence slice = new MessageSequence().wrap(fixture.encoder.buffer(), 0, fixture.encoder.length());
        while (slice.next()) {
            if (slice.templateId() == LeaseLeasesReplyDecoder.TEMPLATE_ID) {
                announcedCount = new LeaseLeasesReplyDecoder()
                        .wrap(slice.buffer(), slice.bodyOffset(), slice.blockLength(), slice.version())
                        .leaseCount();
            } else if (slice.templateId() == LeaseItemDecoder.TEMPLATE_ID) {
                listed.add(new LeaseItemDecoder()
                        .wrap(slice.buffer(), slice.bodyOffset(), slice.blockLength(), slice.version())
                        .leaseId());
            }
        }
        return ReplySplitter.isPartial(fixture.encoder.buffer(), 0);
    }

    @Test
    void shouldListLeasesByExpiryAndThenById() {
        grant(3, 300);
        grant(-4, 150);
        grant(2, 300);
        grant(9, 20);
        assertNull(begin(Integer.MAX_VALUE), "a few are listed at once");
        assertEquals(false, take());
        assertEquals(List.of(9L, -4L, 2L, 3L), listed);
    }

    @Test
    void shouldScanSortAndSendManyLeasesInSlices() {
        List<Long> wanted = new ArrayList<>();
        for (int i = 1; i <= 40; i++) {
            grant(i, 1000 - 10 * i);
            wanted.add(0, (long) i);
        }
        int slices = 1;
        try (SlicedRead scan = begin(100)) {
            assertNotNull(scan);
            take();
            grant(1000, 5); // before or after the scan's position: the list stays complete
            for (boolean more = true; more; slices++) {
                more = fixture.next(scan, 100);
                assertEquals(more, take(), "the last slice is marked as the last");
            }
            assertTrue(scan.isDone());
        }
        assertTrue(slices > 40 / STEPS + 40 / 6, slices + " slices");
        assertEquals(listed.size(), announcedCount);
        listed.remove(1000L);
        assertEquals(wanted, listed);
    }

    /** The lease keeper, which knows the deadlines, is dropped as soon as another member leads. */
    @Test
    void shouldContinueAfterTheLeaseKeeperIsGone() {
        for (int i = 1; i <= 3 * STEPS; i++) {
            grant(i, 100);
        }
        boolean[] isGone = {false};
        fixture.machine().leases().observer(new LeaseObserver() {
            @Override
            public long msLeft(LeaseRecord lease) {
                assertFalse(isGone[0]);
                return 1;
            }
        });
        try (SlicedRead scan = begin(Integer.MAX_VALUE)) {
            isGone[0] = true;
            fixture.machine().leases().observer(LeaseObserver.NONE);
            while (!scan.isDone()) {
                fixture.next(scan, Integer.MAX_VALUE);
                take();
            }
        }
        assertEquals(3 * STEPS, listed.size());
    }

    @Test
    void shouldRefuseToSortBeyondTheBudgetAndReleaseIt() {
        for (int i = 1; i <= 30; i++) {
            grant(i, 100);
        }
        try (SlicedRead first = begin(1)) {
            while (listed.isEmpty()) {
                fixture.next(first, 1);
                take();
            }
            SlicedRead second = begin(1);
            while (second != null && !second.isDone()) {
                fixture.next(second, 1);
            }
            ErrorReplyDecoder error =
                    new ErrorReplyDecoder().wrapAndApplyHeader(fixture.encoder.buffer(), 0, new MessageHeaderDecoder());
            assertEquals(ApiError.TOO_MANY_REQUESTS.text(), error.text());
            second.close();
        }
        try (SlicedRead third = begin(1)) {
            listed.clear();
            while (!third.isDone()) {
                fixture.next(third, Integer.MAX_VALUE);
                take();
            }
        }
        assertEquals(30, listed.size());
    }
}
