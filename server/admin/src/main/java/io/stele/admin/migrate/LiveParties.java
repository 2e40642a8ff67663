package io.stele.admin.migrate;

import io.stele.protocol.codec.FollowAction;
import io.stele.settings.ListenUrl;
import io.stele.transport.source.KeySourceException;
import io.stele.transport.source.SourceMember.Member;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** The real {@link Parties}. */
final class LiveParties implements Parties {
    /** How long a call is repeated: a few elections. */
    private static final long PATIENCE_NS = TimeUnit.SECONDS.toNanos(10);

    private final Clusters clusters;
    private final Consent consent;
    private final boolean hasStopCommand;
    private final Consumer<String> out;
    private final EtcdPorts network;

    /** Once the roster is known, it uses every member and not only {@code --endpoints}. */
    private Mirror mirror;

    private Roster roster;

    LiveParties(Clusters clusters, Consent consent, boolean hasStopCommand, Consumer<String> out) {
        this.clusters = clusters;
        this.consent = consent;
        this.hasStopCommand = hasStopCommand;
        this.out = out;
        network = new EtcdPorts(clusters);
        mirror = new Mirror(clusters, consent.backlog(), out);
    }

    @Override
    public boolean isDone() throws IOException {
        return mirror.once(mirror::isDone);
    }

    @Override
    public boolean isReadOnly() throws IOException {
        try {
            return mirror.once(() -> mirror.etcd.get().isReadOnly());
        } catch (IOException e) {
            throw new IOException(e.getMessage() + IF_STOPPED, e);
        }
    }

    @Override
    public void check(boolean isStopping) throws IOException, InterruptedException {
        useRoster(members(), isStopping);
        RosterChecks.checkPorts(
                roster,
                network.probe(roster.ports()),
                retry(() -> mirror.stele.get().peerUrls()),
                hasStopCommand || isStopping);
        if (!consent.uncheckedAuth() && retry(() -> mirror.etcd.get().auth()).isEnabled()) {
            RosterChecks.checkVersions(roster);
        }
        retry(mirror::checkSource);
        catchUp();
        mirror.close(); // etcd would keep the watch's events meanwhile
        RequestSizes sizes = new RequestSizes();
        out.accept(retry(() -> {
            SteleMember stele = mirror.stele.get();
            return Comparison.run(mirror.etcd.get(), stele, stele.state().revision(), sizes.newPass());
        }));
        if (!consent.lowerLimits()) {
            checkLimits(sizes);
        }
        catchUp();
    }

    private List<Member> members() throws IOException, InterruptedException {
        return retry(() -> mirror.etcd.get().members());
    }

    private void useRoster(List<Member> members, boolean isStopping) throws IOException {
        roster = Roster.find(network, clusters.etcd().endpoints(), members, isStopping);
        mirror.close();
        mirror = new Mirror(clusters.withEtcdEndpoints(roster.endpoints()), consent.backlog(), out);
    }

    /** Each round copies what etcd has written during the one before, so it goes on while they get shorter. */
    private void catchUp() throws IOException, InterruptedException {
        long previousNs = Long.MAX_VALUE;
        while (true) {
            long beganNs = System.nanoTime();
            boolean hasCaughtUp = retry(this::round);
            long tookNs = System.nanoTime() - beganNs;
            if (hasCaughtUp && tookNs >= previousNs) {
                return;
            }
            previousNs = hasCaughtUp ? tookNs : Long.MAX_VALUE;
        }
    }

    private boolean round() throws IOException {
        if (!mirror.stele.get().state().follows()) {
            throw new KeySourceException("Stele has taken over already, so stop etcd");
        }
        boolean hasCaughtUp = mirror.round();
        if (!hasCaughtUp) {
            out.accept("catching up: Stele is at revision "
                    + mirror.stele.get().state().revision());
        }
        return hasCaughtUp;
    }

    /** Reads the history from Stele's copy, which costs etcd nothing. A member that is down is passed over. */
    private void checkLimits(RequestSizes sizes) throws IOException, InterruptedException {
        SteleMember.Limits limits = retry(() -> mirror.stele.get().limits());
        retry(() -> {
            try (AnyMember<SteleMember> stele = clusters.steleMember()) { // its watch ends only with it
                stele.get().readHistory(sizes.newPass());
                return null;
            }
        });
        sizes.check(mirror.stele.endpoint(), limits);
        for (String endpoint : clusters.stele().endpoints()) {
            try (SteleMember member = new SteleMember(endpoint, clusters.stele())) {
                sizes.check(endpoint, member.limits());
            } catch (IOException e) {
                out.accept(e.getMessage() + "; its limits are not checked");
            }
        }
    }

    @Override
    public void makeReadOnly(boolean isRaised) throws IOException, InterruptedException {
        retry(() -> {
            mirror.etcd.get().makeReadOnly(isRaised);
            return null;
        });
    }

    @Override
    public ReadOnlyGuard copyRest(boolean isStopping) throws IOException, InterruptedException {
        List<Member> members = members();
        if (!roster.covers(members)) {
            useRoster(members, isStopping);
        }
        SteleMember.State state = retry(() -> {
            long accessNumber = mirror.stele.get().state().accessNumber();
            if (!isStopping && Mirror.accessNumber(mirror.etcd.get()) != accessNumber) {
                // Their snapshot would make the pause grow with the data.
                throw new KeySourceException("etcd's users or roles have just changed; take over again");
            }
            boolean hasCaughtUp = false;
            while (!hasCaughtUp) {
                hasCaughtUp = round();
            }
            if (!mirror.stele.get().leaseIds().containsAll(mirror.etcd.get().leaseIds())) {
                throw new IOException("Stele lacks some of etcd's leases");
            }
            return mirror.stele.get().state();
        });
        return new ReadOnlyGuard(roster, network, EtcdPorts.THREAD_PER_CALL, state.revision(), state.accessNumber());
    }

    @Override
    public void requireStopped() {
        List<ListenUrl> open = network.openEndpoints();
        if (!open.isEmpty()) {
            throw new KeySourceException("etcd still runs at " + open + "; stop it, or omit --stopped-at");
        }
    }

    @Override
    public boolean serve(long revision) throws IOException {
        return mirror.once(() -> {
            SteleMember stele = mirror.stele.get();
            SteleMember.State state = stele.call(FollowAction.REPORT, 0);
            return !state.follows()
                    || (state.revision() == revision
                            && !stele.call(FollowAction.SERVE, revision).follows());
        });
    }

    private <T> T retry(Mirror.Step<T> step) throws IOException, InterruptedException {
        return mirror.retry(PATIENCE_NS, step);
    }

    @Override
    public void close() {
        mirror.close();
    }
}
