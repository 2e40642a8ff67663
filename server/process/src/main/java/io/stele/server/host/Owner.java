package io.stele.server.host;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.stele.storage.file.DiskFileStore;
import io.stele.transport.PrivateFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SecureDirectoryStream;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.GroupPrincipal;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.nio.file.attribute.UserPrincipal;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;

/** The account that gets the files which a command writes, also when root runs it. Links are never followed. */
public record Owner(UserPrincipal user, GroupPrincipal group) {
    /** Leaves files to the account that runs the command. */
    public static final Owner CALLER = new Owner(null, null);

    public static final String PRIVATE = "rw-------";
    public static final String PUBLIC = "rw-r--r--";
    public static final String PRIVATE_DIRECTORY = "rwx------";
    public static final String PUBLIC_DIRECTORY = "rwxr-xr-x";

    public static boolean isRoot() {
        return "root".equals(System.getProperty("user.name"));
    }

    /** The owner of an existing file. Only root can give files away. */
    public static Owner of(Path file) throws IOException {
        if (!isRoot()) {
            return CALLER;
        }
        PosixFileAttributes attributes = Files.readAttributes(file, PosixFileAttributes.class);
        return new Owner(attributes.owner(), attributes.group());
    }

    /** Replaces a file, atomically and durably. */
    public void write(Path file, String text, String mode) throws IOException {
        write(file, text.getBytes(UTF_8), mode);
    }

    /** Writes the file unless it has this text. Returns whether it did. */
    boolean update(Path file, String text, String mode) throws IOException {
        if (Files.exists(file) && Arrays.equals(Files.readAllBytes(file), text.getBytes(UTF_8))) {
            return false;
        }
        write(file, text, mode);
        return true;
    }

    void write(Path file, byte[] content, String mode) throws IOException {
        Path partial = file.resolveSibling("." + UUID.randomUUID() + ".partial");
        try {
            try (FileChannel channel = FileChannel.open(
                    partial,
                    Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE),
                    PrivateFiles.fileMode(partial))) {
                ByteBuffer bytes = ByteBuffer.wrap(content);
                while (bytes.hasRemaining()) {
                    channel.write(bytes);
                }
                view(partial).setPermissions(PosixFilePermissions.fromString(mode));
                take(partial);
                if (group != null) {
                    view(partial).setGroup(group);
                }
                channel.force(true);
            }
            Files.move(partial, file, StandardCopyOption.ATOMIC_MOVE);
            syncParent(file);
        } finally {
            Files.deleteIfExists(partial);
        }
    }

    /** Creates a directory and its missing parents. Those that exist stay as they are. */
    public void createDirectories(Path directory, String mode) throws IOException {
        if (!Files.isDirectory(directory)) {
            createDirectories(directory.toAbsolutePath().getParent(), mode);
            PrivateFiles.createDirectories(directory);
            view(directory).setPermissions(PosixFilePermissions.fromString(mode));
            take(directory);
            syncParent(directory);
        }
    }

    /** Takes a directory and all that is in it. Returns whether a file had another owner. */
    boolean takeAll(Path path) throws IOException {
        if (user == null) {
            return false;
        }
        try (DirectoryStream<Path> parent =
                Files.newDirectoryStream(path.toAbsolutePath().getParent())) {
            return parent instanceof SecureDirectoryStream<Path> secure
                    ? takeAll(secure, path.getFileName())
                    : take(path);
        }
    }

    /** By descriptors, because the running service could put a link in the place of a directory. */
    private boolean takeAll(SecureDirectoryStream<Path> parent, Path name) throws IOException {
        PosixFileAttributeView view =
                parent.getFileAttributeView(name, PosixFileAttributeView.class, LinkOption.NOFOLLOW_LINKS);
        boolean isChanged = false;
        try {
            if (view.readAttributes().isDirectory()) {
                try (SecureDirectoryStream<Path> entries = parent.newDirectoryStream(name, LinkOption.NOFOLLOW_LINKS)) {
                    for (Path entry : entries) {
                        isChanged |=
                                !DiskFileStore.isFileSystems(entry.getFileName().toString())
                                        && takeAll(entries, entry.getFileName());
                    }
                }
            }
            return take(view) || isChanged;
        } catch (NoSuchFileException e) {
            return isChanged; // the running member has deleted it
        }
    }

    /** Without those of the file system, such as {@code lost+found}. */
    public static List<Path> entries(Path directory) throws IOException {
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.filter(entry ->
                            !DiskFileStore.isFileSystems(entry.getFileName().toString()))
                    .toList();
        }
    }

    /** Whether the file's mode lets this account read it, or enter it if it is a directory. */
    boolean mayRead(Path file) throws IOException {
        PosixFileAttributes found = Files.readAttributes(file, PosixFileAttributes.class);
        int offset = user == null || user.equals(found.owner()) ? 0 : group.equals(found.group()) ? 3 : 6;
        return PosixFilePermissions.toString(found.permissions()).charAt(offset + (found.isDirectory() ? 2 : 0)) != '-';
    }

    /** The file, or a directory above it, that this account can change by its owner or mode. Null if there is none. */
    public Path changeableIn(Path file) throws IOException {
        for (Path start : List.of(file.toAbsolutePath(), file.toRealPath())) {
            for (Path path = start; path != null && user != null; path = path.getParent()) {
                PosixFileAttributes found = Files.readAttributes(path, PosixFileAttributes.class);
                PosixFilePermission write = group.equals(found.group())
                        ? PosixFilePermission.GROUP_WRITE
                        : PosixFilePermission.OTHERS_WRITE;
                if ((user.equals(found.owner()) && !isRoots(path.toRealPath()))
                        || found.permissions().contains(write)) {
                    return path;
                }
            }
        }
        return null;
    }

    static boolean isRoots(Path file) throws IOException {
        return Files.getAttribute(file, "unix:uid", LinkOption.NOFOLLOW_LINKS).equals(0);
    }

    static void delete(Path file) throws IOException {
        if (Files.deleteIfExists(file)) {
            syncParent(file);
        }
    }

    boolean take(Path file) throws IOException {
        return user != null && take(view(file));
    }

    private boolean take(PosixFileAttributeView file) throws IOException {
        PosixFileAttributes found = file.readAttributes();
        if (found.isSymbolicLink() || found.isOther() || user.equals(found.owner())) {
            return false;
        }
        file.setGroup(group);
        file.setOwner(user);
        return true;
    }

    static PosixFileAttributeView view(Path file) {
        return Files.getFileAttributeView(file, PosixFileAttributeView.class, LinkOption.NOFOLLOW_LINKS);
    }

    static void syncParent(Path file) throws IOException {
        try (FileChannel parent = FileChannel.open(file.toAbsolutePath().getParent())) {
            parent.force(true);
        }
    }
}
