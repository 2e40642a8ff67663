package io.stele.gateway.http;

import io.stele.transport.metrics.MetricType;
import io.stele.transport.metrics.MetricsWriter;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.LongAdder;

/** Counts the results of health checks, for the metrics. Thread-safe. */
final class HealthCounts {
    private final LongAdder healthy = new LongAdder();
    private final LongAdder unhealthy = new LongAdder();
    /** The last result and the totals of each check, sorted by "root name". */
    private final Map<String, Check> checks = new TreeMap<>();

    private static final class Check {
        private final LongAdder passed = new LongAdder();
        private final LongAdder failed = new LongAdder();
        private final String type;
        private final String name;
        private volatile boolean lastPassed;

        Check(String root, String name) {
            type = root.substring(1);
            this.name = name;
        }

        MetricsWriter labels(MetricsWriter out) {
            return out.label("type", type).label("name", name);
        }
    }

    HealthCounts() {
        HealthChecks.CHECKS.forEach(
                (root, names) -> names.forEach(name -> checks.put(key(root, name), new Check(root, name))));
    }

    private static String key(String root, String name) {
        return root + ' ' + name;
    }

    void onHealth(boolean isHealthy) {
        (isHealthy ? healthy : unhealthy).increment();
    }

    void onCheck(String root, String name, boolean passed) {
        Check check = checks.get(key(root, name));
        (passed ? check.passed : check.failed).increment();
        check.lastPassed = passed;
    }

    void write(MetricsWriter out) {
        out.counter("etcd_server_health_success", "Successful /health checks.", healthy.sum());
        out.counter("etcd_server_health_failures", "Failed /health checks.", unhealthy.sum());
        out.family("etcd_server_healthcheck", "Last result of each check: 1 passed, 0 failed.", MetricType.GAUGE);
        checks.values().forEach(check -> check.labels(out).value(check.lastPassed ? 1 : 0));
        out.family("etcd_server_healthchecks_total", "Results of each check.", MetricType.COUNTER);
        for (Check check : checks.values()) {
            check.labels(out).label("status", "success").value(check.passed.sum());
            check.labels(out).label("status", "error").value(check.failed.sum());
        }
    }
}
