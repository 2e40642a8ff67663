package io.stele.machine.label;

import java.util.HexFormat;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** Quotes a user's bytes for an error message: one short line of printable ASCII. */
public final class Quoted {
    private static final int LENGTH_MAX = 96;

    private Quoted() {}

    public static String of(byte[] bytes) {
        return of(new UnsafeBuffer(bytes), 0, bytes.length);
    }

    public static String of(DirectBuffer buffer, int offset, int length) {
        StringBuilder text = new StringBuilder("\"");
        for (int i = 0; i < Math.min(length, LENGTH_MAX); i++) {
            byte next = buffer.getByte(offset + i);
            if (next < ' ' || next > '~' || next == '"' || next == '\\') {
                text.append("\\x").append(HexFormat.of().toHexDigits(next));
            } else {
                text.append((char) next);
            }
        }
        return text.append(length > LENGTH_MAX ? "...\"" : "\"").toString();
    }
}
