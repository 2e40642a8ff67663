package io.stele.server.host;

import io.stele.server.config.InitialMember;
import io.stele.transport.tls.Certificates;
import io.stele.transport.tls.Pem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Replaces the CA on all members' hosts, from any one of them. All hosts take a step before any takes the next, so each
 * always trusts the others. Every step can be repeated, and the next CA's key stays until the last.
 */
public final class CaReplacement {
    enum Step {
        /** Trust the next CA too, and sign the clients' certificates with it. */
        TRUST,
        /** Sign the host's own certificates with it. */
        SWITCH,
        /** Trust no other. */
        RETIRE
    }

    /** Asks another member's host to {@link #take} a step. */
    interface Link {
        void send(InitialMember member, Fields request) throws IOException;
    }

    private final Host host;
    private final List<InitialMember> others;
    private final Link link;
    private final Consumer<String> changes;

    CaReplacement(Host host, List<InitialMember> others, Link link, Consumer<String> changes) {
        this.host = host;
        this.others = others;
        this.link = link;
        this.changes = changes;
    }

    /** For the members that a quorum lists. */
    public static CaReplacement of(Host host, Consumer<String> changes) throws IOException {
        List<InitialMember> members = MemberLists.of(host.self(), new LocalAdmin(host).list());
        Link link = (member, request) -> {
            try (JoinConnection connection =
                    JoinConnection.openAsMember(Host.joinUrl(member.peerUrls().get(0)), host.directory())) {
                connection.call(request);
            }
        };
        return new CaReplacement(host, members.subList(1, members.size()), link, changes);
    }

    public List<InitialMember> others() {
        return others;
    }

    public boolean isUnderWay() {
        return Files.exists(host.directory().nextCaKey());
    }

    /** The SHA-256 of the newest CA's public key. */
    public String pin() {
        return ClusterCa.loadNewest(host.directory()).pin();
    }

    /** Without {@code given}, it continues with the next CA, or creates one. */
    public void begin(ClusterCa.Authority given) throws IOException {
        if (given != null || !isUnderWay()) {
            take(host, request(Step.TRUST, given == null ? ClusterCa.Authority.create(Instant.now()) : given), changes);
        }
        onAllHosts(Step.TRUST);
    }

    public void finish() throws IOException {
        for (Step step : Step.values()) {
            onAllHosts(step);
        }
    }

    /** This host takes each step last, so that it can resume an interrupted replacement. */
    private void onAllHosts(Step step) throws IOException {
        Fields request = request(step, ClusterCa.loadNewest(host.directory()).authority());
        for (InitialMember member : others) {
            try {
                link.send(member, request);
            } catch (IOException e) {
                throw new IOException(
                        "member " + member.name() + " at "
                                + Host.joinUrl(member.peerUrls().get(0)) + " has not taken the new CA ("
                                + e.getMessage() + "); start, upgrade or remove it, and run the command again",
                        e);
            }
        }
        take(host, request, changes);
    }

    static Fields request(Step step, ClusterCa.Authority next) {
        return new Fields()
                .with("request", "ca")
                .with("step", step)
                .with("ca", next.certificates())
                .with("ca-key", next.key());
    }

    static void take(Host host, Fields request, Consumer<String> changes) throws IOException {
        HostDirectory directory = host.directory();
        Step step = Stream.of(Step.values())
                .filter(each -> each.name().equals(request.text("step")))
                .findAny()
                .orElseThrow(() -> new JoinRefusedException("this release does not know the step"));
        ClusterCa.Authority next = new ClusterCa.Authority(request.text("ca"), request.text("ca-key"));
        if (step == Step.RETIRE) {
            checkOwnBundles(host, next, true);
        }
        ClusterCa.exclusively(directory, () -> write(directory, step, next, changes));
        checkOwnBundles(host, next, false);
        new Convergence(host, changes, changes).certificates(false);
    }

    /** The settings may name a bundle of the operator's. It must get the next CA, and at the end lose the old one. */
    private static void checkOwnBundles(Host host, ClusterCa.Authority next, boolean retires) throws IOException {
        Path derived = host.directory().caCertificate();
        for (String flag : List.of("trusted-ca-file", "peer-trusted-ca-file")) {
            Path own = Path.of(host.flag(flag));
            if (host.flag(flag).isEmpty() || Files.isSameFile(own, derived)) {
                continue;
            }
            for (X509Certificate ca : Pem.certificates(derived)) {
                boolean isNext = next.certificates().contains(ClusterCa.pem(List.of(ca)));
                if (isNext != Pem.certificates(own).contains(ca) && (isNext || retires)) {
                    throw new JoinRefusedException(flag + " of " + host.config().name() + " is a file of your own: "
                            + (isNext
                                    ? "add the new CA from " + derived + " to "
                                    : "remove the old CA, " + Certificates.commonName(ca) + ", from ")
                            + own + ", and run the command again");
                }
            }
        }
    }

    private static void write(HostDirectory directory, Step step, ClusterCa.Authority next, Consumer<String> changes)
            throws IOException {
        Owner owner = directory.owner();
        if (step == Step.TRUST) {
            String bundle = ClusterCa.pem(Pem.certificates(directory.caCertificate()));
            if (!bundle.contains(next.certificates())) {
                new TokenStore(directory).revokeAll();
                owner.write(directory.caCertificate(), bundle + next.certificates(), Owner.PUBLIC);
                changes.accept("added the new CA to " + directory.caCertificate());
            }
            owner.update(directory.nextCaKey(), next.key(), Owner.PRIVATE);
            return;
        }
        if (!(step == Step.SWITCH ? ClusterCa.loadNewest(directory) : ClusterCa.load(directory))
                .authority()
                .key()
                .equals(next.key())) {
            throw new JoinRefusedException("another host is replacing the CA with another one");
        }
        if (step == Step.SWITCH) {
            new TokenStore(directory).revokeAll();
            owner.update(directory.caKey(), next.key(), Owner.PRIVATE);
        } else {
            if (owner.update(directory.caCertificate(), next.certificates(), Owner.PUBLIC)) {
                changes.accept("removed the old CA from " + directory.caCertificate());
            }
            Owner.delete(directory.nextCaKey());
        }
    }
}
