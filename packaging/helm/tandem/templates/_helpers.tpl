{{/* Kubernetes allows a StatefulSet's name 52 characters. */}}
{{- define "tandem.name" -}}
{{- ternary .Release.Name (printf "%s-tandem" .Release.Name) (contains "tandem" .Release.Name) | trunc 52 | trimSuffix "-" -}}
{{- end }}

{{- define "tandem.selector" -}}
app.kubernetes.io/name: tandem
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end }}

{{- define "tandem.labels" -}}
{{ include "tandem.selector" . }}
app.kubernetes.io/version: {{ .Chart.AppVersion | quote }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
{{- end }}

{{- define "tandem.secret" -}}
{{ .Values.existingSecret | default (include "tandem.name" .) }}
{{- end }}

{{/* A volume at /run/secrets would cover the place where Kubernetes mounts tokens. */}}
{{- define "tandem.configuration" -}}
{{ .Files.Get "files/cluster.toml" | replace "/run/secrets/" "/run/tandem-secrets/" }}
{{- end }}

{{/* A value as TOML, on one line. */}}
{{- define "tandem.toml" -}}
{{- $parts := list -}}
{{- if kindIs "map" . -}}
  {{- range $key, $value := . }}{{ $parts = append $parts (printf "%s = %s" (toJson $key) (include "tandem.toml" $value)) }}{{ end -}}
  { {{ join ", " $parts }} }
{{- else if kindIs "slice" . -}}
  {{- range . }}{{ $parts = append $parts (include "tandem.toml" .) }}{{ end -}}
  [{{ join ", " $parts }}]
{{- else -}}
  {{ toJson . }}
{{- end -}}
{{- end }}

{{/* The environment variables for what differs from cluster.toml. */}}
{{- define "tandem.settings" -}}
{{- $name := include "tandem.name" . -}}
{{- $ports := .Values.ports -}}
{{- range list "node.id" "http.listen" "cluster.listen" -}}
  {{- $path := splitList "." . -}}
  {{- if hasKey (get $.Values.settings (first $path) | default dict) (last $path) -}}
    {{- fail (printf "settings.%s is set by the chart: use `replicas` and `ports`" .) -}}
  {{- end -}}
{{- end -}}
{{- $members := list -}}
{{- range untilStep 1 (add1 .Values.replicas | int) 1 -}}
  {{- $host := printf "%s-%d.%s-nodes.%s.svc.%s" $name . $name $.Release.Namespace $.Values.clusterDomain -}}
  {{- $members = append $members (dict "id" . "address" (printf "%s:%d" $host (int $ports.cluster)) "http" (printf "%s:%d" $host (int $ports.http))) -}}
{{- end -}}
{{- $sip := list (printf "0.0.0.0:%d" (int $ports.sip)) -}}
{{- $own := dict
      "sip" (dict "udp" $sip "tcp" $sip)
      "http" (dict "listen" (printf "0.0.0.0:%d" (int $ports.http)))
      "cluster" (dict "listen" (printf "0.0.0.0:%d" (int $ports.cluster)) "member" $members) -}}
{{- range $section, $keys := mergeOverwrite $own (deepCopy .Values.settings) }}
{{- if kindIs "slice" $keys }}
- name: TANDEM__{{ upper $section }}
  value: {{ include "tandem.toml" $keys | quote }}
{{- else }}
{{- range $key, $value := $keys }}
{{- if not (kindIs "invalid" $value) }}
- name: TANDEM__{{ upper $section }}__{{ upper $key }}
  value: {{ kindIs "string" $value | ternary $value (include "tandem.toml" $value) | quote }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}

{{/* Kubernetes restarts the last pod first, even while another one is down. That would take the majority of three nodes. */}}
{{- define "tandem.checkUpgrade" -}}
{{- $name := include "tandem.name" . -}}
{{- $last := int ((lookup "apps/v1" "StatefulSet" .Release.Namespace $name).spec | default dict).replicas -}}
{{- $down := list -}}
{{- range untilStep 1 (add1 $last | int) 1 -}}
  {{- $pod := printf "%s-%d" $name . -}}
  {{- $ready := false -}}
  {{- range ((lookup "v1" "Pod" $.Release.Namespace $pod).status | default dict).conditions -}}
    {{- if and (eq .type "Ready") (eq .status "True") }}{{ $ready = true }}{{ end -}}
  {{- end -}}
  {{- if not $ready -}}
    {{- $down = append $down $pod -}}
  {{- else if and $down (eq . $last) -}}
    {{- fail (printf "an upgrade would restart %s while these are not ready: %s. Repair them first, or set upgradeWithNodeDown" $pod (join ", " $down)) -}}
  {{- end -}}
{{- end -}}
{{- end }}
