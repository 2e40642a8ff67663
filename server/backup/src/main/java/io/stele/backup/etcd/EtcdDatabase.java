package io.stele.backup.etcd;

import io.stele.machine.history.HistoryImport.Version;
import io.stele.machine.record.AuthRecord;
import io.stele.machine.record.LeaseRecord;
import io.stele.machine.record.MachineLimits;
import io.stele.protocol.codec.PermissionType;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.agrona.collections.MutableLong;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Decodes and validates the buckets of etcd's database. Values are protobuf, with these field numbers:
 *
 * <pre>
 *   key        revision -> 1 key, 2 create revision, 3 mod revision, 4 version, 5 value, 6 lease
 *   lease      ID       -> 1 ID, 2 TTL, 3 remaining TTL (0 without a checkpoint)
 *   authUsers  name     -> 1 name, 2 password hash, 3 roles, 4 options (1 no password)
 *   authRoles  name     -> 1 name, 2 permissions (1 type, 2 key, 3 range end)
 *
 *   revision, big endian: | main 8 | '_' | sub 8 | 't', for a tombstone |
 * </pre>
 */
final class EtcdDatabase {
    private static final int SUB_OFFSET = 9;
    static final int REVISION_LENGTH = 17;
    private static final long FIRST_REVISION = 1;
    private static final long NEVER_COMPACTED = -1;

    private final BoltFile file;

    EtcdDatabase(BoltFile file) {
        this.file = file;
    }

    /** Empty before etcd 3.6. */
    String storageVersion() {
        return new String(setting("meta", "storageVersion"), StandardCharsets.US_ASCII);
    }

    /** A compaction counts from when it was scheduled: part of its history may be gone already. */
    long compactRevision() {
        long revision = NEVER_COMPACTED;
        for (String name : List.of("scheduledCompactRev", "finishedCompactRev")) {
            byte[] value = setting("meta", name);
            if (value.length > 0) {
                revision = Math.max(revision, mainRevision(value));
            }
        }
        return revision;
    }

    /** False while some of the versions that the last compaction removes may still be stored. */
    boolean isCompactionFinished() {
        byte[] finished = setting("meta", "finishedCompactRev");
        return finished.length > 0 && mainRevision(finished) == compactRevision();
    }

    /** Visits all versions and tombstones, oldest first, and returns the store's revision. */
    long versions(Consumer<Version> visitor) {
        MutableLong newest = new MutableLong(Math.max(FIRST_REVISION, compactRevision()));
        file.forEach("key", (revision, record) -> {
            long main = mainRevision(revision);
            if (main - 1 > newest.get()) {
                throw file.damaged("revision " + (newest.get() + 1) + " is neither present nor compacted", null);
            }
            // etcdutl's --bump-revision leaves an empty record, at a compacted revision.
            if (record.length > 0 || main > newest.get()) {
                visitor.accept(version(revision, record));
            }
            newest.set(Math.max(newest.get(), main));
        });
        return newest.get();
    }

    void leases(Consumer<LeaseRecord> visitor) {
        file.forEach("lease", (id, record) -> {
            ProtoFields fields = new ProtoFields(file, record, 3);
            LeaseRecord lease = new LeaseRecord();
            lease.leaseId = fields.number(1);
            lease.ttl = Math.max(fields.number(2), MachineLimits.LEASE_TTL_MIN);
            lease.remaining = fields.number(3) > 0 ? Math.min(fields.number(3), lease.ttl) : lease.ttl;
            boolean matches = id.length == Long.BYTES && ByteBuffer.wrap(id).getLong() == lease.leaseId;
            file.require(matches && lease.leaseId != 0 && lease.ttl <= MachineLimits.LEASE_TTL_MAX, "invalid lease");
            visitor.accept(lease);
        });
    }

