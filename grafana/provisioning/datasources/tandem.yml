# Where Grafana finds Prometheus.
apiVersion: 1
datasources:
  - name: Tandem
    uid: tandem
    type: prometheus
    access: proxy
    url: http://127.0.0.1:9090
    jsonData:
      # That of prometheus.yml: rates are taken over four of them.
      timeInterval: 5s
