# Alerts for clusters that Prometheus scrapes under one job each, whose name contains "balsa". docs/metrics.md explains the names of metrics.
groups:
  - name: balsa
    rules:
      - alert: BalsaNoLeader
        # A node that is down does not report that it is not the leader: when all are down, only "up" is left.
        expr: (sum by (job) (balsa_leader) or 0 * count by (job) (up{job=~".*balsa.*"})) < 1
        for: 15s
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.job }} has no leader, so it accepts no commands"
          action: "balsa status --config FILE shows which members are missing. A majority must be running and connected."

      - alert: BalsaNodeDown
        expr: up{job=~".*balsa.*"} < 1
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} does not answer"
          action: "Read its log and start it again. The cluster keeps working while a majority is running."

      - alert: BalsaLoopStalled
        expr: balsa_loop_stalled > 0
        for: 15s
        labels: { severity: critical }
        annotations:
          summary: "the event loop of {{ $labels.instance }} is stalled, and its other metrics are out of date"
          action: "Its log or a thread dump shows where the state machine waits. Restart the node if it is deadlocked."

      - alert: BalsaMemberSilent
        expr: min by (job, member) (balsa_member_answers and on (job, instance) balsa_leader > 0) < 1
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "the leader of {{ $labels.job }} cannot reach member {{ $labels.member }}"
          action: "balsa status --config FILE says why."

      - alert: BalsaMemberLags
        # A new leader does not know it yet of a member that gets a snapshot, which tells it itself.
        expr: max by (job, member) (balsa_member_lag) > 10000
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "member {{ $labels.member }} of {{ $labels.job }} lacks {{ $value }} entries for 5 minutes"
          action: "Look at its disk and its processors: balsa doctor --config FILE on its machine."

      - alert: BalsaStandbyLags
        # The learner reports it, so a Prometheus at the standby site needs no link to the first site.
        expr: balsa_standby_lag_seconds > 30
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "a promotion of the learner {{ $labels.instance }} could lose the commands of the last {{ $value }} seconds"
          action: "balsa status --config FILE shows the entries that it lacks, and whether it has a leader. See docs/standby.md."

      - alert: BalsaStandbyAppliesSlowly
        expr: balsa_standby_apply_lag_seconds > 30
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "the state machine of the learner {{ $labels.instance }} is {{ $value }} seconds behind its log, so it would not serve soon after a promotion"
          action: "Give it the processors and memory of a voter: balsa doctor --config FILE on its machine. See docs/standby.md."

      - alert: BalsaLeadersChange
        # A node that starts again forgets how often it led, and remembers the term.
        expr: changes(max by (job) (balsa_term)[10m:]) > 3
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.job }} had more than 3 elections in 10 minutes"
          action: "Long pauses are the usual cause: see \"Frequent elections\" in docs/operating.md. So are nodes that restart: read their logs."

      - alert: BalsaSlowSyncs
        expr: histogram_quantile(0.99, sum by (job, instance, le) (rate(balsa_journal_sync_seconds_bucket[5m]))) > 0.05
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "more than 1% of the syncs of {{ $labels.instance }} take longer than 50 ms"
          action: "balsa doctor --config FILE measures the disk."

      - alert: BalsaSlowCommands
        expr: histogram_quantile(0.99, sum by (job, le) (rate(balsa_command_stage_seconds_bucket{stage="answered"}[5m]))) > 0.5
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "more than 1% of the commands of {{ $labels.job }} take longer than 500 ms"
          action: "The stages on the dashboard show where the time goes."

      - alert: BalsaRefusesCommands
        expr: sum by (job, instance) (rate(balsa_calls_refused_total{reason="busy"}[5m])) > 1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "calls on {{ $labels.instance }} fail with BUSY"
          action: "If BalsaOverloaded fires too, begin there. Otherwise a queue is full: see \"Limits and back-pressure\" in docs/sizing.md."

      - alert: BalsaOverloaded
        # The window is shorter than "for", so that the refusals of one burst raise no alert.
        expr: sum by (job, instance) (rate(balsa_admission_refused_total[2m])) > 1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} keeps refusing calls for overload, so callers wait or get BUSY"
          action: "Send less, or raise the capacity. balsa status --config FILE shows whether the state machine is the limit. See docs/sizing.md#capacity-and-overload."

      - alert: BalsaStateMachineBusy
        expr: sum by (job, instance) (rate(balsa_state_machine_busy_seconds_total[5m])) > 0.8
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} spends more than 80% of its time in the state machine"
          action: "Little capacity is left. Send less, or make commands and queries cheaper: see docs/sizing.md#capacity-and-overload."

      - alert: BalsaSnapshotsFail
        expr: increase(balsa_snapshots_failed_total[30m]) > 0
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} cannot write snapshots, so its log grows"
          action: "Its log says why; most often the disk is full."

      - alert: BalsaUpgradeStopsCompaction
        expr: balsa_upgrade_snapshots_deferred > 0
        for: 30m
        labels: { severity: warning }
        annotations:
          summary: "a held or unfinished upgrade has kept {{ $labels.instance }} from compacting its log for 30 minutes"
          action: "Upgrade the members that balsa status names and run balsa upgrade release, or roll back: see docs/develop/releasing.md."

      - alert: BalsaJournalDamaged
        expr: balsa_journal_damaged_total > 0
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} has found damage in its journal since it started"
          action: "The node repairs it from other members. Check its disk: a repair does not remove the cause."

      - alert: BalsaJournalNotRepaired
        expr: balsa_journal_damaged_total - balsa_journal_repaired_total + balsa_journal_entries_lost > 0
        for: 10m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} has not repaired its journal for 10 minutes"
          action: "Its log names the entries, and the members that it waits for: see docs/repair.md."

      - alert: BalsaSnapshotDamaged
        # Not increase(), which would miss what a node found at its start. The alert ends when the node is restarted.
        expr: balsa_snapshots_damaged_total > 0
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} has found {{ $value }} damaged or missing snapshots since it started"
          action: "The node replaces them by itself. Check its disk, and that no job deletes its files."

      - alert: BalsaSnapshotNotRepaired
        expr: balsa_snapshots_damaged_total - balsa_snapshots_repaired_total + balsa_state_missing_index > 0
        for: 10m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} has not replaced a lost snapshot for 10 minutes"
          action: "Its log says why, and which entries are gone if no member has a copy: see docs/repair.md."

      - alert: BalsaEventsDamaged
        expr: balsa_events_damaged_total > 0
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} has found {{ $value }} damaged or missing files of events since it started"
          action: "Readers get those events from other members. Check its disk, and that no job deletes its files."

      - alert: BalsaEventsNotRepaired
        expr: balsa_events_missing_index > 0
        for: 10m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} has not replaced damaged events that a cursor holds for 10 minutes"
          action: "Start the members that are down. If no member has those events, their reader has to cross a gap: see docs/develop/feed.md#gaps."

      - alert: BalsaReplicaDiverged
        expr: increase(balsa_divergence_detected_total[1h]) + balsa_divergence_fenced > 0
        labels: { severity: critical }
        annotations:
          summary: "the state machine of {{ $labels.instance }} has diverged from the majority's"
          action: "It is fenced and repaired by itself. Its log names the entries: find what is not deterministic, see docs/divergence.md."

      - alert: BalsaRollbacks
        expr: increase(balsa_rollbacks_total[15m]) > 0
        labels: { severity: warning }
        annotations:
          summary: "the state machine of {{ $labels.instance }} throws, and those commands, timers or session events are rolled back"
          action: "Its log has the index and the stack trace. Release the fix as a new version: see docs/develop/exceptions.md."

      - alert: BalsaReplicasDisagree
        expr: balsa_divergence_disputed > 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} differs from another member, and no majority agrees with either"
          action: "Clients may get different answers. Name the member that is right with balsa dispute resolve: see docs/divergence.md."

      - alert: BalsaDiskNearlyFull
        expr: balsa_disk_free_bytes < balsa_disk_free_limit_bytes
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} has {{ $value | humanize1024 }}B left on the disk of its log, and stores no more entries when that is full"
          action: "Make room there, or put balsa.journal.directory on a larger disk."

      - alert: BalsaDiskFull
        expr: balsa_disk_full > 0
        labels: { severity: critical }
        annotations:
          summary: "the disk of {{ $labels.instance }} is full"
          action: "Make room there. The node resumes by itself: see docs/full-disk.md."

      - alert: BalsaReadOnly
        expr: max by (job) (balsa_read_only) > 0
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.job }} refuses commands, because no majority has room on its disk"
          action: "Make room on the disks that balsa status names. Writes resume by themselves."

      # A backup moves its cursor at every tenth sync. Raise the limit if its --sync-interval is above 10s.
      - alert: BalsaBackupBehind
        # A member that is cut off does not see the cursor move.
        expr: max by (job, cursor) (balsa_cursor_lag_seconds{cursor=~"backup-.*"} and on (job, instance) balsa_leader_known > 0) > 120
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.cursor }} of {{ $labels.job }} lacks the commands of the last {{ $value | humanizeDuration }}"
          action: "Start balsa backup --follow again. If that backup is retired, run balsa cursor delete."

      - alert: BalsaCursorBehind
        expr: max by (job, cursor) (balsa_cursor_lag_ratio) >= 0.5
        labels: { severity: warning }
        annotations:
          summary: "the cursor {{ $labels.cursor }} of {{ $labels.job }} has used {{ $value | humanizePercentage }} of the log that it may hold"
          action: "Let its reader catch up before it loses commands and events. If that reader is retired, run balsa cursor delete."

      - alert: BalsaCursorOverrun
        expr: max by (job, cursor) (balsa_cursor_lag_ratio) >= 1
        labels: { severity: critical }
        annotations:
          summary: "the cursor {{ $labels.cursor }} of {{ $labels.job }} is beyond max-cursor-lag, so what it has not read is purged"
          action: "Move its reader across the gap: see docs/develop/feed.md#gaps. If that reader is retired, run balsa cursor delete."

      - alert: BalsaMemoryNearlyFull
        expr: balsa_redis_memory_used_bytes / balsa_redis_memory_limit_bytes > 0.9
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "keys and values use 90% of the memory limit on {{ $labels.instance }}"
          action: "Delete some, or give every node more heap."

      - alert: BalsaManyClients
        expr: balsa_clients / balsa_clients_max > 0.8
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} is close to its limit of clients"
          action: "Look for an application that does not close its clients, or raise balsa.limits.max-clients and ulimit -n."

      - alert: BalsaFewDescriptors
        expr: process_files_open_files / process_files_max_files > 0.8 and on (job, instance) balsa_term
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} is close to its limit of open files"
          action: "Raise ulimit -n (LimitNOFILE of systemd)."

      # 14 days. For certificates that live less than eight weeks, lower this to a quarter of their lifetime.
      - alert: BalsaCertificateExpires
        expr: balsa_certificate_expiry_timestamp_seconds - time() < 1209600
        labels: { severity: warning }
        annotations:
          summary: "the certificate of {{ $labels.instance }}, or its authority, expires in {{ $value | humanizeDuration }}"
          action: "Renew it; the node reloads the files. balsa doctor says which of the two it is."

      - alert: BalsaCertificateNotReloaded
        expr: balsa_certificate_reload_failed > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} cannot use its changed security settings, and may not start again"
          action: "balsa status and its log say why. Correct the files."
