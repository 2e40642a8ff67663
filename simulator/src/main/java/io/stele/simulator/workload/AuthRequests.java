package io.stele.simulator.workload;

import at.favre.lib.crypto.bcrypt.BCrypt;
import io.stele.transport.codec.AuthChange;
import io.stele.transport.codec.AuthChangeRequestEncoder;
import io.stele.transport.codec.AuthenticateRequestEncoder;
import io.stele.transport.codec.MessageHeaderEncoder;
import io.stele.transport.codec.PermissionType;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import org.agrona.ExpandableArrayBuffer;

/** Encodes logins and changes of users and roles. */
public final class AuthRequests {
    public static final List<String> PASSWORDS = List.of("one", "two");

    /** With a fixed salt, so that a seed always writes the same log. */
    private static final List<String> HASHES = PASSWORDS.stream()
            .map(password -> new String(
                    BCrypt.withDefaults().hash(BCrypt.MIN_COST, new byte[BCrypt.SALT_LENGTH], bytes(password)),
                    StandardCharsets.US_ASCII))
            .toList();

    private AuthRequests() {}

    public static String hashOf(String password) {
        return HASHES.get(PASSWORDS.indexOf(password));
    }

    public static Call login(long correlationId, String user, String password) {
        ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
        AuthenticateRequestEncoder e = new AuthenticateRequestEncoder();
        e.wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder())
                .correlationId(correlationId)
                .name(user)
                .password(password);
        Call call = new Call(
                correlationId, Arrays.copyOf(buffer.byteArray(), e.limit()), "log in as " + user + " with " + password);
        call.identity = Identity.ANONYMOUS;
        return call;
    }

    /** Draws the password and the permission. A change ignores the fields that it has no use for. */
    public static Call change(
            long correlationId, AuthChange change, String name, String role, SplittableRandom random) {
        String password = PASSWORDS.get(random.nextInt(PASSWORDS.size()));
        PermissionType type = PermissionType.get((short) random.nextInt(3));
        int first = random.nextInt(3);
        byte[] key = Workload.key(first);
        byte[] end = switch (random.nextInt(3)) {
            case 0 -> RequestWriter.NO_BYTES;
            case 1 -> bytes("k00" + (first + 1));
            default -> new byte[] {0};
        };
        byte[] hash = bytes(hashOf(password));
        ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
        AuthChangeRequestEncoder e = new AuthChangeRequestEncoder();
        e.wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder())
                .correlationId(correlationId)
                .change(change)
                .permission(type);
        e.putName(bytes(name), 0, name.length())
                .putRole(bytes(role), 0, role.length())
                .putPasswordHash(hash, 0, hash.length)
                .putKey(key, 0, key.length)
                .putRangeEnd(end, 0, end.length);
        String detail = switch (change) {
            case USER_ADD, USER_PASSWORD -> password;
            case USER_GRANT, USER_REVOKE -> role;
            case ROLE_GRANT, ROLE_REVOKE -> type + " from key " + first + " to " + Arrays.toString(end);
            default -> "";
        };
        return new Call(
                correlationId, Arrays.copyOf(buffer.byteArray(), e.limit()), change + " " + name + " " + detail);
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }
}
