package io.stele.client.recipes;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/** Whether a cache is stale, and the listeners for that. Outages are numbered, so a late recovery ends no newer one. */
final class Staleness {
    private final Notifications notifications;
    private final List<Consumer<Boolean>> listeners = new ArrayList<>();
    private volatile boolean isStale = true;
    private boolean isInOutage = true;
    private boolean lacksOwnWrite;
    private long outageCount;

    Staleness(Executor executor, String subject) {
        notifications = new Notifications(executor, subject);
    }

    boolean isStale() {
        return isStale;
    }

    synchronized void addListener(Consumer<Boolean> listener) {
        listeners.add(Objects.requireNonNull(listener));
        report(listener, isStale);
    }

    /** Returns the number of the new outage. */
    synchronized long begin() {
        change(true);
        return ++outageCount;
    }

    synchronized boolean isLatest(long outage) {
        return outage == outageCount;
    }

    synchronized void end() {
        change(false);
    }

    synchronized void end(long outage) {
        if (isLatest(outage)) {
            change(false);
        }
    }

    synchronized void lacksOwnWrite(boolean value) {
        lacksOwnWrite = value;
        change(isInOutage);
    }

    private void change(boolean hasOutage) {
        isInOutage = hasOutage;
        boolean value = isInOutage || lacksOwnWrite;
        if (isStale != value) {
            isStale = value;
            listeners.forEach(listener -> report(listener, value));
        }
    }

    private void report(Consumer<Boolean> listener, boolean value) {
        var unused = notifications.send(() -> listener.accept(value));
    }
}
