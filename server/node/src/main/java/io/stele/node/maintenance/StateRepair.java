package io.stele.node.maintenance;

import io.stele.consensus.RaftStatus;
import io.stele.node.log.ReplicatedLog;
import io.stele.node.peer.Peers;
import io.stele.node.snapshot.SnapshotSenders;
import io.stele.node.state.StateView;
import io.stele.protocol.MalformedMessageException;
import io.stele.transport.peer.StreamKind;
import io.stele.transport.peer.codec.MessageHeaderDecoder;
import io.stele.transport.peer.codec.MessageHeaderEncoder;
import io.stele.transport.peer.codec.StateRequestDecoder;
import io.stele.transport.peer.codec.StateRequestEncoder;
import java.util.concurrent.TimeUnit;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Repairs a fenced member: aborts everything that reads the state, and requests a snapshot from the leader until one
 * arrives. Meanwhile the member votes and acknowledges entries, since its log is intact, but applies none.
 */
public final class StateRepair {
    private static final Logger LOG = LoggerFactory.getLogger(StateRepair.class);
    private static final long REQUEST_INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);

    private final ReplicatedLog log;
    private final StateView state;
    private final Peers peers;
    private final RaftStatus raft;

    private final SnapshotSenders snapshots;
    private final Runnable abortReads;
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final MessageHeaderEncoder headerEncoder = new MessageHeaderEncoder();
    private final StateRequestDecoder request = new StateRequestDecoder();
    private final StateRequestEncoder requestEncoder = new StateRequestEncoder();
    private final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer(64);
    private long nextRequestNs;
    private boolean hasLetGo;

    public StateRepair(
            ReplicatedLog log, StateView state, Peers peers, SnapshotSenders snapshots, Runnable abortReads) {
        this.log = log;
        this.state = state;
        this.peers = peers;
        raft = log.status();

        this.snapshots = snapshots;
        this.abortReads = abortReads;
    }

    public int doWork(long nowNs) {
        if (log.clearReachedVoteFloor()) {
            LOG.info(
                    "the WAL is repaired up to index {}; this member takes part in elections again",
                    raft.durableIndex());
        }
        if (!state.isFenced()) {
            hasLetGo = false;
            return 0;
        }
        if (!hasLetGo) {
            hasLetGo = true;
            nextRequestNs = nowNs;

            snapshots.close();
            abortReads.run();
        }
        if (nowNs - nextRequestNs < 0 || raft.isLeader() || raft.leaderId() == 0) {
            return 0;
        }
        nextRequestNs = nowNs + REQUEST_INTERVAL_NS;
        requestEncoder.wrapAndApplyHeader(buffer, 0, headerEncoder).logIndex(raft.appliedIndex());
        peers.send(
                raft.leaderId(),
                StreamKind.URGENT,
                buffer,
                0,
                MessageHeaderEncoder.ENCODED_LENGTH + StateRequestEncoder.BLOCK_LENGTH);
        return 1;
    }

    /** A snapshot chunk has arrived, so the request need not be repeated yet. */
    public void onChunk(long nowNs) {
        nextRequestNs = nowNs + REQUEST_INTERVAL_NS;
    }

    /** Handles a fenced member's request for a snapshot. */
    public void onRequest(long memberId, DirectBuffer source, int offset, int length) {
        header.wrap(source, offset);
        if (length < MessageHeaderDecoder.ENCODED_LENGTH + StateRequestDecoder.BLOCK_LENGTH
                || header.blockLength() < StateRequestDecoder.BLOCK_LENGTH) {
            throw new MalformedMessageException("a snapshot request is truncated");
        }
        request.wrap(source, offset + MessageHeaderDecoder.ENCODED_LENGTH, header.blockLength(), header.version());
        long applied = state.machine().appliedIndex(); // before the first entry there is no state to send
        boolean canServe = raft.isLeader() && state.serves() && applied > 0;
        if (canServe && applied >= request.logIndex() && !snapshots.isSendingTo(memberId)) {
            snapshots.start(memberId);
        }
    }
}
