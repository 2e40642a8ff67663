package io.stele.admin.cli;

import io.stele.admin.ErrorLine;
import io.stele.admin.host.Host;
import io.stele.admin.host.HostChange;
import io.stele.admin.host.HostLifecycle;
import io.stele.admin.host.HostSettings;
import io.stele.admin.host.LocalAdmin;
import io.stele.admin.host.MemberLists;
import io.stele.admin.host.TokenStore;
import io.stele.admin.lifecycle.rules.RecoveryReport;
import io.stele.admin.lifecycle.rules.RecoveryRequest;
import io.stele.admin.setup.Preflight;
import io.stele.admin.setup.ResumedBackup;
import io.stele.admin.setup.SettingsChange;
import io.stele.admin.systemd.SystemdUnit;
import io.stele.server.inquiry.KnownRevision;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.BooleanSupplier;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * The commands that begin a new cluster on a host, also one that was installed by hand. The CA stays, and so do the
 * clients' certificates. In a pod, {@link Subcommands#resolve} leads to {@link ClusterPodCommands} instead.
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

        /** {@code isUnchanged} tells whether the member has started in its former timeline. */
        void start(HostFile file, Host host, int otherCount, int keptCount, BooleanSupplier isUnchanged)
                throws IOException, InterruptedException {
            if (host.hasCa()) {
                new TokenStore(host.directory()).revokeAll();
            }
            if (unit.of(file).start(host)) {
                LocalAdmin admin = new LocalAdmin(host);
                if ((host.hasCa() ? admin.list() : MemberLists.own(host)).size() > 1 + keptCount
                        || isUnchanged.getAsBoolean()) {
                    throw new IllegalStateException("the old cluster has a quorum again, so no new one was begun");
                }
                if (host.hasCa() && !admin.isAuthenticationEnabled()) {
                    file.warn("authentication is off in this data, so every certificate has full access;"
                            + " create the user root, and run 'stelectl auth enable'");
                }
            }
            if (otherCount == keptCount && keptCount > 0) {
                return;
            }
            if (!host.hasCa()) {
                file.print("To add another host, run 'stele reset' on it, and then 'stelectl member add'.");
                return;
            }
            file.printJoinCommands(host, otherCount - keptCount);
            if (otherCount > keptCount) {
                file.print("Add --set-aside on a host that still has its old data.");
            }
        }
    }

    /** {@code stele recover}. */
    @Command(
            name = "recover",
            mixinStandardHelpOptions = true,
            sortOptions = false,
            description = "Bring back a cluster that cannot elect a leader, from this host's or pod's data."
                    + " Writes that this member lacks are lost. Every member that answers follows by itself.")
    static final class Recover implements Callable<Integer> {
        private RecoveryReport report;
        private int keptCount;

        @Option(names = "--dry-run", description = RecoveryNotes.DRY_RUN)
        private boolean isDryRun;

        @Mixin
        private NewCluster cluster;

        @Mixin
        private HostFile file;

        @Override
        public Integer call() throws IOException, InterruptedException {
            Host host = file.member();
            if (isDryRun) {
                HostLifecycle lifecycle = new HostLifecycle(host);
                List<String> lines = lifecycle.dryRun(cluster.lost, notes(host, lifecycle), file.flag());
                lines.forEach(file::print);
                return 0;
            }
            Closeable lock = file.lock(host);
            try (lock) {
                if (host.isSetUp() || host.hasData()) {
                    file.converge();
                }
                HostLifecycle lifecycle = new HostLifecycle(host);
                int otherCount = lifecycle.members().size() - 1;
                SystemdUnit service = cluster.unit.of(file);
                new HostChange(
                                () -> file.tryEdits(host, service),
                                () -> request(host, lifecycle, service),
                                () -> cluster.start(
                                        file,
                                        host,
                                        otherCount,
                                        keptCount,
                                        () -> lifecycle.isInTimelineOf(report.survey())),
                                service::undoStop)
                        .run();
            }
            return 0;
        }

        private void request(Host host, HostLifecycle lifecycle, SystemdUnit service)
                throws IOException, InterruptedException {
            if (service.isManaged() && lifecycle.needsStopForCheck()) {
                service.stop();
            }
            report = lifecycle.check(RecoveryRequest.Kind.RECOVER, cluster.lost);
            keptCount = report.keptCount();
            report.consequences().forEach(file::print);
            notes(host, lifecycle).forEach(file::print);
            service.stop();
            lifecycle.requestRecovery(cluster.lost);
            service.keepStopped();
            file.print("Accepted: when " + host.config().name()
                    + " is restarted within ten minutes, it begins the new timeline.");
        }

        private static List<String> notes(Host host, HostLifecycle lifecycle) throws IOException {
            return RecoveryNotes.of(host.config(), lifecycle.isReplica());
        }
    }

    /** {@code stele restore}. */
    @Command(
            name = "restore",
            mixinStandardHelpOptions = true,
            sortOptions = false,
            showEndOfOptionsDelimiterInUsageHelp = true,
            description = "Begin a new cluster on this host or pod from its continuous backup, or a snapshot."
                    + " The host's present data is kept in a subdirectory. A host without a backup goes on with the"
                    + " one that it has restored.")
    static final class Restore implements Callable<Integer> {
        private int exitCode;

        @Mixin
        private RestoreSourceOptions source;

        @Mixin
        private NewCluster cluster;

        @Mixin
        private HostFile file;

        @Override
        public Integer call() throws IOException, InterruptedException {
            Host host = file.member();
            HostLifecycle lifecycle = new HostLifecycle(host);
            List<String> arguments = source.arguments(
                    file.server().getCommandSpec(),
                    lifecycle.members().get(0),
                    host.config().dataDirectory());
            arguments.add("--set-aside");
            if (host.hasCa()) {
                arguments.add("--replaces-protected");
            }
            arguments.add("--former-member=" + host.records().timelineRecord());
            if (host.config().walDirectory() != null) {
                arguments.add("--wal-dir=" + host.config().walDirectory());
            }
            Closeable lock = file.lock(host);
            try (lock) {
                file.converge();
                int otherCount = lifecycle.members().size() - 1;
                if (otherCount > 0) { // a sole member is its own quorum, and the restore needs it stopped
                    lifecycle.check(RecoveryRequest.Kind.RESTORE, cluster.lost);
                }
                arguments.add(RestoreSourceOptions.knownRevision(new KnownRevision(host.config())
                        .readClock()
                        .askMembers(lifecycle.members().subList(1, otherCount + 1))));
                SystemdUnit service = cluster.unit.of(file);
                HostChange.Step change = () -> {
                    service.stop();
                    exitCode = Main.run(arguments.toArray(String[]::new));
                    if (exitCode == 0) {
                        service.keepStopped();
                        lifecycle.onRestored();
                    }
                };
                HostChange.Step verification = () -> {
                    if (exitCode == 0) {
                        cluster.start(file, host, otherCount, 0, () -> false);
                    } else {
                        service.undoStop(); // the restore has printed its error
                    }
                };
                new HostChange(() -> file.tryEdits(host, service), change, verification, service::undoStop).run();
                if (exitCode == 0 && !host.config().backup().isEnabled()) {
                    resumeBackup(host, source.backupSettings(arguments));
                }
                return exitCode;
            }
        }

        /** The cluster is back by now, so a backup that cannot be written does not fail the command. */
        private void resumeBackup(Host host, Map<String, String> flags) {
            if (flags.isEmpty() || host.directory() == null) {
                file.warn("the cluster writes no continuous backup; set backup-dir on each host");
                return;
            }
            try {
                HostSettings settings = ResumedBackup.settings(file.path(), host, flags);
                Preflight checks = new Preflight(file.describe(settings.text()), List.of(), file::print);
                new SettingsChange(file, cluster.unit.of(file), checks, settings.text(), null).run(false);
                file.print("The cluster backs up to " + flags.get("backup-dir") + ", as a new timeline.");
            } catch (IOException | RuntimeException e) {
                file.warn("the cluster is restored, but its backup was not set up: " + ErrorLine.messageOf(e)
                        + "; set backup-dir with 'stele configure' before the other hosts join");
            }
        }
    }
}
