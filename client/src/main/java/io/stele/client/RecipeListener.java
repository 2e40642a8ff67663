package io.stele.client;

import java.util.function.BooleanSupplier;

/** Learns of a client's running recipes, for a metrics library. See {@link ClientContext#recipeListener}. */
public interface RecipeListener {
    /** What a recipe reports. */
    enum Condition {
        /** A {@code LeaderLatch}, or the latch of a shard, has a valid term. */
        LEADER,
        /** A {@code PrefixCache}, a {@code Setting} or a {@code Discovery} is stale. */
        STALE
    }

    /**
     * Called when a recipe starts. Neither this method nor its result may block.
     *
     * @param name the latch's name, or the cache's prefix or key, with the prefix of its namespace
     * @param holds whether the condition holds now; any thread may call it
     * @return what to run, once, when the recipe has ended
     */
    Runnable onStarted(Condition condition, String name, BooleanSupplier holds);
}
