package io.stele.machine.kv;

import io.stele.machine.record.MachineLimits;
import io.stele.machine.record.RevisionView;
import io.stele.storage.page.ExtentPlace;

/**
 * Writes the pairs of one range. Of a value in an extent it finds only the place, if the reply
 * {@linkplain ReplyEncoder#allowLoan allows} that. A range that is measured first looks each version up only once.
 */
final class RangePairs {
    private final KeySpace space;
    private final RevisionView version = new RevisionView();
    private final ExtentPlace place = new ExtentPlace();
    private final FoundVersions found;
    private final MachineLimits limits;
    private long extentBytes;

    RangePairs(KeySpace space, MachineLimits limits) {
        this.limits = limits;
        this.space = space;
        found = new FoundVersions(space.foundBuffers);
    }

    void write(long main, int sub, ReplyEncoder reply) {
        FoundVersions.Found kept = found.take(main, sub, version, place);
        if (kept == FoundVersions.Found.WHOLE) {
            reply.keyValue(version, main, sub);
        } else if (kept == FoundVersions.Found.NOTHING || !space.extents.isCurrent(place) || !lend(main, sub, reply)) {
            lookUpAndWrite(main, sub, reply);
        }
    }

    /** Must precede the release of the range's revision, which keeps the extents. */
    void clear() {
        found.clear();
        extentBytes = 0;
    }

    void measure(long main, int sub, ReplyEncoder reply) {
        found.add(main, sub, version, lookUp(main, sub) ? place : null);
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
        return extentBytes > limits.copiedValuesLength() && reply.tryLend(space.extents, place, version, main, sub);
    }
}
