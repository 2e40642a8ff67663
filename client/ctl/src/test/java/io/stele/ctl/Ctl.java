package io.stele.ctl;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.stele.client.BlockingClient;
import io.stele.client.Bytes;
import io.stele.client.ClientContext;
import io.stele.client.DeleteOptions;
import io.stele.client.SteleClient;
import io.stele.ctl.command.CliContext;
import io.stele.ctl.command.Command;
import io.stele.ctl.command.Connection;
import io.stele.ctl.command.Security;
import io.stele.ctl.format.ListFormat;
import io.stele.ctl.text.Console;
import io.stele.ctl.text.Octets;
import io.stele.ctl.text.Words;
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
public final class Ctl implements AfterEachCallback, AfterAllCallback {
    public static final Command ROOT = CommandTable.ROOT;

    private static final long TIMEOUT_NS = 60_000_000_000L;

    private final String[] flags;
    private EmbeddedStele stele;
    private SteleClient client;

    public Ctl(String... flags) {
        this.flags = flags;
    }

    public EmbeddedStele server() {
        if (stele == null) {
            stele = EmbeddedStele.start(1, flags);
            client = SteleClient.connect(new ClientContext()
                    .endpoints(stele.endpoints())
                    .connectTimeout(Duration.ofMinutes(1))
                    .requestTimeout(Duration.ofNanos(TIMEOUT_NS)));
        }
        return stele;
    }

    public BlockingClient client() {
        server();
        return client.blocking();
    }

    public long revision() {
        return client().get("any").header().revision();
    }

    public Connection connection() {
        return new Connection(List.of(server().endpoint(0)), Security.NONE, TIMEOUT_NS, TIMEOUT_NS, false);
    }

    public CliContext context(Map<String, String> environment, Console console) {
        return new CliContext(
                environment, console, (endpoints, security, dial, command, isNumbered) -> connection(), ns -> {});
    }

    /** Checks the exit code, and returns standard output and error together. */
    public String run(int exitCode, String line) {
        return run(exitCode, line, "");
    }

    public String run(int exitCode, String line, String input) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        Console console = new Console(new ByteArrayInputStream(Octets.bytes(input)), out, out);
        assertEquals(exitCode, Cli.run(Words.split(line), context(Map.of(), console)), () -> out.toString(UTF_8));
        return Octets.of(out.toByteArray());
    }

    public static int run(List<String> words, CliContext context) {
        return Cli.run(words, context);
    }

    /** Returns what a format prints. */
    public static String print(String format, Consumer<ListFormat> reply) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        Console console = new Console(InputStream.nullInputStream(), out, out);
        reply.accept(ListFormat.of(format, console, false, false));
        console.flush();
        return Octets.of(out.toByteArray());
    }

    /** Stops the server. The next command starts an empty one. */
    public void discard() {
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
