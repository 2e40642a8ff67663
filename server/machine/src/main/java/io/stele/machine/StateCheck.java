package io.stele.machine;

import io.stele.machine.auth.AuthTable;
import io.stele.machine.kv.CompactedVersions;
import io.stele.machine.kv.KeyEntry;
import io.stele.machine.kv.KeySpace;
import io.stele.machine.kv.VersionChain;
import io.stele.machine.record.Bytes;
import io.stele.machine.record.KeyDescriptor;
import io.stele.machine.record.KeyRecord;
import io.stele.machine.record.MachineMetadata;
import io.stele.machine.record.RevisionDescriptor;
import io.stele.machine.record.RevisionView;
import io.stele.machine.record.SessionDescriptor;
import io.stele.machine.record.StateDigest;
import io.stele.machine.record.TombstoneDescriptor;
import io.stele.machine.record.TreeIds;
import io.stele.storage.page.cursor.Cursor;
import io.stele.storage.page.layout.Slice;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.agrona.DirectBuffer;
import org.agrona.collections.LongArrayList;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Checks that the state machine's trees, key index and metadata are consistent. Changes nothing. For tests, the
 * simulator and the offline check of a data directory.
 */
public final class StateCheck {
    private static final int PROBLEMS_MAX = 100;

    private final StateMachine machine;
    private final KeySpace space;
    private final List<String> problems = new ArrayList<>();
    private final RevisionView content = new RevisionView();
    private final KeyRecord record = new KeyRecord();
    private final KeyEntry indexed = new KeyEntry();
    private final StateDigest digest = new StateDigest();
    private final LongArrayList chain = new LongArrayList();
    private long linked;
    private long attached;
    private long leaseCount;

    private StateCheck(StateMachine machine) {
        this.machine = machine;
        space = machine.space();
    }

    /** Returns one line for each problem. */
    public static List<String> run(StateMachine machine) {
        StateCheck check = new StateCheck(machine);
        check.checkKeys();
        check.space.index().forEach(check::checkIndexed);
        check.checkTombstones();
        check.checkRevisions();
        check.checkCompacted();
        check.checkLeases();
        check.checkSessions();
        check.checkAuth();
        check.checkIndexes();
        check.checkTotals();
        return check.problems;
    }

    private void checkKeys() {
        Cursor cursor = space.keys.cursor();
        for (boolean on = cursor.first(); on; on = cursor.next()) {
            Slice key = cursor.key();
            KeyDescriptor.decode(cursor.value(), record);
            digest.addKey(key.buffer(), key.offset(), key.length(), record);
            expect(cursor.counted(), "live key is not counted", key);
            expect(record.modRevision <= machine.revision(), "key is newer than the newest revision", key);
            if (contentExists(record.modRevision, record.modSubRevision, key)) {
                expect(
                        !content.isTombstone() && isContentOf(key, key.length()),
                        "revision belongs to another key",
                        key);
                expect(
                        content.createRevision() == record.createRevision
                                && content.version() == record.version
                                && content.lease() == record.lease,
                        "key and revision disagree",
                        key);
                long valueHash = StateDigest.valueHash(content.buffer(), content.valueOffset(), content.valueLength());
                expect(valueHash == record.valueHash, "value has another hash", key);
                checkChain(key);
            }
            if (record.lease != 0) {
                attached++;
                boolean known = machine.leaseTable().isAttached(key.buffer(), key.offset(), key.length(), record.lease);
                expect(known && machine.leases().ttl(record.lease) >= 0, "key is not attached to its lease", key);
            }
        }
    }

    private void checkIndexed(DirectBuffer key, DirectBuffer entry) {
        Slice place = new Slice().wrap(key, 0, key.capacity());
        Slice found = new Slice();
        indexed.buffer().putBytes(0, entry, 0, entry.capacity());
        if (!indexed.verify(entry.capacity(), key, 0, key.capacity())) {
            expect(false, "entry of the key index is damaged", place);
        } else if (space.keys.get(key, 0, key.capacity(), found)) {
            KeyDescriptor.decode(found, record);
            boolean exists = space.hasContent(record.modRevision, record.modSubRevision, content);
            expect(exists && indexed.matches(record, content), "key and index disagree", place);
        } else {
            expect(indexed.isAbsent(), "the key index holds a key that is not live", place);
        }
    }

    private void checkTombstones() {
        Cursor cursor = space.tombstones.cursor();
        for (boolean on = cursor.first(); on; on = cursor.next()) {
            Slice key = cursor.key();
            TombstoneDescriptor.decode(cursor.value(), record);
            expect(!cursor.counted(), "deleted key is counted", key);
            expect(!space.keys.get(key.buffer(), key.offset(), key.length(), null), "key is live and deleted", key);
            if (contentExists(record.modRevision, record.modSubRevision, key)) {
                expect(
                        content.isTombstone() && isContentOf(key, key.length()),
                        "tombstone index entry without a tombstone",
                        key);
                checkChain(key);
            }
        }
    }

