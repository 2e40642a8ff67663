package io.stele.simulator.workload;

import at.favre.lib.crypto.bcrypt.BCrypt;
import io.stele.protocol.codec.AuthChange;
import io.stele.protocol.codec.PermissionType;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;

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
        Call call = new RequestWriter()
                .authenticate(user, password)
                .call(correlationId, "log in as " + user + " with " + password);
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
        String detail = switch (change) {
            case USER_ADD, USER_PASSWORD -> password;
            case USER_GRANT, USER_REVOKE -> role;
            case ROLE_GRANT, ROLE_REVOKE -> type + " from key " + first + " to " + Arrays.toString(end);
            default -> "";
        };
        return new RequestWriter()
                .authChange(change, type, name, role, hashOf(password), key, end)
                .call(correlationId, change + " " + name + " " + detail);
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }
}
