package io.stele.server.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.settings.AutoCompaction;
import io.stele.settings.ConfigException;
import io.stele.settings.FrontEndConfig;
import io.stele.settings.ListenUrl;
import io.stele.settings.MemberRules;
import io.stele.settings.ServerConfig;
import io.stele.transport.tls.TlsSettings;
import io.stele.transport.tls.TlsVersion;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

final class ServerOptionsTest {

    @Command
    private static final class Asking {
        @Option(names = "--version", versionHelp = true)
        private boolean version;

        @Option(names = "--help", usageHelp = true)
        private boolean help;
    }

    private static ServerConfig parse(String... args) {
        return parse(Map.of(), args);
    }

    private static ServerConfig parse(Map<String, String> environment, String... args) {
        ServerOptions options = new ServerOptions();
        new CommandLine(options)
                .setDefaultValueProvider(ServerOptions.defaults(environment, args))
                .parseArgs(args);
        return options.toConfig();
    }

    @Test
    void shouldNeedNoArguments() {
        ServerConfig config = parse();
        assertEquals("default", config.name());
        assertEquals(Path.of("stele.data"), config.dataDirectory());
        assertEquals(List.of(new ListenUrl("127.0.0.1", 2379)), config.listenClientUrls());
        assertEquals(config.listenClientUrls(), config.advertiseClientUrls());
        assertEquals(ServerConfig.MAX_REQUEST_BYTES_DEFAULT, config.maxRequestBytes());
    }

    @Test
    void shouldNameTheDataDirectoryAfterTheMember() {
        assertEquals(Path.of("m1.stele"), parse("--name=m1").dataDirectory());
        assertEquals(
                Path.of("stele.data"),
                parse("--name=m1", "--data-dir=stele.data").dataDirectory());
    }

    @Test
    void shouldListenForPeersAtTheDefaultUrlIfThatIsGiven() {
        String url = "http://127.0.0.1:2380";
        assertFalse(parse().cluster().isListening());
        assertEquals(parse().cluster().listenPeerUrls(), ListenUrl.parseList("expected", url));
        assertTrue(parse("--listen-peer-urls", url).cluster().isListening());
        assertTrue(parse(Map.of("ETCD_LISTEN_PEER_URLS", url)).cluster().isListening());
    }

    @Test
    void shouldParseTheProgressIntervalAsEtcdDoes() {
        assertEquals(600_000, parse().watchProgressNotifyMs());
        assertEquals(5_000, parse("--watch-progress-notify-interval=5s").watchProgressNotifyMs());
        assertEquals(100, parse("--watch-progress-notify-interval=1ms").watchProgressNotifyMs());
        assertEquals(600_000, parse("--watch-progress-notify-interval=0").watchProgressNotifyMs());
    }

    @Test
    void shouldParseTheFrontEndFlagsAsEtcdDoes() {
        FrontEndConfig usual = parse().frontEnds();
        assertEquals(FrontEndConfig.DEFAULT, usual);
        FrontEndConfig frontEnds = parse(
                        Map.of("STELE_LISTEN_METRICS_URLS", "http://127.0.0.1:7001"),
                        "--listen-client-http-urls=http://127.0.0.1:7002,http://127.0.0.1:7003",
                        "--max-concurrent-streams=4294967295",
                        "--grpc-keepalive-min-time=0",
                        "--grpc-keepalive-interval=1m",
                        "--grpc-keepalive-timeout=1500us")
                .frontEnds();
        assertEquals(List.of(new ListenUrl("127.0.0.1", 7001)), frontEnds.listenMetricsUrls());
        assertEquals(2, frontEnds.listenHttpUrls().size());
        assertEquals(Integer.MAX_VALUE, frontEnds.settings().streamsMax());
        assertEquals(300_000, frontEnds.settings().keepaliveMinMs());
        assertEquals(60_000, frontEnds.settings().keepaliveIntervalMs());
        assertEquals(2, frontEnds.settings().keepaliveTimeoutMs());
        FrontEndConfig leftAlone = parse("--grpc-keepalive-interval=0").frontEnds();
        assertEquals(usual.settings(), leftAlone.settings());
    }

