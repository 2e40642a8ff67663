package io.stele.node.auth;

/** A leaky bucket of failed logins for each key: a burst is free, then one more failure is allowed per interval. */
final class FailureThrottle {
    private static final int KEYS_MAX = 4096;

    private final LruCache<String, Long> drainedNs = new LruCache<>(KEYS_MAX);
    private final int burst;
    private final long intervalNs;

    FailureThrottle(int burst, long intervalNs) {
        this.burst = burst;
        this.intervalNs = intervalNs;
    }

    boolean isThrottled(String key, long nowNs) {
        return backlogNs(key, nowNs) > (burst - 1) * intervalNs;
    }

    void onFailure(String key, long nowNs) {
        drainedNs.put(key, nowNs + backlogNs(key, nowNs) + intervalNs);
    }

    private long backlogNs(String key, long nowNs) {
        Long drained = drainedNs.get(key);
        return drained == null ? 0 : Math.max(0, drained - nowNs);
    }
}
