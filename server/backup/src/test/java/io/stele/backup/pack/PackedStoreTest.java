package io.stele.backup.pack;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.backup.BackupException;
import io.stele.backup.BackupStore;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PackedStoreTest {
    private static final String SERIES = "0123456789abcdef-20260301T090000Z-0-7be1";
    private static final String FILE = SERIES + "/a.log";
    private static final int SEGMENT = 4096;

    @TempDir
    private Path directory;

    private final MemoryStore memory = new MemoryStore();
    private KeyFile keys;
    private BackupStore store;

    @BeforeEach
    void createKey() throws IOException {
        keys = KeyFile.create(directory.resolve("key"));
        open("encrypted");
    }

    @ParameterizedTest
    @ValueSource(strings = {"compressed", "encrypted", "both"})
    void shouldReadFromAnyPosition(String kind) throws IOException {
        open(kind);
        for (int length : new int[] {0, 1, 68, 255, 256, 257, 3700, 4296, 4297, 32768, 33024, 33025, 100_000}) {
            byte[] bytes = bytes(length);
            write(FILE, bytes);
            for (int position : new int[] {0, 1, length / 2, length - 257, length - 256, length - 255, length + 1}) {
                int from = Math.max(0, position);
                assertArrayEquals(Arrays.copyOfRange(bytes, Math.min(from, length), length), read(FILE, from));
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"encrypted", "both"})
    void shouldDetectEachChangedByteAndEachTruncation(String kind) throws IOException {
        open(kind);
        for (int length : new int[] {68, 400, 9000}) {
            byte[] stored = write(FILE, bytes(length));
            for (int i = 0; i < stored.length; i += length > SEGMENT ? 61 : 1) {
                byte[] changed = stored.clone();
                changed[i] ^= (byte) (1 << (i % 8));
                assertDamaged(changed);
                assertDamaged(Arrays.copyOf(stored, i));
            }
            assertDamaged(Arrays.copyOf(stored, stored.length + 1));
        }
    }

    @Test
    void shouldDetectPartsThatWereRemovedRepeatedReorderedOrTakenFromAnotherFile() throws IOException {
        byte[] other = write(FILE, bytes(20_000));
        byte[] file = write(FILE, bytes(20_000));
        int end = file.length;
        int seal = end - PackDescriptor.FOOTER_LENGTH - PackDescriptor.sealLength(file);
        assertDamaged(ranges(file, 0, SEGMENT, 2 * SEGMENT, end));
        assertDamaged(ranges(file, 0, 4 * SEGMENT, seal, end));
        assertDamaged(ranges(file, 0, 2 * SEGMENT, SEGMENT, end));
        assertDamaged(ranges(file, 0, SEGMENT, 2 * SEGMENT, 3 * SEGMENT, SEGMENT, 2 * SEGMENT, 3 * SEGMENT, end));
        assertDamaged(ranges(file, 0, seal, 0, 1, seal, end));
        assertDamaged(ranges(file, 0, end, seal, end));
        System.arraycopy(other, 0, file, 0, seal);
        assertDamaged(file);
    }

    @Test
    void shouldYieldNothingOfAFileWithAnotherNameOrWithoutEncryption() throws IOException {
        byte[] bytes = bytes(20_000);
        byte[] sibling = write(SERIES + "/b.log", bytes);
        byte[] ofOtherSeries = write(FILE.replace("7be1", "7be2"), bytes);
        open("compressed");
        byte[] compressed = write(FILE, bytes);
        open("encrypted");
        for (byte[] substitute : List.of(sibling, ofOtherSeries, compressed, bytes)) {
            memory.files.put(store.describe(FILE), substitute);
            assertThrows(BackupException.class, () -> store.read(FILE, 0));
            assertThrows(BackupException.class, () -> store.read(FILE, bytes.length - 68));
        }
    }

    @Test
    void shouldCompressAndDetectDamageWithoutAKey() throws IOException {
        open("compressed");
        byte[] stored = write(FILE, "a secret value ".repeat(10_000).getBytes(ISO_8859_1));
        assertTrue(stored.length < 3000, "" + stored.length);
        stored[100] ^= 0x55;
        assertDamaged(stored);
    }

    @Test
    void shouldStoreNoPlainText() throws IOException {
        for (int count : new int[] {1, 10_000}) {
            byte[] stored = write(FILE, "a secret value ".repeat(count).getBytes(ISO_8859_1));
            assertFalse(new String(stored, ISO_8859_1).contains("secret"));
        }
    }

    @Test
    void shouldReadOnlyTheTailForTheEndOfAFile() throws IOException {
        write(FILE, bytes(100_000));
        memory.failAfter = 0;
        assertEquals(68, read(FILE, 100_000 - 68).length);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 100, 50_000})
    void shouldNotTakeAFailureOfTheStoreForDamage(int position) throws IOException {
        open("both");
        write(FILE, bytes(100_000));
        memory.failAfter = position;
        assertSame(memory.failure, assertThrows(IOException.class, () -> read(FILE, 0)));
    }

    @Test
    void shouldRotateKeysWhileTheStoreIsOpen() throws IOException {
        String first = keys.primaryId();
        write(FILE, bytes(10));
        BackupStore follower = PackedStore.encrypted(memory, KeyFile.read(keys.path()), false);
        KeyFile operator = KeyFile.read(keys.path());
        String second = operator.add();
        assertEquals(first, operator.primaryId());
        operator.promote(second);
        store.checkPresent();
        write(SERIES + "/b.log", bytes(20));
        assertArrayEquals(bytes(10), read(FILE, 0));
        store = follower;
        assertArrayEquals(bytes(20), read(SERIES + "/b.log", 0));

        assertThrows(IOException.class, () -> operator.remove(second));
        operator.remove(first);
        store.checkPresent();
        assertArrayEquals(bytes(20), read(SERIES + "/b.log", 0));
        String message =
                assertThrows(BackupException.class, () -> read(FILE, 0)).getMessage();
        assertTrue(message.contains("is encrypted with key " + first + ", which is not in"), message);
        store = PackedStore.encryptedForReading(memory, operator);
        assertEquals(
                message, assertThrows(IOException.class, () -> read(FILE, 0)).getMessage());
    }

    @Test
    void shouldNameAWrongKeyWithTheRightId() throws IOException {
        write(FILE, bytes(10));
        KeyFile other = KeyFile.create(directory.resolve("other"));
        Files.writeString(other.path(), Files.readString(other.path()).replace(other.primaryId(), keys.primaryId()));
        store = PackedStore.encryptedForReading(memory, KeyFile.read(other.path()));
        String message =
                assertThrows(BackupException.class, () -> read(FILE, 0)).getMessage();
        assertTrue(message.contains("key " + keys.primaryId() + " is not the one"), message);
    }

    @Test
    void shouldProtectTheKeyFile() throws IOException {
        Path path = keys.path();
        assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(path)));
        assertThrows(IOException.class, () -> KeyFile.create(path));
        Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rw-r-----"));
        keys.add();
        assertEquals("rw-r-----", PosixFilePermissions.toString(Files.getPosixFilePermissions(path)));
        String json = Files.readString(path);
        for (String bad : List.of("", "{}", "[", "secret", "\u00C3(", json.substring(0, json.length() / 2))) {
            Files.writeString(path, bad, StandardCharsets.ISO_8859_1);
            assertEquals(
                    path + " is not a key file, as 'stele backup key create' writes it",
                    assertThrows(IOException.class, () -> KeyFile.read(path)).getMessage());
        }
    }

    private void open(String kind) {
        store = kind.equals("compressed")
                ? PackedStore.compressed(memory)
                : PackedStore.encrypted(memory, keys, kind.equals("both"));
    }

    /** Returns the stored bytes. */
    private byte[] write(String file, byte[] bytes) throws IOException {
        BackupStore.Output output = store.create(SERIES + "/1-log-1.partial");
        for (int from = 0; from < bytes.length; from += 5000) {
            output.write(ByteBuffer.wrap(bytes, from, Math.min(5000, bytes.length - from)));
        }
        output.publish(file);
        return memory.files.get(store.describe(file));
    }

    private byte[] read(String file, long position) throws IOException {
        try (InputStream in = store.read(file, position)) {
            return in.readAllBytes();
        }
    }

    private void assertDamaged(byte[] stored) {
        memory.files.put(store.describe(FILE), stored);
        String message =
                assertThrows(BackupException.class, () -> read(FILE, 0)).getMessage();
        assertTrue(message.startsWith(store.describe(FILE) + " is damaged"), message);
    }

    private static byte[] ranges(byte[] bytes, int... bounds) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        for (int i = 0; i < bounds.length; i += 2) {
            out.write(bytes, bounds[i], bounds[i + 1] - bounds[i]);
        }
        return out.toByteArray();
    }

    private static byte[] bytes(int length) {
        byte[] bytes = new byte[length];
        new Random(length).nextBytes(bytes);
        return bytes;
    }

    private static final class MemoryStore implements BackupStore {
        final Map<String, byte[]> files = new HashMap<>();
        final IOException failure = new IOException("connection reset");
        int failAfter = -1;

        @Override
        public InputStream read(String file, long position) {
            byte[] bytes = files.get(file);
            if (failAfter < 0) {
                return new ByteArrayInputStream(bytes, (int) position, bytes.length);
            }
            return new SequenceInputStream(new ByteArrayInputStream(bytes, 0, failAfter), new InputStream() {
                @Override
                public int read() throws IOException {
                    throw failure;
                }

                @Override
                public int read(byte[] target, int offset, int length) throws IOException {
                    throw failure;
                }
            });
        }

        @Override
        public byte[] readTail(String file, int length) throws IOException {
            byte[] bytes = files.get(file);
            return failAfter < 0
                    ? BackupStore.super.readTail(file, length)
                    : Arrays.copyOfRange(bytes, bytes.length - length, bytes.length);
        }

        @Override
        public Output create(String temporaryFile) {
            ByteArrayOutputStream content = new ByteArrayOutputStream();
            return new Output() {
                @Override
                public void write(ByteBuffer bytes) {
                    byte[] copy = new byte[bytes.remaining()];
                    bytes.get(copy);
                    content.writeBytes(copy);
                }

                @Override
                public void publish(String file) {
                    files.put(file, content.toByteArray());
                }

                @Override
                public void discard() {}
            };
        }

        @Override
        public String describe(String path) {
            return path;
        }

        @Override
        public void checkPresent() {}

        @Override
        public List<String> list(String directory) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void createDirectory(String directory) {}

        @Override
        public void delete(String path) {
            files.remove(path);
        }
    }
}
