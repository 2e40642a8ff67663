package io.stele.machine;

import static io.stele.machine.record.SessionDescriptor.HEAD;
import static io.stele.machine.record.SessionDescriptor.KEPT;
import static io.stele.machine.record.SessionDescriptor.KEY_LENGTH;
import static io.stele.machine.record.SessionDescriptor.NOT_KEPT;
import static io.stele.machine.record.SessionDescriptor.PUT;
import static io.stele.machine.record.SessionDescriptor.TILE_LENGTH;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.stele.machine.auth.UserShares;
import io.stele.machine.kv.KeySpace;
import io.stele.machine.kv.ReplyEncoder;
import io.stele.machine.kv.ReplySummary;
import io.stele.machine.kv.YieldHook;
import io.stele.machine.legacy.SessionEviction;
import io.stele.machine.record.MachineLimits;
import io.stele.machine.record.MachineMetadata;
import io.stele.machine.record.SessionDescriptor;
import io.stele.machine.record.StateDigest;
import io.stele.machine.record.TreeIds;
import io.stele.machine.request.RequestType;
import io.stele.protocol.ApiError;
import io.stele.protocol.MessageSequence;
import io.stele.protocol.RequestFrame;
import io.stele.protocol.codec.ErrorReplyDecoder;
import io.stele.protocol.codec.MessageHeaderDecoder;
import io.stele.protocol.codec.PutReplyDecoder;
import io.stele.storage.page.BTree;
import io.stele.storage.page.PageStore;
import io.stele.storage.page.cursor.Cursor;
import io.stele.storage.page.layout.Slice;
import java.util.function.Consumer;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.collections.LongArrayList;
import org.agrona.collections.LongLongConsumer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Deduplicates client writes: a retried write gets its stored reply and is not applied again.
 *
 * <p>A session has {@value SessionDescriptor#SLOT_COUNT} slots, each of which records the last write whose sequence
 * maps to it. The client reuses a slot only after the previous write in it was answered or abandoned. So a higher
 * sequence is new, an equal one is a retry, and a lower one is obsolete. Replies need no acknowledgement to be dropped.
 *
 * <p>There is no clock here, so the leader says which sessions are idle, and {@link #expire} removes those. A full
 * table refuses a new session.
 *
 * <p>Of a reply that is too long, or beyond the session's part of the space for replies, the slot keeps a {@link
 * ReplySummary}, from which a retry gets the same reply. Errors and the replies to other writes are short, and always
 * stored. Below feature level 7 the slot keeps nothing in these cases, and a retry learns only that the write has run.
 *
 * <p>A sliding window in place of the slots would need more state, and one stuck write would block the rest. Errors are
 * stored too, or a delayed duplicate could succeed after the client saw a failure.
 */
final class SessionTable implements SessionsView {
    /** Longest reply that is kept. */
    static final int REPLY_LENGTH_MAX = 2048;

    /** The range of all IDs, which are ordered as unsigned numbers. No session has the ID 0. */
    static final long FIRST_ID = 0;

    static final long LAST_ID = -1;

    /** A session's replies may take this fraction of the free space, so those with the most are refused first. */
    private static final int FREE_PER_HELD_BYTE = 256;

    private static final int CACHED_OWNERS = 4096;

    /** The result of looking a write up. */
    enum Verdict {
        /** Not applied yet. */
        NEW,
        /** Already applied; its reply can be replayed. */
        REPEATED,
        /** A later write in its slot was applied, so the client no longer waits for this one. */
        OVERTAKEN,
        /** The session does not exist or has expired. */
        UNKNOWN_SESSION
    }

    private final BTree tree;
    private final Cursor cursor;
    private final StateDigest digest;
    private final MachineMetadata metadata;
    private final Slice slice = new Slice();
    private final UnsafeBuffer key = KeySpace.scratch(KEY_LENGTH);
    private final UnsafeBuffer tile = KeySpace.scratch(TILE_LENGTH);
    private final ExpandableArrayBuffer replyBytes = new ExpandableArrayBuffer(REPLY_LENGTH_MAX);
    private final UnsafeBuffer reply = new UnsafeBuffer();
    private final MachineLimits limits;
    private final UserShares shares;
    private final ReplySummary summaries;

    /** A cache of the tree's owner entries, by the low bits of the ID. */
    private final long[] ownedIds = new long[CACHED_OWNERS];

    private final String[] owners = new String[CACHED_OWNERS];

    private YieldHook yieldHook = YieldHook.NONE;
    private long sessionId;
    private long sequence;
    private int slot;

    SessionTable(PageStore store, KeySpace space, StateDigest digest, MachineLimits limits) {
        tree = store.tree(TreeIds.SESSIONS);
        cursor = tree.cursor();
        this.digest = digest;
        this.limits = limits;
        metadata = new MachineMetadata(store.userMetadata());
        shares = new UserShares(limits.sessionCapacity(), this::forEachOwner);
        summaries = new ReplySummary(space);
    }

    void yieldHook(YieldHook value) {
        yieldHook = value;
    }

    @Override
    public long count() {
        return tree.countedEntries();
    }

    @Override
    public boolean isCrowded() {
        return count() > limits.sessionCapacity() / 2 || metadata.replyBytes() > limits.replyCapacity() / 2;
    }

    @Override
    public boolean hasSurplus() {
        return count() > limits.sessionsMax();
    }

    @Override
    public long idleMs() {
        return limits.sessionIdleMs();
    }

    /** Whether the current request is a write with a session, which must be deduplicated. */
    static boolean concerns(RequestType type, MessageSequence request) {
        return type.effect().isDeduplicated() && request.sessionId() != 0;
    }

    /** The user that opened the session; empty if authentication was disabled then, or there is no such session. */
    String owner(long id) {
        int place = cachePlace(id);
        if (ownedIds[place] != id || owners[place] == null) {
            SessionDescriptor.encodeKey(key, id, SessionDescriptor.OWNER);
            if (!tree.get(key, 0, KEY_LENGTH, slice)) {
                return "";
            }
            ownedIds[place] = id;
            owners[place] = text(slice);
        }
        return owners[place];
    }

    private static int cachePlace(long id) {
        return (int) id & (CACHED_OWNERS - 1);
    }

    private static String text(Slice name) {
        return name.buffer().getStringWithoutLengthUtf8(name.offset(), name.length());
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
    void remember(long logIndex, MessageSequence request, ReplyEncoder answer) {
        int slotAt = SessionDescriptor.slotAt(slot);
        long seen = SessionDescriptor.sequence(tile, slotAt);
        long before = SessionDescriptor.outcome(tile, slotAt);
        long outcome = outcome(answer, SessionDescriptor.charge(before));
        charge(SessionDescriptor.charge(outcome) - SessionDescriptor.charge(before));
        SessionDescriptor.index(tile, logIndex);
        SessionDescriptor.encodeSlot(tile, slotAt, sequence, outcome);
        tree.putSought(tile, 0, TILE_LENGTH, false);
        if (seen != 0) {
            digest.removeSlot(sessionId, seen, before);
        }
        digest.addSlot(sessionId, sequence, outcome);
        if (SessionDescriptor.hasReply(outcome)) {
            DirectBuffer entry = SessionDescriptor.isSummary(outcome) ? summaries.of(request, answer) : copy(answer);
            SessionDescriptor.encodeKey(key, sessionId, SessionDescriptor.FIRST_REPLY + slot);
            tree.put(key, 0, KEY_LENGTH, entry, 0, entry.capacity(), false);
        } else if (seen != 0 && SessionDescriptor.hasReply(before)) {
            SessionDescriptor.encodeKey(key, sessionId, SessionDescriptor.FIRST_REPLY + slot);
            tree.remove(key, 0, KEY_LENGTH);
        }
    }

    private DirectBuffer copy(ReplyEncoder answer) {
        replyBytes.putBytes(0, answer.buffer(), 0, answer.length());
        ReplyEncoder.address(replyBytes, 0, 0);
        reply.wrap(replyBytes.byteArray(), 0, answer.length());
        return reply;
    }

    private void charge(int bytes) {
        if (bytes != 0) {
            metadata.replyBytes(metadata.replyBytes() + bytes);
        }
    }

    /** {@code freed}: the charge of the reply that this one replaces. */
    private long outcome(ReplyEncoder answer, int freed) {
        long revision = answer.buffer()
                .getLong(
                        MessageHeaderDecoder.ENCODED_LENGTH + PutReplyDecoder.revisionEncodingOffset(),
                        PutReplyDecoder.BYTE_ORDER);
        int templateId = RequestFrame.templateId(answer.buffer(), 0);
        if (templateId == PutReplyDecoder.TEMPLATE_ID
                && answer.length() == MessageHeaderDecoder.ENCODED_LENGTH + PutReplyDecoder.BLOCK_LENGTH) {
            return SessionDescriptor.outcome(PUT, revision);
        }
        if (answer.isCut() || answer.length() > REPLY_LENGTH_MAX) {
            return outcomeWithoutSpace(templateId, revision);
        }
        if (metadata.featureLevel() < FeatureLevel.NO_EVICTION) {
            return SessionDescriptor.outcome(KEPT, revision);
        }
        // The charge is part of the digest, and the text of an error may differ between releases.
        int charge = templateId == ErrorReplyDecoder.TEMPLATE_ID ? REPLY_LENGTH_MAX : answer.length();
        return charge <= freed || hasSpaceFor(charge - freed)
                ? SessionDescriptor.chargedOutcome(revision, charge)
                : outcomeWithoutSpace(templateId, revision);
    }

    private long outcomeWithoutSpace(int templateId, long revision) {
        if (metadata.featureLevel() < FeatureLevel.REPLY_SUMMARIES) {
            return SessionDescriptor.outcome(NOT_KEPT, revision);
        }
        return ReplySummary.canStandFor(templateId)
                ? SessionDescriptor.summaryOutcome(revision)
                : SessionDescriptor.outcome(KEPT, revision);
    }

    /** Whether the session that was looked up may store more. Leaves the tree at the place of the write's tile. */
    private boolean hasSpaceFor(int bytes) {
        long heldMax = (limits.replyCapacity() - metadata.replyBytes()) / FREE_PER_HELD_BYTE;
        if (heldMax >= SessionDescriptor.SLOT_COUNT * REPLY_LENGTH_MAX) {
            return true;
        }
        long held = bytes;
        for (int first = 0; first < SessionDescriptor.SLOT_COUNT; first += SessionDescriptor.SLOTS_PER_TILE) {
            if (seekTile(SessionDescriptor.tileKind(first))) {
                held += SessionDescriptor.tileCharge(slice.buffer(), slice.offset());
            }
        }
        seekTile(SessionDescriptor.tileKind(slot));
        return held <= heldMax;
    }

    /** Writes the first reply to the repeated write that was looked up. It may be cut. */
    void replay(MessageSequence request, long correlationId, long revision, ReplyEncoder answer) {
        long outcome = SessionDescriptor.outcome(tile, SessionDescriptor.slotAt(slot));
        if (SessionDescriptor.outcomeKind(outcome) == PUT) {
            answer.put(correlationId, SessionDescriptor.outcomeRevision(outcome), false);
        } else if (SessionDescriptor.hasReply(outcome)) {
            SessionDescriptor.encodeKey(key, sessionId, SessionDescriptor.FIRST_REPLY + slot);
            boolean found = tree.get(key, 0, KEY_LENGTH, slice);
            assert found : "a session slot refers to a missing reply";
            if (!SessionDescriptor.isSummary(outcome)) {
                answer.replay(correlationId, slice.buffer(), slice.offset(), slice.length());
            } else if (!summaries.rebuild(request, slice.buffer(), slice.offset(), slice.length(), answer)) {
                answer.error(ApiError.SEQUENCE_OVERTAKEN, correlationId, revision); // another write has used it
            }
        } else {
            answer.replyLost(correlationId, revision);
        }
    }

    boolean exists(long id) {
        SessionDescriptor.encodeKey(key, id, HEAD);
        return tree.get(key, 0, KEY_LENGTH, slice);
    }

    /** Opens a session of a user, or of "" for none. Returns its new ID, or 0 if the table has no place for it. */
    long open(long nonce, long logIndex, String user) {
        if (metadata.featureLevel() >= FeatureLevel.NO_EVICTION) {
            if (!shares.admits(user, count())) {
                return 0;
            }
        } else if (count() >= limits.sessionsMax()) {
            SessionEviction.victims(
                            visitor -> forEach(FIRST_ID, LAST_ID, visitor),
                            this::forEachOwner,
                            this::owner,
                            metadata.featureLevel())
                    .forEach(this::close);
        }
        long id = proposedId(nonce, logIndex);
        while (id == 0 || exists(id)) {
            id++;
        }
        SessionDescriptor.encodeKey(key, id, HEAD);
        SessionDescriptor.index(tile, logIndex);
        tree.put(key, 0, KEY_LENGTH, tile, 0, SessionDescriptor.HEAD_LENGTH, true);
        digest.addSlot(id, 0, logIndex);
        if (!user.isEmpty()) {
            UnsafeBuffer name = new UnsafeBuffer(user.getBytes(UTF_8));
            SessionDescriptor.encodeKey(key, id, SessionDescriptor.OWNER);
            tree.put(key, 0, KEY_LENGTH, name, 0, name.capacity(), false);
            digest.addSession(id, SessionDescriptor.OWNER, slice.wrap(name, 0, name.capacity()));
            shares.onAdded(user);
        }
        return id;
    }

    /** The ID of a new session, unless it is taken. */
    static long proposedId(long nonce, long logIndex) {
        return mixed(nonce ^ mixed(logIndex));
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

    /** Takes the entry that the cursor is at out of the digest and the totals. */
    private void forget(long id, int kind) {
        Slice value = cursor.value();
        if (kind == HEAD) {
            digest.removeSlot(id, 0, SessionDescriptor.index(value.buffer(), value.offset()));
        } else if (kind == SessionDescriptor.OWNER) {
            digest.removeSessionOwner(id, value);
            owners[cachePlace(id)] = null;
            shares.onRemoved(text(value));
        } else if (SessionDescriptor.isTile(kind)) {
            charge(-SessionDescriptor.tileCharge(value.buffer(), value.offset()));
            for (int i = 0; i < SessionDescriptor.SLOTS_PER_TILE; i++) {
                int at = value.offset() + SessionDescriptor.slotAt(i);
                long seen = SessionDescriptor.sequence(value.buffer(), at);
                if (seen != 0) {
                    digest.removeSlot(id, seen, SessionDescriptor.outcome(value.buffer(), at));
                }
            }
        }
    }

    /** Closes the sessions in a range of IDs that were last used at or before a log index. */
    void expire(long firstId, long lastId, long usedIndexMax) {
        LongArrayList idle = new LongArrayList();
        forEach(firstId, lastId, (id, usedIndex) -> {
            if (usedIndex <= usedIndexMax) {
                idle.addLong(id);
            }
        });
        for (int i = 0; i < idle.size(); i++) {
            close(idle.getLong(i));
            yieldHook.run();
        }
    }

    /** Reports the ID of each session in a range, and the log index of its last write or else of its opening. */
    void forEach(long firstId, long lastId, LongLongConsumer visitor) {
        long id = 0;
        long usedIndex = 0;
        SessionDescriptor.encodeKey(key, firstId, HEAD);
        for (boolean on = cursor.seek(key, 0, KEY_LENGTH); on; on = cursor.next()) {
            Slice found = cursor.key();
            long foundId = SessionDescriptor.sessionId(found.buffer(), found.offset());
            int kind = SessionDescriptor.kind(found.buffer(), found.offset());
            if (Long.compareUnsigned(foundId, lastId) > 0) {
                break;
            }
            if (kind == HEAD && id != 0) {
                visitor.accept(id, usedIndex);
                usedIndex = 0;
            }
            id = foundId;
            if (kind == HEAD || SessionDescriptor.isTile(kind)) {
                Slice value = cursor.value();
                usedIndex = Math.max(usedIndex, SessionDescriptor.index(value.buffer(), value.offset()));
            }
        }
        if (id != 0) {
            visitor.accept(id, usedIndex);
        }
    }

    /** Reports the owner of each session that has one. */
    void forEachOwner(Consumer<String> visitor) {
        for (boolean on = cursor.first(); on; on = cursor.next()) {
            if (SessionDescriptor.kind(cursor.key().buffer(), cursor.key().offset()) == SessionDescriptor.OWNER) {
                visitor.accept(text(cursor.value()));
            }
            yieldHook.run();
        }
    }
}
