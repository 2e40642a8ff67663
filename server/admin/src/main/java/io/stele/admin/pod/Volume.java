package io.stele.admin.pod;

import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import io.stele.admin.lifecycle.rules.RecoveryRequest;
import io.stele.protocol.DirectoryTree;
import io.stele.protocol.DurableFiles;
import io.stele.protocol.PrivateFiles;
import io.stele.server.directory.SetAside;
import io.stele.settings.ConfigException;
import io.stele.storage.wal.Superblock;
import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The directory that a pod keeps across restarts. Each change is synced before its method returns.
 *
 * <pre>
 *  data/                the member's data directory; the two marks count only while it holds data
 *  data/.bootstrap      a bootstrap has begun, and has yet to store its member list
 *  data/.invite         this member began the cluster, and has yet to add the other pods
 *  before-NAME/         a former data directory
 *  recover-request      the operator's request to recover: the names of the lost pods, one on each line
 *  restore-request      the same for a restore
 *  move-request         the same for a move
 *  restore-data/        the data directory that a restore has prepared
 *  force-new-cluster    as recover-request, but made by hand; it waits for the next start
 *  .server-flags        the flags of the last start, each followed by a NUL, for commands that run in the same pod
 *  .stop-contact        where the running member takes requests to stop
 *  .request-lock        held by a command while it prepares a request
 * </pre>
 */
public final class Volume {
    /** Longer than a pod needs to restart, also with Kubernetes' longest back-off of five minutes. */
    static final long REQUEST_AGE_MS_MAX = TimeUnit.MINUTES.toMillis(10);

    private static final Logger LOG = LoggerFactory.getLogger(Volume.class);
    private static final String PERMIT = ".bootstrap";
    private static final String INVITE = ".invite";
    private static final String RECOVER = "recover-request";
    private static final String RESTORE = "restore-request";
    private static final String MOVE = "move-request";
    private static final String BY_HAND = "force-new-cluster";
    private static final String SERVER_FLAGS = SetAside.POD_FLAGS;

    private final Path root;

    public Volume(Path root) {
        this.root = root.toAbsolutePath();
    }

    public Path data() {
        return root.resolve("data");
    }

    /** Where a restore prepares its data directory. */
    public Path staged() {
        return root.resolve("restore-data");
    }

    /** Whether any part of a member's data is left. */
    public boolean hasData() throws IOException {
        return !dataFiles().isEmpty();
    }

    /** Each file of the member's data with its last change, to notice when an operator replaces or deletes one. */
    Map<Path, FileTime> dataFiles() throws IOException {
        Map<Path, FileTime> files = new HashMap<>();
        if (Files.notExists(data())) {
            return files;
        }
        try (DirectoryStream<Path> entries =
                Files.newDirectoryStream(data(), "{" + Superblock.NAME + ",pages,wal-*.log}")) {
            for (Path entry : entries) {
                files.put(entry, Files.getLastModifiedTime(entry));
            }
        }
        return files;
    }

    /** Release 0.5.0 left the first mark behind, but not the second. */
    boolean isBootstrapping() {
        return Files.exists(data().resolve(PERMIT)) && hasInvitations();
    }

    // ---- the operator's requests

    /** The pending request, or null. A restore whose data has moved into place is no longer pending. */
    RecoveryRequest request(long nowMs) throws IOException {
        for (String name : List.of(RESTORE, RECOVER, MOVE, BY_HAND)) {
            Path file = root.resolve(name);
            if (!Files.exists(file) || (name.equals(RESTORE) && !Files.exists(staged()))) {
                continue;
            }
            try {
                long ageMs = Math.abs(nowMs - Files.getLastModifiedTime(file).toMillis());
                if (!Files.isReadable(file) && Files.size(file) > 0) {
                    LOG.warn("cannot read {}, which another user has written; treating it as expired", file);
                    return new RecoveryRequest(kindOf(name), List.of(), true);
                }
                String text = Files.size(file) == 0 ? "" : new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
                return new RecoveryRequest(kindOf(name), text.lines().toList(), ageMs > REQUEST_AGE_MS_MAX);
            } catch (NoSuchFileException e) {
                LOG.debug("{} was withdrawn", file);
            }
        }
        return null;
    }

    private static RecoveryRequest.Kind kindOf(String fileName) {
        return switch (fileName) {
            case RESTORE -> RecoveryRequest.Kind.RESTORE;
            case MOVE -> RecoveryRequest.Kind.MOVE;
            default -> RecoveryRequest.Kind.RECOVER;
        };
    }

    /** Whether the pending request came from a command, and so does not wait for the next start. */
    boolean isRequestUrgent() {
        return Files.exists(root.resolve(RECOVER)) || (Files.exists(root.resolve(RESTORE)) && Files.exists(staged()));
    }

