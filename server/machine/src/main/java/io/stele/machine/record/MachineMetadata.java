package io.stele.machine.record;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.stele.storage.file.UnsupportedVersionException;
import org.agrona.MutableDirectBuffer;

/**
 * The state machine's metadata, kept in the page store's root as user metadata. It is saved atomically with the trees,
 * so the applied index, the revision and the data always agree.
 *
 * <pre>
 *   little endian
 *   0               8               16              24              32              40
 *   +---------------+---------------+---------------+---------------+---------------+
 *   | format        | appliedIndex  | appliedTerm   | revision      | compactRev    |
 *   +---------------+---------------+---------------+---------------+---------------+
 *   | digestLow     | digestHigh    | sweptMain     | sweptSub  int | sweptTarget   | leaseCount |
 *   +---------------+---------------+---------------+---------------+---------------+------------+
 *   40              48              56              64              72              80           88
 *   | installedIndex| indexBytes    | indexDropRev  | compactedBytes| purgeRevision | replyBytes |
 *   +---------------+---------------+---------------+---------------+---------------+------------+
 *   88              96              104             112             120             128          136
 *   | followsEtcd   | etcdRevision  | reportTimeMs  | etcdClusterId | startRevision |
 *   +---------------+---------------+---------------+---------------+---------------+
 *   136             144             152             160             168             176
 * </pre>
 *
 * <p>format: six bytes of magic, then the cluster's feature level plus 1, so that a release refuses newer state.
 *
 * <p>installedIndex: the applied index at which this state was installed from a snapshot; 0 if it never was.
 *
 * <p>indexBytes: of all keys and values in the tree of label indexes. indexDropRev: the newest revision when an index
 * was last dropped. Both are 0 at feature level 1.
 *
 * <p>compactedBytes: of the compacted versions that are still stored. purgeRevision: if not 0, all of those are to be
 * removed once the sweep has passed this revision. Both are 0 below feature level 3, and differ between members.
 *
 * <p>replyBytes: the sum of the charges in the slots of all sessions; 0 below feature level 6.
 *
 * <p>followsEtcd: 1 while the cluster follows etcd. etcdRevision and reportTimeMs: the last report of etcd's revision.
 * All are 0 below feature level 7.
 *
 * <p>etcdClusterId and startRevision: see {@link io.stele.protocol.TimelineMark}. Both are 0 below feature level 8.
 */
public final class MachineMetadata {
    /** The highest feature level whose state this build can read. */
    public static final int FEATURE_LEVEL_MAX = 8;

    /** The feature level from which a full table of sessions or tokens refuses new entries, and evicts none. */
    public static final int NO_EVICTION_LEVEL = 6;

    /** From this level on, a put leaves out the link to a key's first version, where it would have to read for it. */
    public static final int SPARSE_ANCHORS_LEVEL = 7;

    /** From this level on, the state records where its timeline began, if that was not when it got its ID. */
    private static final int TIMELINE_START_LEVEL = 8;

    /** The feature level that brought value extents, and with them the tree {@link TreeIds#COMPACTED}. */
    public static final int VALUE_EXTENTS_LEVEL = 3;

    private static final long MAGIC = 0x454C_4554_5353L;
    private static final int MAGIC_BITS = 48;
    private static final int FORMAT_AT = 0;
    private static final int APPLIED_INDEX = 8;
    private static final int APPLIED_TERM = 16;
    private static final int REVISION = 24;
    private static final int COMPACT_REVISION = 32;
    private static final int DIGEST_LOW = 40;
    private static final int DIGEST_HIGH = 48;
    private static final int SWEPT_MAIN = 56;
    private static final int SWEPT_SUB = 64;
    private static final int SWEPT_TARGET = 72;
    private static final int LEASE_COUNT = 80;
    private static final int INSTALLED_INDEX = 88;
    private static final int INDEX_BYTES = 96;
    private static final int INDEX_DROP_REVISION = 104;
    private static final int COMPACTED_BYTES = 112;
    private static final int PURGE_REVISION = 120;
    private static final int REPLY_BYTES = 128;
    private static final int FOLLOWS_ETCD = 136;
    private static final int ETCD_REVISION = 144;
    private static final int REPORT_TIME_MS = 152;
    private static final int ETCD_CLUSTER_ID = 160;
    private static final int START_REVISION = 168;

    private static final long FIRST_REVISION = 1;
    private static final long NEVER_COMPACTED = -1;

    private final MutableDirectBuffer buffer;

    /** Wraps a store's user metadata, and initializes it for an empty key space if it is blank. */
    public MachineMetadata(MutableDirectBuffer buffer) {
        this.buffer = buffer;
        long format = at(FORMAT_AT);
        if (format == 0) {
            featureLevel(1);
            put(REVISION, FIRST_REVISION);
            put(COMPACT_REVISION, NEVER_COMPACTED);
            put(SWEPT_TARGET, NEVER_COMPACTED);
        } else if ((format & ((1L << MAGIC_BITS) - 1)) != MAGIC || featureLevel() < 1) {
            throw new IllegalStateException(
                    "state machine metadata has an unknown format: " + Long.toHexString(format));
        }
        requireLevelAtMost(FEATURE_LEVEL_MAX);
    }

