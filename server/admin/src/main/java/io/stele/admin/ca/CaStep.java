package io.stele.admin.ca;

import io.stele.admin.files.KeptFiles;
import io.stele.admin.files.Owner;
import io.stele.admin.host.ClusterCa;
import io.stele.admin.host.Fields;
import io.stele.admin.host.Host;
import io.stele.admin.host.HostChange;
import io.stele.admin.host.HostDirectory;
import io.stele.admin.host.JoinRefusedException;
import io.stele.admin.host.KeylessClient;
import io.stele.admin.host.TokenStore;
import io.stele.admin.setup.Convergence;
import io.stele.admin.setup.TrialHandshakes;
import io.stele.transport.tls.Certificates;
import io.stele.transport.tls.Pem;
import io.stele.transport.tls.TlsException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** One host's part of a {@link CaReplacement}. Every step can be repeated. The names are sent between members. */
public enum CaStep {
    /** Change nothing, and report whether the member would work under the next CA alone. */
    TRY,
    /** Trust the next CA too. */
    TRUST,
    /** Sign the host's own certificates with it. */
    SWITCH,
    /** Sign them with the previous CA again. */
    SWITCH_BACK,
    /** Trust no other CA, and erase the keys of the others. */
    RETIRE;

    /** In a reply: why the replacement cannot go on. */
    static final String PROBLEM = "problem";

    /** In a reply: whether the host was in a replacement before the step. */
    static final String WAS_UNDER_WAY = "was-under-way";

    /** In a reply: the further CAs in the bundles that are the operator's own. */
    static final String ALSO_TRUSTED = "also-trusted";

    /** In the reply to {@link #TRY}: the host's record of its clients' certificates. */
    static final String CLIENTS = "clients";

    /** In the reply to {@link #TRY}: whether the host lacks the CA's key, and gets no key. */
    static final String KEYLESS = "keyless";

    static final String KEY = "ca-key";

    Fields request(ClusterCa.Authority next) {
        return new Fields()
                .with("request", "ca")
                .with("step", this)
                .with("ca", next.certificates())
                .with(KEY, next.key());
    }

    public static Fields take(Host host, Fields request, Consumer<String> changes) throws IOException {
        CaStep step = Stream.of(values())
                .filter(each -> each.name().equals(request.text("step")))
                .findAny()
                .orElseThrow(() -> new JoinRefusedException("this release does not know the step"));
        ClusterCa.Authority next = new ClusterCa.Authority(request.text("ca"), request.text(KEY));
        HostDirectory directory = host.directory();
        Fields reply = new Fields().with(WAS_UNDER_WAY, Files.exists(directory.nextCaKey()));
        if (host.isKeyless() && !next.key().isEmpty()) {
            throw new JoinRefusedException("this host takes no CA's key; upgrade the host that replaces the CA");
        }
        if (step == TRY && host.isKeyless()) {
            return reply.with(KEYLESS, true);
        }
        if (step == TRY) {
            return reply.with(PROBLEM, problem(host, next)).with(CLIENTS, directory.read("clients"));
        }
        ClusterCa.exclusively(directory, () -> {
            KeptFiles kept = directory.keepCredentials();
            new HostChange(
                            () -> step.check(host, next),
                            () -> {
                                if (host.isKeyless()) {
                                    step.writeWithoutKey(host, next, changes);
                                } else {
                                    step.write(host, next, changes);
                                }
                            },
                            () -> TrialHandshakes.check(host),
                            () -> kept.writeTo(directory.path()))
                    .runAsPart();
        });
        return reply.with(PROBLEM, ownBundleProblem(host, next, false)).with(ALSO_TRUSTED, alsoTrusted(host));
    }

    /** Empty if there is none. */
    private static String problem(Host host, ClusterCa.Authority next) throws IOException {
        try {
            TrialHandshakes.Edit replace = copy -> {
                ClusterCa present = ClusterCa.load(copy.directory());
                ClusterCa.write(copy.directory(), next);
                ClusterCa.load(copy.directory()).requireDistinctFrom(present);
            };
            TrialHandshakes.tryOut(host, replace, false, next.certificates());
            return "";
        } catch (TlsException e) {
            return e.getMessage();
        }
    }

    private void check(Host host, ClusterCa.Authority next) throws IOException {
        HostDirectory directory = host.directory();
        if (this == TRUST) {
            return;
        }
        if (!host.isKeyless()
                && !(this == RETIRE ? ClusterCa.load(directory) : ClusterCa.loadNewest(directory))
                        .authority()
                        .key()
                        .equals(next.key())) {
            throw new JoinRefusedException("another host is replacing the CA with another one");
        }
        String problem = this == SWITCH_BACK ? "" : ownBundleProblem(host, next, this == RETIRE);
        if (!problem.isEmpty()) {
            throw new JoinRefusedException(problem);
        }
    }

