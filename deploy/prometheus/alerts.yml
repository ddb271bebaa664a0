# "critical" alerts should page an operator; "warning" alerts should only notify. docs/reference/metrics.md describes
# the metrics, and docs/run/alerts.md the response to each alert. Tests: promtool test rules *.test.yml
#
# The recording rules have three levels:
#   leasehold:target:*   has the labels of a scrape, which differ between Prometheus setups.
#   leasehold:member:*   has one series for each member. For a pod, "job" is its StatefulSet and "instance" its name.
#   leasehold:cluster:*  has one series for each Leasehold cluster, identified by "cluster", "namespace" and "job".
groups:
  - name: leasehold-cluster
    rules:
      # The inputs of all rules that combine members. They share a name, so that a single rule can relabel them.
      - record: leasehold:target:signal
        labels:
          signal: up
        # A target is a member if it has ever exported a member's metrics, or if it has a member's labels.
        expr: |
          (up and leasehold_raft_leader_known)
          or (up == 0 and ignoring (signal) last_over_time(leasehold:target:signal{signal="up"}[1h]))
          or up{job="leasehold", pod="", kubernetes_pod_name=""}
          or up{container="leasehold", pod=~".+-[0-9]{1,3}"} == 0
          or up{app_kubernetes_io_name="leasehold", statefulset_kubernetes_io_pod_name!=""} == 0
          or up{leasehold_io_member="true"} == 0
      - record: leasehold:target:signal
        labels:
          signal: leader_known_raw
        expr: leasehold_raft_leader_known
      - record: leasehold:target:signal
        labels:
          signal: leader_known
        # 0 only after two scrapes without a leader, because one scrape can coincide with an election.
        expr: |
          (leasehold_raft_leader_known == 0 and idelta(leasehold_raft_leader_known[5m]) == 0)
          or leasehold_raft_leader_known * 0 + 1
      - record: leasehold:target:signal
        labels:
          signal: peers
        # Leaders and candidates keep contacting every other member. The counters of a removed member stop.
        expr: |
          count without (To) (
            (etcd_network_peer_sent_bytes_total and ignoring (To) leasehold_raft_leader_known)
            unless (
              idelta(etcd_network_peer_sent_bytes_total[5m]) == 0
              and idelta(etcd_network_peer_sent_failures_total[5m]) == 0
            )
          )
          or leasehold_raft_leader_known * 0
      - record: leasehold:target:signal
        labels:
          signal: leader
        expr: leasehold_raft_leader
      - record: leasehold:target:signal
        labels:
          signal: term
        expr: leasehold_raft_term > 0
      - record: leasehold:target:signal
        labels:
          signal: committed
        expr: leasehold_raft_committed_index
      - record: leasehold:target:signal
        labels:
          signal: applied
        expr: leasehold_raft_applied_index
      - record: leasehold:target:signal
        labels:
          signal: alarms
        expr: leasehold_alarms
      - record: leasehold:target:signal
        labels:
          signal: leases
        expr: leasehold_leases
      - record: leasehold:target:signal
        labels:
          signal: expired
        # With one scrape a minute, the range [1m] has too few samples. The last two scrapes replace it.
        expr: |
          increase(leasehold_revokes_total{reason="expired"}[1m])
          or (60 * irate(leasehold_revokes_total{reason="expired"}[3m]) and leasehold_revokes_total)
      - record: leasehold:target:signal
        labels:
          signal: renewals
        expr: |
          sum without (path) (
            rate(leasehold_renewals_total[1m]) or (irate(leasehold_renewals_total[3m]) and leasehold_renewals_total)
          )
      - record: leasehold:target:signal
        labels:
          signal: renewal_duration
        expr: rate(leasehold_renewal_duration_seconds_bucket[5m])
      - record: leasehold:target:signal
        labels:
          signal: expiry_lag
        expr: rate(leasehold_expiry_lag_seconds_bucket[5m])
      - record: leasehold:target:signal
        labels:
          signal: checkpoint_lag
        expr: rate(leasehold_checkpoint_lag_seconds_bucket[5m])

      # All but one scrape of a pod that several jobs scrape. Alerts on a single target leave these out.
      - record: leasehold:target:duplicate
        expr: |
          leasehold_raft_leader_known unless on (cluster, job, instance)
          topk by (cluster, namespace, pod) (1,
            label_replace(label_replace(leasehold_raft_leader_known * 0,
              "namespace", "$1", "kubernetes_namespace", "(.+)"),
              "pod", "$1", "kubernetes_pod_name", "(.+)")
          )
          unless leasehold_raft_leader_known{pod="", kubernetes_pod_name=""}

      # A pod's name survives a restart; its address and its other labels do not. The temporary label "target" keeps
      # two scrapes of one pod distinct until "max" merges them.
      - record: leasehold:member:signal
        expr: |
          leasehold:target:signal{pod="", kubernetes_pod_name=""}
          or max by (cluster, namespace, job, instance, signal, le, result) (
            label_replace(label_replace(label_replace(label_replace(label_join(
              leasehold:target:signal{pod!=""} or leasehold:target:signal{kubernetes_pod_name!=""},
              "target", "/", "job", "instance"),
              "namespace", "$1", "kubernetes_namespace", "(.+)"),
              "instance", "$1", "pod", "(.+)"),
              "instance", "$1", "kubernetes_pod_name", "(.+)"),
              "job", "$1", "instance", "(.+)-[0-9]{1,3}")
          )
      - record: leasehold:member:discovered_timestamp_seconds
        expr: group by (cluster, namespace, job, instance) (leasehold:member:signal{signal="up"}) * time()
      # Present while Prometheus reaches as many members as the leader has.
      - record: leasehold:cluster:complete_timestamp_seconds
        expr: |
          time() * group by (cluster, namespace, job) (
            sum by (cluster, namespace, job) (leasehold:member:signal{signal="up"})
            == 1 + max by (cluster, namespace, job) (
              leasehold:member:signal{signal="peers"}
              and ignoring (signal) leasehold:member:signal{signal="leader"} == 1
            )
          )

      # A rollout can change the label "cluster", but that label also separates equal names in two Kubernetes clusters.
      # The number of members with one name distinguishes the cases: a loss lowers it, and a new label does not.
      - record: leasehold:member:same_name
        expr: |
          group by (cluster, namespace, job, instance) (leasehold:member:discovered_timestamp_seconds)
          * ignoring (cluster) group_left () count without (cluster) (leasehold:member:discovered_timestamp_seconds)
      # The median ignores restarts, and a short overlap of the old and the new target.
      - record: leasehold:member:same_name_median
        expr: quantile_over_time(0.5, leasehold:member:same_name[15m]) and leasehold:member:same_name
      - record: leasehold:member:relabeled_timestamp_seconds
        expr: |
          time() * group by (cluster, namespace, job, instance) (
            (last_over_time(leasehold:member:same_name_median[1h]) unless leasehold:member:same_name)
            <= ignoring (cluster) group_left () count without (cluster) (leasehold:member:same_name)
          )
      # Has the old labels of each member that continues under new labels.
      - record: leasehold:member:relabeled
        expr: |
          last_over_time(leasehold:member:relabeled_timestamp_seconds[1d])
          > last_over_time(leasehold:member:discovered_timestamp_seconds[1d])

      # A member that leaves discovery counts as 0 for a day, or until its cluster is complete without it.
      - record: leasehold:member:up
        expr: |
          max by (cluster, namespace, job, instance) (leasehold:member:signal{signal="up"})
          or 0 * (
            last_over_time(leasehold:member:discovered_timestamp_seconds[1d])
            unless leasehold:member:relabeled
            unless
            last_over_time(leasehold:member:discovered_timestamp_seconds[1d])
              < ignoring (instance) group_left () last_over_time(leasehold:cluster:complete_timestamp_seconds[1d])
          )
      # A static target is down at once. A pod has two minutes to be scheduled, started, discovered and scraped.
      - record: leasehold:member:down
        expr: |
          group without (signal) (leasehold:target:signal{signal="up", pod="", kubernetes_pod_name=""} == 0)
          or on (cluster, namespace, job, instance) group by (cluster, namespace, job, instance) (
            leasehold:member:up and max_over_time(leasehold:member:up[2m]) == 0
            and last_over_time(leasehold:member:up[3h] offset 2m)
          )
      # A member in a crash loop answers some scrapes. A restart is a single failure, so it does not count.
      - record: leasehold:member:flapping
        expr: |
          group by (cluster, namespace, job, instance) (
            leasehold:member:up and avg_over_time(leasehold:member:up[10m]) < 0.6
            and resets(leasehold:member:up[10m]) >= 2
            and min_over_time(leasehold:member:up[3m]) == 0
            and last_over_time(leasehold:member:up[3h] offset 5m)
          )
      # Has the old labels of a cluster while only some of its members have new labels.
      - record: leasehold:cluster:relabeling
        expr: |
          group by (cluster, namespace, job) (leasehold:member:relabeled)
          and on (cluster, namespace, job) leasehold:member:up
      # The number of members that only their peers know, such as pods that were never scheduled.
      - record: leasehold:cluster:undiscovered
        expr: |
          1 + max by (cluster, namespace, job) (leasehold:member:signal{signal="peers"})
            - count by (cluster, namespace, job) (leasehold:member:up) > 0
          unless on (namespace, job) leasehold:cluster:relabeling
          or 0 * group by (cluster, namespace, job) (leasehold:member:up)
      # A StatefulSet without a running pod has no target. Only kube-state-metrics, if it is installed, shows it.
      - record: leasehold:cluster:unstarted
        expr: |
          group by (cluster, namespace, job) (label_replace(
            group by (cluster, namespace, statefulset) (
              kube_statefulset_replicas > 0 and kube_statefulset_replicas offset 5m > 0
              and max_over_time(kube_statefulset_status_replicas_ready[5m]) == 0
            )
            and on (cluster, namespace, statefulset) (
              kube_statefulset_replicas{statefulset=~"(.+-)?leasehold"}
              or label_replace(
                kube_pod_container_resource_requests{container="leasehold"}, "statefulset", "$1", "pod", "(.+)-[0-9]+"
              )
            ),
            "job", "$1", "statefulset", "(.+)"
          ))
          unless on (cluster, namespace, job) leasehold:member:up == 1
      - record: leasehold:cluster:majority_ready
        expr: |
          group by (cluster, namespace, job) (label_replace(
            group by (cluster, namespace, statefulset) (
              kube_statefulset_status_replicas_ready > kube_statefulset_replicas / 2
            ),
            "job", "$1", "statefulset", "(.+)"
          ))
          and on (namespace, job) leasehold:member:up
      # Evidence of a quorum from outside the cluster's own targets: ready pods, or a leader under the new labels.
      # kube-state-metrics lacks a "cluster" that is a pod's label. The name suffices then, if it is unique.
      - record: leasehold:cluster:quorum_confirmed
        expr: |
          leasehold:cluster:majority_ready
          or (
            group by (cluster, namespace, job) (leasehold:member:up)
            and on (namespace, job) leasehold:cluster:majority_ready{cluster=""}
            unless on (namespace, job) count without (cluster) (leasehold:member:up) > 1
          )
          or (leasehold:cluster:relabeling and on (namespace, job) leasehold:member:signal{signal="leader_known"} == 1)
      # Not the term of each member: that of a replaced member jumps without any election.
      - record: leasehold:cluster:term
        expr: max by (cluster, namespace, job) (leasehold:member:signal{signal="term"})

      - alert: LeaseholdQuorumLost
        # A known leader proves a majority, even if Prometheus cannot reach that majority. The second part finds
        # crash loops: for three minutes, no member knew a leader and no majority answered every scrape.
        expr: |
          (
            sum by (cluster, namespace, job) (leasehold:member:up)
              <= (count by (cluster, namespace, job) (leasehold:member:up) + leasehold:cluster:undiscovered) / 2
            and on (cluster, namespace, job) (leasehold:member:up == 1 or leasehold:member:down)
            unless on (cluster, namespace, job) leasehold:member:signal{signal="leader_known"} == 1
            unless leasehold:cluster:quorum_confirmed
          )
          or (
            sum by (cluster, namespace, job) (min_over_time(leasehold:member:up[3m]) and leasehold:member:up)
              <= (count by (cluster, namespace, job) (leasehold:member:up) + leasehold:cluster:undiscovered) / 2
            and on (cluster, namespace, job) last_over_time(leasehold:member:up[5m] offset 3m)
            unless on (cluster, namespace, job)
              max_over_time(leasehold:member:signal{signal="leader_known_raw"}[3m]) == 1
            unless leasehold:cluster:quorum_confirmed
          )
          or 0 * leasehold:cluster:unstarted
        for: 15s
        labels:
          severity: critical
        annotations:
          summary: Only {{ $value }} members can be reached, too few to agree. Nothing is granted, renewed or ended.
      - alert: LeaseholdMemberDown
        # A flapping static target keeps all its labels, so that it raises the same alert whether it is up or down.
        expr: |
          leasehold:member:down
          or on (cluster, namespace, job, instance) (
            group without (signal) (leasehold:member:signal{signal="up"})
            and on (cluster, namespace, job, instance) leasehold:member:flapping
          )
          or on (cluster, namespace, job, instance) leasehold:member:flapping
          or (
            min_over_time(leasehold:cluster:undiscovered[2m]) > 0
            and last_over_time(leasehold:cluster:undiscovered[3h] offset 2m)
          )
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: >-
            {{ if $labels.instance }}Member {{ $labels.instance }} cannot be reached.
            {{- else }}Prometheus has no target for {{ $value }} of the members.{{ end }}
      - alert: LeaseholdNoLeader
        expr: |
          max without (signal) (leasehold:target:signal{signal="leader_known"}) == 0
          unless on (cluster, job, instance) leasehold:target:duplicate
        for: 10s
        labels:
          severity: critical
        annotations:
          summary: >-
            Member {{ or $labels.pod $labels.kubernetes_pod_name $labels.instance }} knows no leader; its clients wait.
      - alert: LeaseholdLeaderChangesOften
        expr: delta(leasehold:cluster:term[15m]) > 4
        labels:
          severity: warning
        annotations:
          summary: >-
            {{ $value | printf "%.0f" }} elections in 15 minutes. Look for slow disks, starved machines, a bad network.
      - alert: LeaseholdMemberBehind
        expr: |
          max by (cluster, namespace, job) (leasehold:member:signal{signal="committed"})
          - on (cluster, namespace, job) group_right ()
          max without (signal) (leasehold:member:signal{signal="applied"}) > 10000
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: Member {{ $labels.instance }} is {{ $value }} log entries behind.
      - alert: LeaseholdStatesDiffer
        # A round in which the other member does not answer must not end the alert.
        expr: |
          max_over_time(leasehold_state_hash_mismatches[5m]) > 0
          unless on (cluster, job, instance) leasehold:target:duplicate
        labels:
          severity: critical
        annotations:
          summary: >-
            The state of {{ or $labels.pod $labels.kubernetes_pod_name $labels.instance }} differs from that of
            {{ $value }} of the other members. Run leasectl doctor.
      - alert: LeaseholdAlarmRaised
        expr: max by (cluster, namespace, job) (leasehold:member:signal{signal="alarms"}) > 0
        labels:
          severity: critical
        annotations:
          summary: The cluster is under an alarm (out of space, or damaged) and takes no writes. See etcdctl alarm list.

  - name: leasehold-leases
    rules:
      - alert: LeaseholdExpiryLate
        expr: |
          histogram_quantile(0.99,
            sum by (cluster, namespace, job, le) (leasehold:member:signal{signal="expiry_lag"})
          ) > 1
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: One lease in 100 ends more than {{ $value | humanizeDuration }} after its time.
      - alert: LeaseholdRenewalsFail
        expr: |
          sum by (cluster, namespace, job) (leasehold:member:signal{signal="renewals", result="failed"})
          / sum by (cluster, namespace, job) (leasehold:member:signal{signal="renewals"}) > 0.01
        for: 30s
        labels:
          severity: critical
        annotations:
          summary: "{{ $value | humanizePercentage }} of renewals fail. Leases will end."
      - alert: LeaseholdRenewalsSlow
        expr: |
          histogram_quantile(0.99,
            sum by (cluster, namespace, job, le) (leasehold:member:signal{signal="renewal_duration"})
          ) > 0.5
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: One renewal in 100 takes {{ $value | humanizeDuration }} or more.
      - alert: LeaseholdCheckpointsLate
        expr: |
          histogram_quantile(0.99,
            sum by (cluster, namespace, job, le) (leasehold:member:signal{signal="checkpoint_lag"})
          ) > 5
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: >-
            Remaining times are recorded {{ $value | humanizeDuration }} late; a leader change would prolong leases by
            as much.
      - alert: LeaseholdLeaderStalls
        expr: |
          increase(leasehold_stall_seconds_total[5m]) > 0.5
          unless on (cluster, job, instance) leasehold:target:duplicate
        labels:
          severity: warning
        annotations:
          summary: >-
            While it led, {{ or $labels.pod $labels.kubernetes_pod_name $labels.instance }} did not run for
            {{ $value | humanizeDuration }} in 5 minutes.
      - alert: LeaseholdMassExpiry
        expr: |
          (sum by (cluster, namespace, job) (leasehold:member:signal{signal="expired"}) > 100)
          > 0.2 * max by (cluster, namespace, job) (leasehold:member:signal{signal="leases"})
        labels:
          severity: warning
        annotations:
          summary: "{{ $value | printf \"%.0f\" }} leases expired within a minute. Have their holders lost the network?"

  - name: leasehold-resources
    rules:
      - alert: LeaseholdStateNearQuota
        expr: |
          leasehold_state_size_bytes > 0.8 * etcd_server_quota_backend_bytes
          unless on (cluster, job, instance) leasehold:target:duplicate
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: >-
            The state of {{ or $labels.pod $labels.kubernetes_pod_name $labels.instance }} takes
            {{ $value | humanize1024 }}B; at the quota nothing more is written.
      - alert: LeaseholdStorageErrors
        expr: |
          leasehold_engine_rocksdb_background_errors > 0
          unless on (cluster, job, instance) leasehold:target:duplicate
        labels:
          severity: critical
        annotations:
          summary: >-
            RocksDB of {{ or $labels.pod $labels.kubernetes_pod_name $labels.instance }} cannot write in the background.
            Look at its disk.
      - alert: LeaseholdDiskSpaceLow
        # A member counts as out of space below 256 MiB free, or below 5% of the disk if that is less.
        # The forecast needs a full hour of samples: a new pod writes much while it catches up.
        expr: |
          (
            leasehold_engine_disk_free_bytes < 2147483648
            or (
              predict_linear(leasehold_engine_disk_free_bytes[1h], 24 * 3600) < 0
              and leasehold_engine_disk_free_bytes and leasehold_engine_disk_free_bytes offset 1h
            )
          )
          unless on (cluster, job, instance) leasehold:target:duplicate
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: >-
            The disk of {{ or $labels.pod $labels.kubernetes_pod_name $labels.instance }} is full, or will be within a
            day.
      - alert: LeaseholdDiskFull
        expr: |
          leasehold_engine_disk_free_bytes < 268435456
          unless on (cluster, job, instance) leasehold:target:duplicate
        labels:
          severity: critical
        annotations:
          summary: >-
            {{ $value | humanize1024 }}B are left on the disk of
            {{ or $labels.pod $labels.kubernetes_pod_name $labels.instance }}. Once a majority lacks space, grants and
            puts are refused.
      - alert: LeaseholdSnapshotDamaged
        expr: |
          leasehold_engine_snapshot_files_damaged > 0
          unless on (cluster, job, instance) leasehold:target:duplicate
        labels:
          severity: critical
        annotations:
          summary: >-
            {{ $value }} snapshot files of {{ or $labels.pod $labels.kubernetes_pod_name $labels.instance }} are damaged
            on its disk.
      - alert: LeaseholdHeapNearLimit
        expr: |
          jvm_memory_used_bytes{id="G1 Old Gen"} / jvm_memory_max_bytes{id="G1 Old Gen"} > 0.9
          and ignoring (area, id) (leasehold_raft_leader_known or jvm_memory_max_bytes{job="leasehold"})
          unless on (cluster, job, instance) leasehold:target:duplicate
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: >-
            The heap of {{ or $labels.pod $labels.kubernetes_pod_name $labels.instance }} is
            {{ $value | humanizePercentage }} full.
      - alert: LeaseholdMemoryNearLimit
        expr: |
          leasehold_memory_used_bytes / leasehold_memory_limit_bytes > 0.7
          unless on (cluster, job, instance) leasehold:target:duplicate
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: >-
            The {{ $labels.kind }} on {{ or $labels.pod $labels.kubernetes_pod_name $labels.instance }} take
            {{ $value | humanizePercentage }} of their memory limit. At the limit, new ones are refused.
      - alert: LeaseholdFilesNearLimit
        expr: |
          process_files_open_files / process_files_max_files > 0.8
          and (leasehold_raft_leader_known or process_files_max_files{job="leasehold"})
          unless on (cluster, job, instance) leasehold:target:duplicate
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: >-
            Member {{ or $labels.pod $labels.kubernetes_pod_name $labels.instance }} has
            {{ $value | humanizePercentage }} of its file descriptors open.
      - alert: LeaseholdWatchersSlow
        expr: |
          leasehold_watchers_slow > 0
          unless on (cluster, job, instance) leasehold:target:duplicate
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: >-
            {{ $value }} watchers of {{ or $labels.pod $labels.kubernetes_pod_name $labels.instance }} are behind.
      - alert: LeaseholdCertificateExpires
        expr: |
          min without (port) (leasehold_tls_certificate_expiry_seconds) - time() < 14 * 24 * 3600
          unless on (cluster, job, instance) leasehold:target:duplicate
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: >-
            A certificate of {{ or $labels.pod $labels.kubernetes_pod_name $labels.instance }} is good for
            {{ $value | humanizeDuration }} more.
      - alert: LeaseholdTlsFilesRefused
        expr: |
          increase(leasehold_tls_reloads_total{result="refused"}[1h]) > 0 and leasehold_tls_reloads_total
          unless on (cluster, job, instance) leasehold:target:duplicate
        labels:
          severity: warning
        annotations:
          summary: >-
            New TLS files of the {{ $labels.port }} port of
            {{ or $labels.pod $labels.kubernetes_pod_name $labels.instance }} cannot be used; the former stay in use.
      - alert: LeaseholdRevocationsOverdue
        expr: |
          max without (port) (leasehold_tls_revocations_overdue) > 0
          unless on (cluster, job, instance) leasehold:target:duplicate
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: >-
            The revocation list of {{ or $labels.pod $labels.kubernetes_pod_name $labels.instance }} should have been
            replaced by now.
