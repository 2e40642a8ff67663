package io.stele.machine;

import static io.stele.machine.record.SessionDescriptor.HEAD;
import static io.stele.machine.record.SessionDescriptor.KEPT;
import static io.stele.machine.record.SessionDescriptor.KEY_LENGTH;
import static io.stele.machine.record.SessionDescriptor.NOT_KEPT;
import static io.stele.machine.record.SessionDescriptor.PUT;
import static io.stele.machine.record.SessionDescriptor.TILE_LENGTH;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.stele.machine.auth.TokenTable;
import io.stele.machine.kv.KeySpace;
import io.stele.machine.kv.ReplyEncoder;
import io.stele.machine.record.MachineMetadata;
import io.stele.machine.record.SessionDescriptor;
import io.stele.machine.record.StateDigest;
import io.stele.machine.record.TreeIds;
import io.stele.machine.request.RequestType;
import io.stele.storage.page.BTree;
import io.stele.storage.page.PageStore;
import io.stele.storage.page.cursor.Cursor;
import io.stele.storage.page.layout.Slice;
import io.stele.transport.MessageSequence;
import io.stele.transport.RequestFrame;
import io.stele.transport.codec.MessageHeaderDecoder;
import io.stele.transport.codec.PutReplyDecoder;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;
import org.agrona.collections.Long2ObjectHashMap;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Deduplicates client writes: a retried write gets its stored reply and is not applied again.
 *
 * <p>A session has {@value SessionDescriptor#SLOT_COUNT} slots, each of which records the last write whose sequence
 * maps to it. The client reuses a slot only after the previous write in it was answered or abandoned. So a higher
 * sequence is new, an equal one is a retry, and a lower one is obsolete. Replies need no acknowledgement to be dropped.
 *
 * <p>When the table is full, opening a session evicts the least recently used ones, by log index, as there is no clock
 * here. A reply that is too long is not stored; a retry then learns only that the write was applied.
 *
 * <p>A sliding window in place of the slots would need more state, and one stuck write would block the rest. Errors are
 * stored too, or a delayed duplicate could succeed after the client saw a failure.
 */
final class SessionTable {
    /** Longest reply that is kept. */
    static final int REPLY_LENGTH_MAX = 2048;

    /** Sessions are evicted in batches, so that not every opening has to search the table. */
    static final int EVICTION_BATCH = 16;

    /** The result of looking a write up. */
    enum Verdict {
        /** Not applied yet. */
        NEW,
        /** Already applied; its reply can be replayed. */
        REPEATED,
        /** A later write in its slot was applied, so the client no longer waits for this one. */
        OVERTAKEN,
        /** The session does not exist or was evicted. */
        UNKNOWN_SESSION
    }

    private final BTree tree;
    private final Cursor cursor;
    private final StateDigest digest;
    private final MachineMetadata metadata;
    private final Slice slice = new Slice();
    private final UnsafeBuffer key = KeySpace.scratch(KEY_LENGTH);
    private final UnsafeBuffer tile = KeySpace.scratch(TILE_LENGTH);
    private final UnsafeBuffer reply = KeySpace.scratch(REPLY_LENGTH_MAX);
    private final long[] victims = new long[EVICTION_BATCH];
    private final long[] victimsUsed = new long[EVICTION_BATCH];
    /** A cache of the tree's owner entries. */
    private final Long2ObjectHashMap<String> owners = new Long2ObjectHashMap<>();

    private int victimCount;

    private long sessionId;
    private long sequence;
    private int slot;

    SessionTable(PageStore store, StateDigest digest) {
        tree = store.tree(TreeIds.SESSIONS);
        cursor = tree.cursor();
        this.digest = digest;
        metadata = new MachineMetadata(store.userMetadata());
    }

    long count() {
        return tree.countedEntries();
    }

    /** Whether the current request is a write with a session, which must be deduplicated. */
    static boolean concerns(RequestType type, MessageSequence request) {
        return type.effect().isDeduplicated() && request.sessionId() != 0;
    }

    /** The user that opened the session; empty if authentication was disabled then, or there is no such session. */
    String owner(long id) {
        String owner = owners.get(id);
        if (owner == null) {
            SessionDescriptor.encodeKey(key, id, SessionDescriptor.OWNER);
            if (!tree.get(key, 0, KEY_LENGTH, slice)) {
                return "";
            }
            owner = slice.buffer().getStringWithoutLengthUtf8(slice.offset(), slice.length());
            owners.put(id, owner);
        }
        return owner;
    }

    /** Gives a session that was just opened its owner. */
    void owner(long id, String user) {
        UnsafeBuffer name = new UnsafeBuffer(user.getBytes(UTF_8));
        SessionDescriptor.encodeKey(key, id, SessionDescriptor.OWNER);
        tree.put(key, 0, KEY_LENGTH, name, 0, name.capacity(), false);
        slice.wrap(name, 0, name.capacity());
        digest.addSession(id, SessionDescriptor.OWNER, slice);
    }

    /** Looks a write up. {@link #remember} or {@link #replay} may follow, with nothing else in between. */
    Verdict look(MessageSequence request) {
        sessionId = request.sessionId();
        sequence = request.sessionSequence();
        if (sequence <= 0) {
            return Verdict.OVERTAKEN;
        }
        slot = SessionDescriptor.slot(sequence);
        int kind = SessionDescriptor.tileKind(slot);
        if (seekTile(kind)) {
            tile.putBytes(0, slice.buffer(), slice.offset(), TILE_LENGTH);
        } else if (exists(sessionId)) {
            tile.setMemory(0, TILE_LENGTH, (byte) 0);
            seekTile(kind);
        } else {
            return Verdict.UNKNOWN_SESSION;
        }
        long seen = SessionDescriptor.sequence(tile, SessionDescriptor.slotAt(slot));
        if (sequence == seen) {
            return Verdict.REPEATED;
        }
        return sequence > seen ? Verdict.NEW : Verdict.OVERTAKEN;
    }

    private boolean seekTile(int kind) {
        SessionDescriptor.encodeKey(key, sessionId, kind);
        return tree.seekForPut(key, 0, KEY_LENGTH, slice);
    }

    /** Records the outcome of the new write that was looked up. */
    void remember(long logIndex, ReplyEncoder answer) {
        int slotAt = SessionDescriptor.slotAt(slot);
        long seen = SessionDescriptor.sequence(tile, slotAt);
        long before = SessionDescriptor.outcome(tile, slotAt);
        long outcome = outcome(answer);
        SessionDescriptor.index(tile, logIndex);
        SessionDescriptor.encodeSlot(tile, slotAt, sequence, outcome);
        tree.putSought(tile, 0, TILE_LENGTH, false);
        if (seen != 0) {
            digest.removeSlot(sessionId, seen, before);
        }
        digest.addSlot(sessionId, sequence, outcome);
        if (SessionDescriptor.outcomeKind(outcome) == KEPT) {
            reply.putBytes(0, answer.buffer(), 0, answer.length());
            ReplyEncoder.address(reply, 0, 0);
            SessionDescriptor.encodeKey(key, sessionId, SessionDescriptor.FIRST_REPLY + slot);
            tree.put(key, 0, KEY_LENGTH, reply, 0, answer.length(), false);
        } else if (seen != 0 && SessionDescriptor.outcomeKind(before) == KEPT) {
            SessionDescriptor.encodeKey(key, sessionId, SessionDescriptor.FIRST_REPLY + slot);
            tree.remove(key, 0, KEY_LENGTH);
        }
    }

    private static long outcome(ReplyEncoder answer) {
        long revision = answer.buffer()
                .getLong(
                        MessageHeaderDecoder.ENCODED_LENGTH + PutReplyDecoder.revisionEncodingOffset(),
                        PutReplyDecoder.BYTE_ORDER);
        boolean isPut = RequestFrame.templateId(answer.buffer(), 0) == PutReplyDecoder.TEMPLATE_ID
                && answer.length() == MessageHeaderDecoder.ENCODED_LENGTH + PutReplyDecoder.BLOCK_LENGTH;
        int kind = answer.length() <= REPLY_LENGTH_MAX ? KEPT : NOT_KEPT;
        return SessionDescriptor.outcome(isPut ? PUT : kind, revision);
    }

    /** Writes the stored reply of the repeated write that was looked up. */
    void replay(long correlationId, long revision, ReplyEncoder answer) {
        long outcome = SessionDescriptor.outcome(tile, SessionDescriptor.slotAt(slot));
        switch (SessionDescriptor.outcomeKind(outcome)) {
            case PUT -> answer.put(correlationId, SessionDescriptor.outcomeRevision(outcome), false);
            case KEPT -> {
                SessionDescriptor.encodeKey(key, sessionId, SessionDescriptor.FIRST_REPLY + slot);
                boolean found = tree.get(key, 0, KEY_LENGTH, slice);
                assert found : "a session slot refers to a missing reply";
                answer.replay(correlationId, slice.buffer(), slice.offset(), slice.length());
            }
            default -> answer.replyLost(correlationId, revision);
        }
    }

    boolean exists(long id) {
        SessionDescriptor.encodeKey(key, id, HEAD);
        return tree.get(key, 0, KEY_LENGTH, slice);
    }

    /** Opens a session with a new ID, evicting others if the table is full. */
    long open(long nonce, long logIndex, int sessionsMax) {
        if (count() >= sessionsMax) {
            evict();
        }
        long id = mixed(nonce ^ mixed(logIndex));
        while (id == 0 || exists(id)) {
            id++;
        }
        SessionDescriptor.encodeKey(key, id, HEAD);
        SessionDescriptor.index(tile, logIndex);
        tree.put(key, 0, KEY_LENGTH, tile, 0, SessionDescriptor.HEAD_LENGTH, true);
        digest.addSlot(id, 0, logIndex);
        return id;
    }

    private static long mixed(long value) {
        long mixed = (value ^ (value >>> 31)) * 0x9E3779B97F4A7C15L;
        return mixed ^ (mixed >>> 29);
    }

    /** Forgets a session; false if there is none. */
    boolean close(long id) {
        SessionDescriptor.encodeKey(key, id, HEAD);
        boolean found = cursor.seek(key, 0, KEY_LENGTH) && isOf(id);
        while (cursor.seek(key, 0, KEY_LENGTH) && isOf(id)) {
            int kind =
                    SessionDescriptor.kind(cursor.key().buffer(), cursor.key().offset());
            forget(id, kind);
            SessionDescriptor.encodeKey(key, id, kind);
            tree.remove(key, 0, KEY_LENGTH);
        }
        return found;
    }

    private boolean isOf(long id) {
        return SessionDescriptor.sessionId(cursor.key().buffer(), cursor.key().offset()) == id;
    }

    /** Takes the entry that the cursor is at out of the digest. */
    private void forget(long id, int kind) {
        Slice value = cursor.value();
        if (kind == HEAD) {
            digest.removeSlot(id, 0, SessionDescriptor.index(value.buffer(), value.offset()));
        } else if (kind == SessionDescriptor.OWNER) {
            digest.removeSessionOwner(id, value);
            owners.remove(id);
        } else if (SessionDescriptor.isTile(kind)) {
            for (int i = 0; i < SessionDescriptor.SLOTS_PER_TILE; i++) {
                int at = value.offset() + SessionDescriptor.slotAt(i);
                long seen = SessionDescriptor.sequence(value.buffer(), at);
                if (seen != 0) {
                    digest.removeSlot(id, seen, SessionDescriptor.outcome(value.buffer(), at));
                }
            }
        }
    }

    /** Evicts the least recently used sessions among those without an owner or of the owner with the most. */
    private void evict() {
        String largest = metadata.featureLevel() < TokenTable.FAIR_EVICTION_LEVEL ? null : largestOwner();
        victimCount = 0;
        long id = 0;
        long used = 0;
        for (boolean on = cursor.first(); on; on = cursor.next()) {
            Slice found = cursor.key();
            int kind = SessionDescriptor.kind(found.buffer(), found.offset());
            if (kind == HEAD) {
                offerVictim(id, used, largest);
                id = SessionDescriptor.sessionId(found.buffer(), found.offset());
                used = 0;
            }
            if (kind == HEAD || SessionDescriptor.isTile(kind)) {
                Slice value = cursor.value();
                used = Math.max(used, SessionDescriptor.index(value.buffer(), value.offset()));
            }
        }
        offerVictim(id, used, largest);
        for (int i = 0; i < victimCount; i++) {
            close(victims[i]);
        }
    }

    /** The first by name in a tie; empty if no session has an owner. */
    private String largestOwner() {
        TreeMap<String, Integer> counts = new TreeMap<>();
        for (boolean on = cursor.first(); on; on = cursor.next()) {
            if (SessionDescriptor.kind(cursor.key().buffer(), cursor.key().offset()) == SessionDescriptor.OWNER) {
                Slice name = cursor.value();
                counts.merge(name.buffer().getStringWithoutLengthUtf8(name.offset(), name.length()), 1, Integer::sum);
            }
        }
        return counts.isEmpty()
                ? ""
                : Collections.max(counts.entrySet(), Map.Entry.comparingByValue())
                        .getKey();
    }

    /**
     * Collects the least recently used sessions, oldest first. {@code largestOwner}: null to consider every session.
     */
    private void offerVictim(long id, long used, String largestOwner) {
        if (id == 0 || (victimCount == EVICTION_BATCH && used >= victimsUsed[victimCount - 1])) {
            return;
        }
        if (largestOwner != null && !owner(id).isEmpty() && !owner(id).equals(largestOwner)) {
            return;
        }
        int at = victimCount < EVICTION_BATCH ? victimCount++ : victimCount - 1;
        while (at > 0 && victimsUsed[at - 1] > used) {
            victims[at] = victims[at - 1];
            victimsUsed[at] = victimsUsed[at - 1];
            at--;
        }
        victims[at] = id;
        victimsUsed[at] = used;
    }
}
