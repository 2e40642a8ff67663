package io.stele.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.stele.client.Bytes;
import io.stele.client.KeyValue;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.cloud.CloudPlatform;

final class ConfigDocumentsTest {
    private static final String TEXT = "Gr\u00fc\u00dfe \u4e16\u754c";

    private static List<Map<String, Object>> parse(byte[] value, ConfigLayout.Format format) {
        return new ConfigDocuments("dev"::equals, CloudPlatform.NONE)
                .parse(new KeyValue(Bytes.of("key"), Bytes.of(value), 1, 1, 1, 0), format);
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void shouldReadWhatWindowsSaves(String charset) {
        for (ConfigLayout.Format format : List.of(ConfigLayout.Format.YAML, ConfigLayout.Format.PROPERTIES)) {
            byte[] value = ("\ufeffa: " + TEXT + "\r\n").getBytes(Charset.forName(charset));
            assertEquals(List.of(Map.of("a", TEXT)), parse(value, format));
        }
    }

    @Test
    void shouldReadPropertiesInLatin1WithProfiles() {
        String text = "a=\u00fc\n#---\nspring.config.activate.on-profile=prod\na=2\n#---\n"
                + "spring.config.activate.on-profile=test,dev\nb=3";
        assertEquals(
                List.of(Map.of("a", "\u00fc"), Map.of("b", "3")),
                parse(text.getBytes(StandardCharsets.ISO_8859_1), ConfigLayout.Format.PROPERTIES));
    }

    @Test
    void shouldRefuseWhatWouldBeMisreadOrExhaustTheHeap() {
        StringBuilder aliases = new StringBuilder("a0: &a0 [x, x]\n");
        for (int i = 1; i < 40; i++) {
            aliases.append(String.format(Locale.ROOT, "a%d: &a%d [*a%d, *a%d]\n", i, i, i - 1, i - 1));
        }
        for (String yaml : List.of(
                "a=1", "- a", "a: 1\na: 2", "a: &a [*a]", "spring.profiles: dev", "a: \u00fc", aliases.toString())) {
            byte[] value = yaml.getBytes(StandardCharsets.ISO_8859_1);
            assertThrows(IllegalArgumentException.class, () -> parse(value, ConfigLayout.Format.YAML), yaml);
        }
        byte[] nested = "shop:\n  size: 1".getBytes(StandardCharsets.UTF_8);
        assertThrows(IllegalArgumentException.class, () -> parse(nested, ConfigLayout.Format.PROPERTIES));
    }
}
