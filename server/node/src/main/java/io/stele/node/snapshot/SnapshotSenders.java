package io.stele.node.snapshot;

import io.stele.consensus.RaftStatus;
import io.stele.node.diagnostics.SnapshotTransfers;
import io.stele.node.log.NodeConfig;
import io.stele.node.log.ReplicatedLog;
import io.stele.node.peer.Peers;
import io.stele.node.state.StateView;
import io.stele.protocol.MalformedMessageException;
import io.stele.transport.peer.codec.MessageHeaderDecoder;
import io.stele.transport.peer.codec.SnapshotAckDecoder;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongPredicate;
import org.agrona.DirectBuffer;
import org.agrona.collections.LongArrayList;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The snapshots under way to other members, at most one to each. */
public final class SnapshotSenders {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotSenders.class);

    private static final long REST_NS_MIN = TimeUnit.SECONDS.toNanos(1);
    private static final long REST_NS_MAX = TimeUnit.SECONDS.toNanos(30);

    /**
     * A member that has rejected a snapshot. An offer that it refuses by its size costs little, and is repeated every
     * second. After any other failure, retries back off exponentially.
     */
    private static final class Refusal {
        private final long memberId;
        private long restNs;
        private long untilNs;
        private boolean rests;

        Refusal(long memberId) {
            this.memberId = memberId;
        }
    }

    private final NodeConfig config;
    private final ReplicatedLog log;
    private final StateView state;
    private final Peers peers;
    private final SnapshotTransfers transfers;
    private final WalHold backup;
    private final RaftStatus raft;
    private final SnapshotPace pace;
    private final CatchUpRetention retention;
    private final List<Refusal> refusals = new ArrayList<>();
    private final List<SnapshotSender> senders = new ArrayList<>();
    private final LongArrayList wanted = new LongArrayList();
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final SnapshotAckDecoder ack = new SnapshotAckDecoder();
    private long startedCount;

    public SnapshotSenders(
            NodeConfig config,
            ReplicatedLog log,
            StateView state,
            Peers peers,
            SnapshotTransfers transfers,
            WalHold backup,
            long nowNs) {
        this.backup = backup;
        this.config = config;
        this.log = log;
        this.state = state;
        this.peers = peers;
        this.transfers = transfers;
        raft = log.status();
        pace = new SnapshotPace(nowNs);
        retention = new CatchUpRetention(raft);
    }

    /** Queues a snapshot for a member. Raft may ask during an apply, when the state cannot be pinned. */
    public void start(long memberId) {
        if (!wanted.containsLong(memberId)) {
            wanted.addLong(memberId);
        }
    }

    private void begin(long memberId, long nowNs) {
        SnapshotSender earlier = sender(memberId);
        if (earlier != null) {
            remove(earlier);
        }
        if (!peers.maySend(memberId)) {
            rest(memberId, nowNs);
            return;
        }
        SnapshotSender sender = new SnapshotSender(
                raft, state, peers, pace, transfers, memberId, config.bootId() + ++startedCount, nowNs);
        senders.add(sender);
        Refusal refusal = refusal(memberId);
        if (refusal != null) {
            refusal.rests = false;
            return;
        }
        LOG.info(
                "sending member {} a snapshot at index {}, of at most {} MiB",
                peers.describe(memberId),
                sender.logIndex(),
                (sender.progress().bytesMax() >> 20) + 1);
    }

    /** Whether a snapshot for the member is queued, in progress or backing off. */
    public boolean isSendingTo(long memberId) {
        Refusal refusal = refusal(memberId);
        return wanted.containsLong(memberId) || sender(memberId) != null || (refusal != null && refusal.rests);
    }

    public int doWork(long nowNs) {
        if (!state.serves()) { // a possibly corrupt state must not be copied
            return giveUpAll();
        }
        int workCount = offerAgain(nowNs) + wanted.size();
        for (int i = 0; i < wanted.size(); i++) {
            begin(wanted.getLong(i), nowNs);
        }
        wanted.clear();
        pace.onCycle(raft.isLeader() ? raft.lastIndex() : 0, raft.commitIndex(), !senders.isEmpty(), nowNs);
        transfers.throttled(pace.isLimited());
        for (int i = senders.size() - 1; i >= 0; i--) {
            SnapshotSender sender = senders.get(i);
            workCount += sender.doWork(backup, nowNs);
            if (sender.outcome() != SnapshotSender.Outcome.IN_PROGRESS) {
                remove(sender);
                onEnd(sender, nowNs);
            } else if (isOvertaken(sender)) {
                LOG.warn(
                        "aborted the snapshot for replica {}: the cluster writes faster than it is received;"
                                + " retrying with backoff",
                        peers.describe(sender.memberId()));
                remove(sender);
                rest(sender.memberId(), nowNs);
            } else if (sender.progress().takeReport(nowNs)) {
                LOG.info(
                        "snapshot for member {}: sent {} of at most {} MiB{}",
                        peers.describe(sender.memberId()),
                        sender.progress().describe(nowNs),
                        (sender.progress().bytesMax() >> 20) + 1,
                        pace.isLimited() ? "; slowed down to protect writes" : "");
            }
        }
        return workCount;
    }

    /** Whether a replica could not go on from its snapshot, whose pinned pages would then only make the file grow. */
    private boolean isOvertaken(SnapshotSender sender) {
        return log.reader().firstIndex() > sender.logIndex() + 1
                && state.machine().members().isReplica(sender.memberId());
    }

    private void onEnd(SnapshotSender sender, long nowNs) {
        long memberId = sender.memberId();
        switch (sender.outcome()) {
            case IN_PROGRESS -> throw new IllegalStateException("the transfer is still in progress");
            case INSTALLED -> {
                LOG.info(
                        "member {} installed the snapshot at index {}: {}{}",
                        peers.describe(memberId),
                        sender.logIndex(),
                        sender.progress().describe(nowNs),
                        sender.limitedMs() > 0
                                ? "; slowed down for " + sender.limitedMs() + " ms to protect writes"
                                : "");
                refusals.remove(refusal(memberId));
                retention.add(memberId, sender.logIndex(), nowNs);
                log.onSnapshotDone(memberId, true);
            }
            case REFUSED, DISCARDED -> {
                if (refusal(memberId) == null) {
                    LOG.warn(
                            "member {} has no disk space for a snapshot; offering it again until it fits",
                            peers.describe(memberId));
                }
                rest(memberId, sender.outcome() == SnapshotSender.Outcome.DISCARDED, nowNs);
            }
            case VERIFICATION_FAILED -> {
                LOG.error(
                        "member {} rejected the snapshot at index {}: verification failed; retrying with" + " backoff",
                        peers.describe(memberId),
                        sender.logIndex());
                rest(memberId, nowNs);
            }
            case ABORTED_FOR_SPACE -> {
                if (refusal(memberId) == null) {
                    LOG.warn(
                            "aborted the snapshot for member {}: it pins pages on a full disk; retrying with"
                                    + " backoff",
                            peers.describe(memberId));
                }
                rest(memberId, nowNs);
            }
            case FAILED -> {
                LOG.info(
                        "aborted the snapshot for member {}: it timed out, or leadership or membership" + " changed",
                        peers.describe(memberId));
                log.onSnapshotDone(memberId, false);
            }
        }
    }

    private void rest(long memberId, long nowNs) {
        rest(memberId, true, nowNs);
    }

    private void rest(long memberId, boolean backsOff, long nowNs) {
        Refusal refusal = refusal(memberId);
        if (refusal == null) {
            refusal = new Refusal(memberId);
            refusals.add(refusal);
        }
        if (backsOff) {
            refusal.restNs = Math.min(REST_NS_MAX, Math.max(REST_NS_MIN, 2 * refusal.restNs));
        }
        refusal.untilNs = nowNs + (backsOff ? refusal.restNs : REST_NS_MIN);
        refusal.rests = true;
    }

    private int offerAgain(long nowNs) {
        int workCount = 0;
        for (int i = refusals.size() - 1; i >= 0; i--) {
            Refusal refusal = refusals.get(i);
            if (!raft.isLeader() || state.machine().members().member(refusal.memberId) == null) {
                refusals.remove(i);
            } else if (refusal.rests && nowNs - refusal.untilNs >= 0) {
                refusal.rests = false;
                log.onSnapshotDone(refusal.memberId, false); // Raft requests another one
                workCount++;
            }
        }
        return workCount;
    }

    /** Aborts all transfers. A damaged page may have misplaced a cursor, which would then send wrong entries. */
    private int giveUpAll() {
        int workCount = senders.size() + wanted.size();
        for (int i = 0; i < wanted.size(); i++) {
            log.onSnapshotDone(wanted.getLong(i), false);
        }
        wanted.clear();
        while (!senders.isEmpty()) {
            SnapshotSender sender = senders.get(senders.size() - 1);
            remove(sender);
            log.onSnapshotDone(sender.memberId(), false);
        }
        return workCount;
    }

    public void onAck(long memberId, DirectBuffer source, int offset, int length, long nowNs) {
        header.wrap(source, offset);
        if (length < MessageHeaderDecoder.ENCODED_LENGTH + SnapshotAckDecoder.BLOCK_LENGTH) {
            throw new MalformedMessageException("a snapshot acknowledgement is truncated");
        }
        ack.wrap(source, offset + MessageHeaderDecoder.ENCODED_LENGTH, header.blockLength(), header.version());
        SnapshotSender sender = sender(memberId);
        if (sender != null) {
            sender.onAck(ack.transferId(), ack.sequence(), ack.outcome(), nowNs);
        }
    }

    /** Aborts the transfer to a restarted member, which has lost what it had received. */
    public void onPeerRestarted(long memberId) {
        SnapshotSender sender = sender(memberId);
        if (sender != null) {
            remove(sender);
        }
        if (refusals.remove(refusal(memberId)) || sender != null) {
            log.onSnapshotDone(memberId, false);
        }
    }

    /**
     * The index after which the WAL must be retained for members that are receiving or have just installed a snapshot,
     * given a checkpoint up to {@code coveredIndex}. Nothing is retained on a full disk.
     */
    public long oldestIndex(boolean withReplicas, long coveredIndex, long nowNs) {
        if (state.isDiskFull()) {
            return Long.MAX_VALUE;
        }
        LongPredicate counts =
                memberId -> withReplicas || !state.machine().members().isReplica(memberId);
        long oldest = retention.oldestIndex(counts, coveredIndex, nowNs);
        for (SnapshotSender sender : senders) {
            oldest = counts.test(sender.memberId()) ? Math.min(oldest, sender.logIndex()) : oldest;
        }
        return oldest;
    }

    private SnapshotSender sender(long memberId) {
        for (SnapshotSender sender : senders) {
            if (sender.memberId() == memberId) {
                return sender;
            }
        }
        return null;
    }

    private Refusal refusal(long memberId) {
        for (Refusal refusal : refusals) {
            if (refusal.memberId == memberId) {
                return refusal;
            }
        }
        return null;
    }

    private void remove(SnapshotSender sender) {
        senders.remove(sender);
        sender.close();
    }

    public void close() {
        senders.forEach(SnapshotSender::close);
        senders.clear();
        refusals.clear();
    }
}
