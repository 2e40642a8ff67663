package io.stele.server.follow;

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
    private Follower follower;

    private Roster roster;

    LiveParties(Clusters clusters, Consent consent, boolean hasStopCommand, Consumer<String> out) {
        this.clusters = clusters;
        this.consent = consent;
        this.hasStopCommand = hasStopCommand;
        this.out = out;
        network = new EtcdPorts(clusters);
        follower = new Follower(clusters, consent.backlog(), out);
    }

    @Override
    public boolean isDone() throws IOException {
        return follower.once(follower::isDone);
    }

    @Override
    public boolean isFenced() throws IOException {
        try {
            return follower.once(() -> follower.etcd.get().isFenced());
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
                retry(() -> follower.stele.get().peerUrls()),
                hasStopCommand || isStopping);
        if (!consent.uncheckedAuth() && retry(() -> follower.etcd.get().auth()).isEnabled()) {
            RosterChecks.checkVersions(roster);
        }
        retry(follower::checkSource);
        catchUp();
        follower.close(); // etcd would keep the watch's events meanwhile
        RequestSizes sizes = new RequestSizes();
        out.accept(retry(() -> {
            SteleMember stele = follower.stele.get();
            return Comparison.run(follower.etcd.get(), stele, stele.state().revision(), sizes.newPass());
        }));
        if (!consent.lowerLimits()) {
            checkLimits(sizes);
        }
        catchUp();
    }

    private List<Member> members() throws IOException, InterruptedException {
        return retry(() -> follower.etcd.get().members());
    }

    private void useRoster(List<Member> members, boolean isStopping) throws IOException {
        roster = Roster.find(network, clusters.etcd().endpoints(), members, isStopping);
        follower.close();
        follower = new Follower(clusters.withEtcdEndpoints(roster.endpoints()), consent.backlog(), out);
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
        if (!follower.stele.get().state().follows()) {
            throw new KeySourceException("Stele has taken over already, so stop etcd");
        }
        boolean hasCaughtUp = follower.round();
        if (!hasCaughtUp) {
            out.accept("catching up: Stele is at revision "
                    + follower.stele.get().state().revision());
        }
        return hasCaughtUp;
    }

    /** Reads the history from Stele's copy, which costs etcd nothing. A member that is down is passed over. */
    private void checkLimits(RequestSizes sizes) throws IOException, InterruptedException {
        SteleMember.Limits limits = retry(() -> follower.stele.get().limits());
        retry(() -> {
            try (AnyMember<SteleMember> stele = clusters.steleMember()) { // its watch ends only with it
                stele.get().readHistory(sizes.newPass());
                return null;
            }
        });
        sizes.check(follower.stele.endpoint(), limits);
        for (String endpoint : clusters.stele().endpoints()) {
            try (SteleMember member = new SteleMember(endpoint, clusters.stele())) {
                sizes.check(endpoint, member.limits());
            } catch (IOException e) {
                out.accept(e.getMessage() + "; its limits are not checked");
            }
        }
    }

    @Override
    public void fence(boolean isRaised) throws IOException, InterruptedException {
        retry(() -> {
            follower.etcd.get().fence(isRaised);
            return null;
        });
    }

    @Override
    public FenceGuard copyRest(boolean isStopping) throws IOException, InterruptedException {
        List<Member> members = members();
        if (!roster.covers(members)) {
            useRoster(members, isStopping);
        }
        SteleMember.State state = retry(() -> {
            long accessNumber = follower.stele.get().state().accessNumber();
            if (!isStopping && Follower.accessNumber(follower.etcd.get()) != accessNumber) {
                // Their snapshot would make the pause grow with the data.
                throw new KeySourceException("etcd's users or roles have just changed; take over again");
            }
            boolean hasCaughtUp = false;
            while (!hasCaughtUp) {
                hasCaughtUp = round();
            }
            if (!follower.stele.get().leaseIds().containsAll(follower.etcd.get().leaseIds())) {
                throw new IOException("Stele lacks some of etcd's leases");
            }
            return follower.stele.get().state();
        });
        return new FenceGuard(roster, network, EtcdPorts.THREAD_PER_CALL, state.revision(), state.accessNumber());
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
        return follower.once(() -> {
            SteleMember stele = follower.stele.get();
            SteleMember.State state = stele.call(FollowAction.REPORT, 0);
            return !state.follows()
                    || (state.revision() == revision
                            && !stele.call(FollowAction.SERVE, revision).follows());
        });
    }

    private <T> T retry(Follower.Step<T> step) throws IOException, InterruptedException {
        return follower.retry(PATIENCE_NS, step);
    }

    @Override
    public void close() {
        follower.close();
    }
}
