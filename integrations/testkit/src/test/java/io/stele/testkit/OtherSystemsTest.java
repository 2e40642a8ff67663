package io.stele.testkit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.client.Bytes;
import io.stele.client.ClientContext;
import io.stele.client.DeleteOptions;
import io.stele.client.SteleClient;
import io.stele.client.recipes.PrefixCache;
import io.stele.harness.Program;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The client and the embedded server need nothing that only Linux has. CI also runs this on macOS and Windows. */
@Tag("slow")
final class OtherSystemsTest {
    @Test
    @DisabledOnOs(OS.LINUX)
    void shouldWorkOnThisSystem() {
        useClusters();
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void shouldWorkWithoutTheFeaturesOfLinux(@TempDir Path directory) throws Exception {
        Program.Result result = Program.java(
                        OtherSystemsTest.class.getName(),
                        "-ea",
                        "-Xmx1g",
                        "-Djava.nio.file.spi.DefaultFileSystemProvider=" + WindowsFiles.class.getName(),
                        "-Dos.name=Other", // no library loads its native code for Linux
                        "-Djava.io.tmpdir=" + directory)
                .run();

        assertEquals(0, result.exitCode(), result.output());
    }

    public static void main(String[] args) throws IOException {
        useClusters();
        try (InputStream in = new FileInputStream("/proc/self/maps")) {
            String maps = new String(in.readAllBytes(), StandardCharsets.UTF_8);
            assertEquals(
                    List.of(),
                    maps.lines()
                            .filter(line -> line.contains(System.getProperty("java.io.tmpdir")))
                            .toList(),
                    "no native library was unpacked, and no mapping keeps a file from being deleted");
        }
    }

    /** Recycles segments of the log, grows and shrinks the page file, and restarts a member that has fallen behind. */
    private static void useClusters() {
        for (int count : new int[] {1, 3}) {
            try (EmbeddedStele stele = EmbeddedStele.start(count, "--checkpoint-bytes=1048576");
                    SteleClient client = SteleClient.connect(new ClientContext()
                            .endpoints(stele.endpoints())
                            .connectTimeout(Duration.ofMinutes(1))
                            .requestTimeout(Duration.ofMinutes(1)))) {
                PrefixCache cache = PrefixCache.open(client, "kept").join();
                if (count > 1) {
                    stele.stopLeader();
                }
                for (int i = 0; i < 80; i++) {
                    client.blocking().put("long/" + i, "x".repeat(1_000_000));
                }
                client.blocking().delete(Bytes.of("long/"), DeleteOptions.DEFAULT.withPrefix());
                long revision = client.blocking().put("kept", "yes").header().revision();
                client.kv().compact(revision, true).join();
                client.maintenance().defragment().join();
                stele.restartStopped();
                stele.stopLeader();
                stele.restartStopped();
                cache.awaitRevision(revision).join();
                assertTrue(cache.get("kept").isPresent());
                for (int member = 0; member < count; member++) {
                    try (SteleClient direct = SteleClient.connect(new ClientContext()
                            .endpoints(stele.endpoint(member))
                            .connectTimeout(Duration.ofMinutes(1))
                            .requestTimeout(Duration.ofMinutes(1)))) {
                        assertEquals(Optional.of("yes"), direct.blocking().value("kept"));
                    }
                }
            }
        }
    }
}