    /** From the newest version, which {@link #content} is on, back to the oldest one that is not compacted. */
    private void checkChain(Slice key) {
        chain.clear();
        long main = record.modRevision;
        int sub = record.modSubRevision;
        expect(
                content.anchorMain() == record.anchorRevision && content.anchorSub() == record.anchorSubRevision,
                "key and revision disagree about the anchor",
                key);
        while (true) {
            linked++;
            chain.addLong(main);
            chain.addLong(content.anchorMain());
            long previousMain = content.previousMain();
            int previousSub = content.previousSub();
            boolean previousTombstone = content.isPreviousTombstone();
            boolean older = previousMain < main || (previousMain == main && previousSub < sub);
            expect(older, "previous version is not older", key);
            if (previousMain == 0) {
                break;
            }
            if (space.compacted.contains(previousMain, previousSub)
                    || !space.hasContent(previousMain, previousSub, content)) {
                long compacted = machine.compactRevision();
                boolean mayBeGone = main <= compacted || (previousTombstone && previousMain < compacted);
                expect(mayBeGone, "previous version " + main + "." + sub + " is missing", key);
                break;
            }
            expect(isContentOf(key, key.length()), "previous version belongs to another key", key);
            expect(content.isTombstone() == previousTombstone, "previous version is of another kind", key);
            main = previousMain;
            sub = previousSub;
        }
        checkAnchors(key);
    }

    private void checkAnchors(Slice key) {
        int count = chain.size() / 2;
        // Versions from before the depth wrapped around have unknown depths.
        for (int i = 0; i < count && i <= record.depth; i++) {
            int depth = record.depth - i;
            int back = depth == 0 ? count : i + depth - VersionChain.anchorDepth(depth);
            long anchor = chain.getLong(2 * i + 1);
            if (back < count && anchor != 0) {
                expect(anchor == chain.getLong(2 * back), "anchor is another version", key);
            } else if (back < count && !VersionChain.omitsAnchor(depth, machine.featureLevel())) {
                expect(chain.getLong(2 * back) <= machine.compactRevision(), "anchor is missing", key);
            }
        }
    }

    private void checkRevisions() {
        Cursor cursor = space.revisions.cursor();
        long count = 0;
        for (boolean on = cursor.first(); on; on = cursor.next()) {
            count++;
            Slice key = cursor.key();
            expect(
                    RevisionDescriptor.main(key.buffer(), key.offset()) <= machine.revision(),
                    "revision is newer than the newest",
                    key);
        }
        count -= space.compacted.count();
        expect(count == linked, count + " revisions, " + linked + " of them versions of a key", null);
    }

    private void checkCompacted() {
        Cursor cursor = machine.store().tree(TreeIds.COMPACTED).cursor();
        long bytes = 0;
        for (boolean on = cursor.first(); on; on = cursor.next()) {
            Slice key = cursor.key();
            bytes += CompactedVersions.bytesOf(cursor.value());
            boolean isOld = RevisionDescriptor.main(key.buffer(), key.offset()) < machine.compactRevision();
            expect(isOld && cursor.counted(), "version is wrongly listed as compacted", key);
            expect(space.revisions.get(key.buffer(), key.offset(), key.length(), null), "listed version is gone", key);
        }
        expect(
                bytes == machine.sweep().compactedBytes(),
                "the size of the compacted versions differs from their counter",
                null);
    }

    private void checkLeases() {
        machine.leases().forEach(lease -> {
            digest.addLease(lease.leaseId(), lease.digest());
            leaseCount++;
            boolean isPast = lease.grantedIndex() <= lease.epoch() && lease.epoch() <= machine.appliedIndex();
            expect(isPast, "lease " + lease.leaseId() + " has a log index beyond the applied index", null);
            expect(
                    lease.remaining() <= lease.ttl(),
                    "lease " + lease.leaseId() + " has more time left than its TTL",
                    null);
        });
        expect(
                leaseCount == machine.leases().count(),
                leaseCount + " leases, " + machine.leases().count() + " counted",
                null);
        long attachments = machine.store().tree(TreeIds.LEASES).countedEntries();
        expect(attachments == attached, attachments + " attachments for " + attached + " keys with a lease", null);
    }

