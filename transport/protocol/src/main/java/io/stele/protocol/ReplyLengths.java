package io.stele.protocol;

import io.stele.protocol.codec.KeyValueEncoder;
import io.stele.protocol.codec.MessageHeaderEncoder;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.collections.LongArrayList;

/**
 * What a long reply will contain, measured before its first byte is sent. gRPC and protobuf put a length before each
 * message, so the gateway needs this to stream a response.
 *
 * <p>A reply is a sequence of heads, such as a TxnReply or a RangeReply. Each head is followed by its items: pairs,
 * bare keys or leases. This class has the heads as they will be sent, and for each the number of its items and their
 * length as a repeated field of etcd's response.
 */
public final class ReplyLengths {
    private static final int NATIVE_PAIR_LENGTH =
            MessageHeaderEncoder.ENCODED_LENGTH + KeyValueEncoder.BLOCK_LENGTH + 2 * KeyValueEncoder.keyHeaderLength();

    private final ExpandableArrayBuffer heads = new ExpandableArrayBuffer();
    private final LongArrayList itemCounts = new LongArrayList();
    private final LongArrayList itemLengths = new LongArrayList();
    private int headsLength;
    private long openCount;
    private long openLength;
    private long nativePairsLength;
    private int longestItem;

    /** Adds a pair to the head that {@link #endHead} adds next. */
    public void addPair(int keyLength, int valueLength, long create, long mod, long version, long lease) {
        nativePairsLength += NATIVE_PAIR_LENGTH + keyLength + valueLength;
        addItem(bytes(keyLength) + number(create) + number(mod) + number(version) + bytes(valueLength) + number(lease));
    }

    /** Likewise a key that is attached to a lease. */
    public void addKey(int keyLength) {
        nativePairsLength += NATIVE_PAIR_LENGTH + keyLength;
        addItem(keyLength);
    }

    /** Likewise one lease of a list. */
    public void addLease(long leaseId) {
        addItem(number(leaseId));
    }

    private void addItem(int length) {
        openCount++;
        openLength += 1 + varintLength(length) + length;
        longestItem = Math.max(longestItem, length);
    }

    /** Adds a head, whose items are those that were added since the previous head. */
    public void endHead(DirectBuffer message, int offset, int length) {
        heads.putBytes(headsLength, message, offset, length);
        headsLength += length;
        itemCounts.addLong(openCount);
        itemLengths.addLong(openLength);
        openCount = 0;
        openLength = 0;
    }

    /** The items that were added since the last head. */
    public long openCount() {
        return openCount;
    }

    /** A new sequence before the first head. */
    public MessageSequence heads() {
        return new MessageSequence().wrap(heads, 0, headsLength);
    }

    /** The number of items of the head at this position among the heads. */
    public long itemCount(int head) {
        return itemCounts.getLong(head);
    }

    /** Their length in protobuf, each with its tag and its length prefix. */
    public long itemsLength(int head) {
        return itemLengths.getLong(head);
    }

    /** The length in protobuf of the longest item. */
    public int longestItem() {
        return longestItem;
    }

    /** The length of the heads, pairs and keys so far in the native protocol. */
    public long nativeLength() {
        return headsLength + nativePairsLength;
    }

    /** The bytes that protobuf takes for a number. */
    public static int varintLength(long value) {
        return (Long.SIZE - Long.numberOfLeadingZeros(value | 1) + 6) / 7;
    }

    private static int bytes(int length) {
        return length == 0 ? 0 : 1 + varintLength(length) + length;
    }

    private static int number(long value) {
        return value == 0 ? 0 : 1 + varintLength(value);
    }
}
