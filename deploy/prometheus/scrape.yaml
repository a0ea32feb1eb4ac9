# For prometheus.yml. Give each cluster its own job, with a name that starts with "rollcall".
rule_files:
  - /etc/prometheus/rollcall/alerts.yaml

scrape_configs:
  - job_name: rollcall
    scrape_interval: 15s
    scheme: https
    tls_config:
      ca_file: /etc/prometheus/rollcall/ca.crt
    authorization:
      credentials_file: /etc/prometheus/rollcall/token
    # Each node, not a load balancer.
    static_configs:
      - targets: [node1:7070, node2:7070, node3:7070]
