package io.stele.client.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.stele.client.BlockingClient;
import io.stele.client.Bytes;
import io.stele.client.ClientContext;
import io.stele.client.DeleteOptions;
import io.stele.client.SteleClient;
import io.stele.testkit.EmbeddedStele;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.agrona.CloseHelper;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** Runs commands against an embedded server, whatever endpoints they name. Each test starts without keys. */
final class Ctl implements AfterEachCallback, AfterAllCallback {
    private static final long TIMEOUT_NS = 60_000_000_000L;

    private final String[] flags;
    private EmbeddedStele stele;
    private SteleClient client;

    Ctl(String... flags) {
        this.flags = flags;
    }

    EmbeddedStele server() {
        if (stele == null) {
            stele = EmbeddedStele.start(1, flags);
            client = SteleClient.connect(
                    new ClientContext().endpoints(stele.endpoints()).requestTimeout(Duration.ofNanos(TIMEOUT_NS)));
        }
        return stele;
    }

    BlockingClient client() {
        server();
        return client.blocking();
    }

    long revision() {
        return client().get("any").header().revision();
    }

    Connection connection() {
        return new Connection(List.of(server().endpoint(0)), Security.NONE, TIMEOUT_NS, TIMEOUT_NS, false);
    }

    CliContext context(Map<String, String> environment, Console console) {
        return new CliContext(
                environment, console, (endpoints, security, dial, command, isNumbered) -> connection(), ns -> {});
    }

    /** Checks the exit code, and returns standard output and error together. */
    String run(int exitCode, String line) {
        return run(exitCode, line, "");
    }

    String run(int exitCode, String line, String input) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        Console console = new Console(new ByteArrayInputStream(Octets.bytes(input)), out, out);
        assertEquals(exitCode, Cli.run(Words.split(line), context(Map.of(), console)), () -> out.toString(UTF_8));
        return Octets.of(out.toByteArray());
    }

    /** Returns what a format prints. */
    static String print(String format, Consumer<ListFormat> reply) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        Console console = new Console(InputStream.nullInputStream(), out, out);
        reply.accept(ListFormat.of(format, console, false, false));
        console.flush();
        return Octets.of(out.toByteArray());
    }

    /** Stops the server. The next command starts an empty one. */
    void discard() {
        CloseHelper.closeAll(client, stele);
        client = null;
        stele = null;
    }

    @Override
    public void afterEach(ExtensionContext context) {
        if (stele != null) {
            client().delete(Bytes.EMPTY, DeleteOptions.DEFAULT.withPrefix());
        }
    }

    @Override
    public void afterAll(ExtensionContext context) {
        discard();
    }
}
