# Alert rules for Prometheus. The scrape job may have any name and may cover several clusters, which the label
# "identity" of ukehi_voters tells apart. The runbook that each alert names says what to do. It is a page of Ukehi's
# manual, which is not in this package, but in the directory src/site/markdown of the source.
#
#   scrape_configs:
#     - job_name: ukehi
#       static_configs: [{targets: ["host1:9101", "host2:9101", "host3:9101"]}]
#   rule_files: [prometheus-alerts.yml]
groups:
  - name: ukehi
    rules:
      - alert: UkehiNoLeader
        # Leaves out members whose identity is all zeros, because they are waiting to be added to a cluster.
        # A member has no ukehi_voters while it reads its log, or if it runs 0.2.0. Such members count only if no
        # other member of their job and group has that metric.
        expr: >-
          max by (job, cluster, identity, group) (
            ukehi_leader_id * on (job, instance, group) group_left (identity) (ukehi_voters >= bool 0)
            or on (job, group) ukehi_leader_id) <= 0
          unless on (job, identity) ukehi_voters{identity="0000000000000000"}
        for: 10s
        labels: {severity: critical}
        annotations:
          summary: "No member of cluster {{ $labels.identity }} in {{ $labels.job }} knows a leader: commands wait"
          runbook: monitoring.md#alerts
      - alert: UkehiMemberDown
        # A member that stops at each start answers some scrapes, and a program outlives its embedded member.
        expr: >-
          up{job="ukehi"} == 0 or up{app="ukehi"} == 0
          or (up == 0 or changes(up[5m]) > 4) and on (job, instance) last_over_time(ukehi_term[1d])
          or ukehi_role{role="stopped"} == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} does not answer, or has stopped"
          runbook: monitoring.md#alerts
      - alert: UkehiMemberMissing
        # UkehiMemberDown misses a pod that is gone, because Prometheus no longer has it as a target.
        expr: >-
          count by (job, identity, group) (ukehi_voters{identity!="0000000000000000"})
          < max by (job, identity, group) (ukehi_voters)
          unless on (job, group) (ukehi_leader_id unless on (job, instance, group) ukehi_voters)
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Only {{ $value }} members of cluster {{ $labels.identity }} in {{ $labels.job }} answer"
          runbook: monitoring.md#alerts
      - alert: UkehiNoSpareVoter
        # Only the leader counts voters. The maximum over all members keeps the alert's time through a change of leader.
        expr: >-
          max by (job, identity, group) (
            ukehi_voters * on (job, instance, group) group_left () (ukehi_voters_up_to_date > bool 0)
            and on (job, instance, group) ukehi_voters_spare == 0) > 2
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "Cluster {{ $labels.identity }} in {{ $labels.job }} stops if one more member fails"
          runbook: monitoring.md#alerts
      - alert: UkehiVoterNotUpToDate
        expr: >-
          max by (job, identity, group) (
            ukehi_voters - on (job, instance, group) group_left () (ukehi_voters_up_to_date > 0)) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} voters of cluster {{ $labels.identity }} in {{ $labels.job }} do not count for a majority"
          runbook: monitoring.md#alerts
      - alert: UkehiMemberReplaced
        expr: ukehi_replaced > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has lost its log, and must be removed and added again"
          runbook: monitoring.md#alerts
      - alert: UkehiMemberBehind
        expr: ukehi_leader_commit_index - ukehi_applied_index > 10000
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is {{ $value }} entries behind the leader"
          runbook: monitoring.md#alerts
      - alert: UkehiLearnerBehind
        expr: ukehi_learner_delay_seconds > 10
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "A learner of {{ $labels.instance }} is {{ $value | humanizeDuration }} behind"
          runbook: monitoring.md#alerts
      - alert: UkehiMemberInDoubt
        expr: ukehi_doubtful_index > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} may have lost acknowledged entries, and does not vote"
          runbook: monitoring.md#alerts
      - alert: UkehiDamage
        expr: ukehi_damaged_index > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has a damaged entry that the others have not repaired"
          runbook: monitoring.md#alerts
      - alert: UkehiStatesDiffer
        expr: ukehi_different_index > 0 or increase(ukehi_state_differences_total[15m]) > 0
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has found that the members' states differ"
          runbook: monitoring.md#alerts
      - alert: UkehiCommandFailed
        expr: ukehi_undecided_index > 0 or increase(ukehi_entries_failed_total[15m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "A command or an event has failed in the state machine of {{ $labels.instance }}"
          runbook: monitoring.md#alerts
      - alert: UkehiErrors
        # A kind of error has no series before it happens, and increase() does not count the first value of a series.
        expr: increase(ukehi_errors_total[5m]) > 0 or (ukehi_errors_total unless ukehi_errors_total offset 5m) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} reports errors of kind {{ $labels.kind }}: see its log"
          runbook: monitoring.md#alerts
      - alert: UkehiRepeatedElections
        # Counts for each member and group. In a rolling restart, each member stands for election once or twice.
        expr: increase(ukehi_elections_total[10m]) > 3
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} stands for election again and again"
          runbook: monitoring.md#alerts
      - alert: UkehiStoreNearlyFull
        expr: ukehi_state_size_bytes / (ukehi_state_limit_bytes > 0) > 0.8
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "The store of {{ $labels.instance }} is {{ $value | humanizePercentage }} full"
          runbook: monitoring.md#alerts
      - alert: UkehiKeysNearlyFull
        expr: ukehi_keys_used_bytes / (ukehi_keys_limit_bytes > 0) > 0.8
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "The table of request keys of {{ $labels.instance }} is {{ $value | humanizePercentage }} full"
          runbook: monitoring.md#alerts
      # The present rate needs more room than there is. A member that replays its log also adds keys quickly, so the rate
      # must have lasted for five minutes, unless the table would be full within ten. A window of three minutes has two
      # samples with the default scrape interval.
      - alert: UkehiKeysWillBeFull
        expr: >-
          rate(ukehi_keys_added_bytes_total[3m]) * ukehi_keys_retention_seconds / (ukehi_keys_limit_bytes > 0) > 1
          and (predict_linear(ukehi_keys_used_bytes[3m], 600) > ukehi_keys_limit_bytes
          or min_over_time(rate(ukehi_keys_added_bytes_total[3m])[5m:1m]) * ukehi_keys_retention_seconds
          > ukehi_keys_limit_bytes and ukehi_keys_added_bytes_total offset 5m)
        for: 30s
        labels: {severity: warning}
        annotations:
          summary: "At the present rate, the request keys of {{ $labels.instance }} need {{ $value | humanizePercentage }} of their room"
          runbook: monitoring.md#alerts
      - alert: UkehiSenderUnused
        expr: ukehi_senders_idle_seconds > 7 * 86400
        labels: {severity: info}
        annotations:
          summary: "{{ $labels.instance }} keeps a sender's name that nobody has used for a week"
          runbook: monitoring.md#alerts
      - alert: UkehiDiskNearlyFull
        expr: ukehi_disk_free_bytes / ukehi_disk_size_bytes < 0.1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The disk of {{ $labels.instance }} has {{ $value | humanizePercentage }} left"
          runbook: monitoring.md#alerts
      - alert: UkehiDiskFull
        # A member with a large state refuses entries long before UkehiDiskNearlyFull, to keep room for its snapshot.
        expr: ukehi_disk_full == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} refuses entries, because its disk is full"
          runbook: monitoring.md#alerts
      - alert: UkehiSharedMemoryNearlyFull
        expr: ukehi_shared_memory_free_bytes / ukehi_shared_memory_size_bytes < 0.1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has little shared memory left, and crashes when that is full"
          runbook: monitoring.md#alerts
      - alert: UkehiArchiveBehind
        expr: ukehi_archive_lag_seconds > 30
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "The archive of {{ $labels.instance }} is {{ $value | humanizeDuration }} behind"
          runbook: monitoring.md#alerts
      - alert: UkehiArchiveGap
        expr: ukehi_archive_gaps_total > 0 unless ukehi_archive_gaps_total == ukehi_archive_gaps_total offset 1h
        labels: {severity: warning}
        annotations:
          summary: "The archive of {{ $labels.instance }} lacks entries that this member no longer has"
          runbook: monitoring.md#alerts
      - alert: UkehiClockOffset
        expr: abs(ukehi_clock_offset_seconds) > 5
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Cluster time at {{ $labels.instance }} differs from the clocks by {{ $value | humanizeDuration }}"
          runbook: monitoring.md#alerts
      - alert: UkehiSlowDisk
        expr: histogram_quantile(0.99, rate(ukehi_force_duration_seconds_bucket[5m])) > 0.05
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The disk of {{ $labels.instance }} takes {{ $value | humanizeDuration }} (p99) to fsync"
          runbook: monitoring.md#alerts
      - alert: UkehiSlowCommits
        expr: histogram_quantile(0.99, rate(ukehi_commit_duration_seconds_bucket[5m])) > 0.1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} takes {{ $value | humanizeDuration }} (p99) to commit"
          runbook: monitoring.md#alerts
      - alert: UkehiPausedProcess
        expr: rate(ukehi_duty_cycles_late_total[5m]) > 0.1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is often paused: too little CPU time, or slow commands"
          runbook: monitoring.md#alerts
      - alert: UkehiClientsRefused
        expr: increase(ukehi_clients_disconnected_total{reason="session_limit"}[5m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is refusing clients: see ukehi.session.limit"
          runbook: monitoring.md#alerts
      - alert: UkehiCertificateEndsSoon
        expr: ukehi_certificate_renewal_due == 1 unless ukehi_certificate_expiry_timestamp_seconds <= time()
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The certificate of {{ $labels.instance }}, or one of its CAs, expires soon"
          runbook: monitoring.md#alerts
      - alert: UkehiCertificateExpired
        expr: ukehi_certificate_expiry_timestamp_seconds <= time()
        labels: {severity: critical}
        annotations:
          summary: "The certificate of {{ $labels.instance }}, or one of its CAs, has expired"
          runbook: monitoring.md#alerts
