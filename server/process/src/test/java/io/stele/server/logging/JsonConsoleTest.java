package io.stele.server.logging;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.harness.Program;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.logging.Level;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** With the JSON log format, all output of the process is JSON, including that of libraries. */
@Timeout(120)
class JsonConsoleTest {
    private static final String LINE = "\\{\"level\":\"[a-z]+\",\"ts\":\"[^\"]+\",\"caller\":\"[^\"]+\","
            + "\"msg\":\"(?:[^\"\\\\]|\\\\.)*\"(?:,\"error\":\"(?:[^\"\\\\]|\\\\.)*\")?}";

    /** A child process that logs in each of the ways that libraries use. */
    public static final class LoggingProcess {
        private LoggingProcess() {}

        public static void main(String[] args) throws InterruptedException {
            LogSetup.to(List.of("default", args[0]), true, null);
            RuntimeException cause = new IllegalStateException("a \"cause\"\nof two lines");
            LoggerFactory.getLogger("io.netty.channel.AbstractChannel").warn("from Netty", cause);
            LoggerFactory.getLogger("io.netty.bootstrap.ServerBootstrap").warn("of no interest", cause);
            java.util.logging.Logger.getLogger("io.grpc.netty").log(Level.SEVERE, "from gRPC", cause);
            java.util.logging.Logger.getLogger("io.grpc.netty").info("of no interest");
            cause.printStackTrace();
            java.util.logging.Logger.getLogger("net.openhft").warning("from Chronicle");
            Thread thread = new Thread(() -> {
                throw new IllegalStateException("from a thread");
            });
            thread.start();
            thread.join();
            LogSetup.close();
        }
    }

    @Test
    void shouldPrintNothingButJson(@TempDir Path directory) throws Exception {
        Path file = directory.resolve("log");
        List<String> lines = Program.jdk("java")
                .output("-cp", System.getProperty("java.class.path"), LoggingProcess.class.getName(), file.toString())
                .lines()
                .toList();

        assertEquals(lines, Files.readAllLines(file));
        for (String line : lines) {
            assertTrue(line.matches(LINE), line);
        }
        for (String said : List.of("from Netty", "from gRPC", "from Chronicle", "from a thread", "of two lines")) {
            assertTrue(lines.stream().anyMatch(line -> line.contains(said)), said + " in " + lines);
        }
        assertTrue(lines.stream().noneMatch(line -> line.contains("of no interest")), lines::toString);
    }
}
