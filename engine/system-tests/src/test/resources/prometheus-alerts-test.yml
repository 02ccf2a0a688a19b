# For "promtool test rules": which alerts fire after six minutes.
rule_files: [../../../../../src/main/dist/prometheus-alerts.yml]
tests:
  - name: one of two groups has no leader
    interval: 15s
    input_series:
      - {series: 'ukehi_leader_id{job="pods", instance="a", group="0"}', values: 1x40}
      - {series: 'ukehi_leader_id{job="pods", instance="a", group="1"}', values: -1x40}
      - {series: 'ukehi_voters{job="pods", instance="a", group="0", identity="a0"}', values: 1x40}
      - {series: 'ukehi_voters{job="pods", instance="a", group="1", identity="a1"}', values: 1x40}
    promql_expr_test:
      - expr: count by (alertname, instance, identity, group) (ALERTS{alertstate="firing"})
        eval_time: 6m
        exp_samples:
          - {labels: '{alertname="UkehiNoLeader", identity="a1", group="1"}', value: 1}
  - name: one disk is full, and another was full for a moment
    interval: 15s
    input_series:
      - {series: 'ukehi_disk_full{job="pods", instance="a"}', values: 1x40}
      - {series: 'ukehi_disk_full{job="pods", instance="b"}', values: 0x22 1x17}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 6m
        exp_samples:
          - {labels: '{alertname="UkehiDiskFull", instance="a"}', value: 1}
  - name: one of two clusters in a job has no leader
    interval: 15s
    input_series:
      - {series: 'ukehi_leader_id{job="pods", instance="a"}', values: 1x40}
      - {series: 'ukehi_leader_id{job="pods", instance="b"}', values: -1x40}
      - {series: 'ukehi_voters{job="pods", instance="a", identity="aa"}', values: 1x40}
      - {series: 'ukehi_voters{job="pods", instance="b", identity="bb"}', values: 1x40}
    promql_expr_test:
      - expr: count by (alertname, instance, identity, group) (ALERTS{alertstate="firing"})
        eval_time: 6m
        exp_samples:
          - {labels: '{alertname="UkehiNoLeader", identity="bb"}', value: 1}
  - name: a member is cut off, and a new one waits to be added
    interval: 15s
    input_series:
      - {series: 'ukehi_leader_id{job="pods", instance="a"}', values: 1x40}
      - {series: 'ukehi_leader_id{job="pods", instance="b"}', values: -1x40}
      - {series: 'ukehi_leader_id{job="pods", instance="c"}', values: -1x40}
      - {series: 'ukehi_voters{job="pods", instance="a", identity="aa"}', values: 2x40}
      - {series: 'ukehi_voters{job="pods", instance="b", identity="aa"}', values: 2x40}
      - {series: 'ukehi_voters{job="pods", instance="c", identity="0000000000000000"}', values: 0x40}
    promql_expr_test:
      - expr: count by (alertname, instance, identity, group) (ALERTS{alertstate="firing"})
        eval_time: 6m
        exp_samples: []
  - name: a member found by annotation is down, and so is another program
    interval: 15s
    input_series:
      - {series: 'up{job="pods", instance="a"}', values: 1x4 0x40}
      - {series: 'ukehi_term{job="pods", instance="a"}', values: 1x4 stale}
      - {series: 'up{job="pods", instance="other"}', values: 0x40}
    promql_expr_test:
      - expr: count by (alertname, instance, identity, group) (ALERTS{alertstate="firing"})
        eval_time: 6m
        exp_samples:
          - {labels: '{alertname="UkehiMemberDown", instance="a"}', value: 1}
  - name: an embedded member has stopped, and its program still answers
    interval: 15s
    input_series:
      - {series: 'up{job="ukehi", instance="a"}', values: 1x40}
      - {series: 'ukehi_role{job="ukehi", instance="a", role="stopped"}', values: 0x4 1x40}
      - {series: 'ukehi_role{job="ukehi", instance="b", role="stopped"}', values: 0x44}
      - {series: 'ukehi_role{job="ukehi", instance="b", role="leader"}', values: 1x44}
    promql_expr_test:
      - expr: count by (alertname, instance, identity, group) (ALERTS{alertstate="firing"})
        eval_time: 6m
        exp_samples:
          - {labels: '{alertname="UkehiMemberDown", instance="a"}', value: 1}
  - name: a member stops at each start, and another has restarted once
    interval: 15s
    input_series:
      - {series: 'up{job="ukehi", instance="a"}', values: 1x4 0 0 1 0 1 0 0 1 0 1 0 0 1 0 1 0 0 1 0 1 0}
      - {series: 'ukehi_term{job="ukehi", instance="a"}', values: 1x4 stale}
      - {series: 'up{job="ukehi", instance="b"}', values: 1x12 0 0 0 1x20}
      - {series: 'ukehi_term{job="ukehi", instance="b"}', values: 1x40}
    promql_expr_test:
      - expr: count by (alertname, instance, identity, group) (ALERTS{alertstate="firing"})
        eval_time: 6m
        exp_samples:
          - {labels: '{alertname="UkehiMemberDown", instance="a"}', value: 1}
  - name: a pod is gone
    interval: 15s
    input_series:
      - {series: 'ukehi_voters{job="pods", instance="a", identity="aa"}', values: 2x40}
      - {series: 'ukehi_voters{job="pods", instance="b", identity="aa"}', values: 2 stale}
    promql_expr_test:
      - expr: count by (alertname, instance, identity, group) (ALERTS{alertstate="firing"})
        eval_time: 6m
        exp_samples:
          - {labels: '{alertname="UkehiMemberMissing", identity="aa"}', value: 1}
  - name: a rolling restart, and one group that elects again and again
    interval: 15s
    input_series:
      - {series: 'ukehi_elections_total{job="pods", instance="a", group="0"}', values: 0x4 1x4 2x40}
      - {series: 'ukehi_elections_total{job="pods", instance="a", group="1"}', values: 0x4 1x4 2x40}
      - {series: 'ukehi_elections_total{job="pods", instance="b", group="0"}', values: 0x4 1x4 2x40}
      - {series: 'ukehi_elections_total{job="pods", instance="b", group="1"}', values: 0x4 1x4 2x40}
      - {series: 'ukehi_elections_total{job="pods", instance="a", group="2"}', values: 0+1x40}
    promql_expr_test:
      - expr: count by (alertname, instance, identity, group) (ALERTS{alertstate="firing"})
        eval_time: 6m
        exp_samples:
          - {labels: '{alertname="UkehiRepeatedElections", instance="a", group="2"}', value: 1}
  - name: one store is nearly full, and another has no limit
    interval: 15s
    input_series:
      - {series: 'ukehi_state_size_bytes{job="pods", instance="a"}', values: 90x40}
      - {series: 'ukehi_state_limit_bytes{job="pods", instance="a"}', values: 100x40}
      - {series: 'ukehi_state_size_bytes{job="pods", instance="b"}', values: -1x40}
      - {series: 'ukehi_state_limit_bytes{job="pods", instance="b"}', values: -1x40}
    promql_expr_test:
      - expr: count by (alertname, instance, identity, group) (ALERTS{alertstate="firing"})
        eval_time: 6m
        exp_samples:
          - {labels: '{alertname="UkehiStoreNearlyFull", instance="a"}', value: 1}
  - name: one table of keys is nearly full, another member has not agreed on keys, and a sender is gone
    interval: 15s
    input_series:
      - {series: 'ukehi_keys_used_bytes{job="pods", instance="a"}', values: 81x40}
      - {series: 'ukehi_keys_limit_bytes{job="pods", instance="a"}', values: 100x40}
      - {series: 'ukehi_senders_idle_seconds{job="pods", instance="a"}', values: 86400x40}
      - {series: 'ukehi_keys_used_bytes{job="pods", instance="b"}', values: 0x40}
      - {series: 'ukehi_keys_limit_bytes{job="pods", instance="b"}', values: 0x40}
      - {series: 'ukehi_senders_idle_seconds{job="pods", instance="b"}', values: 700000x40}
    promql_expr_test:
      - expr: count by (alertname, instance, identity, group) (ALERTS{alertstate="firing"})
        eval_time: 6m
        exp_samples:
          - {labels: '{alertname="UkehiKeysNearlyFull", instance="a"}', value: 1}
          - {labels: '{alertname="UkehiSenderUnused", instance="b"}', value: 1}
  - name: keys come faster than their room allows at one member, slower at another, and in one burst at a third
    interval: 1m
    input_series:
      - {series: 'ukehi_keys_added_bytes_total{job="pods", instance="a"}', values: 0+120x10}
      - {series: 'ukehi_keys_added_bytes_total{job="pods", instance="b"}', values: 0+40x10}
      - {series: 'ukehi_keys_added_bytes_total{job="pods", instance="c"}', values: 0x2 3000x8}
      - {series: 'ukehi_keys_retention_seconds{job="pods", instance="a"}', values: 3600x10}
      - {series: 'ukehi_keys_retention_seconds{job="pods", instance="b"}', values: 3600x10}
      - {series: 'ukehi_keys_retention_seconds{job="pods", instance="c"}', values: 3600x10}
      - {series: 'ukehi_keys_limit_bytes{job="pods", instance="a"}', values: 3600x10}
      - {series: 'ukehi_keys_limit_bytes{job="pods", instance="b"}', values: 3600x10}
      - {series: 'ukehi_keys_limit_bytes{job="pods", instance="c"}', values: 3600x10}
    promql_expr_test:
      - expr: count by (alertname, instance, identity, group) (ALERTS{alertstate="firing"})
        eval_time: 8m
        exp_samples:
          - {labels: '{alertname="UkehiKeysWillBeFull", instance="a"}', value: 1}
      - expr: count by (alertname, instance, identity, group) (ALERTS{alertstate="firing"})
        eval_time: 3m
        exp_samples: []
  - name: a table of keys will be full within minutes
    interval: 15s
    input_series:
      - {series: 'ukehi_keys_added_bytes_total{job="pods", instance="a"}', values: 0+300x8}
      - {series: 'ukehi_keys_used_bytes{job="pods", instance="a"}', values: 0+300x8}
      - {series: 'ukehi_keys_retention_seconds{job="pods", instance="a"}', values: 3600x8}
      - {series: 'ukehi_keys_limit_bytes{job="pods", instance="a"}', values: 3600x8}
    promql_expr_test:
      - expr: count by (alertname, instance, identity, group) (ALERTS{alertstate="firing"})
        eval_time: 2m
        exp_samples:
          - {labels: '{alertname="UkehiKeysWillBeFull", instance="a"}', value: 1}
  - name: one member reads its log, another is not upgraded yet, and a learner is behind
    interval: 15s
    input_series:
      - {series: 'ukehi_leader_id{job="pods", instance="a"}', values: 1x40}
      - {series: 'ukehi_voters{job="pods", instance="a", identity="aa"}', values: 3x40}
      - {series: 'ukehi_learner_delay_seconds{job="pods", instance="a"}', values: 11x40}
      - {series: 'ukehi_leader_id{job="pods", instance="b"}', values: -1x40}
      - {series: 'ukehi_leader_id{job="old", instance="c"}', values: 1x40}
      - {series: 'ukehi_leader_id{job="old", instance="d"}', values: 1x40}
      - {series: 'ukehi_voters{job="old", instance="d", identity="bb"}', values: 2x40}
    promql_expr_test:
      - expr: count by (alertname, instance, identity, group) (ALERTS{alertstate="firing"})
        eval_time: 6m
        exp_samples:
          - {labels: '{alertname="UkehiLearnerBehind", instance="a"}', value: 1}
  - name: one certificate is new, one is due for renewal, and one has expired
    interval: 15s
    input_series:
      - {series: 'ukehi_certificate_expiry_timestamp_seconds{job="pods", instance="a"}', values: 31000000x40}
      - {series: 'ukehi_certificate_renewal_due{job="pods", instance="a"}', values: 0x40}
      - {series: 'ukehi_certificate_expiry_timestamp_seconds{job="pods", instance="b"}', values: 86400x40}
      - {series: 'ukehi_certificate_renewal_due{job="pods", instance="b"}', values: 1x40}
      - {series: 'ukehi_certificate_expiry_timestamp_seconds{job="pods", instance="c"}', values: 300x40}
      - {series: 'ukehi_certificate_renewal_due{job="pods", instance="c"}', values: 1x40}
    promql_expr_test:
      - expr: count by (alertname, instance, identity, group) (ALERTS{alertstate="firing"})
        eval_time: 6m
        exp_samples:
          - {labels: '{alertname="UkehiCertificateEndsSoon", instance="b"}', value: 1}
          - {labels: '{alertname="UkehiCertificateExpired", instance="c"}', value: 1}
  - name: an archive is behind, or has a gap
    interval: 15s
    input_series:
      - {series: 'ukehi_archive_lag_seconds{job="pods", instance="a"}', values: 8x40}
      - {series: 'ukehi_archive_gaps_total{job="pods", instance="a"}', values: 0x40}
      - {series: 'ukehi_archive_lag_seconds{job="pods", instance="b"}', values: 0+15x40}
      - {series: 'ukehi_archive_gaps_total{job="pods", instance="c"}', values: 1x40}
    promql_expr_test:
      - expr: count by (alertname, instance, identity, group) (ALERTS{alertstate="firing"})
        eval_time: 6m
        exp_samples:
          - {labels: '{alertname="UkehiArchiveBehind", instance="b"}', value: 1}
          - {labels: '{alertname="UkehiArchiveGap", instance="c"}', value: 1}
  - name: cluster time is ahead of the clocks, or behind them
    interval: 15s
    input_series:
      - {series: 'ukehi_clock_offset_seconds{job="pods", instance="a"}', values: 0.3x40}
      - {series: 'ukehi_clock_offset_seconds{job="pods", instance="b"}', values: -7200x40}
      - {series: 'ukehi_clock_offset_seconds{job="pods", instance="c"}', values: 20x40}
    promql_expr_test:
      - expr: count by (alertname, instance, identity, group) (ALERTS{alertstate="firing"})
        eval_time: 6m
        exp_samples:
          - {labels: '{alertname="UkehiClockOffset", instance="b"}', value: 1}
          - {labels: '{alertname="UkehiClockOffset", instance="c"}', value: 1}
  - name: states are disputed or have differed, a command has failed or waits, and replies differ
    interval: 15s
    input_series:
      - {series: 'ukehi_different_index{job="pods", instance="a"}', values: 47x40}
      - {series: 'ukehi_state_differences_total{job="pods", instance="b"}', values: 0x10 1x30}
      - {series: 'ukehi_entries_failed_total{job="pods", instance="c"}', values: 0x10 1x30}
      - {series: 'ukehi_undecided_index{job="pods", instance="d"}', values: 47x40}
      - {series: 'ukehi_state_differences_total{job="pods", instance="e"}', values: 1x40}
      - {series: 'ukehi_reply_differences_total{job="pods", instance="e"}', values: 0+1x40}
    promql_expr_test:
      - expr: count by (alertname, instance, identity, group) (ALERTS{alertstate="firing"})
        eval_time: 6m
        exp_samples:
          - {labels: '{alertname="UkehiStatesDiffer", instance="a"}', value: 1}
          - {labels: '{alertname="UkehiStatesDiffer", instance="b"}', value: 1}
          - {labels: '{alertname="UkehiCommandFailed", instance="c"}', value: 1}
          - {labels: '{alertname="UkehiCommandFailed", instance="d"}', value: 1}
  - name: of three clusters, one is whole, one has lost its only spare voter, and one has a spare left
    interval: 15s
    input_series:
      - {series: 'ukehi_voters{job="pods", instance="a", identity="aa"}', values: 3x40}
      - {series: 'ukehi_voters_up_to_date{job="pods", instance="a"}', values: 3x40}
      - {series: 'ukehi_voters_spare{job="pods", instance="a"}', values: 1x40}
      - {series: 'ukehi_voters{job="pods", instance="follower", identity="aa"}', values: 3x40}
      - {series: 'ukehi_voters_up_to_date{job="pods", instance="follower"}', values: 0x40}
      - {series: 'ukehi_voters_spare{job="pods", instance="follower"}', values: 0x40}
      - {series: 'ukehi_voters{job="pods", instance="b", identity="bb"}', values: 3x40}
      - {series: 'ukehi_voters_up_to_date{job="pods", instance="b"}', values: 2x40}
      - {series: 'ukehi_voters_spare{job="pods", instance="b"}', values: 0x40}
      - {series: 'ukehi_voters{job="pods", instance="c", identity="cc"}', values: 5x40}
      - {series: 'ukehi_voters_up_to_date{job="pods", instance="c"}', values: 4x40}
      - {series: 'ukehi_voters_spare{job="pods", instance="c"}', values: 1x40}
    promql_expr_test:
      - expr: count by (alertname, identity) (ALERTS{alertstate="firing", alertname=~".*Voter.*"})
        eval_time: 6m
        exp_samples:
          - {labels: '{alertname="UkehiNoSpareVoter", identity="bb"}', value: 1}
          - {labels: '{alertname="UkehiVoterNotUpToDate", identity="bb"}', value: 1}
          - {labels: '{alertname="UkehiVoterNotUpToDate", identity="cc"}', value: 1}
