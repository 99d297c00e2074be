# Alerts for hosts of many groups. Load alerts.yml too: for hosts, its rules about the leader and the members watch the catalogue.
groups:
  - name: balsa-hosts
    rules:
      - alert: BalsaGroupsLeaderless
        expr: balsa_host_leaderless > 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $value }} groups on {{ $labels.instance }} have no leader"
          action: "balsa status --config FILE names them. A majority of the hosts of each must be running."

      - alert: BalsaGroupsBlocked
        expr: balsa_host_blocked > 0
        for: 30s
        labels: { severity: warning }
        annotations:
          summary: "{{ $value }} groups on {{ $labels.instance }} are blocked"
          action: "The host's log shows where each state machine or handler waits."

      - alert: BalsaGroupsStopped
        expr: balsa_host_stopped > 0
        for: 15s
        labels: { severity: critical }
        annotations:
          summary: "{{ $value }} replicas on {{ $labels.instance }} have stopped"
          action: "The host's log says why. Fix the cause, and restart the host."

      - alert: BalsaHostStalled
        expr: balsa_host_stalled > 0
        for: 15s
        labels: { severity: critical }
        annotations:
          summary: "No group on {{ $labels.instance }} gets a turn"
          action: "The host's log has the stack. Restart the host if it is deadlocked."
