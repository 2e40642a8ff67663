package io.stele.machine.record;

import static java.nio.ByteOrder.BIG_ENDIAN;
import static java.nio.ByteOrder.LITTLE_ENDIAN;

import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * Entries of the tree of client sessions.
 *
 * <pre>
 *   key:   | session id, 8 big endian | kind 1 |
 *
 *   kind                what                        value, little endian
 *   0                   the session; counted        | openedIndex 8 |
 *   1 .. 8              a tile: 16 slots            | usedIndex 8 | slot 0 | slot 1 | ... | slot 15 |
 *   9                   the owner, if it has one    user name, UTF-8; feature level 2
 *   128 .. 255          a reply, whole; of slot     the frame, its correlation id and its term 0
 *                       kind - 128                  or its ReplySummary; feature level 7
 *
 *   slot:  | sequence 8 | outcome 8: kind of outcome in the two highest bits, revision |
 *   outcome of the kind CHARGED:  | kind 2 bits | the revision's low 50 bits | charge in bytes, 12 bits |
 *                                 the charge is 0 for a summary
 * </pre>
 *
 * <p>Sequence s has slot s mod {@value #SLOT_COUNT}. A slot remembers the highest sequence it has seen, and what
 * became of it; sequence 0 is none. usedIndex: the log index of the last write of one of the tile's slots.
 */
public final class SessionDescriptor {
    public static final int SLOT_COUNT = 128;
    public static final int SLOTS_PER_TILE = 16;
    public static final int KEY_LENGTH = 9;
    public static final int TILE_LENGTH = 8 + SLOTS_PER_TILE * 16;
    public static final int HEAD_LENGTH = 8;

    public static final int HEAD = 0;
    static final int FIRST_TILE = 1;
    public static final int OWNER = 9;
    public static final int FIRST_REPLY = 128;

    /** A put without a previous pair, whose reply can be rebuilt from the revision. */
    public static final int PUT = 0;
    /** The reply has an entry of its own, which does not count towards the total of stored replies. */
    public static final int KEPT = 1;
    /** Below feature level 7: the write has run, but its reply was not stored. */
    public static final int NOT_KEPT = 2;

    /** From feature level 6 on: like {@link #KEPT}, but the reply counts towards the total of stored replies. */
    private static final int CHARGED = 3;

    private static final int CHARGE_BITS = 12;

    private static final int KIND_AT = 8;
    private static final int SLOTS_AT = 8;
    private static final int SLOT_LENGTH = 16;
    private static final int OUTCOME_SHIFT = 62;
    private static final long REVISION_MASK = (1L << OUTCOME_SHIFT) - 1;

    private SessionDescriptor() {}

    public static void encodeKey(MutableDirectBuffer buffer, long sessionId, int kind) {
        buffer.putLong(0, sessionId, BIG_ENDIAN);
        buffer.putByte(KIND_AT, (byte) kind);
    }

    public static long sessionId(DirectBuffer key, int offset) {
        return key.getLong(offset, BIG_ENDIAN);
    }

    public static int kind(DirectBuffer key, int offset) {
        return key.getByte(offset + KIND_AT) & 0xFF;
    }

    public static int slot(long sequence) {
        return (int) (sequence % SLOT_COUNT);
    }

    public static int tileKind(int slot) {
        return FIRST_TILE + slot / SLOTS_PER_TILE;
    }

    public static boolean isTile(int kind) {
        return kind >= FIRST_TILE && kind < FIRST_TILE + SLOT_COUNT / SLOTS_PER_TILE;
    }

    /** Of a head: the log index at which it was opened; of a tile: at which it was used last. */
    public static long index(DirectBuffer value, int offset) {
        return value.getLong(offset, LITTLE_ENDIAN);
    }

    public static void index(MutableDirectBuffer value, long logIndex) {
        value.putLong(0, logIndex, LITTLE_ENDIAN);
    }

    /** Where a slot begins, in the value of its tile. */
    public static int slotAt(int slot) {
        return SLOTS_AT + slot % SLOTS_PER_TILE * SLOT_LENGTH;
    }

    public static long sequence(DirectBuffer value, int slotAt) {
        return value.getLong(slotAt, LITTLE_ENDIAN);
    }

    public static long outcome(DirectBuffer value, int slotAt) {
        return value.getLong(slotAt + Long.BYTES, LITTLE_ENDIAN);
    }

    public static void encodeSlot(MutableDirectBuffer value, int slotAt, long sequence, long outcome) {
        value.putLong(slotAt, sequence, LITTLE_ENDIAN);
        value.putLong(slotAt + Long.BYTES, outcome, LITTLE_ENDIAN);
    }

    public static long outcome(int kind, long revision) {
        return (long) kind << OUTCOME_SHIFT | revision;
    }

    public static long chargedOutcome(long revision, int charge) {
        assert charge > 0 && charge < 1 << CHARGE_BITS : charge;
        return outcome(CHARGED, (revision << CHARGE_BITS | charge) & REVISION_MASK);
    }

    public static long summaryOutcome(long revision) {
        return outcome(CHARGED, (revision << CHARGE_BITS) & REVISION_MASK);
    }

    /** Whether the slot's entry is the summary of its reply. */
    public static boolean isSummary(long outcome) {
        return outcomeKind(outcome) == CHARGED && charge(outcome) == 0;
    }

    /** Whether the slot's reply, or its summary, has an entry of its own. */
    public static boolean hasReply(long outcome) {
        return outcomeKind(outcome) == KEPT || outcomeKind(outcome) == CHARGED;
    }

    public static int charge(long outcome) {
        return outcomeKind(outcome) == CHARGED ? (int) outcome & ((1 << CHARGE_BITS) - 1) : 0;
    }

    /** The sum of the charges of a tile's slots. */
    public static int tileCharge(DirectBuffer tile, int offset) {
        int sum = 0;
        for (int i = 0; i < SLOTS_PER_TILE; i++) {
            sum += charge(outcome(tile, offset + slotAt(i)));
        }
        return sum;
    }

    public static int outcomeKind(long outcome) {
        return (int) (outcome >>> OUTCOME_SHIFT);
    }

    public static long outcomeRevision(long outcome) {
        return outcome & REVISION_MASK;
    }
}
