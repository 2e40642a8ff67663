package io.stele.systemtests.differential;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/** The features and fixes of the etcd under comparison. */
record EtcdVersion(String text) {
    boolean hasRangeStream() {
        return isAtLeast(7, 0);
    }

    /** Whether it has the fixes for CVE-2026-33343, CVE-2026-33413 and CVE-2026-44283. */
    boolean checksAllPermissions() {
        return isAtLeast(6, 11) || (isAtLeast(5, 30) && !isAtLeast(6, 0));
    }

    /** What a run against this version leaves out. */
    List<String> omissions(boolean auth) {
        List<String> omissions = new ArrayList<>();
        if (!hasRangeStream()) {
            omissions.add("RangeStream, which is new in etcd 3.7");
        }
        if (auth) {
            omissions.add("permissions for a range that ends at or before its key: sent as root only, because etcd"
                    + " denies some for which Stele returns an empty result");
        }
        if (auth && !checksAllPermissions()) {
            omissions.add("permission checks that this etcd lacks: nested transactions, puts with prev_kv or a"
                    + " lease in transactions, and most lease and maintenance calls were sent as root only");
        }
        return omissions;
    }

    boolean isAtLeast(int minor, int patch) {
        int[] numbers = Stream.of(text.split("\\D+", -1))
                .limit(3)
                .mapToInt(Integer::parseInt)
                .toArray();
        return Arrays.compare(numbers, new int[] {3, minor, patch}) >= 0;
    }
}
