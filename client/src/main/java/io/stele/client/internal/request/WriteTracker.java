package io.stele.client.internal.request;

import io.stele.client.Bytes;
import io.stele.client.internal.OwnWrites;
import io.stele.client.internal.value.Values;
import io.stele.protocol.view.BytesView;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.LongPredicate;

/** Records the revisions of a client's writes to one prefix. */
public final class WriteTracker implements OwnWrites {
    /** Keys share this many revisions by their hash, which bounds the memory. */
    private static final int STRIPE_COUNT = 256;

    private final ClientCore owner;
    private final WriteTrackers trackers;
    private final byte[] prefix;
    private final int namespaceLength;
    private final LongPredicate mayHaveLease;
    private final AtomicLongArray ofKeys = new AtomicLongArray(STRIPE_COUNT);
    private final AtomicLong ofRanges = new AtomicLong();
    private final AtomicLong highest = new AtomicLong();

    private WriteTracker(ClientCore owner, Bytes namespace, Bytes relative, LongPredicate mayHaveLease) {
        this.mayHaveLease = mayHaveLease;
        this.owner = owner;
        trackers = owner.writeTrackers;
        prefix = namespace.plus(relative).toArray();
        namespaceLength = namespace.length();
    }

    public static WriteTracker open(ClientCore client, Bytes namespace, Bytes prefix, LongPredicate mayHaveLease) {
        WriteTracker tracker = new WriteTracker(client, namespace, prefix, Objects.requireNonNull(mayHaveLease));
        tracker.trackers.add(tracker);
        return tracker;
    }

    @Override
    public long revision() {
        return highest.get();
    }

    @Override
    public long revision(Object key) {
        int hash = 0;
        for (byte next : Values.array((Bytes) key)) {
            hash = 31 * hash + next;
        }
        return Math.max(ofRanges.get(), ofKeys.get(Math.floorMod(hash, STRIPE_COUNT)));
    }

    @Override
    public boolean mayWait() {
        return !trackers.inNetworkThread();
    }

    @Override
    public void await(CompletableFuture<?> caughtUp, Duration timeout) {
        CompletableFuture<Void> over = owner.newCompoundFuture();
        var unused = caughtUp.whenComplete((done, failure) -> over.complete(null));
        owner.scheduler().unlessDone(over, timeout.toNanos(), () -> over.complete(null));
        owner.scheduler().awaitUninterruptibly(over);
    }

    @Override
    public void close() {
        trackers.remove(this);
    }

    void onKey(BytesView key, long revision) {
        if (compareToPrefix(key) == 0) {
            int hash = 0;
            for (int i = namespaceLength; i < key.length(); i++) {
                hash = 31 * hash + key.buffer().getByte(key.offset() + i);
            }
            ofKeys.accumulateAndGet(Math.floorMod(hash, STRIPE_COUNT), revision, Math::max);
            highest.accumulateAndGet(revision, Math::max);
        }
    }

    void onRange(BytesView key, BytesView end, long revision) {
        boolean isOpen = end.length() == 1 && end.buffer().getByte(end.offset()) == 0;
        if (end.isEmpty()) {
            onKey(key, revision);
        } else if (compareToPrefix(key) <= 0 && (isOpen || compareToPrefix(end) >= 0)) {
            onAnyKey(revision);
        }
    }

    void onRevoked(long leaseId, long revision) {
        if (mayHaveLease.test(leaseId)) {
            onAnyKey(revision);
        }
    }

    private void onAnyKey(long revision) {
        ofRanges.accumulateAndGet(revision, Math::max);
        highest.accumulateAndGet(revision, Math::max);
    }

    /** Whether the key is below, among or above the keys with the prefix. */
    private int compareToPrefix(BytesView key) {
        for (int i = 0; i < prefix.length; i++) {
            int order =
                    i == key.length() ? -1 : Byte.compareUnsigned(key.buffer().getByte(key.offset() + i), prefix[i]);
            if (order != 0) {
                return order;
            }
        }
        return 0;
    }
}
