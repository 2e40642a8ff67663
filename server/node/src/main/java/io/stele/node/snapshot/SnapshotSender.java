package io.stele.node.snapshot;

import io.stele.backup.snapshot.SnapshotEntries;
import io.stele.consensus.RaftStatus;
import io.stele.node.diagnostics.SnapshotTransfers;
import io.stele.node.peer.Peers;
import io.stele.node.state.StateView;
import io.stele.protocol.SendResult;
import io.stele.storage.page.PageStoreContext;
import io.stele.storage.page.ReadView;
import io.stele.storage.page.cursor.Cursor;
import io.stele.transport.peer.StreamKind;
import io.stele.transport.peer.codec.MessageHeaderEncoder;
import io.stele.transport.peer.codec.SnapshotChunkEncoder;
import java.nio.ByteOrder;
import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * Streams the state as of one log index to a follower. The state is pinned, and read in slices between the node's other
 * work. The {@link SnapshotWindow} adapts the transfer to the network and the receiver, and the {@link SnapshotPace}
 * slows it down if writes suffer. Chunks are kept until they are acknowledged, so a transfer resumes after lost frames.
 */
final class SnapshotSender {
    /** A chunk is this part of the window, within the bounds below. It ends with the entry that reaches its size. */
    private static final int CHUNKS_PER_WINDOW = 8;

    private static final int CHUNK_BYTES_MIN = 16 * 1024;

    /** With its last entry and the datagram headers, such a chunk usually fills four socket writes of 64 KiB. */
    private static final int CHUNK_BYTES_MAX = 224 * 1024;

    /** An entry costs both sides at least as much time as this many bytes. */
    private static final int ENTRY_COST_BYTES = 256;

    /** Bounds how long requests wait for the node's thread. */
    private static final int CYCLE_BYTES_MAX = CHUNK_BYTES_MAX;

    private static final int UNACKNOWLEDGED_MAX = 64;
    private static final int DATA_OFFSET =
            MessageHeaderEncoder.ENCODED_LENGTH + SnapshotChunkEncoder.BLOCK_LENGTH + Integer.BYTES;
    private static final long REPEAT_NS = TimeUnit.SECONDS.toNanos(1);
    private static final long GIVE_UP_NS = TimeUnit.SECONDS.toNanos(30);

    /** The outcome of a transfer. */
    enum Outcome {
        IN_PROGRESS,
        INSTALLED,
        /** The receiver has too little disk space for the announced size, and has stored nothing. */
        REFUSED,
        /** The receiver ran out of disk space during the transfer. */
        DISCARDED,
        /** The snapshot failed the receiver's verification. */
        VERIFICATION_FAILED,
        /** This member's disk is full, and the transfer's pinned view keeps freed space from being reused. */
        ABORTED_FOR_SPACE,
        FAILED
    }

    private static final class Chunk {
        private MutableDirectBuffer buffer = new ExpandableArrayBuffer(2 * CHUNK_BYTES_MIN);
        private int length;
        private int cost;
        private long sentNs;

        /** A long entry leaves a long buffer, which is not kept. */
        void release() {
            if (buffer.capacity() > 2 * CHUNK_BYTES_MAX) {
                buffer = new ExpandableArrayBuffer(2 * CHUNK_BYTES_MIN);
            }
        }
    }

    private final RaftStatus raft;
    private final StateView state;
    private final Peers peers;
    private final long memberId;
    private final long transferId;
    private final long raftTerm;
    private final ReadView view;
    private final long logIndex;
    private final long logTerm;
    private final int featureLevel;
    private final SnapshotPace pace;
    private final long beganNs;
    private final long limitedBeforeNs;
    private final SnapshotWindow window = new SnapshotWindow();
    private final SnapshotTransfers.Transfer progress;

    /** A ring of the chunks that are not acknowledged yet, by sequence modulo length. */
    private final Chunk[] chunks = new Chunk[UNACKNOWLEDGED_MAX];

