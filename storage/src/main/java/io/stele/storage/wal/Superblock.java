package io.stele.storage.wal;

import io.stele.storage.file.Checksum;
import io.stele.storage.file.FileStore;
import io.stele.storage.file.StorageException;
import io.stele.storage.file.StorageException.Kind;
import io.stele.storage.file.StoredFile;
import java.util.concurrent.locks.ReentrantLock;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A member's persistent identity, term and vote. One small file holds four copies of a {@link SuperblockContent}, each
 * in a block of its own:
 *
 * <pre>
 *  file superblock:  copy 0 | copy 1 | copy 2 | copy 3          4096 bytes each
 * </pre>
 *
 * <p>A save writes and syncs copies 0 and 1, then copies 2 and 3. Two copies therefore survive any power failure, and
 * after a save, losing up to three copies cannot bring back the old vote. Opening takes the valid copy with the highest
 * sequence and repairs the others from it. It fails if no copy is valid, because a member that may have forgotten its
 * vote must not vote again.
 *
 * <p>Used by the node thread. A save costs two fsyncs, so what changes in a serving member is staged as a note and
 * saved by another thread:
 *
 * <pre>
 *   note…         node    stages an update, which is not visible yet
 *   saveNotes     other   makes it durable
 *   takeNotes     node    makes it visible
 *   save…         node    also makes all staged updates durable and visible
 * </pre>
 */
public final class Superblock implements AutoCloseable {
    public static final String NAME = "superblock";

    /** The lowest incarnation number that may vote. A member stays below it until its first incarnation handshake. */
    public static final long FIRST_VOTING_INCARNATION = 1_000_000;

    private static final String NEW_NAME = "superblock.new";
    private static final int COPY_COUNT = 4;
    private static final int COPY_LENGTH = 4096;

    private final StoredFile file;
    private final Checksum checksum = new Checksum();
    private final UnsafeBuffer block = new UnsafeBuffer(new byte[SuperblockContent.LENGTH]);

    /** Held during a write; guards the file, the encoding buffers and the failure flag. */
    private final ReentrantLock turn = new ReentrantLock();

    private boolean failed;

    /** The content visible to the node thread. Only that thread sets this field and the next. */
    private SuperblockContent content = new SuperblockContent();

    /** The content including staged updates; the same object if there are none. */
    private volatile SuperblockContent noted = content;

    private volatile SuperblockContent durable = content;

    private Superblock(StoredFile file) {
        this.file = file;
    }

    public static boolean exists(FileStore store) {
        return store.exists(NAME);
    }

    /** Atomically gives a new data directory its identity, with term 0 and no vote. */
    public static Superblock create(FileStore store, long clusterId, long memberId) {
        return create(store, clusterId, memberId, 0);
    }

    /** Creates a superblock for a log that begins in a later term. */
    public static Superblock create(FileStore store, long clusterId, long memberId, long term) {
        return create(store, clusterId, memberId, term, 1);
    }

    /** Creates a superblock for a directory that already holds state of the given feature level. */
    public static Superblock create(FileStore store, long clusterId, long memberId, long term, int featureLevel) {
        if (exists(store)) {
            throw new StorageException(Kind.FOREIGN, "the data directory has an identity already: " + NAME);
        }
        if (store.exists(NEW_NAME)) {
            store.delete(NEW_NAME);
        }
        Superblock superblock = new Superblock(store.create(NEW_NAME, COPY_COUNT * COPY_LENGTH));
        try {
            SuperblockContent first = superblock.content.next();
            first.clusterId = clusterId;
            first.memberId = memberId;
            first.term = term;
            first.featureLevel = featureLevel;
            superblock.save(first);
            store.rename(NEW_NAME, NAME);
            return superblock;
        } catch (RuntimeException e) {
            superblock.close();
            throw e;
        }
    }

