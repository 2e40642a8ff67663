package io.stele.client.etcd;

import java.util.Arrays;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** What a release of etcd can do. An empty text stands for one that tells its version only after a login. */
record EtcdVersion(String text) {
    private static final Pattern NUMBERS = Pattern.compile("(\\d{1,4})\\.(\\d{1,4})\\.(\\d{1,4})");

    /** Older releases may answer a progress request before they have sent the events up to that revision. */
    boolean ordersProgress() {
        // The releases that require a login for their status are all newer than the fix.
        return text.isEmpty() || isAtLeast(5, 13) || (isAtLeast(4, 31) && !isAtLeast(5, 0));
    }

    /** etcd 3.4 ignores the hash, and would set an empty password. */
    boolean takesPasswordHashes() {
        return isAtLeast(5, 0);
    }

    private boolean isAtLeast(int minor, int patch) {
        Matcher numbers = NUMBERS.matcher(text);
        if (!numbers.lookingAt()) {
            return false;
        }
        int[] own = IntStream.rangeClosed(1, 3)
                .map(i -> Integer.parseInt(numbers.group(i)))
                .toArray();
        return Arrays.compare(own, new int[] {3, minor, patch}) >= 0;
    }
}