    private void write(Host host, ClusterCa.Authority next, Consumer<String> changes) throws IOException {
        HostDirectory directory = host.directory();
        Owner owner = directory.owner();
        if (this == TRUST) {
            trust(directory, next, changes);
        } else if (this == RETIRE) {
            if (owner.update(directory.caCertificate(), next.certificates(), Owner.PUBLIC)) {
                changes.accept("removed the other CA from " + directory.caCertificate());
            }
            Owner.delete(directory.previousCaKey());
            Owner.delete(directory.nextCaKey());
        } else if (this == SWITCH || Files.exists(directory.previousCaKey())) {
            String key = this == SWITCH
                    ? next.key()
                    : ClusterCa.loadPrevious(directory).authority().key();
            new TokenStore(directory).revokeAll();
            owner.update(directory.caKey(), key, Owner.PRIVATE);
        }
        new Convergence(host, changes, changes).certificates(false);
    }

    /** The host gets its certificate from another, so it switches after all that have the key. */
    private void writeWithoutKey(Host host, ClusterCa.Authority next, Consumer<String> changes) throws IOException {
        HostDirectory directory = host.directory();
        if (this == SWITCH || this == SWITCH_BACK) {
            new KeylessClient(host).renew(ClusterCa.namesIn(directory.member().certFile()));
            changes.accept("renewed the certificate " + directory.member().certFile());
            return;
        }
        String present = ClusterCa.pem(Pem.certificates(directory.caCertificate()));
        String wanted = this == RETIRE
                ? next.certificates()
                : present.endsWith(next.certificates()) ? present : present + next.certificates();
        if (directory.owner().update(directory.caCertificate(), wanted, Owner.PUBLIC)) {
            changes.accept((this == RETIRE ? "removed the other CA from " : "added the new CA to ")
                    + directory.caCertificate());
        }
    }

    private static void trust(HostDirectory directory, ClusterCa.Authority next, Consumer<String> changes)
            throws IOException {
        Owner owner = directory.owner();
        ClusterCa.Authority present = ClusterCa.load(directory).withBundle();
        boolean isAdded = !present.certificates().endsWith(next.certificates());
        // Some hosts may have retired an earlier CA, so only the present one is safe to go back to.
        if (!present.key().equals(next.key()) || (isAdded && !Files.exists(directory.previousCaKey()))) {
            owner.update(directory.previousCaKey(), present.key(), Owner.PRIVATE);
        }
        if (isAdded) {
            new TokenStore(directory).revokeAll();
            owner.write(directory.caCertificate(), present.certificates() + next.certificates(), Owner.PUBLIC);
        }
        owner.update(directory.nextCaKey(), next.key(), Owner.PRIVATE);
        if (isAdded) {
            changes.accept("added the new CA to " + directory.caCertificate());
        }
    }

    /** The settings may name a bundle of the operator's. It must get the next CA, and at the end lose the old one. */
    static String ownBundleProblem(Host host, ClusterCa.Authority next, boolean retires) throws IOException {
        Path derived = host.directory().caCertificate();
        for (Path own : ownBundles(host)) {
            for (X509Certificate ca : Pem.certificates(derived)) {
                boolean isNext = next.certificates().contains(ClusterCa.pem(List.of(ca)));
                if (isNext != Pem.certificates(own).contains(ca) && (isNext || retires)) {
                    return host.config().name() + " trusts a file of your own: "
                            + (isNext
                                    ? "add the new CA from " + derived + " to "
                                    : "remove the old CA, " + Certificates.commonName(ca) + ", from ")
                            + own + ", and run the command again";
                }
            }
        }
        return "";
    }

    private static String alsoTrusted(Host host) throws IOException {
        List<X509Certificate> old = Pem.certificates(host.directory().caCertificate());
        return ownBundles(host).stream()
                .flatMap(file -> Pem.certificates(file).stream())
                .filter(ca -> !old.contains(ca))
                .map(Certificates::describe)
                .distinct()
                .collect(Collectors.joining(", "));
    }

    private static List<Path> ownBundles(Host host) throws IOException {
        List<Path> files = new ArrayList<>();
        for (String flag : List.of("trusted-ca-file", "peer-trusted-ca-file")) {
            Path file = Path.of(host.flag(flag));
            if (!host.flag(flag).isEmpty()
                    && !Files.isSameFile(file, host.directory().caCertificate())) {
                files.add(file);
            }
        }
        return files;
    }
}
