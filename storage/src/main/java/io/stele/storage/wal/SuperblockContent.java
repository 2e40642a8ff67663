package io.stele.storage.wal;

import io.stele.storage.file.Checksum;
import io.stele.storage.file.UnsupportedVersionException;
import java.nio.ByteOrder;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The content of a {@link Superblock} as of one save; immutable once saved.
 *
 * <pre>
 *  copy
 *   0       8         12         16         24         32        40     48     56      64     72      80
 *  +-------+---------+----------+----------+----------+---------+------+------+-------+------+-------+--
 *  | magic | version | copy no. | sequence | cluster  | member  | term | vote | flags | inc. | vote floor    ...
 *  |       |         |          |          | id       | id      |      |      |       |      | index | term
 *  +-------+---------+----------+----------+----------+---------+------+------+-------+------+-------+--
 *   88      96                            1020     1024
 *  +-------+--------+------+------+-- - --+--------+
 *  | peer  | peer's | its  | its  | 30    | CRC32C | of bytes 0..1019
 *  | count | id     | inc. | boot | more  |        |
 *  +-------+--------+------+------+-- - --+--------+
 *  flags   1: the member is fenced and its state must be replaced
 *          2: that state is readable, and differs from the majority's
 *          4: the member has not caught up since its log was empty or damaged; releases up to 0.9.0 ignore it
 *          bits 8 to 63: the timeline ID
 *  inc.    incarnation number; jumps to the voting range after the first incarnation handshake
 *  peers   the highest incarnation number seen from each peer, and its boot ID
 *  floor   the last entry that the member may have acknowledged before losing log; 0 for none
 * </pre>
 *
 * <p>In version 1 there are 16 peers at most, and the checksum is at 508. Version 3 adds the feature level, a 32-bit
 * number at 1016. It is written only above level 1: the first release refuses version 3, and must be able to open a
 * level 1 directory. Later versions must keep the magic, version, copy number and checksum where they are.
 *
 * <p>The 32 bits at 992 have one bit for each peer, in order. It is set if the peer reported its incarnation while its
 * timeline ID was provisional. Releases up to 0.6.0 write zeros there.
 *
 * <p>The {@link SavedCommit} has its index at 996 and its term at 1004, in versions 2 and 3. Bit 63 of the index is
 * {@code coversAccess}. Releases up to 0.6.0 write zeros there.
 *
 * <p>The status of the {@link TimelineId} is a 32-bit number at 1012, in versions 2 and 3. Releases without timeline
 * IDs keep all flags and write zeros there, so a directory that one of them has used keeps its ID and becomes legacy.
 */
final class SuperblockContent {
    static final int LENGTH = 1024;
    static final int PEERS_MAX = 31;
    static final long FLAG_STATE_LOST = 1;
    static final long FLAG_DIVERGED = 2;
    static final long FLAG_CATCHING_UP = 4;

    private static final int VERSION_OF_LEVEL_1 = 2;
    private static final int VERSION = 3;
    private static final long MAGIC = 0x4b_4c_42_45_4c_45_54_53L; // "STELEBLK"
    private static final int VERSION_OFFSET = 8;
    private static final int COPY_OFFSET = 12;
    private static final int SEQUENCE_OFFSET = 16;
    private static final int CLUSTER_ID_OFFSET = 24;
    private static final int MEMBER_ID_OFFSET = 32;
    private static final int TERM_OFFSET = 40;
    private static final int VOTE_OFFSET = 48;
    private static final int FLAGS_OFFSET = 56;
    private static final int INCARNATION_OFFSET = 64;
    private static final int VOTE_FLOOR_INDEX_OFFSET = 72;
    private static final int VOTE_FLOOR_TERM_OFFSET = 80;
    private static final int PEER_COUNT_OFFSET = 88;
    private static final int PEERS_OFFSET = 96;
    private static final int PROVISIONAL_PEERS_OFFSET = 992;
    private static final int COMMIT_INDEX_OFFSET = 996;
    private static final int COMMIT_TERM_OFFSET = 1004;
    private static final int TIMELINE_STATUS_OFFSET = 1012;
    private static final int FEATURE_LEVEL_OFFSET = 1016;
    private static final int CRC_OFFSET = 1020;
    private static final int CRC_OFFSET_OF_VERSION_1 = 508;
    private static final int FLAG_BITS = Long.SIZE - TimelineId.ID_BITS;
    private static final long COVERS_ACCESS = 1L << 63;
    private static final int PEER_FIELDS = 3;
    private static final ByteOrder ORDER = ByteOrder.LITTLE_ENDIAN;

