package io.stele.client.recipes;

import io.stele.client.Bytes;
import io.stele.client.ClientView;
import io.stele.client.RecipeListener.Condition;
import io.stele.client.Watch;
import io.stele.client.internal.OwnWrites;
import io.stele.client.internal.RecipeAccess;
import io.stele.client.internal.Scheduler;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.LongPredicate;

/** Gives the methods of {@link RecipeAccess} their types. */
final class Internals {
    private Internals() {}

    static Scheduler scheduler(ClientView client) {
        return access().scheduler(client);
    }

    static void beforeClose(ClientView client, Runnable stop, CompletableFuture<?> finished) {
        access().beforeClose(client, stop, finished);
    }

    static OwnWrites trackWrites(ClientView client, Bytes prefix, LongPredicate mayHaveLease) {
        return access().trackWrites(client, prefix, mayHaveLease);
    }

    static void report(
            ClientView client, Condition condition, String name, BooleanSupplier holds, CompletableFuture<?> ended) {
        access().report(client, condition, name, holds, ended);
    }

    static boolean inListenerThread(Watch watch) {
        return access().inListenerThread(watch);
    }

    static boolean mayUnderstateProgress(Watch watch) {
        return access().mayUnderstateProgress(watch);
    }

    private static RecipeAccess access() {
        return Objects.requireNonNull(RecipeAccess.INSTANCE.get());
    }
}
