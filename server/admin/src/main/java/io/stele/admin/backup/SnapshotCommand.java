package io.stele.admin.backup;

import picocli.CommandLine.Command;

/** {@code stele snapshot}: offline commands for snapshot files. */
@Command(
        name = "snapshot",
        mixinStandardHelpOptions = true,
        description = "Verify, restore or convert a snapshot saved with 'stelectl snapshot save' or an etcd client.",
        subcommands = {
            SnapshotRestoreCommand.class,
            SnapshotStatusCommand.class,
            SnapshotConvertCommand.class,
            SnapshotSalvageCommand.class
        },
        synopsisSubcommandLabel = "COMMAND")
public final class SnapshotCommand {}
