package io.stele.storage.file;

/**
 * A file, log entry or snapshot is intact but newer than this build understands. The process must stop without changing
 * its data. This is not a {@link StorageException}, so that code which repairs corruption cannot catch it by mistake.
 */
public final class UnsupportedVersionException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final long found;
    private final long supported;

    /** {@code what} names the number, such as "the format version of the superblock". */
    public UnsupportedVersionException(String what, long found, long supported) {
        super(what + " is " + found + ", but this release supports at most " + supported
                + "; run a newer release of Stele");
        this.found = found;
        this.supported = supported;
    }

    /** Checks the version field of a file header whose checksum is valid. Versions are unsigned and start at 1. */
    public static void checkFormat(String fileName, int version, int supported) {
        if (version < 1 || version > supported) {
            throw new UnsupportedVersionException(
                    "the format version of file '" + fileName + "'", Integer.toUnsignedLong(version), supported);
        }
    }

    public long found() {
        return found;
    }

    public long supported() {
        return supported;
    }
}
