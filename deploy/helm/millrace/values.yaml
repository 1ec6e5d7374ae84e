# The manual is docs/start/kubernetes.md.

image:
  # Required. Build it from container/Containerfile, and push it to your registry.
  repository: ""
  # Empty: the chart's appVersion.
  tag: ""
  # sha256:..., in place of the tag.
  digest: ""
  pullPolicy: IfNotPresent
  pullSecrets: []

# Empty: derived from the namespace and the release name.
clusterId: ""
clusterDomain: cluster.local

brokers:
  replicas: 3
  storage: {size: 20Gi, className: ""}
  resources:
    requests: {cpu: 500m, memory: 2Gi}
    limits: {memory: 2Gi}
  nodeSelector: {}
  tolerations: []
  affinity: {}

controllers:
  # false: the first brokers are also the controllers, and only `replicas` applies.
  separate: false
  replicas: 3
  storage: {size: 5Gi, className: ""}
  resources:
    requests: {cpu: 250m, memory: 1Gi}
    limits: {memory: 1Gi}
  nodeSelector: {}
  tolerations: []
  affinity: {}

# Node settings, such as num.partitions: 6. Passwords and other credentials go to a Secret.
config: {}

racks:
  # Sets broker.rack from a label of the Kubernetes node. Creates a ClusterRole that can get nodes.
  enabled: false
  label: topology.kubernetes.io/zone

tls:
  # A secret with tls.crt, tls.key and ca.crt. Enables TLS on all Kafka listeners.
  secretName: ""

auth:
  # Required. A secret that maps user names to passwords, for SCRAM and ACLs.
  secretName: ""
  # In place of that secret: every pod that reaches the cluster has full access.
  allowUnauthenticated: false
  superUsers: [admin]
  # The keys that nodes accept from each other. They authenticate with the first. Two during a rotation.
  nodeUsers: [millrace]

backup:
  # A secret whose key backup.keys encrypts the users in backups. Empty, with auth: the chart generates
  # RELEASE-backup-key. Set it to restore another cluster, and with tools that only render templates.
  secretName: ""

external:
  enabled: false
  # NodePort or LoadBalancer; each broker gets a service.
  type: NodePort
  # The advertised host; {id} is the broker id. Empty, with NodePort: the IP address of the Kubernetes node.
  host: ""
  # Broker N gets this port plus N.
  firstNodePort: 30092
  # For each service; {id} is the broker id.
  annotations: {}
  loadBalancerSourceRanges: []
  loadBalancerClass: ""
  externalTrafficPolicy: ""
  allowUnauthenticated: false

tiering:
  # s3://bucket/prefix. Other tier.* settings belong in `config`.
  store: ""
  # A secret with variables such as AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY.
  secretName: ""

console:
  # Requires tls and auth.
  enabled: false
  hostNames: []

probe:
  # Runs `millrace probe`, with its metrics on port 9405.
  enabled: false
  # With auth: a secret whose key client.properties has the sasl.* settings of the probe's user.
  secretName: ""

disruptionBudget:
  enabled: true

# How long a pod waits until the cluster can do without it. Then it stops regardless.
safeStopTimeoutSeconds: 3600
# Confirms that the nodes to be removed have been drained.
allowScaleIn: false

podSecurityContext:
  runAsNonRoot: true
  runAsUser: 1000
  runAsGroup: 1000
  fsGroup: 1000
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: {type: RuntimeDefault}
podAnnotations: {}
podLabels: {}
priorityClassName: ""
runtimeClassName: ""
schedulerName: ""
# Empty: spread over hosts and racks where possible.
topologySpreadConstraints: []
initContainers: []
extraContainers: []
serviceAccountAnnotations: {}
extraEnv: []
extraEnvFrom: []
extraVolumes: []
extraVolumeMounts: []
