package io.stele.perf.guard;

import java.security.SecureRandom;

/**
 * What a run needs of a store.
 *
 * @param prefix where it would like its keys; printable ASCII
 * @param mayMove whether it takes a new prefix in the same directory if that one is in use
 * @param shape a regular expression for what follows the prefix in its keys
 * @param leases how many leases it grants at most
 * @param bytes an estimate of what it adds to the store, as far as that is known beforehand
 * @param keys how many keys it may create through its permit, each of which the clean-up turns into a tombstone
 */
public record StoreFootprint(
        String prefix, boolean mayMove, String shape, int leases, double bytes, long keys, int keyLength) {
    private static final int NAME_LENGTH = 4;

    /** For a run whose estimate covers all its writes and its clean-up. */
    public StoreFootprint(String prefix, boolean mayMove, String shape, int leases, double bytes) {
        this(prefix, mayMove, shape, leases, bytes, 0, 0);
    }

    /** The footprint of a run with a new prefix below the parent. */
    public static StoreFootprint under(String parent, String shape, int leases, double bytes) {
        return new StoreFootprint(newPrefix(parent), true, shape, leases, bytes);
    }

    /** The same footprint for a run that creates so many keys through its permit. */
    public StoreFootprint withKeys(long count, int length) {
        return new StoreFootprint(prefix, mayMove, shape, leases, bytes, count, length);
    }

    /** Unseeded, because generators with the same options must choose differently. */
    public static String newPrefix(String parent) {
        StringBuilder prefix = new StringBuilder(parent);
        new SecureRandom().ints(NAME_LENGTH, 'a', 'z' + 1).forEach(prefix::appendCodePoint);
        return prefix + "/";
    }

    /** Replaces the last directory, with a name of the same length so that the keys keep theirs. */
    StoreFootprint moved() {
        int start = prefix.lastIndexOf('/', prefix.length() - 2) + 1;
        StringBuilder other = new StringBuilder(prefix.substring(0, start));
        new SecureRandom().ints(prefix.length() - 1L - start, 'a', 'z' + 1).forEach(other::appendCodePoint);
        return new StoreFootprint(other + "/", true, shape, leases, bytes, keys, keyLength);
    }
}
