package io.stele.node.platform;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;

/** Holds a file, a directory or a symbolic link itself by a descriptor, so that it cannot be exchanged for another. */
public final class PinnedFile implements AutoCloseable {
    private static final int O_PATH = 0x200000;
    private static final int O_CLOEXEC = 0x80000;
    private static final int O_NOFOLLOW = System.getProperty("os.arch").equals("aarch64") ? 0x8000 : 0x20000;
    private static final int PATH_LENGTH_MAX = 4096;
    private static final Charset NAMES = Charset.forName(System.getProperty("sun.jnu.encoding"));

    private static boolean isBound;

    private int descriptor;

    private PinnedFile(int descriptor) {
        this.descriptor = descriptor;
    }

    /** Does not follow the path's last name. */
    public static PinnedFile open(Path path) throws IOException {
        bind();
        int descriptor = Libc.open((path + "\0").getBytes(NAMES), O_PATH | O_CLOEXEC | O_NOFOLLOW);
        if (descriptor < 0) {
            Files.readAttributes(path, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS); // throws the cause
            throw new IOException("cannot open " + path.getFileName() + "; another process may be changing it");
        }
        return new PinnedFile(descriptor);
    }

    /** Leads to this file until it is closed, whatever happens to its name. */
    public Path path() {
        return Path.of("/proc/self/fd/" + descriptor);
    }

    /** Whether the name under which it was opened has been deleted since. */
    public boolean isUnlinked() throws IOException {
        return Files.readSymbolicLink(path()).toString().endsWith(" (deleted)");
    }

    /** Where this symbolic link points. */
    public Path linkTarget() throws IOException {
        byte[] target = new byte[PATH_LENGTH_MAX];
        int length = (int) Libc.readlinkat(descriptor, new byte[1], target, target.length);
        if (length < 0) {
            throw new IOException("cannot read the link " + Files.readSymbolicLink(path()));
        }
        return Path.of(new String(target, 0, length, NAMES));
    }

    @Override
    public void close() {
        if (descriptor >= 0) {
            Libc.close(descriptor); // cannot fail, as nothing is written through it
            descriptor = -1;
        }
    }

    private static synchronized void bind() throws IOException {
        if (!isBound) {
            NativeLibraries.bindForRoot(Libc.class);
            isBound = true;
        }
    }

    private static final class Libc {
        private Libc() {}

        static native int open(byte[] path, int flags);

        static native long readlinkat(int descriptor, byte[] path, byte[] target, long capacity);

        static native int close(int descriptor);
    }
}
