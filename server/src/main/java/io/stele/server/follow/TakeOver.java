package io.stele.server.follow;

import io.stele.protocol.codec.FollowAction;
import io.stele.settings.ListenUrl;
import io.stele.transport.source.KeySourceException;
import io.stele.transport.source.SourceMember;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Moves the clients from etcd to the cluster that follows it.
 *
 * <pre>
 *   catch up, compare, catch up    etcd serves; this is the part that grows with the data
 *   fence etcd, catch up, check    writes pause; a failure lifts the fence
 *   wait until etcd has stopped    likewise; a fenced etcd still answers reads and keep-alives
 *   serve                          the fence is never lifted again
 * </pre>
 */
public final class TakeOver {
    /** How long a step is repeated: a few elections. */
    private static final long PATIENCE_NS = TimeUnit.SECONDS.toNanos(10);

    private static final long POLL_MS = 20;
    private static final long REMINDER_NS = TimeUnit.SECONDS.toNanos(5);

    private enum Phase {
        PREPARING,
        FENCED,
        SERVING,
        ABORTED
    }

    private final Clusters clusters;
    private final Consumer<String> out;
    private final Follower follower;
    private volatile Phase phase = Phase.PREPARING;
    private volatile String violation;

    /** {@code out} gets lines for the operator. */
    public TakeOver(Clusters clusters, Consumer<String> out) {
        this.clusters = clusters;
        this.out = out;
        follower = new Follower(clusters, out);
    }

    /** {@code stopCommand} stops all of etcd's members; with null, the operator does. */
    public void run(String stopCommand) throws IOException, InterruptedException {
        try (follower) {
            if (follower.isDone()) {
                return;
            }
            long revision;
            try {
                revision = stopEtcd(stopCommand);
                enter(Phase.SERVING);
            } finally {
                abort();
            }
            serve(revision);
        }
    }

    /** Finishes a take-over that ended after etcd had stopped, with the revision that it had printed. */
    public void finish(long revision) throws IOException, InterruptedException {
        try (follower) {
            if (follower.isDone()) {
                return;
            }
            List<ListenUrl> running = new EtcdPorts(clusters.etcd().endpoints(), List.of()).running(true);
            if (!running.isEmpty()) {
                throw new KeySourceException("etcd still runs at " + running + "; stop it, or omit --stopped-at");
            }
            long reached = follower.stele.get().state().revision();
            if (reached != revision) {
                throw new KeySourceException("Stele is not at revision " + revision
                        + "; start etcd's members again, and take over without --stopped-at");
            }
            serve(revision);
        }
    }

    /** Returns the revision at which both clusters are. */
    private long stopEtcd(String stopCommand) throws IOException, InterruptedException {
        try {
            if (follower.etcd.get().isFenced()) {
                enter(Phase.FENCED);
                out.accept("etcd is still fenced by an earlier take-over");
            }
        } catch (IOException e) {
            throw new IOException(e.getMessage() + "; if an earlier take-over has stopped etcd, see --stopped-at", e);
        }
        follower.retry(PATIENCE_NS, follower::checkSource);
        catchUp();
        follower.close(); // etcd would keep the watch's events meanwhile
        out.accept(follower.retry(PATIENCE_NS, () -> Comparison.run(clusters)));
        catchUp();
        SteleMember.State fenced = follower.retry(PATIENCE_NS, this::fence);
        EtcdPorts ports = new EtcdPorts(
                clusters.etcd().endpoints(),
                follower.retry(PATIENCE_NS, () -> follower.etcd.get().memberUrls()));
        out.accept("etcd is fenced at revision " + fenced.revision()
                + ", and Stele has the same revision, leases, users" + " and roles");
        Thread guard = new Thread(() -> guard(fenced), "stele-take-over");
        guard.setDaemon(true);
        guard.start();
        if (stopCommand != null) {
            int exitCode = new ProcessBuilder("sh", "-c", stopCommand)
                    .inheritIO()
                    .start()
                    .waitFor();
            if (exitCode != 0) {
                throw new KeySourceException("--stop-command has failed with exit code " + exitCode);
            }
        }
        awaitStop(ports, stopCommand != null);
        return fenced.revision();
    }

