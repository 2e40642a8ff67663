package io.stele.client;

import io.stele.client.internal.OwnWrites;
import io.stele.client.internal.RecipeAccess;
import io.stele.client.internal.Scheduler;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.LongPredicate;

/** Lets the recipes call methods of this package that are not public. */
final class ClientAccess implements RecipeAccess {
    @Override
    public Scheduler scheduler(Object view) {
        return ((ClientView) view).lease().owner().scheduler();
    }

    @Override
    public void beforeClose(Object view, Runnable stop, CompletableFuture<?> finished) {
        ((ClientView) view).lease().owner().releases.add(stop, finished);
    }

    @Override
    public OwnWrites trackWrites(Object view, Object prefix, LongPredicate mayHaveLease) {
        return WriteTracker.open((ClientView) view, (Bytes) prefix, mayHaveLease);
    }

    @Override
    public void report(Object view, Object condition, String name, BooleanSupplier holds, CompletableFuture<?> ended) {
        ClientView client = (ClientView) view;
        for (RecipeListener listener : client.lease().owner().context.recipeListeners) {
            CallbackQueue.runLogged(() -> {
                String fullName = client.kv().prefix().utf8() + name;
                Runnable onEnded = listener.onStarted((RecipeListener.Condition) condition, fullName, holds);
                var unused = ended.whenComplete((done, failure) -> CallbackQueue.runLogged(onEnded));
            });
        }
    }

    @Override
    public boolean inListenerThread(Object watch) {
        return ((Watch) watch).inListenerThread();
    }

    @Override
    public boolean mayUnderstateProgress(Object watch) {
        return ((Watch) watch).isOnEtcd;
    }
}
