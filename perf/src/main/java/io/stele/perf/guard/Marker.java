package io.stele.perf.guard;

import io.stele.perf.load.Store;
import java.security.SecureRandom;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The value of the key that equals a run's prefix. It tells any later process which keys and leases are the run's.
 *
 * @param isKept whether the run has ended and left its keys on purpose
 * @param run a random number, which is also the first of its consecutive lease IDs
 */
record Marker(boolean isKept, long run, int leases, String shape) {
    private static final Pattern FORM =
            Pattern.compile("stele-bench (running|kept) ([0-7][0-9a-f]{15}) leases=(\\d{1,9}) keys=(.*)");

    static Marker of(StoreFootprint footprint) {
        return new Marker(
                false, new SecureRandom().nextLong(1L << 60, 1L << 62), footprint.leases(), footprint.shape());
    }

    static Optional<Marker> read(Store store, String prefix) {
        return store.value(prefix)
                .map(FORM::matcher)
                .filter(Matcher::matches)
                .map(form -> new Marker(
                        form.group(1).equals("kept"),
                        Long.parseLong(form.group(2), 16),
                        Integer.parseInt(form.group(3)),
                        form.group(4)));
    }

    String text() {
        return "stele-bench " + (isKept ? "kept " : "running ") + Long.toHexString(run) + " leases=" + leases + " keys="
                + shape;
    }
}
