package io.stele.machine.record;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.stele.storage.page.layout.Slice;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/** Decoded users and roles, to be modified and stored again. */
public final class AuthRecord {
    private AuthRecord() {}

    /** A user's password hash and roles. */
    public static final class User {
        public final boolean hasNoPassword;
        public final List<byte[]> roles = new ArrayList<>();
        public byte[] passwordHash;

        /** The auth revision of the last password change, or of creation; 0 if authentication was disabled then. */
        public long credentialRevision;

        public User(boolean hasNoPassword, byte[] passwordHash) {
            this.hasNoPassword = hasNoPassword;
            this.passwordHash = passwordHash;
        }

        public static User decode(Slice value) {
            DirectBuffer buffer = value.buffer();
            int at = value.offset();
            boolean hasNoPassword = (buffer.getByte(at) & AuthDescriptor.NO_PASSWORD) != 0;
            User user = new User(hasNoPassword, AuthDescriptor.decodeText(buffer, ++at));
            at = AuthDescriptor.textEnd(at, user.passwordHash);
            int count = buffer.getInt(at, LITTLE_ENDIAN);
            at += Integer.BYTES;
            for (int i = 0; i < count; i++) {
                byte[] role = AuthDescriptor.decodeText(buffer, at);
                user.roles.add(role);
                at = AuthDescriptor.textEnd(at, role);
            }
            if (at < value.offset() + value.length()) {
                user.credentialRevision = buffer.getLong(at, LITTLE_ENDIAN);
            }
            return user;
        }

        public int encode(MutableDirectBuffer buffer) {
            buffer.putByte(0, (byte) (hasNoPassword ? AuthDescriptor.NO_PASSWORD : 0));
            int at = AuthDescriptor.encodeText(buffer, 1, passwordHash);
            buffer.putInt(at, roles.size(), LITTLE_ENDIAN);
            at += Integer.BYTES;
            for (byte[] role : roles) {
                at = AuthDescriptor.encodeText(buffer, at, role);
            }
            if (credentialRevision != 0) {
                buffer.putLong(at, credentialRevision, LITTLE_ENDIAN);
                at += Long.BYTES;
            }
            return at;
        }

        public boolean hasRole(byte[] role) {
            return place(role) < roles.size() && Arrays.equals(roles.get(place(role)), role);
        }

        public void grant(byte[] role) {
            roles.add(place(role), role);
        }

        /** False if the user does not have it. */
        public boolean revoke(byte[] role) {
            boolean has = hasRole(role);
            if (has) {
                roles.remove(place(role));
            }
            return has;
        }

        private int place(byte[] role) {
            int at = 0;
            while (at < roles.size() && Arrays.compareUnsigned(roles.get(at), role) < 0) {
                at++;
            }
            return at;
        }
    }

    /** A simple token: the hash of its secret, its user, and the log index of its issue or last renewal. */
    @SuppressWarnings("ArrayRecordComponent") // never compared as a whole
    public record Token(long renewedIndex, byte[] hash, byte[] user) {
        public static Token decode(Slice value) {
            int at = value.offset() + Long.BYTES;
            byte[] hash = AuthDescriptor.decodeText(value.buffer(), at);
            byte[] user = AuthDescriptor.decodeText(value.buffer(), AuthDescriptor.textEnd(at, hash));
            return new Token(value.buffer().getLong(value.offset(), LITTLE_ENDIAN), hash, user);
        }

        public int encode(MutableDirectBuffer buffer) {
            buffer.putLong(0, renewedIndex, LITTLE_ENDIAN);
            return AuthDescriptor.encodeText(buffer, AuthDescriptor.encodeText(buffer, Long.BYTES, hash), user);
        }
    }

    /** The permitted access to a key range. */
    @SuppressWarnings("ArrayRecordComponent") // never compared as a whole
    public record Permission(byte type, byte[] key, byte[] rangeEnd) {
        private int compareRange(byte[] otherKey, byte[] otherEnd) {
            int byKey = Arrays.compareUnsigned(key, otherKey);
            return byKey != 0 ? byKey : Arrays.compareUnsigned(rangeEnd, otherEnd);
        }
    }

    /** A role's permissions. */
    public static final class Role {
        public final List<Permission> permissions = new ArrayList<>();

        public static Role decode(Slice value) {
            Role role = new Role();
            DirectBuffer buffer = value.buffer();
            int at = value.offset();
            int count = buffer.getInt(at, LITTLE_ENDIAN);
            at += Integer.BYTES;
            for (int i = 0; i < count; i++) {
                byte type = buffer.getByte(at);
                byte[] key = AuthDescriptor.decodeText(buffer, at + 1);
                at = AuthDescriptor.textEnd(at + 1, key);
                byte[] rangeEnd = AuthDescriptor.decodeText(buffer, at);
                at = AuthDescriptor.textEnd(at, rangeEnd);
                role.permissions.add(new Permission(type, key, rangeEnd));
            }
            return role;
        }

        public int encode(MutableDirectBuffer buffer) {
            buffer.putInt(0, permissions.size(), LITTLE_ENDIAN);
            int at = Integer.BYTES;
            for (Permission permission : permissions) {
                buffer.putByte(at, permission.type);
                at = AuthDescriptor.encodeText(buffer, at + 1, permission.key);
                at = AuthDescriptor.encodeText(buffer, at, permission.rangeEnd);
            }
            return at;
        }

        /** Grants a permission, replacing any that exists for the same range. */
        public void grant(Permission granted) {
            int at = place(granted.key, granted.rangeEnd);
            if (isAt(at, granted.key, granted.rangeEnd)) {
                permissions.set(at, granted);
            } else {
                permissions.add(at, granted);
            }
        }

        /** False if there is none for exactly this range. */
        public boolean revoke(byte[] key, byte[] rangeEnd) {
            int at = place(key, rangeEnd);
            boolean has = isAt(at, key, rangeEnd);
            if (has) {
                permissions.remove(at);
            }
            return has;
        }

        private boolean isAt(int at, byte[] key, byte[] rangeEnd) {
            return at < permissions.size() && permissions.get(at).compareRange(key, rangeEnd) == 0;
        }

        private int place(byte[] key, byte[] rangeEnd) {
            int at = 0;
            while (at < permissions.size() && permissions.get(at).compareRange(key, rangeEnd) < 0) {
                at++;
            }
            return at;
        }
    }
}
