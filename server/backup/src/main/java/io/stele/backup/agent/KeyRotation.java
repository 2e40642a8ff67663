package io.stele.backup.agent;

import io.stele.backup.BackupException;
import io.stele.backup.BackupFile;
import io.stele.backup.BackupStore;
import io.stele.backup.KeyRing;
import java.io.IOException;
import java.nio.file.NoSuchFileException;

/**
 * Finds the files that keep a series on a retired key: its newest snapshot and its last segment. Retention never
 * deletes those, and an idle cluster would never replace them.
 *
 * <p>Idle marks and the owner mark need a key too. A member that is busy or gone does not replace its mark, so
 * retention deletes old marks. A member abandons a snapshot when the primary key changes, because the command that
 * looks for the old key's files cannot see an unfinished one.
 */
final class KeyRotation {
    private final BackupStore store;
    private final KeyOf snapshot = new KeyOf();
    private final KeyOf tip = new KeyOf();
    private KeyRing ring;

    /** Remembers the key of one file. */
    private final class KeyOf {
        private BackupFile file;
        private String id;

        boolean isRetired(BackupFile asked) throws IOException {
            if (asked == null || ring.primary() == null) {
                return false;
            }
            if (!asked.equals(file)) {
                try {
                    id = store.keyIdOf(asked.path());
                } catch (BackupException | NoSuchFileException e) {
                    return false; // the verifier or the next listing deals with it
                }
                file = asked;
            }
            return ring.isRetired(id);
        }
    }

    KeyRotation(BackupStore store) {
        this.store = store;
        ring = store.keyRing();
    }

    /** Takes the keys as they are now. Returns whether one has been removed, which files may still need. */
    boolean refresh() {
        KeyRing before = ring;
        ring = store.keyRing();
        return !ring.ids().containsAll(before.ids());
    }

    /** The ID of the key that encrypts new files, as of the last refresh; null without encryption. */
    String primary() {
        return ring.primary();
    }

    boolean hasRetiredSnapshot(SeriesTail tail) throws IOException {
        return snapshot.isRetired(tail.snapshot());
    }

    boolean hasRetiredTip(SeriesTail tail) throws IOException {
        return tip.isRetired(tail.tipFile());
    }

    /** A snapshot has been written, perhaps in place of one with the same name. */
    void onSnapshotWritten() {
        snapshot.file = null;
    }
}