    /** Opens the superblock and repairs its copies; fails ({@link Kind#CORRUPT}) if none is valid. */
    public static Superblock open(FileStore store) {
        Superblock superblock = new Superblock(store.open(NAME));
        try {
            int validCount = superblock.load();
            if (validCount == 0) {
                throw new StorageException(
                        Kind.CORRUPT,
                        NAME + ": none of its " + COPY_COUNT + " copies is valid; the member's term and vote are lost;"
                                + " replace the member or restore a snapshot");
            }
            if (validCount < COPY_COUNT) {
                superblock.restoreLength();
                superblock.write(superblock.content);
            }
            return superblock;
        } catch (RuntimeException e) {
            superblock.close();
            throw e;
        }
    }

    /** How many copies are valid and agree with the newest; reads only. For checks. */
    public static int validCopies(FileStore store) {
        try (Superblock superblock = new Superblock(store.open(NAME))) {
            return superblock.load();
        }
    }

    /** The feature level of a data directory, read without writing; 1 if no copy is valid. */
    public static int featureLevel(FileStore store) {
        try (Superblock superblock = new Superblock(store.open(NAME))) {
            superblock.load();
            return superblock.featureLevel();
        }
    }

    /** The ID of a data directory's member if its vote floor is unbounded, or else 0; read without writing. */
    public static long memberWithUnboundedFloor(FileStore store) {
        try (Superblock superblock = new Superblock(store.open(NAME))) {
            superblock.load();
            return superblock.voteFloorIndex() == WalSalvage.UNKNOWN ? superblock.memberId() : 0;
        }
    }

    /** The timeline ID of a data directory, read without writing. */
    public static TimelineId timelineId(FileStore store) {
        try (Superblock superblock = new Superblock(store.open(NAME))) {
            superblock.load();
            return superblock.timelineId();
        }
    }

    public static int copyCount() {
        return COPY_COUNT;
    }

    public long clusterId() {
        return content.clusterId;
    }

    public TimelineId timelineId() {
        return content.timelineId;
    }

    /** Saves the cluster's timeline ID durably. */
    public void saveTimelineId(TimelineId timelineId) {
        noteTimelineId(timelineId);
        save(noted);
    }

    /**
     * Durably takes another timeline ID, and forgets the vote floor and the peers that belonged to the last.
     *
     * @param isEmpty whether the member has no log any more, and so forgets its term, commit index and incarnation too
     */
    public void changeTimeline(TimelineId timelineId, boolean isEmpty) {
        SuperblockContent next = noted.next();
        next.timelineId = timelineId;
        next.voteFloorIndex = 0;
        next.voteFloorTerm = 0;
        next.forgetPeers();
        if (isEmpty) {
            next.commit = SavedCommit.INITIAL;
            next.term = 0;
            next.vote = 0;
            next.incarnation = 1;
        }
        save(next);
    }

    /** Stages the timeline ID for the next save. */
    public void noteTimelineId(TimelineId timelineId) {
        SuperblockContent next = noted.next();
        next.timelineId = timelineId;
        noted = next;
    }

    /** Like {@link #timelineId}, including a staged one. */
    public TimelineId notedTimelineId() {
        return noted.timelineId;
    }

    public long memberId() {
        return content.memberId;
    }

    public long term() {
        return content.term;
    }

    public long vote() {
        return content.vote;
    }

    public SavedCommit commit() {
        return content.commit;
    }

    /** Stages the commit index for the next save. */
    public void noteCommit(SavedCommit commit) {
        SuperblockContent next = noted.next();
        next.commit = commit;
        noted = next;
    }

    /** Whether the member has not caught up with its cluster since its log was empty or damaged. */
    public boolean isCatchingUp() {
        return (content.flags & SuperblockContent.FLAG_CATCHING_UP) != 0;
    }

    /** Stages {@link #isCatchingUp} for the next save. */
    public void noteCatchingUp(boolean isCatchingUp) {
        SuperblockContent next = noted.next();
        next.flags &= ~SuperblockContent.FLAG_CATCHING_UP;
        next.flags |= isCatchingUp ? SuperblockContent.FLAG_CATCHING_UP : 0;
        noted = next;
    }

