# Many instances of a service. Each has its own connection, keeps a key under a lease, and watches the configuration.
fleet:
  clients: 1000
  ttl: 30s
  watches: 1
  write-every: 10s
  change-every: 10s
  reconnect: false
warm-up: 5s
duration: 30s
thresholds:
  - put p99 < 5s
  - watch max < 10s
