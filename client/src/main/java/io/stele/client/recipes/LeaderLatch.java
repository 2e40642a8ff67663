package io.stele.client.recipes;

import io.stele.client.Bytes;
import io.stele.client.ClientView;
import io.stele.client.Compare;
import io.stele.client.internal.Background;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Keeps a process in an {@link Election} until closed: it campaigns again after every loss of its lease or key.
 *
 * <p>The leader steps down by its own clock when a fifth of the TTL is all that is certain to remain of its lease, so
 * its term is over before the cluster can elect another. A pause can still fall between a check of {@link Term#isValid}
 * and the action that follows: guard writes to Stele with {@link Term#isStillLeading}, and pass {@link Term#token} to
 * other systems.
 */
public final class LeaderLatch implements AutoCloseable {
    private static final int MARGINS_PER_TTL = 5;
    private static final String NOT_RENEWED = "lease not renewed in time";

    /** Calls alternate and never overlap. They run on a background thread, and blocking delays only the next call. */
    public interface Listener {
        void onGranted(Term term);

        /** The term is already invalid. The latch gives up its key, and campaigns again, after this returns. */
        void onRevoked(Term term, String why);
    }

    /** One period as leader. */
    public static final class Term {
        private final LeaseSession session;
        private final Election.Leadership leadership;
        private final CompletableFuture<String> end;
        private final long marginNs;
        private volatile boolean isOver;
        private volatile CompletableFuture<Void> tick = new CompletableFuture<>();

        private Term(
                LeaseSession session, Election.Leadership leadership, CompletableFuture<String> end, long marginNs) {
            this.session = session;
            this.leadership = leadership;
            this.end = end;
            this.marginNs = marginNs;
        }

        /** Returns the fencing token, which is greater than that of every earlier term. */
        public long token() {
            return leadership.revision();
        }

        /** Returns a transaction condition that fails once another process can be the leader. */
        public Compare isStillLeading() {
            return leadership.isStillLeading();
        }

        /** Reads the clock, so it is right after a pause, before any callback has run. Once false, it stays false. */
        public boolean isValid() {
            if (end.isDone() || !session.isLive() || leftNs() <= 0) {
                isOver = true;
            }
            return !isOver;
        }

        private long leftNs() {
            return session.remaining().toNanos() - marginNs;
        }

        private void endOnTime() {
            if (isValid()) {
                tick = Background.delay(Math.min(leftNs(), marginNs));
                var unused = tick.thenRun(this::endOnTime);
                if (end.isDone()) {
                    tick.cancel(false);
                }
            } else {
                end.complete(
                        session.lost().getNow(session.client().isClosed() ? "the client was closed" : NOT_RENEWED));
            }
        }
    }

    private final ClientView client;
    private final Election election;
    private final Bytes value;
    private final long ttlNs;
    private final Listener listener;
    private final Notifications notifications;
    private final SessionLoop loop;
    private volatile long restoreCount;
    private volatile long restoredNs;
    private volatile Term term;
    private volatile boolean isClosed;

    private LeaderLatch(ClientView client, String name, String id, Duration ttl, Listener listener) {
        this.client = client;
        this.listener = Objects.requireNonNull(listener);
        election = new Election(client, name);
        value = Bytes.of(id);
        notifications = new Notifications("the leader latch " + name);
        loop = new SessionLoop(client, ttl, "the leader latch " + name, this::campaign);
        ttlNs = ttl.toNanos();
        restoreCount = client.restoreCount();
        restoredNs = System.nanoTime() - ttlNs;
    }

    /**
     * Joins the election and returns at once, even if the cluster is unreachable.
     *
     * @param id identifies this process to {@link Election#leader} and {@link Election#observe}
     * @param ttl whole seconds; a dead leader is replaced after this time
     */
    public static LeaderLatch start(ClientView client, String name, String id, Duration ttl, Listener listener) {
        LeaderLatch latch = new LeaderLatch(client, name, id, ttl, listener);
        latch.loop.start();
        return latch;
    }

    /** Like {@link #start(ClientView, String, String, Duration, Listener)}, for callers that poll {@link #term}. */
    public static LeaderLatch start(ClientView client, String name, String id, Duration ttl) {
        return start(client, name, id, ttl, new Listener() {
            @Override
            public void onGranted(Term term) {}

            @Override
            public void onRevoked(Term term, String why) {}
        });
    }

    /** Returns the current term if it is valid now. */
    public Optional<Term> term() {
        return Optional.ofNullable(term).filter(Term::isValid);
    }

    public boolean isLeader() {
        return term().isPresent();
    }

    /** Steps down and leaves the election. Waits up to three seconds for that, unless the listener calls it. */
    @Override
    public void close() {
        isClosed = true;
        loop.stop();
        Term current = term;
        if (current != null) {
            current.isOver = true;
        }
        if (!notifications.inListener()) {
            loop.awaitFinished();
        }
    }

    private CompletableFuture<?> campaign(LeaseSession session, CompletableFuture<String> end) {
        CompletableFuture<Void> quiet = Background.delay(quietNs());
        var unusedQuiet = end.thenRun(() -> quiet.cancel(false));
        return quiet.thenCompose(passed -> {
                    CompletableFuture<Election.Leadership> won = election.campaign(session, value);
                    var unused = end.thenRun(() -> won.cancel(false));
                    return won;
                })
                .thenCompose(won -> lead(new Term(session, won, end, ttlNs / MARGINS_PER_TTL)));
    }

    /** The restored cluster may lack the key of a leader that has not noticed the restore. Its term ends in one TTL. */
    private long quietNs() {
        long count = client.restoreCount();
        if (count != restoreCount) {
            restoreCount = count;
            restoredNs = System.nanoTime();
        }
        return Math.max(0, restoredNs + ttlNs - System.nanoTime());
    }

    private CompletableFuture<?> lead(Term granted) {
        if (!granted.isValid() || isClosed) {
            return CompletableFuture.completedFuture(granted.end.complete(NOT_RENEWED));
        }
        term = granted;
        if (isClosed) { // close() may have missed this term
            granted.isOver = true;
        }
        var unusedGrant = notifications.send(() -> listener.onGranted(granted));
        granted.endOnTime();
        watchKey(granted, granted.token() + 1);
        return granted.end.thenCompose(why -> {
            granted.tick.cancel(false);
            granted.session.orphan(); // a listener that never returns must not keep the key
            return notifications.send(() -> listener.onRevoked(granted, why));
        });
    }

    /**
     * An operator may delete the key or revoke its lease. A compaction also ends the wait, so the key is read again.
     */
    private void watchKey(Term granted, long revision) {
        if (granted.end.isDone()) {
            return;
        }
        Bytes key = granted.leadership.key();
        CompletableFuture<Void> deleted = WaitQueue.awaitDeletion(client, key, revision);
        var unusedEnd = granted.end.thenRun(() -> deleted.cancel(false));
        var unused = deleted.thenCompose(woken -> client.kv().get(key)).whenComplete((found, failure) -> {
            if (failure != null) {
                granted.end.complete(String.valueOf(Failures.cause(failure).getMessage()));
            } else if (found.first() == null || found.first().createRevision() != granted.token()) {
                granted.end.complete("the leader's key was deleted");
            } else {
                watchKey(granted, found.header().revision() + 1);
            }
        });
    }
}
