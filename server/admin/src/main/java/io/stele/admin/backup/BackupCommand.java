package io.stele.admin.backup;

import picocli.CommandLine.Command;

/** {@code stele backup}: offline commands for the destination that {@code --backup-dir} fills. */
@Command(
        name = "backup",
        mixinStandardHelpOptions = true,
        description = "List, verify, restore or prune a continuous backup. Only prune changes it.",
        subcommands = {
            BackupListCommand.class,
            BackupVerifyCommand.class,
            BackupRestoreCommand.class,
            BackupDeletionsCommand.class,
            BackupExtractCommand.class,
            BackupPruneCommand.class,
            BackupKeyCommand.class
        },
        synopsisSubcommandLabel = "COMMAND")
public final class BackupCommand {}
