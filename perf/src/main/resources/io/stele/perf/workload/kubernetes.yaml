# Like three API servers: guarded updates, gets, and pages of lists. Each watches all objects.
operations:
  txn: 60
  get: 39
  list: 1
keys:
  count: 10000
  size: 64
values:
  size: 500
  size-max: 10KiB
list-limit: 500
watchers:
  prefix: 3
  connections: 3
leases:
  count: 3
  ttl: 15s
rate: 300
duration: 60s
thresholds:
  - txn p99 < 100ms
  - list p99 < 1s
  - watch p99 < 200ms
