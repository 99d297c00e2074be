# Asks the three nodes of examples/redis/conf, and watches them by alerts.yml:
#
#   prometheus --config.file=addons/admin/monitoring/prometheus.yml --web.listen-address=127.0.0.1:9090
#
# Three machines: write the address and balsa.admin.port of each.
global:
  scrape_interval: 5s
  evaluation_interval: 5s

rule_files:
  - alerts.yml
  - host-alerts.yml

scrape_configs:
  - job_name: balsa
    static_configs:
      - targets: ["127.0.0.1:7101", "127.0.0.1:7102", "127.0.0.1:7103"]
