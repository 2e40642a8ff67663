package io.stele.node.log;

import io.stele.consensus.ElectionPriority;
import io.stele.consensus.HardState;
import io.stele.consensus.Raft;
import io.stele.consensus.RaftConfig;
import io.stele.consensus.RaftTrace;
import io.stele.membership.Membership;
import io.stele.settings.ServerConfig;
import io.stele.storage.wal.Wal;

/** The limits of the replicated log, and the Raft instance that follows from them and the recovered storage. */
public final class RaftSetup {
    /** Beyond this many uncommitted bytes, writes wait before the log. Urgent ones come on top. */
    public static final long UNCOMMITTED_BYTES_MAX = 64L * 1024 * 1024;

    /** Proposals that may wait for their entries at once. */
    public static final int PENDING_MAX = 16 * 1024;

    private static final int ENTRY_SLACK_BYTES = 64 * 1024;

    /** The longest entry of any leader, whatever its --max-request-bytes. */
    public static final int ENTRY_BYTES_MAX = ServerConfig.MAX_REQUEST_BYTES_MAX + ENTRY_SLACK_BYTES;

    /** Bytes of one append message: heartbeats never wait long behind one, and followers begin to fsync early. */
    private static final int APPEND_BYTES_MAX = 256 * 1024;

    /** Requests of the greatest length that fit into the ingress ring, and so into one cycle. */
    private static final int LONGEST_AT_ONCE_MAX = 16;

    private RaftSetup() {}

    public static Raft start(
            NodeConfig config,
            MemberMetadata metadata,
            Wal wal,
            long appliedIndex,
            Membership membership,
            RaftTrace trace) {
        ServerConfig server = config.server();
        int cycleBytes = LONGEST_AT_ONCE_MAX * config.frameLengthMax();
        RaftConfig raftConfig = new RaftConfig()
                .memberId(config.memberId())
                .seed(config.bootId())
                .leaderPriority(config.leaderPriority())
                .electionTicks(
                        NodeConfig.TICKS_PER_HEARTBEAT * server.electionTimeoutMs() / server.heartbeatIntervalMs())
                .heartbeatTicks(NodeConfig.TICKS_PER_HEARTBEAT)
                .appendBytesMax(APPEND_BYTES_MAX)
                .entryBytesMax(server.maxRequestBytes() + ENTRY_SLACK_BYTES)
                .uncommittedEntriesMax(PENDING_MAX)
                .unstableBytesMax(Math.max(cycleBytes, ENTRY_BYTES_MAX + APPEND_BYTES_MAX))
                .uncommittedBytesMax(UNCOMMITTED_BYTES_MAX + cycleBytes);
        long savedCommit = DurableCommit.recover(metadata, wal, appliedIndex).logIndex();
        HardState hardState =
                new HardState(metadata.term(), metadata.vote(), appliedIndex, Math.max(appliedIndex, savedCommit));
        Raft raft = new Raft(raftConfig, new WalLogReader(wal), new WalStagingArea(wal), hardState, membership, trace);
        raft.raiseVoteFloor(metadata.voteFloorIndex(), metadata.voteFloorTerm());
        if (raft.hasVoteFloor()) {
            raft.forgetLeader(); // a sole voter has begun to campaign
        }
        if (metadata.isFenced()) {
            raft.electionPriority(ElectionPriority.INELIGIBLE);
        }
        return raft;
    }
}
