package io.stele.settings;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.harness.ParserFuzz;
import io.stele.harness.Tier;
import io.stele.settings.UserLimits.Limit;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

class UserLimitsTest {
    @TempDir
    Path directory;

    private UserLimits read(String text) throws IOException {
        return UserLimits.read(Files.writeString(directory.resolve("limits.yaml"), text));
    }

    @Test
    void shouldInheritFromTheDefaultExceptForRoot() throws IOException {
        UserLimits limits = read("""
                default: {requests-per-second: 5, watches: 2}
                users:
                  007: {requests-per-second: unlimited, read-bytes-per-second: 9}
                addresses:
                  "0:0::1": {watches: 0}
                """);
        assertEquals(new Limit(Limit.UNLIMITED, 9, 2), limits.ofUser("007"));
        assertEquals(new Limit(5, Limit.UNLIMITED, 2), limits.ofUser("other"));
        assertEquals(new Limit(5, Limit.UNLIMITED, 0), limits.ofAddress("[::1]"));
        assertEquals(Limit.NONE, limits.ofUser("root"));
        assertEquals(UserLimits.NONE, read("# none"));
    }

    @Test
    void shouldNameTheMistake() {
        Map.of(
                        "user: {}",
                        "line 1: unknown key 'user'",
                        "default:\n  watches: -1",
                        "line 2: expected 'unlimited' or a whole number from 0",
                        "default: {requests-per-second: 0}",
                        "a whole number from 1",
                        "users: [a]",
                        "expected lines",
                        "users: {a: {}, a: {}}",
                        "'a' is given twice",
                        "addresses: {host: {}}",
                        "'host' is not an IP address",
                        "users: {",
                        "line 1")
                .forEach((text, expected) -> {
                    String message = assertThrows(ConfigException.class, () -> read(text))
                            .getMessage();
                    assertTrue(message.contains(expected) && !message.contains("\n"), message);
                });
    }

    @Test
    @Timeout(120)
    void shouldReadOrRefuseAnyInputAtLinearCost() throws Exception {
        new ParserFuzz(ConfigException.class, input -> UserLimits.read(Files.write(directory.resolve("fuzzed"), input)))
                .check(ParserFuzz.utf8("""
                        default: &a {requests-per-second: 5}
                        users:
                          k: *a
                        addresses: {"0:0::1": {watches: 0}, 10.0.0.1: {read-bytes-per-second: unlimited}}
                        """), Tier.count(128 << 10, 1 << 20));
    }
}
