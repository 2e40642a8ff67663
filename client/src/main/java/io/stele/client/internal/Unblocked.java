package io.stele.client.internal;

import java.util.function.Supplier;

/** Marks code whose requests are queued under back pressure instead of blocking the thread. Not part of the API. */
public final class Unblocked {
    private static final ThreadLocal<Boolean> IS_INSIDE = new ThreadLocal<>();

    private Unblocked() {}

    public static <T> T call(Supplier<T> code) {
        if (isInside()) {
            return code.get();
        }
        IS_INSIDE.set(true);
        try {
            return code.get();
        } finally {
            IS_INSIDE.remove();
        }
    }

    public static boolean isInside() {
        return IS_INSIDE.get() != null;
    }
}
