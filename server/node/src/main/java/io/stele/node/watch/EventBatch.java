package io.stele.node.watch;

import io.stele.machine.MachineView;
import io.stele.machine.history.HistoryReader;
import io.stele.machine.record.RevisionView;
import io.stele.protocol.LongBuffer;
import io.stele.protocol.codec.KeyValueEncoder;
import io.stele.protocol.codec.MessageHeaderEncoder;
import java.util.Arrays;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableDirectByteBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * A view of consecutive events to deliver. Previous values are looked up and encoded once, when the first watcher needs
 * them.
 */
final class EventBatch {
    private static final int NOT_READ = -1;
    private static final int KEPT_LENGTH = LongBuffer.HEAP_LENGTH_MAX;
    private static final int PAIR_OVERHEAD =
            MessageHeaderEncoder.ENCODED_LENGTH + KeyValueEncoder.BLOCK_LENGTH + 2 * Integer.BYTES;

    /** Bounds the previous values: a short event may replace a long value, and watchers may need different ones. */
    private static final int PREVIOUS_BYTES_MAX = 8 * 1024 * 1024;

    private final int eventsMax;
    private final int bytesMax;
    private final int[] offsets;
    private final int[] previousOffsets;
    private final int[] previousLengths;
    private final RevisionView previous = new RevisionView();
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private final KeyValueEncoder keyValue = new KeyValueEncoder();
    private HistoryReader history;
    private MachineView machine;
    private DirectBuffer buffer;
    private MutableDirectBuffer previousBuffer = new ExpandableDirectByteBuffer(4096);
    private int previousEnd;
    private int count;
    private int bytes;

    EventBatch(int eventsMax, int bytesMax) {
        this.eventsMax = eventsMax;
        this.bytesMax = bytesMax;
        offsets = new int[eventsMax];
        previousOffsets = new int[eventsMax];
        previousLengths = new int[eventsMax];
    }

    void source(MachineView value, HistoryReader reader) {
        machine = value;
        history = reader;
    }

    /** Events up to this revision have no previous values. */
    long compactRevision() {
        return machine.compactRevision();
    }

    /** Empties the batch; the next events are in this buffer. */
    void begin(DirectBuffer events) {
        buffer = events;
        count = 0;
        bytes = 0;
        previousEnd = 0;
        if (previousBuffer.capacity() > KEPT_LENGTH) {
            previousBuffer = new ExpandableDirectByteBuffer(4096);
        }
    }

    /** Adds the record at this offset, unless the batch is full; the first one always fits. */
    boolean add(int offset) {
        int length = EventRecordDescriptor.length(buffer, offset);
        if (count == eventsMax || (count > 0 && (bytes + length > bytesMax || isBoundary(offset)))) {
            return false;
        }
        offsets[count] = offset;
        previousOffsets[count] = NOT_READ;
        count++;
        bytes += length;
        return true;
    }

    /** Connections at different positions end their batches at the same events, and can share frames from there on. */
    private boolean isBoundary(int offset) {
        int sub = EventRecordDescriptor.sub(buffer, offset);
        return (sub == 0 ? EventRecordDescriptor.main(buffer, offset) : sub) % eventsMax == 0;
    }

    int count() {
        return count;
    }

    /** Bytes of the events, including their headers. */
    int bytes() {
        return bytes;
    }

    DirectBuffer buffer() {
        return buffer;
    }

    long main(int event) {
        return EventRecordDescriptor.main(buffer, offsets[event]);
    }

    int sub(int event) {
        return EventRecordDescriptor.sub(buffer, offsets[event]);
    }

    boolean isLast(int event) {
        return EventRecordDescriptor.isLast(buffer, offsets[event]);
    }

    boolean isOnly(int event) {
        return EventRecordDescriptor.isOnly(buffer, offsets[event]);
    }

    boolean isDeletion(int event) {
        return EventRecordDescriptor.isDeletion(buffer, offsets[event]);
    }

    int keyOffset(int event) {
        return EventRecordDescriptor.keyOffset(offsets[event]);
    }

    int keyLength(int event) {
        return EventRecordDescriptor.keyLength(buffer, offsets[event]);
    }

    int valueOffset(int event) {
        return EventRecordDescriptor.valueOffset(buffer, offsets[event]);
    }

    int valueLength(int event) {
        return EventRecordDescriptor.valueLength(buffer, offsets[event]);
    }

    /** The revision of the version that the event replaced; 0 if there is none. */
    long previousMain(int event) {
        return EventRecordDescriptor.previousMain(buffer, offsets[event]);
    }

    int previousSub(int event) {
        return EventRecordDescriptor.previousSub(buffer, offsets[event]);
    }

    /** Reads the version that the event replaced, which must not be swept; false if the key did not exist. */
    boolean readReplaced(int event, RevisionView into) {
        long main = previousMain(event);
        return main != 0 && !history.version(main, previousSub(event), into).isTombstone();
    }

    int wireOffset(int event) {
        return offsets[event] + EventRecordDescriptor.HEADER_LENGTH;
    }

    int wireLength(int event) {
        return EventRecordDescriptor.wireLength(buffer, offsets[event]);
    }

    /** Length of the pair from before the change, a KeyValue message in {@link #previousBuffer}; 0: there is none. */
    int previousLength(int event) {
        if (previousOffsets[event] == NOT_READ) {
            if (previousEnd > PREVIOUS_BYTES_MAX) { // safe: each value is copied right after its lookup
                Arrays.fill(previousOffsets, 0, count, NOT_READ);
                previousEnd = 0;
            }
            previousOffsets[event] = previousEnd;
            previousLengths[event] = encodePrevious(offsets[event]);
            previousEnd += previousLengths[event];
        }
        return previousLengths[event];
    }

    int previousOffset(int event) {
        return previousOffsets[event];
    }

    DirectBuffer previousBuffer() {
        return previousBuffer;
    }

    private int encodePrevious(int offset) {
        long main = EventRecordDescriptor.previousMain(buffer, offset);
        int sub = EventRecordDescriptor.previousSub(buffer, offset);
        if (!history.before(EventRecordDescriptor.main(buffer, offset), main, sub, previous)) {
            return 0;
        }
        previousBuffer = LongBuffer.expanded(
                previousBuffer, previousEnd, PAIR_OVERHEAD + previous.keyLength() + previous.valueLength());
        keyValue.wrapAndApplyHeader(previousBuffer, previousEnd, header)
                .createRevision(previous.createRevision())
                .modRevision(history.foundMain())
                .version(previous.version())
                .lease(previous.lease());
        keyValue.putKey(previous.buffer(), previous.keyOffset(), previous.keyLength());
        keyValue.putValue(previous.buffer(), previous.valueOffset(), previous.valueLength());
        return keyValue.limit() - previousEnd;
    }
}
