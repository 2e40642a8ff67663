package io.stele.testkit;

import java.util.function.BooleanSupplier;

/** Waits for a condition. The test's timeout ends the wait. */
final class Conditions {
    private Conditions() {}

    static void await(BooleanSupplier condition) throws InterruptedException {
        while (!condition.getAsBoolean()) {
            Thread.sleep(10);
        }
    }
}
