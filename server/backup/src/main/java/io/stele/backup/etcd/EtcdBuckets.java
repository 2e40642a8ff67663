package io.stele.backup.etcd;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import io.stele.machine.history.RetainedVersions;
import io.stele.machine.record.AuthDescriptor;
import io.stele.machine.record.AuthRecord;
import io.stele.machine.record.LeaseDescriptor;
import io.stele.machine.record.LeaseRecord;
import io.stele.machine.record.RevisionView;
import io.stele.machine.record.TreeIds;
import io.stele.protocol.PasswordHash;
import io.stele.protocol.PrintableText;
import io.stele.storage.page.ReadView;
import io.stele.storage.page.cursor.Cursor;
import io.stele.storage.page.layout.Slice;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.List;
import java.util.Queue;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * One pass over a pinned state that writes etcd's buckets, a record at a time.
 *
 * <p>The schema is that of etcd 3.5, which has no storage version; later releases upgrade it when they start. Members,
 * the cluster version and the consistent index are left out, because {@code etcdutl snapshot restore} and the new
 * cluster set them.
 */
final class EtcdBuckets {
    /** The work of visiting a record, as the number of bytes that take as long to copy. */
    private static final int RECORD_COST = 256;

    /** etcd's default {@code --max-request-bytes}. */
    private static final int ETCD_REQUEST_BYTES = 1536 * 1024;

    private static final byte[] V2_PREFIX = "\0v2\0n".getBytes(US_ASCII);
    private static final long FIRST_REVISION = 1;

    /** {@code step} writes or skips a record, and returns false when the bucket is complete. */
    private record Bucket(String name, BooleanSupplier step) {}

    private final ReadView view;
    private final BoltWriter writer;
    private final Consumer<String> warnings;
    private final RetainedVersions versions;
    private final Queue<Bucket> buckets = new ArrayDeque<>();
    private final LeaseRecord lease = new LeaseRecord();
    private long cost;
    private long newestRevision = FIRST_REVISION;
    private long longestRecord;
    private boolean hasV2Keys;
    private boolean isAuthEnabled;
    private long versionCount;
    private long leaseCount;
    private long userCount;
    private long roleCount;

    /** {@code warnings} gets a line for each thing that etcd will not have, or cannot use as it is. */
    EtcdBuckets(ReadView view, BoltWriter writer, Consumer<String> warnings) {
        this.view = view;
        this.writer = writer;
        this.warnings = warnings;
        versions = new RetainedVersions(view);
        buckets.add(new Bucket("key", this::nextVersion));
        buckets.add(new Bucket("lease", entries(TreeIds.LEASES, LeaseDescriptor.LEASE, this::lease)));
        buckets.add(new Bucket("authUsers", entries(TreeIds.AUTH, AuthDescriptor.USER, this::user)));
        buckets.add(new Bucket("authRoles", entries(TreeIds.AUTH, AuthDescriptor.ROLE, this::role)));
        buckets.add(new Bucket("auth", this::authSettings));
        buckets.add(new Bucket("meta", this::compaction));
        for (String name : List.of("alarm", "cluster", "members", "members_removed")) {
            buckets.add(new Bucket(name, () -> false));
        }
    }

    /** Handles about this many bytes; false once all buckets are written. */
    boolean advance(int budgetBytes) {
        for (cost = 0; cost < budgetBytes && !buckets.isEmpty(); cost += RECORD_COST) {
            if (!buckets.element().step().getAsBoolean()) {
                writer.endBucket(buckets.remove().name());
            }
        }
        return !buckets.isEmpty();
    }

    long versionCount() {
        return versionCount;
    }

    /** What a complete pass has written. */
    String contents() {
        return "revision " + versions.revision() + ", " + view.entryCount(TreeIds.KEYS) + " keys, " + versionCount
                + " key versions, " + leaseCount + " leases, " + userCount + " users and " + roleCount
                + " roles; authentication is " + (isAuthEnabled ? "enabled" : "disabled");
    }

    private boolean nextVersion() {
        if (!versions.next()) {
            endVersions();
            return false;
        }
        cost += versions.valueLength();
        if (versions.isRetained()) {
            RevisionView version = versions.header();
            cost += version.keyLength();
            hasV2Keys |= isV2Key(version);
            newestRevision = versions.main();
            versionCount++;
            BoltWriter.Value record = EtcdRecords.keyValue(versions);
            longestRecord = Math.max(longestRecord, record.length());
            writer.put(EtcdRecords.revision(versions.main(), versions.sub(), version.isTombstone()), record);
        }
        return true;
    }

