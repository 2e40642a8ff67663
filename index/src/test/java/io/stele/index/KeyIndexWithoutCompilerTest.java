package io.stele.index;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Test;

class KeyIndexWithoutCompilerTest {
    @Test
    void shouldHoldKeysOnARuntimeWithoutACompiler() throws IOException, InterruptedException {
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "@../config/jvm.flags",
                        "--limit-modules=java.se,jdk.management,jdk.unsupported",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Lookup.class.getName())
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertEquals(0, process.waitFor(), output);
    }

    static final class Lookup {
        private Lookup() {}

        public static void main(String[] args) {
            assertTrue(ModuleLayer.boot().findModule("jdk.compiler").isEmpty());
            IndexContext context = new IndexContext().buildInBackground(false).notices(Assertions::fail);
            try (KeyIndex index = new ChronicleKeyIndex(context)) {
                UnsafeBuffer key = new UnsafeBuffer(new byte[8]);
                index.offer(key, 0, 8, () -> key);
                assertEquals(
                        8, index.newReader().get(key, 0, 8, new UnsafeBuffer(new byte[KeyIndex.ENTRY_LENGTH_MAX])));
            }
        }
    }
}
