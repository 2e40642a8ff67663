# For `promtool test rules`: a replica that is cut off raises its own two warnings, and none of a voter's alerts.
rule_files: [../../deploy/alerts.yaml]
evaluation_interval: 1m
tests:
  - interval: 1m
    input_series:
      - {series: 'stele_is_replica{job="stele", instance="replica"}', values: 1x20}
      - {series: 'stele_replica_behind{job="stele", instance="replica"}', values: 1x20}
      - {series: 'etcd_server_has_leader{job="stele", instance="replica"}', values: 0x20}
      - {series: 'stele_commit_stalled{job="stele", instance="replica"}', values: 1x20}
      - {series: 'stele_requests_total{job="stele", instance="replica", type="put", result="Unavailable"}', values: 0+60x20}

      - {series: 'etcd_server_is_leader{job="stele", instance="leader"}', values: 1x20}
      - {series: 'stele_replica_connected{job="stele", instance="leader", To="replica"}', values: 0x20}
      - {series: 'stele_follower_lag_entries{job="stele", instance="leader", To="replica"}', values: 20000x20}
      - {series: 'stele_follower_lag_entries{job="stele", instance="leader", To="voter"}', values: 20000x20}

      - {series: 'stele_is_replica{job="stele", instance="voter"}', values: 0x20}
      - {series: 'stele_replica_behind{job="stele", instance="voter"}', values: 0x20}
      - {series: 'stele_replica_connected{job="stele", instance="voter", To="replica"}', values: 0x20}
      - {series: 'etcd_server_is_leader{job="stele", instance="voter"}', values: 0x20}
      - {series: 'etcd_server_has_leader{job="stele", instance="voter"}', values: 0x20}
      - {series: 'stele_commit_stalled{job="stele", instance="voter"}', values: 1x20}
      - {series: 'stele_requests_total{job="stele", instance="voter", type="put", result="Unavailable"}', values: 0+60x20}
    promql_expr_test:
      - expr: sum by (alertname, instance, To) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="SteleReplicaBehind", instance="replica"}', value: 1}
          - {labels: '{alertname="SteleReplicaUnreachable", instance="leader", To="replica"}', value: 1}
          - {labels: '{alertname="SteleFollowerLagging", instance="leader", To="voter"}', value: 1}
          - {labels: '{alertname="SteleNoLeader", instance="voter"}', value: 1}
          - {labels: '{alertname="SteleCannotCommit", instance="voter"}', value: 1}
          - {labels: '{alertname="SteleFailingRequests", instance="voter"}', value: 1}