    /** Acknowledged chunks. The newest is used first, because it is in the processor's cache. */
    private final ArrayDeque<Chunk> spare = new ArrayDeque<>();

    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private final SnapshotChunkEncoder encoder = new SnapshotChunkEncoder();
    private long unacknowledgedBytes;
    private Cursor cursor;
    private int treeId = -1;
    private boolean onEntry;
    private long firstUnacknowledged;
    private long nextSequence;
    private long nextToSend;
    private boolean madeLast;
    private long heardNs;
    private long sentNs;

    private Outcome outcome = Outcome.IN_PROGRESS;

    SnapshotSender(
            RaftStatus raft,
            StateView state,
            Peers peers,
            SnapshotPace pace,
            SnapshotTransfers transfers,
            long memberId,
            long transferId,
            long nowNs) {
        this.raft = raft;
        this.state = state;
        this.peers = peers;
        this.pace = pace;
        beganNs = nowNs;
        limitedBeforeNs = pace.limitedNs();
        this.memberId = memberId;
        this.transferId = transferId;
        raftTerm = raft.term();
        logIndex = state.machine().appliedIndex();
        logTerm = state.machine().appliedTerm();
        featureLevel = state.machine().featureLevel();
        view = state.pin();
        progress = transfers.beginSending(memberId, state.snapshotBytes(), nowNs);
        heardNs = nowNs;
        sentNs = nowNs;
    }

    long memberId() {
        return memberId;
    }

    long logIndex() {
        return logIndex;
    }

    Outcome outcome() {
        return outcome;
    }

    SnapshotTransfers.Transfer progress() {
        return progress;
    }

    /** How long the {@link SnapshotPace} has limited this transfer. */
    long limitedMs() {
        return TimeUnit.NANOSECONDS.toMillis(pace.limitedNs() - limitedBeforeNs);
    }

    int doWork(WalHold backup, long nowNs) {
        if (outcome != Outcome.IN_PROGRESS) {
            return 1;
        }
        if (!raft.isLeader() || raft.term() != raftTerm || nowNs - heardNs >= GIVE_UP_NS || !isMember()) {
            outcome = Outcome.FAILED;
            return 1;
        }
        if (state.arePinnedPagesNeeded()) {
            outcome = Outcome.ABORTED_FOR_SPACE;
            return 1;
        }
        if (nextSequence == 0 && backup.holdsSnapshot(logIndex, beganNs, nowNs)) {
            return 0;
        }
        if (peers.isBackPressured(memberId)) {
            sentNs = nowNs; // a long entry may still be on its way
            return 0;
        }
        if (nextToSend > firstUnacknowledged && nowNs - sentNs >= REPEAT_NS) {
            nextToSend = firstUnacknowledged;
        }
        int sent = 0;
        for (int cost = 0; cost < CYCLE_BYTES_MAX && pace.allows() && hasChunk() && send(nowNs); sent++) {
            cost += chunk(nextToSend - 1).cost;
        }
        return sent;
    }

    private boolean isMember() {
        return state.machine().members().membership().contains(memberId);
    }

    private boolean hasChunk() {
        if (nextToSend == nextSequence
                && !madeLast
                && nextSequence - firstUnacknowledged < UNACKNOWLEDGED_MAX
                && window.admits(unacknowledgedBytes)
                && isCached()) {
            make();
        }
        return nextToSend < nextSequence;
    }

    /** Whether the next chunk can be made without waiting for the disk. */
    private boolean isCached() {
        int bytes = chunkBytes();
        return view.isReadyToScan(
                onEntry ? treeId : treeId + 1, onEntry ? cursor : null, bytes, bytes / ENTRY_COST_BYTES + 1);
    }

    private int chunkBytes() {
        return Math.max(CHUNK_BYTES_MIN, Math.min(CHUNK_BYTES_MAX, window.bytes() / CHUNKS_PER_WINDOW));
    }

