package io.stele.server.lifecycle;

import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import io.stele.server.config.ConfigException;
import io.stele.server.lifecycle.rules.RecoveryRequest;
import io.stele.server.lifecycle.rules.VolumeState;
import io.stele.storage.file.DiskFileStore;
import io.stele.storage.file.StorageException;
import io.stele.storage.wal.Superblock;
import io.stele.transport.PrivateFiles;
import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.agrona.IoUtil;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The directory that a pod keeps across restarts. Each change is synced before its method returns.
 *
 * <pre>
 *  data/                the member's data directory; the two marks are inside, so that they are lost with the data
 *  data/.bootstrap      the permit to bootstrap
 *  data/.invite         this member began the cluster, and has yet to add the other pods
 *  before-NAME/         a former data directory
 *  recover-request      the operator's request to recover: the names of the lost pods, one on each line
 *  restore-request      the same for a restore
 *  restore-data/        the data directory that a restore has prepared
 *  force-new-cluster    a request to recover that is made by hand, and waits for the next start
 *  .server-flags        the flags of the last start, each followed by a NUL, for commands that run in the same pod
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
    private static final String BY_HAND = "force-new-cluster";
    private static final String SERVER_FLAGS = ".server-flags";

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

    public boolean hasData() {
        return Files.exists(data().resolve(Superblock.NAME));
    }

    /** Only while the member is not running, because it opens the data directory. */
    VolumeState state(long nowMs) throws IOException {
        boolean mayBootstrap = Files.exists(data().resolve(PERMIT));
        RecoveryRequest request = request(nowMs);
        if (!hasData()) {
            return new VolumeState(false, 0, 0, mayBootstrap, request);
        }
        try (DiskFileStore files = DiskFileStore.openExisting(data());
                Superblock superblock = Superblock.open(files)) {
            return new VolumeState(true, superblock.clusterId(), superblock.memberId(), mayBootstrap, request);
        } catch (StorageException e) {
            LOG.warn("cannot read the member's identity: {}", e.getMessage());
            return new VolumeState(true, 0, 0, mayBootstrap, request);
        }
    }

    // ---- the operator's requests

    /** The pending request, or null. A restore whose data has moved into place is no longer pending. */
    RecoveryRequest request(long nowMs) throws IOException {
        for (String name : List.of(RESTORE, RECOVER, BY_HAND)) {
            Path file = root.resolve(name);
            if (!Files.exists(file) || (name.equals(RESTORE) && !Files.exists(staged()))) {
                continue;
            }
            try {
                long ageMs = Math.abs(nowMs - Files.getLastModifiedTime(file).toMillis());
                return new RecoveryRequest(
                        name.equals(RESTORE) ? RecoveryRequest.Kind.RESTORE : RecoveryRequest.Kind.RECOVER,
                        name.equals(BY_HAND) ? List.of() : Files.readAllLines(file),
                        ageMs > REQUEST_AGE_MS_MAX);
            } catch (NoSuchFileException e) {
                LOG.debug("{} was withdrawn", file);
            }
        }
        return null;
    }

    /** Whether the pending request came from a command, and so does not wait for the next start. */
    boolean isRequestUrgent() {
        return Files.exists(root.resolve(RECOVER)) || (Files.exists(root.resolve(RESTORE)) && Files.exists(staged()));
    }

    /** Keeps a second command from preparing a request, until the result is closed. */
    public Closeable lockRequests() throws IOException {
        FileChannel lock = FileChannel.open(root.resolve(".request-lock"), CREATE, WRITE);
        if (lock.tryLock() == null) {
            lock.close();
            throw new IOException("another recovery or restore is being prepared in " + root);
        }
        return lock;
    }

    public void submit(RecoveryRequest request) throws IOException {
        String name = request.kind() == RecoveryRequest.Kind.RESTORE ? RESTORE : RECOVER;
        write(root.resolve(name), String.join("\n", request.lostPods()));
    }

    /** Deletes all requests, and the data of a restore that was not carried out. */
    public void discardRequest() throws IOException {
        deleteRequests();
        IoUtil.delete(staged().toFile(), false);
    }

    /** The request is gone before the member starts, so a crash can lose it but never repeat it. */
    void beginRecovery() throws IOException {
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
        for (String name : List.of(BY_HAND, RECOVER, RESTORE)) {
            delete(root.resolve(name));
        }
    }

    // ---- the data directory

    void savePermit() throws IOException {
        PrivateFiles.createDirectories(data());
        sync(root);
        write(data().resolve(INVITE), "");
        write(data().resolve(PERMIT), "");
    }

    void discardPermit() throws IOException {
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
        LOG.warn("moved the old data to {}; delete it once the cluster is healthy", target);
    }

    // ---- the server's flags

    /** A failure is only logged: a member must start on a full disk. */
    public void saveServerFlags(List<String> flags) {
        Path file = root.resolve(SERVER_FLAGS);
        try {
            Files.createDirectories(root);
            if (!Files.exists(file) || !serverFlags().equals(flags)) {
                write(file, flags.isEmpty() ? "" : String.join("\0", flags) + "\0");
            }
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
        List<String> parts = List.of(Files.readString(file).split("\0", -1));
        return parts.subList(0, parts.size() - 1);
    }

    private static void write(Path file, String text) throws IOException {
        Path partial = file.resolveSibling("." + file.getFileName() + ".partial");
        Files.deleteIfExists(partial);
        Files.writeString(Files.createFile(partial, PrivateFiles.fileMode(partial)), text);
        sync(partial);
        Files.move(partial, file, ATOMIC_MOVE);
        sync(file.getParent());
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
