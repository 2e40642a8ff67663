package io.stele.admin.cli;

import io.stele.admin.backup.BackupRestoreCommand;
import io.stele.admin.backup.CommandStore;
import io.stele.backup.destination.BackupStorage;
import io.stele.server.inquiry.KnownRevision;
import io.stele.settings.ClusterConfig;
import io.stele.settings.ConfigException;
import io.stele.settings.InitialMember;
import io.stele.settings.ListenUrl;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** What {@code stele restore} and {@code stele cluster restore} restore from. */
final class RestoreSourceOptions {
    private static final String OWN_FLAGS =
            "--?(name|data-dir|wal-dir|set-aside|supersede|former-member|known-revision|replaces-protected"
                    + "|initial-.*)(=.*)?";

    @Option(
            names = "--snapshot",
            paramLabel = "FILE",
            description = "A Stele or etcd snapshot. The cluster continues 1000000000 after the highest known revision"
                    + " and is compacted there, unless a FLAG is --bump-revision.")
    private Path snapshot;

    @Option(
            names = "--allow-auth-disabled",
            description = "Replace a cluster that has authentication enabled with data that has it disabled.")
    private boolean allowsAuthDisabled;

    @Option(
            names = "--follow-etcd",
            description = "With an etcd --snapshot: keep its revision, and serve no clients until 'stele migrate"
                    + " take-over'.")
    private boolean followsEtcd;

    @Parameters(
            paramLabel = "FLAG",
            description = "Flags of 'stele backup restore', such as --to-time, or of 'stele snapshot restore'.")
    private final List<String> more = new ArrayList<>();

    @Spec(Spec.Target.MIXEE)
    private CommandSpec spec;

    /** The command that restores a cluster of this one member. {@code server} has the member's flags. */
    List<String> arguments(CommandSpec server, InitialMember member, Path dataDirectory) {
        for (String flag : more) {
            if (flag.matches(OWN_FLAGS) || flag.matches("-h|-V|--help|--version")) {
                throw new ConfigException("'" + spec.qualifiedName() + "' does not pass on " + flag.split("=", 2)[0]);
            }
        }
        List<String> arguments = new ArrayList<>();
        if (followsEtcd && snapshot == null) {
            throw new ConfigException("--follow-etcd needs --snapshot, with a snapshot of that etcd");
        }
        if (snapshot == null) {
            arguments.addAll(List.of("backup", "restore"));
            arguments.addAll(backupFlags(server));
        } else {
            arguments.addAll(
                    List.of("snapshot", "restore", snapshot.toAbsolutePath().toString()));
            if (followsEtcd) {
                arguments.add("--follow-etcd");
            } else if (more.stream().noneMatch(flag -> flag.matches("--?(bump-revision|follow-etcd)(=.*)?"))) {
                arguments.addAll(List.of("--bump-revision=" + ClusterConfig.REVISION_BUMP_DEFAULT, "--mark-compacted"));
            }
        }
        arguments.addAll(more);
        if (allowsAuthDisabled) {
            arguments.add("--allow-auth-disabled");
        }
        ListenUrl url = member.peerUrls().get(0);
        arguments.addAll(List.of(
                "--supersede",
                "--name=" + member.name(),
                "--data-dir=" + dataDirectory,
                "--initial-advertise-peer-urls=" + url,
                "--initial-cluster=" + member.name() + "=" + url,
                "--initial-cluster-token=" + UUID.randomUUID()));
        return arguments;
    }

    /** The server's settings for the backup that these {@link #arguments} restore; none for a snapshot. */
    Map<String, String> backupSettings(List<String> arguments) {
        Map<String, String> settings = new TreeMap<>();
        if (snapshot == null) {
            List<CommandLine> commands =
                    HostFile.parseHere(arguments).getParseResult().asCommandLineList();
            for (OptionSpec option :
                    commands.get(commands.size() - 1).getCommandSpec().options()) {
                String flag = option.longestName().substring(2);
                Object value = option.getValue();
                if (flag.startsWith("backup-") && value != null) {
                    settings.put(flag, HostFile.resolve(Path.of("").toAbsolutePath(), flag, value.toString()));
                }
            }
            if (!BackupStorage.isUrl(settings.get("backup-dir"))) {
                settings.remove("backup-s3-endpoint"); // it may come from the environment
            }
        }
        return settings;
    }

    /** The flag with the highest revision of these sources and of the member's backup. */
    static String knownRevision(KnownRevision sources) {
        return "--known-revision="
                + sources.readBackup(stores -> new CommandStore(stores.destination(false), stores.directory()))
                        .await();
    }

    /** The server's values of the backup flags that a restore has too. */
    private static List<String> backupFlags(CommandSpec server) {
        CommandSpec restore = new CommandLine(new BackupRestoreCommand()).getCommandSpec();
        List<String> flags = new ArrayList<>();
        for (OptionSpec option : server.options()) {
            String name = option.longestName();
            Object value = option.getValue();
            if (name.startsWith("--backup-") && restore.findOption(name) != null && value != null) {
                flags.add(name + "=" + value);
            }
        }
        return flags.stream().filter(flag -> !flag.endsWith("=")).toList();
    }
}
