# "critical" alerts should page an operator; "warning" alerts should only notify. docs/reference/metrics.md describes the
# metrics, and docs/run/alerts.md the response to each alert. Tests: promtool test rules alerts.test.yml
groups:
  - name: leasehold-cluster
    rules:
      - alert: LeaseholdQuorumLost
        expr: sum by (job) (up{job="leasehold"}) < floor(count by (job) (up{job="leasehold"}) / 2) + 1
        for: 15s
        labels:
          severity: critical
        annotations:
          summary: Only {{ $value }} members can be reached, too few to agree. Nothing is granted, renewed or ended.
      - alert: LeaseholdMemberDown
        expr: up{job="leasehold"} == 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: Member {{ $labels.instance }} cannot be reached.
      - alert: LeaseholdNoLeader
        expr: leasehold_raft_leader_known == 0
        for: 10s
        labels:
          severity: critical
        annotations:
          summary: Member {{ $labels.instance }} knows no leader; its clients wait.
      - alert: LeaseholdLeaderChangesOften
        expr: max by (job) (delta(leasehold_raft_term[15m])) > 4
        labels:
          severity: warning
        annotations:
          summary: "{{ $value | printf \"%.0f\" }} elections in 15 minutes. Look for slow disks, starved machines, a bad network."
      - alert: LeaseholdMemberBehind
        expr: scalar(max(leasehold_raft_committed_index)) - leasehold_raft_applied_index > 10000
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: Member {{ $labels.instance }} is {{ $value }} log entries behind.
      - alert: LeaseholdAlarmRaised
        expr: max by (job) (leasehold_alarms) > 0
        labels:
          severity: critical
        annotations:
          summary: The cluster is under an alarm (out of space, or damaged) and takes no writes. See etcdctl alarm list.

  - name: leasehold-leases
    rules:
      - alert: LeaseholdExpiryLate
        expr: histogram_quantile(0.99, sum by (job, le) (rate(leasehold_expiry_lag_seconds_bucket[5m]))) > 1
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: One lease in 100 ends more than {{ $value | humanizeDuration }} after its time.
      - alert: LeaseholdRenewalsFail
        expr: >
          sum by (job) (rate(leasehold_renewals_total{result="failed"}[1m]))
          / sum by (job) (rate(leasehold_renewals_total[1m])) > 0.01
        for: 30s
        labels:
          severity: critical
        annotations:
          summary: "{{ $value | humanizePercentage }} of renewals fail. Leases will end."
      - alert: LeaseholdRenewalsSlow
        expr: histogram_quantile(0.99, sum by (job, le) (rate(leasehold_renewal_duration_seconds_bucket[5m]))) > 0.5
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: One renewal in 100 takes {{ $value | humanizeDuration }} or more.
      - alert: LeaseholdCheckpointsLate
        expr: histogram_quantile(0.99, sum by (job, le) (rate(leasehold_checkpoint_lag_seconds_bucket[5m]))) > 5
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: Remaining times are recorded {{ $value | humanizeDuration }} late; a leader change would prolong leases by as much.
      - alert: LeaseholdLeaderStalls
        expr: increase(leasehold_stall_seconds_total[5m]) > 0.5
        labels:
          severity: warning
        annotations:
          summary: While it led, {{ $labels.instance }} did not run for {{ $value | humanizeDuration }} in 5 minutes.
      - alert: LeaseholdMassExpiry
        expr: >
          sum by (job) (increase(leasehold_revokes_total{reason="expired"}[1m])) > 100
          and sum by (job) (increase(leasehold_revokes_total{reason="expired"}[1m]))
          > 0.2 * max by (job) (leasehold_leases)
        labels:
          severity: warning
        annotations:
          summary: "{{ $value | printf \"%.0f\" }} leases expired within a minute. Have their holders lost the network?"

  - name: leasehold-resources
    rules:
      - alert: LeaseholdStateNearQuota
        # 80% of the default quota. Adjust this number if you set --quota-backend-bytes.
        expr: leasehold_state_size_bytes > 0.8 * 2147483648
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: The state of {{ $labels.instance }} takes {{ $value | humanize1024 }}B; at the quota nothing more is written.
      - alert: LeaseholdStorageErrors
        expr: leasehold_engine_rocksdb_background_errors > 0
        labels:
          severity: critical
        annotations:
          summary: RocksDB of {{ $labels.instance }} cannot write in the background. Look at its disk.
      - alert: LeaseholdDiskSpaceLow
        # A member counts as out of space below 256 MiB free, or below 5% of the disk if that is less.
        expr: leasehold_engine_disk_free_bytes < 2147483648 or predict_linear(leasehold_engine_disk_free_bytes[1h], 24 * 3600) < 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: The disk of {{ $labels.instance }} is full, or will be within a day.
      - alert: LeaseholdDiskFull
        expr: leasehold_engine_disk_free_bytes < 268435456
        labels:
          severity: critical
        annotations:
          summary: "{{ $value | humanize1024 }}B are left on the disk of {{ $labels.instance }}. Once a majority lacks space, grants and puts are refused."
      - alert: LeaseholdSnapshotDamaged
        expr: leasehold_engine_snapshot_files_damaged > 0
        labels:
          severity: critical
        annotations:
          summary: "{{ $value }} snapshot files of {{ $labels.instance }} are damaged on its disk."
      - alert: LeaseholdHeapNearLimit
        expr: jvm_memory_used_bytes{id="G1 Old Gen"} / jvm_memory_max_bytes{id="G1 Old Gen"} > 0.9
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: The heap of {{ $labels.instance }} is {{ $value | humanizePercentage }} full.
      - alert: LeaseholdFilesNearLimit
        expr: process_files_open_files{job="leasehold"} / process_files_max_files > 0.8
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: Member {{ $labels.instance }} has {{ $value | humanizePercentage }} of its file descriptors open.
      - alert: LeaseholdWatchersSlow
        expr: leasehold_watchers_slow > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $value }} watchers of {{ $labels.instance }} are behind."
      - alert: LeaseholdCertificateExpires
        expr: min by (job, instance) (leasehold_tls_certificate_expiry_seconds) - time() < 14 * 24 * 3600
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: A certificate of {{ $labels.instance }} is good for {{ $value | humanizeDuration }} more.
      - alert: LeaseholdTlsFilesRefused
        expr: increase(leasehold_tls_reloads_total{result="refused"}[1h]) > 0
        labels:
          severity: warning
        annotations:
          summary: New TLS files of the {{ $labels.port }} port of {{ $labels.instance }} cannot be used; the former stay in use.
      - alert: LeaseholdRevocationsOverdue
        expr: max by (job, instance) (leasehold_tls_revocations_overdue) > 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: The revocation list of {{ $labels.instance }} should have been replaced by now.