    /**
     * etcdutl takes the revision from the last record. If the current revision has none, as after a restore with a
     * revision bump, it gets a tombstone of the empty key, which no client can see.
     */
    private void endVersions() {
        if (newestRevision < versions.revision()) {
            writer.put(EtcdRecords.revision(versions.revision(), 0, true), new byte[0]);
        }
        if (longestRecord > ETCD_REQUEST_BYTES) {
            warnings.accept("the largest key and value take " + longestRecord
                    + " bytes; etcd needs a higher --max-request-bytes to accept such writes");
        }
        if (hasV2Keys) {
            warnings.accept("keys of the v2 API are copied as v3 keys; etcd will not serve them at /v2/keys");
        }
    }

    private static boolean isV2Key(RevisionView version) {
        int same = 0;
        int length = Math.min(V2_PREFIX.length, version.keyLength());
        while (same < length && version.buffer().getByte(version.keyOffset() + same) == V2_PREFIX[same]) {
            same++;
        }
        return same == V2_PREFIX.length;
    }

    /** Steps through the entries of a tree whose keys start with {@code kind}, and passes on the rest of each key. */
    private BooleanSupplier entries(int treeId, byte kind, BiConsumer<byte[], Slice> visitor) {
        Cursor cursor = view.cursor(treeId);
        return () -> {
            boolean isOn = cursor.valid() ? cursor.next() : cursor.seek(new UnsafeBuffer(new byte[] {kind}), 0, 1);
            if (!isOn || cursor.key().buffer().getByte(cursor.key().offset()) != kind) {
                return false;
            }
            byte[] key = cursor.key().toByteArray();
            cost += key.length + cursor.valueLength();
            visitor.accept(Arrays.copyOfRange(key, 1, key.length), cursor.value());
            return true;
        };
    }

    private void lease(byte[] id, Slice value) {
        LeaseDescriptor.decodeValue(ByteBuffer.wrap(id).getLong(), value, lease);
        writer.put(id, EtcdRecords.lease(lease));
        leaseCount++;
    }

    private void user(byte[] name, Slice value) {
        AuthRecord.User user = AuthRecord.User.decode(value);
        if (!user.hasNoPassword && !PasswordHash.isBcrypt(new String(user.passwordHash, US_ASCII))) {
            warnings.accept("user " + quoted(name) + " has no bcrypt password hash that etcd can verify;"
                    + " set a password with 'etcdctl user passwd'");
        }
        // The field is a protobuf string, and etcd 3.7 panics if it cannot decode a user.
        if (user.roles.removeIf(role -> !ByteString.copyFrom(role).isValidUtf8())) {
            warnings.accept("user " + quoted(name) + " loses the roles whose names are not valid UTF-8");
        }
        writer.put(name, EtcdRecords.user(name, user));
        userCount++;
    }

    private void role(byte[] name, Slice value) {
        writer.put(name, EtcdRecords.role(name, AuthRecord.Role.decode(value)));
        roleCount++;
    }

    private boolean authSettings() {
        long revision = FIRST_REVISION;
        Cursor cursor = view.cursor(TreeIds.AUTH);
        if (cursor.first() && cursor.key().buffer().getByte(cursor.key().offset()) == AuthDescriptor.STATE) {
            revision = AuthDescriptor.authRevision(cursor.value());
            isAuthEnabled = AuthDescriptor.enabledRevision(cursor.value()) != 0;
        }
        writer.put(ascii("authEnabled"), new byte[] {(byte) (isAuthEnabled ? 1 : 0)});
        writer.put(ascii("authRevision"), EtcdRecords.bigEndian(revision));
        return false;
    }

    private boolean compaction() {
        if (versions.compactRevision() >= 0) {
            byte[] revision = EtcdRecords.revision(versions.compactRevision(), 0, false);
            writer.put(ascii("finishedCompactRev"), revision);
            writer.put(ascii("scheduledCompactRev"), revision);
        }
        return false;
    }

    private static byte[] ascii(String text) {
        return text.getBytes(US_ASCII);
    }

    private static String quoted(byte[] name) {
        return "'" + PrintableText.of(new String(name, UTF_8)) + "'";
    }
}
