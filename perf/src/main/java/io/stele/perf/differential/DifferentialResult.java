package io.stele.perf.differential;

import java.util.List;
import java.util.Map;

/**
 * The outcome of one run.
 *
 * @param etcdVersion the version that etcd reported
 * @param sent requests by type
 * @param refused of those, the ones that Stele refused
 * @param denied requests refused with "permission denied"
 * @param differences the first few: once the stores differ, most responses do
 * @param omissions what could not be compared with this version of etcd
 */
public record DifferentialResult(
        String etcdVersion,
        Map<String, Integer> sent,
        Map<String, Integer> refused,
        int denied,
        List<String> differences,
        List<String> omissions) {}
