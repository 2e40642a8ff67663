package io.stele.admin.files;

import io.stele.node.platform.PinnedFile;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Map;

/**
 * One name of a path, which root examines without following it. It is pinned if another user could exchange it, or if
 * it is that user's directory.
 */
final class PathEntry implements AutoCloseable {
    private static final String ATTRIBUTES = "unix:uid,gid,mode,nlink,isDirectory,isSymbolicLink,isRegularFile";
    private static final int OTHERS_WRITE = 0x2;
    private static final int GROUP_WRITE = 0x10;
    private static final int STICKY = 0x200;

    private final Path name;
    private final PinnedFile pin;
    private final Map<String, Object> attributes;

    private PathEntry(Path name, PinnedFile pin) throws IOException {
        this.name = name;
        this.pin = pin;
        attributes = pin == null
                ? Files.readAttributes(name, ATTRIBUTES, LinkOption.NOFOLLOW_LINKS)
                : Files.readAttributes(pin.path(), ATTRIBUTES);
    }

    static PathEntry root(Path root) throws IOException {
        return new PathEntry(root, null);
    }

    PathEntry child(Path childName) throws IOException {
        Path full = name.resolve(childName).normalize();
        if (pin == null && !letsOthersReplace()) {
            PathEntry plain = new PathEntry(full, null);
            if (!(isShared() || plain.isDirectory()) || !plain.owner().isOther()) {
                return plain;
            }
        }
        PinnedFile pinned = PinnedFile.open(handle().resolve(childName));
        try {
            return new PathEntry(full, pinned);
        } catch (IOException e) {
            pinned.close();
            throw e;
        }
    }

    /** The absolute path, without links. */
    Path name() {
        return name;
    }

    /** A path that no other user can redirect. */
    Path handle() {
        return pin == null ? name : pin.path();
    }

    boolean isPinned() {
        return pin != null;
    }

    Owner owner() {
        return new Owner(number("uid"), number("gid"));
    }

    boolean isDirectory() {
        return (Boolean) attributes.get("isDirectory");
    }

    boolean isRegularFile() {
        return (Boolean) attributes.get("isRegularFile");
    }

    boolean isSymbolicLink() {
        return (Boolean) attributes.get("isSymbolicLink");
    }

    Path linkTarget() throws IOException {
        return pin == null ? Files.readSymbolicLink(name) : pin.linkTarget();
    }

    /** Whether this directory's mode lets users besides its owner and root's group write in it. */
    boolean isShared() {
        return (number("mode") & (number("gid") == 0 ? OTHERS_WRITE : OTHERS_WRITE | GROUP_WRITE)) != 0;
    }

    /** Whether this directory is shared in the way of {@code /tmp}. */
    boolean isSticky() {
        return (number("mode") & STICKY) != 0;
    }

    /** Whether this file has a second name, or had one when it was pinned. */
    boolean isHardLinkIn(PathEntry directory) throws IOException {
        if (isDirectory() || pin == null || number("nlink") != 1) {
            return !isDirectory() && number("nlink") != 1;
        }
        // A deletion lowers the count before it marks the name. Reading the directory waits until it has done both.
        try (DirectoryStream<Path> entries = Files.newDirectoryStream(directory.handle())) {
            return !entries.iterator().hasNext() || pin.isUnlinked();
        }
    }

    private boolean letsOthersReplace() throws IOException {
        return owner().isOther() || (isShared() && !isSticky());
    }

    private int number(String attribute) {
        return (Integer) attributes.get(attribute);
    }

    @Override
    public void close() {
        if (pin != null) {
            pin.close();
        }
    }
}
