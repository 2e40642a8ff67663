package io.stele.client.internal.request;

import io.stele.client.SteleException.Reason;
import io.stele.client.internal.request.Request.Trait;
import io.stele.client.internal.settings.ClientSettings;
import java.lang.ref.Reference;
import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Counts all that a client holds for its application, against {@code ClientContext.memoryMax}.
 *
 * <pre>
 *   queued request ──► request in flight, and the expected length of its reply ──► result ──► consumed
 * </pre>
 *
 * <p>What is in flight ends whatever the application does. A result stays until its callback begins or it is polled, so
 * each consumer has an {@link Account}, with two limits that follow the free memory. At its <em>share</em>, half of
 * what is free, its further reads wait. At its <em>limit</em>, three times what is free, an unexpectedly long reply to
 * a read is dropped, and the read is repeated later. The reply to a write is always kept.
 *
 * <p>Each limit is checked before the charge, so a long request or reply neither starves nor needs a limit that fits
 * it. This object's lock guards the accounts, the charges, the {@link CallingThreads} and the {@link CapacityQueue}.
 * Methods that only the queue calls do not take it again, because even that costs an atomic instruction.
 *
 * <p>The limits follow the free memory, because several stalled consumers could fill fixed ones. A consumer is not a
 * calling thread, because one thread runs the callbacks of all callers: with a limit for each thread, a callback's
 * request could wait for replies that only its own thread can take.
 */
public final class ClientMemory {
    /**
     * Further requests in flight, for lease renewals. Requests chained in callbacks retake each freed slot at once, and
     * would otherwise let a lease expire.
     */
    public static final int RENEWALS_MAX = 64;

    /** More results would delay the callbacks behind them for too long. */
    private static final int RESULTS_MAX = 16 * 1024;

    /** What each result is charged, for its objects and the first half of that in bytes. */
    private static final int RESULT_BYTES = 1024;

    /** The expected length of a reply with pairs, until one has arrived. */
    private static final int FIRST_REPLY_LENGTH = 1024 * 1024;

    /** What the client holds for one consumer. */
    public final class Account {
        private final boolean countsShortResults;

        /** Changed only under the lock. */
        private final AtomicInteger resultCount = new AtomicInteger();

        private long replyBytes;

        private Account(boolean countsShortResults) {
            this.countsShortResults = countsShortResults;
        }

        boolean hasResults() {
            return resultCount.get() > 0;
        }

        /** Whether further reads have to wait until the consumer has taken results. */
        public boolean isFull() {
            if (!hasResults()) {
                return false;
            }
            synchronized (ClientMemory.this) {
                return hasResults()
                        && bytes() > 0
                        && (isBacklogged(0) || replyBytes >= inFlightBytesMax || bytes() >= free() / 2);
            }
        }

        /** Whether the consumer would be too many results behind, with so many more. */
        boolean isBacklogged(int comingCount) {
            return countsShortResults && resultCount.get() + comingCount >= RESULTS_MAX;
        }

        public boolean isWithinShare() {
            synchronized (ClientMemory.this) {
                return bytes() < free() / 2;
            }
        }

        public boolean isWithinLimit() {
            synchronized (ClientMemory.this) {
                return !isAtLimit();
            }
        }

        /** Call under the lock. */
        boolean isAtLimit() {
            return bytes() != 0 && bytes() >= limit(free());
        }

        /** Negative numbers free results and bytes. */
        public void charge(int results, long bytes) {
            synchronized (ClientMemory.this) {
                add(results, bytes);
            }
        }

        private void add(int results, long bytes) {
            resultBytes -= bytes();
            resultCount.lazySet(resultCount.get() + results);
            replyBytes += bytes;
            resultBytes += bytes();
        }

        /** The application has taken a result of this {@link Charge#replyBytes}. */
        public void consume(long bytes) {
            charge(-1, -bytes);
            onConsumed.run();
        }

