# After YCSB's workload B, read mostly. A record is one value, which an update replaces.
operations:
  get: 95
  put: 5
keys:
  count: 1000
  distribution: zipf
values:
  size: 1000
rate: 1000
duration: 30s
thresholds:
  - p99 < 50ms
