package io.stele.machine.record;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.stele.storage.page.layout.Slice;
import org.agrona.BufferUtil;
import org.agrona.DirectBuffer;
import org.agrona.UnsafeApi;

/**
 * A 128-bit sum over all live keys, leases and sessions, maintained incrementally by adding and subtracting hashes. It
 * is the same on every member at the same log index, whatever the order of changes. It detects accidental corruption,
 * not attacks.
 */
public final class StateDigest {
    private static final long SEED_LOW = 0x243F6A8885A308D3L;
    private static final long SEED_HIGH = 0x13198A2E03707344L;
    private static final long SEED_VALUE = 0xA4093822299F31D0L;
    private static final long LEASE_TAG = 0x082EFA98EC4E6C89L;
    private static final long SLOT_TAG = 0x452821E638D01377L;
    private static final long OWNER_SEQUENCE = -1;
    private static final long FACTOR_A = 0x9E3779B97F4A7C15L;
    private static final long FACTOR_B = 0xD6E8FEB86659FD93L;
    private static final long FACTOR_C = 0xC2B2AE3D27D4EB4FL;

    private long low;
    private long high;

    public void load(long newLow, long newHigh) {
        low = newLow;
        high = newHigh;
    }

    public long low() {
        return low;
    }

    public long high() {
        return high;
    }

    public void addKey(DirectBuffer key, int offset, int length, KeyRecord record) {
        replaceKey(key, offset, length, null, record);
    }

    public void removeKey(DirectBuffer key, int offset, int length, KeyRecord record) {
        long keyLow = recordSum(hash(SEED_LOW, key, offset, length), record);
        minus(keyLow, recordSum(hash(SEED_HIGH, key, offset, length), record));
    }

    /** Removes a key's version, if there is one, and adds the one that follows it. */
    public void replaceKey(DirectBuffer key, int offset, int length, KeyRecord old, KeyRecord next) {
        long hashLow = hash(SEED_LOW, key, offset, length);
        long hashHigh = hash(SEED_HIGH, key, offset, length);
        if (old != null) {
            minus(recordSum(hashLow, old), recordSum(hashHigh, old));
        }
        plus(recordSum(hashLow, next), recordSum(hashHigh, next));
    }

    public void addLease(long leaseId, long ttl) {
        plus(leaseSum(SEED_LOW, leaseId, ttl), leaseSum(SEED_HIGH, leaseId, ttl));
    }

    /** Adds any other tree entry of the state. {@code kind} must be unique to its tree. */
    public void addEntry(long kind, DirectBuffer key, int keyLength, DirectBuffer value, int offset, int length) {
        long hash = hash(kind, key, 0, keyLength);
        plus(hash(SEED_LOW ^ hash, value, offset, length), hash(SEED_HIGH ^ hash, value, offset, length));
    }

    public void removeEntry(long kind, DirectBuffer key, int keyLength, DirectBuffer value, int offset, int length) {
        long hash = hash(kind, key, 0, keyLength);
        minus(hash(SEED_LOW ^ hash, value, offset, length), hash(SEED_HIGH ^ hash, value, offset, length));
    }

    public void removeLease(long leaseId, long ttl) {
        minus(leaseSum(SEED_LOW, leaseId, ttl), leaseSum(SEED_HIGH, leaseId, ttl));
    }

    /** Adds a session's slot; sequence 0 stands for the session itself. */
    public void addSlot(long sessionId, long sequence, long outcome) {
        plus(slotSum(SEED_LOW, sessionId, sequence, outcome), slotSum(SEED_HIGH, sessionId, sequence, outcome));
    }

    /** Adds an entry of the session tree. Stored replies are not hashed; their slots are. */
    public void addSession(long sessionId, int kind, Slice value) {
        if (kind == SessionDescriptor.HEAD) {
            addSlot(sessionId, 0, SessionDescriptor.index(value.buffer(), value.offset()));
        } else if (kind == SessionDescriptor.OWNER) {
            addSlot(sessionId, OWNER_SEQUENCE, valueHash(value.buffer(), value.offset(), value.length()));
        } else if (SessionDescriptor.isTile(kind)) {
            for (int i = 0; i < SessionDescriptor.SLOTS_PER_TILE; i++) {
                int at = value.offset() + SessionDescriptor.slotAt(i);
                long sequence = SessionDescriptor.sequence(value.buffer(), at);
                if (sequence != 0) {
                    addSlot(sessionId, sequence, SessionDescriptor.outcome(value.buffer(), at));
                }
            }
        }
    }

    public void removeSessionOwner(long sessionId, Slice owner) {
        removeSlot(sessionId, OWNER_SEQUENCE, valueHash(owner.buffer(), owner.offset(), owner.length()));
    }

