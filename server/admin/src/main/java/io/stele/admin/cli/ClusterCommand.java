package io.stele.admin.cli;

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
        footer = {
            "",
            "Without Kubernetes, give every host the same roster, the list of places where",
            "a member may run. Run 'start' under a supervisor that restarts it after any",
            "exit, such as systemd with Restart=always. On the first host:",
            "",
            "$ roster=m1=http://10.0.0.1:2380,m2=http://10.0.0.2:2380",
            "$ export STELE_ROSTER=$roster,m3=http://10.0.0.3:2380",
            "$ export STELE_VOLUME=/var/lib/stele",
            "$ stele cluster start --bootstrap-url http://10.0.0.9:2390 -- --name m1 \\",
            "    --listen-peer-urls http://10.0.0.1:2380 \\",
            "    --listen-client-urls http://10.0.0.1:2379",
            "",
            "The hosts wait until you permit the bootstrap, once, from the host at",
            "--bootstrap-url:",
            "",
            "$ stele cluster bootstrap --listen-url http://10.0.0.9:2390",
            "",
            "Run the other commands as the member's user, with the same two variables. Each",
            "exits with 1 and a reason if it refuses. Before you take a host out of the",
            "roster, run 'stelectl member remove'. To give one a new address, stop it, run",
            "'stelectl member update', and change the roster everywhere."
        },
        synopsisSubcommandLabel = "COMMAND")
final class ClusterCommand {}
