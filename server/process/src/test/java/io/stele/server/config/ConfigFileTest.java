package io.stele.server.config;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.harness.ParserFuzz;
import io.stele.harness.Tier;
import io.stele.protocol.GoDuration;
import io.stele.settings.ConfigException;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
class ConfigFileTest {
    private static final String ALIASED = """
            x-tls: &tls {cert-file: a.crt, client-cert-auth: true}
            name: &a one
            initial-cluster-token: *a
            client-transport-security: *tls
            peer-transport-security:
              <<: *tls
              cert-file: "b.crt"
            """;

    @Test
    void shouldExpandAliasesAndMergeKeys() {
        assertEquals(
                Map.of(
                        "name", "one",
                        "initial-cluster-token", "one",
                        "cert-file", "a.crt",
                        "client-cert-auth", "true",
                        "peer-cert-file", "b.crt",
                        "peer-client-cert-auth", "true"),
                ConfigFile.parse("c.yaml", ALIASED).values());
    }

    @Test
    void shouldRefuseWhatExpandsBeyondALimit() {
        String values = "more than 10000 values";
        assertRefused(values, "log-outputs: [&a0 [x,x,x]" + tripled("[%s]") + "]");
        assertRefused(values, "? [&a0 [x,x,x]" + tripled("[%s]") + "]\n: 1");
        assertRefused(values, "x: [&a0 {k: 1}" + tripled("{<<: [%s]}") + "]");
        assertRefused(values, "log-outputs: [" + "x,".repeat(1_000_000) + "]");
        assertRefused("more than 3145728 characters", "cors: [&a " + "x".repeat(16_000) + ",*a".repeat(9000) + "]");
        assertRefused("a value that contains it", "log-outputs: &a [[*a]]");
        assertRefused("a value that contains it", "&a {<<: *a}");
    }

    /** Sixteen values, each of which has three aliases of the one before. */
    private static String tripled(String shape) {
        StringBuilder text = new StringBuilder();
        for (int i = 0; i < 16; i++) {
            text.append(", &a").append(i + 1).append(' ').append(shape.replace("%s", ("*a" + i + ",").repeat(3)));
        }
        return text.toString();
    }

    @Test
    void shouldRefuseALongValueOrOneOfTheWrongType() {
        String tooLong = "longer than 16384 characters";
        assertRefused(tooLong, "snapshot-count: !!int " + "1".repeat(3_000_000));
        assertRefused(tooLong, "name: " + "a ".repeat(40_000));
        assertRefused(tooLong, "#".repeat(3_000_000));
        assertRefused("not a valid tag:yaml.org,2002:int", "snapshot-count: !!int x");
        assertRefused("not a valid tag:yaml.org,2002:str", "name: !!str [a]");
        assertEquals(-1, GoDuration.parseNs("1".repeat(3_000_000) + "s"));
    }

    private static void assertRefused(String cause, String text) {
        String message = assertThrows(ConfigException.class, () -> ConfigFile.parse("c.yaml", text))
                .getMessage();
        assertTrue(message.startsWith("c.yaml, line 1: ") && message.contains(cause), message);
    }

    @Test
    void shouldReadOrRefuseAnyInputAtLinearCost() throws Exception {
        new ParserFuzz(ConfigException.class, input -> ConfigFile.parse("c.yaml", new String(input, UTF_8)))
                .check(ParserFuzz.utf8(ALIASED, """
                        # a comment
                        quota-backend-bytes: 8.589934592e+09
                        snapshot-count: 0x10
                        grpc-keepalive-timeout: 20000000000
                        log-outputs: [stderr, 'a.log']
                        discovery-config:
                          client: {secure: {insecure-transport: false}}
                        auth-token: >
                          simple
                        """), Tier.count(128 << 10, 1 << 20));
    }
}