    public void removeSlot(long sessionId, long sequence, long outcome) {
        minus(slotSum(SEED_LOW, sessionId, sequence, outcome), slotSum(SEED_HIGH, sessionId, sequence, outcome));
    }

    public static long valueHash(DirectBuffer value, int offset, int length) {
        return hash(SEED_VALUE, value, offset, length);
    }

    private void plus(long addLow, long addHigh) {
        long sum = low + addLow;
        high += addHigh + (Long.compareUnsigned(sum, low) < 0 ? 1 : 0);
        low = sum;
    }

    private void minus(long subtractLow, long subtractHigh) {
        high -= subtractHigh + (Long.compareUnsigned(low, subtractLow) < 0 ? 1 : 0);
        low -= subtractLow;
    }

    private static long recordSum(long keyHash, KeyRecord record) {
        long sum = fold(keyHash ^ record.modRevision, FACTOR_A) + record.modSubRevision;
        sum = fold(sum ^ record.createRevision, FACTOR_B);
        sum = fold(sum ^ record.version, FACTOR_C);
        sum = fold(sum ^ record.lease, FACTOR_A);
        return fold(sum ^ record.valueHash, FACTOR_B);
    }

    private static long leaseSum(long seed, long leaseId, long ttl) {
        return fold(fold(seed ^ LEASE_TAG ^ leaseId, FACTOR_A) ^ ttl, FACTOR_B);
    }

    private static long slotSum(long seed, long sessionId, long sequence, long outcome) {
        long sum = fold(seed ^ SLOT_TAG ^ sessionId, FACTOR_A);
        return fold(fold(sum ^ sequence, FACTOR_B) ^ outcome, FACTOR_C);
    }

    /** Hashes three numbers. */
    public static long hash(long seed, long first, long second, long third) {
        long hash = fold(seed ^ first, FACTOR_A);
        hash = fold(hash ^ second, FACTOR_B);
        return fold(hash ^ third, FACTOR_C);
    }

    public static long hash(long seed, DirectBuffer buffer, int offset, int length) {
        return hashFrom(fold(seed ^ length, FACTOR_C), buffer, offset, offset + length);
    }

    /**
     * Computes {@link #valueHash} and {@link #hash} in one pass, into elements 0 and 1. The steps of one hash depend on
     * each other, so the processor computes the second hash almost for free meanwhile.
     */
    public static void hashBoth(long seed, DirectBuffer value, int offset, int length, long[] into) {
        long first = fold(SEED_VALUE ^ length, FACTOR_C);
        long second = fold(seed ^ length, FACTOR_C);
        int stepCount = length / (2 * Long.BYTES);
        int tail = offset + stepCount * 2 * Long.BYTES;
        value.boundsCheck(offset, length); // once: a check for each word would take a third of the time
        byte[] array = value.byteArray();
        long address = value.addressOffset() + offset;
        for (int i = 0; i < stepCount; i++, address += 2 * Long.BYTES) { // a counted loop, which the JIT unrolls
            long low = word(array, address);
            long high = word(array, address + Long.BYTES);
            first = step(first, low, high);
            second = step(second, low, high);
        }
        into[0] = hashFrom(first, value, tail, offset + length);
        into[1] = hashFrom(second, value, tail, offset + length);
    }

    private static long word(byte[] array, long address) {
        long word = UnsafeApi.getLong(array, address);
        return BufferUtil.NATIVE_BYTE_ORDER == LITTLE_ENDIAN ? word : Long.reverseBytes(word);
    }

    private static long step(long hash, long low, long high) {
        return fold(hash ^ low, FACTOR_A) ^ fold(high + hash, FACTOR_B);
    }

    private static long hashFrom(long state, DirectBuffer buffer, int offset, int end) {
        long hash = state;
        buffer.boundsCheck(offset, end - offset);
        byte[] array = buffer.byteArray();
        long base = buffer.addressOffset();
        int at = offset;
        for (; end - at >= 2 * Long.BYTES; at += 2 * Long.BYTES) {
            hash = step(hash, word(array, base + at), word(array, base + at + Long.BYTES));
        }
        if (end - at >= Long.BYTES) {
            hash = fold(hash ^ word(array, base + at), FACTOR_C);
            at += Long.BYTES;
        }
        long tail = 0;
        for (int shift = 0; at < end; at++, shift += Byte.SIZE) {
            tail |= (UnsafeApi.getByte(array, base + at) & 0xFFL) << shift;
        }
        return fold(hash ^ tail, FACTOR_B);
    }

    private static long fold(long value, long factor) {
        long mixed = value ^ (value >>> 32);
        return (mixed * factor) ^ Math.multiplyHigh(mixed, factor) ^ value;
    }
}
