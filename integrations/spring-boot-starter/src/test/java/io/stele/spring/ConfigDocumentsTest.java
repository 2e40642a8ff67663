package io.stele.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.client.Bytes;
import io.stele.client.KeyValue;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.core.env.EnumerablePropertySource;

final class ConfigDocumentsTest {
    private static final String TEXT = "Gr\u00fc\u00dfe \u4e16\u754c";

    private static List<Map<String, Object>> parse(byte[] value, ConfigLayout.Format format) {
        return ConfigDocuments.parse(new KeyValue(Bytes.of("key"), Bytes.of(value), 1, 1, 1, 0), format).stream()
                .map(part -> Stream.of(((EnumerablePropertySource<?>) part).getPropertyNames())
                        .collect(Collectors.<String, String, Object>toMap(name -> name, part::getProperty)))
                .toList();
    }

    @Test
    void shouldReadWhatWindowsSaves() {
        for (ConfigLayout.Format format : List.of(ConfigLayout.Format.YAML, ConfigLayout.Format.PROPERTIES)) {
            byte[] value = ("\ufeffa: " + TEXT + "\r\n").getBytes(StandardCharsets.UTF_8);
            assertEquals(List.of(Map.of("a", TEXT)), parse(value, format));
        }
    }

    @Test
    void shouldReadThePartsOfProperties() {
        String text = "a=\u00fc\n#---\nb=3";
        assertEquals(
                List.of(Map.of("a", "\u00fc"), Map.of("b", "3")),
                parse(text.getBytes(StandardCharsets.UTF_8), ConfigLayout.Format.PROPERTIES));
    }

    @ParameterizedTest
    @ValueSource(strings = {"ISO-8859-1", "UTF-16", "UTF-16LE"})
    void shouldRefusePropertiesInAnotherCharset(String charset) {
        byte[] value = (charset.startsWith("ISO") ? "a=\u00fc" : "a=b").getBytes(Charset.forName(charset));
        String message = assertThrows(
                        IllegalArgumentException.class, () -> parse(value, ConfigLayout.Format.PROPERTIES))
                .getMessage();
        assertTrue(message.endsWith("it is not UTF-8 text"), message);
    }

    @Test
    void shouldRefuseWhatWouldBeMisreadOrExhaustTheHeap() {
        StringBuilder aliases = new StringBuilder("a0: &a0 [x, x]\n");
        for (int i = 1; i < 40; i++) {
            aliases.append(String.format(Locale.ROOT, "a%d: &a%d [*a%d, *a%d]\n", i, i, i - 1, i - 1));
        }
        for (String yaml : List.of("a=1", "- a", "a: 1\na: 2", "a: &a [*a]", "a: \u00fc", aliases.toString())) {
            byte[] value = yaml.getBytes(StandardCharsets.ISO_8859_1);
            assertThrows(IllegalArgumentException.class, () -> parse(value, ConfigLayout.Format.YAML), yaml);
        }
        Map.of(
                        "? " + "a".repeat(50_000) + "\n: [" + "x,".repeat(50_000) + "]",
                        "its names expand",
                        "a: !!int " + "1".repeat(50_000),
                        "an integer is longer",
                        "? [a]\n: b",
                        "a list or map as a name")
                .forEach((yaml, cause) -> {
                    byte[] value = yaml.getBytes(StandardCharsets.UTF_8);
                    String message = assertThrows(
                                    IllegalArgumentException.class, () -> parse(value, ConfigLayout.Format.YAML))
                            .getMessage();
                    assertTrue(message.contains(cause), message);
                });
        byte[] nested = "shop:\n  size: 1".getBytes(StandardCharsets.UTF_8);
        assertThrows(IllegalArgumentException.class, () -> parse(nested, ConfigLayout.Format.PROPERTIES));
    }
}