        private long bytes() {
            return (countsShortResults ? (long) resultCount.get() * RESULT_BYTES : 0) + replyBytes;
        }
    }

    /** What one request is charged. */
    public static final class Charge {
        /** Null for one of the client's own requests. */
        private @Nullable Account account;

        private boolean isInFlight;
        private long expectedBytes;
        private long receivedBytes;
        private long replyBytes;

        /** Whether the rest of the reply is only measured. */
        private boolean isDropped;

        /** The length of the reply that was dropped last; 0 if none was. */
        private long droppedBytes;

        /** Starts over, for a request of this account or of none. */
        void reset(@Nullable Account payer) {
            account = payer;
            droppedBytes = 0;
            receivedBytes = 0;
            replyBytes = 0;
        }

        @Nullable
        Account account() {
            return account;
        }

        public long replyBytes() {
            return replyBytes;
        }
    }

    /** The account of all futures. An executor's short results are not counted, because nothing could limit them. */
    public final Account futures;

    private final long memoryMax;
    private final long countMax;
    private final long inFlightBytesMax;
    private final Runnable onConsumed;
    private final Map<Reference<Object>, Account> accountsByOwner = new HashMap<>();
    private final ReferenceQueue<Object> collectedOwners = new ReferenceQueue<>();
    private int inFlightCount;
    private long inFlightBytes;
    private long expectedBytes;
    private long queuedBytes;
    private long resultBytes;

    /** The moving average of the length of replies with pairs; 0 before the first. */
    private long meanReplyLength;

    ClientMemory(ClientSettings settings, Runnable onConsumed) {
        memoryMax = settings.memoryMax;
        countMax = (long) settings.inFlightMax * settings.connectionCount;
        inFlightBytesMax = Math.min(settings.inFlightBytesMax, memoryMax / 2);
        futures = new Account(settings.callbackExecutor == null);
        this.onConsumed = onConsumed;
    }

    /** The account is emptied once its owner, which needs no closing, has been garbage collected. */
    public synchronized Account newAccount(Object owner) {
        reclaim();
        Account account = new Account(true);
        accountsByOwner.put(new WeakReference<>(owner, collectedOwners), account);
        return account;
    }

    synchronized void reclaim() {
        for (Reference<?> owner = collectedOwners.poll(); owner != null; owner = collectedOwners.poll()) {
            Account account = Objects.requireNonNull(accountsByOwner.remove(owner));
            account.add(-account.resultCount.get(), -account.replyBytes);
        }
    }

    /** The limit that a request behind so many others would meet; null if there is none. */
    @Nullable
    Reason shortage(int aheadCount, long aheadBytes) {
        if (inFlightBytes + aheadBytes >= inFlightBytesMax) {
            return Reason.TOO_MANY_BYTES_IN_FLIGHT;
        }
        return (long) inFlightCount + aheadCount >= countMax ? Reason.TOO_MANY_IN_FLIGHT : null;
    }

    String describe(Reason shortage) {
        return switch (shortage) {
            case TOO_MANY_BYTES_IN_FLIGHT -> "too many bytes in flight: inFlightBytesMax is " + inFlightBytesMax;
            case BACKLOG_FULL ->
                "the requests that wait for capacity take too much memory; see awaitCapacity and memoryMax";
            case TOO_MANY_RESULTS -> "too many results wait for their callbacks or to be polled; see memoryMax";
            default -> "too many requests in flight";
        };
    }

    /** Results never take the last quarter of the memory from the queue, because callbacks cannot wait for it. */
    boolean mayQueue() {
        return queuedBytes < Math.max(limit(free()), memoryMax / 4);
    }

    /** A negative number frees bytes. */
    void chargeQueued(long bytes) {
        queuedBytes += bytes;
    }

