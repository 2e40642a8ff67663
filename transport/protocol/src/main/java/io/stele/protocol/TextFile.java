package io.stele.protocol;

import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Reads a file that people edit, as their editors and shells save it: in UTF-8, or in UTF-8 or UTF-16 after a byte
 * order mark. Line ends stay as they are. Not for applications.
 */
public final class TextFile {
    private static final int LENGTH_MAX = 3 * 1024 * 1024;
    private static final String BYTE_ORDER_MARK = "\uFEFF";

    private TextFile() {}

    public static String read(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            return read(in);
        }
    }

    /** The message of a failure does not name the file. */
    public static String read(InputStream in) throws IOException {
        byte[] bytes = in.readNBytes(LENGTH_MAX + 1);
        if (bytes.length > LENGTH_MAX) {
            throw new IOException("it is too long");
        }
        return decode(bytes);
    }

    public static String decode(byte[] bytes) throws IOException {
        ByteBuffer content = ByteBuffer.wrap(bytes);
        char first = bytes.length < Character.BYTES ? 0 : content.getChar(0);
        boolean isUtf16 =
                first == BYTE_ORDER_MARK.charAt(0) || Character.reverseBytes(first) == BYTE_ORDER_MARK.charAt(0);
        try {
            String text =
                    (isUtf16 ? UTF_16 : UTF_8).newDecoder().decode(content).toString();
            return text.startsWith(BYTE_ORDER_MARK) ? text.substring(1) : text;
        } catch (CharacterCodingException e) {
            throw new IOException("it is not UTF-8 text", e);
        }
    }
}
