package io.stele.backup.etcd;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.WireFormat;
import io.stele.machine.history.RetainedVersions;
import io.stele.machine.record.AuthRecord;
import io.stele.machine.record.LeaseRecord;
import io.stele.machine.record.RevisionView;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * Encodes the records that {@link EtcdDatabase} decodes. Like etcd, it omits empty fields, so that the same history has
 * the same bytes and the same {@code etcdutl hashkv}.
 */
final class EtcdRecords {
    private static final int ENCODER_BYTES = 64;
    private static final byte[] NOTHING = {};

    private interface Fields {
        void writeTo(CodedOutputStream out) throws IOException;
    }

    private EtcdRecords() {}

    static byte[] revision(long main, long sub, boolean isTombstone) {
        byte[] key = new byte[EtcdDatabase.REVISION_LENGTH + (isTombstone ? 1 : 0)];
        ByteBuffer buffer = ByteBuffer.wrap(key).putLong(main).put((byte) '_').putLong(sub);
        if (isTombstone) {
            buffer.put((byte) 't');
        }
        return key;
    }

    static byte[] bigEndian(long number) {
        byte[] bytes = new byte[Long.BYTES];
        ByteBuffer.wrap(bytes).putLong(number);
        return bytes;
    }

    /** The version at the cursor; valid until the cursor moves. */
    static BoltWriter.Value keyValue(RetainedVersions versions) {
        RevisionView version = versions.header();
        int valueLength = versions.valueLength();
        byte[] key = new byte[version.keyLength()];
        version.buffer().getBytes(version.keyOffset(), key);
        byte[] before = encode(out -> {
            bytes(out, 1, key);
            number(out, 2, version.createRevision());
            number(out, 3, version.isTombstone() ? 0 : versions.main());
            number(out, 4, version.version());
            if (valueLength > 0) {
                out.writeTag(5, WireFormat.WIRETYPE_LENGTH_DELIMITED);
                out.writeUInt32NoTag(valueLength);
            }
        });
        byte[] after = version.lease() == 0 ? NOTHING : encode(out -> number(out, 6, version.lease()));
        return new BoltWriter.Value() {
            @Override
            public int length() {
                return before.length + valueLength + after.length;
            }

            @Override
            public void copyTo(MutableDirectBuffer into, int offset) {
                into.putBytes(offset, before);
                versions.copyValue(into, offset + before.length);
                into.putBytes(offset + before.length + valueLength, after);
            }
        };
    }

    /**
     * Omits the remaining TTL. Unless lease checkpoints are enabled, etcd never clears that field, and would renew the
     * lease for less time than it tells the client.
     */
    static byte[] lease(LeaseRecord lease) {
        return encode(out -> {
            number(out, 1, lease.leaseId());
            number(out, 2, lease.ttl());
        });
    }

    static byte[] user(byte[] name, AuthRecord.User user) {
        return encode(out -> {
            bytes(out, 1, name);
            bytes(out, 2, user.passwordHash);
            for (byte[] role : user.roles) {
                out.writeByteArray(3, role);
            }
            out.writeByteArray(4, encode(options -> number(options, 1, user.hasNoPassword ? 1 : 0)));
        });
    }

    static byte[] role(byte[] name, AuthRecord.Role role) {
        return encode(out -> {
            bytes(out, 1, name);
            for (AuthRecord.Permission permission : role.permissions) {
                out.writeByteArray(2, encode(fields -> {
                    number(fields, 1, permission.type());
                    bytes(fields, 2, permission.key());
                    bytes(fields, 3, permission.rangeEnd());
                }));
            }
        });
    }

    private static void number(CodedOutputStream out, int field, long value) throws IOException {
        if (value != 0) {
            out.writeInt64(field, value);
        }
    }

    private static void bytes(CodedOutputStream out, int field, byte[] value) throws IOException {
        if (value.length > 0) {
            out.writeByteArray(field, value);
        }
    }

    private static byte[] encode(Fields fields) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream(ENCODER_BYTES);
        CodedOutputStream out = CodedOutputStream.newInstance(bytes, ENCODER_BYTES);
        try {
            fields.writeTo(out);
            out.flush();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteArray();
    }
}
