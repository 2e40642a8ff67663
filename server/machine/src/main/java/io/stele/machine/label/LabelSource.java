package io.stele.machine.label;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.US_ASCII;

import io.stele.protocol.codec.LabelFormat;

/** Where a value keeps its labels: a format and, for JSON, an RFC 6901 pointer. Immutable. */
public final class LabelSource {
    public static final int POINTER_LENGTH_MAX = 512;

    private static final byte[] METADATA_LABELS = "/metadata/labels".getBytes(US_ASCII);

    private final LabelFormat format;
    private final byte[] pointer;
    private final byte[][] tokens;
    private final int[] arrayIndexes;

    /** The arguments have no {@link #problem}. */
    public LabelSource(LabelFormat format, byte[] pointer) {
        this.format = format;
        this.pointer = pointer;
        // ISO 8859-1 maps bytes to characters one to one, so the result does not depend on a decoder.
        String[] parts = new String(format == LabelFormat.JSON ? pointer : METADATA_LABELS, ISO_8859_1).split("/", -1);
        tokens = new byte[parts.length - 1][];
        arrayIndexes = new int[tokens.length];
        for (int i = 0; i < tokens.length; i++) {
            String token = parts[i + 1].replace("~1", "/").replace("~0", "~");
            tokens[i] = token.getBytes(ISO_8859_1);
            arrayIndexes[i] = token.matches("0|[1-9][0-9]{0,8}") ? Integer.parseInt(token) : -1;
        }
    }

    /** Why these do not describe a source; null if they do. */
    public static String problem(LabelFormat format, byte[] pointer) {
        if (format == LabelFormat.KUBERNETES) {
            return pointer.length == 0 ? null : "the kubernetes format takes no labels pointer";
        }
        if (format != LabelFormat.JSON) {
            return "the format must be json or kubernetes";
        }
        if (pointer.length > POINTER_LENGTH_MAX) {
            return "the labels pointer is longer than " + POINTER_LENGTH_MAX + " bytes";
        }
        if (pointer.length > 0 && pointer[0] != '/') {
            return "the labels pointer " + Quoted.of(pointer) + " must be empty or begin with a slash";
        }
        for (int i = 0; i < pointer.length; i++) {
            if (pointer[i] == '~' && (i + 1 == pointer.length || (pointer[i + 1] != '0' && pointer[i + 1] != '1'))) {
                return "in the labels pointer " + Quoted.of(pointer) + ", ~ must be followed by 0 or 1";
            }
        }
        return null;
    }

    public LabelFormat format() {
        return format;
    }

    /** As it was given; not to be changed. */
    public byte[] pointer() {
        return pointer;
    }

    int tokenCount() {
        return tokens.length;
    }

    byte[] token(int level) {
        return tokens[level];
    }

    /** The array element that a token names, or -1. */
    int arrayIndex(int level) {
        return arrayIndexes[level];
    }
}
