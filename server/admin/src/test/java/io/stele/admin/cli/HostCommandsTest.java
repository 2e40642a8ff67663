package io.stele.admin.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.admin.ExitCode;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

/** The refusals that come before any socket is opened. The script {@code init-join} runs whole clusters. */
class HostCommandsTest {
    @TempDir
    Path directory;

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "init --name a,b | --name must",
                "init --port 65533 | --port must",
                "init --address 0.0.0.0 | --address must",
                "init --address 127.0.0.1:2379 | --address must",
                "init --san a/b | --san must",
                "init --timeout soon | --timeout must",
                "init --ignore-checks all | --ignore-checks takes",
                "init --set force-new-cluster=true | --set cannot",
                "init --address 127.0.0.1 --set nonsense=1 | --nonsense",
                "init --address 127.0.0.1 --set host-cert-validity=1s | at least 10s",
                "init --address 127.0.0.1 --data-dir DIR | is not empty",
                "join | either a token",
                "join secret | not a join token",
                "join stele1_abc | incomplete",
                "join --token-file DIR/none | no such file",
                "certificate stele-member | USER must",
                "certificate ../x | USER must",
                "init --address 127.0.0.1 --ca-key DIR/other | give both",
                "init --set client-crl-file=DIR/none | cannot read",
                "configure | has set up",
                "replace-ca | has set up",
                "token | has set up",
                "replace m1 | has set up",
                "recover | has set up",
                "restore | has set up"
            })
    void shouldNameTheMistakeAndChangeNothing(String command, String cause) throws IOException {
        Path other = Files.createFile(directory.resolve("other"));
        List<String> arguments = Stream.of((command + " --config-file DIR/stele.yaml").split(" ", -1))
                .map(word -> word.replace("DIR", directory.toString()))
                .toList();
        StringWriter errors = new StringWriter();
        CommandLine line = Main.commandLine(arguments).setErr(new PrintWriter(errors));

        assertEquals(ExitCode.USAGE, Main.run(line, arguments.toArray(String[]::new)), errors.toString());

        assertTrue(errors.toString().contains(cause), errors.toString());
        assertFalse(errors.toString().contains("Exception"), errors.toString());
        try (Stream<Path> files = Files.list(directory)) {
            assertEquals(List.of(other), files.toList());
        }
    }
}
