package io.stele.node.snapshot;

import io.stele.backup.snapshot.SnapshotEntries;
import io.stele.consensus.RaftStatus;
import io.stele.machine.ReceivedState;
import io.stele.machine.StateMachine;
import io.stele.machine.cluster.MemberTable;
import io.stele.membership.Membership;
import io.stele.node.diagnostics.SnapshotTransfers;
import io.stele.node.log.ReplicatedLog;
import io.stele.node.peer.Peers;
import io.stele.node.state.CheckpointAgent;
import io.stele.node.state.SnapshotInstall;
import io.stele.node.state.StateStore;
import io.stele.node.state.WriterAgent;
import io.stele.protocol.MalformedMessageException;
import io.stele.storage.file.StorageException;
import io.stele.storage.page.PageStore;
import io.stele.storage.page.PageStoreContext;
import io.stele.storage.page.checkpoint.Checkpoint;
import io.stele.transport.peer.StreamKind;
import io.stele.transport.peer.codec.MessageHeaderDecoder;
import io.stele.transport.peer.codec.MessageHeaderEncoder;
import io.stele.transport.peer.codec.SnapshotAckEncoder;
import io.stele.transport.peer.codec.SnapshotChunkDecoder;
import java.nio.ByteOrder;
import java.util.concurrent.TimeUnit;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Receives a snapshot into a separate page store while the node keeps running on its current state.
 *
 * <ol>
 *   <li>RECEIVING: the writer agent writes the chunks to a new file, which the checkpoint agent syncs part by part.
 *   <li>SYNCING: all chunks have arrived and are verified ({@link ReceivedState}); the agent syncs the rest.
 *   <li>INSTALLING: once no checkpoint is running, the snapshot is offered to Raft. If Raft accepts it,
 *       {@link SnapshotInstall} puts the new file in the place of the old one.
 * </ol>
 *
 * <p>A crash before the rename leaves the old state; the received file is deleted at the next start.
 *
 * <p>Each chunk announces the size of the state. If the disk cannot hold it beside the old one, the member refuses the
 * first chunk, and the leader offers it again every second. If the space runs out during the transfer, the member
 * discards the snapshot. The new file never uses the ballast or the reserve, which belongs to the WAL.
 *
 * <p>A snapshot that fails verification is discarded too, and the leader is told.
 *
 * <p>The receiver computes the state digest as entries arrive and checks each live value against its hash. If digest,
 * values, lease count or log index disagree with the sender's metadata, nothing is installed, both sides log an error,
 * and the leader retries after 1 to 30 s. Old versions and tombstones are covered only by frame checksums, and session
 * replies only by their outcome. Members and alarms are compared by the next corruption check. A change to the digest
 * needs a new feature level, or releases would reject each other's snapshots.
 */
