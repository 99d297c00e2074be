# What wakes somebody up, and what does not. MonitoringTest gives this to "promtool test rules".
rule_files:
  - ../../../../../addons/admin/monitoring/alerts.yml
evaluation_interval: 5s

tests:
  - name: one leads, and all answer
    interval: 5s
    input_series:
      - { series: 'up{job="balsa", instance="a"}', values: "1x400" }
      - { series: 'up{job="balsa", instance="b"}', values: "1x400" }
      - { series: 'up{job="node-exporter", instance="a"}', values: "0x400" }
      - { series: 'balsa_leader{job="balsa", instance="a"}', values: "1x400" }
      - { series: 'balsa_leader{job="balsa", instance="b"}', values: "0x400" }
      - { series: 'balsa_term{job="balsa", instance="a"}', values: "7x400" }
      - { series: 'balsa_term{job="balsa", instance="b"}', values: "0 7x399" }
      - { series: 'balsa_member_answers{job="balsa", instance="a", member="2"}', values: "1x400" }
      - { series: 'balsa_member_answers{job="balsa", instance="b", member="3"}', values: "0x400" }
      - { series: 'balsa_member_lag{job="balsa", instance="a", member="2"}', values: "9000x400" }
      - { series: 'balsa_disk_free_bytes{job="balsa", instance="a"}', values: "3000x400" }
      - { series: 'balsa_disk_free_limit_bytes{job="balsa", instance="a"}', values: "2000x400" }
    alert_rule_test:
      - { eval_time: 30m, alertname: BalsaNoLeader }
      - { eval_time: 30m, alertname: BalsaNodeDown }
      - { eval_time: 30m, alertname: BalsaMemberSilent }
      - { eval_time: 30m, alertname: BalsaMemberLags }
      - { eval_time: 30m, alertname: BalsaLeadersChange }
      - { eval_time: 30m, alertname: BalsaDiskNearlyFull }

  - name: one learner follows, and one has lost its leader
    interval: 5s
    input_series:
      - { series: 'balsa_standby_lag_seconds{job="balsa", instance="d"}', values: "0.3x40" }
      - { series: 'balsa_standby_lag_seconds{job="balsa", instance="e"}', values: "0+5x40" }
    alert_rule_test:
      - { eval_time: 1m, alertname: BalsaStandbyLags }
      - eval_time: 2m
        alertname: BalsaStandbyLags
        exp_alerts: [ { exp_labels: { job: balsa, instance: e, severity: warning }, exp_annotations: {
          summary: "a promotion of the learner e could lose the commands of the last 120 seconds",
          action: "balsa status --config FILE shows the entries that it lacks, and whether it has a leader. See docs/standby.md." } } ]

  - name: two learners store at once, and one of them applies slowly
    interval: 5s
    input_series:
      - { series: 'balsa_standby_lag_seconds{job="balsa", instance="e"}', values: "0.4x40" }
      - { series: 'balsa_standby_apply_lag_seconds{job="balsa", instance="d"}', values: "0.2x40" }
      - { series: 'balsa_standby_apply_lag_seconds{job="balsa", instance="e"}', values: "180x40" }
    alert_rule_test:
      - { eval_time: 2m, alertname: BalsaStandbyLags }
      - { eval_time: 30s, alertname: BalsaStandbyAppliesSlowly }
      - eval_time: 2m
        alertname: BalsaStandbyAppliesSlowly
        exp_alerts: [ { exp_labels: { job: balsa, instance: e, severity: warning }, exp_annotations: {
          summary: "the state machine of the learner e is 180 seconds behind its log, so it would not serve soon after a promotion",
          action: "Give it the processors and memory of a voter: balsa doctor --config FILE on its machine. See docs/standby.md." } } ]

  - name: nodes answer, and none leads
    interval: 5s
    input_series:
      - { series: 'up{job="balsa", instance="a"}', values: "1x20" }
      - { series: 'up{job="balsa", instance="b"}', values: "0x20" }
      - { series: 'balsa_leader{job="balsa", instance="a"}', values: "0x20" }
    alert_rule_test:
      - eval_time: 1m
        alertname: BalsaNoLeader
        exp_alerts: [ &none { exp_labels: { job: balsa, severity: critical }, exp_annotations: {
          summary: "balsa has no leader, so it accepts no commands",
          action: "balsa status --config FILE shows which members are missing. A majority must be running and connected." } } ]

  - name: the whole cluster is down, so nobody says that there is no leader
    interval: 5s
    input_series:
      - { series: 'up{job="balsa", instance="a"}', values: "1x3 0x20" }
      - { series: 'up{job="balsa", instance="b"}', values: "1x3 0x20" }
      - { series: 'balsa_leader{job="balsa", instance="a"}', values: "1x3 stale" }
      - { series: 'balsa_leader{job="balsa", instance="b"}', values: "0x3 stale" }
    alert_rule_test:
      - { eval_time: 1m, alertname: BalsaNoLeader, exp_alerts: [ *none ] }

  - name: leaders end one after the other and start again, and with them what they counted
    interval: 5s
    input_series:
      - { series: 'balsa_leaderships_total{job="balsa", instance="a"}', values: "1x60 stale 1x60" }
      - { series: 'balsa_leaderships_total{job="balsa", instance="b"}', values: "0x30 1x30 stale 1x60" }
      - { series: 'balsa_term{job="balsa", instance="a"}', values: "1x10 2x10 3x10 4x10 5x10 6x40" }
      - { series: 'balsa_term{job="balsa", instance="b"}', values: "1x10 2x10 3x10 4x10 5x10 6x40" }
    alert_rule_test:
      - eval_time: 6m
        alertname: BalsaLeadersChange
        exp_alerts: [ { exp_labels: { job: balsa, severity: warning }, exp_annotations: {
          summary: "balsa had more than 3 elections in 10 minutes",
          action: "Long pauses are the usual cause: see \"Frequent elections\" in docs/operating.md. So are nodes that restart: read their logs." } } ]

  - name: a member gets a snapshot from a leader that does not know yet how far its log is
    interval: 5s
    input_series:
      - { series: 'balsa_leader{job="balsa", instance="a"}', values: "1x100" }
      - { series: 'balsa_leader{job="balsa", instance="b"}', values: "0x100" }
      - { series: 'balsa_member_lag{job="balsa", instance="b", member="2"}', values: "24000x100" }
    alert_rule_test:
      - eval_time: 6m
        alertname: BalsaMemberLags
        exp_alerts: [ { exp_labels: { job: balsa, member: "2", severity: warning }, exp_annotations: {
          summary: "member 2 of balsa lacks 24000 entries for 5 minutes",
          action: "Look at its disk and its processors: balsa doctor --config FILE on its machine." } } ]

  - name: a member is silent under one leader, and then under the next
    interval: 5s
    input_series:
      - { series: 'balsa_leader{job="balsa", instance="a"}', values: "1x9 0x20" }
      - { series: 'balsa_leader{job="balsa", instance="b"}', values: "0x9 1x20" }
      - { series: 'balsa_member_answers{job="balsa", instance="a", member="3"}', values: "0x30" }
      - { series: 'balsa_member_answers{job="balsa", instance="b", member="3"}', values: "0x30" }
    alert_rule_test:
      - eval_time: 80s
        alertname: BalsaMemberSilent
        exp_alerts: [ { exp_labels: { job: balsa, member: "3", severity: warning }, exp_annotations: {
          summary: "the leader of balsa cannot reach member 3",
          action: "balsa status --config FILE says why." } } ]

  - name: a disk fills up
    interval: 5s
    input_series:
      - { series: 'balsa_disk_free_bytes{job="balsa", instance="a"}', values: "1610612736x30" }
      - { series: 'balsa_disk_free_limit_bytes{job="balsa", instance="a"}', values: "2147483648x30" }
    alert_rule_test:
      - eval_time: 2m
        alertname: BalsaDiskNearlyFull
        exp_alerts: [ { exp_labels: { job: balsa, instance: a, severity: critical }, exp_annotations: {
          summary: "a has 1.5GiB left on the disk of its log, and stores no more entries when that is full",
          action: "Make room there, or put balsa.journal.directory on a larger disk." } } ]

  - name: one certificate expires in ten days, one in a hundred, and one node has none
    interval: 5s
    input_series:
      - { series: 'balsa_certificate_expiry_timestamp_seconds{job="balsa", instance="a"}', values: "864060x30" }
      - { series: 'balsa_certificate_expiry_timestamp_seconds{job="balsa", instance="b"}', values: "8640000x30" }
      - { series: 'balsa_certificate_expiry_timestamp_seconds{job="balsa", instance="c"}', values: "+Inf +Inf +Inf" }
    alert_rule_test:
      - eval_time: 1m
        alertname: BalsaCertificateExpires
        exp_alerts: [ { exp_labels: { job: balsa, instance: a, severity: warning }, exp_annotations: {
          summary: "the certificate of a, or its authority, expires in 10d 0h 0m 0s",
          action: "Renew it; the node reloads the files. balsa doctor says which of the two it is." } } ]

  - name: one node has replaced its snapshots, and one waits for another member's
    interval: 1m
    input_series:
      - { series: 'balsa_snapshots_damaged_total{job="balsa", instance="a"}', values: "2x15" }
      - { series: 'balsa_snapshots_repaired_total{job="balsa", instance="a"}', values: "2x15" }
      - { series: 'balsa_state_missing_index{job="balsa", instance="a"}', values: "0x15" }
      - { series: 'balsa_snapshots_damaged_total{job="balsa", instance="b"}', values: "0 0 1x13" }
      - { series: 'balsa_snapshots_repaired_total{job="balsa", instance="b"}', values: "0x15" }
      - { series: 'balsa_state_missing_index{job="balsa", instance="b"}', values: "0 0 40x13" }
    alert_rule_test:
      - eval_time: 1m
        alertname: BalsaSnapshotDamaged
        exp_alerts: [ { exp_labels: { job: balsa, instance: a, severity: warning }, exp_annotations: {
          summary: "a has found 2 damaged or missing snapshots since it started",
          action: "The node replaces them by itself. Check its disk, and that no job deletes its files." } } ]
      - eval_time: 13m
        alertname: BalsaSnapshotNotRepaired
        exp_alerts: [ { exp_labels: { job: balsa, instance: b, severity: critical }, exp_annotations: {
          summary: "b has not replaced a lost snapshot for 10 minutes",
          action: "Its log says why, and which entries are gone if no member has a copy: see docs/repair.md." } } ]

  - name: one node diverges and is repaired between two scrapes, and another is in a dispute
    interval: 1m
    input_series:
      - { series: 'balsa_divergence_detected_total{job="balsa", instance="a"}', values: "0 0 1x5" }
      - { series: 'balsa_divergence_fenced{job="balsa", instance="a"}', values: "0x7" }
      - { series: 'balsa_divergence_detected_total{job="balsa", instance="b"}', values: "0x7" }
      - { series: 'balsa_divergence_fenced{job="balsa", instance="b"}', values: "0x7" }
      - { series: 'balsa_divergence_disputed{job="balsa", instance="b"}', values: "1x7" }
    alert_rule_test:
      - eval_time: 5m
        alertname: BalsaReplicaDiverged
        exp_alerts: [ { exp_labels: { job: balsa, instance: a, severity: critical }, exp_annotations: {
          summary: "the state machine of a has diverged from the majority's",
          action: "It is fenced and repaired by itself. Its log names the entries: find what is not deterministic, see docs/divergence.md." } } ]
      - eval_time: 5m
        alertname: BalsaReplicasDisagree
        exp_alerts: [ { exp_labels: { job: balsa, instance: b, severity: critical }, exp_annotations: {
          summary: "b differs from another member, and no majority agrees with either",
          action: "Clients may get different answers. Name the member that is right with balsa dispute resolve: see docs/divergence.md." } } ]

  - name: one command is rolled back
    interval: 1m
    input_series:
      - { series: 'balsa_rollbacks_total{job="balsa", instance="a"}', values: "0 0 1x25" }
      - { series: 'balsa_rollbacks_total{job="balsa", instance="b"}', values: "0x27" }
    alert_rule_test:
      - eval_time: 3m
        alertname: BalsaRollbacks
        exp_alerts: [ { exp_labels: { job: balsa, instance: a, severity: warning }, exp_annotations: {
          summary: "the state machine of a throws, and those commands, timers or session events are rolled back",
          action: "Its log has the index and the stack trace. Release the fix as a new version: see docs/develop/exceptions.md." } } ]
      - eval_time: 25m
        alertname: BalsaRollbacks
        exp_alerts: []

  - name: the disk of the leader is full, and no majority has room
    interval: 1m
    input_series:
      - { series: 'balsa_disk_full{job="balsa", instance="a"}', values: "1x3" }
      - { series: 'balsa_disk_full{job="balsa", instance="b"}', values: "0x3" }
      - { series: 'balsa_read_only{job="balsa", instance="a"}', values: "1x3" }
      - { series: 'balsa_read_only{job="balsa", instance="b"}', values: "0x3" }
    alert_rule_test:
      - eval_time: 2m
        alertname: BalsaDiskFull
        exp_alerts: [ { exp_labels: { job: balsa, instance: a, severity: critical }, exp_annotations: {
          summary: "the disk of a is full",
          action: "Make room there. The node resumes by itself: see docs/full-disk.md." } } ]
      - eval_time: 2m
        alertname: BalsaReadOnly
        exp_alerts: [ { exp_labels: { job: balsa, severity: critical }, exp_annotations: {
          summary: "balsa refuses commands, because no majority has room on its disk",
          action: "Make room on the disks that balsa status names. Writes resume by themselves." } } ]

  - name: clients leak on one node
    interval: 1m
    input_series:
      - { series: 'balsa_clients{job="balsa", instance="a"}', values: "700+50x6" }
      - { series: 'balsa_clients_max{job="balsa", instance="a"}', values: "1024x6" }
    alert_rule_test:
      - { eval_time: 2m, alertname: BalsaManyClients }
      - eval_time: 5m
        alertname: BalsaManyClients
        exp_alerts: [ { exp_labels: { job: balsa, instance: a, severity: warning }, exp_annotations: {
          summary: "a is close to its limit of clients",
          action: "Look for an application that does not close its clients, or raise balsa.limits.max-clients and ulimit -n." } } ]

  - name: the repair of a journal does not end
    interval: 1m
    input_series:
      - { series: 'balsa_journal_damaged_total{job="balsa", instance="a"}', values: "1x15" }
      - { series: 'balsa_journal_repaired_total{job="balsa", instance="a"}', values: "0x15" }
      - { series: 'balsa_journal_entries_lost{job="balsa", instance="a"}', values: "3x15" }
    alert_rule_test:
      - eval_time: 1m
        alertname: BalsaJournalDamaged
        exp_alerts: [ { exp_labels: { job: balsa, instance: a, severity: warning }, exp_annotations: {
          summary: "a has found damage in its journal since it started",
          action: "The node repairs it from other members. Check its disk: a repair does not remove the cause." } } ]
      - eval_time: 11m
        alertname: BalsaJournalNotRepaired
        exp_alerts: [ { exp_labels: { job: balsa, instance: a, severity: critical }, exp_annotations: {
          summary: "a has not repaired its journal for 10 minutes",
          action: "Its log names the entries, and the members that it waits for: see docs/repair.md." } } ]

  - name: a replaces its damaged events, and b cannot
    interval: 1m
    input_series:
      - { series: 'balsa_events_damaged_total{job="balsa", instance="a"}', values: "0 2x15" }
      - { series: 'balsa_events_missing_index{job="balsa", instance="a"}', values: "0 70 0x14" }
      - { series: 'balsa_events_missing_index{job="balsa", instance="b"}', values: "0 70x15" }
    alert_rule_test:
      - { eval_time: 30s, alertname: BalsaEventsDamaged }
      - eval_time: 2m
        alertname: BalsaEventsDamaged
        exp_alerts: [ { exp_labels: { job: balsa, instance: a, severity: warning }, exp_annotations: {
          summary: "a has found 2 damaged or missing files of events since it started",
          action: "Readers get those events from other members. Check its disk, and that no job deletes its files." } } ]
      - { eval_time: 10m, alertname: BalsaEventsNotRepaired }
      - eval_time: 12m
        alertname: BalsaEventsNotRepaired
        exp_alerts: [ { exp_labels: { job: balsa, instance: b, severity: critical }, exp_annotations: {
          summary: "b has not replaced damaged events that a cursor holds for 10 minutes",
          action: "Start the members that are down. If no member has those events, their reader has to cross a gap: see docs/develop/feed.md#gaps." } } ]

  - name: one backup is dead, and a member that is cut off misjudges another
    interval: 1m
    input_series:
      - { series: 'balsa_leader_known{job="balsa", instance="a"}', values: "1x5" }
      - { series: 'balsa_leader_known{job="balsa", instance="b"}', values: "0x5" }
      - { series: 'balsa_cursor_lag_seconds{job="balsa", instance="a", cursor="backup-1"}', values: "0+60x5" }
      - { series: 'balsa_cursor_lag_seconds{job="balsa", instance="a", cursor="backup-2"}', values: "10x5" }
      - { series: 'balsa_cursor_lag_seconds{job="balsa", instance="b", cursor="backup-2"}', values: "0+60x5" }
      - { series: 'balsa_cursor_lag_seconds{job="balsa", instance="a", cursor="reports"}', values: "0+60x5" }
    alert_rule_test:
      - eval_time: 5m
        alertname: BalsaBackupBehind
        exp_alerts: [ { exp_labels: { job: balsa, cursor: backup-1, severity: critical }, exp_annotations: {
          summary: "backup-1 of balsa lacks the commands of the last 5m 0s",
          action: "Start balsa backup --follow again. If that backup is retired, run balsa cursor delete." } } ]

  - name: an exporter is down until its cursor is overrun, and another keeps up
    interval: 1m
    input_series:
      - { series: 'balsa_cursor_lag_ratio{job="balsa", instance="a", cursor="mailer"}', values: "0 0.25 0.5 0.75 1 1" }
      - { series: 'balsa_cursor_lag_ratio{job="balsa", instance="b", cursor="mailer"}', values: "0 0.25 0.5 0.75 0.99 1" }
      - { series: 'balsa_cursor_lag_ratio{job="balsa", instance="a", cursor="reports"}', values: "0.1x5" }
    alert_rule_test:
      - { eval_time: 1m, alertname: BalsaCursorBehind }
      - eval_time: 2m
        alertname: BalsaCursorBehind
        exp_alerts: [ { exp_labels: { job: balsa, cursor: mailer, severity: warning }, exp_annotations: {
          summary: "the cursor mailer of balsa has used 50% of the log that it may hold",
          action: "Let its reader catch up before it loses commands and events. If that reader is retired, run balsa cursor delete." } } ]
      - { eval_time: 3m, alertname: BalsaCursorOverrun }
      - eval_time: 4m
        alertname: BalsaCursorOverrun
        exp_alerts: [ { exp_labels: { job: balsa, cursor: mailer, severity: critical }, exp_annotations: {
          summary: "the cursor mailer of balsa is beyond max-cursor-lag, so what it has not read is purged",
          action: "Move its reader across the gap: see docs/develop/feed.md#gaps. If that reader is retired, run balsa cursor delete." } } ]

  - name: a hold stops compaction on a, and not on b
    interval: 1m
    input_series:
      - { series: 'balsa_upgrade_held{job="balsa", instance="a"}', values: "1x70" }
      - { series: 'balsa_upgrade_snapshots_deferred{job="balsa", instance="a"}', values: "1x70" }
      - { series: 'balsa_upgrade_held{job="balsa", instance="b"}', values: "1x70" }
      - { series: 'balsa_upgrade_snapshots_deferred{job="balsa", instance="b"}', values: "0x70" }
    alert_rule_test:
      - { eval_time: 20m, alertname: BalsaUpgradeStopsCompaction }
      - eval_time: 31m
        alertname: BalsaUpgradeStopsCompaction
        exp_alerts:
          - exp_labels: { job: balsa, instance: a, severity: warning }
            exp_annotations:
              summary: "a held or unfinished upgrade has kept a from compacting its log for 30 minutes"
              action: "Upgrade the members that balsa status names and run balsa upgrade release, or roll back: see docs/develop/releasing.md."

  - name: a is overloaded, b refuses one burst, and the callers on c fail
    interval: 15s
    input_series:
      - { series: 'balsa_admission_refused_total{job="balsa", instance="a", kind="commands"}', values: "0x60" }
      - { series: 'balsa_admission_refused_total{job="balsa", instance="a", kind="reads"}', values: "0+3000x60" }
      - { series: 'balsa_admission_refused_total{job="balsa", instance="b", kind="commands"}', values: "0 500000 900000x58" }
      - { series: 'balsa_calls_refused_total{job="balsa", instance="a", reason="busy"}', values: "0x60" }
      - { series: 'balsa_calls_refused_total{job="balsa", instance="c", reason="busy"}', values: "0+300x60" }
    alert_rule_test:
      - { eval_time: 4m, alertname: BalsaOverloaded }
      - eval_time: 5m20s
        alertname: BalsaOverloaded
        exp_alerts: [ { exp_labels: { job: balsa, instance: a, severity: warning }, exp_annotations: {
          summary: "a keeps refusing calls for overload, so callers wait or get BUSY",
          action: "Send less, or raise the capacity. balsa status --config FILE shows whether the state machine is the limit. See docs/sizing.md#capacity-and-overload." } } ]
      - eval_time: 10m
        alertname: BalsaRefusesCommands
        exp_alerts: [ { exp_labels: { job: balsa, instance: c, severity: warning }, exp_annotations: {
          summary: "calls on c fail with BUSY",
          action: "If BalsaOverloaded fires too, begin there. Otherwise a queue is full: see \"Limits and back-pressure\" in docs/sizing.md." } } ]

  - name: commands and reads together keep a busy, b has room, and c replays its log for ten minutes
    interval: 1m
    input_series:
      - { series: 'balsa_state_machine_busy_seconds_total{job="balsa", instance="a", kind="commands"}', values: "0+30x30" }
      - { series: 'balsa_state_machine_busy_seconds_total{job="balsa", instance="a", kind="reads"}', values: "0+24x30" }
      - { series: 'balsa_state_machine_busy_seconds_total{job="balsa", instance="b", kind="commands"}', values: "0+42x30" }
      - { series: 'balsa_state_machine_busy_seconds_total{job="balsa", instance="c", kind="commands"}', values: "0+60x10 600x19" }
    alert_rule_test:
      - { eval_time: 14m, alertname: BalsaStateMachineBusy }
      - eval_time: 21m
        alertname: BalsaStateMachineBusy
        exp_alerts: [ { exp_labels: { job: balsa, instance: a, severity: warning }, exp_annotations: {
          summary: "a spends more than 80% of its time in the state machine",
          action: "Little capacity is left. Send less, or make commands and queries cheaper: see docs/sizing.md#capacity-and-overload." } } ]
