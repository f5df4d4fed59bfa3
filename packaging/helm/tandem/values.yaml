# docs/operate/containers.md says how to install, upgrade and repair a cluster.

image:
  # Required: where you have pushed the image that `make image` builds.
  repository: ""
  # By default, the chart's appVersion.
  tag: ""
  pullPolicy: IfNotPresent
  # Names of secrets.
  pullSecrets: []

# 1, or 3 and more. After a change, add or remove the nodes with `tandem ctl members`.
replicas: 3
# `helm upgrade` refuses to restart a ready node while another one is not ready, unless this is true.
upgradeWithNodeDown: false

# Phones and providers send audio straight to a pod's address, on any of 20,000 UDP ports, which no Service can forward.
# Turn this off only if they can reach pod addresses, or if a session border controller in the cluster relays the audio.
hostNetwork: true

# Choose these and the cluster's domain before installing: the nodes store each other's names and ports.
ports:
  http: 8080
  sip: 5060
  cluster: 7000
clusterDomain: cluster.local

# Keys of a node's own sections (docs/reference/configuration.md). They are visible in the pod, so put no secrets here.
# Values may use $(POD_IP) and $(TANDEM__NODE__ID).
settings:
  node:
    # How long a stopping node waits for calls that no other node can take. The pod's grace period is a minute more.
    drain_seconds: 30
  # sip:
  #   # Behind 1:1 NAT: the public address of every machine that may run a pod.
  #   advertised: { 10.0.0.5: 203.0.113.5, 10.0.0.6: 203.0.113.6, 10.0.0.7: 203.0.113.7 }
  # http:
  #   # Required with an Ingress: the addresses of its controller.
  #   trusted_proxies: [10.42.0.0/16]

# A secret of yours with the keys `cluster-secret` and `admin-password`. All its keys are files in /run/tandem-secrets.
# Without it the chart makes one, which needs `helm install` itself: `helm template` and Argo CD would make a new one each time.
existingSecret: ""

# Each node's volume. Kubernetes does not let you change these later.
storage:
  size: 50Gi
  # By default, the cluster's default class. Every step of a call waits for this disk.
  className: ""

backups:
  # A ReadWriteMany claim that all nodes share. Without it, each node's backups are on its own volume, and are lost with it.
  existingClaim: ""

# Set no CPU limit: a throttled node drops audio, and may be counted as lost.
resources:
  requests:
    cpu: "1"
    memory: 1Gi

# The desk and the API, at the pods that are ready.
service:
  type: ClusterIP
  annotations: {}

# Publishes the addresses of the pods that are ready, as A and SRV records. It forwards nothing.
sipService:
  annotations: {}

ingress:
  enabled: false
  className: ""
  host: ""
  # The secret with the host's certificate. Browsers allow the microphone only over HTTPS.
  tlsSecret: ""
  annotations: {}

monitoring:
  # These two need the Prometheus Operator. The rules cover every release, so turn them on in only one for each Prometheus.
  podMonitor: false
  rules: false
  # For the PodMonitor: the name of a secret whose entry `api-key` is an API key with the scope watch-system.
  keySecret: ""
  # The PodMonitor's `tlsConfig`, such as `serverName` and `ca`. Set it if the nodes themselves require HTTPS.
  tlsConfig: {}
  # A ConfigMap for Grafana's dashboard sidecar.
  dashboard: false
  # The labels by which your Prometheus selects monitors and rules.
  labels: {}

# Whether two nodes may never share a machine. If false, it is only avoided. With hostNetwork they never do.
requireSeparateMachines: true
nodeSelector: {}
tolerations: []
topologySpreadConstraints: []
priorityClassName: ""

podAnnotations: {}
extraEnv: []
extraVolumes: []
extraVolumeMounts: []
