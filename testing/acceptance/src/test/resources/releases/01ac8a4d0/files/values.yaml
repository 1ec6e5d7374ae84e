image: {tag: pinned, pullPolicy: Always, pullSecrets: [{name: registry}]}
clusterId: MkU3OEVBNTcwNTJENDM2Qg
clusterDomain: example.test
brokers:
  replicas: 2
  storage: {size: 1Ti, className: fast}
  resources: {requests: {cpu: 4, memory: 8Gi}, limits: {memory: 8Gi}}
  nodeSelector: {pool: brokers}
  tolerations: [{key: brokers, operator: Exists}]
  affinity: {podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution: [{topologyKey: rack}]}}
controllers:
  separate: true
  replicas: 5
  storage: {size: 10Gi, className: small}
  nodeSelector: {pool: controllers}
config: {num.partitions: 6}
racks: {enabled: true, label: rack}
tls: {secretName: certificates}
auth: {secretName: users, superUsers: [operator], nodeUsers: [current, former]}
external:
  enabled: true
  host: kafka-{id}.example.test
  firstNodePort: 31000
  annotations: {broker: "{id}"}
tiering: {store: "s3://bucket/prefix", secretName: store}
console: {enabled: true, hostNames: [console.example.test]}
disruptionBudget: {enabled: false}
safeStopTimeoutSeconds: 600
allowScaleIn: true
podSecurityContext: {runAsUser: 2000}
podAnnotations: {team: streams}
serviceAccountAnnotations: {role: tiering}
extraEnv: [{name: TZ, value: UTC}]
extraVolumes: [{name: plugins, configMap: {name: plugins}}]
extraVolumeMounts: [{name: plugins, mountPath: /mnt/plugins}]
podLabels: {tier: data}
priorityClassName: critical
runtimeClassName: sandbox
schedulerName: custom
topologySpreadConstraints: [{maxSkew: 2, topologyKey: rack, whenUnsatisfiable: DoNotSchedule}]
initContainers: [{name: prepare, image: tools}]
extraContainers: [{name: shipper, image: tools}]
extraEnvFrom: [{secretRef: {name: variables}}]
