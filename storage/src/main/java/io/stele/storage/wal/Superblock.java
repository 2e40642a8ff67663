package io.stele.storage.wal;

import io.stele.storage.file.Checksum;
import io.stele.storage.file.FileStore;
import io.stele.storage.file.StorageException;
import io.stele.storage.file.StorageException.Kind;
import io.stele.storage.file.StoredFile;
import java.util.concurrent.locks.ReentrantLock;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * What a member must never forget: who it is, and in which term it voted for whom. One small file, four copies of a
 * {@link SuperblockContent}, each in a block of its own:
 *
 * <pre>
 *  file superblock:  copy 0 | copy 1 | copy 2 | copy 3          4096 bytes each
 * </pre>
 *
 * A save writes copies 0 and 1, forces, writes 2 and 3, forces: whenever the power fails, two copies are whole, and
 * once it has returned no loss of up to three copies brings the old vote back. Opening takes the valid copy with the
 * highest sequence and writes the others anew from it. Without a valid copy it refuses: a member that may have
 * forgotten its vote must not vote again.
 *
 * <p>Used by the node's thread, and rarely: a save costs two forces. What comes again and again and can wait is noted
 * only, and another thread saves it:
 *
 * <pre>
 *   note…         node    to be remembered, not to be relied on yet
 *   saveNotes     other   makes it durable
 *   takeNotes     node    from now on it is remembered
 *   save…         node    any save makes durable, and takes, what was noted before
 * </pre>
 */
public final class Superblock implements AutoCloseable {
    public static final String NAME = "superblock";

    /** The first life in which a member may vote; those in which it has not been introduced yet are below. */
    public static final long FIRST_VOTING_LIFE = 1_000_000;

    private static final String NEW_NAME = "superblock.new";
    private static final int COPY_COUNT = 4;
    private static final int COPY_LENGTH = 4096;

    private final StoredFile file;
    private final Checksum checksum = new Checksum();
    private final UnsafeBuffer block = new UnsafeBuffer(new byte[SuperblockContent.LENGTH]);

    /** Held by whoever writes; it guards all above and below. */
    private final ReentrantLock turn = new ReentrantLock();

    private boolean failed;

    /** As the node's thread knows it, which alone sets this and the next. */
    private SuperblockContent content = new SuperblockContent();

    /** With what was noted since; the same if nothing was. */
    private volatile SuperblockContent noted = content;

    private volatile SuperblockContent durable = content;

    private Superblock(StoredFile file) {
        this.file = file;
    }

    public static boolean exists(FileStore store) {
        return store.exists(NAME);
    }

    /** Gives a new data directory its identity: term 0, no vote. Happens whole or not at all. */
    public static Superblock create(FileStore store, long clusterId, long memberId) {
        return create(store, clusterId, memberId, 0);
    }

    /** The same for one whose log begins in a later term. */
    public static Superblock create(FileStore store, long clusterId, long memberId, long term) {
        return create(store, clusterId, memberId, term, 1);
    }

    /** The same for a directory that already holds a state of that feature level. */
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

    /** Opens the superblock and heals its copies; refuses ({@link Kind#CORRUPT}) if none is valid. */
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

    public static int copyCount() {
        return COPY_COUNT;
    }

    public long clusterId() {
        return content.clusterId;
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
            SuperblockContent next = noted.next();
            next.featureLevel = level;
            save(next);
        }
    }

    /** Whether the state beside the log must not be served and has to be replaced. */
    public boolean isStateLost() {
        return (content.flags & SuperblockContent.FLAG_STATE_LOST) != 0;
    }

    /** How often the member was started; 0 if that was never counted. */
    public long life() {
        return content.life;
    }

    /** The last entry that the member may have acknowledged although its log ends before; 0 for none. */
    public long pledgeIndex() {
        return content.pledgeIndex;
    }

    public long pledgeTerm() {
        return content.pledgeTerm;
    }

    /** The newest life of another member that is remembered; 0 if it is not known. */
    public long peerLife(long peerId) {
        return content.peerLife(peerId);
    }

    /** What that life was called. */
    public long peerBoot(long peerId) {
        return content.peerBoot(peerId);
    }

    /** Remembers term and vote; they are durable when this returns. After a failure nothing more can be saved. */
    public void save(long newTerm, long newVote) {
        if (newTerm < content.term) {
            throw new IllegalArgumentException("term cannot go back from " + content.term + " to " + newTerm);
        }
        SuperblockContent next = noted.next();
        next.term = newTerm;
        next.vote = newVote;
        save(next);
    }

    /** Remembers whether the state has to be replaced; durable when this returns. */
    public void saveStateLost(boolean lost) {
        SuperblockContent next = noted.next();
        long others = next.flags & ~SuperblockContent.FLAG_STATE_LOST;
        next.flags = lost ? others | SuperblockContent.FLAG_STATE_LOST : others;
        save(next);
    }

    /** Counts a start of the member; durable when this returns. */
    public void saveLife(long newLife) {
        noteLife(newLife);
        save(noted);
    }

    /** Remembers what the member may have acknowledged beyond its log's end; durable when this returns. */
    public void savePledge(long index, long pledgedTerm) {
        SuperblockContent next = noted.next();
        next.pledgeIndex = index;
        next.pledgeTerm = pledgedTerm;
        save(next);
    }

    /** Remembers a life of another member; durable when this returns. Where there are too many one is forgotten. */
    public void savePeer(long peerId, long peerLife, long peerBoot) {
        notePeer(peerId, peerLife, peerBoot);
        save(noted);
    }

    /** Counts a life of this member, soon. */
    public void noteLife(long newLife) {
        assert newLife > content.life;
        SuperblockContent next = noted.next();
        next.life = newLife;
        noted = next;
    }

    /** Remembers a life of another member, soon. */
    public void notePeer(long peerId, long peerLife, long peerBoot) {
        SuperblockContent next = noted.next();
        next.peer(peerId, peerLife, peerBoot);
        noted = next;
    }

    /** Any thread: whether there is something for {@link #saveNotes}. */
    public boolean hasNotes() {
        return noted.sequence > durable.sequence;
    }

    /** Any thread: makes durable what was noted; false if there was nothing. */
    public boolean saveNotes() {
        if (!hasNotes()) {
            return false;
        }
        turn.lock();
        try {
            if (!hasNotes()) {
                return false; // a save has taken it along
            }
            write(noted);
            return true;
        } finally {
            turn.unlock();
        }
    }

    /** Remembers what was noted and is durable by now; false if there is nothing. */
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

    /** Reads the newest valid copy; returns how many copies are like it. */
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
