package io.stele.admin.cli;

import io.stele.admin.ca.CaReplacement;
import io.stele.admin.ca.Logins;
import io.stele.admin.ca.OldClients;
import io.stele.admin.files.FileAccess;
import io.stele.admin.files.KeptFiles;
import io.stele.admin.files.Owner;
import io.stele.admin.files.SystemUser;
import io.stele.admin.host.ClusterCa;
import io.stele.admin.host.Host;
import io.stele.admin.host.HostChange;
import io.stele.admin.host.JoinRole;
import io.stele.admin.host.LocalAdmin;
import io.stele.admin.host.TokenStore;
import io.stele.admin.setup.Contexts;
import io.stele.machine.record.MemberRecord;
import io.stele.protocol.PrintableText;
import io.stele.settings.ConfigException;
import io.stele.transport.tls.CertificateFiles;
import io.stele.transport.tls.Certificates;
import io.stele.transport.tls.Pem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands that issue join tokens and client certificates, on any host that has the CA's key. */
final class HostCredentialCommands {
    private HostCredentialCommands() {}

    /** Issues one token, and prints nothing but its join command. */
    static final class NewToken {
        @Option(names = "--ttl", paramLabel = "DURATION", description = "How long the token is valid (default: 2h).")
        private String ttl;

        @Option(
                names = "--standby",
                description = "The host becomes a read replica that has a voter's keys, so that you can recover the"
                        + " cluster from it.")
        private boolean isForStandby;

        void print(HostFile file, Host host, long replacedId, boolean isForReplica) throws IOException {
            JoinRole role = isForStandby ? JoinRole.STANDBY : isForReplica ? JoinRole.REPLICA : JoinRole.VOTER;
            Duration validity = ttl == null ? HostFile.TOKEN_TTL : HostFile.duration("--ttl", ttl);
            file.print(new TokenStore(host.directory())
                    .issue(host.peerUrl(), Instant.now(), validity, replacedId, role)
                    .command());
        }
    }

    /** {@code stele token}. */
    @Command(
            name = "token",
            mixinStandardHelpOptions = true,
            sortOptions = false,
            description = "Print the command that adds one more host to this host's cluster.")
    static final class Token implements Callable<Integer> {
        @Mixin
        private NewToken token;

        @Option(
                names = "--replica",
                description = "The host can only become a read replica, and gets none of the cluster's keys.")
        private boolean isForReplica;

        @Option(names = "--revoke-all", description = "Instead, revoke all tokens that this host has issued.")
        private boolean revokes;

        @Mixin
        private HostFile file;

        @Override
        public Integer call() throws IOException {
            Host host = file.withClearOutput().withCa();
            if (revokes) {
                new TokenStore(host.directory()).revokeAll();
                file.print("Revoked the tokens of " + host.config().name() + ".");
            } else {
                token.print(file, host, 0, isForReplica);
            }
            return 0;
        }
    }

    /** {@code stele replace NAME}. */
    @Command(
            name = "replace",
            mixinStandardHelpOptions = true,
            sortOptions = false,
            description = "Print the command with which a new host takes a member's place. The member is"
                    + " removed only when that host has passed its checks.")
    static final class Replace implements Callable<Integer> {
        @Parameters(paramLabel = "MEMBER", description = "The member's name or ID.")
        private String name;

        @Mixin
        private NewToken token;

        @Mixin
        private HostFile file;

        @Override
        public Integer call() throws IOException {
            Host host = file.withClearOutput().withCa();
            List<MemberRecord> members = new LocalAdmin(host).list();
            List<MemberRecord> found = members.stream()
                    .filter(member -> member.name().equals(name)
                            || Long.toHexString(member.memberId()).equals(name))
                    .toList();
            if (found.size() != 1) {
                throw new ConfigException("'" + name + "' must be the name or ID of exactly one of the members: "
                        + members.stream()
                                .map(member -> PrintableText.of(member.name()) + " ("
                                        + Long.toHexString(member.memberId()) + ")")
                                .collect(Collectors.joining(", ")));
            }
            if (found.get(0).peerUrls().contains(host.peerUrl().toString())) {
                throw new ConfigException(name + " is this host; run the command on a member that stays");
            }
            if (token.isForStandby && !found.get(0).isReplica()) {
                throw new ConfigException("--standby: " + name + " is no read replica");
            }
            token.print(file, host, found.get(0).memberId(), found.get(0).isReplica());
            return 0;
        }
    }

    /** {@code stele certificate USER}. */
    @Command(
            name = "certificate",
            mixinStandardHelpOptions = true,
            sortOptions = false,
            description = "Issue or renew a client's certificate, with a context for stelectl. Creates the"
                    + " user if it does not exist.")
    static final class ClientCertificate implements Callable<Integer> {
        private static final int PASSWORD_BYTES = 12;

        @Parameters(paramLabel = "USER", description = "The user, which becomes the certificate's common name.")
        private String user;

        @Option(
                names = "--role",
                split = ",",
                paramLabel = "ROLE",
                description = "Existing roles to grant to the user.")
        private final List<String> roles = new ArrayList<>();

        @Option(
                names = "--out",
                paramLabel = "DIR",
                description = "Directory for ca.crt, USER.crt, USER.key and context (default: ./USER).")
        private Path out;

        @Option(
                names = "--validity",
                paramLabel = "DURATION",
                defaultValue = "8760h",
                description = "Lifetime of the certificate (default: ${DEFAULT-VALUE}).")
        private String validity;

        @Option(names = "--browser", description = "Instead, write USER.p12, with which a web browser signs in to /ui.")
        private boolean isForBrowser;

        @Option(names = "--force", description = "Create a deleted user again, whose old certificates then work too.")
        private boolean isForced;

