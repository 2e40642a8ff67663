package io.stele.transport.server.port;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.netty.buffer.ByteBuf;
import java.util.Set;

/** Answers an HTTP client whose connection is refused before any handler has parsed its request. */
public final class HttpRefusal {
    private static final Set<String> METHOD_STARTS = Set.of("GET", "HEA", "POS", "PUT", "DEL", "OPT", "PAT");

    private HttpRefusal() {}

    public static boolean beginsHttp1(ByteBuf received) {
        return METHOD_STARTS.contains(start(received));
    }

    static boolean beginsHttp2(ByteBuf received) {
        return start(received).equals("PRI");
    }

    private static String start(ByteBuf received) {
        return received.toString(received.readerIndex(), Math.min(3, received.readableBytes()), US_ASCII);
    }

    /** An HTTP/1 response to these bytes, which ends with the connection. */
    public static ByteBuf reply(ByteBuf received, String status, String text) {
        String response = "HTTP/1.0 " + status + "\r\n\r\n" + text + "\n";
        return received.alloc().buffer().writeBytes(response.getBytes(US_ASCII));
    }
}