    private void checkSessions() {
        Cursor cursor = machine.store().tree(TreeIds.SESSIONS).cursor();
        long sessionId = 0;
        long kept = 0;
        long replies = 0;
        long charged = 0;
        for (boolean on = cursor.first(); on; on = cursor.next()) {
            Slice key = cursor.key();
            Slice value = cursor.value();
            long id = SessionDescriptor.sessionId(key.buffer(), key.offset());
            int kind = SessionDescriptor.kind(key.buffer(), key.offset());
            if (kind == SessionDescriptor.HEAD) {
                sessionId = id;
            }
            digest.addSession(id, kind, value);
            expect(id == sessionId, "session entry without a session", key);
            expect(cursor.counted() == (kind == SessionDescriptor.HEAD), "session is counted wrongly", key);
            if (SessionDescriptor.isTile(kind)) {
                kept += checkTile(kind, value);
                charged += SessionDescriptor.tileCharge(value.buffer(), value.offset());
            } else if (kind >= SessionDescriptor.FIRST_REPLY) {
                replies++;
            }
        }
        expect(kept == replies, kept + " replies that sessions keep, " + replies + " there", null);
        long counted = new MachineMetadata(machine.store().userMetadata()).replyBytes();
        expect(charged == counted, charged + " bytes of stored replies, " + counted + " counted", null);
    }

    private void checkAuth() {
        boolean isEnabled = machine.auth().isEnabled();
        expect(!isEnabled || machine.featureLevel() >= FeatureLevel.AUTH, "auth is enabled at feature level 1", null);
        expect(isEnabled || machine.tokens().count() == 0, "tokens exist while auth is disabled", null);
        Cursor cursor = machine.store().tree(TreeIds.AUTH).cursor();
        for (boolean on = cursor.first(); on; on = cursor.next()) {
            UnsafeBuffer key = new UnsafeBuffer(cursor.key().toByteArray());
            Slice value = cursor.value();
            digest.addEntry(AuthTable.DIGEST_KIND, key, key.capacity(), value.buffer(), value.offset(), value.length());
        }
    }

    /** Returns how many of a tile's slots have a stored reply. */
    private long checkTile(int kind, Slice tile) {
        long kept = 0;
        for (int i = 0; i < SessionDescriptor.SLOTS_PER_TILE; i++) {
            int at = tile.offset() + SessionDescriptor.slotAt(i);
            long sequence = SessionDescriptor.sequence(tile.buffer(), at);
            long outcome = SessionDescriptor.outcome(tile.buffer(), at);
            if (sequence != 0) {
                kept += SessionDescriptor.hasReply(outcome) ? 1 : 0;
                int slot = SessionDescriptor.slot(sequence);
                boolean isHere =
                        SessionDescriptor.tileKind(slot) == kind && slot % SessionDescriptor.SLOTS_PER_TILE == i;
                expect(isHere, "sequence " + sequence + " is in the wrong slot", null);
            }
        }
        return kept;
    }

    private void checkIndexes() {
        boolean isAllowed = machine.featureLevel() >= FeatureLevel.INDEXES
                || machine.store().tree(TreeIds.INDEXES).entryCount() == 0;
        expect(isAllowed, "label indexes exist at feature level 1", null);
        try {
            machine.indexes().check(digest, (problem, key) -> expect(false, problem, key));
        } catch (IllegalStateException e) {
            expect(false, e.getMessage(), null);
        }
    }

    private void checkTotals() {
        boolean sameDigest = digest.low() + machine.systemDigestLow() == machine.digestLow()
                && digest.high() + machine.systemDigestHigh() == machine.digestHigh();
        expect(sameDigest, "digest differs from that of the data", null);
        expect(machine.compactRevision() <= machine.revision(), "compacted beyond the newest revision", null);
    }

    private boolean contentExists(long main, int sub, Slice place) {
        try {
            space.content(main, sub, content);
            expect(!space.compacted.contains(main, sub), "newest version is listed as compacted", place);
            return true;
        } catch (IllegalStateException ex) {
            expect(false, ex.getMessage(), place);
            return false;
        }
    }

    private boolean isContentOf(Slice key, int length) {
        return Bytes.equal(
                content.buffer(), content.keyOffset(), content.keyLength(), key.buffer(), key.offset(), length);
    }

    private void expect(boolean holds, String problem, Slice place) {
        if (!holds && problems.size() < PROBLEMS_MAX) {
            problems.add(place == null ? problem : problem + ": " + text(place));
        }
    }

    private static String text(Slice place) {
        StringBuilder text = new StringBuilder();
        byte[] bytes = place.toByteArray();
        for (int i = 0; i < Math.min(bytes.length, 128); i++) {
            char c = (char) (bytes[i] & 0xFF);
            if (c > ' ' && c < 0x7F && c != '\\') {
                text.append(c);
            } else {
                text.append(String.format(Locale.ROOT, "\\x%02x", (int) c));
            }
        }
        return text.toString();
    }
}
