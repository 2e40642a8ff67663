package io.stele.admin.join;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.admin.cli.Main;
import io.stele.admin.files.Owner;
import io.stele.admin.host.Fields;
import io.stele.admin.host.Host;
import io.stele.admin.host.HostDirectory;
import io.stele.admin.host.HostSettings;
import io.stele.admin.host.JoinToken;
import io.stele.admin.setup.ClusterSettings;
import io.stele.server.config.ServerFlags;
import io.stele.server.config.ServerOptions;
import io.stele.settings.ConfigException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

class InheritanceTest {
    private static final byte[] CONTENT = "content".getBytes(UTF_8);

    @TempDir
    Path base;

    private final List<String> warnings = new ArrayList<>();
    private Host host;
    private HostSettings settings;
    private Fields report;

    @BeforeEach
    void setUp() {
        host = new Host(
                CommandLine.populateCommand(new ServerOptions()).fromFlags(),
                new HostDirectory(base.resolve("host")),
                Duration.ofDays(1),
                Map.of());
        settings = new HostSettings(base.resolve("stele.yaml"));
        report = ClusterSettings.addTo(new Fields(), host);
    }

    @Test
    void shouldTakeEveryFlagOfTheClusterAndNoneOfTheHost() throws IOException {
        List<String> flags = new CommandLine(new Main())
                .getCommandSpec().options().stream()
                        .map(option -> option.longestName().substring(2))
                        .toList();
        flags.forEach(
                flag -> report.with("setting." + flag, "theirs").with("digest." + flag, JoinToken.sha256(CONTENT)));
        inherit(report.with("settings", String.join(",", flags)), Owner.CALLER);
        assertEquals(ServerFlags.ofCluster().keySet(), settings.text().values().keySet());
        assertEquals("content", Files.readString(Path.of(settings.value("peer-crl-file"))));
    }

    @Test
    void shouldKeepThePathOfAFileBesideTheConfiguration() throws IOException {
        Path list = base.resolve("ca.crl");
        report.with("setting.peer-crl-file", list).with("digest.peer-crl-file", JoinToken.sha256(CONTENT));
        report.with("setting.client-crl-file", base.resolve("stele.yaml"))
                .with("digest.client-crl-file", JoinToken.sha256(CONTENT));
        inherit(report, Owner.CALLER);
        assertEquals(list.toString(), settings.value("peer-crl-file"));
        assertEquals("content", Files.readString(list));
        assertFalse(Files.exists(base.resolve("stele.yaml")));
    }

    @Test
    void shouldSayWhatCannotBeCopied() throws IOException {
        inherit(
                report.with("settings", "backup-dir,newer-flag")
                        .with("setting.backup-dir", base.resolve("nfs/stele"))
                        .with(ClusterSettings.BACKUP_MOUNT, base.resolve("nfs")),
                Owner.CALLER);
        assertTrue(
                warnings.get(0).contains("lacks the mount") && warnings.get(1).contains("newer-flag"),
                warnings.toString());
    }

    @Test
    void shouldLeaveADestinationInTheSystemToTheOperator() {
        report.with("setting.backup-dir", base.resolve(".config/units"));
        assertThrows(ConfigException.class, () -> inherit(report, new Owner(54_321, 54_321)));
    }

    @Test
    void shouldCompareByMeaning() {
        Fields other = ClusterSettings.addTo(new Fields(), host);
        report.with("setting.backup-retention", "1h")
                .with("setting.cors", "a,b")
                .with("setting.backup-dir", "/a");
        other.with("setting.backup-retention", "60m")
                .with("setting.cors", "b,a")
                .with("setting.backup-dir", "/b");
        assertEquals(List.of(), ClusterSettings.differences(report, other, "m1"));
        assertEquals(
                1,
                ClusterSettings.differences(report, other.with("setting.backup-dir", ""), "m1")
                        .size());
    }

    @ParameterizedTest
    @ValueSource(strings = {"0", "auto"})
    void shouldTellARetentionFromTheDefault(String retention) throws IOException {
        ServerOptions options =
                CommandLine.populateCommand(new ServerOptions(), "--auto-compaction-retention=" + retention);
        Host member = new Host(options.fromFlags(), host.directory(), Duration.ofDays(1), Map.of());
        Fields other = ClusterSettings.addTo(new Fields(), member);
        assertEquals(1, ClusterSettings.differences(report, other, "m1").size());

        inherit(report, Owner.CALLER);
        assertEquals("", settings.value(ClusterSettings.RETENTION));
        inherit(other, Owner.CALLER);
        assertEquals(retention, settings.value(ClusterSettings.RETENTION));
    }

    private void inherit(Fields cluster, Owner service) throws IOException {
        Inheritance inheritance = new Inheritance(cluster, name -> CONTENT, host, service);
        inheritance.apply(settings, Set.of(), warnings::add);
        inheritance.copyFiles(change -> {});
    }
}
