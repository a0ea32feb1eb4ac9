# For prometheus.yml. Give each cluster its own jobs, with names that start with "rollcall".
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

  # The instances of each service. Its name must end with "-services".
  - job_name: rollcall-services
    metrics_path: /metrics/services
    scrape_interval: 30s
    # Keeps "service" and "env" if you give the targets labels with these names.
    honor_labels: true
    scheme: https
    tls_config:
      ca_file: /etc/prometheus/rollcall/ca.crt
    authorization:
      credentials_file: /etc/prometheus/rollcall/token
    # Each node knows only its own consumers.
    static_configs:
      - targets: [node1:7070, node2:7070, node3:7070]
