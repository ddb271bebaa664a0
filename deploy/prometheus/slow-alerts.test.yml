# Tests the alerts that take minutes to fire. One evaluation a minute keeps these tests fast.
rule_files:
  - alerts.yml
evaluation_interval: 1m
group_eval_order: [leasehold-cluster, leasehold-leases, leasehold-resources]
tests:
  - name: one election
    interval: 1m
    input_series:
      - series: 'leasehold_raft_term{job="leasehold",instance="n1"}'
        values: '3x10 4x20'
    alert_rule_test:
      - eval_time: 15m
        alertname: LeaseholdLeaderChangesOften
        exp_alerts: []
  - name: an election every minute
    interval: 1m
    input_series:
      - series: 'leasehold_raft_term{job="leasehold",instance="n1"}'
        values: '3+1x30'
    alert_rule_test:
      - eval_time: 20m
        alertname: LeaseholdLeaderChangesOften
        exp_alerts:
          - exp_labels:
              severity: warning
              job: leasehold
            exp_annotations:
              summary: "15 elections in 15 minutes. Look for slow disks, starved machines, a bad network."
  - name: leases end in time
    interval: 5s
    input_series:
      - series: 'leasehold_expiry_lag_seconds_bucket{job="leasehold",instance="n1",le="0.5"}'
        values: '0+100x120'
      - series: 'leasehold_expiry_lag_seconds_bucket{job="leasehold",instance="n1",le="1.0"}'
        values: '0+100x120'
      - series: 'leasehold_expiry_lag_seconds_bucket{job="leasehold",instance="n1",le="2.5"}'
        values: '0+100x120'
      - series: 'leasehold_expiry_lag_seconds_bucket{job="leasehold",instance="n1",le="+Inf"}'
        values: '0+100x120'
    alert_rule_test:
      - eval_time: 5m
        alertname: LeaseholdExpiryLate
        exp_alerts: []
  - name: leases end late
    interval: 5s
    input_series:
      - series: 'leasehold_expiry_lag_seconds_bucket{job="leasehold",instance="n1",le="0.5"}'
        values: '0+0x120'
      - series: 'leasehold_expiry_lag_seconds_bucket{job="leasehold",instance="n1",le="1.0"}'
        values: '0+0x120'
      - series: 'leasehold_expiry_lag_seconds_bucket{job="leasehold",instance="n1",le="2.5"}'
        values: '0+100x120'
      - series: 'leasehold_expiry_lag_seconds_bucket{job="leasehold",instance="n1",le="+Inf"}'
        values: '0+100x120'
    alert_rule_test:
      - eval_time: 5m
        alertname: LeaseholdExpiryLate
        exp_alerts:
          - exp_labels:
              severity: warning
              job: leasehold
            exp_annotations:
              summary: "One lease in 100 ends more than 2.485s after its time."
  - name: renewals are slow
    interval: 5s
    input_series:
      - series: 'leasehold_renewal_duration_seconds_bucket{job="leasehold",instance="n1",le="0.5"}'
        values: '0+0x120'
      - series: 'leasehold_renewal_duration_seconds_bucket{job="leasehold",instance="n1",le="1.0"}'
        values: '0+100x120'
      - series: 'leasehold_renewal_duration_seconds_bucket{job="leasehold",instance="n1",le="+Inf"}'
        values: '0+100x120'
    alert_rule_test:
      - eval_time: 2m
        alertname: LeaseholdRenewalsSlow
        exp_alerts: []
      - eval_time: 7m
        alertname: LeaseholdRenewalsSlow
        exp_alerts:
          - exp_labels:
              severity: warning
              job: leasehold
            exp_annotations:
              summary: "One renewal in 100 takes 995ms or more."
  - name: renewals are fast
    interval: 5s
    input_series:
      - series: 'leasehold_renewal_duration_seconds_bucket{job="leasehold",instance="n1",le="0.1"}'
        values: '0+100x120'
      - series: 'leasehold_renewal_duration_seconds_bucket{job="leasehold",instance="n1",le="0.5"}'
        values: '0+100x120'
      - series: 'leasehold_renewal_duration_seconds_bucket{job="leasehold",instance="n1",le="1.0"}'
        values: '0+100x120'
      - series: 'leasehold_renewal_duration_seconds_bucket{job="leasehold",instance="n1",le="+Inf"}'
        values: '0+100x120'
    alert_rule_test:
      - eval_time: 9m
        alertname: LeaseholdRenewalsSlow
        exp_alerts: []
  - name: remaining times are recorded late
    interval: 5s
    input_series:
      - series: 'leasehold_checkpoint_lag_seconds_bucket{job="leasehold",instance="n1",le="5.0"}'
        values: '0+0x120'
      - series: 'leasehold_checkpoint_lag_seconds_bucket{job="leasehold",instance="n1",le="10.0"}'
        values: '0+100x120'
      - series: 'leasehold_checkpoint_lag_seconds_bucket{job="leasehold",instance="n1",le="+Inf"}'
        values: '0+100x120'
    alert_rule_test:
      - eval_time: 2m
        alertname: LeaseholdCheckpointsLate
        exp_alerts: []
      - eval_time: 7m
        alertname: LeaseholdCheckpointsLate
        exp_alerts:
          - exp_labels:
              severity: warning
              job: leasehold
            exp_annotations:
              summary: "Remaining times are recorded 9.95s late; a leader change would prolong leases by as much."
  - name: a full heap, and one that was full for a moment
    interval: 5s
    input_series:
      - series: 'jvm_memory_used_bytes{job="leasehold",instance="n1",area="heap",id="G1 Old Gen"}'
        values: '95x90'
      - series: 'jvm_memory_max_bytes{job="leasehold",instance="n1",area="heap",id="G1 Old Gen"}'
        values: '100x90'
      - series: 'jvm_memory_used_bytes{job="leasehold",instance="n2",area="heap",id="G1 Old Gen"}'
        values: '95x10 40x80'
      - series: 'jvm_memory_max_bytes{job="leasehold",instance="n2",area="heap",id="G1 Old Gen"}'
        values: '100x90'
    alert_rule_test:
      - eval_time: 7m
        alertname: LeaseholdHeapNearLimit
        exp_alerts:
          - exp_labels:
              severity: warning
              job: leasehold
              instance: n1
              area: heap
              id: G1 Old Gen
            exp_annotations:
              summary: "The heap of n1 is 95% full."
  - name: a watcher that does not read, and one that caught up
    interval: 5s
    input_series:
      - series: 'leasehold_watchers_slow{job="leasehold",instance="n1"}'
        values: '1x90'
      - series: 'leasehold_watchers_slow{job="leasehold",instance="n2"}'
        values: '1x10 0x80'
    alert_rule_test:
      - eval_time: 7m
        alertname: LeaseholdWatchersSlow
        exp_alerts:
          - exp_labels:
              severity: warning
              job: leasehold
              instance: n1
            exp_annotations:
              summary: "1 watchers of n1 are behind."
  - name: a disk that fills up, one that will, and one that is full
    interval: 1m
    input_series:
      - series: 'leasehold_engine_disk_free_bytes{job="leasehold",instance="n1"}'
        values: '1073741824x90'
      - series: 'leasehold_engine_disk_free_bytes{job="leasehold",instance="n2"}'
        values: '107374182400-107374182x90'
      - series: 'leasehold_engine_disk_free_bytes{job="leasehold",instance="n3"}'
        values: '107374182400x70 134217728x20'
      - series: 'leasehold_engine_disk_free_bytes{job="leasehold",instance="n4"}'
        values: '107374182400x90'
    alert_rule_test:
      - eval_time: 65m
        alertname: LeaseholdDiskSpaceLow
        exp_alerts:
          - exp_labels:
              severity: warning
              job: leasehold
              instance: n1
            exp_annotations:
              summary: The disk of n1 is full, or will be within a day.
          - exp_labels:
              severity: warning
              job: leasehold
              instance: n2
            exp_annotations:
              summary: The disk of n2 is full, or will be within a day.
      - eval_time: 75m
        alertname: LeaseholdDiskFull
        exp_alerts:
          - exp_labels:
              severity: critical
              job: leasehold
              instance: n3
            exp_annotations:
              summary: "128MiB are left on the disk of n3. Once a majority lacks space, grants and puts are refused."
  - name: a certificate for ten days, a file that cannot be used, and a revocation list that nobody renews
    interval: 1m
    input_series:
      - series: 'leasehold_tls_certificate_expiry_seconds{job="leasehold",instance="n1",port="client"}'
        values: '864000x30'
      - series: 'leasehold_tls_certificate_expiry_seconds{job="leasehold",instance="n1",port="peer"}'
        values: '8640000x30'
      - series: 'leasehold_tls_certificate_expiry_seconds{job="leasehold",instance="n2",port="client"}'
        values: '8640000x30'
      - series: 'leasehold_tls_certificate_expiry_seconds{job="leasehold",instance="n3",port="client"}'
        values: '_x7 NaN NaN NaN NaN'
      - series: 'leasehold_tls_reloads_total{job="leasehold",instance="n1",port="peer",result="refused"}'
        values: '0x10 1x20'
      - series: 'leasehold_tls_reloads_total{job="leasehold",instance="n1",port="client",result="loaded"}'
        values: '0x10 1x20'
      - series: 'leasehold_tls_revocations_overdue{job="leasehold",instance="n1",port="client"}'
        values: '0x30'
      - series: 'leasehold_tls_revocations_overdue{job="leasehold",instance="n2",port="client"}'
        values: '1x30'
    alert_rule_test:
      - eval_time: 10m
        alertname: LeaseholdCertificateExpires
        exp_alerts:
          - exp_labels:
              severity: warning
              job: leasehold
              instance: n1
            exp_annotations:
              summary: A certificate of n1 is good for 9d 23h 50m 0s more.
      - eval_time: 9m
        alertname: LeaseholdTlsFilesRefused
        exp_alerts: []
      - eval_time: 20m
        alertname: LeaseholdTlsFilesRefused
        exp_alerts:
          - exp_labels:
              severity: warning
              job: leasehold
              instance: n1
              port: peer
              result: refused
            exp_annotations:
              summary: New TLS files of the peer port of n1 cannot be used; the former stay in use.
      - eval_time: 10m
        alertname: LeaseholdRevocationsOverdue
        exp_alerts:
          - exp_labels:
              severity: warning
              job: leasehold
              instance: n2
            exp_annotations:
              summary: The revocation list of n2 should have been replaced by now.
