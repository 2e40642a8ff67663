package io.stele.admin.setup;

import io.stele.admin.host.ClusterCa;
import io.stele.admin.host.Fields;
import io.stele.admin.host.Host;
import io.stele.admin.host.HostDirectory;
import io.stele.admin.host.JoinConnection;
import io.stele.admin.host.JoinRole;
import io.stele.admin.host.JoinTicket;
import io.stele.admin.host.KeylessClient;
import io.stele.admin.systemd.Sandbox;
import io.stele.backup.DirectoryStore;
import io.stele.backup.destination.BackupStorage;
import io.stele.protocol.GoDuration;
import io.stele.protocol.PrintableText;
import io.stele.server.config.ConfigText;
import io.stele.server.config.FlagClass;
import io.stele.server.config.ServerFlags;
import io.stele.settings.AutoCompaction;
import io.stele.settings.ConfigException;
import io.stele.settings.InitialMember;
import io.stele.settings.ListenUrl;
import io.stele.settings.ServerConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports and compares the values of the flags in {@link FlagClass#CLUSTER}. A report has these fields:
 *
 * <pre>
 *  settings       the names of the flags
 *  setting.FLAG   the value, with absolute paths
 *  digest.NAME    the SHA-256 of a {@link SettingFile}; empty if the member cannot read it
 * </pre>
 */
public final class ClusterSettings {
    public static final String NAMES = "host-san";
    public static final String MODE = "auto-compaction-mode";
    public static final String RETENTION = "auto-compaction-retention";
    public static final String BACKUP = "backup-dir";

    /** Stands for the bundle in each member's host directory. */
    public static final String HOST_CA = "the CA of --host-dir";

    // Further fields for a joining host, about what cannot be copied.
    public static final String OWN_CERTIFICATE = "own-certificate";
    public static final String BACKUP_MOUNT = "backup-mount";

    private static final Logger LOG = LoggerFactory.getLogger(ClusterSettings.class);
    private static final String FLAGS = "settings";
    private static final String PREFIX = "setting.";
    private static final String DIGEST_PREFIX = "digest.";

    /** Release 0.10.0 expects these flags in every report. */
    private static final List<String> MARKS = List.of("has-budgets", "has-safe-defaults");

    /** How release 0.10.0 reports its default too. An operator's zero is reported as "0". */
    private static final String UNSET_RETENTION = "0s";

    private static final int SHOWN_DIGEST_LENGTH = 16;

    private ClusterSettings() {}

    /** Whether the member writes to this path. All members should have one, but each may have its own. */
    public static boolean isDestination(String flag) {
        return flag.equals(BACKUP) || flag.equals("audit-log-file");
    }

    public static boolean hasOwnCertificate(Host host) {
        return !host.directory()
                .member()
                .certFile()
                .equals(host.config().clientTls().certFile());
    }

    public static Map<String, String> of(Host host) {
        return of(host, host.flag(NAMES));
    }

    /** Each number and duration below has one spelling, so that a joining host can compare the text. */
    private static Map<String, String> of(Host host, String names) {
        ServerConfig config = host.config();
        AutoCompaction compaction = config.autoCompaction();
        boolean isPeriodic = !compaction.hasRetention() || compaction.mode() == AutoCompaction.Mode.PERIODIC;
        Map<String, String> values = new TreeMap<>();
        for (String flag : ServerFlags.ofCluster().keySet()) {
            String value = host.flag(flag);
            if (value.equals(host.directory().caCertificate().toString())) {
                values.put(flag, HOST_CA);
            } else if (isDestination(flag) && !value.isEmpty() && !BackupStorage.isUrl(value)) {
                values.put(flag, Path.of(value).toAbsolutePath().toString());
            } else {
                values.put(
                        flag,
                        SettingFile.replace(flag, value, file -> file.path().toAbsolutePath()));
            }
        }
        values.put("quota-backend-bytes", Long.toString(Math.max(-1, config.quotaBackendBytes())));
        values.put("max-request-bytes", Integer.toString(config.maxRequestBytes()));
        values.put("max-txn-ops", Integer.toString(config.maxTxnOps()));
        values.put(MODE, isPeriodic ? "periodic" : "revision");
        values.put(RETENTION, retention(compaction));
        values.put(
                NAMES,
                Host.items(names).stream()
                        .map(ClusterCa::canonical)
                        .distinct()
                        .sorted()
                        .collect(Collectors.joining(",")));
        return values;
    }

    private static String retention(AutoCompaction compaction) {
        return switch (compaction.mode()) {
            case UNSET -> "";
            case BUDGET -> AutoCompaction.BUDGET_VALUE;
            case REVISION -> Long.toString(compaction.retention());
            case PERIODIC ->
                compaction.hasRetention()
                        ? Duration.ofNanos(compaction.retention())
                                .toString()
                                .substring("PT".length())
                                .toLowerCase(Locale.ROOT)
                        : "0";
        };
    }

    /** A command adds a name to the certificate at once, so the file's names count before a restart. */
    private static Map<String, String> inEffect(Host host) {
        String file = host.flag("config-file");
        try {
            return of(
                    host,
                    host.flag(NAMES) + ","
                            + (file.isEmpty()
                                    ? ""
                                    : ConfigText.read(Path.of(file)).value(NAMES)));
        } catch (ConfigException e) {
            LOG.warn("the member could not start again: {}", e.getMessage());
            return of(host, host.flag(NAMES));
        }
    }

    public static Fields addTo(Fields reply, Host host) {
        return addTo(reply, host, JoinRole.VOTER);
    }

    public static Fields addTo(Fields reply, Host host, JoinRole receiver) {
        Map<String, String> values = inEffect(host);
        values.replace(RETENTION, "", UNSET_RETENTION);
        List<String> flags = ServerFlags.ofCluster().keySet().stream()
                .filter(flag -> mayKnow(receiver, flag, values.get(flag)))
                .toList();
        flags.forEach(flag -> reply.with(PREFIX + flag, values.get(flag)));
        files(host, receiver).forEach(file -> reply.with(DIGEST_PREFIX + file.name(), file.digest()));
        MARKS.forEach(mark -> reply.with(mark, true));
        return reply.with(FLAGS, String.join(",", flags));
    }

    /** A plain replica's host can neither read, change or delete the backup, nor sign a JWT. */
    public static boolean mayKnow(JoinRole receiver, String flag, String value) {
        return receiver.getsKeys()
                || !(flag.startsWith("backup-") || (flag.equals("auth-token") && value.contains(",priv-key=")));
    }

    public static Fields addForJoin(Fields reply, Host host, JoinRole receiver) throws IOException {
        Path backup = host.config().backup().directory();
        Path mount = backup == null
                ? null
                : DirectoryStore.recordedMountPoint(backup, host.config().dataDirectory());
        if (mount != null && !host.config().dataDirectory().startsWith(mount) && !Sandbox.isHidden(mount)) {
            reply.with(BACKUP_MOUNT, mount);
        }
        return addTo(reply, host, receiver).with(OWN_CERTIFICATE, hasOwnCertificate(host));
    }

    public static List<SettingFile> files(Host host, JoinRole receiver) {
        return of(host).entrySet().stream()
                .filter(setting -> mayKnow(receiver, setting.getKey(), setting.getValue()))
                .flatMap(setting -> SettingFile.in(setting.getKey(), setting.getValue()).stream())
                .toList();
    }

    public static List<String> reportedIn(Fields report) {
        return Host.items(report.text(FLAGS));
    }

    public static String valueIn(Fields report, String flag) {
        String value = report.text(PREFIX + flag);
        return flag.equals(RETENTION) && value.equals(UNSET_RETENTION) ? "" : value;
    }

    public static String digestIn(Fields report, SettingFile file) {
        return report.text(DIGEST_PREFIX + file.name());
    }

    /**
     * A line for each setting in which another member differs. Members that do not report their settings are left out.
     */
    public static List<String> differences(Host host) throws IOException {
        List<String> lines = new ArrayList<>();
        Fields own = addTo(new Fields(), host);
        for (InitialMember member : host.members().stream().skip(1).toList()) {
            lines.addAll(differences(own, ask(host, member), member.name()));
        }
        return lines;
    }

    public static List<String> differences(Fields own, Fields theirs, String member) {
        return reportedIn(theirs).stream()
                .filter(ServerFlags.ofCluster()::containsKey)
                .filter(flag -> !meaning(own, flag).equals(meaning(theirs, flag)))
                .map(flag -> flag + " differs between the members: it is '" + shown(own, flag) + "' here, and '"
                        + shown(theirs, flag) + "' on " + member + "; give all the same "
                        + (SettingFile.in(flag, valueIn(own, flag)).isEmpty() ? "" : "file, and the same ")
                        + "value with 'stele configure --set'")
                .toList();
    }

    /** Equal for values that have the same effect. */
    private static Object meaning(Fields report, String flag) {
        String value = SettingFile.replace(flag, valueIn(report, flag), file -> digestIn(report, file));
        if (isDestination(flag)) {
            return value.isEmpty();
        }
        long durationNs = GoDuration.parseNs(value);
        return durationNs >= 0
                ? Duration.ofNanos(durationNs)
                : Host.items(value).stream().sorted().toList();
    }

    private static String shown(Fields report, String flag) {
        return PrintableText.of(SettingFile.replace(flag, valueIn(report, flag), file -> {
            String digest = digestIn(report, file);
            return file.path()
                    + (digest.length() < SHOWN_DIGEST_LENGTH
                            ? " (unreadable)"
                            : " (SHA-256 " + digest.substring(0, SHOWN_DIGEST_LENGTH) + ")");
        }));
    }

    private static Fields ask(Host host, InitialMember member) {
        ListenUrl url = Host.joinUrl(member.peerUrls().get(0));
        HostDirectory directory = host.directory();
        try (JoinConnection connection = host.isKeyless()
                ? JoinConnection.open(url, ClusterCa.pins(directory))
                : JoinConnection.open(url, ClusterCa.load(directory).pin())) {
            if (connection.isWithKeyless()) {
                return new Fields(); // that member makes the comparison
            }
            if (host.isKeyless()) {
                return new KeylessClient(host).settings(connection);
            }
            return connection.call(JoinTicket.issue(host, host.peerUrl())
                    .with("request", "clock")
                    .with("wants-settings", true));
        } catch (IOException e) {
            LOG.debug("no settings from {}: {}", member.name(), e.getMessage());
            return new Fields();
        }
    }
}
