package io.stele.machine.range;

import io.stele.machine.kv.FoundVersions;
import io.stele.machine.kv.KeySpace;
import io.stele.machine.kv.ReplyEncoder;
import io.stele.machine.record.KeyRecord;
import io.stele.machine.record.MachineLimits;
import io.stele.machine.record.RevisionView;
import io.stele.protocol.MessageSequence;
import io.stele.protocol.ReplyLengths;
import io.stele.protocol.codec.KeyValueDecoder;
import io.stele.storage.page.ExtentPlace;
import org.agrona.DirectBuffer;

/**
 * Writes the pairs of one range. Of a value in an extent it finds only the place, if the reply
 * {@linkplain ReplyEncoder#allowLoan allows} that. What it measures, it keeps in {@link #found}.
 */
final class RangePairs {
    final FoundVersions found;

    private final KeySpace space;
    private final RevisionView version = new RevisionView();
    private final ExtentPlace place = new ExtentPlace();
    private final MachineLimits limits;
    private long extentBytes;

    RangePairs(KeySpace space, MachineLimits limits) {
        this.limits = limits;
        this.space = space;
        found = new FoundVersions(space.foundPool(), limits.foundVersionsLength());
    }

    /** Writes or measures a pair. Only the frames of a range {@code mayLend}. */
    void write(long main, int sub, ReplyEncoder reply, boolean mayLend) {
        if (reply.measured() != null) {
            measure(main, sub, reply);
        } else if (mayLend) {
            lookUpAndWrite(main, sub, reply);
        } else {
            space.writePair(main, sub, reply);
        }
    }

    /** Likewise without the value. */
    void writeKey(DirectBuffer key, int offset, int length, KeyRecord row, ReplyEncoder reply) {
        int at = reply.length();
        reply.encodeKeyOnly(key, offset, length, row.createRevision, row.modRevision, row.version, row.lease);
        if (reply.measured() != null) {
            reply.measured().addPair(length, 0, row.createRevision, row.modRevision, row.version, row.lease);
            found.addEncoded(reply.buffer(), at, reply.length() - at);
            reply.cancel(at);
        }
    }

    /** Measures and keeps the pairs of a range's frame, unless it has values that are lent or may be cut. */
    boolean tryKeep(ReplyEncoder frame, ReplyLengths lengths) {
        if (frame.loan() != null || !frame.longValues().isEmpty()) {
            return false;
        }
        MessageSequence messages = new MessageSequence().first(frame.buffer(), 0, frame.length());
        KeyValueDecoder pair = new KeyValueDecoder();
        while (messages.next()) {
            int keyLength = messages.decode(pair).skipKey();
            lengths.addPair(
                    keyLength,
                    pair.skipValue(),
                    pair.createRevision(),
                    pair.modRevision(),
                    pair.version(),
                    pair.lease());
            found.addEncoded(frame.buffer(), messages.messageOffset(), messages.messageLength());
        }
        return true;
    }

    /** Writes the first pair of {@link #found}. */
    void writeFound(ReplyEncoder reply, boolean mayLend) {
        long main = found.main();
        int sub = found.sub();
        boolean hasPlace = found.take(version.slice, place);
        if (main == FoundVersions.ENCODED) {
            reply.append(version.buffer(), version.slice.offset(), version.slice.length());
            return;
        }
        version.wrap();
        if (!hasPlace) {
            reply.keyValue(version, main, sub);
        } else if (!mayLend || !space.extents().isCurrent(place) || !lend(main, sub, reply)) {
            write(main, sub, reply, mayLend);
        }
    }

    /** Must precede the release of the range's revision, which keeps the extents. */
    void clear() {
        found.clear();
        extentBytes = 0;
    }

    private void measure(long main, int sub, ReplyEncoder reply) {
        found.add(main, sub, version.slice, lookUp(main, sub) ? place : null);
        int length = space.revisions.foundValueLength() - (version.valueOffset() - version.slice.offset());
        reply.measured()
                .addPair(
                        version.keyLength(),
                        length,
                        version.createRevision(),
                        main,
                        version.version(),
                        version.lease());
    }

    private void lookUpAndWrite(long main, int sub, ReplyEncoder reply) {
        if (lookUp(main, sub)) {
            if (lend(main, sub, reply)) {
                return;
            }
            space.revisions.foundValue(version.slice);
            version.wrap();
        }
        reply.keyValue(version, main, sub);
    }

    /** Returns true if it has found the version's header, key and place, and false if it has read the whole version. */
    private boolean lookUp(long main, int sub) {
        space.header(main, sub, version);
        return version.valueLength() == 0 && space.revisions.foundPlace(place);
    }

    private boolean lend(long main, int sub, ReplyEncoder reply) {
        extentBytes += place.length();
        return extentBytes > limits.copiedValuesLength() && reply.tryLend(space.extents(), place, version, main, sub);
    }
}