    /** Keeps a second command from preparing a request, until the result is closed. */
    public Closeable lockRequests() throws IOException {
        requireMembersUser();
        Path file = root.resolve(".request-lock");
        if (Files.exists(file) && !Files.isWritable(file)) {
            Files.delete(file); // left by another user, with release 0.5.0
        }
        FileChannel lock = FileChannel.open(file, CREATE, WRITE);
        if (lock.tryLock() == null) {
            lock.close();
            throw new IOException("another recovery or restore is being prepared in " + root);
        }
        return lock;
    }

    /**
     * Only the member's own user may prepare a request, because the member could not read the files of root or another
     * user.
     */
    private void requireMembersUser() throws IOException {
        Path testFile = Files.createTempFile(root, ".user", "");
        try {
            if (!Files.getOwner(testFile).equals(Files.getOwner(root.resolve(SERVER_FLAGS)))) {
                throw wrongUser();
            }
        } finally {
            Files.delete(testFile);
        }
    }

    private IOException wrongUser() throws IOException {
        String user = Files.getOwner(root.resolve(SERVER_FLAGS)).getName();
        return new IOException("the member in " + root + " runs as the user " + user
                + "; run this command as that user, for example with 'sudo -E -u " + user + "'");
    }

    public void submit(RecoveryRequest request) throws IOException {
        String name = switch (request.kind()) {
            case RECOVER -> RECOVER;
            case RESTORE -> RESTORE;
            case MOVE -> MOVE;
        };
        write(root.resolve(name), String.join("\n", request.lostPods()));
    }

    /** Deletes all requests, and the data of a restore that was not carried out. */
    public void discardRequest() throws IOException {
        deleteRequests();
        DirectoryTree.delete(staged());
    }

    /** The request is gone before the member starts, so a crash can lose it but never repeat it. */
    void beginRecovery() throws IOException {
        endBootstrap();
        write(data().resolve(INVITE), "");
        deleteRequests();
    }

    /** After a crash, the request stays pending until the restored data is in place. */
    void installRestored() throws IOException {
        write(staged().resolve(INVITE), "");
        if (Files.exists(data())) {
            setAside("restore");
        }
        Files.move(staged(), data(), ATOMIC_MOVE);
        sync(root);
        deleteRequests();
    }

    private void deleteRequests() throws IOException {
        for (String name : List.of(BY_HAND, RECOVER, MOVE, RESTORE)) {
            delete(root.resolve(name));
        }
    }

    // ---- the data directory

    void beginBootstrap() throws IOException {
        PrivateFiles.createDirectories(data());
        sync(root);
        write(data().resolve(INVITE), "");
        write(data().resolve(PERMIT), "");
    }

    void endBootstrap() throws IOException {
        if (!hasData()) {
            endInvitations();
        }
        delete(data().resolve(PERMIT));
    }

    boolean hasInvitations() {
        return Files.exists(data().resolve(INVITE));
    }

    void endInvitations() throws IOException {
        delete(data().resolve(INVITE));
    }

    void setAside(String label) throws IOException {
        Path target = root.resolve("before-" + label);
        for (int number = 2; Files.exists(target); number++) {
            target = root.resolve("before-" + label + "-" + number);
        }
        Files.move(data(), target, ATOMIC_MOVE);
        sync(root);
        LOG.warn("moved the old data to {}; keep it until you are sure that you need nothing from it", target);
    }

    // ---- what the member's process leaves for commands in the same pod

    Path root() {
        return root;
    }

    /** The file's owner shows the member's user. A failure is only logged: a member must start on a full disk. */
    public void saveServerFlags(List<String> flags) {
        Path file = root.resolve(SERVER_FLAGS);
        try {
            Files.createDirectories(root);
            write(file, flags.isEmpty() ? "" : String.join("\0", flags) + "\0");
        } catch (IOException e) {
            LOG.warn("cannot save {}, which the other 'stele cluster' commands read: {}", file, e.toString());
        }
    }

    public List<String> serverFlags() throws IOException {
        Path file = root.resolve(SERVER_FLAGS);
        if (!Files.exists(file)) {
            throw new ConfigException(
                    "'stele cluster start' has not run with --volume " + root + "; run this command in a member's pod");
        }
        if (!Files.isReadable(file)) {
            throw wrongUser();
        }
        List<String> parts = List.of(Files.readString(file).split("\0", -1));
        return parts.subList(0, parts.size() - 1);
    }

    private static void write(Path file, String text) throws IOException {
        Path partial = file.resolveSibling("." + file.getFileName() + ".partial");
        Files.deleteIfExists(partial);
        DurableFiles.replace(file, partial, text.getBytes(StandardCharsets.UTF_8), created -> {});
    }

    private static void delete(Path file) throws IOException {
        if (Files.deleteIfExists(file)) {
            sync(file.getParent());
        }
    }

    private static void sync(Path path) throws IOException {
        try (FileChannel channel = FileChannel.open(path)) {
            channel.force(true);
        }
    }
}
