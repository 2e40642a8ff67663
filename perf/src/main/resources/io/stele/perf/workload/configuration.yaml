# Services read their settings, and watch them for the rare change.
operations:
  get: 95
  list: 3
  put: 2
keys:
  count: 1000
  distribution: zipf
values:
  size: 100
  size-max: 4KiB
list-limit: 50
watchers:
  prefix: 50
  key: 200
  connections: 5
rate: 1000
duration: 30s
thresholds:
  - get p99 < 20ms
  - put p99 < 50ms
  - watch p99 < 100ms
