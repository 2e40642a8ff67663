package io.stele.admin.cli;

import io.stele.admin.backup.BackupCommand;
import io.stele.admin.backup.SnapshotCommand;
import io.stele.admin.check.CheckCommand;
import io.stele.admin.migrate.ImportCommand;
import io.stele.admin.migrate.MigrateCommand;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import picocli.CommandLine;

/** The subcommands of {@code stele}, by name, so that a start reads the flags of only those that it needs. */
final class Subcommands {
    private static final List<Map.Entry<String, Class<?>>> FOR_HOSTS = List.of(
            Map.entry("init", InitCommand.class),
            Map.entry("join", JoinCommand.class),
            Map.entry("configure", ConfigureCommand.class),
            Map.entry("wait-to-stop", WaitToStopCommand.class),
            Map.entry("token", HostCredentialCommands.Token.class),
            Map.entry("replace", HostCredentialCommands.Replace.class),
            Map.entry("certificate", HostCredentialCommands.ClientCertificate.class),
            Map.entry("replace-ca", ReplaceCaCommand.class),
            Map.entry("reset", ResetCommand.class),
            Map.entry("recover", HostRecoveryCommands.Recover.class),
            Map.entry("restore", HostRecoveryCommands.Restore.class));

    private static final List<Map.Entry<String, Class<?>>> OTHERS = List.of(
            Map.entry("local", LocalCommand.class),
            Map.entry("check", CheckCommand.class),
            Map.entry("snapshot", SnapshotCommand.class),
            Map.entry("backup", BackupCommand.class),
            Map.entry("cluster", ClusterCommand.class),
            Map.entry("migrate", MigrateCommand.class),
            Map.entry("import-etcd", ImportCommand.class),
            Map.entry("rehearse", CdsTrainingCommand.class));

    private static final List<Map.Entry<String, Class<?>>> ALL =
            Stream.concat(FOR_HOSTS.stream(), OTHERS.stream()).toList();

    private Subcommands() {}

    /**
     * In a pod, which has a volume and no configuration file, two commands are aliases of {@code stele cluster}
     * commands.
     */
    static String[] resolve(String[] args, Map<String, String> environment) {
        if (args.length == 0 || !(args[0].equals("recover") || args[0].equals("restore"))) {
            return args;
        }
        List<String> flags = Stream.of(args)
                .takeWhile(arg -> !arg.equals("--"))
                .map(arg -> arg.split("=", 2)[0])
                .toList();
        boolean isPod = flags.contains("--volume")
                || (!environment.getOrDefault("STELE_VOLUME", "").isEmpty() && !flags.contains("--config-file"));
        return isPod ? Stream.concat(Stream.of("cluster"), Stream.of(args)).toArray(String[]::new) : args;
    }

    /** These work on the configuration file, so neither it nor the server's variables supply their flags. */
    static boolean isForHost(List<String> args) {
        return !args.isEmpty()
                && FOR_HOSTS.stream().anyMatch(entry -> entry.getKey().equals(args.get(0)));
    }

    /** Whether the arguments begin with a subcommand, and so have none of the server's flags. */
    static boolean isFirst(List<String> args) {
        return !args.isEmpty() && ALL.stream().anyMatch(entry -> entry.getKey().equals(args.get(0)));
    }

    /** Adds those that the arguments name; all of them for the help, or if arguments come from a file. */
    static void addTo(CommandLine parent, List<String> args) {
        boolean needsAll = !isFirst(args) && args.stream().anyMatch(arg -> arg.matches("(--?help|-h)(=.*)?|@.*"));
        List<String> names = isFirst(args) ? args.subList(0, 1) : args; // "snapshot restore" is not "restore"
        for (Map.Entry<String, Class<?>> entry : ALL) {
            if (needsAll || names.contains(entry.getKey())) {
                parent.addSubcommand(entry.getKey(), entry.getValue());
            }
        }
    }
}
