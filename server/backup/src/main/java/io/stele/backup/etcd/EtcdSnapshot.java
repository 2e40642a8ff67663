package io.stele.backup.etcd;

import io.stele.backup.snapshot.RestoreSource;
import io.stele.machine.follow.FollowRecords;
import io.stele.protocol.snapshot.SnapshotException;
import io.stele.protocol.snapshot.SnapshotSummary;
import io.stele.storage.page.PageStore;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.function.Consumer;
import org.agrona.CloseHelper;

/** A snapshot file of etcd 3.4 to 3.7: a bbolt database, followed by its SHA-256. */
public final class EtcdSnapshot implements RestoreSource, AutoCloseable {
    static final int HASH_LENGTH = 32;
    private static final int READ_LENGTH = 256 * 1024;

    private final FileChannel channel;
    private final EtcdDatabase database;
    private final String fingerprint;
    private final long fileLength;
    private final Consumer<String> progress;

    private EtcdSnapshot(Path path, FileChannel channel, boolean checksHash, Consumer<String> progress)
            throws IOException {
        this.channel = channel;
        this.progress = progress;
        BoltFile file = new BoltFile(path, channel);
        boolean hasHash = channel.size() % BoltDescriptor.PAGE_LENGTH_MIN == HASH_LENGTH;
        if (checksHash && !hasHash) {
            throw new SnapshotException(path + " does not end with a SHA-256: it is truncated, or was copied from an"
                    + " etcd data directory; use 'etcdctl snapshot save', or --skip-hash-check for such a copy");
        }
        long length = channel.size() - (hasHash ? HASH_LENGTH : 0);
        progress.accept("reading an etcd snapshot of " + length + " bytes");
        byte[] hash = sha256(file, length);
        file.require(!checksHash || Arrays.equals(hash, file.bytes(length, HASH_LENGTH)), "its SHA-256 does not match");
        fileLength = channel.size();
        fingerprint = HexFormat.of().formatHex(hash);
        database = new EtcdDatabase(file);
        String version = database.storageVersion();
        file.require(version.matches("[0-9.]{0,16}"), "invalid storage version");
        if (!version.isEmpty() && !version.matches("3\\.[4-7]\\..*")) {
            throw new SnapshotException(path + " has etcd storage version " + version
                    + "; this release reads 3.4 to 3.7. Use 'stele import-etcd' instead");
        }
    }

    /** Whether the file starts like a bbolt database. */
    public static boolean recognizes(Path path) {
        if (!Files.isRegularFile(path)) {
            return false;
        }
        int offset = BoltDescriptor.PAGE_HEADER_LENGTH;
        try (InputStream in = Files.newInputStream(path)) {
            ByteBuffer start = ByteBuffer.wrap(in.readNBytes(offset + Integer.BYTES));
            return start.limit() == offset + Integer.BYTES
                    && start.order(ByteOrder.LITTLE_ENDIAN).getInt(offset) == BoltDescriptor.MAGIC;
        } catch (IOException e) {
            throw new SnapshotException(path + " cannot be read: " + e, e);
        }
    }

    /** Throws {@link SnapshotException} if the file is damaged or too new. {@code progress} gets lines to print. */
    public static EtcdSnapshot open(Path path, boolean checksHash, Consumer<String> progress) {
        try {
            FileChannel channel = FileChannel.open(path);
            try {
                return new EtcdSnapshot(path, channel, checksHash, progress);
            } catch (IOException | RuntimeException e) {
                CloseHelper.close(e::addSuppressed, channel);
                throw e;
            }
        } catch (IOException e) {
            throw new SnapshotException(path + " cannot be read: " + e, e);
        }
    }

    /** Reads and validates every key version, lease, user and role. */
    public SnapshotSummary summary() {
        LiveKeyCount keys = new LiveKeyCount(database);
        database.leases(lease -> {});
        database.users((name, user) -> {});
        database.roles((name, role) -> {});
        int shortHash = HexFormat.fromHexDigits(fingerprint, 0, 2 * Integer.BYTES);
        return new SnapshotSummary(shortHash, keys.revision(), keys.count(), fileLength, SnapshotSummary.ETCD_FORMAT);
    }

    /** Passes on the users and roles as {@link FollowRecords}. */
    public void access(Consumer<byte[]> records) {
        database.users((name, user) -> FollowRecords.user(name, user, records));
        database.roles((name, role) -> FollowRecords.role(name, role, records));
    }

    /** See {@link FollowRecords#accessNumber}. */
    public long accessNumber() {
        return FollowRecords.accessNumber(database.authRevision(), database.isAuthEnabled());
    }

    @Override
    public void close() {
        CloseHelper.close(channel);
    }

    @Override
    public String fingerprint() {
        return fingerprint;
    }

    @Override
    public void load(PageStore store) {
        new StateConversion(database, store, progress).run();
    }

    private static byte[] sha256(BoltFile file, long length) {
        MessageDigest digest = sha256();
        for (long position = 0; position < length; position += READ_LENGTH) {
            digest.update(file.bytes(position, (int) Math.min(READ_LENGTH, length - position)));
        }
        return digest.digest();
    }

    static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }
}