public final class SnapshotReceiver {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotReceiver.class);
    private static final long GIVE_UP_NS = TimeUnit.SECONDS.toNanos(30);
    /** Bytes synced at a time; syncing the whole file at the end would monopolize the disk. */
    private static final long SAVED_AT_ONCE_BYTES = 16L * 1024 * 1024;

    /** The writer agent is keeping up if it has room for this much. */
    private static final int WRITER_ROOM_BYTES = 1024 * 1024;

    /**
     * With this much unsynced, or with the writer agent behind, acknowledgements slow down to one per
     * {@link #SLOW_ACK_NS} until the disk catches up.
     */
    private static final long UNSAVED_BYTES_MAX = 256L * 1024 * 1024;

    private static final long SLOW_ACK_NS = TimeUnit.MILLISECONDS.toNanos(500);

    private static final long BYTES_PER_MB = 1_000_000;
    private static final int LENGTH_LENGTH = Integer.BYTES;
    // The result codes of an acknowledgement, as on the wire.
    static final int GO_ON = 0;
    static final int DONE = 1;
    static final int NO_DISK_SPACE = 2;
    static final int VERIFICATION_FAILED = 3;

    private enum Phase {
        IDLE,
        RECEIVING,
        SYNCING,
        INSTALLING
    }

    private final ReplicatedLog log;
    private final StateStore state;
    private final Peers peers;
    private final CheckpointAgent checkpointAgent;
    private final WriterAgent writerAgent;
    private final RaftStatus raft;
    private final SnapshotInstall exchange;
    private final SnapshotTransfers transfers;
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final SnapshotChunkDecoder chunk = new SnapshotChunkDecoder();
    private final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer(128);
    private final MessageHeaderEncoder headerEncoder = new MessageHeaderEncoder();
    private final SnapshotAckEncoder ack = new SnapshotAckEncoder();
    private Phase phase = Phase.IDLE;
    private PageStore incoming;
    private ReceivedState received;
    private Checkpoint saving;
    private boolean savesLast;
    private long unsavedBytes;
    private boolean ackWanted;
    private long sender;
    private long transferId;
    private long refusedId;
    private int refusal;

    /** The newest snapshot that did not fit, until this member needs it no longer; else 0. */
    private long awaitedIndex;

    private long wanted;
    private long logIndex;
    private long logTerm;
    private long heardNs;
    private long acknowledgedNs;
    private SnapshotTransfers.Transfer progress;

    public SnapshotReceiver(
            ReplicatedLog log,
            StateStore state,
            Peers peers,
            CheckpointAgent checkpointAgent,
            WriterAgent writerAgent,
            SnapshotInstall exchange,
            SnapshotTransfers transfers) {
        this.log = log;
        this.state = state;
        this.peers = peers;
        this.checkpointAgent = checkpointAgent;
        this.writerAgent = writerAgent;
        raft = log.status();
        this.exchange = exchange;
        this.transfers = transfers;
    }

    public void onChunk(long from, DirectBuffer source, int offset, int length, long nowNs) {
        header.wrap(source, offset);
        int blockAt = offset + MessageHeaderDecoder.ENCODED_LENGTH;
        int dataAt = blockAt + header.blockLength() + LENGTH_LENGTH;
        int limit = offset + length;
        if (header.blockLength() < blockLength(header.version())
                || dataAt > limit
                || source.getInt(dataAt - LENGTH_LENGTH, ByteOrder.LITTLE_ENDIAN) != limit - dataAt) {
            throw new MalformedMessageException("a snapshot chunk is truncated");
        }
        chunk.wrap(source, blockAt, header.blockLength(), header.version());
        log.level().require("a snapshot from the leader", chunk.featureLevel());
        if (hasCaughtUp(chunk.logIndex())) {
            acknowledge(from, chunk.transferId(), chunk.sequence(), DONE);
            return;
        }
        if (chunk.transferId() != transferId || phase == Phase.IDLE) {
            if (chunk.sequence() != 0 || phase == Phase.SYNCING || phase == Phase.INSTALLING) {
                if (chunk.transferId() == refusedId) {
                    acknowledge(from, refusedId, chunk.sequence(), refusal); // the leader has missed the refusal
                }
                return;
            }
            discard();
            if (state.areFilesLost() || !fits()) {
                acknowledge(from, chunk.transferId(), 0, NO_DISK_SPACE);
                return;
            }
            begin(from, nowNs);
        }
        heardNs = nowNs;
        if (phase == Phase.RECEIVING && chunk.sequence() == wanted) {
            wanted += 1 - chunk.last(); // the last one is acknowledged when it is done
            take(source, dataAt, limit - dataAt);
        }
        ackWanted = phase != Phase.IDLE;
    }

    private static int blockLength(int version) {
        return version < SnapshotChunkDecoder.stateBytesSinceVersion()
                ? SnapshotChunkDecoder.stateBytesEncodingOffset()
                : SnapshotChunkDecoder.BLOCK_LENGTH;
    }

    private boolean hasCaughtUp(long snapshotIndex) {
        return snapshotIndex < raft.appliedIndex() || (snapshotIndex <= raft.commitIndex() && !state.isFenced());
    }

    /** A leader of 0.10.0 announces no size, which reads as a negative one. */
    private boolean fits() {
        long stateBytes = Math.max(0, chunk.stateBytes());
        long neededBytes = state.freeBytesToReceive(stateBytes);
        long freeBytes = state.diskFreeBytes();
        if (freeBytes >= neededBytes && !state.isDiskFull()) {
            return true;
        }
        if (awaitedIndex == 0) {
            LOG.warn(
                    "no disk space for the snapshot at index {}: it needs {} MB, and {} MB are free. This member stays"
                            + " behind until space is freed",
                    chunk.logIndex(),
                    neededBytes / BYTES_PER_MB + 1,
                    freeBytes / BYTES_PER_MB);
        }
        awaitedIndex = chunk.logIndex();
        transfers.awaitedBytes(stateBytes);
        return false;
    }

    private void begin(long from, long nowNs) {
        sender = from;
        transferId = chunk.transferId();
        logIndex = chunk.logIndex();
        logTerm = chunk.logTerm();
        wanted = 0;
        unsavedBytes = 0;
        savesLast = false;
        progress = transfers.beginReceiving(from, nowNs);
        phase = Phase.RECEIVING;
        try {
            incoming = exchange.openIncoming();
            received = new ReceivedState(incoming);
            received.useFormatOf(chunk.featureLevel());
        } catch (StorageException e) {
            refuseIfNoSpace(e);
            return;
        }
        incoming.expectBulkLoad();
        writerAgent.incoming(incoming);
        LOG.info("receiving a snapshot at index {} from member {}", logIndex, peers.describe(from));
    }

    private void take(DirectBuffer source, int offset, int length) {
        try {
            put(source, offset, length);
        } catch (StorageException e) {
            refuseIfNoSpace(e);
        }
    }

    private void put(DirectBuffer source, int offset, int length) {
        if (chunk.last() == 0) {
            incoming.beginBatch(); // until the next checkpoint, so that each page gets its checksums once
            SnapshotEntries.load(source, offset, length, incoming, received);
            unsavedBytes += length;
            progress.add(length);
            if (unsavedBytes >= SAVED_AT_ONCE_BYTES && saving == null) {
                save();
            }
            writerAgent.wakeFor(incoming);
            return;
        }
        if (length != PageStoreContext.USER_METADATA_BYTES) {
            throw new MalformedMessageException("a stamp of " + length + " bytes");
        }
        incoming.userMetadata().putBytes(0, source, offset, length);
        String problem = received.problem(logIndex, logTerm);
        if (problem != null) {
            LOG.error(
                    "rejected the snapshot at index {} from member {}: verification failed: {}",
                    logIndex,
                    peers.describe(sender),
                    problem);
            giveUp(VERIFICATION_FAILED);
            return;
        }
        StateMachine.markInstalled(incoming);
        phase = Phase.SYNCING;
    }

    /** Syncs the received data in the background. */
    private void save() {
        saving = incoming.begin();
        unsavedBytes = 0;
        checkpointAgent.submitIncoming(saving);
        checkpointAgent.wake();
    }

    public int doWork(long nowNs) {
        if (phase != Phase.IDLE && state.areFilesLost()) {
            giveUp(NO_DISK_SPACE);
        }
        if (awaitedIndex != 0 && hasCaughtUp(awaitedIndex)) {
            awaitedIndex = 0;
            transfers.awaitedBytes(0);
        }
        if (ackWanted && (isDiskKeepingUp() || nowNs - acknowledgedNs >= SLOW_ACK_NS)) {
            acknowledgedNs = nowNs;
            ackWanted = false; // one acknowledgement for all chunks of a cycle
            acknowledge(sender, transferId, wanted, GO_ON);
        }
        switch (phase) {
            case IDLE -> {
                return 0;
            }
            case RECEIVING -> {
                if (nowNs - heardNs >= GIVE_UP_NS) {
                    LOG.info("discarding the snapshot at index {}: no data for 30 s", logIndex);
                    discard();
                } else if (state.isDiskFull()) {
                    refuse("the remaining space is reserved for the WAL");
                } else if (progress.takeReport(nowNs)) {
                    LOG.info("snapshot from member {}: received {}", peers.describe(sender), progress.describe(nowNs));
                }
                return phase == Phase.RECEIVING && hasSaved() ? 1 : 0;
            }
            case SYNCING -> {
                return onAllReceived();
            }
            case INSTALLING -> {
                return installAfterCheckpoint(nowNs);
            }
        }
        return 0;
    }

    private boolean isDiskKeepingUp() {
        return unsavedBytes < UNSAVED_BYTES_MAX
                && (phase != Phase.RECEIVING
                        || incoming.spaceUsed() < WRITER_ROOM_BYTES
                        || writerAgent.isReady(incoming, WRITER_ROOM_BYTES));
    }

    /** Whether a part has just become durable, or has failed for lack of space and aborted the snapshot. */
    private boolean hasSaved() {
        if (saving == null || !checkpointAgent.hasEnded(saving)) {
            return false;
        }
        StorageException failure = checkpointAgent.incomingFailure();
        if (failure != null) {
            refuseIfNoSpace(failure);
        } else {
            incoming.complete(saving);
            saving = null;
        }
        return true;
    }

    private int onAllReceived() {
        if (saving != null && !hasSaved()) {
            return 0;
        }
        if (phase == Phase.IDLE) {
            return 1;
        }
        if (!savesLast) {
            saveLast();
            return 1;
        }
        state.expectInstall(true);
        phase = Phase.INSTALLING;
        return 1;
    }

    private void saveLast() {
        savesLast = true;
        writerAgent.incoming(null);
        try {
            save();
        } catch (StorageException e) {
            refuseIfNoSpace(e);
        }
    }

    private int installAfterCheckpoint(long nowNs) {
        if (checkpointAgent.isBusy() || isAheadOfLog()) {
            return 0;
        }
        boolean installs = offer();
        incoming = null;
        received = null;
        if (installs) {
            LOG.info("received the snapshot at index {}: {}; installing it", logIndex, progress.describe(nowNs));
        } else {
            state.expectInstall(false);
        }
        progress.end(true);
        phase = Phase.IDLE;
        acknowledge(sender, transferId, wanted, DONE);
        return 1;
    }

    /** False if the snapshot is obsolete. A fenced member whose log is intact replaces only its state. */
    private boolean offer() {
        Membership membership = MemberTable.in(incoming).membership();
        log.level().adopt("a snapshot from the leader", StateMachine.featureLevel(incoming));
        exchange.stageIncoming(incoming);
        if (log.offerSnapshot(logIndex, logTerm, membership)) {
            return true;
        }
        if (state.isFenced() && log.skipToSnapshot(logIndex, logTerm, membership)) {
            state.installSnapshot();
            return true;
        }
        exchange.deleteStaged();
        return false;
    }

    /** Whether the log has, or will have, the entry that the snapshot ends with, but not durably yet. */
    private boolean isAheadOfLog() {
        return state.isFenced()
                && logIndex <= raft.lastIndex()
                && logIndex > raft.durableIndex()
                && (logIndex > log.appendedIndex() || log.termAt(logIndex) == logTerm);
    }

    private void acknowledge(long to, long ofTransfer, long sequence, int outcome) {
        ack.wrapAndApplyHeader(buffer, 0, headerEncoder)
                .transferId(ofTransfer)
                .sequence(sequence)
                .outcome((byte) outcome);
        int length = MessageHeaderEncoder.ENCODED_LENGTH + SnapshotAckEncoder.BLOCK_LENGTH;
        peers.send(to, StreamKind.URGENT, buffer, 0, length);
    }

    /** Rejects the snapshot if the disk is full; rethrows any other failure. */
    private void refuseIfNoSpace(StorageException e) {
        if (e.kind() != StorageException.Kind.NO_SPACE) {
            throw e;
        }
        refuse(e.getMessage());
    }

    private void refuse(String why) {
        LOG.warn(
                "no disk space for the snapshot at index {} after {} MB: {}. This member stays"
                        + " behind until space is freed",
                logIndex,
                incoming == null ? 0 : incoming.spaceUsed() / BYTES_PER_MB,
                why);
        giveUp(NO_DISK_SPACE);
    }

    private void giveUp(int why) {
        refusedId = transferId;
        refusal = why;
        discard();
        acknowledge(sender, transferId, wanted, why);
    }

    private void discard() {
        if (incoming != null) {
            writerAgent.incoming(null);
            checkpointAgent.forgetIncoming();
            checkpointAgent.retire(exchange.discarding(incoming));
            checkpointAgent.wake();
            incoming = null;
            received = null;
            saving = null;
        }
        if (phase != Phase.IDLE) {
            progress.end(false);
        }
        ackWanted = false;
        phase = Phase.IDLE;
    }

    /** Discards the snapshot. The checkpoint agent, which may be using it, closes it; or the node does on close. */
    public void close() {
        discard();
    }
}
