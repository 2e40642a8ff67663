package io.stele.perf.guard;

import io.stele.perf.load.BenchException;
import io.stele.perf.load.Store;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.LongStream;

/** Removes the keys and leases that a {@link Marker} names, in requests of a bounded size. */
public final class Cleanup {
    private static final int PAGE_KEYS_MAX = 10_000;
    private static final int REVOCATIONS_MAX = 256;

    private Cleanup() {}

    /** Removes what runs have left at or below a prefix, and returns their prefixes. */
    public static List<String> clean(Store store, String parent) {
        List<String> cleaned = new ArrayList<>();
        forEachPage(
                store,
                parent,
                keys -> keys.stream()
                        .filter(key -> key.equals(parent) || key.endsWith("/"))
                        .forEach(prefix -> Marker.read(store, prefix).ifPresent(marker -> {
                            remove(store, prefix, marker);
                            cleaned.add(prefix);
                        })));
        return cleaned;
    }

    /** Keys of another shape, which another client has put under the prefix since the reservation, stay. */
    static void deleteKeys(Store store, String prefix, Marker marker) {
        Predicate<String> isOwn = Pattern.compile(Pattern.quote(prefix) + "(?:" + marker.shape() + ")")
                .asMatchPredicate();
        forEachPage(store, prefix, keys -> {
            int first = 0;
            for (int i = 0; i <= keys.size(); i++) {
                if (i == keys.size() || !isOwn.test(keys.get(i))) {
                    if (first < i) {
                        store.delete(keys.get(first), after(keys.get(i - 1)));
                    }
                    first = i + 1;
                }
            }
        });
    }

    /** The marker goes last, so that a later process can finish the work. */
    static void remove(Store store, String prefix, Marker marker) {
        revokeLeases(store, marker);
        deleteKeys(store, prefix, marker);
        if (Marker.read(store, prefix).equals(Optional.of(marker))) {
            store.delete(prefix, after(prefix));
        }
    }

    static void revokeLeases(Store store, Marker marker) {
        long[] leases =
                marker.leases() == 0 ? new long[0] : leases(store, marker).toArray();
        for (int from = 0; from < leases.length; from += REVOCATIONS_MAX) {
            Store.await(
                    CompletableFuture.allOf(Arrays.stream(leases, from, Math.min(leases.length, from + REVOCATIONS_MAX))
                            .mapToObj(store::revoke)
                            .toArray(CompletableFuture<?>[]::new)));
        }
    }

    private static LongStream leases(Store store, Marker marker) {
        long end = marker.run() + marker.leases();
        try {
            return store.leases().stream().mapToLong(id -> id).filter(id -> id >= marker.run() && id < end);
        } catch (BenchException e) {
            return LongStream.range(marker.run(), end); // not every user may list leases
        }
    }

    private static void forEachPage(Store store, String prefix, Consumer<List<String>> action) {
        List<String> keys = store.keys(prefix, end(prefix), PAGE_KEYS_MAX);
        while (!keys.isEmpty()) {
            action.accept(keys);
            keys = store.keys(after(keys.get(keys.size() - 1)), end(prefix), PAGE_KEYS_MAX);
        }
    }

    private static String after(String key) {
        return key + '\0';
    }

    /** A prefix ends in an ASCII character, which never wraps. */
    static String end(String prefix) {
        int last = prefix.length() - 1;
        return prefix.substring(0, last) + (char) (prefix.charAt(last) + 1);
    }
}
