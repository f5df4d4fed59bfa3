{{- $name := include "tandem.name" . -}}
{{- $cluster := printf "%s/%s" .Release.Namespace $name -}}
{{- if .Values.monitoring.podMonitor }}
---
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: {{ $name }}
  labels:
    {{- include "tandem.labels" . | nindent 4 }}
    {{- with .Values.monitoring.labels }}{{ toYaml . | nindent 4 }}{{ end }}
spec:
  selector:
    matchLabels: {{- include "tandem.selector" . | nindent 6 }}
  podMetricsEndpoints:
    - port: http
      interval: 5s
      authorization:
        credentials:
          name: {{ required "a PodMonitor needs monitoring.keySecret: a secret with an API key that may read the metrics" .Values.monitoring.keySecret | quote }}
          key: api-key
      {{- with .Values.monitoring.tlsConfig }}
      scheme: https
      tlsConfig: {{- toYaml . | nindent 8 }}
      {{- end }}
      # The labels that the rules and the dashboard expect. A pod's name stays when its address changes.
      relabelings:
        - { action: replace, targetLabel: job, replacement: tandem }
        - { action: replace, targetLabel: cluster, replacement: {{ quote $cluster }} }
        - { action: replace, targetLabel: instance, sourceLabels: [__meta_kubernetes_pod_name] }
{{- end }}
{{- if .Values.monitoring.rules }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ $name }}
  labels:
    {{- include "tandem.labels" . | nindent 4 }}
    {{- with .Values.monitoring.labels }}{{ toYaml . | nindent 4 }}{{ end }}
spec:
  groups:
    {{- (.Files.Get "files/alerts.yml" | fromYaml).groups | toYaml | nindent 4 }}
    {{- if .Values.monitoring.podMonitor }}
    # A pod that does not run is no target, so the rule of this name in alerts.yml would see nothing.
    - name: tandem-pods
      rules:
        - alert: TandemNobodyAnswers
          expr: absent(up{job="tandem", cluster="{{ $cluster }}"})
          for: 1m
          labels: { severity: page }
          annotations:
            summary: No node answers
            description: Prometheus has found no running pod of Tandem for a minute.
            action: Run `kubectl describe pods` in the namespace {{ .Release.Namespace }}.
            runbook_url: docs/operate/runbook.md#nobody-answers
    {{- end }}
{{- end }}
{{- if .Values.monitoring.dashboard }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}-dashboard
  labels:
    {{- include "tandem.labels" . | nindent 4 }}
    grafana_dashboard: "1"
data:
  tandem.json: {{ .Files.Get "files/dashboard.json" | toJson }}
{{- end }}
