package io.stele.protocol;

import at.favre.lib.crypto.bcrypt.BCrypt;
import at.favre.lib.crypto.bcrypt.LongPasswordStrategies;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.Arrays;

/** bcrypt hashes, the only form in which a password is replicated or stored. Hashing is slow on purpose. */
public final class PasswordHash {
    /** Each step doubles the time. */
    public static final int COST_DEFAULT = 10;

    /** bcrypt ignores any further bytes. */
    public static final int LENGTH_MAX = 72;

    /** etcd's error text for a longer password. */
    public static final String TOO_LONG = "bcrypt: password length exceeds 72 bytes";

    private static final String FORMAT = "\\$2[abxy]\\$(0[4-9]|[12][0-9]|3[01])\\$[./A-Za-z0-9]{53}";

    private PasswordHash() {}

    public static boolean isTooLong(String password) {
        return password.getBytes(StandardCharsets.UTF_8).length > LENGTH_MAX;
    }

    /** Whether any password can match this hash. */
    public static boolean isBcrypt(String hash) {
        return hash.matches(FORMAT);
    }

    /** Hashes the password with a new random salt. */
    public static String of(String password, int cost) {
        byte[] bytes = password.getBytes(StandardCharsets.UTF_8);
        if (bytes.length > LENGTH_MAX) {
            throw new IllegalArgumentException(TOO_LONG);
        }
        BCrypt.Hasher hasher =
                BCrypt.with(BCrypt.Version.VERSION_2A, new SecureRandom(), LongPasswordStrategies.none());
        return new String(hasher.hash(cost, bytes), StandardCharsets.US_ASCII);
    }

    /**
     * Whether this is the password. As in etcd, bytes beyond {@link #LENGTH_MAX} are ignored, because old etcd releases
     * accepted longer passwords. A hash that is not in bcrypt's format matches nothing.
     */
    public static boolean matches(String password, String hash) {
        if (!isBcrypt(hash)) {
            return false;
        }
        byte[] bytes = password.getBytes(StandardCharsets.UTF_8);
        BCrypt.Verifyer verifyer = BCrypt.verifyer(BCrypt.Version.VERSION_2A, LongPasswordStrategies.none());
        return verifyer.verify(
                        Arrays.copyOf(bytes, Math.min(bytes.length, LENGTH_MAX)),
                        hash.getBytes(StandardCharsets.US_ASCII))
                .verified;
    }
}
