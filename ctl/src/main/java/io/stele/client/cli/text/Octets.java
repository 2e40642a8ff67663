package io.stele.client.cli.text;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.stele.client.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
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

    static boolean isAscii(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (text.charAt(i) >= 0x80) {
                return false;
            }
        }
        return true;
    }

    /**
     * The raw bytes of main's arguments. The JVM decodes them by the locale and loses what it cannot decode, in the C
     * locale all non-ASCII bytes. If there are any, the arguments are taken from the end of the kernel's copy.
     */
    public static String[] arguments(String[] decoded, Path commandLine) {
        boolean ascii = true;
        for (String argument : decoded) {
            ascii &= isAscii(argument);
        }
        if (ascii) {
            return decoded;
        }
        String[] arguments = new String[decoded.length];
        try {
            String[] all = of(Files.readAllBytes(commandLine)).split("\0", -1);
            int first = all.length - 1 - decoded.length;
            System.arraycopy(all, first, arguments, 0, arguments.length);
        } catch (IOException | IndexOutOfBoundsException e) {
            for (int i = 0; i < arguments.length; i++) {
                arguments[i] = utf8(decoded[i]);
            }
        }
        return arguments;
    }
}
