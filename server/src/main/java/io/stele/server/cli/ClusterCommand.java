package io.stele.server.cli;

import picocli.CommandLine.Command;

/** {@code stele cluster}: the commands that the Helm chart's pods and Jobs run, and that other automation can. */
@Command(
        name = "cluster",
        mixinStandardHelpOptions = true,
        description = "Start, resize and recover the members of a cluster from automation, such as the Helm chart,"
                + " without the risk of a second cluster."
                + " A pod is one place for a member: a Kubernetes pod, or a host.",
        subcommands = {
            ClusterStartCommand.class,
            ClusterJobCommands.Bootstrap.class,
            ClusterJobCommands.Resize.class,
            ClusterPodCommands.WaitToStop.class,
            ClusterPodCommands.Recover.class,
            ClusterPodCommands.Restore.class,
            ClusterPodCommands.Move.class
        },
        synopsisSubcommandLabel = "COMMAND")
final class ClusterCommand {}
