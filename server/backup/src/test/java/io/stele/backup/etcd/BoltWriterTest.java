package io.stele.backup.etcd;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.stele.storage.page.layout.Slice;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.SplittableRandom;
import java.util.function.IntUnaryOperator;
import org.agrona.collections.MutableInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BoltWriterTest {
    private static final long SEED = 1;

    @TempDir
    Path directory;

    @Test
    void shouldWriteAValidTreeOfEveryRecordCount() throws IOException {
        for (int count = 0; count < 120; count++) {
            roundTrip(count, i -> 1000, i -> 100);
        }
    }

    @Test
    void shouldGrowBranchLevels() throws IOException {
        assertEquals(3, roundTrip(30_000, i -> 17, i -> 100).depth());
        assertEquals(6, roundTrip(700, i -> 1300, i -> 0).depth());
    }

    @Test
    void shouldWriteValuesAroundThePageLength() throws IOException {
        roundTrip(200, i -> 17, i -> 3950 + i);
        roundTrip(200, i -> 17, i -> 32 * 1024 - 100 + i);
        roundTrip(1, i -> 17, i -> 100_000);
    }

    @Test
    void shouldWriteAnyMixOfLengths() throws IOException {
        SplittableRandom random = new SplittableRandom(SEED);
        int[] keys = random.ints(400, 0, 16)
                .map(bits -> 4 + random.nextInt((1 << bits) * 7 / 8 + 1))
                .toArray();
        int[] values =
                random.ints(400, 0, 19).map(bits -> random.nextInt(1 << bits)).toArray();
        values[100] = 5_000_000;
        roundTrip(keys.length, i -> keys[i], i -> values[i]);
    }

    @Test
    void shouldRefuseKeysThatBoltCannotHold() {
        BoltWriter writer = BoltWriter.measuring();
        assertThrows(IllegalArgumentException.class, () -> writer.put(new byte[0], new byte[0]));
        assertThrows(IllegalArgumentException.class, () -> writer.put(new byte[32_769], new byte[0]));
        writer.put(new byte[1], new byte[0]);
        assertThrows(IllegalArgumentException.class, () -> writer.put(new byte[1], new byte[0]));
    }

    private BoltCheck roundTrip(int count, IntUnaryOperator keyLength, IntUnaryOperator valueLength)
            throws IOException {
        BoltWriter.Layout layout = write(BoltWriter.measuring(), count, keyLength, valueLength);
        PendingPages pages = new PendingPages();
        assertEquals(layout, write(BoltWriter.writing(layout, pages), count, keyLength, valueLength));
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        while (!pages.isEmpty()) {
            out.writeBytes(pages.take(100_000, new Slice()).toByteArray());
        }
        Path file = Files.write(directory.resolve("db"), out.toByteArray());
        MutableInteger read = new MutableInteger();
        try (FileChannel channel = FileChannel.open(file)) {
            BoltFile bolt = new BoltFile(file, channel);
            bolt.forEach("empty", (key, value) -> read.increment());
            bolt.forEach("records", (key, value) -> {
                int i = read.getAndIncrement();
                assertArrayEquals(key(i, keyLength), key);
                assertArrayEquals(value(i, valueLength), value);
            });
        }
        assertEquals(count, read.get());
        return new BoltCheck(out.toByteArray(), out.size());
    }

    private static BoltWriter.Layout write(
            BoltWriter writer, int count, IntUnaryOperator keyLength, IntUnaryOperator valueLength) {
        for (int i = 0; i < count; i++) {
            writer.put(key(i, keyLength), value(i, valueLength));
        }
        writer.endBucket("records");
        writer.endBucket("empty");
        return writer.finish();
    }

    private static byte[] key(int i, IntUnaryOperator length) {
        byte[] key = new byte[length.applyAsInt(i)];
        ByteBuffer.wrap(key).putInt(i);
        return key;
    }

    private static byte[] value(int i, IntUnaryOperator length) {
        byte[] value = new byte[length.applyAsInt(i)];
        Arrays.fill(value, (byte) (i | 1));
        return value;
    }
}
