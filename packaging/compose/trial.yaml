# Three nodes on one Linux machine, to try a failover: docs/operate/containers.md.
#
#   docker compose -f trial.yaml up --detach --wait
#
# Only browsers and phones on this machine can call, at the nodes' own addresses. SIP is not published, because calls from
# other machines would connect and stay silent.
name: tandem-trial

services:
  node1:
    extends: { file: parts.yaml, service: node }
    environment:
      TANDEM__NODE__ID: 1
      TANDEM__NODE__URL: http://127.0.0.1:8081
    ports: ["127.0.0.1:8081:8080"]
    networks:
      default:
        ipv4_address: ${TRIAL_NETWORK:-172.30.57}.11
    volumes:
      - ../container/cluster.toml:/etc/tandem/node.toml:ro
      - data1:/var/lib/tandem
      - backups:/var/lib/tandem-backups
    secrets: [cluster-secret, admin-password]

  node2:
    extends: { file: parts.yaml, service: node }
    environment:
      TANDEM__NODE__ID: 2
      TANDEM__NODE__URL: http://127.0.0.1:8082
    ports: ["127.0.0.1:8082:8080"]
    networks:
      default:
        ipv4_address: ${TRIAL_NETWORK:-172.30.57}.12
    volumes:
      - ../container/cluster.toml:/etc/tandem/node.toml:ro
      - data2:/var/lib/tandem
      - backups:/var/lib/tandem-backups
    secrets: [cluster-secret, admin-password]

  node3:
    extends: { file: parts.yaml, service: node }
    environment:
      TANDEM__NODE__ID: 3
      TANDEM__NODE__URL: http://127.0.0.1:8083
    ports: ["127.0.0.1:8083:8080"]
    networks:
      default:
        ipv4_address: ${TRIAL_NETWORK:-172.30.57}.13
    volumes:
      - ../container/cluster.toml:/etc/tandem/node.toml:ro
      - data3:/var/lib/tandem
      - backups:/var/lib/tandem-backups
    secrets: [cluster-secret, admin-password]

  prometheus:
    extends: { file: parts.yaml, service: prometheus }
    volumes:
      - ./trial-prometheus.yml:/etc/prometheus/prometheus.yml:ro
    secrets:
      - { source: metrics-key, target: /etc/prometheus/metrics.key }
  alertmanager:
    extends: { file: parts.yaml, service: alertmanager }
  grafana:
    extends: { file: parts.yaml, service: grafana }

# The addresses are fixed only so that you can enter them in a phone. The nodes find each other by name.
networks:
  default:
    ipam:
      config:
        - subnet: ${TRIAL_NETWORK:-172.30.57}.0/24

secrets:
  cluster-secret:
    file: secrets/cluster-secret
  admin-password:
    file: secrets/admin-password
  # Only for `--profile monitoring`: an API key with the scope watch-system.
  metrics-key:
    file: secrets/metrics-key

volumes:
  data1:
  data2:
  data3:
  backups:
  prometheus:
  alertmanager:
  grafana:
