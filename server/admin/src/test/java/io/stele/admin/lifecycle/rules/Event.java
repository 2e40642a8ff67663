package io.stele.admin.lifecycle.rules;

import java.util.function.Predicate;

/**
 * One atomic change of a {@link World}.
 *
 * @param effect false if the event cannot happen, and then leaves the world as it is
 */
record Event(String name, Predicate<World> effect) {
    /** A rule is broken. */
    static final class Violation extends RuntimeException {
        private static final long serialVersionUID = 1;

        Violation(String message) {
            super(message);
        }
    }

    static void require(boolean condition, String violation) {
        if (!condition) {
            throw new Violation(violation);
        }
    }
}
