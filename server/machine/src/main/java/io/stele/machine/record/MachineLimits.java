package io.stele.machine.record;

import io.stele.protocol.RequestFrame;

/** Limits of the state machine, and how much it does at a time. Defaults are etcd's where it has them. */
public final class MachineLimits {
    /** The etcd cluster version of this build. */
    public static final String CLUSTER_VERSION = "3.7.0";

    /** Transactions within transactions, the outermost included. */
    public static final int TXN_DEPTH_MAX = RequestFrame.TXN_DEPTH_MAX;

    /** etcd's largest lease time to live, in seconds. */
    public static final long LEASE_TTL_MAX = 9_000_000_000L;

    /** The minimum lease TTL in seconds. Must be the same on all members, because it affects apply. */
    public static final long LEASE_TTL_MIN = 2;

    /** A slice of a long reply ends with the item that reaches this length. */
    public static final int SLICE_LENGTH = 128 * 1024;

    /** The part of a transaction's steps that its ranges may take while it is applied, for a session: about a slice. */
    private static final int STORED_RANGE_FRACTION = 256;

    private int requestLengthMax = 1536 * 1024;
    private int txnOperationsMax = 128;
    private long txnStepsMax = 1_000_000;
    private int sessionsMax = 1024;
    private int sessionCapacity = 2_000_000;
    private long replyCapacity = 256L * 1024 * 1024;
    private long sessionIdleMs = 60_000;
    private int tokenCapacity = 1_000_000;
    private long leasesMax = 4_000_000;
    private int wholeReplyLength = SLICE_LENGTH;
    private int copiedValuesLength = 16 * 1024;
    private long foundVersionsLength = 2 * 1024 * 1024;
    private int sessionReplyLength = 64 * 1024 * 1024;
    private int scanRowsPerSlice = 4096;
    private int sortedRowsMax = 4 * 1024 * 1024;
    private int countedChangesMax = 8192;
    private int selectStepsPerSlice = 4096;
    private int indexSliceEntries = 512;
    private long keySeed;
    private int featureLevelMax = MachineMetadata.FEATURE_LEVEL_MAX;
    private String clusterVersion = CLUSTER_VERSION;

    /** Bytes of a request that is proposed: etcd's {@code --max-request-bytes}. */
    public MachineLimits requestLengthMax(int length) {
        requestLengthMax = length;
        return this;
    }

    /** Compares, or operations of one branch, of a transaction: etcd's {@code --max-txn-ops}. */
    public MachineLimits txnOperationsMax(int operations) {
        txnOperationsMax = operations;
        return this;
    }

    /**
     * The steps that a transaction in the log may take for its comparisons, and for the values that its puts keep. A
     * short key takes one, and a short value 15 more. Must be the same on all members, because it affects apply.
     */
    public MachineLimits txnStepsMax(long steps) {
        txnStepsMax = steps;
        return this;
    }

    /**
     * The maximum number of client sessions below feature level 6. From that level on, so many are kept however long
     * they are idle. Must be the same on all members, because it affects apply.
     */
    public MachineLimits sessionsMax(int sessions) {
        sessionsMax = sessions;
        return this;
    }

    /** The places for client sessions from feature level 6 on. Must be the same on all members. */
    public MachineLimits sessionCapacity(int sessions) {
        sessionCapacity = sessions;
        return this;
    }

    /** The bytes for the replies that sessions store, from feature level 6 on. Must be the same on all members. */
    public MachineLimits replyCapacity(long bytes) {
        replyCapacity = bytes;
        return this;
    }

    /** The shortest time without a write after which the leader lets a session expire. */
    public MachineLimits sessionIdleMs(long ms) {
        sessionIdleMs = ms;
        return this;
    }

    /** The places for simple tokens from feature level 6 on. Must be the same on all members. */
    public MachineLimits tokenCapacity(int tokens) {
        tokenCapacity = tokens;
        return this;
    }

    /**
     * The maximum number of leases; the leader needs 48 bytes of memory for each. Checked at admission, not at apply,
     * so grants in flight may exceed it.
     */
    public MachineLimits leasesMax(long leases) {
        leasesMax = leases;
        return this;
    }