    void users(BiConsumer<byte[], AuthRecord.User> visitor) {
        file.forEach("authUsers", (name, record) -> {
            ProtoFields fields = new ProtoFields(file, record, 4);
            file.require(Arrays.equals(name, fields.bytes(1)), "a user is stored under another name");
            boolean hasNoPassword = new ProtoFields(file, fields.bytes(4), 1).number(1) != 0;
            AuthRecord.User user = new AuthRecord.User(hasNoPassword, fields.bytes(2));
            for (byte[] role : fields.repeated(3)) {
                if (!user.hasRole(role)) {
                    user.grant(role);
                }
            }
            visitor.accept(name, user);
        });
    }

    void roles(BiConsumer<byte[], AuthRecord.Role> visitor) {
        file.forEach("authRoles", (name, record) -> {
            ProtoFields fields = new ProtoFields(file, record, 2);
            file.require(Arrays.equals(name, fields.bytes(1)), "a role is stored under another name");
            AuthRecord.Role role = new AuthRecord.Role();
            for (byte[] permission : fields.repeated(2)) {
                grant(role, new ProtoFields(file, permission, 3));
            }
            visitor.accept(name, role);
        });
    }

    boolean isAuthEnabled() {
        byte[] value = setting("auth", "authEnabled");
        boolean isEnabled = Arrays.equals(value, new byte[] {1});
        file.require(isEnabled || value.length == 0 || Arrays.equals(value, new byte[1]), "invalid auth setting");
        return isEnabled;
    }

    long authRevision() {
        byte[] value = setting("auth", "authRevision");
        file.require(value.length == 0 || (value.length == Long.BYTES && value[0] == 0), "invalid auth revision");
        return value.length == 0 ? FIRST_REVISION : ByteBuffer.wrap(value).getLong();
    }

    /** etcd can hold several permissions for one range, and allows their union. Stele holds one. */
    private void grant(AuthRecord.Role role, ProtoFields permission) {
        long type = permission.number(1);
        if (type < 0 || type > PermissionType.READWRITE.value()) {
            return; // etcd stores any number, and an unknown one grants nothing
        }
        byte[] key = permission.bytes(2);
        byte[] end = permission.bytes(3);
        for (AuthRecord.Permission other : role.permissions) {
            if (other.type() != type && Arrays.equals(other.key(), key) && Arrays.equals(other.rangeEnd(), end)) {
                type = PermissionType.READWRITE.value();
            }
        }
        role.grant(new AuthRecord.Permission((byte) type, key, end));
    }

    private Version version(byte[] revision, byte[] record) {
        long main = mainRevision(revision);
        long sub = ByteBuffer.wrap(revision).getLong(SUB_OFFSET);
        ProtoFields fields = new ProtoFields(file, record, 6);
        UnsafeBuffer key = new UnsafeBuffer(fields.bytes(1));
        file.require(main > 0 && sub >= 0 && sub <= Integer.MAX_VALUE && key.capacity() > 0, "invalid key record");
        if (revision.length > REVISION_LENGTH) {
            return new Version(main, (int) sub, key, new UnsafeBuffer(new byte[0]), 0, 0, 0);
        }
        long created = fields.number(2);
        long version = fields.number(4);
        file.require(
                fields.number(3) == main && created > 0 && created <= main && version > 0,
                "a key's metadata contradicts its revision");
        return new Version(main, (int) sub, key, new UnsafeBuffer(fields.bytes(5)), created, version, fields.number(6));
    }

    private long mainRevision(byte[] revision) {
        boolean isTombstone = revision.length == REVISION_LENGTH + 1 && revision[REVISION_LENGTH] == 't';
        file.require(
                (isTombstone || revision.length == REVISION_LENGTH) && revision[Long.BYTES] == '_' && revision[0] >= 0,
                "invalid revision");
        return ByteBuffer.wrap(revision).getLong();
    }

    private byte[] setting(String bucket, String name) {
        List<byte[]> found = new ArrayList<>();
        file.forEach(bucket, (key, value) -> {
            if (Arrays.equals(key, name.getBytes(StandardCharsets.US_ASCII))) {
                found.add(value);
            }
        });
        return found.isEmpty() ? new byte[0] : found.get(0);
    }
}
