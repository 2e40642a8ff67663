package io.stele.transport.server.port;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import org.junit.jupiter.api.Test;

class PeerPortRefusalTest {
    @Test
    void shouldNameThePortWithoutCompletingAnHttp2Handshake() {
        String http = reply("GET /health HTTP/1.1\r\n").toString(ISO_8859_1);
        assertTrue(http.startsWith("HTTP/1.0 400") && http.contains("this is a peer port"), http);

        assertEquals(http, reply("PRI * HTTP/2.0\r\n").toString(ISO_8859_1));
        assertNull(reply("G"));
    }

    private static ByteBuf reply(String request) {
        return PeerPortRefusal.reply(Unpooled.copiedBuffer(request, ISO_8859_1));
    }
}
