package io.stele.node.peer;

import io.stele.consensus.Message;
import io.stele.consensus.MessageType;
import io.stele.consensus.log.Entry;
import io.stele.consensus.log.LogReader;
import io.stele.protocol.Crc32cAlgebra;
import io.stele.protocol.LongBuffer;
import io.stele.transport.peer.ChecksummedFrame;
import io.stele.transport.peer.codec.LogEntryEncoder;
import io.stele.transport.peer.codec.MessageHeaderEncoder;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * Makes frames of the consensus core's messages; see {@code peer-messages.xml}.
 *
 * <p>The entries of an append are read from the log here. Followers at the same index get equal appends, so the last
 * encoding is reused. One pass over each copied payload both verifies it and checksums the frame.
 */
public final class MessageWriter {
    private static final int INITIAL_LENGTH = 16 * 1024;
    private static final int ENTRY_HEADER_LENGTH =
            MessageHeaderEncoder.ENCODED_LENGTH + LogEntryEncoder.BLOCK_LENGTH + LogEntryEncoder.payloadHeaderLength();

    /** Compares the copy of an entry's payload with the log's record. */
    @FunctionalInterface
    public interface CopyCheck {
        /** Throws unless the record is intact and its payload has this CRC32C. */
        void verify(long logIndex, int payloadCrc);
    }

    private final CopyCheck check;
    private final AppendChecksum checksum = new AppendChecksum();
    private final ChecksummedFrame checksummed = new ChecksummedFrame();
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private final RaftEncoder raft = new RaftEncoder();
    private final LogEntryEncoder logEntry = new LogEntryEncoder();
    private final Entry entry = new Entry();
    private final ExpandableArrayBuffer reused = new ExpandableArrayBuffer(INITIAL_LENGTH);
    private MutableDirectBuffer buffer = reused;
    private boolean isChecksummed;
    private int length;

    private boolean holdsAppend;
    private long heldTerm;
    private long heldIndex;
    private long heldCommit;
    private long heldLossToken;
    private int heldCount;
    private boolean heldWantsReply;

    public MessageWriter(CopyCheck check) {
        this.check = check;
    }

    /** The frame is {@code [0, length())} of it, until the next call. */
    public DirectBuffer buffer() {
        return isChecksummed ? checksummed : buffer;
    }

    public int length() {
        return length;
    }

    /** Encodes a message that carries no entries. */
    public void write(Message source) {
        assert source.type() != MessageType.APPEND && source.type() != MessageType.SNAPSHOT;
        begin();
        length = raft.encode(source, buffer);
    }

    /** Encodes an append; false if the log does not hold its entries any more. */
    public boolean writeAppend(PendingAppend append, LogReader log) {
        if (isHeld(append)) {
            return true;
        }
        if (log.term(append.logIndex) != append.logTerm
                || append.logIndex + append.entryCount > log.lastIndex()
                || append.logIndex + 1 < log.firstIndex()) {
            return false;
        }
        begin();
        int at = raft.encode(append, buffer);
        checksum.begin();
        for (int i = 1; i <= append.entryCount; i++) {
            if (!log.read(append.logIndex + i, entry)) {
                return false;
            }
            at = putEntry(at);
            check.verify(entry.logIndex(), checksum.ofPayload(buffer, at - entry.length(), entry.length()));
        }
        length = at;
        isChecksummed = buffer == reused && length >= Crc32cAlgebra.WORTHWHILE_LENGTH;
        if (isChecksummed) {
            checksummed.reset(buffer, length, checksum.ofFrame(buffer, length));
        }
        hold(append);
        return true;
    }

    private void begin() {
        holdsAppend = false;
        isChecksummed = false;
        buffer = reused;
    }

    private int putEntry(int at) {
        MutableDirectBuffer target = LongBuffer.orReused(reused, at + ENTRY_HEADER_LENGTH + entry.length());
        if (target != buffer) { // Raft sends a long entry alone, so this copies the message's header only
            target.putBytes(0, buffer, 0, at);
            buffer = target;
        }
        logEntry.wrapAndApplyHeader(target, at, header).term(entry.term()).entryType(entry.type());
        if (entry.length() > 0) {
            logEntry.putPayload(entry.buffer(), entry.offset(), entry.length());
        } else {
            logEntry.putPayload(target, 0, 0);
        }
        return logEntry.limit();
    }

    private boolean isHeld(PendingAppend append) {
        return holdsAppend
                && heldTerm == append.term
                && heldIndex == append.logIndex
                && heldCommit == append.commit
                && heldLossToken == append.lossToken
                && heldCount == append.entryCount
                && heldWantsReply == append.wantsReply;
    }

    private void hold(PendingAppend append) {
        holdsAppend = true;
        heldTerm = append.term;
        heldIndex = append.logIndex;
        heldCommit = append.commit;
        heldLossToken = append.lossToken;
        heldCount = append.entryCount;
        heldWantsReply = append.wantsReply;
    }
}
