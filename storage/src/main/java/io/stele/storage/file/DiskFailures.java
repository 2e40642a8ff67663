package io.stele.storage.file;

import io.stele.storage.file.StorageException.Kind;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.util.regex.Pattern;

/**
 * Tells a full disk from a broken one. Java hides the error's number, and the system may translate its text. An
 * English text is the better evidence: btrfs without room for metadata shows free space and refuses overwrites, as a
 * broken disk does. For any other text, the call that failed and the state of the volume afterwards decide.
 *
 * <p>A failed allocation loses nothing. Free space alone cannot explain it: a quota or a lack of inodes does not show
 * there, and another thread may have freed space meanwhile. So it also counts as a full disk if the volume still does
 * what needs no new space. A failed read or fsync never does.
 */
final class DiskFailures {
    /** A file system refuses a write while it still has a few blocks, because the write needs metadata too. */
    private static final long SLACK_BYTES = 1 << 20;

    private static final Pattern FULL = Pattern.compile("No space left|quota exceeded");
    private static final String BROKEN = "Input/output error";

    /** The state of the data directory's volume. */
    interface Volume {
        /** The bytes that this process may allocate. Throws if the volume is read-only or does not answer. */
        long writableBytes() throws IOException;

        /** Overwrites a block and syncs, without allocating. Throws if that fails. */
        void overwrite() throws IOException;
    }

    private final Volume volume;

    DiskFailures(Volume volume) {
        this.volume = volume;
    }

    /** A call has failed that a full disk cannot excuse. */
    static StorageException io(String what, IOException cause) {
        return failure(Kind.IO, what, cause);
    }

    /** Creating a file, or lengthening one by this many bytes, has failed. */
    StorageException ofAllocation(String what, long length, IOException cause) {
        return classify(what, length, true, cause);
    }

    /** Writing to allocated bytes has failed. That needs space on a copy-on-write or network file system. */
    StorageException ofOverwrite(String what, long length, IOException cause) {
        return classify(what, length, false, cause);
    }

    private StorageException classify(String what, long length, boolean isAllocation, IOException cause) {
        // The JDK has a subclass for a missing file, an existing one and a denied access.
        boolean hasOwnType = cause instanceof FileSystemException && cause.getClass() != FileSystemException.class;
        if (hasOwnType
                || cause instanceof ClosedChannelException
                || reason(cause).contains(BROKEN)) {
            return io(what, cause);
        }
        try {
            if (volume.writableBytes() >= length + SLACK_BYTES
                    && !FULL.matcher(reason(cause)).find()) {
                if (!isAllocation) {
                    return io(what, cause);
                }
                volume.overwrite();
            }
            return failure(Kind.NO_SPACE, what, cause);
        } catch (IOException e) {
            StorageException failure = io(what, cause);
            failure.addSuppressed(e);
            return failure;
        }
    }

    private static StorageException failure(Kind kind, String what, IOException cause) {
        return new StorageException(kind, what + ": " + reason(cause), cause);
    }

    private static String reason(IOException cause) {
        if (cause instanceof NoSuchFileException) {
            return "no such file";
        }
        String given = cause instanceof FileSystemException failed ? failed.getReason() : cause.getMessage();
        return given == null ? cause.getClass().getSimpleName() : given;
    }
}
