package io.stele.simulator.recipes;

import static io.stele.simulator.recipes.Events.MS;
import static io.stele.simulator.recipes.Holders.NAME;

import io.stele.client.Bytes;
import io.stele.client.Compare;
import io.stele.client.GetOptions;
import io.stele.client.Op;
import io.stele.client.PutOptions;
import io.stele.client.SteleException;
import io.stele.client.recipes.LeaseSession;
import io.stele.protocol.codec.CompareResult;
import io.stele.protocol.codec.ErrorCode;
import io.stele.simulator.recipes.Holders.Holder;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;

/**
 * A contender that uses the keys as etcd's lock and Stele's released ones do: one put on its lease, a wait until no key
 * is older, and a check of its own. It polls instead of watching, and promises no notice of a loss.
 */
record EtcdLock(App app, Holders holders) {
    CompletableFuture<Void> lockAndUnlock() {
        return LeaseSession.open(app.client, app.ttl.toSeconds())
                .thenCompose(session -> lock(session).whenComplete((done, failure) -> session.close()));
    }

    private CompletableFuture<Void> lock(LeaseSession session) {
        Bytes key = Bytes.of(NAME + "/" + Long.toHexString(session.leaseId()));
        return app.unguarded(app.client
                        .kv()
                        .txn()
                        .when(Compare.createRevision(key, CompareResult.EQUAL, 0))
                        .then(Op.put(key, Bytes.EMPTY, PutOptions.DEFAULT.withLease(session.leaseId())))
                        .commit())
                .exceptionallyCompose(failure -> CompletableFuture.failedFuture(
                        App.cause(failure) instanceof SteleException e && e.code() == ErrorCode.NOT_FOUND
                                ? new CancellationException()
                                : failure))
                .thenCompose(put -> awaitTurn(session, key, put.header().revision()));
    }

    private CompletableFuture<Void> awaitTurn(LeaseSession session, Bytes key, long revision) {
        GetOptions older = GetOptions.DEFAULT.withPrefix().withCreateRevisions(0, revision - 1);
        CompletableFuture<Void> done = CompletableFuture.completedFuture(null);
        return app.client.kv().get(Bytes.of(NAME + "/"), older).thenCompose(found -> {
            if (!session.isLive()) {
                return done;
            }
            if (found.first() != null) {
                return app.process.delay(300 * MS).thenCompose(slept -> awaitTurn(session, key, revision));
            }
            Compare guard = Compare.createRevision(key, CompareResult.EQUAL, revision);
            return holders.use(
                    new Holder(app.process, Holders.Kind.EXCLUSIVE, key.utf8(), revision, guard, () -> false, done));
        });
    }
}
