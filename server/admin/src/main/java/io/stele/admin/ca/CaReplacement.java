package io.stele.admin.ca;

import io.stele.admin.files.Scratch;
import io.stele.admin.host.ClusterCa;
import io.stele.admin.host.Fields;
import io.stele.admin.host.Host;
import io.stele.admin.host.HostChange;
import io.stele.admin.host.HostDirectory;
import io.stele.admin.host.HostLifecycle;
import io.stele.admin.host.JoinConnection;
import io.stele.admin.host.JoinRefusedException;
import io.stele.admin.host.LocalAdmin;
import io.stele.admin.host.MemberLists;
import io.stele.machine.record.MemberRecord;
import io.stele.settings.InitialMember;
import io.stele.transport.tls.TlsException;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Replaces the CA on all members' hosts, from any one of them, in two {@link HostChange}s. All hosts take a {@link
 * CaStep} before any takes the next, so each always trusts the others. The old CA's key stays until every member was
 * seen to serve under the new CA.
 *
 * <p>A root that comes with an intermediate stays trusted, with a warning. Strict clients need it, and the operator may
 * have other clients below it.
 */
public final class CaReplacement {
    /** The running members. */
    interface Cluster {
        /** Asks another member's host to take a step. */
        Fields send(InitialMember member, Fields request) throws IOException;

        /** Shows all members a new certificate for root, together with {@code chain}. */
        Logins logIn(ClusterCa ca, String chain) throws IOException;

        /** Throws unless every member accepts this host's certificate, presents a valid one, and has a quorum. */
        void requireService() throws IOException;
    }

    private record Running(Host host, List<MemberRecord> members) implements Cluster {
        @Override
        public Fields send(InitialMember member, Fields request) throws IOException {
            try (JoinConnection connection =
                    JoinConnection.openAsMember(Host.joinUrl(member.peerUrls().get(0)), host.directory())) {
                return connection.call(connection.isWithKeyless() ? request.with(CaStep.KEY, "") : request);
            }
        }

        @Override
        public Logins logIn(ClusterCa ca, String chain) throws IOException {
            return Logins.withNew(ca, ClusterCa.ROOT, chain, members);
        }

        @Override
        public void requireService() throws IOException {
            if (!new LocalAdmin(host).list().equals(members)) {
                throw new IOException("the members have changed meanwhile; run the command again");
            }
            List<InitialMember> all = MemberLists.of(host.self(), members);
            List<InitialMember> serving = HostLifecycle.serving(host, all);
            List<String> silent = all.stream()
                    .skip(1)
                    .filter(member -> !serving.contains(member))
                    .map(InitialMember::name)
                    .toList();
            if (!silent.isEmpty()) {
                throw new IOException("under the new CA, these members do not answer: " + String.join(", ", silent));
            }
        }
    }

    private final Host host;
    private final HostDirectory directory;
    private final List<InitialMember> others;
    private final Cluster cluster;
    private final Consumer<String> changes;
    private final Map<String, Fields> replies = new TreeMap<>();
    private final Set<InitialMember> keyless = new LinkedHashSet<>();
    private boolean wasUnderWay;

    CaReplacement(Host host, List<InitialMember> others, Cluster cluster, Consumer<String> changes) {
        this.host = host;
        this.others = others;
        this.cluster = cluster;
        this.changes = changes;
        directory = host.directory();
    }

    /** For the members that a quorum lists. */
    public static CaReplacement of(Host host, Consumer<String> changes) throws IOException {
        List<MemberRecord> listed;
        try {
            listed = new LocalAdmin(host).list();
        } catch (IOException e) {
            throw new IOException(e.getMessage() + "; without one, use 'stele replace-ca --offline'", e);
        }
        List<InitialMember> members = MemberLists.of(host.self(), listed);
        return new CaReplacement(host, members.subList(1, members.size()), new Running(host, listed), changes);
    }

    public List<InitialMember> others() {
        return others;
    }

