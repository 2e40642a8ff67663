package io.stele.ctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.ctl.text.CliException;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ContextFileTest {
    @TempDir
    Path home;

    private Path file;

    @BeforeEach
    void writeContext() throws IOException {
        file = Files.createDirectories(home.resolve(".config/stele")).resolve("context");
        Files.writeString(file, "# ours\r\nendpoints: https://a:1\ncacert: /ca\ncert: c\nkey: /k\n");
    }

    @Test
    void shouldFillInWhatIsNotGiven() {
        assertEquals(
                Map.of(
                        "endpoints",
                        "https://a:1",
                        "cacert",
                        "/ca",
                        "cert",
                        file.resolveSibling("c").toString(),
                        "key",
                        "/k"),
                resolve("", Map.of()));
        Map<String, String> otherMember = resolve("", Map.of("endpoints", "https://b:1"));
        assertEquals(List.of("https://b:1", "/k"), List.of(otherMember.get("endpoints"), otherMember.get("key")));
        assertNull(resolve("", Map.of("cert", "mine")).get("key"));
    }

    @Test
    void shouldLeaveTheSettingsOfAnotherClusterAlone() {
        for (Map<String, String> given : List.of(
                Map.of("endpoints", "b:1"),
                Map.of("endpoints", "https://b:1,http://c:1"),
                Map.of("cacert", "other"),
                Map.of("insecure-skip-tls-verify", "true"))) {
            assertEquals(given, resolve("", given));
            assertEquals("/k", resolve(file.toString(), given).get("key"));
        }
        assertEquals(Map.of(), resolve("none", Map.of()));
    }

    @Test
    void shouldReadAFileAsWindowsSavesIt() throws IOException {
        for (Charset charset : List.of(StandardCharsets.UTF_8, StandardCharsets.UTF_16LE)) {
            Files.writeString(file, "\uFEFFendpoints: https://a:1\r\n", charset);
            assertEquals(Map.of("endpoints", "https://a:1"), resolve("", Map.of()));
        }
    }

    @Test
    void shouldNameABadLineWithoutQuotingIt() throws IOException {
        Files.writeString(file, "\npassword: hunter2\n");
        String message =
                assertThrows(CliException.class, () -> resolve("", Map.of())).getMessage();
        assertTrue(message.contains("line 2") && !message.contains("hunter2"), message);
        assertThrows(CliException.class, () -> resolve(home.resolve("absent").toString(), Map.of()));
    }

    private Map<String, String> resolve(String named, Map<String, String> given) {
        Map<String, String> values = new HashMap<>(given);
        ContextFile.addTo(values, Map.of("HOME", home.toString(), ContextFile.VARIABLE, named));
        return values;
    }
}
