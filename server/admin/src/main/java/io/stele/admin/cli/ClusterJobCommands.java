package io.stele.admin.cli;

import io.stele.admin.lifecycle.Surveyor;
import io.stele.admin.lifecycle.rules.BootstrapPermit;
import io.stele.admin.pod.BootstrapJob;
import io.stele.admin.pod.ResizeJob;
import io.stele.admin.pod.RosterOptions;
import io.stele.settings.ConfigException;
import io.stele.settings.ListenUrl;
import io.stele.transport.tls.TlsSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The {@code stele cluster} commands that run outside the members' pods. */
final class ClusterJobCommands {
    private static final String CREDENTIALS = "Changing the members takes stelectl's variables STELECTL_CACERT,"
            + " STELECTL_CERT, STELECTL_KEY, STELECTL_USER and STELECTL_PASSWORD.";

    private ClusterJobCommands() {}

    /** How a job reaches the members. */
    static final class Access {
        @Mixin
        private RosterOptions roster;

        @Option(names = "--peer-cert-file", paramLabel = "FILE", description = "A certificate for https:// peer URLs.")
        private Path certificate;

        @Option(names = "--peer-key-file", paramLabel = "FILE", description = "Its private key.")
        private Path key;

        @Option(names = "--peer-trusted-ca-file", paramLabel = "FILE", description = "The CA of the members.")
        private Path authority;

        @Option(
                names = "--timeout",
                defaultValue = "30s",
                paramLabel = "DURATION",
                description = "Fail if the members cannot be changed for this long (default: ${DEFAULT-VALUE}).")
        private String timeout;

        Surveyor surveyor() {
            return new Surveyor(
                    roster.roster(), tls("--peer-cert-file and --peer-key-file", certificate, key, authority));
        }

        /** Before an installation the certificate may not exist yet. Without it, a member that runs is unreachable. */
        Surveyor hookSurveyor() {
            if (certificate == null || Files.exists(certificate)) {
                return surveyor();
            }
            LoggerFactory.getLogger(Resize.class)
                    .warn("{} does not exist, so this check passes only if no member runs", certificate);
            return new Surveyor(roster.roster(), TlsSettings.builder().build());
        }

        ResizeJob resizeJob(Surveyor surveyor) {
            String user = variable("USER");
            String password = variable("PASSWORD");
            if (user != null && password == null) {
                String[] parts = user.split(":", 2);
                if (parts.length < 2) {
                    throw new ConfigException("STELECTL_USER needs STELECTL_PASSWORD, or the form NAME:PASSWORD");
                }
                user = parts[0];
                password = parts[1];
            }
            TlsSettings tls = tls("STELECTL_CERT and STELECTL_KEY", file("CERT"), file("KEY"), file("CACERT"));
            return new ResizeJob(surveyor, new ResizeJob.Login(tls, user, password), RosterOptions.timeoutNs(timeout));
        }

        private static TlsSettings tls(String pair, Path certificate, Path key, Path authority) {
            if ((certificate == null) != (key == null)) {
                throw new ConfigException(pair + " must be set together");
            }
            return TlsSettings.builder()
                    .certificate(certificate, key)
                    .trustedCaFile(authority)
                    .build();
        }

        private static String variable(String name) {
            String value = System.getenv("STELECTL_" + name);
            return value == null || value.isEmpty() ? null : value;
        }

        private static Path file(String name) {
            return variable(name) == null ? null : Path.of(variable(name));
        }
    }

    /** {@code stele cluster bootstrap}. */
    @Command(
            name = "bootstrap",
            mixinStandardHelpOptions = true,
            sortOptions = false,
            description = {
                "Let the first pod bootstrap a cluster, once, if all pods report empty volumes. If a cluster exists,"
                        + " make the pods its members instead. Each run is a new permit:"
                        + " never repeat it automatically.",
                CREDENTIALS
            })
    static final class Bootstrap implements Callable<Integer> {
        @Mixin
        private Access access;

        @Option(
                names = "--listen-url",
                required = true,
                paramLabel = "URL",
                description = "Where to listen for the pods' reports, as http://ADDRESS:PORT.")
        private String listenUrl;

        @Option(
                names = "--require-permit",
                description = "Do nothing unless the variable STELE_BOOTSTRAP_PERMIT is set. The chart withdraws it"
                        + " before a rollback brings this command back."
                        + " The value until-SECONDS expires at that Unix time.")
        private boolean requiresPermit;

        @Override
        public Integer call() throws IOException, InterruptedException {
            ListenUrl listen = ListenUrl.parse("--listen-url", listenUrl);
            String refusal = BootstrapPermit.refusalOfJob(System.getenv("STELE_BOOTSTRAP_PERMIT"), Instant.now());
            if (requiresPermit && refusal != null) {
                log("not bootstrapping: " + refusal + "; for a new, empty cluster, upgrade with bootstrap=always,"
                        + " or with Argo CD or 'helm template' set bootstrapUntil");
                return 0;
            }
            Surveyor surveyor = access.surveyor();
            ResizeJob resize = access.resizeJob(surveyor);
            if (new BootstrapJob(surveyor).run(listen)) {
                log("the cluster is bootstrapped; its first member adds the other pods");
                return 0;
            }
            log("not bootstrapping: a member runs already");
            resize.awaitQuorum();
            resize.run(0, false);
            return 0;
        }

        private static void log(String line) {
            LoggerFactory.getLogger(Bootstrap.class).info("{}", line);
        }
    }

    /** {@code stele cluster resize}. */
    @Command(
            name = "resize",
            mixinStandardHelpOptions = true,
            sortOptions = false,
            description = {
                "Before an upgrade: add and remove members until they are the first --replicas pods. If the pods'"
                        + " settings change, check that restarting them one by one, the last first, keeps the quorum."
                        + " Exits with 1 if the upgrade must not go on, or if a member is not in the roster.",
                CREDENTIALS
            })
    static final class Resize implements Callable<Integer> {
        @Mixin
        private Access access;

        @Option(
                names = "--previous-replicas",
                paramLabel = "N",
                description = "The number of pods before the upgrade. If it equals --replicas, a cluster that is down"
                        + " is no failure (default: --replicas if --settings is given, otherwise unknown).")
        private int previousReplicas;

        @Option(names = "--settings", paramLabel = "HASH", description = "Identifies the pods' new settings.")
        private String settings;

        @Option(
                names = "--previous-settings",
                paramLabel = "HASH",
                description = "Identifies their present settings. If the two differ, the pods will restart.")
        private String previousSettings;

        @Override
        public Integer call() throws IOException, InterruptedException {
            if (previousReplicas < 0) {
                throw new ConfigException("--previous-replicas must not be negative, got " + previousReplicas);
            }
            Surveyor surveyor = settings == null ? access.surveyor() : access.hookSurveyor();
            // Argo CD also runs the hook before the installation, when no number of replicas is recorded yet.
            int previous = previousReplicas == 0 && settings != null
                    ? surveyor.roster().replicas()
                    : previousReplicas;
            access.resizeJob(surveyor).run(previous, !Objects.equals(settings, previousSettings));
            return 0;
        }
    }
}
