package io.stele.perf.dev.differential;

import java.util.List;
import java.util.Map;

/**
 * The outcome of one run.
 *
 * @param etcdVersion the version that etcd reported
 * @param sent requests by type
 * @param refused of those, the ones that Stele refused
 * @param denied requests refused with "permission denied"
 * @param explained differences with a known cause, counted by cause
 * @param differences the first few others: once the stores differ, most responses do
 * @param omissions what could not be compared with this version of etcd
 */
public record DifferentialResult(
        String etcdVersion,
        Map<String, Integer> sent,
        Map<String, Integer> refused,
        int denied,
        Map<String, Integer> explained,
        List<String> differences,
        List<String> omissions) {}
