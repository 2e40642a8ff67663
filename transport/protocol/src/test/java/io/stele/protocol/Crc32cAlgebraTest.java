package io.stele.protocol;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Random;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The JDK's checksum of the joined bytes is the reference. */
final class Crc32cAlgebraTest {
    private final Random random = new Random(1);

    @Test
    void shouldAgreeWithAPassOverTheBytes() {
        for (int i = 0; i < 2000; i++) {
            assertAgrees(anyBytes(), anyBytes(), anyBytes());
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 255, 256, 257, 65_535, 65_536, 65_537, 1 << 24, (1 << 25) + 259})
    void shouldAgreeAtEachDigitOfTheLength(int length) {
        assertAgrees(bytes(7), bytes(length), bytes(0));
        assertAgrees(bytes(0), new byte[length], bytes(40));
    }

    private static void assertAgrees(byte[] first, byte[] second, byte[] other) {
        int joined = crc(first, second);
        String lengths = first.length + " " + second.length + " " + other.length;
        assertEquals(joined, Crc32cAlgebra.concat(crc(first), crc(second), second.length), lengths);
        assertEquals(crc(first), Crc32cAlgebra.removeSuffix(joined, crc(second), second.length), lengths);
        assertEquals(
                crc(other, second),
                Crc32cAlgebra.replacePrefix(joined, crc(first), crc(other), second.length),
                lengths);
    }

    private byte[] anyBytes() {
        return bytes(random.nextInt(1 << random.nextInt(15)));
    }

    private byte[] bytes(int length) {
        byte[] bytes = new byte[length];
        random.nextBytes(bytes);
        return bytes;
    }

    private static int crc(byte[]... parts) {
        CRC32C crc = new CRC32C();
        for (byte[] part : parts) {
            crc.update(part);
        }
        return (int) crc.getValue();
    }
}
