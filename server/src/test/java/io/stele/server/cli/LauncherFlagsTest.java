package io.stele.server.cli;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** A JVM flag outlives the measurement that it was added for, so each states its reason. */
final class LauncherFlagsTest {
    private static final List<String> FILES =
            List.of("bin/stele", "bin/stelectl", "bin/.launch.sh", "config/jvm.flags");
    private static final Pattern FLAG = Pattern.compile("-XX:\\S*");

    @Test
    void shouldHaveEachFlagBelowItsReason() throws IOException {
        List<String> flags = new ArrayList<>();
        for (String file : FILES) {
            String previous = "";
            for (String line : Files.readAllLines(Path.of("..", file))) {
                if (!isComment(line) && FLAG.matcher(line).find()) {
                    assertTrue(isComment(previous), file + " gives no reason above: " + line);
                    FLAG.matcher(line).results().forEach(flag -> flags.add(flag.group()));
                }
                previous = line;
            }
        }
        assertFalse(flags.isEmpty());
        assertFalse(flags.stream().anyMatch(flag -> flag.contains("{")), "one word expands to several: " + flags);
    }

    private static boolean isComment(String line) {
        return line.strip().startsWith("# ") && !line.contains("shellcheck");
    }
}
