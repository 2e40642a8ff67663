package io.stele.node.auth;

import static io.stele.machine.AuthRequests.change;
import static io.stele.machine.AuthRequests.login;
import static io.stele.machine.AuthRequests.password;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.stele.index.sim.HeapKeyIndex;
import io.stele.machine.AuthRequests;
import io.stele.machine.model.Request;
import io.stele.node.Node;
import io.stele.node.NodeContext;
import io.stele.protocol.ApiError;
import io.stele.protocol.codec.AuthChange;
import io.stele.protocol.codec.AuthenticateReplyDecoder;
import io.stele.protocol.codec.MessageHeaderDecoder;
import io.stele.server.config.ServerOptions;
import io.stele.settings.ConfigException;
import io.stele.settings.ServerConfig;
import io.stele.storage.file.DiskFileStore;
import io.stele.transport.server.port.Caller;
import io.stele.transport.server.sim.SimClient;
import io.stele.transport.server.sim.SimClientLink;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;
import picocli.CommandLine;

/**
 * A node configured by flags, on a real directory: no file or log line holds a password or a token (etcd's TOB-012 and
 * CVE-2021-28235), and the audit log names a certificate's user correctly (TOB-009).
 */
class SecretsTest {
    private static final String PASSWORD = "canary-password";
    private static final Caller CLIENT = new Caller("", "", "host:1", false);

    private final SimClientLink clients = new SimClientLink(64, 1 << 20);
    private final Logger logger = (Logger) LoggerFactory.getLogger("io.stele");
    private final Level level = logger.getLevel();
    private final ListAppender<ILoggingEvent> log = new ListAppender<>();
    private Node node;
    private long nowNs;

    @TempDir
    Path directory;

    @BeforeEach
    void captureLog() {
        log.start();
        logger.addAppender(log);
        logger.setLevel(Level.TRACE);
    }

    @AfterEach
    void restoreLog() {
        logger.detachAppender(log);
        logger.setLevel(level);
    }

    @Test
    void shouldLeaveNoSecretWithSimpleTokens() throws IOException {
        check("simple");
    }

    @Test
    void shouldLeaveNoSecretWithJwt() throws IOException {
        check("jwt,sign-method=HS512,ttl=24h,priv-key=" + Files.writeString(directory.resolve("key"), "short"));
    }

    @Test
    void shouldRefuseWrongTokenOptions() {
        for (String value : List.of(
                "jwt",
                "other",
                "jwt,sign-method=RS256",
                "jwt,ttl",
                "jwt,ttl=1s,ttl=2s",
                "jwt,sign-method=HS256,pub-key=k",
                "jwt,sign-method=HS256,priv-key=k,ttl=5")) {
            String message = assertThrows(ConfigException.class, () -> config(value), value)
                    .getMessage();
            assertTrue(message.startsWith("--auth-token"), message);
        }
    }

    private void check(String tokenOption) throws IOException {
        String token = run(config(tokenOption));
        StringBuilder everything = new StringBuilder();
        log.list.forEach(event -> everything.append(event.getFormattedMessage()));
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                everything.append(Files.readString(file, StandardCharsets.ISO_8859_1));
            }
        }
        assertTrue(everything.indexOf("stored-value") >= 0, "the scan sees the data");
        assertEquals(-1, everything.indexOf(PASSWORD));
        assertEquals(-1, everything.indexOf(token.substring(token.length() - 40, token.length() - 10)));

        String audit = Files.readString(directory.resolve("audit")).replace("\"", "");
        for (String line : List.of(
                "event:admin,address:host:1,request:auth_change,action:user_add,name:root,result:ok",
                "event:login,user:root,address:host:1,request:authenticate,result:ok",
                "request:authenticate,result:" + ApiError.AUTH_FAILED.text(),
                "event:denied,address:host:1,request:put,key:k,result:" + ApiError.INVALID_AUTH_TOKEN.text(),
                "event:denied,user:app,address:host:2,certificate_cn:app,request:put,key:k")) {
            assertTrue(audit.contains(line), line + " in " + audit);
        }
        assertEquals(7, audit.lines().count(), audit);
        assertFalse(audit.contains("$2a$") || audit.contains("stored-value"), audit);
    }

    /** Returns the token that it used. */
    private String run(ServerConfig config) {
        node = Node.open(new NodeContext()
                .config(config)
                .files(DiskFileStore.open(directory.resolve("data")))
                .index(HeapKeyIndex::new)
                .clients(identity -> clients)
                .clock(() -> nowNs)
                .seed(1)
                .log(wal -> wal.segmentLength(64 * 1024).headerCount(256).freshBytes(1024))
                .pages(pages -> pages.regionBytes(1 << 20))
                .reserveBytes(0)
                .ballastBytes(0));
        try {
            node.nodeAgent().onStart();
            ask(CLIENT, password(AuthChange.USER_ADD, "root", PASSWORD), null);
            ask(CLIENT, change(AuthChange.USER_GRANT, "root", "root"), null);
            ask(CLIENT, change(AuthChange.ENABLE, "", ""), null);
            ask(CLIENT, login("root", PASSWORD + "?"), ApiError.AUTH_FAILED);
            DirectBuffer reply = ask(CLIENT, login("root", PASSWORD), null);
            String token = new AuthenticateReplyDecoder()
                    .wrapAndApplyHeader(reply, 0, new MessageHeaderDecoder())
                    .token();
            DirectBuffer put = AuthRequests.of(Request.put("k", "stored-value"));
            ask(CLIENT.withToken(token), put, null);
            ask(CLIENT.withToken("x" + token), put, ApiError.INVALID_AUTH_TOKEN);
            ask(new Caller("", "app", "host:2", false), put, ApiError.PERMISSION_DENIED);
            return token;
        } finally {
            node.nodeAgent().onClose();
            node.closeCleanly();
            node.close();
        }
    }

    /** Time passes so fast that the requests also reach the slow request log. */
    private DirectBuffer ask(Caller caller, DirectBuffer request, ApiError expected) {
        SimClient client = clients.connect().caller(caller);
        client.send(request, 0, request.capacity());
        byte[] frame = null;
        for (int round = 0; frame == null && round < 100; round++) {
            nowNs += TimeUnit.MILLISECONDS.toNanos(400);
            node.nodeAgent().doWork();
            node.syncAgent().doWork();
            node.spaceAgent().doWork();
            node.checkpointAgent().doWork();
            frame = client.receive();
        }
        assertNotNull(frame, "no reply");
        DirectBuffer reply = new UnsafeBuffer(frame);
        assertEquals(expected, AuthRequests.error(reply));
        return reply;
    }

    private ServerConfig config(String tokenOption) {
        return CommandLine.populateCommand(
                        new ServerOptions(),
                        "--auth-token=" + tokenOption,
                        "--audit-log-file=" + directory.resolve("audit"))
                .toConfig();
    }
}
