package io.stele.protocol;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class TextFileTest {
    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void shouldReadTextAfterAByteOrderMark(String charset) throws IOException {
        for (String text : List.of("", "a", "name: Zoë 😀\r\n")) {
            assertEquals(text, TextFile.decode(("\uFEFF" + text).getBytes(charset)));
            assertEquals(text, TextFile.decode(text.getBytes(UTF_8)));
        }
    }

    @Test
    void shouldNotGuessAnotherCharset() {
        assertEquals(
                "it is not UTF-8 text",
                assertThrows(IOException.class, () -> TextFile.decode("Zoë\n".getBytes(ISO_8859_1)))
                        .getMessage());
    }

    @Test
    void shouldRefuseAFileThatCouldExhaustTheMemory() {
        assertEquals(
                "it is too long",
                assertThrows(IOException.class, () -> TextFile.read(new ByteArrayInputStream(new byte[4 << 20])))
                        .getMessage());
    }
}
