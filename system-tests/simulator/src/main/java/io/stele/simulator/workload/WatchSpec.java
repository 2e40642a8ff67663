package io.stele.simulator.workload;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.stele.protocol.codec.EventFlagsEncoder;
import io.stele.simulator.message.Change;
import io.stele.simulator.message.SimLabels;
import java.util.Arrays;
import java.util.SplittableRandom;

/**
 * The parameters of one watch.
 *
 * @param key the first key; empty for the lowest possible key
 * @param end the exclusive end; empty for a single key, a zero byte for no end
 * @param start the first revision; 0 for the next one
 * @param selector null unless it is a selector watch
 */
@SuppressWarnings("ArrayRecordComponent") // never compared as a whole
public record WatchSpec(
        byte[] key,
        byte[] end,
        long start,
        boolean previous,
        boolean progressNotify,
        boolean noPut,
        boolean noDelete,
        boolean requireLeader,
        String selector) {
    private static final byte[] FIRST_KEY = {0};
    private static final byte[] NO_END = {0};

    /** A watch without filters, progress notifications or a selector. */
    public static WatchSpec of(byte[] key, byte[] end, long start, boolean previous) {
        return new WatchSpec(key, end, start, previous, false, false, false, false, null);
    }

    /** The same options for a selector watch of keys that an index may cover. */
    public WatchSpec withSelector(SplittableRandom random) {
        byte[] first = "k00".getBytes(US_ASCII);
        return new WatchSpec(
                first,
                IndexRequests.rangeEnd(random),
                start,
                previous,
                progressNotify,
                noPut,
                noDelete,
                requireLeader,
                SimLabels.selector(random));
    }

    /** Any watch of the keys that a workload uses, from about any revision. */
    public static WatchSpec draw(SplittableRandom random, int keyCount, long revision, long compactRevision) {
        byte[] key = Workload.key(random.nextInt(keyCount));
        byte[] end = RequestWriter.NO_BYTES;
        switch (random.nextInt(9)) {
            case 0 -> end = NO_END;
            case 1 -> end = Workload.prefixEnd(key);
            case 2 -> end = Workload.key(random.nextInt(keyCount));
            case 3, 4, 5 -> {
                key = random.nextBoolean() ? FIRST_KEY : RequestWriter.NO_BYTES;
                end = NO_END;
            }
            default -> {
                // the one key
            }
        }
        return new WatchSpec(
                key,
                end,
                start(random, revision, compactRevision),
                random.nextInt(3) == 0,
                random.nextBoolean(),
                random.nextInt(8) == 0,
                random.nextInt(8) == 0,
                random.nextInt(4) == 0,
                null);
    }

    private static long start(SplittableRandom random, long revision, long compactRevision) {
        return switch (random.nextInt(8)) {
            case 0, 1 -> 0;
            case 2 -> 1;
            case 3 -> revision - random.nextInt(1 + (int) Math.min(revision, 30));
            case 4 -> compactRevision + random.nextInt(3) - 1;
            case 5 -> compactRevision;
            case 6 -> revision + 1 + random.nextInt(3);
            default -> revision + random.nextInt(40);
        };
    }

    private byte[] firstKey() {
        return key.length == 0 ? FIRST_KEY : key;
    }

    /** The error that creating this watch must give; null if it is valid. */
    public String refusal() {
        if (start < 0) {
            return "etcdserver: mvcc: required revision has been compacted";
        }
        boolean isRange = end.length > 0 && !Arrays.equals(end, NO_END);
        return isRange && Arrays.compareUnsigned(firstKey(), end) >= 0 ? "mvcc: watcher range is empty" : null;
    }

    /** Whether a change is watched, whatever its revision. {@code replaced} is null if the key did not exist. */
    public boolean wants(Change change, Change replaced) {
        boolean isRemoval = !selects(change);
        boolean isRelevant = selector == null || !isRemoval || selects(replaced);
        return matches(change.key()) && isRelevant && (isRemoval ? !noDelete : !noPut);
    }

    /** The event flags {@code entered} and {@code left} that a watched change must have. */
    public byte transition(Change change, Change replaced) {
        byte entered = EventFlagsEncoder.entered((byte) 0, !selects(replaced));
        return selector == null ? 0 : EventFlagsEncoder.left(entered, !selects(change));
    }

    private boolean selects(Change pair) {
        return pair != null && !pair.isDeletion() && (selector == null || SimLabels.matches(selector, pair.value()));
    }

    public boolean matches(byte[] other) {
        if (end.length == 0) {
            return Arrays.equals(firstKey(), other);
        }
        return Arrays.compareUnsigned(firstKey(), other) <= 0
                && (Arrays.equals(end, NO_END) || Arrays.compareUnsigned(other, end) < 0);
    }

    @Override
    public String toString() {
        return Workload.name(firstKey())
                + (end.length == 0 ? "" : " to " + Workload.name(end))
                + (selector == null ? "" : " selecting '" + selector + "'")
                + (previous ? " with previous" : "")
                + (progressNotify ? " with progress" : "")
                + (noPut ? " without puts" : "")
                + (noDelete ? " without deletions" : "")
                + (requireLeader ? " with leader" : "");
    }
}
