package io.stele.client.cli;

import io.stele.client.Bytes;
import io.stele.client.recipes.LeaseSession;
import io.stele.client.recipes.RecipeException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import java.util.function.Supplier;

/* A claim on the Java client. It has its own session, which ends with it, so that no key stays behind. */
final class ClientClaim implements Claim {
    private final LeaseSession session;
    private final Supplier<CompletableFuture<Bytes>> queue;
    private final Function<Bytes, Reply.Range> reader;

    /**
     * Nothing is claimed before {@link #await}, so that the caller can install its signal handler first.
     *
     * @param queue joins the queue with the session, and completes with the claim's key when it is held
     */
    ClientClaim(LeaseSession session, Supplier<CompletableFuture<Bytes>> queue, Function<Bytes, Reply.Range> reader) {
        this.session = session;
        this.queue = queue;
        this.reader = reader;
    }

    @Override
    public Reply.Range await() {
        Bytes key;
        try {
            key = queue.get().join();
        } catch (CompletionException e) {
            if (e.getCause() instanceof RecipeException cause) {
                throw new CliException(CliException.ERROR, cause.getMessage());
            }
            throw new CliException(
                    CliException.ERROR, Octets.utf8(String.valueOf(e.getCause().getMessage())));
        }
        Reply.Range found = reader.apply(key);
        if (found.pairs().isEmpty()) {
            throw new CliException(CliException.ERROR, "lock lost on init");
        }
        return found;
    }

    @Override
    public CompletableFuture<String> lost() {
        return session.lost();
    }

    @Override
    public void release() {
        try {
            session.revoke().join();
        } catch (CompletionException e) {
            // The lease expires by itself.
        }
    }
}
