# Prometheus alert rules for scrape jobs with "stele" in their name. See docs/monitoring.md.
# Each runbook_url points to the installed manual. Replace its prefix if you publish the manual on a web server.
groups:
  - name: stele
    rules:
      - alert: SteleMemberDown
        expr: up{job=~".*stele.*"} == 0
        for: 3m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} cannot be scraped. Check its process and exit code."
          runbook_url: "file:///opt/stele/docs/recovery.md#stelememberdown"

      - alert: SteleNoLeader
        expr: etcd_server_has_leader{job=~".*stele.*"} == 0 unless on (job, instance) stele_is_replica == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has no leader. It is cut off, or the cluster has lost its quorum."
          runbook_url: "file:///opt/stele/docs/recovery.md#stelenoleader"

      - alert: SteleCannotCommit
        expr: stele_commit_stalled{job=~".*stele.*"} == 1 unless on (job, instance) stele_is_replica == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} cannot commit writes. Its log and /health give the reason."
          runbook_url: "file:///opt/stele/docs/recovery.md#stelecannotcommit"

      - alert: SteleDataFilesLost
        expr: stele_data_files_lost{job=~".*stele.*"} == 1
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} takes no writes, because its files were deleted. Read /health before you restart it."
          runbook_url: "file:///opt/stele/docs/recovery.md#steledatafileslost"

      - alert: StelePeerUnreachable
        expr: etcd_network_active_peers{job=~".*stele.*"} < etcd_network_known_peers{job=~".*stele.*"}
        for: 3m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} cannot reach member {{ $labels.Remote }}. Check UDP and TCP on the peer port."
          runbook_url: "file:///opt/stele/docs/recovery.md#stelepeerunreachable"

      - alert: SteleFollowerLagging
        expr: stele_follower_lag_entries{job=~".*stele.*"} > 10000 unless on (job, instance, To) stele_replica_connected
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} leads member {{ $labels.To }} by {{ $value }} entries."
          runbook_url: "file:///opt/stele/docs/recovery.md#stelefollowerlagging"

      - alert: SteleReplicaBehind
        expr: stele_replica_behind{job=~".*stele.*"} == 1
        for: 3m
        labels: {severity: warning}
        annotations:
          summary: "The read replica {{ $labels.instance }} is behind or cut off, and serves only serializable reads."
          runbook_url: "file:///opt/stele/docs/recovery.md#stelereplicabehind"

      - alert: SteleReplicaUnreachable
        expr: stele_replica_connected{job=~".*stele.*"} == 0 and on (job, instance) etcd_server_is_leader == 1
        for: 3m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} cannot reach the read replica {{ $labels.To }}. The voters are not affected."
          runbook_url: "file:///opt/stele/docs/recovery.md#stelereplicaunreachable"

      - alert: SteleFrequentElections
        expr: increase(etcd_server_leader_changes_seen_total{job=~".*stele.*"}[30m]) > 5
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} sees frequent leader changes. Its log gives each cause."
          runbook_url: "file:///opt/stele/docs/recovery.md#stelefrequentelections"

      - alert: SteleSlowDisk
        expr: increase(stele_slow_fsyncs_total{job=~".*stele.*"}[2m]) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} keeps seeing WAL fsyncs of over 500 ms."
          runbook_url: "file:///opt/stele/docs/recovery.md#steleslowdisk"

      - alert: SteleProcessPauses
        expr: increase(stele_process_pauses_total{job=~".*stele.*"}[5m]) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} keeps pausing. Check CPU limits and swap."
          runbook_url: "file:///opt/stele/docs/recovery.md#steleprocesspauses"

      - alert: SteleSlowRequests
        expr: |
          rate(stele_slow_requests_total{job=~".*stele.*"}[5m])
          > 0.05 * sum without (type, result) (rate(stele_requests_total{job=~".*stele.*"}[5m]))
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} serves over 5% of requests slowly. Its log names the slow stage."
          runbook_url: "file:///opt/stele/docs/recovery.md#steleslowrequests"

      - alert: SteleFailingRequests
        expr: |
          sum without (type, result) (rate(stele_requests_total{job=~".*stele.*", result=~"Unavailable|DeadlineExceeded|Internal|DataLoss"}[5m]))
          > 0.02 * sum without (type, result) (rate(stele_requests_total{job=~".*stele.*"}[5m]))
          unless on (job, instance) stele_replica_behind == 1
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} fails over 2% of requests."
          runbook_url: "file:///opt/stele/docs/recovery.md#stelefailingrequests"

      - alert: SteleFenced
        expr: stele_fenced{job=~".*stele.*"} == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has damaged or diverged state and is waiting for a snapshot."
          runbook_url: "file:///opt/stele/docs/recovery.md#stelefenced"

      - alert: SteleOriginMismatch
        expr: stele_refused_peers{job=~".*stele.*"} > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has met a member of another cluster of the same name, or was declared lost."
          runbook_url: "file:///opt/stele/docs/recovery.md#steleoriginmismatch"

      - alert: SteleDivergedStateKept
        expr: stele_diverged_state_kept{job=~".*stele.*"} == 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has set aside a state that differed from the majority's."
          runbook_url: "file:///opt/stele/docs/recovery.md#steledivergedstatekept"

      - alert: SteleAlarmRaised
        expr: etcd_debugging_server_alarms{job=~".*stele.*"} == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} reports the {{ $labels.alarm_type }} alarm."
          runbook_url: "file:///opt/stele/docs/recovery.md#stelealarmraised"

      - alert: SteleLowSpace
        expr: |
          etcd_mvcc_db_total_size_in_use_in_bytes{job=~".*stele.*"} > 0.8 * etcd_server_quota_backend_bytes{job=~".*stele.*"}
          or stele_disk_free_bytes{job=~".*stele.*"} < 512 * 1024 * 1024
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is close to its quota or a full disk. Compact, or add space."
          runbook_url: "file:///opt/stele/docs/recovery.md#stelelowspace"

      - alert: SteleNoSpaceForRepair
        expr: stele_disk_free_bytes{job=~".*stele.*"} < stele_repair_needed_bytes{job=~".*stele.*"}
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has no room for a snapshot, so it cannot be repaired. Compact, or add space."
          runbook_url: "file:///opt/stele/docs/recovery.md#stelenospaceforrepair"

      - alert: SteleNoBackup
        expr: max by (job) (stele_backup_enabled{job=~".*stele.*"}) == 0
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "No member of {{ $labels.job }} writes a continuous backup."
          runbook_url: "file:///opt/stele/docs/recovery.md#stelenobackup"

      - alert: SteleBackupFailing
        expr: stele_backup_failing{job=~".*stele.*"} == 1 or stele_backup_lag_seconds{job=~".*stele.*"} > 60
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} cannot write its backup, or is over a minute behind. Its log gives the reason."
          runbook_url: "file:///opt/stele/docs/recovery.md#stelebackupfailing"

      - alert: SteleBackupDamaged
        expr: increase(stele_backup_damaged_files_total{job=~".*stele.*"}[1h]) > 0 or time() - (stele_backup_verified_timestamp_seconds{job=~".*stele.*"} > 0) > 3 * 86400
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} found a damaged file in its backup, or has not verified it for three days."
          runbook_url: "file:///opt/stele/docs/recovery.md#stelebackupdamaged"

      - alert: SteleCertificateExpiring
        expr: stele_certificate_expiry_timestamp_seconds{job=~".*stele.*"} - time() < 14 * 86400
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} uses a {{ $labels.use }} certificate with under 14 days left. Its log names it."
          runbook_url: "file:///opt/stele/docs/recovery.md#stelecertificateexpiring"

      - alert: SteleLowFileDescriptors
        expr: process_open_fds{job=~".*stele.*"} > 0.8 * process_max_fds{job=~".*stele.*"}
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} uses over 80% of its file descriptors."
          runbook_url: "file:///opt/stele/docs/recovery.md#stelelowfiledescriptors"

      - alert: SteleUpgradeUnfinished
        expr: stele_member_feature_level{job=~".*stele.*"} > stele_cluster_feature_level{job=~".*stele.*"}
        for: 1d
        labels: {severity: info}
        annotations:
          summary: "{{ $labels.instance }} supports a higher feature level than its cluster uses."
          runbook_url: "file:///opt/stele/docs/recovery.md#steleupgradeunfinished"