    @Test
    void shouldParseTheMembershipRulesAsEtcdDoes() {
        assertEquals(MemberRules.DEFAULT, parse().cluster().rules());
        assertEquals(
                new MemberRules(3, false),
                parse("--max-learners=3", "--strict-reconfig-check=false")
                        .cluster()
                        .rules());
    }

    @Test
    void shouldPreferTheCommandLineToTheEnvironmentToTheFile(@TempDir Path directory) throws IOException {
        Path file = directory.resolve("stele.yml");
        Files.writeString(file, "name: from-file\ndata-dir: /from/file\nmax-txn-ops: 256\n");
        ServerConfig config = parse(
                Map.of("STELE_NAME", "from-environment", "STELE_DATA_DIR", "/from/environment"),
                "--name=from-command-line",
                "--config-file",
                file.toString());
        assertEquals("from-command-line", config.name());
        assertEquals(Path.of("/from/environment"), config.dataDirectory());
        assertEquals(256, config.maxTxnOps());
    }

    /** Wrapper scripts append their own config file. */
    @Test
    void shouldReadTheLastOfSeveralConfigFiles(@TempDir Path directory) throws IOException {
        Path first = Files.writeString(directory.resolve("first.yml"), "name: first\nmax-txn-ops: 256\n");
        Path last = Files.writeString(directory.resolve("last.yml"), "name: last\n");
        for (String[] args : new String[][] {
            {"--config-file=" + first, "--config-file=" + last},
            {"--config-file", first.toString(), "--config-file", last.toString()}
        }) {
            ServerOptions options = new ServerOptions();
            new CommandLine(options)
                    .setOverwrittenOptionsAllowed(true)
                    .setDefaultValueProvider(ServerOptions.defaults(Map.of(), args))
                    .parseArgs(args);
            assertEquals("last", options.toConfig().name());
            assertEquals(128, options.toConfig().maxTxnOps());
        }
    }

    /** As in etcd, because container set-ups cannot always omit a variable. */
    @Test
    void shouldTreatAnEmptyVariableAsUnset(@TempDir Path directory) throws IOException {
        assertEquals(
                128,
                parse(Map.of("STELE_MAX_TXN_OPS", "", "STELE_CONFIG_FILE", "")).maxTxnOps());
        assertEquals(
                256,
                parse(Map.of("STELE_MAX_TXN_OPS", "", "ETCD_MAX_TXN_OPS", "256"))
                        .maxTxnOps());
        Path file = Files.writeString(directory.resolve("stele.yml"), "max-txn-ops: 256\n");
        assertEquals(
                256,
                parse(Map.of("STELE_MAX_TXN_OPS", "", "STELE_CONFIG_FILE", file.toString()))
                        .maxTxnOps());
    }

    /** Container images often set a variable to the version that they contain. */
    @Test
    void shouldNotPrintTheVersionOrHelpBecauseOfAVariable() {
        Map<String, String> environment =
                Map.of("STELE_VERSION", "0.1.0", "ETCD_VERSION", "v3.6.0", "STELE_HELP", "true");
        Asking asking = new Asking();
        new CommandLine(asking)
                .setDefaultValueProvider(ServerOptions.defaults(environment, new String[0]))
                .parseArgs();
        assertFalse(asking.version || asking.help);
    }

