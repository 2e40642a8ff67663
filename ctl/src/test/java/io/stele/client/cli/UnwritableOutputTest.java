package io.stele.client.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** watch and elect -l run without end and print from another thread. They must still exit when their output fails. */
final class UnwritableOutputTest {
    private static final Reply.Header HEADER = new Reply.Header(1, 1, 2, 1);
    private static final Reply.Pair PAIR = new Reply.Pair("k", "v", 2, 2, 1, 0);

    private final FakeStore store = new FakeStore();
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();

    UnwritableOutputTest() {
        Reply.Event event = new Reply.Event(false, PAIR, null);
        store.watchers = replies -> deliver(replies, new Reply.Watched(HEADER, List.of(event), 0, false, ""));
        store.observers = leaders -> deliver(leaders, new Reply.Range(HEADER, List.of(PAIR), false, 1));
    }

    /** Calls the listener like the client's watch thread, which survives whatever a listener throws. */
    private static <T> void deliver(Consumer<T> listener, T message) {
        Thread thread = new Thread(() -> {
            try {
                listener.accept(message);
            } catch (CliException e) {
                // The command must notice the failure by itself.
            }
        });
        thread.start();
    }

    private int run(String reason, String... words) {
        OutputStream out = new OutputStream() {
            @Override
            public void write(int b) throws IOException {
                throw new IOException(reason);
            }
        };
        Console console = new Console(new ByteArrayInputStream(new byte[0]), out, err);
        CliContext context =
                new CliContext(Map.of(), console, (endpoints, security, dial, command, isNumbered) -> store, ns -> {});
        return assertTimeoutPreemptively(Duration.ofSeconds(10), () -> Cli.run(List.of(words), context));
    }

    @Test
    void shouldEndAWatchQuietlyOnABrokenPipe() {
        assertEquals(CliException.BROKEN_PIPE, run("Broken pipe", "watch", "k", "-w", "json"));
        assertEquals("", Octets.of(err.toByteArray()));
    }

    @Test
    void shouldReportAWatchsOutputError() {
        assertEquals(CliException.IO, run("No space left on device", "watch", "k"));
        assertEquals("Error: No space left on device\n", Octets.of(err.toByteArray()));
    }

    @Test
    void shouldEndAnObservationQuietlyOnABrokenPipe() {
        assertEquals(CliException.BROKEN_PIPE, run("Broken pipe", "elect", "-l", "e"));
        assertEquals("", Octets.of(err.toByteArray()));
    }

    @Test
    void shouldReportAnObservationsOutputError() {
        assertEquals(CliException.IO, run("No space left on device", "elect", "-l", "e"));
        assertEquals("Error: No space left on device\n", Octets.of(err.toByteArray()));
    }
}
