package io.stele.transport.tls;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.ssl.SslHandler;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.List;
import javax.net.ssl.SNIServerName;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.StandardConstants;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Other TLS libraries send whatever name the user has typed. {@code jvm.flags} keeps the JDK from judging it. */
final class ServerNameTest {
    @ParameterizedTest
    @ValueSource(strings = {"store-1", "store_1", "store.example.", "-store"})
    void shouldServeAClientThatAsksForAnyName(String name, @TempDir Path directory) {
        CertificateAuthority ca = CertificateAuthority.create(directory, "ca");
        TlsSettings settings = ca.settings(ca.issue("member", "127.0.0.1")).build();
        SSLEngine engine = TlsContext.forClient(settings).jdkClientContext().createSSLEngine("127.0.0.1", 1);
        engine.setUseClientMode(true);
        SSLParameters parameters = engine.getSSLParameters();
        parameters.setServerNames(
                List.of(new SNIServerName(StandardConstants.SNI_HOST_NAME, name.getBytes(US_ASCII)) {}));
        engine.setSSLParameters(parameters);

        EmbeddedChannel client = new EmbeddedChannel(new SslHandler(engine));
        ByteBuf hello = client.readOutbound();
        SslHandler handler = TlsContext.forServer(settings, TlsProvider.JDK, (files, cause) -> {})
                .newServerHandler(ByteBufAllocator.DEFAULT, InetAddress.getLoopbackAddress(), hello);
        EmbeddedChannel server = new EmbeddedChannel(handler);
        server.writeInbound(hello);
        while (!server.outboundMessages().isEmpty()) {
            client.writeInbound(server.outboundMessages().poll());
        }
        while (!client.outboundMessages().isEmpty()) {
            server.writeInbound(client.outboundMessages().poll());
        }
        assertTrue(handler.handshakeFuture().isSuccess());
        server.finishAndReleaseAll();
        client.finishAndReleaseAll();
    }
}
