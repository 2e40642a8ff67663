# 100 processes, each with a lease, take and release locks.
operations:
  lock: 100
keys:
  count: 1000
leases:
  count: 100
  ttl: 10s
rate: 200
duration: 30s
thresholds:
  - lock p99 < 100ms
  - keep-alive max < 1s
