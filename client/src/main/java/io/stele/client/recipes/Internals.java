package io.stele.client.recipes;

import io.stele.client.Bytes;
import io.stele.client.ClientView;
import io.stele.client.RecipeListener.Condition;
import io.stele.client.Watch;
import io.stele.client.internal.OwnWrites;
import io.stele.client.internal.RecipeAccess;
import io.stele.client.internal.Scheduler;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.LongPredicate;

/** Gives the methods of {@link RecipeAccess} their types. */
final class Internals {
    private Internals() {}

    static Scheduler scheduler(ClientView client) {
        return RecipeAccess.INSTANCE.get().scheduler(client);
    }

    static void beforeClose(ClientView client, Runnable stop, CompletableFuture<?> finished) {
        RecipeAccess.INSTANCE.get().beforeClose(client, stop, finished);
    }

    static OwnWrites trackWrites(ClientView client, Bytes prefix, LongPredicate mayHaveLease) {
        return RecipeAccess.INSTANCE.get().trackWrites(client, prefix, mayHaveLease);
    }

    static void report(
            ClientView client, Condition condition, String name, BooleanSupplier holds, CompletableFuture<?> ended) {
        RecipeAccess.INSTANCE.get().report(client, condition, name, holds, ended);
    }

    static boolean inListenerThread(Watch watch) {
        return RecipeAccess.INSTANCE.get().inListenerThread(watch);
    }

    static boolean mayUnderstateProgress(Watch watch) {
        return RecipeAccess.INSTANCE.get().mayUnderstateProgress(watch);
    }
}