    /** The highest feature level of anything that may be in this data directory. */
    public int featureLevel() {
        return content.featureLevel;
    }

    /**
     * Call before writing anything of that level; durable when this returns. From then on releases that do not support
     * the level refuse the directory. Does nothing if the level is that high already.
     */
    public void raiseFeatureLevel(int level) {
        if (level > content.featureLevel) {
            noteFeatureLevel(level);
            save(noted);
        }
    }

    /** Stages a higher feature level for the next save. */
    public void noteFeatureLevel(int level) {
        if (level > noted.featureLevel) {
            SuperblockContent next = noted.next();
            next.featureLevel = level;
            noted = next;
        }
    }

    /** Whether the member is fenced: its state must not be served and has to be replaced by a snapshot. */
    public boolean isStateLost() {
        return (content.flags & SuperblockContent.FLAG_STATE_LOST) != 0;
    }

    /** The same for a data directory, read without writing. */
    public static boolean isStateLost(FileStore store) {
        try (Superblock superblock = new Superblock(store.open(NAME))) {
            superblock.load();
            return superblock.isStateLost();
        }
    }

    /** The member's incarnation number; 0 if none was saved. */
    public long incarnation() {
        return content.incarnation;
    }

    /** The vote floor: the last entry that the member may have acknowledged before losing log; 0 for none. */
    public long voteFloorIndex() {
        return content.voteFloorIndex;
    }

    public long voteFloorTerm() {
        return content.voteFloorTerm;
    }

    /** The highest known incarnation number of a peer; 0 if unknown. */
    public long peerIncarnation(long peerId) {
        return content.peerIncarnation(peerId);
    }

    /** The boot ID of that incarnation of the peer. */
    public long peerBootId(long peerId) {
        return content.peerBootId(peerId);
    }

    /** Whether the peer's timeline ID was provisional in that incarnation. */
    public boolean wasPeerProvisional(long peerId) {
        return content.wasPeerProvisional(peerId);
    }

    /** Saves term and vote durably. After a failure, every further save fails. */
    public void save(long newTerm, long newVote) {
        noteVote(newTerm, newVote);
        save(noted);
    }

    /** Stages term and vote for the next save. */
    public void noteVote(long newTerm, long newVote) {
        if (newTerm < noted.term) {
            throw new IllegalArgumentException("term cannot decrease from " + noted.term + " to " + newTerm);
        }
        SuperblockContent next = noted.next();
        next.term = newTerm;
        next.vote = newVote;
        noted = next;
    }

    /** Any thread: whether a staged term or vote is not durable yet. */
    public boolean hasNotedVote() {
        SuperblockContent staged = noted;
        SuperblockContent saved = durable;
        return staged.sequence > saved.sequence && (staged.term != saved.term || staged.vote != saved.vote);
    }

    /** Whether an incarnation of the peer is staged, and not visible yet. */
    public boolean hasNotedPeer(long peerId) {
        return noted.peerIncarnation(peerId) != peerIncarnation(peerId)
                || noted.peerBootId(peerId) != peerBootId(peerId);
    }

    /** Like {@link #peerIncarnation}, including a staged one. */
    public long notedPeerIncarnation(long peerId) {
        return noted.peerIncarnation(peerId);
    }

    /** Whether the member is fenced because its state differs from the majority's, rather than for damage. */
    public boolean isStateDiverged() {
        return isStateLost() && (content.flags & SuperblockContent.FLAG_DIVERGED) != 0;
    }

    /** Durably fences the member for that reason, until {@link #saveStateLost} ends it. */
    public void saveStateDiverged() {
        SuperblockContent next = noted.next();
        next.flags |= SuperblockContent.FLAG_STATE_LOST | SuperblockContent.FLAG_DIVERGED;
        save(next);
    }

