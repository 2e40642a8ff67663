package io.stele.admin.systemd;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.netty.channel.epoll.Epoll;
import io.netty.channel.unix.DomainSocketAddress;
import io.netty.channel.unix.Socket;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SystemdNotifierTest {
    @ParameterizedTest
    @ValueSource(strings = {"", "@"})
    void shouldSendTheStateToAFileOrAnAbstractSocket(String prefix, @TempDir Path directory) throws IOException {
        assumeTrue(Epoll.isAvailable());
        Path path = directory.resolve("notify");
        Socket systemd = Socket.newSocketDomainDgram();
        try {
            systemd.bind(new DomainSocketAddress(prefix.replace('@', '\0') + path));
            SystemdNotifier.send(prefix + path, "READY=1");
            ByteBuffer received = ByteBuffer.allocateDirect(64);
            assertEquals(
                    "READY=1",
                    US_ASCII.decode(received.limit(systemd.read(received, 0, 64)))
                            .toString());
        } finally {
            systemd.close();
        }
    }
}
