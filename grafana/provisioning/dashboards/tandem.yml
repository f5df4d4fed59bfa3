# Loads dashboard.json from where docs/operate/monitoring.md puts it.
apiVersion: 1
providers:
  - name: Tandem
    type: file
    allowUiUpdates: true
    options:
      path: /usr/share/doc/tandem/grafana