    long sequence;
    long clusterId;
    long memberId;
    long term;
    long vote;
    SavedCommit commit = SavedCommit.INITIAL;
    long flags;
    long incarnation;
    long voteFloorIndex;
    long voteFloorTerm;
    int featureLevel = 1;
    TimelineId timelineId = TimelineId.UNDRAWN;
    private int peerCount;
    private int provisionalPeers;
    private long[] peers = new long[PEER_FIELDS * PEERS_MAX];

    /** A copy with the next sequence number, to be modified and saved. */
    SuperblockContent next() {
        SuperblockContent next = new SuperblockContent();
        next.sequence = sequence + 1;
        next.clusterId = clusterId;
        next.memberId = memberId;
        next.term = term;
        next.vote = vote;
        next.commit = commit;
        next.flags = flags;
        next.incarnation = incarnation;
        next.voteFloorIndex = voteFloorIndex;
        next.voteFloorTerm = voteFloorTerm;
        next.featureLevel = featureLevel;
        next.timelineId = timelineId;
        next.peerCount = peerCount;
        next.provisionalPeers = provisionalPeers;
        next.peers = peers.clone();
        return next;
    }

    void forgetPeers() {
        peerCount = 0;
        provisionalPeers = 0;
    }

    /** The highest known incarnation number of a peer; 0 if unknown. */
    long peerIncarnation(long peerId) {
        int at = peer(peerId);
        return at < 0 ? 0 : peers[at + 1];
    }

    long peerBootId(long peerId) {
        int at = peer(peerId);
        return at < 0 ? 0 : peers[at + 2];
    }

    boolean wasPeerProvisional(long peerId) {
        int at = peer(peerId);
        return at >= 0 && (provisionalPeers & bit(at)) != 0;
    }

    private static int bit(int at) {
        return 1 << (at / PEER_FIELDS);
    }

    /** Records a peer's incarnation. If the table is full, another peer is evicted. */
    void peer(long peerId, long peerIncarnation, long peerBootId, boolean isProvisional) {
        int at = peer(peerId);
        if (at < 0) {
            at = PEER_FIELDS * (peerCount < PEERS_MAX ? peerCount++ : (int) (sequence % PEERS_MAX));
        }
        peers[at] = peerId;
        peers[at + 1] = peerIncarnation;
        peers[at + 2] = peerBootId;
        provisionalPeers = isProvisional ? provisionalPeers | bit(at) : provisionalPeers & ~bit(at);
    }

    private int peer(long peerId) {
        for (int at = 0; at < PEER_FIELDS * peerCount; at += PEER_FIELDS) {
            if (peers[at] == peerId) {
                return at;
            }
        }
        return -1;
    }

