package io.stele.server.host;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.stele.transport.PrivateFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.GroupPrincipal;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.nio.file.attribute.UserPrincipal;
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

    /** Takes a directory and all that is in it. */
    public void takeAll(Path directory) throws IOException {
        if (user == null || !Files.isDirectory(directory)) {
            return;
        }
        try (Stream<Path> files = Files.walk(directory.toRealPath())) {
            for (Path file : files.toList()) {
                take(file);
            }
        }
    }

    static void delete(Path file) throws IOException {
        if (Files.deleteIfExists(file)) {
            syncParent(file);
        }
    }

    private void take(Path file) throws IOException {
        if (user != null) {
            view(file).setOwner(user);
            view(file).setGroup(group);
        }
    }

    private static PosixFileAttributeView view(Path file) {
        return Files.getFileAttributeView(file, PosixFileAttributeView.class, LinkOption.NOFOLLOW_LINKS);
    }

    private static void syncParent(Path file) throws IOException {
        try (FileChannel parent = FileChannel.open(file.toAbsolutePath().getParent())) {
            parent.force(true);
        }
    }
}
