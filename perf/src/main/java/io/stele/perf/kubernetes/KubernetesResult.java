package io.stele.perf.kubernetes;

import java.util.List;
import java.util.Map;
import org.HdrHistogram.ConcurrentHistogram;

/**
 * The measurements of one server.
 *
 * @param rates operations per second, by the name of their latency histogram
 * @param expiredLists paged lists that a compaction overtook
 * @param differences the first few violations
 */
public record KubernetesResult(
        Map<String, ConcurrentHistogram> times,
        Map<String, Double> rates,
        long residentBytes,
        long heldBytes,
        long expiredLists,
        long differenceCount,
        List<String> differences) {}
