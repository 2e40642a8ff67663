package io.stele.admin.cli;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.server.config.EtcdFlags;
import io.stele.server.config.ServerOptions;
import io.stele.settings.ConfigException;
import io.stele.settings.ListenUrl;
import io.stele.settings.ServerConfig;
import java.io.IOException;
import java.lang.reflect.Field;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/** Command lines that templates and shell scripts produce, and that etcd accepts. */
class EtcdCommandLinesTest {
    @TempDir
    Path directory;

    private static ServerConfig parse(String... arguments) {
        CommandLine command = Main.commandLine();
        String[] today = EtcdFlags.today(command.getCommandSpec(), arguments);
        command.setDefaultValueProvider(ServerOptions.defaults(Map.of(), today)).parseArgs(today);
        return ((ServerOptions) command.getMixins().get("options")).toConfig();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "name",
                "data-dir",
                "wal-dir",
                "listen-client-urls",
                "listen-peer-urls",
                "advertise-client-urls",
                "initial-advertise-peer-urls",
                "initial-cluster",
                "listen-metrics-urls",
                "log-level",
                "auto-compaction-retention",
                "discovery-srv",
                "cert-file",
                "config-file",
                "auth-token",
                "cipher-suites"
            })
    @Tag("slow")
    void shouldUseTheDefaultForAnEmptyValue(String flag) {
        assertSameSettings(parse(), parse("--" + flag + "="));
        assertSameSettings(parse(), parse("--" + flag, ""));
    }

    private static void assertSameSettings(ServerConfig expected, ServerConfig actual) {
        for (Field setting : ServerConfig.Builder.class.getFields()) {
            assertAll(() -> assertEquals(
                    setting.get(expected.toBuilder()), setting.get(actual.toBuilder()), setting.getName()));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"-x", "-name", "@file", "snapshot", "a=b"})
    void shouldTreatAnyArgumentAfterAFlagAsItsValue(String value) {
        assertEquals(value, parse("-initial-cluster-token", value).cluster().token());
    }

    @ParameterizedTest
    @ValueSource(strings = {"1000", "+1000", "1_000", "0x3E8", "01750", "0o1750", "0b1111101000"})
    @Tag("slow")
    void shouldReadIntegersAsGoDoes(String text) {
        assertEquals(1000, parse("--election-timeout", text).electionTimeoutMs());
        assertEquals(1000, parse("--quota-backend-bytes", text).quotaBackendBytes());
    }

    @ParameterizedTest
    @ValueSource(strings = {"1e3", "1__0", "_1", "0x", "4294967296", "1000ms"})
    void shouldRefuseOtherIntegers(String text) {
        assertThrows(CommandLine.ParameterException.class, () -> parse("--election-timeout", text));
    }

    @Test
    void shouldAdjustValuesThatEtcdTolerates() {
        ServerConfig config = parse(
                "--max-request-bytes=10737418240",
                "--max-txn-ops=100000",
                "--bcrypt-cost=0",
                "-v",
                "--max-concurrent-streams=0",
                "--max-learners=0",
                "--grpc-keepalive-interval=-1s",
                "--listen-client-urls=http://127.0.0.1:1,http://127.0.0.1:1",
                "--auth-token=jwt,sign-method=HS256,priv-key=k,x=y");
        assertEquals(ServerConfig.MAX_REQUEST_BYTES_MAX, config.maxRequestBytes());
        assertEquals(ServerConfig.MAX_TXN_OPS_MAX, config.maxTxnOps());
        assertEquals(10, config.frontEnds().settings().bcryptCost());
        assertEquals(Integer.MAX_VALUE, config.frontEnds().settings().streamsMax());
        assertEquals(0, config.cluster().rules().learnersMax());
        assertEquals(List.of(new ListenUrl("127.0.0.1", 1)), config.listenClientUrls());
        assertNull(config.walDirectory());
    }

    @Test
    void shouldReadTheInitialClusterAsEtcdDoes() throws IOException {
        String two = "--initial-cluster=a=http://127.0.0.1:1,,b=http://127.0.0.1:2,";
        assertEquals(
                2,
                parse("--name=a", "--listen-peer-urls=http://0.0.0.0:1", two)
                        .cluster()
                        .members()
                        .size());
        assertEquals(
                2,
                parse("--name=a", "--initial-cluster-state=existing", two)
                        .cluster()
                        .members()
                        .size());
        assertSameSettings(parse("--name=a"), parse("--name=a", "--initial-cluster=default=http://localhost:2380"));
        String data = "--data-dir=" + directory;
        assertThrows(ConfigException.class, () -> parse("--name=c", data, two));
        Files.createFile(directory.resolve("superblock"));
        assertTrue(parse("--name=c", data, two).cluster().isListening());
        assertTrue(parse("--name=c", data, "--initial-cluster=c=").cluster().isListening());
    }

    @Test
    void shouldReadTheFirstYamlDocument() throws IOException {
        Path file = Files.writeString(
                directory.resolve("c.yml"), "---\ninitial-cluster-token: 2026-01-31\nwal-dir: /w\n---\n");
        ServerConfig config = parse("--config-file", file.toString());
        assertEquals("2026-01-31", config.cluster().token());
        assertEquals(Path.of("/w"), config.walDirectory());
    }
}