        @Mixin
        private HostFile file;

        @Override
        public Integer call() throws IOException {
            Duration lifetime = HostFile.duration("--validity", validity);
            if (!user.matches("\\w[\\w.:@+-]{0,63}") || user.equals(ClusterCa.MEMBER_NAME) || user.equals("ca")) {
                throw new ConfigException(
                        "USER must have up to 64 letters, digits or characters of _.:@+-, and must not be ca or "
                                + ClusterCa.MEMBER_NAME);
            }
            Host host = file.withCa();
            Path directory = out == null ? Path.of(user) : out;
            if (FileAccess.use(directory, path -> Files.exists(path.resolve("ca.key")))) {
                throw new ConfigException("--out: " + directory + " holds a CA; choose another directory");
            }
            LocalAdmin admin = new LocalAdmin(host);
            List<MemberRecord> members = admin.list();
            if (!isForced && !admin.users().contains(user)) {
                requireUnusedName(host);
            }
            ClusterCa ca = signer(host, members);
            KeptFiles kept =
                    new KeptFiles(directory, List.of("ca.crt", user + ".key", user + ".crt", user + ".p12", "context"));
            String description = "a certificate for " + user;
            new HostChange(
                            () -> Logins.withNew(ca, user, "", members).requireNoRefusal(description),
                            () -> {
                                admin.addUser(user, roles);
                                write(host, ca, members, directory, lifetime);
                            },
                            () -> {
                                if (!isForBrowser) {
                                    FileAccess.use(directory, path -> Logins.with(filesIn(path), members))
                                            .requireNoRefusal(description);
                                }
                                host.directory()
                                        .addClient(OldClients.line(
                                                ca.pin(), Instant.now().plus(lifetime), user));
                            },
                            () -> kept.writeTo(directory))
                    .run();
            return 0;
        }

        /** A user is deleted when its key has leaked, and that key identifies any later user of the same name. */
        private void requireUnusedName(Host host) throws IOException {
            List<String> records = CaReplacement.of(host, file::print).reachableClients(file::warn);
            for (ClusterCa ca : List.of(ClusterCa.load(host.directory()), ClusterCa.loadNewest(host.directory()))) {
                if (OldClients.hasCertificate(records, user, ca.pin(), Instant.now())) {
                    throw new IllegalStateException("the user " + user + " was deleted, and its certificate would"
                            + " work again; choose another name, or add --force if that key is safe or revoked");
                }
            }
        }

        /** All members trust the host's present CA at every step of a replacement, but some may lack the next. */
        private ClusterCa signer(Host host, List<MemberRecord> members) throws IOException {
            ClusterCa present = ClusterCa.load(host.directory());
            ClusterCa next = ClusterCa.loadNewest(host.directory());
            if (next.pin().equals(present.pin())) {
                return present;
            }
            Logins logins = Logins.withNew(next, ClusterCa.ROOT, "", members);
            List<String> others = Stream.concat(logins.refusing().stream(), logins.silent().stream())
                    .toList();
            if (others.isEmpty()) {
                return next;
            }
            file.warn("the old CA signs this certificate, because the new one was not accepted by "
                    + String.join(", ", others) + "; start all members, run 'stele replace-ca', and issue it again"
                    + " before you finish");
            return present;
        }

        private CertificateFiles filesIn(Path directory) {
            return new CertificateFiles(directory.resolve(user + ".crt"), directory.resolve(user + ".key"));
        }

        private void write(Host host, ClusterCa ca, List<MemberRecord> members, Path directory, Duration lifetime)
                throws IOException {
            String endpoints = members.stream()
                    .flatMap(member -> member.clientUrls().stream())
                    .filter(url -> url.startsWith("https://"))
                    .collect(Collectors.joining(","));

            SystemUser caller = SystemUser.behindSudo();
            (caller == null ? Owner.CALLER : caller.owner()).createDirectories(directory, Owner.PRIVATE_DIRECTORY);
            Owner owner = Owner.of(directory);
            if (isForBrowser) {
                issueForBrowser(host, ca, directory, owner, lifetime);
                return;
            }
            owner.write(
                    directory.resolve("ca.crt"),
                    Files.readString(host.directory().caCertificate()),
                    Owner.PUBLIC);
            CertificateFiles files = filesIn(directory);
            X509Certificate issued = ca.issueClient(files, owner, user, lifetime);
            Contexts.write(directory.resolve("context"), owner, endpoints, Path.of("ca.crt"), filesIn(Path.of("")));
            file.print("Wrote " + files.certFile() + ", valid until "
                    + issued.getNotAfter().toInstant() + ", with its key, ca.crt and context.");
        }

        /** A browser would trust the CA for every site, and each voter has its key. So it trusts one certificate. */
        private void issueForBrowser(Host host, ClusterCa ca, Path directory, Owner owner, Duration lifetime)
                throws IOException {
            byte[] random = new byte[PASSWORD_BYTES];
            new SecureRandom().nextBytes(random);
            String password = HexFormat.of().formatHex(random);
            Path bundle = directory.resolve(user + ".p12");
            X509Certificate issued = ca.issueBrowser(bundle, owner, user, lifetime, password.toCharArray());
            file.print("Wrote a browser certificate, valid until "
                    + issued.getNotAfter().toInstant() + ".");
            file.print("1. Import " + bundle + " as your certificate, with the password " + password);
            file.print("2. Open " + host.clientUrl() + "/ui");
            Path served = host.config().clientTls().certFile();
            if (served != null) {
                file.print("3. When the browser warns, go on only if the certificate's SHA-256 fingerprint is");
                file.print("   "
                        + Certificates.fingerprint(
                                FileAccess.read(served, Pem::certificates).get(0)));
            }
        }
    }
}
