# Required: the text of topology.yaml, as given by --set-file topology=topology.yaml.
topology: ""

image:
  # Required: where you have pushed the image, such as registry.example.com/pangea.
  repository: ""
  # The default is the chart's version. A digest may follow the tag: 0.5.1@sha256:...
  tag: ""
  pullPolicy: ""
  # Such as [{name: registry-login}].
  pullSecrets: []

# The Secret with the keys ca.pem, revoked, reader, writer, eraser and operator.
trustSecret: pangea-trust
# The Secret with the key password. The region sees all its keys as files in /etc/postgres. "" mounts none.
postgresSecret: pangea-postgres
# Another file with the password, such as a token that a sidecar renews.
postgresPasswordFile: ""

# Leave the user and group IDs of pods to OpenShift, which refuses the image's 65532.
openShift: false

region:
  # Required: which region of the topology this release runs.
  name: ""
  # Run a Deployment with an emptyDir of storage.size, which Kubernetes moves away from a lost node.
  ephemeral: false
  # The volume for the stream, which needs more than retention.stream_bytes. It cannot be changed by an upgrade.
  storage: {size: 10Gi, className: ""}
  # The Secret with the keys tls.crt and tls.key.
  tlsSecret: pangea-region-tls
  # How long a terminating pod reports that it is not ready, and still serves.
  shutdownDelaySeconds: 5
  service: {type: ClusterIP, annotations: {}, labels: {}, loadBalancerSourceRanges: [], loadBalancerClass: "", externalTrafficPolicy: ""}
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
  runtimeClassName: ""
  topologySpreadConstraints: []
  dnsConfig: {}
  hostAliases: []
  podLabels: {}
  # The annotations of the StatefulSet or Deployment.
  annotations: {}
  # Name an existing account, or create one. Its name then defaults to that of the Service.
  serviceAccount: {create: false, name: "", annotations: {}, automountToken: false}
  # These are merged into the chart's own contexts, which meet the Pod Security Standard "restricted".
  podSecurityContext: {}
  securityContext: {}
  # Variables as in a container, such as with valueFrom. They override those of env.
  extraEnv: []
  envFrom: []
  # Give a database proxy restartPolicy: Always, and list it here, so that it stops after the region.
  initContainers: []
  extraContainers: []
  extraVolumes: []
  extraVolumeMounts: []

# Values that the region has too mean the same here.
router:
  replicas: 2
  tlsSecret: pangea-router-tls
  # This must exceed the time that your load balancer takes to stop using a pod.
  shutdownDelaySeconds: 10
  service: {type: ClusterIP, annotations: {}, labels: {}, loadBalancerSourceRanges: [], loadBalancerClass: "", externalTrafficPolicy: ""}
  env: {PANGEA_LOG_FORMAT: json, GOMEMLIMIT: 1700MiB}
  resources:
    requests: {cpu: 100m, memory: 128Mi}
    limits: {memory: 2Gi}
  podAnnotations: {}
  nodeSelector: {}
  affinity: {}
  tolerations: []
  priorityClassName: ""
  runtimeClassName: ""
  # By default, routers prefer separate nodes and zones.
  topologySpreadConstraints: []
  dnsConfig: {}
  hostAliases: []
  podLabels: {}
  annotations: {}
  serviceAccount: {create: false, name: "", annotations: {}, automountToken: false}
  podSecurityContext: {}
  securityContext: {}
  extraEnv: []
  envFrom: []
  initContainers: []
  extraContainers: []
  extraVolumes: []
  extraVolumeMounts: []

# These need the Prometheus Operator.
monitoring:
  # Create PodMonitors. They use the key prometheus of trustSecret, which holds one token of the role reader.
  monitors: false
  # Create a PrometheusRule with Pangea's alerts.
  alerts: false
  # The labels by which your Prometheus selects both.
  labels: {}
