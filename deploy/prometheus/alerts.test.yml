# Tests the alerts that fire within seconds. Run with: promtool test rules *.test.yml
rule_files:
  - alerts.yml
evaluation_interval: 10s
group_eval_order: [leasehold-cluster, leasehold-leases, leasehold-resources]
tests:
  - name: two of three members are gone
    interval: 5s
    input_series:
      - series: 'up{job="leasehold",instance="n1"}'
        values: '1x30'
      - series: 'up{job="leasehold",instance="n2"}'
        values: '1x6 0x24'
      - series: 'up{job="leasehold",instance="n3"}'
        values: '1x6 0x24'
    alert_rule_test:
      - eval_time: 30s
        alertname: LeaseholdQuorumLost
        exp_alerts: []
      - eval_time: 60s
        alertname: LeaseholdQuorumLost
        exp_alerts:
          - exp_labels:
              severity: critical
              job: leasehold
            exp_annotations:
              summary: "Only 1 members can be reached, too few to agree. Nothing is granted, renewed or ended."
  - name: one of three members is gone
    interval: 5s
    input_series:
      - series: 'up{job="leasehold",instance="n1"}'
        values: '1x60'
      - series: 'up{job="leasehold",instance="n2"}'
        values: '1x60'
      - series: 'up{job="leasehold",instance="n3"}'
        values: '0x60'
    alert_rule_test:
      - eval_time: 3m
        alertname: LeaseholdQuorumLost
        exp_alerts: []
      - eval_time: 30s
        alertname: LeaseholdMemberDown
        exp_alerts: []
      - eval_time: 2m
        alertname: LeaseholdMemberDown
        exp_alerts:
          - exp_labels:
              severity: warning
              job: leasehold
              instance: n3
            exp_annotations:
              summary: "Member n3 cannot be reached."
  - name: three of five members are left
    interval: 5s
    input_series:
      - series: 'up{job="leasehold",instance="n1"}'
        values: '1x60'
      - series: 'up{job="leasehold",instance="n2"}'
        values: '1x60'
      - series: 'up{job="leasehold",instance="n3"}'
        values: '1x60'
      - series: 'up{job="leasehold",instance="n4"}'
        values: '0x60'
      - series: 'up{job="leasehold",instance="n5"}'
        values: '0x60'
    alert_rule_test:
      - eval_time: 3m
        alertname: LeaseholdQuorumLost
        exp_alerts: []
  - name: an election, and a member that finds no leader
    interval: 5s
    input_series:
      - series: 'leasehold_raft_leader_known{job="leasehold",instance="n1"}'
        values: '1x5 0x1 1x30'
      - series: 'leasehold_raft_leader_known{job="leasehold",instance="n2"}'
        values: '1x5 0x30'
    alert_rule_test:
      - eval_time: 30s
        alertname: LeaseholdNoLeader
        exp_alerts: []
      - eval_time: 60s
        alertname: LeaseholdNoLeader
        exp_alerts:
          - exp_labels:
              severity: critical
              job: leasehold
              instance: n2
            exp_annotations:
              summary: "Member n2 knows no leader; its clients wait."
  - name: a member that does not keep up
    interval: 5s
    input_series:
      - series: 'leasehold_raft_committed_index{job="leasehold",instance="n1"}'
        values: '100000x60'
      - series: 'leasehold_raft_applied_index{job="leasehold",instance="n1"}'
        values: '100000x60'
      - series: 'leasehold_raft_applied_index{job="leasehold",instance="n2"}'
        values: '80000x60'
    alert_rule_test:
      - eval_time: 30s
        alertname: LeaseholdMemberBehind
        exp_alerts: []
      - eval_time: 2m
        alertname: LeaseholdMemberBehind
        exp_alerts:
          - exp_labels:
              severity: warning
              job: leasehold
              instance: n2
            exp_annotations:
              summary: "Member n2 is 20000 log entries behind."
  - name: an alarm
    interval: 5s
    input_series:
      - series: 'leasehold_alarms{job="leasehold",instance="n1"}'
        values: '0x5 1x20'
    alert_rule_test:
      - eval_time: 10s
        alertname: LeaseholdAlarmRaised
        exp_alerts: []
      - eval_time: 60s
        alertname: LeaseholdAlarmRaised
        exp_alerts:
          - exp_labels:
              severity: critical
              job: leasehold
            exp_annotations:
              summary: "The cluster is under an alarm (out of space, or damaged) and takes no writes. See etcdctl alarm list."
  - name: renewals that find no lease are answers, not failures
    interval: 5s
    input_series:
      - series: 'leasehold_renewals_total{job="leasehold",instance="n1",result="renewed",path="memory"}'
        values: '0+100x60'
      - series: 'leasehold_renewals_total{job="leasehold",instance="n1",result="not_found",path="waited"}'
        values: '0+100x60'
      - series: 'leasehold_renewals_total{job="leasehold",instance="n1",result="failed",path="waited"}'
        values: '0x60'
    alert_rule_test:
      - eval_time: 3m
        alertname: LeaseholdRenewalsFail
        exp_alerts: []
  - name: renewals fail
    interval: 5s
    input_series:
      - series: 'leasehold_renewals_total{job="leasehold",instance="n1",result="renewed",path="memory"}'
        values: '0+75x60'
      - series: 'leasehold_renewals_total{job="leasehold",instance="n1",result="failed",path="waited"}'
        values: '0+25x60'
    alert_rule_test:
      - eval_time: 3m
        alertname: LeaseholdRenewalsFail
        exp_alerts:
          - exp_labels:
              severity: critical
              job: leasehold
            exp_annotations:
              summary: "25% of renewals fail. Leases will end."
  - name: a leader that is paused
    interval: 5s
    input_series:
      - series: 'leasehold_stall_seconds_total{job="leasehold",instance="n1"}'
        values: '0x10 2x60'
      - series: 'leasehold_stall_seconds_total{job="leasehold",instance="n2"}'
        values: '0x70'
    alert_rule_test:
      - eval_time: 40s
        alertname: LeaseholdLeaderStalls
        exp_alerts: []
      - eval_time: 2m
        alertname: LeaseholdLeaderStalls
        exp_alerts:
          - exp_labels:
              severity: warning
              job: leasehold
              instance: n1
            exp_annotations:
              summary: "While it led, n1 did not run for 2s in 5 minutes."
  - name: leases expire all the time
    interval: 5s
    input_series:
      - series: 'leasehold_revokes_total{job="leasehold",instance="n1",reason="expired"}'
        values: '0+50x30'
      - series: 'leasehold_leases{job="leasehold",instance="n1"}'
        values: '100000x30'
    alert_rule_test:
      - eval_time: 2m
        alertname: LeaseholdMassExpiry
        exp_alerts: []
  - name: half of all leases expire
    interval: 5s
    input_series:
      - series: 'leasehold_revokes_total{job="leasehold",instance="n1",reason="expired"}'
        values: '0x20 5000x3'
      - series: 'leasehold_leases{job="leasehold",instance="n1"}'
        values: '10000x20 5000x3'
    alert_rule_test:
      - eval_time: 60s
        alertname: LeaseholdMassExpiry
        exp_alerts: []
      - eval_time: 110s
        alertname: LeaseholdMassExpiry
        exp_alerts:
          - exp_labels:
              severity: warning
              job: leasehold
            exp_annotations:
              summary: "5000 leases expired within a minute. Have their holders lost the network?"
  - name: a state near the quota, and one that is not
    interval: 5s
    input_series:
      - series: 'leasehold_state_size_bytes{job="leasehold",instance="n1"}'
        values: '1800000000x30'
      - series: 'etcd_server_quota_backend_bytes{job="leasehold",instance="n1"}'
        values: '2147483648x30'
      - series: 'leasehold_state_size_bytes{job="leasehold",instance="n2"}'
        values: '6800000000x30'
      - series: 'etcd_server_quota_backend_bytes{job="leasehold",instance="n2"}'
        values: '8589934592x30'
    alert_rule_test:
      - eval_time: 2m
        alertname: LeaseholdStateNearQuota
        exp_alerts:
          - exp_labels:
              severity: warning
              job: leasehold
              instance: n1
            exp_annotations:
              summary: "The state of n1 takes 1.676GiB; at the quota nothing more is written."
  - name: watchers leak, and locks peak for a moment
    interval: 5s
    input_series:
      - series: 'leasehold_memory_used_bytes{job="leasehold",instance="n1",kind="watchers"}'
        values: '75x30'
      - series: 'leasehold_memory_limit_bytes{job="leasehold",instance="n1",kind="watchers"}'
        values: '100x30'
      - series: 'leasehold_memory_used_bytes{job="leasehold",instance="n1",kind="locks"}'
        values: '10x20 90x10'
      - series: 'leasehold_memory_limit_bytes{job="leasehold",instance="n1",kind="locks"}'
        values: '100x30'
    alert_rule_test:
      - eval_time: 2m
        alertname: LeaseholdMemoryNearLimit
        exp_alerts:
          - exp_labels:
              severity: warning
              job: leasehold
              instance: n1
              kind: watchers
            exp_annotations:
              summary: "The watchers on n1 take 75% of their memory limit. At the limit, new ones are refused."
  - name: a disk that fails
    interval: 5s
    input_series:
      - series: 'leasehold_engine_rocksdb_background_errors{job="leasehold",instance="n1"}'
        values: '0x3 1x10'
      - series: 'leasehold_engine_rocksdb_background_errors{job="leasehold",instance="n2"}'
        values: '0x13'
    alert_rule_test:
      - eval_time: 10s
        alertname: LeaseholdStorageErrors
        exp_alerts: []
      - eval_time: 30s
        alertname: LeaseholdStorageErrors
        exp_alerts:
          - exp_labels:
              severity: critical
              job: leasehold
              instance: n1
            exp_annotations:
              summary: "RocksDB of n1 cannot write in the background. Look at its disk."
  - name: file descriptors run out
    interval: 5s
    input_series:
      - series: 'process_files_open_files{job="leasehold",instance="n1"}'
        values: '90x30'
      - series: 'process_files_max_files{job="leasehold",instance="n1"}'
        values: '100x30'
      - series: 'process_files_open_files{job="leasehold",instance="n2"}'
        values: '50x30'
      - series: 'process_files_max_files{job="leasehold",instance="n2"}'
        values: '100x30'
    alert_rule_test:
      - eval_time: 2m
        alertname: LeaseholdFilesNearLimit
        exp_alerts:
          - exp_labels:
              severity: warning
              job: leasehold
              instance: n1
            exp_annotations:
              summary: "Member n1 has 90% of its file descriptors open."
  - name: a member that finds another state for one round
    interval: 5s
    input_series:
      - series: 'leasehold_state_hash_mismatches{job="leasehold",instance="n1"}'
        values: '2x12 0x80'
      - series: 'leasehold_state_hash_mismatches{job="leasehold",instance="n2"}'
        values: '0x92'
    alert_rule_test:
      - eval_time: 3m
        alertname: LeaseholdStatesDiffer
        exp_alerts:
          - exp_labels:
              severity: critical
              job: leasehold
              instance: n1
            exp_annotations:
              summary: "The state of n1 differs from that of 2 of the other members. Run leasectl doctor."
      - eval_time: 7m
        alertname: LeaseholdStatesDiffer
        exp_alerts: []
  - name: a member whose disk has damaged its snapshot
    interval: 5s
    input_series:
      - series: 'leasehold_engine_snapshot_files_damaged{job="leasehold",instance="n1"}'
        values: '2x30'
      - series: 'leasehold_engine_snapshot_files_damaged{job="leasehold",instance="n2"}'
        values: '0x30'
    alert_rule_test:
      - eval_time: 1m
        alertname: LeaseholdSnapshotDamaged
        exp_alerts:
          - exp_labels:
              severity: critical
              job: leasehold
              instance: n1
            exp_annotations:
              summary: "2 snapshot files of n1 are damaged on its disk."
