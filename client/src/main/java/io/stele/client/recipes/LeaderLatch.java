package io.stele.client.recipes;

import io.stele.client.Bytes;
import io.stele.client.ClientView;
import io.stele.client.Compare;
import io.stele.client.GetOptions;
import io.stele.client.KeyValue;
import io.stele.client.RecipeListener;
import io.stele.protocol.codec.SortOrder;
import io.stele.protocol.codec.SortTarget;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a process in an {@link Election} until closed: it campaigns again after every loss of its lease or key.
 *
 * <p>The leader steps down by its own clock when a fifth of the TTL is all that is certain to remain of its lease, so
 * its term is over before the cluster can elect another. A pause can still fall between a check of {@link Term#isValid}
 * and the action that follows: guard writes to Stele with {@link Term#isStillLeading}, and pass {@link Term#token} to
 * other systems.
 */
public final class LeaderLatch implements AutoCloseable {
    static final Listener NO_LISTENER = new Listener() {
        @Override
        public void onGranted(Term term) {}

        @Override
        public void onRevoked(Term term, String why) {}
    };

    private static final int MARGINS_PER_TTL = 5;
    private static final String NOT_RENEWED = "lease not renewed in time";

    /** Calls alternate and never overlap. They run on a background thread, and blocking delays only the next call. */
    public interface Listener {
        /**
         * This instance has become the leader, and may do the leader's work while the term is valid. If this throws,
         * the term ends, {@link #onRevoked} follows, and the instance queues again behind the others.
         */
        void onGranted(Term term);

        /** The term is already invalid. The latch gives up its key, and campaigns again, after this returns. */
        void onRevoked(Term term, String why);
    }

    /**
     * A process in the election.
     *
     * @param id as given to {@link #start}
     * @param token the fencing token that its term has or will have
     */
    public record Participant(String id, long token, boolean isLeader) {}

    /**
     * What a latch waits for before its turn in the queue counts.
     *
     * @param keySuffix follows the lease ID in the name of each key
     * @param admission completes when the claim may lead; it is cancelled if the claim ends first
     */
    record Rules(RestoreWait restoreWait, String keySuffix, Function<Claim, CompletableFuture<Void>> admission) {}

    /** One period as leader. */
    public static final class Term {
        private final Claim claim;
        private final CompletableFuture<String> end;
        private final long marginNs;
        private volatile boolean isOver;
        private volatile CompletableFuture<Void> tick = new CompletableFuture<>();

        private Term(Claim claim, CompletableFuture<String> end, long marginNs) {
            this.claim = claim;
            this.end = end;
            this.marginNs = marginNs;
        }

        /** Returns the fencing token, which is greater than that of every earlier term. */
        public long token() {
            return claim.revision();
        }

        /** Returns a transaction condition that fails once another process can be the leader. */
        public Compare isStillLeading() {
            return claim.isOwned();
        }

        /** Reads the clock, so it is right after a pause, before any callback has run. Once false, it stays false. */
        public boolean isValid() {
            if (end.isDone() || !claim.isValid() || leftNs() <= 0) {
                isOver = true;
            }
            return !isOver;
        }

        private long leftNs() {
            return Objects.requireNonNull(claim.lease()).remaining().toNanos() - marginNs;
        }

        private void endOnTime() {
            if (isValid()) {
                tick = Internals.scheduler(claim.client()).delay(Math.min(leftNs(), marginNs));
                var unused = tick.thenRun(this::endOnTime);
                if (end.isDone()) {
                    tick.cancel(false);
                }
            } else {
                end.complete(claim.whyEnded(claim.client().isClosed() ? "the client was closed" : NOT_RENEWED));
            }
        }
    }

    private final ClientView client;
    private final WaitQueue queue;
    private final long ttlNs;
    private final Listener listener;
    private final Notifications notifications;
    private final ClaimLoop loop;
    private final Rules rules;
    private volatile @Nullable Term term;
    private volatile boolean isClosed;

    private LeaderLatch(ClientView client, String name, String id, Duration ttl, Listener listener, Rules rules) {
        this.client = client;
        this.rules = rules;
        this.listener = Objects.requireNonNull(listener);
        queue = new WaitQueue(client, Bytes.of(name + "/"));
        ClaimRequest request =
                ClaimRequest.inQueue(client, LeaseSession.seconds(ttl), queue.prefix(), rules.keySuffix, Bytes.of(id));
        notifications = new Notifications(Internals.scheduler(client), "the leader latch " + name);
        loop = new ClaimLoop(
                client, "the leader latch " + name, () -> request, ClaimLoop.Handover.RELEASE, this::campaign);
        ttlNs = ttl.toNanos();
    }

    /**
     * Joins the election and returns at once, even if the cluster is unreachable.
     *
     * @param id identifies this process to {@link Election#leader} and {@link Election#observe}
     * @param ttl whole seconds; a dead leader is replaced after this time
     */
    public static LeaderLatch start(ClientView client, String name, String id, Duration ttl, Listener listener) {
        return start(
                client,
                name,
                id,
                ttl,
                listener,
                new Rules(new RestoreWait(client, ttl), "", claim -> CompletableFuture.completedFuture(null)));
    }

    static LeaderLatch start(ClientView client, String name, String id, Duration ttl, Listener listener, Rules rules) {
        LeaderLatch latch = new LeaderLatch(client, name, id, ttl, listener, rules);
        Internals.report(client, RecipeListener.Condition.LEADER, name, latch::isLeader, latch.finished());
        latch.loop.start();
        return latch;
    }

    /** Like {@link #start(ClientView, String, String, Duration, Listener)}, for callers that poll {@link #term}. */
    public static LeaderLatch start(ClientView client, String name, String id, Duration ttl) {
        return start(client, name, id, ttl, NO_LISTENER);
    }

    /** Returns the current term if it is valid now. */
    public Optional<Term> term() {
        return Optional.ofNullable(term).filter(Term::isValid);
    }

    /** Whether this instance has a valid term at this moment. It can lose the term right after the call. */
    public boolean isLeader() {
        return term().isPresent();
    }

    /** Reads the leader, followed by those who wait, in their order. A dead process is listed until its TTL ends. */
    public CompletableFuture<List<Participant>> participants() {
        GetOptions byAge = GetOptions.DEFAULT.withPrefix().withSort(SortTarget.CREATE, SortOrder.ASCEND);
        return client.kv()
                .get(queue.prefix(), byAge)
                .thenApply(found -> found.pairs().stream()
                        .map(pair -> participant(pair, pair.equals(found.first())))
                        .toList());
    }

    /** Reads the first of the {@link #participants}. To decide whether this process may act, use {@link #term}. */
    public CompletableFuture<Optional<Participant>> leader() {
        return queue.first().thenApply(first -> Optional.ofNullable(first).map(pair -> participant(pair, true)));
    }

    private static Participant participant(KeyValue pair, boolean isLeader) {
        return new Participant(pair.value().utf8(), pair.createRevision(), isLeader);
    }

    /** Steps down and leaves the election. Waits up to three seconds for that, unless the listener calls it. */
    @Override
    public void close() {
        stop();
        if (!inListener()) {
            loop.awaitFinished();
        }
    }

    /** Like {@link #close}, without waiting. */
    void stop() {
        isClosed = true;
        loop.stop();
        Term current = term;
        if (current != null) {
            current.isOver = true;
        }
    }

    boolean inListener() {
        return notifications.inListener();
    }

    /** Completes when the listener has had its last call, and the latch has tried to delete its key. */
    CompletableFuture<Void> finished() {
        return loop.finished();
    }

    private CompletableFuture<?> campaign(Claim claim, CompletableFuture<String> end) {
        Attempt attempt = new Attempt();
        CompletableFuture<Void> won = attempt.await(
                        () -> Internals.scheduler(client).delay(rules.restoreWait.remainingNs()))
                .thenCompose(passed -> attempt.await(() -> rules.admission.apply(claim)))
                .thenCompose(admitted -> queue.awaitTurn(attempt, claim));
        var unused = end.thenRun(() -> {
            attempt.stopWaiting();
            won.cancel(false);
        });
        return won.thenCompose(turn -> lead(new Term(claim, end, ttlNs / MARGINS_PER_TTL)));
    }

    private CompletableFuture<?> lead(Term granted) {
        if (!granted.isValid() || isClosed) {
            return CompletableFuture.completedFuture(granted.end.complete(NOT_RENEWED));
        }
        term = granted;
        if (isClosed) { // close() may have missed this term
            granted.isOver = true;
        }
        var unusedGrant = notifications.send(() -> grant(granted));
        granted.endOnTime();
        return granted.end.thenCompose(why -> {
            granted.tick.cancel(false);
            Objects.requireNonNull(granted.claim.lease())
                    .stopRenewing(); // a listener that never returns must not keep the key
            return notifications.send(() -> listener.onRevoked(granted, why));
        });
    }

    /** A leader whose work has not started must not keep the others from doing it. */
    private void grant(Term granted) {
        try {
            listener.onGranted(granted);
        } catch (Exception | Error e) {
            granted.end.complete("onGranted threw " + e);
            throw e;
        }
    }
}