    public int featureLevel() {
        return (int) (at(FORMAT_AT) >>> MAGIC_BITS) - 1;
    }

    public void featureLevel(int level) {
        put(FORMAT_AT, ((level + 1L) << MAGIC_BITS) | MAGIC);
    }

    /** Whether the state has the first feature level, and has never had a key or a compaction. */
    public boolean isUnused() {
        return featureLevel() == 1 && revision() == FIRST_REVISION && compactRevision() == NEVER_COMPACTED;
    }

    /** Whether a compacted version may wait in {@link TreeIds#COMPACTED} for a purge. */
    public boolean listsCompactedVersions() {
        return featureLevel() >= VALUE_EXTENTS_LEVEL;
    }

    public void requireLevelAtMost(int supportedLevel) {
        if (featureLevel() > supportedLevel) {
            throw new UnsupportedVersionException("the feature level of the state", featureLevel(), supportedLevel);
        }
    }

    public long appliedIndex() {
        return at(APPLIED_INDEX);
    }

    public long appliedTerm() {
        return at(APPLIED_TERM);
    }

    public void applied(long logIndex, long term) {
        put(APPLIED_INDEX, logIndex);
        put(APPLIED_TERM, term);
    }

    public long revision() {
        return at(REVISION);
    }

    public void revision(long revision) {
        put(REVISION, revision);
    }

    public long compactRevision() {
        return at(COMPACT_REVISION);
    }

    public void compactRevision(long revision) {
        put(COMPACT_REVISION, revision);
    }

    public long digestLow() {
        return at(DIGEST_LOW);
    }

    public long digestHigh() {
        return at(DIGEST_HIGH);
    }

    public void digest(long low, long high) {
        put(DIGEST_LOW, low);
        put(DIGEST_HIGH, high);
    }

    public long sweptMain() {
        return at(SWEPT_MAIN);
    }

    public int sweptSub() {
        return (int) at(SWEPT_SUB);
    }

    public void swept(long main, int sub) {
        put(SWEPT_MAIN, main);
        put(SWEPT_SUB, sub);
    }

    public long sweptTarget() {
        return at(SWEPT_TARGET);
    }

    public void sweptTarget(long revision) {
        put(SWEPT_TARGET, revision);
    }

    public long leaseCount() {
        return at(LEASE_COUNT);
    }

    public void leaseCount(long count) {
        put(LEASE_COUNT, count);
    }

    public long installedIndex() {
        return at(INSTALLED_INDEX);
    }

    public void installed() {
        put(INSTALLED_INDEX, appliedIndex());
    }

    public long indexBytes() {
        return at(INDEX_BYTES);
    }

    public void indexBytes(long bytes) {
        put(INDEX_BYTES, bytes);
    }

    public long indexDropRevision() {
        return at(INDEX_DROP_REVISION);
    }

    public void indexDropRevision(long revision) {
        put(INDEX_DROP_REVISION, revision);
    }

    public long compactedBytes() {
        return at(COMPACTED_BYTES);
    }

    public void compactedBytes(long bytes) {
        put(COMPACTED_BYTES, bytes);
    }

    public long purgeRevision() {
        return at(PURGE_REVISION);
    }

    public void purgeRevision(long revision) {
        put(PURGE_REVISION, revision);
    }

    public long replyBytes() {
        return at(REPLY_BYTES);
    }

    public void replyBytes(long bytes) {
        put(REPLY_BYTES, bytes);
    }

    public boolean followsEtcd() {
        return at(FOLLOWS_ETCD) != 0;
    }

    public void followsEtcd(boolean follows) {
        put(FOLLOWS_ETCD, follows ? 1 : 0);
        etcdReport(0, 0);
    }

    public long etcdRevision() {
        return at(ETCD_REVISION);
    }

    public long reportTimeMs() {
        return at(REPORT_TIME_MS);
    }

    public void etcdReport(long etcdRevision, long timeMs) {
        put(ETCD_REVISION, etcdRevision);
        put(REPORT_TIME_MS, timeMs);
    }

    public long etcdClusterId() {
        return at(ETCD_CLUSTER_ID);
    }

    public long startRevision() {
        return at(START_REVISION);
    }

    /** Has no effect below feature level 8, where not every member would record it. */
    public void timelineStart(long etcdClusterId, long revision) {
        if (featureLevel() >= TIMELINE_START_LEVEL) {
            put(ETCD_CLUSTER_ID, etcdClusterId);
            put(START_REVISION, revision);
        }
    }

    private long at(int offset) {
        return buffer.getLong(offset, LITTLE_ENDIAN);
    }

    private void put(int offset, long value) {
        buffer.putLong(offset, value, LITTLE_ENDIAN);
    }
}
