package io.stele.perf.kubernetes;

import java.util.ArrayList;
import java.util.List;

/**
 * Violations: the first few are described and the others counted. All events that arrive after a bookmark which covers
 * them count as one violation, because etcd 3.4 before April 2023 constantly sends progress notifications ahead of
 * events (etcd-io/etcd issue 15220, fixed by 15237).
 */
final class Differences {
    private static final int TOLD_MAX = 10;

    private final List<String> told = new ArrayList<>();
    private long count;
    private long coveredCount;
    private String firstCovered;

    synchronized void add(String what) {
        count++;
        if (told.size() < TOLD_MAX) {
            told.add(what);
        }
    }

    /** An event arrived after a bookmark that covers its revision. */
    synchronized void addCovered(String what) {

        firstCovered = coveredCount == 0 ? what : firstCovered;
        coveredCount++;
    }

    synchronized List<String> list() {
        List<String> all = new ArrayList<>(told);
        long untold = count - told.size();
        if (untold > 0) {
            all.add("and " + untold + " more");
        }
        if (coveredCount > 0) {
            all.add(coveredCount + " events after a bookmark that covers them, the first: " + firstCovered);
        }
        return all;
    }
}
