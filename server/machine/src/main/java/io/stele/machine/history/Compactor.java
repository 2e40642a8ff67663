package io.stele.machine.history;

import io.stele.machine.kv.CompactedVersions;
import io.stele.machine.kv.KeySpace;
import io.stele.machine.kv.Prefetcher;
import io.stele.machine.kv.RecentCompactions;
import io.stele.machine.kv.VersionSummary;
import io.stele.machine.record.KeyBatch;
import io.stele.machine.record.MachineMetadata;
import io.stele.machine.record.RevisionDescriptor;
import io.stele.machine.record.RevisionView;
import io.stele.protocol.ApiError;
import io.stele.storage.page.PageStore;
import io.stele.storage.page.cursor.Cursor;
import io.stele.storage.page.io.Fetch;
import io.stele.storage.page.layout.Slice;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Compacts history. {@link #compact} takes effect for readers at once; a background sweep removes the versions.
 *
 * <p>The sweep works in <em>stretches</em> of revisions. It first walks a stretch in sequence, and collects the
 * versions that have ended: the predecessor of each version, and each tombstone. {@link VersionRemoval} then removes
 * those leaf by leaf. The longer a stretch is, the more leaves it frees without a copy.
 *
 * <p>Everything exactly at the target stays, even if superseded within that revision, because a watch may start there;
 * the walk to the next target therefore starts there again. The metadata holds the position at which the stretch
 * began, so the sweep resumes there after a restart; repeating a part is harmless.
 *
 * <p>From feature level 3 on, a compacted version may stay among the {@link CompactedVersions} for a while. A purge
 * removes all of those after the sweep, in order, so that each leaf is copied once.
 */
public final class Compactor {
    /** How soon the space of compacted versions is needed. */
    public enum Urgency {
        /** More compactions are expected, and a short stretch waits for them. */
        DEFERRED,
        /** A stretch ends when it has reached the target. */
        PROMPT,
        /** The disk is full: no compacted version is left for later, and each removal needs free space. */
        SPACE_SHORT
    }

    /** Removals that one version may cause: of itself, its listing, its entry as a tombstone, and its index marker. */
    public static final int REMOVALS_PER_VERSION = 4;

    /** A step verifies and hashes the values that have no summary, and ends early after this many bytes of them. */
    static final long STEP_BYTES_MAX = 2 * 1024 * 1024;

    /** A stretch waits for further compactions only while it takes less than a third of the store. */
    private static final int DEFERRED_SHARE = 3;

    /** The most versions that one step walks over. */
    private static final int BATCH_MAX = 256;

    private enum Phase {
        /** No stretch has begun. */
        RESTING,
        WALKING,
        REMOVING
    }

    private final PageStore store;
    private final KeySpace space;
    private final MachineMetadata metadata;
    private final Cursor revisionCursor;
    private final RevisionView content = new RevisionView();
    private final RecentCompactions recent = new RecentCompactions();
    private final EndedVersions ended = new EndedVersions();
    private final VersionRemoval removal;
    private final KeyBatch batch = new KeyBatch();
    private final long[] batchMain = new long[BATCH_MAX];
    private final UnsafeBuffer revisionKey = KeySpace.scratch(RevisionDescriptor.KEY_LENGTH);

    private Phase phase = Phase.RESTING;
    /** The next version that the stretch walks to. */
    private long walkMain;

    private int walkSub;
    private long stretchBytes;
    private long stretchCount;

    public Compactor(PageStore store, KeySpace space, MachineMetadata metadata) {
        this.store = store;
        this.space = space;
        this.metadata = metadata;
        revisionCursor = space.revisions.cursor();
        removal = new VersionRemoval(store, space, ended, recent);
    }

    /** Makes a revision the oldest one that is readable. Returns why it cannot, or null. */
    public ApiError compact(long revision) {
        if (revision <= metadata.compactRevision()) {
            return ApiError.COMPACTED;
        }
        if (revision > space.revision()) {
            return ApiError.FUTURE_REVISION;
        }
        recent.onCompacted(revision, metadata.compactRevision());
        metadata.compactRevision(revision);
        return null;
    }

    /** Makes the sweep remove all compacted versions, including those of the last compaction. */
    public void purge() {
        if (metadata.listsCompactedVersions() && metadata.compactRevision() > 0) {
            metadata.purgeRevision(metadata.compactRevision());
        }
    }

    public RecentCompactions recent() {
        return recent;
    }

    /** The stretches that have ended since the state was opened. */
    public long stretchCount() {
        return stretchCount;
    }

    /** Whether the sweep is beyond a compaction at this revision, and no purge is left to do. */
    public boolean isSwept(long revision) {
        return isBeyond(revision) && (metadata.purgeRevision() == 0 || space.compacted.count() == 0);
    }

    /** Whether the sweep is beyond a compaction at this revision, although it may be working on a later one. */
    public boolean isBeyond(long revision) {
        return revision <= 0 || (metadata.sweptTarget() >= revision && metadata.sweptMain() > revision);
    }

    /** Whether {@link #sweep} has work. */
    public boolean hasWork(long holdRevision, Urgency urgency) {
        if (isPurgeDue(urgency) || phase == Phase.REMOVING || target(holdRevision) > metadata.sweptTarget()) {
            return true;
        }
        return phase == Phase.RESTING
                ? metadata.sweptMain() <= metadata.sweptTarget()
                : walkMain <= metadata.sweptTarget() || !mayWait(urgency);
    }

    /**
     * Takes one step of about {@code budget} versions towards removing those that are not needed to read at
     * {@code holdRevision} or after. Returns how many versions it walked or removed, which is 0 only without work.
     */
    public int sweep(int budget, long holdRevision, Urgency urgency) {
        if (!hasWork(holdRevision, urgency)) {
            return 0;
        }
        boolean isSpaceShort = urgency == Urgency.SPACE_SHORT;
        int count;
        if (isPurgeDue(urgency)) {
            count = removal.purge(budget, isSpaceShort);
            if (space.compacted.count() == 0 && isBeyond(metadata.purgeRevision())) {
                metadata.purgeRevision(0);
            }
        } else if (phase == Phase.REMOVING) {
            count = removal.step(budget, !isSpaceShort && metadata.listsCompactedVersions(), isSpaceShort);
        } else {
            count = walk(budget, holdRevision, urgency);
        }
        if (phase == Phase.REMOVING && removal.isDone()) {
            metadata.swept(walkMain, walkSub);
            phase = Phase.RESTING;
            stretchCount++;
        }
        return Math.max(1, count);
    }

    /** Whether {@link #sweep} can run without waiting for the disk. If not, ask again when {@code fetch} has ended. */
    public boolean fetch(int budget, long holdRevision, Urgency urgency, Fetch fetch) {
        return space.prefetcher.run(fetch, () -> {
            if (isPurgeDue(urgency)) {
                removal.fetchPurge(budget);
            } else if (phase == Phase.REMOVING) {
                removal.fetchStep(budget);
            } else {
                fetchWalk(budget, target(holdRevision));
            }
        });
    }

    private long target(long holdRevision) {
        return Math.max(metadata.sweptTarget(), Math.min(metadata.compactRevision(), holdRevision));
    }

    private boolean isPurgeDue(Urgency urgency) {
        return (metadata.purgeRevision() != 0 && isBeyond(metadata.purgeRevision()))
                || (urgency == Urgency.SPACE_SHORT && space.compacted.count() > 0);
    }

    private boolean mayWait(Urgency urgency) {
        return urgency == Urgency.DEFERRED
                && metadata.listsCompactedVersions()
                && metadata.purgeRevision() == 0
                && ended.count() > 0
                && stretchBytes * DEFERRED_SHARE < store.spaceUsed();
    }

    /** Whether the walk to this target must return to the previous target, whose ended versions it has left. */
    private boolean returnsToTarget(long fromMain, long target) {
        return target > metadata.sweptTarget() && fromMain >= metadata.sweptTarget();
    }

    private void fetchWalk(int budget, long target) {
        long fromMain = phase == Phase.RESTING ? metadata.sweptMain() : walkMain;
        int fromSub = phase == Phase.RESTING ? metadata.sweptSub() : walkSub;
        boolean on = returnsToTarget(fromMain, target)
                ? seek(Math.max(metadata.sweptTarget(), 0), 0)
                : seek(fromMain, fromSub);
        Prefetcher prefetcher = space.prefetcher;
        boolean needsKeys = space.observer().needsSweep();
        for (int count = 0; on && count < prefetcher.lead(Math.min(budget, BATCH_MAX)); count++) {
            if (needsKeys || !revisionCursor.isInline()) { // otherwise the walk reads only the leaf
                Slice key = revisionCursor.key();
                if (prefetcher.isExhausted() || RevisionDescriptor.main(key.buffer(), key.offset()) > target) {
                    break;
                }
                prefetcher.dryRun.attempt(this::fetchVersion);
            }
            on = revisionCursor.next();
        }
    }

    private void fetchVersion() {
        VersionSummary.header(revisionCursor, content);
        space.observer().fetchSwept(content.buffer(), content.keyOffset(), content.keyLength());
    }

    /** Begins or continues a stretch, and ends its walk if it is full or has reached the target. */
    private int walk(int budget, long holdRevision, Urgency urgency) {
        long target = target(holdRevision);
        if (returnsToTarget(metadata.sweptMain(), target)) {
            metadata.swept(Math.max(metadata.sweptTarget(), 0), 0);
        }
        if (phase == Phase.RESTING) {
            phase = Phase.WALKING;
            walkMain = metadata.sweptMain();
            walkSub = metadata.sweptSub();
            stretchBytes = 0;
            ended.clear(walkMain);
            removal.restart();
        } else if (returnsToTarget(walkMain, target)) {
            walkMain = Math.max(metadata.sweptTarget(), 0);
            walkSub = 0;
        }
        metadata.sweptTarget(target);

        // Each version may remove an index marker, and the caller has made sure of the space for one.
        collect(urgency == Urgency.SPACE_SHORT && space.observer().needsSweep() ? 1 : Math.min(budget, BATCH_MAX));
        for (int i = 0; i < batch.count(); i++) {
            space.observer().onSwept(batchMain[i], batch.buffer(), batch.offset(i), batch.length(i));
        }
        if (walkMain > target ? !mayWait(urgency) : !ended.hasRoom(walkMain)) {
            phase = Phase.REMOVING;
        }
        return batch.count();
    }

    /** Walks over some versions, notes those that they end, and copies their keys into the batch. */
    private void collect(int countMax) {
        long target = metadata.sweptTarget();
        batch.clear();
        long bytes = 0;
        for (boolean on = seek(walkMain, walkSub); on; on = revisionCursor.next()) {
            Slice key = revisionCursor.key();
            walkMain = RevisionDescriptor.main(key.buffer(), key.offset());
            walkSub = RevisionDescriptor.sub(key.buffer(), key.offset());
            if (walkMain > target) {
                break;
            }
            if (!ended.hasRoom(walkMain)) {
                return;
            }
            VersionSummary.header(revisionCursor, content);
            if (content.previousMain() != 0 && content.previousMain() < target) {
                ended.add(content.previousMain(), content.previousSub(), walkMain);
            }
            if (content.isTombstone() && walkMain < target) {
                ended.add(walkMain, walkSub, walkMain);
            }
            batchMain[batch.count()] = walkMain;
            batch.add(content.buffer(), content.keyOffset(), content.keyLength());
            stretchBytes += revisionCursor.valueLength();
            bytes += content.slice.length();
            walkSub++;
            if (batch.count() == countMax || batch.isFull() || bytes >= STEP_BYTES_MAX) {
                return;
            }
        }
        walkMain = target + 1;
        walkSub = 0;
    }

    private boolean seek(long main, int sub) {
        RevisionDescriptor.encodeKey(revisionKey, 0, main, sub);
        return revisionCursor.seek(revisionKey, 0, RevisionDescriptor.KEY_LENGTH);
    }
}
