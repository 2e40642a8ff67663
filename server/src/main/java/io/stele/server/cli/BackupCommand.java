package io.stele.server.cli;

import picocli.CommandLine.Command;

/** {@code stele backup}: offline commands for the directory that {@code --backup-dir} fills. */
@Command(
        name = "backup",
        mixinStandardHelpOptions = true,
        description = "List, verify or restore a continuous backup. The commands only read the backup directory.",
        subcommands = {
            BackupListCommand.class,
            BackupVerifyCommand.class,
            BackupRestoreCommand.class,
            BackupDeletionsCommand.class
        },
        synopsisSubcommandLabel = "COMMAND")
final class BackupCommand {}
