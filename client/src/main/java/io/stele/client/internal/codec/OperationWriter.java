package io.stele.client.internal.codec;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.stele.client.BufferCodec;
import io.stele.client.Bytes;
import io.stele.client.Codec;
import io.stele.client.Compare;
import io.stele.client.DeleteOptions;
import io.stele.client.GetOptions;
import io.stele.client.Op;
import io.stele.client.PutOptions;
import io.stele.client.internal.value.DeleteFields;
import io.stele.client.internal.value.GetFields;
import io.stele.client.internal.value.KeyRange;
import io.stele.client.internal.value.Values;
import io.stele.protocol.HeapBuffer;
import io.stele.protocol.RequestEncoder;
import io.stele.protocol.RequestFrame;
import io.stele.protocol.codec.CompareResult;
import io.stele.protocol.codec.CompareTarget;
import io.stele.protocol.codec.MessageHeaderEncoder;
import io.stele.protocol.codec.RangeRequestEncoder;
import io.stele.protocol.codec.SelectRequestEncoder;
import java.io.IOException;
import java.util.Objects;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Encodes the gets, puts, deletes and transactions of one {@code Request}, and notes what kind of request they make.
 */
public final class OperationWriter extends RequestEncoder<Void> {
    /** A range has the longest block. */
    private static final int HEAD_LENGTH_MAX = MessageHeaderEncoder.ENCODED_LENGTH + RangeRequestEncoder.BLOCK_LENGTH;

    private final PooledBuffer memory;
    private final SelectRequestEncoder select = new SelectRequestEncoder();
    private final HeapBuffer view = new HeapBuffer(NO_BYTES);

    /** The end of the request, which is not copied while the request waits for capacity; or null. */
    private @Nullable Bytes deferredValue;

    /** The namespace of a {@code BufferRequest}. The keys of a future's request have their prefix already. */
    private Bytes prefix = Bytes.EMPTY;

    private Bytes prefixEnd = KeyRange.ZERO_BYTE;
    private int txnCount;
    private boolean hasWrite;
    private boolean hasOnlySingleKeys = true;
    private boolean hasLinearizable;
    private boolean hasSerializable;
    private boolean hasPrevious;

    OperationWriter(PooledBuffer memory) {
        super(memory.bytes);
        this.memory = memory;
    }

    @Override
    protected @Nullable Void request() {
        return null;
    }

    public void reset() {
        memory.release();
        view.wrap(NO_BYTES);
        limit = 0;
        deferredValue = null;
        enterNamespace(Bytes.EMPTY, KeyRange.ZERO_BYTE);
        txnCount = 0;
        hasWrite = false;
        hasOnlySingleKeys = true;
        hasLinearizable = false;
        hasSerializable = false;
        hasPrevious = false;
    }

    /** Until {@link #reset}, keys and ranges are translated as {@code Namespace} does it, but without garbage. */
    public void enterNamespace(Bytes start, Bytes end) {
        prefix = start;
        prefixEnd = end;
    }

    /** Points the frame at the encoded bytes. Returns their length, which includes a deferred value. */
    int seal(HeapBuffer frame) {
        memory.trim(limit); // back pressure does not count what a codec has reserved in vain
        view.wrap(NO_BYTES);
        frame.wrap(buffer, 0, limit);
        return limit + (deferredValue == null ? 0 : LENGTH_LENGTH + deferredValue.length());
    }

    /** A nested transaction goes through the log like a write. */
    boolean isWrite() {
        return hasWrite || txnCount > 1;
    }

    boolean isSerializable() {
        return !isWrite() && hasSerializable && !hasLinearizable;
    }

    boolean isPointRead() {
        return !isWrite() && hasOnlySingleKeys && hasSerializable != hasLinearizable;
    }

    boolean returnsPairs() {
        return hasSerializable || hasLinearizable || hasPrevious;
    }

    public void deferValue(Bytes value) {
        deferredValue = Objects.requireNonNull(value);
    }

    /** Returns whether there was one. */
    boolean appendDeferredValue() {
        if (deferredValue == null) {
            return false;
        }
        field(deferredValue);
        deferredValue = null;
        return true;
    }

