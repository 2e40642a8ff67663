package io.stele.server.cli;

import io.stele.server.host.Host;
import io.stele.server.host.HostLifecycle;
import io.stele.server.host.LocalAdmin;
import io.stele.server.host.SystemdUnit;
import io.stele.server.host.TokenStore;
import io.stele.server.lifecycle.rules.RecoveryRequest;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * The commands that begin a new cluster on a host that is set up. The CA stays, and so do the clients' certificates.
 */
final class HostRecoveryCommands {
    private HostRecoveryCommands() {}

    /** What both commands take, and how they end. */
    static final class NewCluster {
        @Option(
                names = "--lost",
                split = ",",
                paramLabel = "NAME",
                description = "Members that do not answer, and whose data you give up. If they return, they serve it"
                        + " until they reach the new cluster.")
        private final List<String> lost = new ArrayList<>();

        @Mixin
        private UnitOptions unit;

        void start(HostFile file, Host host, int otherCount) throws IOException, InterruptedException {
            new TokenStore(host.directory()).revokeAll();
            if (unit.start(file, host)) {
                LocalAdmin admin = new LocalAdmin(host);
                if (admin.list().size() > 1) {
                    throw new IllegalStateException("the old cluster has a quorum again, so no new one was begun");
                }
                if (!admin.isAuthenticationEnabled()) {
                    file.print("warning: authentication is off in this data, so every certificate has full access;"
                            + " create the user root, and run 'stelectl auth enable'");
                }
            }
            file.printJoinCommands(host, otherCount);
            if (otherCount > 0) {
                file.print("Add --set-aside on a host that still has its old data.");
            }
        }
    }

    /** {@code stele recover}. */
    @Command(
            name = "recover",
            mixinStandardHelpOptions = true,
            sortOptions = false,
            description = "After the loss of a majority: continue the cluster from this host's data. Writes"
                    + " that this member never received are lost.")
    static final class Recover implements Callable<Integer> {
        @Mixin
        private NewCluster cluster;

        @Mixin
        private HostFile file;

        @Override
        public Integer call() throws IOException, InterruptedException {
            Host host = file.read();
            Closeable lock = host.directory().lock(host.directory().owner());
            try (lock) {
                int otherCount = host.members().size() - 1;
                HostLifecycle lifecycle = new HostLifecycle(host);
                lifecycle.check(RecoveryRequest.Kind.RECOVER, cluster.lost);
                cluster.unit.of(file).stop();
                lifecycle.requestRecovery(cluster.lost);
                file.print("Accepted: when " + host.config().name()
                        + " is restarted within ten minutes, it becomes the only member.");
                cluster.start(file, host, otherCount);
            }
            return 0;
        }
    }

    /** {@code stele restore}. */
    @Command(
            name = "restore",
            mixinStandardHelpOptions = true,
            sortOptions = false,
            showEndOfOptionsDelimiterInUsageHelp = true,
            description = "Begin a new cluster on this host from its continuous backup, or from a snapshot."
                    + " The host's present data is kept in a subdirectory.")
    static final class Restore implements Callable<Integer> {
        @Mixin
        private RestoreSourceOptions source;

        @Mixin
        private NewCluster cluster;

        @Mixin
        private HostFile file;

        @Override
        public Integer call() throws IOException, InterruptedException {
            Host host = file.read();
            List<String> arguments = source.arguments(
                    file.server().getCommandSpec(), host.self(), host.config().dataDirectory());
            arguments.add("--set-aside");
            arguments.add("--former-member=" + host.directory().lineage());
            if (host.config().optional().walDirectory() != null) {
                arguments.add("--wal-dir=" + host.config().optional().walDirectory());
            }
            Closeable lock = host.directory().lock(host.directory().owner());
            try (lock) {
                int otherCount = host.members().size() - 1;
                HostLifecycle lifecycle = new HostLifecycle(host);
                if (otherCount > 0) { // a sole member is its own quorum, and the restore needs it stopped
                    lifecycle.check(RecoveryRequest.Kind.RESTORE, cluster.lost);
                }
                SystemdUnit service = cluster.unit.of(file);
                boolean wasRunning = service.stop();
                int exitCode = Main.run(arguments.toArray(String[]::new));
                for (Path directory : host.dataDirectories()) {
                    host.directory().owner().takeAll(directory);
                }
                if (exitCode == 0) {
                    lifecycle.onRestored();
                    cluster.start(file, host, otherCount);
                } else if (wasRunning) {
                    service.resume();
                }
                return exitCode;
            }
        }
    }
}
