package io.stele.simulator.recipes;

import java.util.concurrent.CompletableFuture;

/** What the applications of one seed do, and the rules that only this use has. */
interface Workload {
    /** One step of one of the application's threads. */
    CompletableFuture<?> step(App app);

    /** A step that blocks. Only one runs at a time, on the simulation's own thread. */
    default void blockingStep(App app) {}

    /** Ends the waits that only another step would end. Called repeatedly once the applications stop. */
    default void drain() {}

    /** Checks the final state. */
    default void checkEnd() {}

    /** Whether a key may stay at the end. */
    default boolean mayStay(String key) {
        return key.equals("data");
    }

    /** Whether the operator may delete keys and restore the cluster. */
    default boolean toleratesOperator() {
        return true;
    }
}