    private boolean send(long nowNs) {
        Chunk chunk = chunk(nextToSend);
        int result = peers.send(memberId, StreamKind.BULK, chunk.buffer, 0, chunk.length);
        if (result != SendResult.QUEUED) {
            return false;
        }
        pace.onSent(chunk.cost);
        nextToSend++;
        sentNs = nowNs;
        chunk.sentNs = sentNs;
        return true;
    }

    private Chunk chunk(long sequence) {
        return chunks[(int) (sequence % UNACKNOWLEDGED_MAX)];
    }

    private void make() {
        Chunk chunk = spare.isEmpty() ? new Chunk() : spare.pop();
        chunks[(int) (nextSequence % UNACKNOWLEDGED_MAX)] = chunk;
        int at = DATA_OFFSET;
        int count = 0;
        int bytes = chunkBytes();
        while (at - DATA_OFFSET < bytes && count < bytes / ENTRY_COST_BYTES && seekEntry()) {
            chunk.buffer = SnapshotEntries.withCapacity(chunk.buffer, at, SnapshotEntries.length(cursor));
            at += SnapshotEntries.put(chunk.buffer, at, treeId, cursor);
            onEntry = cursor.next();
            count++;
        }
        madeLast = count == 0;
        if (madeLast) {
            chunk.buffer.putBytes(at, view.userMetadata(), 0, PageStoreContext.USER_METADATA_BYTES);
            at += PageStoreContext.USER_METADATA_BYTES;
        }
        encoder.wrapAndApplyHeader(chunk.buffer, 0, header)
                .transferId(transferId)
                .sequence(nextSequence++)
                .logIndex(logIndex)
                .logTerm(logTerm)
                .featureLevel(featureLevel)
                .stateBytes(progress.bytesMax())
                .last((byte) (madeLast ? 1 : 0));
        chunk.buffer.putInt(DATA_OFFSET - Integer.BYTES, at - DATA_OFFSET, ByteOrder.LITTLE_ENDIAN);
        chunk.length = at;
        chunk.cost = Math.max(at, count * ENTRY_COST_BYTES);
        unacknowledgedBytes += chunk.cost;
    }

    /** Moves on to the next tree as long as there is no entry; false when there are no more. */
    private boolean seekEntry() {
        while (!onEntry && treeId < PageStoreContext.TREE_COUNT - 1) {
            cursor = view.scan(++treeId);
            onEntry = cursor.first();
        }
        return onEntry;
    }

    /** The receiver wants this chunk next. */
    void onAck(long acknowledgedTransfer, long sequence, int result, long nowNs) {
        if (acknowledgedTransfer != transferId || sequence < firstUnacknowledged || sequence > nextSequence) {
            return;
        }
        if (result != SnapshotReceiver.GO_ON) {
            outcome = switch (result) {
                case SnapshotReceiver.DONE -> Outcome.INSTALLED;
                case SnapshotReceiver.VERIFICATION_FAILED -> Outcome.VERIFICATION_FAILED;
                default -> sequence == 0 ? Outcome.REFUSED : Outcome.DISCARDED;
            };
            return;
        }
        heardNs = nowNs;
        if (sequence == firstUnacknowledged && nowNs - sentNs > REPEAT_NS / 10) {
            nextToSend = sequence; // the receiver has requested a lost chunk
        }
        while (firstUnacknowledged < sequence) {
            Chunk chunk = chunk(firstUnacknowledged++);
            unacknowledgedBytes -= chunk.cost;
            window.onAcknowledged(chunk.cost, nowNs - chunk.sentNs);
            progress.add(chunk.length - DATA_OFFSET);
            chunk.release();
            spare.push(chunk);
        }
        nextToSend = Math.max(nextToSend, firstUnacknowledged);
    }

    void close() {
        progress.end(outcome == Outcome.INSTALLED);
        view.close();
    }
}
