package io.stele.node.diagnostics;

import io.stele.machine.request.RequestType;
import io.stele.node.queue.Envelope;
import io.stele.node.queue.Stage;
import io.stele.protocol.codec.CompareDecoder;
import io.stele.protocol.codec.DeleteRangeRequestDecoder;
import io.stele.protocol.codec.MessageHeaderDecoder;
import io.stele.protocol.codec.PutRequestDecoder;
import io.stele.protocol.codec.RangeRequestDecoder;
import io.stele.protocol.codec.SelectRequestDecoder;
import io.stele.protocol.codec.SelectWatchRequestDecoder;
import io.stele.protocol.codec.TxnRequestDecoder;
import io.stele.protocol.codec.WatchCreateRequestDecoder;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Locale;
import org.agrona.DirectBuffer;

/**
 * Describes requests for logs and the status page. Keys are quoted and escaped; values and credentials never appear.
 */
final class RequestText {
    private static final int KEY_LENGTH_MAX = 96;

    private RequestText() {}

    /** For example DeleteRange, as etcd names its methods. */
    static String operation(RequestType type) {
        StringBuilder name = new StringBuilder();
        for (String word : type.name().split("_", -1)) {
            name.append(word.charAt(0)).append(word.substring(1).toLowerCase(Locale.ROOT));
        }
        return name.toString();
    }

    static String name(Stage stage) {
        return stage.name().toLowerCase(Locale.ROOT);
    }

    /** 0 for a login, whose length would reveal that of the password. */
    static int length(Envelope request) {
        return request.type() == RequestType.AUTHENTICATE ? 0 : request.length();
    }

    static String millis(long ns) {
        return ns / 1_000_000 + "." + ns / 100_000 % 10 + "ms";
    }

    /** The key or range of a request, or the first one of a transaction; empty if none. The bytes may end anywhere. */
    static String range(DirectBuffer buffer, int offset, int length) {
        int limit = offset + length;
        MessageHeaderDecoder header = new MessageHeaderDecoder();
        int at = offset;
        do {
            if (at + MessageHeaderDecoder.ENCODED_LENGTH > limit) {
                return "";
            }
            at += MessageHeaderDecoder.ENCODED_LENGTH + header.wrap(buffer, at).blockLength();
        } while (header.templateId() == TxnRequestDecoder.TEMPLATE_ID);
        return switch (header.templateId()) {
            case PutRequestDecoder.TEMPLATE_ID -> key(buffer, at, limit);
            case RangeRequestDecoder.TEMPLATE_ID,
                    DeleteRangeRequestDecoder.TEMPLATE_ID,
                    CompareDecoder.TEMPLATE_ID,
                    SelectRequestDecoder.TEMPLATE_ID,
                    SelectWatchRequestDecoder.TEMPLATE_ID,
                    WatchCreateRequestDecoder.TEMPLATE_ID -> {
                String end = key(buffer, at + Integer.BYTES + fieldLength(buffer, at, limit), limit);
                yield key(buffer, at, limit) + (end.isEmpty() ? "" : ".." + end);
            }
            default -> "";
        };
    }

    static String quote(String text) {
        return quote(text.getBytes(StandardCharsets.UTF_8), text.length());
    }

    private static int fieldLength(DirectBuffer buffer, int at, int limit) {
        return at + Integer.BYTES > limit ? 0 : buffer.getInt(at, ByteOrder.LITTLE_ENDIAN);
    }

    private static String key(DirectBuffer buffer, int at, int limit) {
        int length = fieldLength(buffer, at, limit);
        if (length == 0) {
            return "";
        }
        byte[] bytes = new byte[Math.min(Math.min(length, KEY_LENGTH_MAX), limit - at - Integer.BYTES)];
        buffer.getBytes(at + Integer.BYTES, bytes);
        return quote(bytes, length);
    }

    static String quote(byte[] bytes, int fullLength) {
        StringBuilder text = new StringBuilder("\"");
        int count = Math.min(bytes.length, KEY_LENGTH_MAX);
        for (int i = 0; i < count; i++) {
            char c = (char) (bytes[i] & 0xFF);
            if (c < ' ' || c > '~' || c == '"' || c == '\\') {
                text.append("\\x").append(HexFormat.of().toHexDigits(bytes[i]));
            } else {
                text.append(c);
            }
        }
        return text.append(count < Math.max(fullLength, bytes.length) ? "...\"" : "\"")
                .toString();
    }
}
