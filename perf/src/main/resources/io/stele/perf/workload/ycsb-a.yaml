# After YCSB's workload A, update heavy. A record is one value, which an update replaces.
operations:
  get: 50
  put: 50
keys:
  count: 1000
  distribution: zipf
values:
  size: 1000
rate: 1000
duration: 30s
thresholds:
  - p99 < 50ms
