package io.stele.client.internal.connection;

import io.stele.client.ReplyHandler;
import io.stele.client.internal.connection.Pending.Kind;
import io.stele.client.internal.request.ClientMemory;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.agrona.BitUtil;
import org.jspecify.annotations.Nullable;

/**
 * The slots of the requests that await their replies on one connection.
 *
 * <pre>
 *   correlationId:  | generation | slot |     a late reply to an abandoned request has an old generation and is dropped
 * </pre>
 */
final class PendingRequests {

    private final int inFlightMax;
    private final Pending[] slots;
    private final ArrayDeque<Pending> freeSlots = new ArrayDeque<>();

    /** For the connection's own question, so that a saturated server can still be asked. */
    private final Pending reserved;

    private int createdCount;
    private int requestCount;
    private int probeCount;

    /** Changed only under the lock. */
    private final AtomicInteger writeCount = new AtomicInteger();

    // Used only by the network thread:
    private final List<Pending> usedSlots = new ArrayList<>();
    private int sentCount;

    PendingRequests(int inFlightMax) {
        this.inFlightMax = inFlightMax;
        slots = new Pending[BitUtil.findNextPositivePowerOfTwo(2 * (inFlightMax + ClientMemory.RENEWALS_MAX) + 1)];
        reserved = newSlot();
    }

    // ---- any thread

    /** Returns null if the connection is full. */
    synchronized @Nullable Pending take(boolean isWrite, boolean hasPriority, ReplyHandler handler, long token) {
        if (requestCount >= inFlightMax + (hasPriority ? ClientMemory.RENEWALS_MAX : 0)) {
            return null;
        }
        Pending pending = occupy(freeSlot(), isWrite ? Kind.WRITE : Kind.READ, handler, token);
        requestCount++;
        countWrite(pending, 1);
        return pending;
    }

    /** Probes and requests for a read index have as many slots again, so that they take none from the application. */
    synchronized @Nullable Pending takeForProbe(ReplyHandler handler, long token) {
        if (probeCount >= inFlightMax + ClientMemory.RENEWALS_MAX) {
            return null;
        }
        Pending pending = occupy(freeSlot(), Kind.PROBE, handler, token);
        probeCount++;
        return pending;
    }

    /** Returns null while the previous question is pending. */
    synchronized @Nullable Pending takeReserved(ReplyHandler handler) {
        return reserved.handler == null ? occupy(reserved, Kind.RESERVED, handler, 0) : null;
    }

    synchronized boolean hasRequests() {
        return requestCount > 0;
    }

    boolean hasWrites() {
        return writeCount.get() > 0;
    }

    private void countWrite(Pending pending, int change) {
        if (pending.isWrite()) {
            writeCount.lazySet(writeCount.get() + change);
        }
    }

    private static Pending occupy(Pending pending, Kind kind, ReplyHandler handler, long token) {
        pending.kind = kind;
        pending.handler = handler;
        pending.token = token;
        return pending;
    }

    private Pending freeSlot() {
        return freeSlots.isEmpty() ? newSlot() : freeSlots.pop();
    }

    private Pending newSlot() {
        slots[createdCount] = new Pending(createdCount);
        return slots[createdCount++];
    }

    /** Once the request was sent, only the network thread may call this. */
    synchronized void release(Pending pending) {
        if (pending.isSent) {
            sentCount--;
        }
        pending.handler = null;
        pending.isSent = false;
        pending.probeNumber = 0;
        pending.needsVerdict = false;
        pending.patienceNs = Long.MAX_VALUE;
        pending.correlationId += slots.length;
        if (pending.kind == Kind.RESERVED) {
            return;
        }
        if (pending.isProbe()) {
            probeCount--;
        } else {
            requestCount--;
            countWrite(pending, -1);
        }
        freeSlots.push(pending);
    }

    // ---- network thread

    /** The slot of this ID, which may have a later request by now; null if no request has had it. */
    @Nullable
    Pending slot(long correlationId) {
        return slots[(int) correlationId & (slots.length - 1)];
    }

    void onSent(Pending pending, long nowNs) {
        if (!pending.wasUsed) {
            usedSlots.add(pending);
            pending.wasUsed = true;
        }
        pending.isSent = true;
        pending.sentNs = nowNs;
        sentCount++;
    }

    int sentCount() {
        return sentCount;
    }

    /** The slots that have ever been sent. Free slots are reused first, so this is a small part of a large table. */
    List<Pending> used() {
        return usedSlots;
    }
}
