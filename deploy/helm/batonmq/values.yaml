image:
  # Build deploy/docker/Dockerfile and push it to your own registry.
  repository: batonmq
  # Default: the chart's appVersion.
  tag: ''
  pullPolicy: IfNotPresent
imagePullSecrets: []

# Prefix of all object names. Default: the release name.
fullnameOverride: ''
# Added to every object, but not to pods.
commonLabels: {}
clusterDomain: cluster.local

cluster: DefaultCluster

# Configuration keys for all servers, such as access control. A component's own `properties` override them.
properties: {}
# Name of a Secret whose entries are properties files, for credentials. They override all `properties`.
existingSecret: ''
# Name of a Secret with tls.properties, certificates and keys. Mounted at /etc/rocketmq.
tlsSecret: ''

# Whether the members of each group are kept apart: required, preferred or none.
spread: { machines: required, zones: preferred }

# For all pods except the balancer's. The same value under a component replaces the one here, as does `existingSecret`.
nodeSelector: {}
tolerations: []
# Its podAntiAffinity replaces spread.machines.
affinity: {}
# Replaces spread.zones.
topologySpreadConstraints: []
priorityClassName: ''
serviceAccountName: ''
podAnnotations: {}
podLabels: {}
env: []

# Name servers with embedded controllers. Three tolerate one failure.
controllers:
  replicas: 3
  properties: {}
  storage: { size: 5Gi, className: '' }
  resources: { requests: { cpu: 250m, memory: 256Mi }, limits: { memory: 512Mi } }

brokers:
  # Replica group names. Each group has its own master.
  groups: [broker-a]
  replicas: 3
  # Further replicas of each group, which copy its log but are never elected.
  learners: 0
  properties:
    # Acknowledge a send only when every replica that could be elected has it.
    allAckInSyncStateSet: true
    # With three replicas, this rejects sends rather than acknowledge a single copy.
    # minInSyncReplicas: 2
  # Timeout of the preStop hook, which waits until stopping is safe and leadership is transferred.
  handOverSeconds: 120
  storage: { size: 100Gi, className: '' }
  resources: { requests: { cpu: '1', memory: 1Gi }, limits: { memory: 4Gi } }

# For remoting and gRPC clients.
proxy:
  replicas: 2
  properties: {}
  # A proxy sizes its buffers by this limit (docs/quotas.md#memory).
  resources: { requests: { cpu: 500m, memory: 512Mi }, limits: { memory: 1Gi } }
  # Another type exposes the cluster: enable access control first.
  service: { type: ClusterIP, annotations: {} }

# HAProxy in front of the proxies. It must run on every node that has clients.
balancer:
  enabled: true
  image: haproxy:2.6
  resources: { requests: { cpu: 50m, memory: 64Mi }, limits: { memory: 512Mi } }

console:
  enabled: false
  # Needs access control. Without it the console has no Service, and is reached by kubectl port-forward.
  login: false
  # Flags of mqconsole, such as --readOnly. --allowedHosts replaces the names of the Service.
  args: []
  resources: { requests: { cpu: 100m, memory: 128Mi }, limits: { memory: 512Mi } }

networkPolicy:
  enabled: true
  # Who may use the client ports. Default: the pods of this namespace.
  clients: [{ podSelector: {} }]
  # Who may reach the controllers and replication too: mqadmin outside the release's pods, or a learner at another site.
  trusted: []
  # Who may read metrics. Default: the pods of all namespaces.
  monitoring: [{ namespaceSelector: {} }]

# Needs the Prometheus Operator.
podMonitor:
  enabled: false
  interval: 30s
  labels: {}