    /** Each round copies what etcd has written during the one before, so it goes on while they get shorter. */
    private void catchUp() throws IOException, InterruptedException {
        long previousNs = Long.MAX_VALUE;
        while (true) {
            long beganNs = System.nanoTime();
            boolean hasCaughtUp = follower.retry(PATIENCE_NS, follower::round);
            long tookNs = System.nanoTime() - beganNs;
            if (hasCaughtUp && tookNs >= previousNs) {
                return;
            }
            previousNs = hasCaughtUp ? tookNs : Long.MAX_VALUE;
            if (!hasCaughtUp) {
                out.accept("catching up: Stele is at revision "
                        + follower.stele.get().state().revision());
            }
        }
    }

    /** Fences etcd, and copies and checks the rest. */
    private SteleMember.State fence() throws IOException {
        SourceMember etcd = follower.etcd.get();
        long accessNumber = follower.stele.get().state().accessNumber();
        synchronized (this) { // an abort waits, so that it lifts the fence after this has raised it
            enter(Phase.FENCED);
            etcd.fence(true);
        }
        if (Follower.accessNumber(etcd) != accessNumber) { // their snapshot would make the pause grow with the data
            throw new KeySourceException("etcd's users or roles have just changed; take over again");
        }
        while (!follower.round()) {
            out.accept("catching up: Stele is at revision "
                    + follower.stele.get().state().revision());
        }
        SteleMember.State state = follower.stele.get().state();
        if (!follower.stele.get().leaseIds().containsAll(follower.etcd.get().leaseIds())) {
            throw new IOException("Stele lacks some of etcd's leases");
        }
        String difference = difference(follower.etcd.get(), state);
        if (difference != null) {
            throw new KeySourceException(difference);
        }
        return state;
    }

    /** Null if etcd is fenced in this state. */
    private static String difference(SourceMember etcd, SteleMember.State state) throws IOException {
        if (!etcd.isFenced() || etcd.revision() != state.revision()) {
            return "etcd's fence was lifted during the take-over";
        }
        return Follower.accessNumber(etcd) == state.accessNumber()
                ? null
                : "etcd's users or roles were changed during the take-over";
    }

    /** The fence does not stop changes of users and roles, nor its own removal. */
    private void guard(SteleMember.State fenced) {
        try (AnyMember<SourceMember> etcd = clusters.etcdMember()) {
            while (phase == Phase.FENCED && violation == null) {
                try {
                    violation = difference(etcd.get(), fenced);
                } catch (IOException stopping) {
                    etcd.disconnect(); // without a quorum, nothing changes any more
                }
                Thread.sleep(POLL_MS);
            }
        } catch (RuntimeException | InterruptedException e) {
            violation = String.valueOf(e.getMessage());
        }
    }

    private void awaitStop(EtcdPorts ports, boolean trustsSilence) throws InterruptedException {
        long remindNs = System.nanoTime() + (trustsSilence ? REMINDER_NS : 0);
        while (true) {
            List<ListenUrl> running = ports.running(trustsSilence);
            if (violation != null) {
                throw new KeySourceException(violation);
            }
            if (running.isEmpty()) {
                return;
            }
            if (System.nanoTime() - remindNs >= 0) {
                remindNs = System.nanoTime() + REMINDER_NS;
                out.accept("writes are paused: stop etcd's members, or press Ctrl-C. Waiting for " + running);
            }
            Thread.sleep(POLL_MS);
        }
    }

    private void serve(long revision) throws IOException, InterruptedException {
        try {
            follower.retry(PATIENCE_NS, () -> follower.stele.get().call(FollowAction.SERVE, revision));
        } catch (IOException e) {
            throw new IOException(e.getMessage() + "; etcd has stopped, so finish with --stopped-at " + revision, e);
        }
        out.accept("etcd has stopped, and Stele serves from revision " + revision + "; never start etcd again");
    }

    private synchronized void enter(Phase next) {
        if (phase == Phase.ABORTED) {
            throw new KeySourceException("interrupted");
        }
        phase = next;
    }

    /** Lifts the fence, unless Stele may serve already. Any thread. */
    public synchronized void abort() {
        Phase was = phase;
        if (was == Phase.SERVING) {
            return;
        }
        phase = Phase.ABORTED;
        if (was != Phase.FENCED) {
            return;
        }
        try (Follower other = new Follower(clusters, line -> {})) {
            other.retry(PATIENCE_NS, () -> {
                other.etcd.get().fence(false);
                return null;
            });
            out.accept("the take-over was given up: etcd takes writes again, and Stele still follows it");
        } catch (IOException | KeySourceException | InterruptedException e) {
            out.accept("the take-over was given up, but etcd may still be fenced (" + e.getMessage() + "). Start its"
                    + " members, and then take over again or run 'etcdctl alarm disarm'");
        }
    }
}
