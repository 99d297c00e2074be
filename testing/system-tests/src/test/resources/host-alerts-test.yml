# HostAlertsTest gives this to "promtool test rules".
rule_files:
  - ../../../../../addons/admin/monitoring/host-alerts.yml
evaluation_interval: 5s

tests:
  - name: elections and short blocks raise nothing
    interval: 5s
    input_series:
      - { series: 'balsa_host_leaderless{instance="a"}', values: "0x10 3000 200 0x20" }
      - { series: 'balsa_host_blocked{instance="a"}', values: "0x10 1 1 0x20" }
      - { series: 'balsa_host_stopped{instance="a"}', values: "0x32" }
    alert_rule_test:
      - { eval_time: 1m, alertname: BalsaGroupsLeaderless }
      - { eval_time: 1m, alertname: BalsaGroupsBlocked }
      - { eval_time: 1m, alertname: BalsaGroupsStopped }

  - name: groups that stay broken do
    interval: 5s
    input_series:
      - { series: 'balsa_host_leaderless{instance="a"}', values: "3x30" }
      - { series: 'balsa_host_blocked{instance="a"}', values: "2x30" }
      - { series: 'balsa_host_stopped{instance="a"}', values: "4x30" }
      - { series: 'balsa_host_stalled{instance="a"}', values: "1x30" }
    alert_rule_test:
      - eval_time: 2m
        alertname: BalsaGroupsLeaderless
        exp_alerts: [ { exp_labels: { instance: a, severity: critical }, exp_annotations: {
          summary: "3 groups on a have no leader",
          action: "balsa status --config FILE names them. A majority of the hosts of each must be running." } } ]
      - eval_time: 2m
        alertname: BalsaGroupsBlocked
        exp_alerts: [ { exp_labels: { instance: a, severity: warning }, exp_annotations: {
          summary: "2 groups on a are blocked",
          action: "The host's log shows where each state machine or handler waits." } } ]
      - eval_time: 2m
        alertname: BalsaGroupsStopped
        exp_alerts: [ { exp_labels: { instance: a, severity: critical }, exp_annotations: {
          summary: "4 replicas on a have stopped",
          action: "The host's log says why. Fix the cause, and restart the host." } } ]
      - eval_time: 2m
        alertname: BalsaHostStalled
        exp_alerts: [ { exp_labels: { instance: a, severity: critical }, exp_annotations: {
          summary: "No group on a gets a turn",
          action: "The host's log has the stack. Restart the host if it is deadlocked." } } ]
