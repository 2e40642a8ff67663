package io.stele.client.cli;

import io.stele.client.Bytes;
import io.stele.client.recipes.LeaseSession;
import io.stele.client.recipes.RecipeException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import java.util.function.Supplier;

/*
 * A claim over the Java client: its session is its own, and ends with it, so that nothing of it stays behind.
 */
final class ClientClaim implements Claim {
    private final LeaseSession session;
    private final Supplier<CompletableFuture<Bytes>> queue;
    private final Function<Bytes, Reply.Range> reader;

    /**
     * Nothing is claimed before {@link #await}, so that whoever is to release it can be there before.
     *
     * @param queue joins it for the session, and completes with the key that stands for it when its turn has come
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
            // It ends by itself.
        }
    }
}
