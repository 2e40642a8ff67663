package io.stele.perf.lists;

import org.HdrHistogram.Histogram;

/**
 * The measurements of concurrent large lists.
 *
 * @param putsBefore put latencies without lists
 * @param putsBeside put latencies during the lists
 * @param listTimes from the request to the last byte
 * @param listBytes of one list
 * @param wrongLists lists that failed or had the wrong length
 * @param residentBefore the server's memory before the lists; 0 if unknown
 * @param residentMax its peak during the lists
 * @param heldBefore the same without file-backed pages
 * @param heldMax the same without file-backed pages
 */
public record ListsResult(
        Histogram putsBefore,
        Histogram putsBeside,
        Histogram listTimes,
        long listBytes,
        int wrongLists,
        String firstWrong,
        long residentBefore,
        long residentMax,
        long heldBefore,
        long heldMax) {}