    /** Counts a request as in flight, if the limits allow it. Together, the expected replies have one share. */
    boolean tryAcquire(Request request) {
        long knownLength = request.charge.droppedBytes;
        boolean expectsPairs = knownLength > 0 || (request.body.returnsPairs() && !request.is(Trait.STREAMED));
        boolean fits = request.is(Trait.PRIORITY)
                ? inFlightCount < countMax + RENEWALS_MAX
                : shortage(0, 0) == null && (!expectsPairs || expectedBytes == 0 || expectedBytes < free() / 2);
        if (fits) {
            long length = knownLength > 0
                    ? knownLength
                    : Math.min(meanReplyLength == 0 ? FIRST_REPLY_LENGTH : meanReplyLength, memoryMax / 8);
            request.charge.isInFlight = true;
            request.charge.expectedBytes = expectsPairs ? Math.max(1, Math.min(length, free() / 2)) : 0;
            inFlightCount++;
            inFlightBytes += request.body.length();
            expectedBytes += request.charge.expectedBytes;
        }
        return fits;
    }

    /**
     * Charges a frame of a reply. Returns false if the read may wait and its account is at its limit without this
     * reply, unless the reply was expected. Expected replies have half of the free memory, so they may be twice as
     * long.
     */
    boolean tryCharge(Request request, int frameLength) {
        Charge charge = request.charge;
        charge.receivedBytes += frameLength;
        if (charge.receivedBytes <= RESULT_BYTES / 2 || charge.account == null) {
            return true;
        }
        synchronized (this) {
            long otherBytes = charge.account.bytes() - charge.replyBytes;
            charge.isDropped |= charge.receivedBytes > 2 * charge.expectedBytes
                    && otherBytes >= Math.max(1, limit(free() + charge.replyBytes + charge.expectedBytes))
                    && request.mayWaitForConsumer();
            // One reply counts up to the limit of a sole account, so that it may be longer than the budget.
            setReplyBytes(charge, charge.isDropped ? 0 : Math.min(charge.receivedBytes, limit(memoryMax / 4)));
            return !charge.isDropped;
        }
    }

    /** The request starts over. */
    synchronized void discardReply(Charge charge) {
        charge.receivedBytes = 0;
        charge.isDropped = false;
        setReplyBytes(charge, 0);
    }

    /** The read's reply was dropped, and it returns to the queue. Its next attempt expects the same length. */
    void withdraw(Request read) {
        endFlight(read);
        read.charge.droppedBytes = read.charge.receivedBytes;
        discardReply(read.charge);
    }

    /** The request has ended. Its result or failure stays charged until {@link Account#consume}. */
    synchronized void release(Request request, boolean hasFailed) {
        Charge charge = request.charge;
        endFlight(request);
        if (hasFailed) {
            setReplyBytes(charge, 0);
        }
        if (charge.account != null) {
            charge.account.add(1, 0);
        }
    }

    private void endFlight(Request request) {
        Charge charge = request.charge;
        if (charge.isInFlight) {
            charge.isInFlight = false;
            inFlightCount--;
            inFlightBytes -= request.body.length();
            expectedBytes -= charge.expectedBytes;
            if (charge.expectedBytes > 0 && charge.receivedBytes > 0) {
                meanReplyLength += (charge.receivedBytes - meanReplyLength) / (meanReplyLength == 0 ? 1 : 8);
            }
        }
    }

    public synchronized int inFlightCount() {
        return inFlightCount;
    }

    public synchronized long inFlightBytes() {
        return inFlightBytes;
    }

    public synchronized long usedBytes() {
        return queuedBytes + inFlightBytes + expectedBytes + resultBytes;
    }

    private static void setReplyBytes(Charge charge, long bytes) {
        if (bytes != charge.replyBytes) {
            Objects.requireNonNull(charge.account).add(0, bytes - charge.replyBytes);
            charge.replyBytes = bytes;
        }
    }

    private long free() {
        return memoryMax - usedBytes();
    }

    private static long limit(long freeBytes) {
        return 3 * freeBytes;
    }
}
