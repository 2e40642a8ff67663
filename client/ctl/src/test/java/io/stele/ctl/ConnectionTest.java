package io.stele.ctl;

import static io.stele.ctl.command.Connection.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.client.FakeServer;
import io.stele.ctl.command.CliContext;
import io.stele.ctl.command.Connection;
import io.stele.ctl.command.Security;
import io.stele.ctl.platform.RawArguments;
import io.stele.ctl.text.CliException;
import io.stele.ctl.text.Console;
import io.stele.ctl.text.Octets;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Commands over a real connection. */
final class ConnectionTest {
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();

    private int run(String endpoints, String input, String... words) {
        out.reset();
        err.reset();
        Console console = new Console(new ByteArrayInputStream(Octets.bytes(input)), out, err);
        List<String> all = new ArrayList<>(List.of(words));
        all.addAll(0, List.of("--endpoints=" + endpoints, "--dial-timeout=1m", "--command-timeout=1m"));
        return Cli.run(all, new CliContext(Map.of(), console, Connection::new, ns -> {}));
    }

    private String out() {
        return Octets.of(out.toByteArray());
    }

    private String err() {
        return Octets.of(err.toByteArray());
    }

    @Test
    void shouldRunCommandsAgainstAServer() {
        try (FakeServer server = new FakeServer()) {
            String endpoint = server.endpoint();
            assertEquals(0, run(endpoint, "", "put", "k\u00ff", "v\0", "--prev-kv"));
            assertEquals("OK\n", out());
            assertEquals(0, run(endpoint, "", "put", "k\u00ff", "w", "--prev-kv"));
            assertEquals("OK\nk\u00ff\nv\0\n", out());
            assertEquals(0, run(endpoint, "", "get", "k", "--prefix", "-w", "json"));
            assertEquals(
                    "{'header':{'cluster_id':77,'member_id':5,'revision':3,'raft_term':2},'kvs':[{'key':'a/8=',"
                            + "'create_revision':2,'mod_revision':3,'version':4,'value':'dw=='}],'count':1}\n",
                    out().replace('"', '\''));
            assertEquals(0, run(endpoint, "\nget k --prefix\ndel k --prefix --prev-kv\n\n\n", "txn"));
            assertEquals("SUCCESS\n\nk\u00ff\nw\n\n1\nk\u00ff\nw\n", out());
            assertEquals(0, run(endpoint, "", "endpoint", "status"));
            assertEquals(
                    endpoint + ", 5, 0.0.1, 1, 4.1 kB, 1.0 kB, 75%, 0 B, true, false, 2, 9, 8,"
                            + " etcdserver: no leader, NOSPACE, , false\n",
                    out());
            assertEquals("", err());
        }
    }

    @Test
    void shouldDialWithoutADialTimeout() {
        try (FakeServer server = new FakeServer()) {
            assertEquals(0, run(server.endpoint(), "", "put", "k", "v", "--dial-timeout=0"), this::err);
        }
    }

    /** An environment file of Docker or Kubernetes keeps its quotes, and etcdctl reads the list as CSV. */
    @Test
    void shouldTakeEndpointsInQuotes() {
        try (FakeServer server = new FakeServer()) {
            String quoted = '"' + server.endpoint() + '"';
            assertEquals(0, run(quoted, "", "put", "k", "v"), this::err);
            assertEquals(0, run(quoted + "," + quoted, "", "put", "k", "v"), this::err);
        }
    }

    @Test
    void shouldTakeTheShortEndpointsOfGoClients() {
        try (FakeServer server = new FakeServer()) {
            String port = server.endpoint().substring(server.endpoint().lastIndexOf(':'));
            assertEquals(0, run(port, "", "put", "k", "v"), this::err);
            assertEquals(0, run("http://" + port, "", "put", "k", "v"), this::err);
        }
        assertEquals(1, run("unix:absent.sock", "", "get", "k", "--dial-timeout=1ms"));
        assertTrue(err().startsWith("Error: cannot connect to absent.sock"), err());
        assertTrue(Security.NONE.isTls("unixs:absent.sock"));
    }

    @Test
    @Tag("slow")
    void shouldStreamLongRangesInOrder() {
        try (FakeServer server = new FakeServer()) {
            StringBuilder commands = new StringBuilder();
            StringBuilder expected = new StringBuilder();
            for (int i = 1000; i < 2500; i++) {
                commands.append("put ").append(i).append(" v").append(i).append('\n');
                expected.append(i).append("\nv").append(i).append('\n');
            }
            assertEquals(0, run(server.endpoint(), commands.toString(), "shell"));
            assertEquals(0, run(server.endpoint(), "", "get", "", "--prefix"));
            assertEquals(expected.toString(), out());
        }
    }

    @Test
    void shouldNumberWritesThatMayBeRetried() {
        try (FakeServer server = new FakeServer();
                Connection plain = connect(server, false);
                Connection numbered = connect(server, true)) {
            await(plain.client().kv().put("k", "v"));
            assertEquals(0, server.sessionCount());
            await(numbered.client().kv().put("k", "v"));
            assertEquals(1, server.sessionCount());

            server.forgetAnswer();
            CliException e = assertThrows(
                    CliException.class, () -> await(numbered.client().kv().put("k", "v")));
            assertTrue(e.isTransient(), e.getMessage());
        }
    }

    private static Connection connect(FakeServer server, boolean isNumbered) {
        return new Connection(List.of(server.endpoint()), Security.NONE, 60_000_000_000L, 60_000_000_000L, isNumbered);
    }

    @Test
    @Tag("slow")
    void shouldReportAnUnreachableServer() throws IOException {
        int unused;
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            unused = socket.getLocalPort();
        }
        String endpoint = "127.0.0.1:" + unused;
        assertEquals(1, run(endpoint, "", "get", "a", "--dial-timeout", "1s"));
        assertEquals(
                "Error: cannot connect to " + endpoint
                        + ": connection refused; check --endpoints and that the server is running\n",
                err());
        assertEquals(1, run(endpoint, "", "endpoint", "health", "--dial-timeout", "100ms"));
        assertTrue(err().startsWith(endpoint + " is unhealthy: failed to commit proposal: cannot connect"), err());
        assertTrue(err().endsWith("\nError: unhealthy cluster\n"), err());
        assertEquals(2, run(endpoint, "", "lease", "list", "--dial-timeout", "100ms"));
        assertEquals(1, run(endpoint, "", "endpoint", "status", "-w", "json", "--dial-timeout", "1ms"));
        assertEquals("null\n", out());
        assertEquals(1, run("ftp://127.0.0.1:1", "", "get", "a"));
        assertTrue(err().startsWith("Error: endpoint \"ftp://127.0.0.1:1\" is not host:port"), err());
    }

    @Test
    void shouldTakeBytesOfArgumentsFromTheKernel(@TempDir Path directory) throws IOException {
        Path commandLine = directory.resolve("cmdline");
        Files.write(commandLine, Octets.bytes("java\0-cp\0x\0Cli\0put\0k\u00ff\0\u00c3\u00a9\0"));
        String[] lost = {"put", "k\ufffd", "\ufffd\ufffd"};
        assertEquals(List.of("put", "k\u00ff", "\u00c3\u00a9"), List.of(RawArguments.of(lost, commandLine)));
        assertEquals(
                List.of("put", "\u00c3\u00a9"),
                List.of(RawArguments.of(new String[] {"put", "é"}, directory.resolve("absent"))));
    }
}
