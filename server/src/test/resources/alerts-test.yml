# What wakes somebody up, and what does not. MonitoringTest gives this to "promtool test rules".
rule_files:
  - ../../../monitoring/alerts.yml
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
          summary: "balsa has no leader, so it takes no commands",
          action: "balsa status --config FILE tells who is missing. A majority has to run and to reach each other." } } ]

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
          action: "Long pauses are the usual cause: see \"Frequent elections\" in docs/operating.md. So are nodes that end and start again: read their logs." } } ]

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
          summary: "the leader of balsa does not hear member 3",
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
          summary: "a has 1.5GiB left on the disk of its log, and ends when that is full",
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
