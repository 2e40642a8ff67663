package io.stele.ctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.ctl.command.CliContext;
import io.stele.ctl.command.Command;
import io.stele.ctl.command.Connection;
import io.stele.ctl.text.Console;
import io.stele.ctl.text.Octets;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The script {@code system-tests/scripts/completion} presses Tab in the real shells. */
final class CompletionTest {
    private static String run(String line) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        Connection.Connector none = (endpoints, security, dial, command, isNumbered) -> {
            throw new AssertionError("completion needs no server");
        };
        Console console = new Console(InputStream.nullInputStream(), out, out);
        assertEquals(0, Cli.run(List.of(line.split(" ", -1)), new CliContext(Map.of(), console, none, ns -> {})));
        return Octets.of(out.toByteArray());
    }

    private static List<String> complete(String line) {
        return run("__complete " + line)
                .lines()
                .map(each -> each.split("\t", -1)[0])
                .toList();
    }

    @ParameterizedTest
    @CsvSource({
        "mem, member",
        "member up, update",
        "mem up, update",
        "help lease gr, grant",
        "--user get memb, member",
        "--endpoints=a:1 --hex memb, member",
        "get --pre, --prefix",
        "get lease --endp, --endpoints",
        "get -w j, json",
        "get --write-out=t, table",
        "get --prefix=t, true",
        "'top --sort-by ', bytes requests time",
        "get --sort-by V, VALUE VERSION",
        "--cacert a, :files",
        "make-mirror --dest-key=, :files",
        "'snapshot save ', :files",
        "'snapshot save a ', ''",
        "role grant-permission app re, read readwrite",
        "'completion ', bash fish zsh",
        "'get ', ''",
        "'nonsense ', ''",
        "get --nonsense=, ''",
        "get - --limit x --hex, --hex",
        "lock a -- --he, ''"
    })
    void shouldOfferWhatCanFollow(String line, String expected) {
        assertEquals(expected, String.join(" ", complete(line)));
    }

    @Test
    void shouldOfferEveryCommandAndFlag() {
        check(CommandTable.ROOT);
    }

    private static void check(Command command) {
        String before = (command.path() + " ").substring("stelectl ".length());
        command.flags().forEach(flag -> assertTrue(complete(before + "--").contains("--" + flag.name()), before));
        for (Command child : command.children()) {
            assertTrue(complete(before).contains(child.name()), child.path());
            check(child);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"bash", "fish", "zsh"})
    void shouldPrintTheScriptOfAShell(String shell) {
        assertTrue(run("completion " + shell).contains("completion for stelectl in " + shell));
    }
}
