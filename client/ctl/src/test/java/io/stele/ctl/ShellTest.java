package io.stele.ctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.client.SteleClient;
import io.stele.ctl.command.CliContext;
import io.stele.ctl.command.Connection;
import io.stele.ctl.text.CliException;
import io.stele.ctl.text.Console;
import io.stele.ctl.text.Octets;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

final class ShellTest {
    @RegisterExtension
    static final Ctl CTL = new Ctl();

    private final long firstRevision = CTL.revision();
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();
    private final List<SteleClient> clients = new ArrayList<>();

    private int run(OutputStream output, String input, String... words) {
        Console console = new Console(new ByteArrayInputStream(Octets.bytes(input)), output, err);
        Connection.Connector connector = (endpoints, security, dial, command, isNumbered) -> {
            Connection connection = CTL.connection();
            clients.add(connection.client());
            return connection;
        };
        return Cli.run(List.of(words), new CliContext(Map.of(), console, connector, ns -> {}));
    }

    private int shell(String input, String... flags) {
        String[] words = new String[flags.length + 1];
        words[0] = "shell";
        System.arraycopy(flags, 0, words, 1, flags.length);
        return run(out, input, words);
    }

    private String out() {
        return Octets.of(out.toByteArray());
    }

    private String err() {
        return Octets.of(err.toByteArray());
    }

    @Test
    void shouldRunEachLineOverOneConnection() {
        int exitCode = shell("put a 1\nput b \"two words\"\n\n# nothing\nget a b0\nget '' --prefix\n");
        assertEquals("OK\nOK\na\n1\nb\ntwo words\na\n1\nb\ntwo words\n", out());
        assertEquals("", err());
        assertEquals(0, exitCode);
        assertEquals(1, clients.size());
        assertTrue(clients.get(0).isClosed());
    }

    @Test
    void shouldRunALastLineWithoutANewline() {
        assertEquals(0, shell("put a 1\nget a"));
        assertEquals("OK\na\n1\n", out());
    }

    @Test
    void shouldContinueAfterAnErrorAndFailAtTheEnd() {
        int exitCode = shell("put a 1\nbogus\nget a --bad\nget \"a\nget a\n");
        assertEquals("OK\na\n1\n", out());
        assertEquals("""
                Error: unknown command "bogus" for "stelectl"
                Run 'stelectl --help' for usage.
                Error: unknown flag: --bad
                Run 'stelectl get --help' for usage.
                Error: unterminated " at column 5 of: get "a
                """, err());
        assertEquals(1, exitCode);
    }

    @Test
    void shouldStopAtExit() {
        assertEquals(0, shell("put a 1\nexit\nput a 2\n"));
        assertEquals(0, shell("get a\n  quit  \nput a 2\n"));
        assertEquals("OK\na\n1\n", out());
    }

    @Test
    void shouldReadATransactionFromTheLinesThatFollow() {
        int exitCode = shell("put a 1\ntxn\nval(\"a\") = \"1\"\n\nput a 2\n\n\nget a\n");
        assertEquals("OK\nSUCCESS\n\nOK\na\n2\n", out());
        assertEquals(0, exitCode);
    }

    @Test
    void shouldNotRunTheLinesOfAWrongTransactionAsCommands() {
        String branches = "\nput k new\n\nput k old\n\n";
        assertEquals(1, shell("txn\nmod(\"k\") >= \"5\"\n" + branches + "get k\n"));
        assertEquals(1, shell("txn\n\nput k\n\nput k old\n\n"));
        assertEquals(1, shell("txn x\n" + branches));
        assertEquals(1, shell("txn -w table\n" + branches));
        assertEquals("", out());
        assertEquals("""
                Error: malformed comparison: mod("k") >= "5" (unknown relation >=: use =, !=, < or >)
                Error: put command needs 1 argument and input from stdin or 2 arguments
                Error: txn command does not accept argument
                Error: table not supported as output format
                """, err());
        assertEquals(firstRevision, CTL.revision());
    }

    @Test
    void shouldEndWhereItCannotTellWhetherATransactionFollows() {
        String rest = "\n\nput k new\n\nput k old\n\n";
        String end = "Error: exiting the shell: the following lines may belong to the invalid txn\n";
        for (String line : new String[] {"txn --bad", "-w json txn --bad", "txn \"x", "tnx"}) {
            err.reset();
            assertEquals(1, shell(line + rest), line);
            assertTrue(err().endsWith(end), err());
        }
        assertEquals("", out());
        assertEquals(firstRevision, CTL.revision());
    }

    @Test
    void shouldApplyShellFlagsToAllLinesAndLineFlagsToOne() {
        assertEquals(0, shell("put a 1\nget a\nget a --hex=false\nget a\n", "--hex"));
        assertEquals("OK\n\\x61\n\\x31\na\n1\n\\x61\n\\x31\n", out());
        assertEquals(1, clients.size());
    }

    @Test
    void shouldConnectToTheEndpointsThatALineNames() {
        assertEquals(0, shell("put a 1\nget a --endpoints other:1\nget a --endpoints other:1\n"));
        assertEquals(2, clients.size());
    }

    @Test
    void shouldNotTakeAValueFromItsOwnInput() {
        int exitCode = shell("put a\nput b 1\n");
        assertEquals("OK\n", out());
        assertEquals("Error: put command needs 1 argument and input from stdin or 2 arguments\n", err());
        assertEquals(1, exitCode);
    }

    @Test
    void shouldRefuseAShellWithinAShell() {
        assertEquals(1, shell("shell\nput a 1\n"));
        assertEquals("Error: already in a shell\n", err());
        assertEquals("OK\n", out());
        assertEquals(128, shell("", "x"));
    }

    @Test
    void shouldPassAnyByteThrough() {
        StringBuilder bytes = new StringBuilder();
        for (char c = 0; c < 256; c++) {
            bytes.append(c == '\n' ? "" : c);
        }
        String value = bytes.toString().replace("\\", "").replace("\"", "");
        assertEquals(0, shell("put k \"" + value + "\"\nget k --print-value-only\n"));
        assertEquals("OK\n" + value + "\n", out());
    }

    @Test
    void shouldEndQuietlyOnABrokenPipe() {
        OutputStream closed = new OutputStream() {
            @Override
            public void write(int b) throws IOException {
                throw new IOException("Broken pipe");
            }
        };
        assertEquals(CliException.BROKEN_PIPE, run(closed, "put a 1\nput a 2\n", "shell"));
        assertEquals("", err());
        assertEquals(firstRevision + 1, CTL.revision());
    }

    @Test
    void shouldSayWhyOutputCouldNotBeWritten() {
        OutputStream full = new OutputStream() {
            @Override
            public void write(int b) throws IOException {
                throw new IOException("No space left on device");
            }
        };
        assertEquals(CliException.IO, run(full, "", "put", "a", "1"));
        assertEquals("Error: No space left on device\n", err());
    }
}
