package io.stele.ctl.text;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.stele.client.Bytes;
import java.util.List;

/**
 * Octet strings: Strings in which each char is one byte, 0 to 255. Keys and values are bytes, whatever the terminal's
 * encoding, and must pass unchanged from the arguments and standard input to the server and back to standard output. An
 * octet string does that, and can be parsed and joined like any String. Non-ASCII text, such as an error message or a
 * name, is converted with utf8().
 */
public final class Octets {
    /** The range end that means no end: all keys from the first on. */
    public static final String NO_END = "\0";

    private Octets() {}

    public static String of(Bytes bytes) {
        return of(bytes.toArray());
    }

    public static Bytes toBytes(String octets) {
        return Bytes.of(bytes(octets));
    }

    /** The range end for all keys with this prefix. */
    public static String prefixEnd(String prefix) {
        return of(toBytes(prefix).prefixEnd());
    }

    public static String of(byte[] bytes) {
        return new String(bytes, ISO_8859_1);
    }

    public static byte[] bytes(String octets) {
        return octets.getBytes(ISO_8859_1);
    }

    public static String utf8(String text) {
        return isAscii(text) ? text : of(text.getBytes(UTF_8));
    }

    public static List<String> utf8(List<String> texts) {
        return texts.stream().map(Octets::utf8).toList();
    }

    public static String text(String octets) {
        return isAscii(octets) ? octets : new String(bytes(octets), UTF_8);
    }

    public static boolean isAscii(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (text.charAt(i) >= 0x80) {
                return false;
            }
        }
        return true;
    }
}
