package io.stele.admin.host;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.stele.protocol.Crc32c;
import io.stele.settings.ConfigException;
import io.stele.settings.ListenUrl;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.HexFormat;

/**
 * What a new host needs to find a member, to recognize its cluster and to be admitted. As text it is {@code stele1_}
 * and the URL-safe base64 of: the pin (32 bytes), the secret (16), the issuer's URL, and a CRC-32C against copying
 * mistakes.
 *
 * @param issuer the join port of the member that has the token's record
 * @param pin of the cluster's CA, in hexadecimal, as is the secret
 */
public record JoinToken(ListenUrl issuer, String pin, String secret) {
    public static final int LENGTH_MAX = 1024;

    private static final String PREFIX = "stele1_";

    /** Every user can read a process's arguments, so the shell passes the token on standard input. */
    private static final String COMMAND = "stele join --token-file - <<< ";

    private static final int PIN_LENGTH = 32;
    private static final int SECRET_LENGTH = 16;
    private static final int URL_OFFSET = PIN_LENGTH + SECRET_LENGTH;

    static JoinToken random(ListenUrl issuer, String pin) {
        byte[] secret = new byte[SECRET_LENGTH];
        new SecureRandom().nextBytes(secret);
        return new JoinToken(issuer, pin, HexFormat.of().formatHex(secret));
    }

    /** Takes a token, or the join command that any release has printed. Its errors never quote the text. */
    public static JoinToken parse(String given) {
        String text = given.strip().replaceFirst("^(" + COMMAND + "|stele join )", "");
        if (!text.startsWith(PREFIX)) {
            throw new ConfigException("this is not a join token; 'stele token' on a member prints one");
        }
        String body = text.substring(PREFIX.length());
        boolean isBase64 = text.length() <= LENGTH_MAX && body.matches("[\\w-]+") && body.length() % 4 != 1;
        byte[] bytes = isBase64 ? Base64.getUrlDecoder().decode(body) : new byte[0];
        int end = bytes.length - Integer.BYTES;
        if (end <= URL_OFFSET || ByteBuffer.wrap(bytes).getInt(end) != checksum(bytes)) {
            throw new ConfigException("the join token is incomplete or altered; copy it again");
        }
        return new JoinToken(
                ListenUrl.parse("the join token", new String(bytes, URL_OFFSET, end - URL_OFFSET, UTF_8)),
                HexFormat.of().formatHex(bytes, 0, PIN_LENGTH),
                HexFormat.of().formatHex(bytes, PIN_LENGTH, URL_OFFSET));
    }

    public String encode() {
        byte[] url = issuer.toString().getBytes(UTF_8);
        ByteBuffer bytes = ByteBuffer.allocate(URL_OFFSET + url.length + Integer.BYTES);
        bytes.put(HexFormat.of().parseHex(pin + secret)).put(url);
        bytes.putInt(checksum(bytes.array()));
        return PREFIX + Base64.getUrlEncoder().withoutPadding().encodeToString(bytes.array());
    }

    /** The command that admits a host with this token. */
    public String command() {
        return COMMAND + encode();
    }

    /** Names the token without giving it away. */
    public String id() {
        return idOf(secret);
    }

    static String idOf(String secret) {
        return sha256(secret.getBytes(UTF_8));
    }

    public static String sha256(byte[] bytes) {
        try {
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(bytes));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("this JVM has no SHA-256", e);
        }
    }

    private static int checksum(byte[] bytes) {
        return Crc32c.ofArray(bytes, 0, bytes.length - Integer.BYTES);
    }

    @Override
    public String toString() {
        return "a join token of " + issuer;
    }
}