    /**
     * A range copies this many bytes of long values itself before it lends any, so that a short reply needs no loan.
     */
    public MachineLimits copiedValuesLength(int length) {
        copiedValuesLength = length;
        return this;
    }

    /** The heap in which all measured replies keep their pairs, so as not to read them twice. Affects no result. */
    public MachineLimits foundVersionsLength(long length) {
        foundVersionsLength = length;
        return this;
    }

    /** The length from which the reply to a write or a transaction is cut, and sent in slices. Affects no result. */
    public MachineLimits wholeReplyLength(int length) {
        wholeReplyLength = length;
        return this;
    }

    /**
     * Below feature level 7: the length beyond which a session records a reply as an error, and not as too long to
     * keep. A retry gets the same answer for both, but the digests differ, so it must be the same on all members and
     * stay as in release 0.4.0.
     */
    public MachineLimits sessionReplyLength(int length) {
        sessionReplyLength = length;
        return this;
    }

    /** Rows that one slice of a range or a comparison looks at, whether it delivers them or not. */
    public MachineLimits scanRowsPerSlice(int rows) {
        scanRowsPerSlice = rows;
        return this;
    }

    /**
     * Rows that all sorted ranges in progress may hold before their limits are applied. Transactions have a separate
     * budget of this size. Must be the same on all members, because it affects apply.
     */
    public MachineLimits sortedRowsMax(int rows) {
        sortedRowsMax = rows;
        return this;
    }

    /** Changes since an old revision that are undone to count its keys; beyond, the keys are counted one by one. */
    public MachineLimits countedChangesMax(int changes) {
        countedChangesMax = changes;
        return this;
    }

    /**
     * Seeds the hash tables of a transaction's keys, so that a client cannot choose colliding keys. Affects no result.
     */
    public MachineLimits keySeed(long seed) {
        keySeed = seed;
        return this;
    }

    /** The cluster's etcd version, as major.minor.patch. */
    public MachineLimits clusterVersion(String version) {
        clusterVersion = version;
        return this;
    }

    /** The highest feature level that the machine understands. The simulator lowers it to act as an older release. */
    public MachineLimits withFeatureLevelMax(int level) {
        featureLevelMax = level;
        return this;
    }

    /** Index entries that a leader has one log entry build or purge. */
    public MachineLimits indexSliceEntries(int entries) {
        indexSliceEntries = entries;
        return this;
    }

    /** Keys and postings that one slice of a label query looks at. */
    public MachineLimits selectStepsPerSlice(int steps) {
        selectStepsPerSlice = steps;
        return this;
    }

    public int selectStepsPerSlice() {
        return selectStepsPerSlice;
    }

    public int indexSliceEntries() {
        return indexSliceEntries;
    }

    public int featureLevelMax() {
        return featureLevelMax;
    }

    public String clusterVersion() {
        return clusterVersion;
    }

    public long keySeed() {
        return keySeed;
    }

    public int requestLengthMax() {
        return requestLengthMax;
    }

    public int txnOperationsMax() {
        return txnOperationsMax;
    }

    public long txnStepsMax() {
        return txnStepsMax;
    }

    /** The rows that the ranges of a transaction may read if a session is to store its whole reply. */
    public long storedRangeRowsMax() {
        return txnStepsMax / STORED_RANGE_FRACTION;
    }

    public int sessionsMax() {
        return sessionsMax;
    }

    public int sessionCapacity() {
        return sessionCapacity;
    }

    public long replyCapacity() {
        return replyCapacity;
    }

    public long sessionIdleMs() {
        return sessionIdleMs;
    }

    public int tokenCapacity() {
        return tokenCapacity;
    }

    public long leasesMax() {
        return leasesMax;
    }

    public long foundVersionsLength() {
        return foundVersionsLength;
    }

    public int copiedValuesLength() {
        return copiedValuesLength;
    }

    public int wholeReplyLength() {
        return wholeReplyLength;
    }

    public int sessionReplyLength() {
        return sessionReplyLength;
    }

    public int scanRowsPerSlice() {
        return scanRowsPerSlice;
    }

    public int countedChangesMax() {
        return countedChangesMax;
    }

    public int sortedRowsMax() {
        return sortedRowsMax;
    }
}
