package io.stele.client.recipes;

import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Tells a listener a value whenever it differs from the last one that it was told. Rapid changes are merged. */
final class LatestReports<T> {
    private final Notifications notifications;
    private final Supplier<Optional<T>> current;
    private final Consumer<? super T> listener;
    private final AtomicBoolean isDue = new AtomicBoolean();

    /** Used only by the notifications. */
    private Optional<T> reported;

    /**
     * @param known the initial value, for which the listener is not called
     * @param current is empty once the recipe is closed
     */
    LatestReports(
            Executor executor,
            String subject,
            Optional<T> known,
            Supplier<Optional<T>> current,
            Consumer<? super T> listener) {
        notifications = new Notifications(executor, subject);
        reported = known;
        this.current = current;
        this.listener = listener;
    }

    /** The value may have changed. */
    void onChange() {
        if (!isDue.getAndSet(true)) {
            var unused = notifications.send(this::report);
        }
    }

    private void report() {
        isDue.set(false);
        Optional<T> value = current.get();
        if (value.isPresent() && !value.equals(reported)) {
            reported = value;
            listener.accept(value.get());
        }
    }
}
