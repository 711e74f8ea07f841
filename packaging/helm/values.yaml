# Required: the text of topology.yaml, as given by --set-file topology=topology.yaml.
topology: ""

image:
  # Required: where you have pushed the image, such as registry.example.com/pangea.
  repository: ""
  # The default is the chart's version. A digest may follow the tag: 0.4.0@sha256:...
  tag: ""
  # Such as [{name: registry-login}].
  pullSecrets: []

# The Secret with the keys ca.pem, revoked, reader, writer, eraser and operator.
trustSecret: pangea-trust
# The Secret with the key password. The region sees all its keys as files in /etc/postgres.
postgresSecret: pangea-postgres

region:
  # Required: which region of the topology this release runs.
  name: ""
  # The volume for the stream, which needs more than retention.stream_bytes. It cannot be changed by an upgrade.
  storage: {size: 10Gi, className: ""}
  # The Secret with the keys tls.crt and tls.key.
  tlsSecret: pangea-region-tls
  # How long a terminating pod reports that it is not ready, and still serves.
  shutdownDelaySeconds: 5
  service: {type: ClusterIP, annotations: {}, loadBalancerSourceRanges: []}
  # Each flag has a variable, such as PANGEA_LOG_LEVEL. Keep GOMEMLIMIT below the memory limit.
  env: {PANGEA_LOG_FORMAT: json, GOMEMLIMIT: 1700MiB}
  resources:
    requests: {cpu: 500m, memory: 512Mi}
    limits: {memory: 2Gi}
  podAnnotations: {}
  nodeSelector: {}
  affinity: {}
  tolerations: []
  priorityClassName: ""

router:
  replicas: 2
  tlsSecret: pangea-router-tls
  # This must exceed the time that your load balancer takes to stop using a pod.
  shutdownDelaySeconds: 10
  service: {type: ClusterIP, annotations: {}, loadBalancerSourceRanges: []}
  env: {PANGEA_LOG_FORMAT: json, GOMEMLIMIT: 1700MiB}
  resources:
    requests: {cpu: 100m, memory: 128Mi}
    limits: {memory: 2Gi}
  podAnnotations: {}
  nodeSelector: {}
  affinity: {}
  tolerations: []
  priorityClassName: ""

# These need the Prometheus Operator.
monitoring:
  # Create PodMonitors. They use the key prometheus of trustSecret, which holds one token of the role reader.
  monitors: false
  # Create a PrometheusRule with Pangea's alerts.
  alerts: false
  # The labels by which your Prometheus selects both.
  labels: {}
