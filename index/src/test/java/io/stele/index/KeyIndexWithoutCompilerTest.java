package io.stele.index;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.harness.Program;
import java.io.IOException;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class KeyIndexWithoutCompilerTest {
    @Test
    @Tag("slow")
    void shouldHoldKeysOnARuntimeWithoutACompiler() throws IOException, InterruptedException {
        Program.Result result = Program.java(
                        Lookup.class.getName(), "--limit-modules=java.se,jdk.management,jdk.unsupported")
                .run();

        assertEquals(0, result.exitCode(), result.output());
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
