package io.stele.consensus;

import io.stele.consensus.log.EntryList;
import org.agrona.collections.LongArrayList;

/**
 * What the node has to do now, in the order of the fields; a reusable batch, valid until {@code advance()}.
 *
 * <ol>
 *   <li>{@link #hardStateChanged()}: save {@link #term()} and {@link #vote()} in the background, and report with
 *       {@code onHardStateDurable}; no message leaves before that. A snapshot or an entry must not
 *       be written before its own term is durable.
 *   <li>{@link #snapshotIndex()} above 0: install the snapshot that was announced by {@code installSnapshot}, durably;
 *       the log restarts after it.
 *   <li>{@link #truncateFrom()} above 0: truncate the log; then append {@link #entries()}. They need not be durable:
 *       sync them in the background and report with {@code onDurable(lastIndex, logEpoch())}, the epoch being that of
 *       the last batch appended when the sync <em>began</em>. Nothing that depends on their durability is in here; it
 *       comes in a later batch.
 *   <li>{@link #messages()}: send. They may be lost, duplicated or reordered.
 *   <li>{@link #committedFrom()} to {@link #committedTo()}: apply, now or later, in order, then report with
 *       {@code onApplied}. All types of entries are in the range.
 *   <li>Reads: serve {@link #readRequestId} once {@link #readIndex} is applied; answer the dropped ones with an error
 *       or retry them.
 * </ol>
 */
public final class Ready {
    final LongArrayList readIds = new LongArrayList();
    final LongArrayList readIndices = new LongArrayList();
    final LongArrayList droppedReads = new LongArrayList();

    MessageList messages = new MessageList();
    EntryList entries;
    boolean hardStateChanged;
    long term;
    long vote;
    long snapshotIndex;
    long snapshotTerm;
    long truncateFrom;
    long lostFrom;
    long logEpoch;
    long committedFrom;
    long committedTo;
    boolean roleChanged;

    Ready() {}

    public boolean hardStateChanged() {
        return hardStateChanged;
    }

    public long term() {
        return term;
    }

    public long vote() {
        return vote;
    }

    /** The last entry that the snapshot to be installed covers; 0 for no snapshot. */
    public long snapshotIndex() {
        return snapshotIndex;
    }

    public long snapshotTerm() {
        return snapshotTerm;
    }

    /** The first entry to truncate; 0 for none. */
    public long truncateFrom() {
        return truncateFrom;
    }

    /**
     * The first entry that was dropped from this member's log; 0 for none. The node must fail the pending proposals
     * from that index on, although other members may still hold them. Unlike {@link #truncateFrom()}, this covers
     * entries that never reached the WAL and entries replaced by a snapshot.
     */
    public long lostFrom() {
        return lostFrom;
    }

    /** The entries to append; their payloads are valid until {@code advance()}. */
    public EntryList entries() {
        return entries;
    }

    /** To be handed back with {@code onDurable} by each sync that begins after step 3. */
    public long logEpoch() {
        return logEpoch;
    }

    public MessageList messages() {
        return messages;
    }

    public boolean hasCommitted() {
        return committedFrom <= committedTo;
    }

    /** The first entry to be applied. */
    public long committedFrom() {
        return committedFrom;
    }

    /** The last entry to be applied; below {@link #committedFrom()} when there is none. */
    public long committedTo() {
        return committedTo;
    }

    public int readCount() {
        return readIds.size();
    }

    public long readRequestId(int place) {
        return readIds.getLong(place);
    }

    /** The log index that must be applied before the read is served. */
    public long readIndex(int place) {
        return readIndices.getLong(place);
    }

    public int droppedReadCount() {
        return droppedReads.size();
    }

    public long droppedReadId(int place) {
        return droppedReads.getLong(place);
    }

    /** Whether the role, term or leader has changed since the last batch; the core has the new values. */
    public boolean roleChanged() {
        return roleChanged;
    }
}
