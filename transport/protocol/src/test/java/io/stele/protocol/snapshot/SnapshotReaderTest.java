package io.stele.protocol.snapshot;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Random;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** One pass verifies as much as two. The lengths put the hash before, at and after the end of a hashed block. */
final class SnapshotReaderTest {
    @TempDir
    private Path directory;

    @ParameterizedTest
    @ValueSource(ints = {100, 523_000, 523_700, 524_000, 4_193_000, 4_193_700, 4_194_000, 6_000_000})
    @Tag("slow")
    void shouldCheckTheHashInOnePass(int length) throws IOException {
        byte[] good = snapshot(length);
        Path file = Files.write(directory.resolve("snapshot"), good);
        try (SnapshotReader twoPasses = SnapshotReader.open(file, true)) {
            assertEquals(twoPasses.fingerprint(), readAll(file));
        }
        for (int fromEnd : new int[] {1, SnapshotDescriptor.HASH_LENGTH + 1}) { // the hash, and padding without a CRC
            byte[] bad = good.clone();
            bad[bad.length - fromEnd] ^= 1;
            assertRefused(Files.write(file, bad), "its SHA-256 is");
        }
        assertRefused(Files.write(file, Arrays.copyOf(good, good.length - 1)), "is truncated");
        assertRefused(Files.write(file, Arrays.copyOf(good, good.length + 512)), "is damaged");
    }

    private static void assertRefused(Path file, String text) {
        String message =
                assertThrows(SnapshotException.class, () -> readAll(file)).getMessage();
        assertTrue(message.contains(text), message);
    }

    private static String readAll(Path file) {
        try (SnapshotReader reader = SnapshotReader.stream(file)) {
            int count = 0;
            while (reader.next()) {
                count++;
            }
            reader.checkEnd(count);
            return reader.fingerprint();
        }
    }

    private static byte[] snapshot(int length) {
        byte[] bytes = new byte[length + 2048];
        new Random(length).nextBytes(bytes);
        UnsafeBuffer buffer = new UnsafeBuffer(bytes);
        SnapshotWriter writer = new SnapshotWriter();
        int at = writer.header(buffer, 0, new SnapshotHeader(1, 2, 3, 4, 5, 0, 1, 1, 1));
        at += writer.chunk(buffer, at, SnapshotDescriptor.ENTRIES, length, 1);
        return Arrays.copyOf(bytes, at + writer.end(buffer, at));
    }
}
