package io.stele.admin.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.util.List;
import org.junit.jupiter.api.Test;

class WaitToStopCommandTest {
    private static final String MAIN = Main.class.getName();

    @Test
    void shouldReadTheFlagsOfARunningMember() {
        assertEquals(List.of("--name", "m1"), flagsOf("java", "-cp", "a.jar", MAIN, "--name", "m1"));
        assertEquals(List.of(), flagsOf("java", MAIN));
    }

    @Test
    void shouldReadTheFlagsOfAMemberThatStartedBeforeTheUpgrade() {
        assertEquals(
                List.of("--config-file", "/etc/own.yaml"),
                flagsOf("java", "io.stele.server.cli.Main", "--config-file", "/etc/own.yaml"));
    }

    @Test
    void shouldFindNoFlagsInAnotherProcess() {
        assertNull(flagsOf("sh", "/usr/local/bin/wrapper", "--name", "m1"));
        assertNull(flagsOf("java", MAIN, "cluster", "start"));
    }

    private static List<String> flagsOf(String... words) {
        return WaitToStopCommand.memberFlags(String.join("\0", words) + "\0");
    }
}