    public void op(Op op, int depth) {
        if (op instanceof Op.Put put) {
            beginPut(put.key(), put.options());
            field(put.value());
        } else if (op instanceof Op.Get get) {
            get(get.key(), get.options());
        } else if (op instanceof Op.Delete delete) {
            delete(viewOf(delete.key()), 0, delete.key().length(), delete.options());
        } else {
            txn((Op.Txn) op, depth);
        }
    }

    private void txn(Op.Txn txn, int depth) {
        if (depth > RequestFrame.TXN_DEPTH_MAX) {
            throw new IllegalArgumentException("transactions nested deeper than " + RequestFrame.TXN_DEPTH_MAX);
        }
        int offset = beginTxn();
        for (Compare condition : txn.compares()) {
            beginCompare(condition.target(), condition.result(), condition.number());
            field(condition.key());
            field(condition.end());
            field(condition.value());
        }
        txn.success().forEach(op -> op(op, depth + 1));
        txn.failure().forEach(op -> op(op, depth + 1));
        endTxn(
                offset,
                txn.compares().size(),
                txn.success().size(),
                txn.failure().size());
    }

    /** Returns the offset for {@link #endTxn}. The comparisons and both branches follow. */
    public int beginTxn() {
        int offset = limit;
        txnCount++;
        memory.reserve(limit, HEAD_LENGTH_MAX);
        appendTxn(0, 0, 0);
        return offset;
    }

    public void endTxn(int offset, int compareCount, int successCount, int failureCount) {
        int end = limit;
        limit = offset;
        appendTxn(compareCount, successCount, failureCount);
        limit = end;
        hasOnlySingleKeys &= compareCount == 0 && failureCount == 0;
    }

    /** The key, the range end and the value follow. */
    public void beginCompare(CompareTarget target, CompareResult result, long number) {
        memory.reserve(limit, HEAD_LENGTH_MAX);
        appendCompare(target, result, number);
    }

    public void beginPut(Bytes key, PutOptions options) {
        beginPut(viewOf(key), 0, key.length(), options);
    }

    /** The value follows. */
    public void beginPut(DirectBuffer key, int offset, int length, PutOptions options) {
        hasWrite = true;
        hasPrevious |= options.previous();
        memory.reserve(limit, HEAD_LENGTH_MAX);
        appendPut(options.lease(), options.previous(), options.ignoreValue(), options.ignoreLease());
        key(key, offset, length, KeyRange.ONE);
    }

    /** Appends a value of zeros, and returns a view of it that is valid until the next call. */
    public MutableDirectBuffer claimValue(int length) {
        if (length < 0) {
            throw new IllegalArgumentException("a value cannot have " + length + " bytes");
        }
        int offset = beginField(length);
        view.wrap(buffer, offset, length);
        view.setMemory(0, length, (byte) 0); // a gap must not carry the bytes of an earlier request
        return view;
    }

    public <T> void value(T value, Codec<T> codec) throws IOException {
        Objects.requireNonNull(value, "the value is null");
        if (codec instanceof BufferCodec<T> inPlace) {
            int start = limit;
            int lengthMax = inPlace.maxLength(value);
            int length = Objects.checkIndex(inPlace.encode(value, claimValue(lengthMax), 0), lengthMax + 1);
            limit = start;
            beginField(length);
        } else {
            field(Values.wrap(codec.encode(value)));
        }
    }

    public void delete(DirectBuffer key, int offset, int length, DeleteOptions given) {
        DeleteFields options = Values.fields(given);
        hasWrite = true;
        hasPrevious |= options.previous();
        memory.reserve(limit, HEAD_LENGTH_MAX);
        appendDelete(options.previous());
        range(key, offset, length, options.range(), options.end(Bytes.EMPTY));
    }

    public void get(Bytes key, GetOptions options) {
        get(viewOf(key), 0, key.length(), options);
    }

