package io.stele.client.recipes;

import io.stele.client.Bytes;
import io.stele.client.ClientView;
import io.stele.client.Compare;
import io.stele.client.KeyValue;
import io.stele.client.Op;
import io.stele.client.PutOptions;
import io.stele.transport.codec.CompareResult;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** Leader election among sessions, compatible with etcd's. The oldest candidate leads and publishes a value. */
public final class Election {
    private final ClientView client;
    private final Bytes prefix;

    public Election(ClientView client, String name) {
        this(client, Bytes.of(name));
    }

    public Election(ClientView client, Bytes name) {
        this.client = client;
        prefix = name.plus("/");
    }

    /** One term as leader. It lasts until it is resigned or the session ends. */
    public final class Leadership {
        private final LeaseSession session;
        private final WaitQueue.Place place;

        private Leadership(LeaseSession session, WaitQueue.Place place) {
            this.session = session;
            this.place = place;
        }

        public Bytes key() {
            return place.key();
        }

        /** Returns the fencing token, which is greater than that of every earlier leader. */
        public long revision() {
            return place.revision();
        }

        /** Returns a transaction condition that holds only during this term. */
        public Compare isStillLeading() {
            return Compare.createRevision(place.key(), CompareResult.EQUAL, place.revision());
        }

        /** Publishes a new value. Fails with {@link RecipeException.Reason#NOT_LEADER} after the term. */
        public CompletableFuture<Void> proclaim(Bytes value) {
            return client.kv()
                    .txn()
                    .when(isStillLeading())
                    .then(Op.put(place.key(), value, PutOptions.DEFAULT.withLease(session.leaseId())))
                    .commit()
                    .thenAccept(result -> {
                        if (!result.succeeded()) {
                            throw new RecipeException(RecipeException.Reason.NOT_LEADER);
                        }
                    });
        }

        /** Ends this term. Has no effect if it has already ended. */
        public CompletableFuture<Void> resign() {
            return KeyRemovals.release(session.client(), client, place.key(), place.revision());
        }
    }

    /**
     * Completes when the session becomes leader. If it is already a candidate, its value is updated. Cancel the future
     * to withdraw.
     */
    public CompletableFuture<Leadership> campaign(LeaseSession session, Bytes value) {
        WaitQueue queue = new WaitQueue(client, prefix);
        return queue.contend(session, queue.keyOf(session), value, place -> {
            Leadership leadership = new Leadership(session, place);
            boolean hasOtherValue =
                    place.before() != null && !place.before().value().equals(value);
            CompletableFuture<Void> proclaimed =
                    hasOtherValue ? leadership.proclaim(value) : CompletableFuture.completedFuture(null);
            return proclaimed.thenCompose(done -> queue.awaitTurn(place)).thenApply(turn -> leadership);
        });
    }

    /** Returns the leader's key and value. Fails with {@link RecipeException.Reason#NO_LEADER} if there is none. */
    public CompletableFuture<KeyValue> leader() {
        return new WaitQueue(client, prefix).first().thenApply(first -> {
            if (first == null) {
                throw new RecipeException(RecipeException.Reason.NO_LEADER);
            }
            return first;
        });
    }

    /** Reports the current leader, then each new leader and value in order, until the result is closed. */
    public Observation observe(Consumer<KeyValue> listener) {
        return new Observation(client, prefix, listener);
    }
}