    public boolean isUnderWay() {
        return Files.exists(directory.nextCaKey());
    }

    /** Without {@code given}, it continues with the next CA, or creates one. */
    public void begin(ClusterCa.Authority given) throws IOException {
        ClusterCa.Authority old = ClusterCa.load(directory).withBundle();
        ClusterCa.Authority newest = ClusterCa.loadNewest(directory).authority();
        boolean continues = isUnderWay() && !newest.equals(old);
        ClusterCa.Authority next =
                given != null ? given : continues ? newest : ClusterCa.Authority.create(Instant.now());
        new HostChange(() -> tryOut(next), () -> trust(next), this::verifyTrust, () -> {
                    if (!wasUnderWay) { // otherwise clients may have moved already
                        undo(CaStep.RETIRE, old);
                    }
                })
                .run();
        requireNoProblem();
    }

    /** The lines that the hosts have recorded of the clients' certificates. It changes nothing. */
    public List<String> clients() throws IOException {
        tryOut(ClusterCa.loadNewest(directory).authority());
        return replies.values().stream()
                .flatMap(reply -> reply.text(CaStep.CLIENTS).lines())
                .toList();
    }

    /** Like {@link #clients}, but a host that does not answer only causes a warning. */
    public List<String> reachableClients(Consumer<String> warnings) throws IOException {
        List<String> lines = new ArrayList<>(directory.read("clients").lines().toList());
        Fields request = CaStep.TRY.request(ClusterCa.load(directory).authority());
        for (InitialMember member : others) {
            try {
                lines.addAll(cluster.send(member, request)
                        .text(CaStep.CLIENTS)
                        .lines()
                        .toList());
            } catch (IOException e) {
                warnings.accept("cannot ask " + member.name() + " which certificates it has issued: " + e.getMessage());
            }
        }
        return lines;
    }

    /** Returns a warning for each reason why the members may still accept certificates of other CAs. */
    public List<String> finish() throws IOException {
        ClusterCa.Authority old = ClusterCa.load(directory).withBundle();
        ClusterCa.Authority next = ClusterCa.loadNewest(directory).authority();
        new HostChange(() -> begin(next), () -> switchAll(next), cluster::requireService, () -> {
                    if (!old.key().equals(next.key())) { // otherwise some hosts may have retired the old CA
                        undo(CaStep.SWITCH_BACK, next);
                    }
                })
                .run();
        ClusterCa previous = Files.exists(directory.previousCaKey()) ? ClusterCa.loadPrevious(directory) : null;
        onOtherHosts(others, CaStep.RETIRE, next);
        onThisHost(CaStep.RETIRE, next); // last, so that it can resume an interrupted replacement

        List<String> warnings = new ArrayList<>();
        replies.forEach((name, reply) -> {
            if (!reply.text(CaStep.ALSO_TRUSTED).isEmpty()) {
                warnings.add(name + " also trusts " + reply.text(CaStep.ALSO_TRUSTED) + ", from a file of your own");
            }
        });
        if (previous == null) {
            return warnings;
        }
        Logins logins = cluster.logIn(previous, old.certificates());
        if (!logins.silent().isEmpty()) {
            warnings.add("the old CA's certificates could not be tried on " + String.join(", ", logins.silent())
                    + ", whose client port does not answer this host");
        }
        if (!logins.accepting().isEmpty()) {
            warnings.add(
                    "the old CA's certificates still act as their users on " + String.join(", ", logins.accepting())
                            + ", because a trusted CA has signed the old one or has its key");
        }
        return warnings;
    }