    public void get(DirectBuffer key, int offset, int length, GetOptions given) {
        GetFields options = Values.fields(given);
        boolean hasSelector = options.selector != null;
        hasOnlySingleKeys &= options.range == KeyRange.ONE && !hasSelector;
        hasSerializable |= options.serializable;
        hasLinearizable |= !options.serializable;
        memory.reserve(limit, HEAD_LENGTH_MAX);
        if (hasSelector) {
            beginSelect(options);
        } else {
            appendRange(options.revision, options.limit, options.keysOnly, options.countOnly, options.serializable)
                    .minModRevision(options.minModRevision)
                    .maxModRevision(options.maxModRevision)
                    .minCreateRevision(options.minCreateRevision)
                    .maxCreateRevision(options.maxCreateRevision)
                    .sortOrder(options.sortOrder)
                    .sortTarget(options.sortTarget);
        }
        range(key, offset, length, options.range, options.end(Bytes.EMPTY));
        if (hasSelector) {
            field(Objects.requireNonNull(options.selector));
        }
    }

    private void beginSelect(GetFields options) {
        if (txnCount > 0) {
            throw new IllegalArgumentException("a selector cannot be used in a transaction");
        }
        if (!options.isInKeyOrder() || options.hasRevisionBounds()) {
            throw new IllegalArgumentException("a selector cannot be combined with sorting or with revision bounds");
        }
        select.wrapAndApplyHeader(buffer, limit, header);
        select.correlationId(0).revision(options.revision).pairLimit(options.limit);
        select.flags()
                .clear()
                .keysOnly(options.keysOnly)
                .countOnly(options.countOnly)
                .serializable(options.serializable)
                .skipCount(options.skipsCount);
        limit = select.limit();
    }

    /** Appends a range's start and end. Only the end of a prefix depends on the key; see {@link Bytes#prefixEnd}. */
    private void range(DirectBuffer key, int offset, int length, KeyRange range, Bytes endOfEmptyKey) {
        if (length == 0 && prefix.isEmpty()) {
            field(range.start(Bytes.EMPTY));
        } else {
            key(key, offset, length, range);
        }
        int endLength = range == KeyRange.PREFIX ? length : 0;
        while (endLength > 0 && key.getByte(offset + endLength - 1) == (byte) 0xFF) {
            endLength--;
        }
        if (endLength > 0) {
            prefixed(key, offset, endLength);
            buffer.putByte(limit - 1, (byte) (buffer.getByte(limit - 1) + 1));
        } else if (range == KeyRange.ONE) {
            field(Bytes.EMPTY);
        } else if (endOfEmptyKey.equals(KeyRange.ZERO_BYTE)) {
            field(prefixEnd);
        } else {
            int start = beginPrefixed(endOfEmptyKey.length());
            buffer.putBytes(start, Values.array(endOfEmptyKey));
        }
    }

    /** Appends a single key, or the start of a range. */
    public void key(DirectBuffer key, int offset, int length, KeyRange range) {
        if (!prefix.isEmpty()) {
            range.checkKey(length);
        }
        prefixed(key, offset, length);
    }

    private void prefixed(DirectBuffer key, int offset, int length) {
        key.boundsCheck(offset, length);
        buffer.putBytes(beginPrefixed(length), key, offset, length);
    }

    /** Begins a field with the namespace's prefix. Returns the offset of the bytes that follow it. */
    private int beginPrefixed(int length) {
        int offset = beginField(Math.addExact(prefix.length(), length));
        if (!prefix.isEmpty()) {
            buffer.putBytes(offset, Values.array(prefix));
        }
        return offset + prefix.length();
    }

    public void field(Bytes bytes) {
        buffer.putBytes(beginField(bytes.length()), Values.array(bytes));
    }

    public void field(DirectBuffer bytes, int offset, int length) {
        bytes.boundsCheck(offset, length);
        buffer.putBytes(beginField(length), bytes, offset, length);
    }

    /** Returns the offset of the field's bytes. */
    private int beginField(int length) {
        memory.reserve(limit, Math.addExact(LENGTH_LENGTH, length));
        buffer.putInt(limit, length, LITTLE_ENDIAN);
        limit += LENGTH_LENGTH + length;
        return limit - length;
    }

    private DirectBuffer viewOf(Bytes bytes) {
        view.wrap(Values.array(bytes));
        return view;
    }
}
