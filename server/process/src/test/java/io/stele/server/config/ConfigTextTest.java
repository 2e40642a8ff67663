package io.stele.server.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.settings.ConfigException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ConfigTextTest {
    private static final Path PATH = Path.of("stele.yaml");
    private static final List<String> FLAGS =
            List.of("name", "cert-file", "peer-cert-allowed-cn", "log-outputs", "host-san");
    private static final List<String> VALUES =
            List.of("", "a", "010", "true", "*.a,b", "x: #y", "it's", "1\n2", "é😀", "[::1]");

    @ParameterizedTest
    @ValueSource(
            strings = {
                "# kept",
                "--- # kept\n",
                "# 😀\nNAME: m1 # kept\nname: m2\ncert-file:\n",
                "  name: m1\r\n  # kept\r\n",
                "name: >-\n  m1\n# kept\n...\n",
                "name: m1 # kept\n---\nname: other\n",
                "log-outputs:\n- stderr\n- /a\n# kept\npeer-transport-security:\n  allowed-cn: [a, b]\n  cert-file: p",
                "{\"name\": \"m1\", \"client-transport-security\": {\"cert-file\": \"c\"}} # kept",
                "{} # kept"
            })
    @Tag("slow")
    void shouldChangeOnlyTheNamedFlag(String start) {
        SplittableRandom random = new SplittableRandom(start.hashCode());
        ConfigText text = new ConfigText(PATH, start);
        Map<String, String> expected = text.values();
        for (int i = 0; i < 15; i++) {
            String flag = FLAGS.get(random.nextInt(FLAGS.size()));
            String value = VALUES.get(random.nextInt(VALUES.size()));
            text = text.with(Map.of(flag, value));
            expected.put(flag, value);
            expected.remove(flag, "");

            assertEquals(expected, text.values(), text.text());
            assertTrue(text.text().contains("# kept"), text.text());
            assertEquals(text.text(), text.with(Map.of(flag, value)).text());
        }
        assertEquals(start, text.original());
    }

    @Test
    void shouldRefuseToChangeAValueThatAnotherKeyShares() {
        ConfigText text = new ConfigText(PATH, "cert-file: &own a\npeer-cert-file: *own\n");
        assertThrows(ConfigException.class, () -> text.with(Map.of("cert-file", "b")));
        assertEquals("a", text.with(Map.of("name", "m1")).value("peer-cert-file"));
    }
}
