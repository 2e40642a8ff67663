package io.stele.perf.guard;

import io.stele.perf.load.BenchException;
import io.stele.perf.load.Clock;
import io.stele.perf.load.Permit;
import io.stele.perf.load.Store;
import io.stele.perf.load.Target;
import java.util.function.Consumer;

/**
 * The part of a store that one run owns: the keys of one shape under one prefix, a range of lease IDs, and a share of
 * the quota. Closing it removes the keys and leases.
 *
 * <p>A prefix must be empty, or hold the {@link Marker} of a run with keys of the same shape. Keys that such a run has
 * kept stay. Otherwise the run that came last removes them, which also clears up after one that was killed.
 */
public final class Reservation implements Permit, AutoCloseable {
    public static final String WHOLE_STORE_FLAG = "--whole-store";

    private static final int MOVES_MAX = 20;

    private final Store store;
    private final String prefix;
    private final Marker marker;
    private final QuotaBudget budget;
    private final Clock.Repetition refreshes;
    private final Consumer<String> notes;
    private boolean isKept;

    private Reservation(
            Store store, String prefix, Marker marker, QuotaBudget budget, Clock clock, Consumer<String> notes) {
        this.store = store;
        this.prefix = prefix;
        this.marker = marker;
        this.budget = budget;
        this.notes = notes;
        refreshes = clock.every(QuotaBudget.TICK_NS, () -> budget.onTick(clock.nanoTime()));
    }

    /** Checks the quota and the prefix, and writes nothing if either forbids the run. */
    public static Reservation of(Target target, StoreFootprint wanted, Clock clock, Consumer<String> notes) {
        QuotaBudget budget = new QuotaBudget(target, wanted, clock.nanoTime(), notes);
        budget.require(wanted.bytes());
        Marker marker = Marker.of(wanted);
        StoreFootprint footprint = wanted;
        for (int moves = 0; !take(target.store(), footprint, marker); moves++) {
            if (!footprint.mayMove() || moves == MOVES_MAX) {
                throw new BenchException("other keys exist under " + footprint.prefix()
                        + ", so nothing was written: choose a prefix that is not in use");
            }
            footprint = footprint.moved();
        }
        return new Reservation(target.store(), footprint.prefix(), marker, budget, clock, notes);
    }

    private static boolean take(Store store, StoreFootprint footprint, Marker own) {
        String end = Cleanup.end(footprint.prefix());
        if (store.keys(footprint.prefix(), end, 1).isEmpty()) { // the comparison would read every key of a full prefix
            store.putIfEmpty(footprint.prefix(), end, own.text());
        }
        Marker found = Marker.read(store, footprint.prefix()).orElse(null);
        if (found == null || !found.shape().equals(own.shape())) {
            return false;
        }
        if (found.equals(own) || found.isKept()) {
            return true;
        }
        if (!footprint.mayMove()) {
            if (found.leases() > 0) { // only its marker names them
                throw new BenchException("another run has " + footprint.prefix()
                        + ", so nothing was written: if it was killed, stele-bench clean " + footprint.prefix()
                        + " removes what it has left");
            }
            store.put(footprint.prefix(), own.text());
        }
        return !footprint.mayMove();
    }

    /** Refuses what affects a whole store, unless that store has never been used. */
    public static void requireNew(Target target, String otherwise) {
        if (!target.store().isNew()) {
            throw new BenchException(
                    "the store has keys, history, leases or users, so nothing was written: " + otherwise);
        }
    }

    public String prefix() {
        return prefix;
    }

    /** Leaves the keys in the store, for later runs. */
    public void keep() {
        isKept = true;
    }

    @Override
    public boolean tryWrite(long bytes) {
        return budget.tryWrite(bytes);
    }

    @Override
    public void onWritten(long bytes) {
        budget.onWritten(bytes);
    }

    /** The numbers from 0 give consecutive IDs. */
    @Override
    public long lease(long number) {
        return marker.leases() == 0 ? 0 : marker.run() + Math.floorMod(number, marker.leases());
    }

    @Override
    public void close() {
        boolean wasInterrupted = Thread.interrupted();
        String advice = "stele-bench clean " + prefix + " removes what the run has left";
        try (refreshes) {
            Marker found = Marker.read(store, prefix).orElse(marker);
            Cleanup.revokeLeases(store, marker);
            if (isKept) {
                store.put(prefix, new Marker(true, marker.run(), 0, marker.shape()).text());
                notes.accept("the keys stay for later runs; " + advice);
            } else if (found.equals(marker)) {
                Cleanup.deleteKeys(store, prefix, marker);
                // A read can overtake the writes that a run has given up, but those deletions have queued behind them.
                Cleanup.remove(store, prefix, marker);
            }
        } catch (BenchException e) {
            throw new BenchException("cannot clean up: " + e.getMessage() + "; " + advice, e);
        } finally {
            if (wasInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
