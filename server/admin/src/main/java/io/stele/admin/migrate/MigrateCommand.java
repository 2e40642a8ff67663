package io.stele.admin.migrate;

import io.stele.settings.ConfigException;
import io.stele.settings.ListenUrl;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code stele migrate}: the commands for a cluster that was restored with {@code --follow-etcd}. */
@Command(
        name = "migrate",
        mixinStandardHelpOptions = true,
        description = "Follow a running etcd, and take over from it. First restore its snapshot with --follow-etcd.",
        subcommands = {MigrateCommand.Follow.class, MigrateCommand.Compare.class, MigrateCommand.Take.class},
        synopsisSubcommandLabel = "COMMAND")
public final class MigrateCommand {
    /** The flags of all three commands. */
    static final class Both {
        @Option(names = "--endpoints", required = true, description = "Client URLs of etcd, comma-separated.")
        private String endpoints;

        @Mixin
        private EtcdAccess etcd;

        @Option(names = "--stele-endpoints", required = true, description = "Client URLs of Stele, comma-separated.")
        private String steleEndpoints;

        @Option(names = "--stele-user", description = "name:password for Stele (default: --user, unless --stele-cert).")
        private String user;

        @Option(names = "--stele-cacert", description = "CA bundle that verifies Stele (default: --cacert).")
        private Path caFile;

        @Option(names = "--stele-cert", description = "Client certificate to present to Stele (default: --cert).")
        private Path certFile;

        @Option(names = "--stele-key", description = "Private key of --stele-cert.")
        private Path keyFile;

        @Spec(Spec.Target.MIXEE)
        private CommandSpec spec;

        Clusters clusters() {
            if ((certFile == null) != (keyFile == null)) {
                throw new ConfigException("--stele-cert and --stele-key must be given together");
            }
            String steleUser = user != null || certFile != null ? user : etcd.credentials();
            if (steleUser != null && steleUser.indexOf(':') <= 0) {
                throw new ConfigException((user == null ? "--user" : "--stele-user") + " must be name:password");
            }
            if (!Collections.disjoint(urls("--endpoints", endpoints), urls("--stele-endpoints", steleEndpoints))) {
                throw new ConfigException("--endpoints has a URL of --stele-endpoints; give it only etcd's");
            }
            return new Clusters(
                    EtcdAccess.provider(),
                    new Clusters.Access(urls("--endpoints", endpoints), etcd.credentials(), etcd.tls()),
                    new Clusters.Access(
                            urls("--stele-endpoints", steleEndpoints),
                            steleUser,
                            etcd.tlsWith(caFile, certFile, keyFile)));
        }

        private static List<String> urls(String flag, String text) {
            return ListenUrl.parseList(flag, text).stream()
                    .map(ListenUrl::toString)
                    .toList();
        }

        void print(String line) {
            spec.commandLine().getOut().println(line);
            spec.commandLine().getOut().flush();
        }
    }

    /** The flag of the two commands that copy. */
    static final class Backlog {
        @Option(
                names = "--allow-backlog",
                description = "Catch up even if Stele is so far behind that this slows etcd's writes.")
        private boolean isAllowed;
    }

    /** {@code stele migrate follow}. */
    @Command(
            name = "follow",
            mixinStandardHelpOptions = true,
            sortOptions = false,
            description = "Copy etcd's changes into Stele, until Stele has taken over.")
    static final class Follow implements Callable<Integer> {
        @Mixin
        private Both both;

        @Mixin
        private Backlog backlog;

        @Override
        public Integer call() throws IOException, InterruptedException {
            try (Mirror mirror = new Mirror(both.clusters(), backlog.isAllowed, both::print)) {
                mirror.follow();
            }
            return 0;
        }
    }

    /** {@code stele migrate compare}. */
    @Command(
            name = "compare",
            mixinStandardHelpOptions = true,
            sortOptions = false,
            description = "Compare all keys of etcd and Stele at etcd's present revision. Fails if Stele is behind.")
    static final class Compare implements Callable<Integer> {
        @Mixin
        private Both both;

        @Override
        public Integer call() throws IOException, InterruptedException {
            both.print(Comparison.run(both.clusters()));
            return 0;
        }
    }

    /** {@code stele migrate take-over}. */
    @Command(
            name = "take-over",
            mixinStandardHelpOptions = true,
            sortOptions = false,
            description = "Check and compare the clusters, make etcd read-only, and serve once etcd has stopped."
                    + " A failure or Ctrl-C gives etcd its writes back only until the stop command starts or etcd loses"
                    + " its quorum.")
    static final class Take implements Callable<Integer> {
        @Mixin
        private Both both;

        @Option(
                names = "--stop-command",
                paramLabel = "COMMAND",
                description = "Shell command that permanently stops all etcd members (default: wait until they stop).")
        private String stopCommand;

        @Option(
                names = "--stopped-at",
                paramLabel = "REVISION",
                description = "Finish a take-over that was killed after it had made etcd read-only at this"
                        + " revision. You vouch that all of etcd's members have stopped while it was read-only.")
        private Long stoppedAt;

        @Option(names = "--dry-run", description = "Run only the checks, and change nothing in etcd.")
        private boolean isDryRun;

        @Mixin
        private Backlog backlog;

        @Option(
                names = "--allow-lower-limits",
                description = "Take over even if Stele's limits would refuse a request that etcd has taken.")
        private boolean allowsLowerLimits;

        @Option(
                names = "--allow-unchecked-auth",
                description = "Take over from etcd 3.5.0 to 3.5.35 with authentication, although any client can change"
                        + " its users and roles while it is read-only.")
        private boolean allowsUncheckedAuth;

        @Override
        public Integer call() throws IOException, InterruptedException {
            if (stoppedAt != null && (stopCommand != null || isDryRun)) {
                throw new ConfigException("--stopped-at is for an etcd that has stopped, so it takes no "
                        + (isDryRun ? "--dry-run" : "--stop-command"));
            }
            Consent consent = new Consent(backlog.isAllowed, allowsLowerLimits, allowsUncheckedAuth);
            TakeOver takeOver = TakeOver.of(both.clusters(), stopCommand, consent, both::print);
            if (stoppedAt != null) {
                takeOver.finish(stoppedAt);
            } else if (isDryRun) {
                takeOver.dryRun();
            } else {
                Runtime.getRuntime().addShutdownHook(new Thread(() -> interrupt(takeOver), "stele-signal"));
                takeOver.run();
            }
            return 0;
        }

        private static void interrupt(TakeOver takeOver) {
            try {
                takeOver.interrupt();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
