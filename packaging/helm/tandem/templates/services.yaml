{{- $name := include "tandem.name" . -}}
# The names by which the nodes find each other, which they need before they are ready.
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}-nodes
  labels: {{- include "tandem.labels" . | nindent 4 }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {{- include "tandem.selector" . | nindent 4 }}
  ports:
    - { name: cluster, protocol: TCP, port: {{ .Values.ports.cluster }}, targetPort: cluster-tcp }
---
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}
  labels: {{- include "tandem.labels" . | nindent 4 }}
  {{- with .Values.service.annotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  type: {{ .Values.service.type }}
  {{- if ne .Values.service.type "ClusterIP" }}
  # Keeps the client's address, by which failed logins are counted.
  externalTrafficPolicy: Local
  {{- end }}
  selector: {{- include "tandem.selector" . | nindent 4 }}
  ports:
    - { name: http, protocol: TCP, port: {{ .Values.ports.http }}, targetPort: http }
---
# Headless, because a proxied call would connect and have no audio. SIP needs _sip._udp and _sip._tcp, and a Service's ports
# need different names, so only UDP has an SRV record.
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}-sip
  labels: {{- include "tandem.labels" . | nindent 4 }}
  {{- with .Values.sipService.annotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  clusterIP: None
  selector: {{- include "tandem.selector" . | nindent 4 }}
  ports:
    - { name: sip, protocol: UDP, port: {{ .Values.ports.sip }}, targetPort: sip-udp }
{{- with .Values.ingress }}
{{- if .enabled }}
{{- if not ($.Values.settings.http | default dict).trusted_proxies }}
{{- fail "an Ingress needs settings.http.trusted_proxies: without it, all clients seem to have the controller's address" }}
{{- end }}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: {{ $name }}
  labels: {{- include "tandem.labels" $ | nindent 4 }}
  {{- with .annotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  {{- with .className }}
  ingressClassName: {{ quote . }}
  {{- end }}
  {{- if .tlsSecret }}
  tls:
    - hosts: [{{ quote .host }}]
      secretName: {{ quote .tlsSecret }}
  {{- end }}
  rules:
    - host: {{ required "an Ingress needs ingress.host" .host | quote }}
      http:
        paths:
          - path: /
            pathType: Prefix
            backend:
              service:
                name: {{ $name }}
                port:
                  name: http
{{- end }}
{{- end }}