    private void tryOut(ClusterCa.Authority next) throws IOException {
        onThisHost(CaStep.TRY, next);
        for (InitialMember member : others) {
            try {
                Fields reply = cluster.send(member, CaStep.TRY.request(next));
                if (reply.flag(CaStep.KEYLESS)) {
                    keyless.add(member);
                    reply = tryFor(member, next);
                }
                replies.put(member.name(), reply);
            } catch (IOException e) {
                throw notTaken(member, e);
            }
        }
        replies.forEach((name, reply) -> {
            wasUnderWay |= reply.flag(CaStep.WAS_UNDER_WAY);
            if (!reply.text(CaStep.PROBLEM).isEmpty()) {
                throw new TlsException("member " + name + " cannot use the new CA, so nothing was changed: "
                        + reply.text(CaStep.PROBLEM));
            }
        });
    }

    /** A keyless host makes no trial, so this host tries the CA with that member's names. */
    private Fields tryFor(InitialMember member, ClusterCa.Authority next) throws IOException {
        try (Scratch scratch = Scratch.create();
                JoinConnection connection = JoinConnection.openAsMember(
                        Host.joinUrl(member.peerUrls().get(0)), directory)) {
            HostDirectory copy = new HostDirectory(scratch.path());
            ClusterCa.write(copy, next);
            return new Fields().with(CaStep.PROBLEM, ClusterCa.load(copy).problemWith(connection.namesOfMember()));
        }
    }

    /** This host is the first, so that a repeated command continues with the same CA. */
    private void trust(ClusterCa.Authority next) throws IOException {
        onThisHost(CaStep.TRUST, next);
        onOtherHosts(others, CaStep.TRUST, next);
    }

    /** A bundle of the operator's gets the next CA from the host's, so that must stay. */
    private void verifyTrust() throws IOException {
        if (replies.values().stream()
                .allMatch(reply -> reply.text(CaStep.PROBLEM).isEmpty())) {
            cluster.logIn(ClusterCa.loadNewest(directory), "").requireNoRefusal("a certificate of the new CA");
        }
    }

    private void requireNoProblem() throws IOException {
        for (Fields reply : replies.values()) {
            if (!reply.text(CaStep.PROBLEM).isEmpty()) {
                throw new JoinRefusedException(reply.text(CaStep.PROBLEM));
            }
        }
    }

    /** The keyless hosts are the last, because any other host may sign their certificates. */
    private void switchAll(ClusterCa.Authority next) throws IOException {
        onOtherHosts(keyHolders(), CaStep.SWITCH, next);
        onThisHost(CaStep.SWITCH, next);
        onOtherHosts(keyless, CaStep.SWITCH, next);
    }

    private List<InitialMember> keyHolders() {
        return others.stream().filter(member -> !keyless.contains(member)).toList();
    }

    private void onThisHost(CaStep step, ClusterCa.Authority next) throws IOException {
        replies.put(host.config().name(), CaStep.take(host, step.request(next), changes));
    }

    private void onOtherHosts(Collection<InitialMember> members, CaStep step, ClusterCa.Authority next)
            throws IOException {
        for (InitialMember member : members) {
            try {
                replies.put(member.name(), cluster.send(member, step.request(next)));
            } catch (IOException e) {
                throw notTaken(member, e);
            }
        }
    }

    /** This host is the first, because the others may refuse its new certificate. One that fails trusts both CAs. */
    private void undo(CaStep step, ClusterCa.Authority authority) throws IOException {
        onThisHost(step, authority);
        List<String> failures = new ArrayList<>();
        for (InitialMember member :
                Stream.concat(keyHolders().stream(), keyless.stream()).toList()) {
            try {
                cluster.send(member, step.request(authority));
            } catch (IOException e) {
                failures.add(member.name() + " may still have both CAs (" + e.getMessage() + ")");
            }
        }
        if (!failures.isEmpty()) {
            throw new IOException(String.join("; ", failures));
        }
        changes.accept("went back to the old CA on all members");
    }

    private static IOException notTaken(InitialMember member, IOException cause) {
        return new IOException(
                "member " + member.name() + " at "
                        + Host.joinUrl(member.peerUrls().get(0))
                        + " has not taken the new CA (" + cause.getMessage()
                        + "); start, upgrade or remove it, and run the command again",
                cause);
    }
}