    void encode(int copy, UnsafeBuffer block, Checksum checksum) {
        block.setMemory(0, LENGTH, (byte) 0);
        block.putLong(0, MAGIC, ORDER);
        block.putInt(VERSION_OFFSET, featureLevel > 1 ? VERSION : VERSION_OF_LEVEL_1, ORDER);
        block.putInt(COPY_OFFSET, copy, ORDER);
        block.putLong(SEQUENCE_OFFSET, sequence, ORDER);
        block.putLong(CLUSTER_ID_OFFSET, clusterId, ORDER);
        block.putLong(MEMBER_ID_OFFSET, memberId, ORDER);
        block.putLong(TERM_OFFSET, term, ORDER);
        block.putLong(VOTE_OFFSET, vote, ORDER);
        block.putLong(COMMIT_INDEX_OFFSET, commit.logIndex() | (commit.coversAccess() ? COVERS_ACCESS : 0), ORDER);
        block.putLong(COMMIT_TERM_OFFSET, commit.term(), ORDER);
        block.putLong(FLAGS_OFFSET, timelineId.id() << FLAG_BITS | flags, ORDER);
        block.putInt(TIMELINE_STATUS_OFFSET, timelineId.status().code(), ORDER);
        block.putLong(INCARNATION_OFFSET, incarnation, ORDER);
        block.putLong(VOTE_FLOOR_INDEX_OFFSET, voteFloorIndex, ORDER);
        block.putLong(VOTE_FLOOR_TERM_OFFSET, voteFloorTerm, ORDER);
        block.putLong(PEER_COUNT_OFFSET, peerCount, ORDER);
        block.putInt(PROVISIONAL_PEERS_OFFSET, provisionalPeers, ORDER);
        for (int i = 0; i < PEER_FIELDS * peerCount; i++) {
            block.putLong(PEERS_OFFSET + i * Long.BYTES, peers[i], ORDER);
        }
        if (featureLevel > 1) {
            block.putInt(FEATURE_LEVEL_OFFSET, featureLevel, ORDER);
        }
        block.putInt(CRC_OFFSET, checksum.compute(block, 0, CRC_OFFSET), ORDER);
    }

    /** Returns null unless the block holds this copy intact. */
    static SuperblockContent decode(int copy, UnsafeBuffer block, Checksum checksum) {
        int version = block.getInt(VERSION_OFFSET, ORDER);
        int crcOffset = version == 1 ? CRC_OFFSET_OF_VERSION_1 : CRC_OFFSET;
        if (block.getLong(0, ORDER) != MAGIC
                || block.getInt(COPY_OFFSET, ORDER) != copy
                || block.getInt(crcOffset, ORDER) != checksum.compute(block, 0, crcOffset)) {
            return null;
        }
        UnsupportedVersionException.checkFormat(Superblock.NAME, version, VERSION);
        SuperblockContent content = new SuperblockContent();
        content.sequence = block.getLong(SEQUENCE_OFFSET, ORDER);
        content.clusterId = block.getLong(CLUSTER_ID_OFFSET, ORDER);
        content.memberId = block.getLong(MEMBER_ID_OFFSET, ORDER);
        content.term = block.getLong(TERM_OFFSET, ORDER);
        content.vote = block.getLong(VOTE_OFFSET, ORDER);
        long commit = block.getLong(COMMIT_INDEX_OFFSET, ORDER);
        content.commit = version == 1
                ? SavedCommit.UNKNOWN
                : new SavedCommit(
                        commit & ~COVERS_ACCESS,
                        block.getLong(COMMIT_TERM_OFFSET, ORDER),
                        (commit & COVERS_ACCESS) != 0);
        long flagsAndTimelineId = block.getLong(FLAGS_OFFSET, ORDER);
        content.flags = flagsAndTimelineId & ((1 << FLAG_BITS) - 1);
        content.timelineId = version == 1
                ? TimelineId.LEGACY
                : new TimelineId(
                        flagsAndTimelineId >>> FLAG_BITS,
                        TimelineId.Status.of(block.getInt(TIMELINE_STATUS_OFFSET, ORDER)));
        content.incarnation = block.getLong(INCARNATION_OFFSET, ORDER);
        content.voteFloorIndex = block.getLong(VOTE_FLOOR_INDEX_OFFSET, ORDER);
        content.voteFloorTerm = block.getLong(VOTE_FLOOR_TERM_OFFSET, ORDER);
        content.featureLevel = version > VERSION_OF_LEVEL_1 ? block.getInt(FEATURE_LEVEL_OFFSET, ORDER) : 1;
        content.provisionalPeers = version == 1 ? 0 : block.getInt(PROVISIONAL_PEERS_OFFSET, ORDER);
        content.peerCount = (int) Math.min(PEERS_MAX, block.getLong(PEER_COUNT_OFFSET, ORDER));
        for (int i = 0; i < PEER_FIELDS * content.peerCount; i++) {
            content.peers[i] = block.getLong(PEERS_OFFSET + i * Long.BYTES, ORDER);
        }
        return content;
    }
}
