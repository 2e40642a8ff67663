package io.stele.ctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import io.stele.ctl.command.CliContext;
import io.stele.ctl.text.CliException;
import io.stele.ctl.text.Console;
import io.stele.ctl.text.Octets;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** watch and elect -l run without end and print from another thread. They must still exit when their output fails. */
final class UnwritableOutputTest {
    @RegisterExtension
    static final Ctl CTL = new Ctl();

    private final ByteArrayOutputStream err = new ByteArrayOutputStream();
    private final String since =
            "--rev=" + CTL.client().put("e/1", "leader").header().revision();

    private int run(String reason, String... words) {
        OutputStream out = new OutputStream() {
            @Override
            public void write(int b) throws IOException {
                throw new IOException(reason);
            }
        };
        Console console = new Console(new ByteArrayInputStream(new byte[0]), out, err);
        CliContext context = CTL.context(Map.of(), console);
        return assertTimeoutPreemptively(Duration.ofSeconds(60), () -> Cli.run(List.of(words), context));
    }

    @Test
    void shouldEndAWatchQuietlyOnABrokenPipe() {
        assertEquals(CliException.BROKEN_PIPE, run("Broken pipe", "watch", "e/1", since, "-w", "json"));
        assertEquals("", Octets.of(err.toByteArray()));
    }

    @Test
    void shouldReportAWatchsOutputError() {
        assertEquals(CliException.IO, run("No space left on device", "watch", "e/1", since));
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
