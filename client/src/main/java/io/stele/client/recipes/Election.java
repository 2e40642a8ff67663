package io.stele.client.recipes;

import io.stele.client.Bytes;
import io.stele.client.ClientView;
import io.stele.client.Compare;
import io.stele.client.KeyValue;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Leader election, compatible with etcd's. The oldest candidate leads and publishes a value. */
public final class Election {
    private final ClientView client;
    private final Bytes prefix;

    /** Like {@link #Election(ClientView, Bytes)}, for a UTF-8 name. */
    public Election(ClientView client, String name) {
        this(client, Bytes.of(name));
    }

    /** Refers to the election whose candidates have keys under {@code name/}, without campaigning. */
    public Election(ClientView client, Bytes name) {
        this.client = client;
        prefix = name.plus("/");
    }

    /** One term as leader. It lasts until it is resigned, its key is deleted or the session ends. */
    @SuppressWarnings("ClassCanBeStatic") // it was released as an inner class
    public final class Leadership {
        private final Claim claim;

        private Leadership(Claim claim) {
            this.claim = claim;
        }

        /** The leader's key in the election, whose value is what it has proclaimed. */
        public Bytes key() {
            return claim.key();
        }

        /** Returns the fencing token, which is greater than that of every earlier leader. */
        public long revision() {
            return claim.revision();
        }

        /** Returns a transaction condition that holds only during this term. */
        public Compare isStillLeading() {
            return claim.isOwned();
        }

        /** Whether the term is believed to last still. See {@link Mutex.Held#isValid}. */
        public boolean isValid() {
            return claim.isValid();
        }

        /** Completes with the reason if the term ends other than by this object's {@link #resign}. */
        public CompletableFuture<String> lost() {
            return claim.lost.copy();
        }

        /** Publishes a new value. Fails with {@link RecipeException.Reason#NOT_LEADER} after the term. */
        public CompletableFuture<@Nullable Void> proclaim(Bytes value) {
            return claim.update(value)
                    .thenAccept(revision -> {})
                    .exceptionallyCompose(failure -> CompletableFuture.failedFuture(
                            Failures.cause(failure) instanceof Claim.LostException
                                            || Failures.cause(failure) instanceof RecipeException
                                    ? new RecipeException(RecipeException.Reason.NOT_LEADER)
                                    : failure));
        }

        /** Ends this term. Has no effect if it has already ended. */
        public CompletableFuture<@Nullable Void> resign() {
            return claim.release().thenAccept(wasLeading -> {});
        }
    }

    /**
     * Completes when this call becomes the leader. Each call is a candidate of its own, also among the calls of one
     * session. Cancel the future to withdraw.
     */
    public CompletableFuture<Leadership> campaign(LeaseSession session, Bytes value) {
        return Acquisition.of(client, Acquisition.NO_RETRY, attempt -> campaign(attempt, session, value))
                .during(session)
                .start();
    }

    private CompletableFuture<Leadership> campaign(Attempt attempt, LeaseSession session, Bytes value) {
        return new WaitQueue(client, prefix)
                .acquire(attempt, session.claims.start(attempt, client, prefix, value))
                .thenApply(Leadership::new);
    }

    /** Returns the leader's key and value, if there is a leader. */
    public CompletableFuture<Optional<KeyValue>> findLeader() {
        return new WaitQueue(client, prefix).first().thenApply(Optional::ofNullable);
    }

    /** Like {@link #findLeader}, but fails with {@link RecipeException.Reason#NO_LEADER} if there is none. */
    public CompletableFuture<KeyValue> leader() {
        return findLeader()
                .thenApply(first -> first.orElseThrow(() -> new RecipeException(RecipeException.Reason.NO_LEADER)));
    }

    /** Reports the current leader, then each new leader and value in order, until the result is closed. */
    public Observation observe(Consumer<KeyValue> listener) {
        return new Observation(client, prefix, listener);
    }
}