    @Test
    void shouldTreatAnEmptyConfigFileKeyAsUnset(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("stele.yml"), "name:\ninitial-cluster:\n");
        assertEquals("default", parse("--config-file=" + file).name());
    }

    @Test
    void shouldAcceptEtcdsSampleConfigFile(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("etcd.conf.yml"), """
                name: 'infra1'
                data-dir:
                listen-client-urls: http://localhost:2479
                advertise-client-urls: http://localhost:2479
                experimental-watch-progress-notify-interval: 5s
                discovery:
                discovery-fallback: 'proxy'
                discovery-proxy:
                proxy-failure-wait: 5000
                client-transport-security:
                  cert-file:
                  client-cert-auth: false
                  trusted-ca-file:
                  auto-tls: false
                peer-transport-security:
                  key-file:
                  allowed-cn:
                  allowed-hostname:
                socket-options:
                  reuse-port: true
                log-outputs: [stderr]
                cipher-suites: [
                  TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256,
                  TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384
                ]
                """);
        ServerConfig config = parse("--config-file=" + file);
        assertEquals("infra1", config.name());
        assertEquals(List.of(new ListenUrl("localhost", 2479)), config.listenClientUrls());
        assertEquals(5000, config.watchProgressNotifyMs());
    }

    @Test
    void shouldReadEtcdsVariablesWithoutAConfigFile(@TempDir Path directory) throws IOException {
        Map<String, String> environment = Map.of(
                "ETCD_NAME", "etcds",
                "ETCD_DATA_DIR", "/etcds",
                "STELE_DATA_DIR", "/own",
                "ETCD_EXPERIMENTAL_WATCH_PROGRESS_NOTIFY_INTERVAL", "5s",
                "ETCD_MAX_TXN_OPS", "");
        ServerConfig config = parse(environment);
        assertEquals("etcds", config.name());
        assertEquals(Path.of("/own"), config.dataDirectory());
        assertEquals(5000, config.watchProgressNotifyMs());
        assertEquals(128, config.maxTxnOps());
        Path file = Files.writeString(directory.resolve("stele.yml"), "max-txn-ops: 256\n");
        assertEquals("default", parse(environment, "--config-file=" + file).name());
        Map<String, String> named = Map.of("ETCD_NAME", "etcds", "ETCD_CONFIG_FILE", file.toString());
        assertEquals(256, parse(named).maxTxnOps());
        assertEquals("default", parse(named).name());
    }

    @Test
    void shouldWarnOfUnknownKeysAndStart(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("c.yml"), """
                nmae: x
                Max-Txn-Ops: 7
                x-anchors: {a: [1]}
                client-transport-security:
                  ca-file: /old/ca.crt
                  client_cert_auth: false
                """);
        String[] args = {"--config-file=" + file};
        assertEquals(7, parse(args).maxTxnOps());
        assertEquals(
                List.of(
                        file + ", line 1: unknown key 'nmae' is ignored; did you mean 'name'?",
                        file + ", line 3: unknown key 'x-anchors' is ignored",
                        file + ", line 5: unknown key 'client-transport-security.ca-file' is ignored; did you mean"
                                + " 'trusted-ca-file'?",
                        file + ", line 6: unknown key 'client-transport-security.client_cert_auth' is ignored; did you"
                                + " mean 'client-cert-auth'?"),
                new FlagDefaults(Map.of(), args).warnings());
    }

    @Test
    void shouldRefuseAMisspeltKeyThatProtectsTheData(@TempDir Path directory) throws IOException {
        Map<String, String> meant = Map.of(
                "client-transport-security:\n  client-cert-auht: true", "client-cert-auth",
                "peer-transport-security:\n  allowed_cn: m", "allowed-cn",
                "peer_transport_security:\n  auto-tls: true", "peer-transport-security",
                "tls-min-verison: TLS1.3", "tls-min-version",
                "data_dir: /mnt/stele", "data-dir",
                "backupdir: /mnt/backup", "backup-dir");
        for (var entry : meant.entrySet()) {
            Path file = Files.writeString(directory.resolve("c.yml"), entry.getKey());
            assertMessage("looks like the setting '" + entry.getValue() + "'", "--config-file=" + file);
        }
    }

    @Test
    void shouldRefuseAConfigFileThatCannotBeUsed(@TempDir Path directory) throws IOException {
        Path lists = Files.writeString(directory.resolve("lists.yml"), "initial-cluster: [a, b]\n");
        Path broken = Files.writeString(directory.resolve("broken.yml"), "a: [1,\n");
        Path missing = directory.resolve("missing.yml");

        assertMessage("line 1: 'initial-cluster' takes a single value", "--config-file=" + lists);
        Path section =
                Files.writeString(directory.resolve("section.yml"), "peer-transport-security:\n  cret-file: x\n");
        assertMessage("line 2: unknown key 'peer-transport-security.cret-file'", "--config-file=" + section);
        assertMessage("line 2: invalid YAML", "--config-file=" + broken);
        assertMessage("cannot read", "--config-file=" + missing);
        Path pasted = Files.writeString(directory.resolve("pasted.yml"), "name:\u00a0m1\ndata-dir: d\n");
        assertMessage("no-break space", "--config-file=" + pasted);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "--wal-segment-bytes=70000000 | --wal-segment-bytes must be a multiple of 4096",
                "--heartbeat-interval=500000000 | --election-timeout",
                "--listen-client-urls=127.0.0.1:2379 | --listen-client-urls",
                "--listen-client-urls=https://127.0.0.1:2379 | needs a certificate",
                "--listen-client-urls=http://127.0.0.1 | must name a host and a port",
                "--listen-client-urls=http://127.0.0.1:99999 | must name a host and a port",
                "--listen-client-urls=http://127.0.0.1:1/x | must not contain a path",
                "--heartbeat-interval=0 | must be positive",
                "--watch-progress-notify-interval=often | must be a time such as 10m or 5s",
                "--election-timeout=240 | should be at least as 5 times as --heartbeat-interval",
                "--election-timeout=60000 | is too long",
                "--max-request-bytes=10 | --max-request-bytes must be between",
                "--max-txn-ops=0 | --max-txn-ops must be between",
                "--key-index-bytes=-1 | --key-index-bytes must be 0 or at least",
                "--checkpoint-bytes=1 | --checkpoint-bytes must be at least",
                "--io-threads=-1 | --io-threads must be between",
                "--log-level=loud | --log-level must be one of",
                "--threading-mode=INVOKER | must be SHARED or DEDICATED",
                "--max-learners=-1 | --max-learners must not be negative",
                "--max-concurrent-streams=-1 | --max-concurrent-streams must not be negative",
                "--grpc-keepalive-interval=often | must be a time such as 2h or 20s",
                "--listen-metrics-urls=127.0.0.1:2379 | --listen-metrics-urls",
                "--listen-client-http-urls=https://127.0.0.1:2379 | needs a certificate",
                "--peer-cert-file=a.pem | --peer-cert-file and --peer-key-file must be set together",
                "--peer-cert-allowed-cn=a | needs --peer-trusted-ca-file",
                "--tls-min-version=TLS1.1 | must be TLS1.2 or TLS1.3",
                "--listen-client-urls=unix:// | must name a socket path",
                "--feature-level-max=0 | must be at least 1",
            })
    void shouldReportAnInvalidFlagInOneLine(String flag, String expected) {
        assertMessage(expected, flag);
    }

    private static void assertMessage(String expected, String... args) {
        String message = assertThrows(ConfigException.class, () -> parse(args)).getMessage();
        assertTrue(message.contains(expected), message);
        assertEquals(1, message.lines().count(), message);
    }

    @Test
    void shouldParseIpv6AndLists() {
        ServerConfig config = parse("--listen-client-urls=http://[::1]:2379,http://localhost:0");
        assertEquals(List.of(new ListenUrl("::1", 2379), new ListenUrl("localhost", 0)), config.listenClientUrls());
        assertEquals("http://[::1]:2379", config.listenClientUrls().get(0).toString());
    }

    @Test
    void shouldListenOnAHostWithAnUnderscoreInItsName() {
        ServerConfig config = parse("--listen-client-urls=http://stele_node_1:2379");
        assertEquals(List.of(new ListenUrl("stele_node_1", 2379)), config.listenClientUrls());
    }

    @Test
    void shouldParseAutoCompactionAsEtcdDoes() {
        assertEquals(AutoCompaction.UNSET, parse().autoCompaction());
        assertEquals(
                AutoCompaction.UNSET,
                parse(Map.of(), "--auto-compaction-retention=").autoCompaction());
        assertEquals(
                AutoCompaction.OFF,
                parse(Map.of(), "--auto-compaction-retention=0").autoCompaction());
        assertEquals(
                AutoCompaction.BUDGET,
                parse(Map.of(), "--auto-compaction-retention=auto").autoCompaction());
        assertEquals(TimeUnit.HOURS.toNanos(5), retention("periodic", "5"));
        assertEquals(TimeUnit.MINUTES.toNanos(90), retention("periodic", "1.5h"));
        assertEquals(TimeUnit.SECONDS.toNanos(5430), retention("periodic", "1h30m30s"));
        assertEquals(1000, retention("revision", "1000"));
        assertMessage("--auto-compaction-mode must be", "--auto-compaction-mode=never");
        assertMessage("--auto-compaction-retention must be hours", "--auto-compaction-retention=-1");
        assertMessage("--auto-compaction-retention must be hours", "--auto-compaction-retention=5 minutes");
        assertEquals(300_000_000_000L, retention("revision", "5m"));
    }

    @Test
    void shouldReadTlsSectionsAndNumbersAsEtcdDoes(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("etcd.yml"), """
    watch-progress-notify-interval: 5000000000
    warning-apply-duration: 2.5e+08
    quota-backend-bytes: 8.589934592e+09
    heartbeat-interval: 100
    initial-cluster: ''
    listen-client-urls: unixs:///run/s,unix://etcd.socket:1
    tls-min-version: TLS1.3
    client-transport-security: {cert-file: c, key-file: k, client-cert-auth: yes, allowed-hostname: h}
    peer-transport-security:
      trusted-ca-file: ca
      allowed-cn: [a, b]
      skip-client-san-verification: true
    """);
        String[] args = {"--config-file=" + file};
        ServerConfig config = parse(args);
        assertEquals(5000, config.watchProgressNotifyMs());
        assertEquals(250_000_000, config.warningApplyDurationNs());
        assertEquals(8L << 30, config.quotaBackendBytes());
        assertEquals(1000, config.electionTimeoutMs());
        assertEquals(
                "[unixs:///run/s, unix://etcd.socket:1]",
                config.listenClientUrls().toString());
        TlsSettings shared =
                TlsSettings.builder().versionMin(TlsVersion.TLS_1_3).build();
        assertEquals(
                shared.toBuilder()
                        .certificate(Path.of("c"), Path.of("k"))
                        .clientCertAuth(true)
                        .allowedHostnames(List.of("h"))
                        .build(),
                config.clientTls());
        assertEquals(
                shared.toBuilder()
                        .trustedCaFile(Path.of("ca"))
                        .allowedCommonNames(List.of("a", "b"))
                        .skipClientSanVerification(true)
                        .build(),
                config.peerTls());
        assertEquals(
                file + ", line 11: --peer-cert-allowed-cn is bad",
                new FlagDefaults(Map.of(), args).locate("--peer-cert-allowed-cn is bad"));
    }

    @Test
    void shouldNotStartEmptyBesideTheDefaultDirectoryOfEtcd(@TempDir Path directory) throws IOException {
        Files.createDirectories(directory.resolve("m.etcd/member/snap"));
        String name = "--name=" + directory.resolve("m");
        assertMessage("stele snapshot restore", name);
        assertEquals(Path.of("new"), parse(name, "--data-dir=new").dataDirectory());
    }

    @Test
    void shouldLowerARequestLimitThatIsTooHighAndWarn() {
        ServerOptions options = CommandLine.populateCommand(new ServerOptions(), "--max-request-bytes=33554433");
        assertEquals(32 * 1024 * 1024, options.toConfig().maxRequestBytes());
        assertEquals(1, options.warnings().size());
    }

    @Test
    void shouldDefaultToEtcdsElectionTimeoutForLongRequests() {
        assertEquals(250, parse("--max-request-bytes=8388608").electionTimeoutMs());
        assertEquals(1000, parse("--max-request-bytes=33554432").electionTimeoutMs());
        assertEquals(
                500,
                parse("--max-request-bytes=33554432", "--election-timeout=500").electionTimeoutMs());
    }

    private static long retention(String mode, String retention) {
        return parse(Map.of(), "--auto-compaction-mode=" + mode, "--auto-compaction-retention=" + retention)
                .autoCompaction()
                .retention();
    }
}
