package io.stele.ctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.ctl.command.CliContext;
import io.stele.ctl.command.Command;
import io.stele.ctl.command.Connection;
import io.stele.ctl.text.Console;
import io.stele.ctl.text.Octets;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class HelpTest {
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();

    private String run(String... words) {
        out.reset();
        Console console = new Console(new ByteArrayInputStream(new byte[0]), out, out);
        Connection.Connector none = (endpoints, security, dial, command, isNumbered) -> {
            throw new AssertionError("help needs no server");
        };
        assertEquals(0, Cli.run(List.of(words), new CliContext(Map.of(), console, none, ns -> {})));
        return Octets.of(out.toByteArray());
    }

    @Test
    void shouldExplainACommand() {
        String expected = """
                Removes the specified key or range of keys [key, range_end)

                Usage:
                  stelectl del [options] <key> [range_end]

                Flags:
                      --from-key   delete keys that are greater than or equal to the given key using byte compare
                      --prefix     delete keys with matching prefix
                      --prev-kv    return deleted key-value pairs
                      --range      delete range of keys

                Use "stelectl options" for a list of global command-line options (applies to all commands).
                """;
        assertEquals(expected, run("del", "--help"));
        assertEquals(expected, run("help", "del"));
        assertEquals(expected, run("del", "-h", "a"));
        assertEquals(expected, run("-h", "del", "a"));
    }

    @Test
    void shouldListGlobalFlags() {
        String text = run("options").replaceAll(" +", " ");
        assertTrue(text.contains(" dial timeout for client connections, plus 5s with TLS (default 2s)\n"), text);
        assertTrue(text.contains("\n -h, --help help for the command\n"), text);
        CommandTable.ROOT.flags().forEach(flag -> assertTrue(text.contains(" --" + flag.name() + " "), flag.name()));
    }

    @Test
    void shouldExplainEveryCommand() {
        explain(CommandTable.ROOT);
    }

    private void explain(Command command) {
        String[] words =
                (command.path() + " --help").substring("stelectl ".length()).split(" ", -1);
        String text = run(words);
        assertTrue(text.contains("Usage:\n  " + command.path()), text);
        command.children().forEach(this::explain);
    }

    @Test
    void shouldListSubCommandsWhereOneIsMissing() {
        assertTrue(run("lease").contains("  grant      Creates leases\n"));
        assertEquals(run("help"), run());
    }
}
