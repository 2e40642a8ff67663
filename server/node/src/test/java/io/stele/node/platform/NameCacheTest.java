package io.stele.node.platform;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.stele.harness.Program;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The JVM reads its cache policy once, so the lookups run in a new one, with a file in place of a name server. */
class NameCacheTest {
    @Test
    void shouldSeeANameAppearAndMoveAtOnce(@TempDir Path directory) throws IOException, InterruptedException {
        Path seen = directory.resolve("seen");

        Program.java(Lookups.class.getName(), "-Djdk.net.hosts.file=" + directory.resolve("hosts"))
                .output(seen.toString());

        assertEquals(List.of("unknown", "127.0.0.2", "127.0.0.12"), Files.readAllLines(seen));
    }

    static final class Lookups {
        private Lookups() {}

        public static void main(String[] args) throws IOException {
            NameCache.disable();
            List<String> seen = new ArrayList<>();
            for (String line : new String[] {"", "127.0.0.2 m2.test", "127.0.0.12 m2.test"}) {
                Files.writeString(Path.of(System.getProperty("jdk.net.hosts.file")), line);
                try {
                    seen.add(InetAddress.getAllByName("m2.test")[0].getHostAddress());
                } catch (UnknownHostException e) {
                    seen.add("unknown");
                }
            }
            Files.write(Path.of(args[0]), seen);
        }
    }
}