    /** Saves durably whether the member is fenced. */
    public void saveStateLost(boolean lost) {
        SuperblockContent next = noted.next();
        long others = next.flags & ~(SuperblockContent.FLAG_STATE_LOST | SuperblockContent.FLAG_DIVERGED);
        next.flags = lost ? next.flags | SuperblockContent.FLAG_STATE_LOST : others;
        save(next);
    }

    /** Durably returns to an incarnation number below the voting range. */
    public void resetIncarnation() {
        SuperblockContent next = noted.next();
        next.incarnation = 1;
        save(next);
    }

    /** Saves the vote floor durably; see {@link #voteFloorIndex}. */
    public void saveVoteFloor(long index, long floorTerm) {
        SuperblockContent next = noted.next();
        next.voteFloorIndex = index;
        next.voteFloorTerm = floorTerm;
        save(next);
    }

    /** Stages the member's incarnation number for the next save. */
    public void noteIncarnation(long newIncarnation) {
        assert newIncarnation > content.incarnation;
        SuperblockContent next = noted.next();
        next.incarnation = newIncarnation;
        noted = next;
    }

    /** Stages a peer's incarnation for the next save. If the table is full, another peer is evicted. */
    public void notePeer(long peerId, long peerIncarnation, long peerBootId, boolean isProvisional) {
        SuperblockContent next = noted.next();
        next.peer(peerId, peerIncarnation, peerBootId, isProvisional);
        noted = next;
    }

    /** Any thread: whether there is something for {@link #saveNotes}. */
    public boolean hasNotes() {
        return noted.sequence > durable.sequence;
    }

    /** Any thread: makes staged updates durable; false if there were none. */
    public boolean saveNotes() {
        if (!hasNotes()) {
            return false;
        }
        turn.lock();
        try {
            if (!hasNotes()) {
                return false; // a concurrent save included them
            }
            write(noted);
            return true;
        } finally {
            turn.unlock();
        }
    }

    /** Makes the staged updates that are now durable visible; false if there are none. */
    public boolean takeNotes() {
        SuperblockContent saved = durable;
        boolean isNews = saved.sequence > content.sequence;
        content = saved;
        return isNews;
    }

    private void save(SuperblockContent next) {
        turn.lock();
        try {
            write(next);
        } finally {
            turn.unlock();
        }
        noted = next;
        content = next;
    }

    /** Reads the newest valid copy; returns how many copies have its sequence. */
    private int load() {
        int agreeing = 0;
        for (int copy = 0; copy < COPY_COUNT; copy++) {
            int read = file.readIfReadable((long) copy * COPY_LENGTH, block, 0, SuperblockContent.LENGTH);
            SuperblockContent found =
                    read < SuperblockContent.LENGTH ? null : SuperblockContent.decode(copy, block, checksum);
            if (found != null) {
                if (found.sequence > content.sequence) {
                    agreeing = 0;
                    content = found;
                    noted = found;
                    durable = found;
                }
                agreeing += found.sequence == content.sequence ? 1 : 0;
            }
        }
        return agreeing;
    }

    private void restoreLength() {
        if (file.length() < COPY_COUNT * COPY_LENGTH) {
            file.extend(COPY_COUNT * COPY_LENGTH);
        }
    }

    private void write(SuperblockContent next) {
        if (failed) {
            throw new StorageException(Kind.IO, "the superblock is unusable after an earlier write error");
        }
        failed = true;
        writeCopy(next, 0);
        writeCopy(next, 1);
        file.sync();
        writeCopy(next, 2);
        writeCopy(next, 3);
        file.sync();
        failed = false;
        durable = next;
    }

    private void writeCopy(SuperblockContent next, int copy) {
        next.encode(copy, block, checksum);
        file.write((long) copy * COPY_LENGTH, block, 0, SuperblockContent.LENGTH);
    }

    @Override
    public void close() {
        file.close();
    }
}
