package io.stele.storage.file;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.stele.storage.file.StorageException.Kind;
import java.io.IOException;
import java.nio.channels.ClosedByInterruptException;
import java.nio.file.AccessDeniedException;
import org.junit.jupiter.api.Test;

/** The script {@code translated-full-disk} checks the same on real volumes. */
final class DiskFailuresTest implements DiskFailures.Volume {
    private static final int LENGTH = 4096;

    private final IOException german = new IOException("Auf dem Laufwerk ist kein Speicherplatz mehr frei");
    private final IOException english = new IOException("No space left on device");
    private final DiskFailures failures = new DiskFailures(this);
    private long freeBytes = 1L << 40;
    private boolean isReadOnly;
    private boolean refusesOverwrites;

    @Test
    void shouldRecognizeAFullDiskInAnyLanguage() {
        freeBytes = 0;
        refusesOverwrites = true; // as a copy-on-write file system does
        StorageException full = failures.ofAllocation("cannot extend a", LENGTH, german);
        assertEquals(Kind.NO_SPACE, full.kind());
        assertEquals("cannot extend a: " + german.getMessage(), full.getMessage());
        assertEquals(Kind.NO_SPACE, failures.ofOverwrite("a", LENGTH, german).kind());
    }

    /** A quota, a lack of inodes, or space that was freed after the failure. */
    @Test
    void shouldRecognizeARefusedAllocationOnAWorkingVolumeThatShowsFreeSpace() {
        assertEquals(Kind.NO_SPACE, failures.ofAllocation("a", LENGTH, german).kind());
    }

    /** btrfs without room for metadata, or a user's quota on a copy-on-write or network file system. */
    @Test
    void shouldBelieveTheSystemThatAVolumeWithFreeSpaceIsFull() {
        refusesOverwrites = true;
        for (IOException full : new IOException[] {english, new IOException("Disk quota exceeded")}) {
            assertEquals(Kind.NO_SPACE, failures.ofAllocation("a", LENGTH, full).kind());
            assertEquals(Kind.NO_SPACE, failures.ofOverwrite("a", LENGTH, full).kind());
        }
    }

    @Test
    void shouldBelieveTheSystemThatADiskHasFailed() {
        IOException broken = new IOException("Input/output error");
        assertEquals(Kind.IO, failures.ofAllocation("a", LENGTH, broken).kind());
        freeBytes = 0;
        assertEquals(Kind.IO, failures.ofOverwrite("a", LENGTH, broken).kind());
    }

    @Test
    void shouldNotExcuseABrokenOrReadOnlyVolume() {
        IOException broken = new IOException("Eingabe-/Ausgabefehler");
        assertEquals(Kind.IO, failures.ofOverwrite("a", LENGTH, broken).kind());
        refusesOverwrites = true;
        assertEquals(Kind.IO, failures.ofAllocation("a", LENGTH, broken).kind());
        freeBytes = 0;
        isReadOnly = true;
        assertEquals(Kind.IO, failures.ofAllocation("a", LENGTH, english).kind());
    }

    @Test
    void shouldNotExcuseAnotherFailureOnAFullDisk() {
        freeBytes = 0;
        assertEquals(Kind.IO, DiskFailures.io("cannot fsync a", english).kind());
        for (IOException other : new IOException[] {new AccessDeniedException("a"), new ClosedByInterruptException()}) {
            assertEquals(Kind.IO, failures.ofAllocation("a", LENGTH, other).kind());
        }
    }

    @Override
    public long writableBytes() throws IOException {
        if (isReadOnly) {
            throw new IOException("read-only");
        }
        return freeBytes;
    }

    @Override
    public void overwrite() throws IOException {
        if (refusesOverwrites) {
            throw new IOException("refused");
        }
    }
}
