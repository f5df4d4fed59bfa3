# Scrapes a Tandem cluster, evaluates its alert rules, and sends what fires to the Alertmanager.
#
# prometheus --config.file=grafana/prometheus.yml

global:
  # Rates of the dashboard need four scrapes: at 5 s a change is seen within 20 s.
  scrape_interval: 5s
  evaluation_interval: 5s

rule_files:
  - alerts.yml

alerting:
  alertmanagers:
    - static_configs:
        - targets:
            - 127.0.0.1:9093

scrape_configs:
  - job_name: tandem
    # Only a target on loopback needs no key. For others, save an API key with the scope watch-system beside this file.
    # authorization:
    #   credentials_file: metrics.key
    # With HTTPS, also set `scheme: https`, and `ca_file` under `tls_config` for the centre's own authority.
    #
    # Every node of the cluster: its [http] listen address. Of several clusters each has an entry of its own, with
    # `labels: { cluster: NAME }` beside its targets.
    static_configs:
      - targets:
          - 127.0.0.1:8080
