# As a subchart, the chart also accepts `enabled`, for the `condition` of the dependency.

global:
  # Replaces the registry of both images, BatonMQ's and HAProxy's.
  imageRegistry: ''
  # Added to imagePullSecrets.
  imagePullSecrets: []

image:
  # Build deploy/docker/Dockerfile and push it to your own registry.
  repository: batonmq
  # Default: the chart's appVersion.
  tag: ''
  pullPolicy: IfNotPresent
imagePullSecrets: []

# Prefix of all object names. Default: the release name; in a subchart, followed by the chart's name or alias.
fullnameOverride: ''
# Added to every object, but not to pods.
commonLabels: {}
clusterDomain: cluster.local

cluster: DefaultCluster

# Configuration keys for all servers, such as access control. A component's own `properties` override them.
properties: {}
# Name of a Secret whose entries are properties files, for credentials. They override all `properties`.
# The same value under controllers, brokers or proxy replaces this one.
existingSecret: ''
# Name of a Secret with tls.crt, tls.key and ca.crt, as cert-manager writes it. Servers then require TLS and verify the
# servers that they connect to, unless tls.* keys in `properties` say otherwise. Mounted at /etc/rocketmq.
tlsSecret: ''

# Whether the members of each group are kept apart: required, preferred or none.
spread: { machines: required, zones: preferred }

# The user and group of all pods. `auto` leaves them to the platform, as OpenShift requires.
userId: 3000

# Merged into all pod templates except those of the balancer and the test, before the component's own `podPatch`.
# In every patch, maps are merged and { $patch: delete } removes a field. Containers, ports, variables, volumes and pull
# secrets are matched by name, and mounts by path. Other lists are replaced.
# The container is named batonmq, or haproxy in the balancer.
podPatch: {}
#   metadata: { labels: { team: orders } }
#   spec:
#     nodeSelector: { pool: mq }
#     containers: [{ name: batonmq, env: [{ name: TZ, value: Asia/Shanghai }] }]

# Name servers with embedded controllers. Three tolerate one failure.
controllers:
  replicas: 3
  properties: {}
  # Unless it is persistent, the store is an emptyDir of at most this size, which is lost with its pod.
  storage: { persistent: true, size: 5Gi, className: '' }
  resources: { requests: { cpu: 250m, memory: 256Mi }, limits: { memory: 512Mi } }
  podPatch: {}
  servicePatch: {}

brokers:
  # Replica group names. Each group has its own master.
  groups: [broker-a]
  replicas: 3
  # Further replicas of each group, which copy its log but are never elected.
  learners: 0
  # minInSyncReplicas is 2 with three or more replicas, which rejects sends rather than acknowledge a single copy.
  # With fewer replicas it is 1. If you set inSyncReplicas or haContinueWhenCutOff, allAckInSyncStateSet is true, so
  # that a send still waits for every replica that could be elected. A value given here replaces these defaults.
  properties: {}
  # Timeout of the preStop hook, which waits until another replica can take over.
  handOverSeconds: 120
  storage: { persistent: true, size: 100Gi, className: '' }
  resources: { requests: { cpu: '1', memory: 1Gi }, limits: { memory: 4Gi } }
  podPatch: {}
  servicePatch: {}

# For remoting and gRPC clients.
proxy:
  replicas: 2
  properties: {}
  # A proxy sizes its buffers by this limit (docs/operations/quotas.md#memory).
  resources: { requests: { cpu: 500m, memory: 512Mi }, limits: { memory: 1Gi } }
  podPatch: {}
  # For the clients' Service. Another `spec.type` exposes the cluster: enable access control first.
  servicePatch: {}

# HAProxy in front of the proxies. It must run on every node that has clients.
balancer:
  enabled: true
  image: haproxy:2.6
  resources: { requests: { cpu: 50m, memory: 64Mi }, limits: { memory: 512Mi } }
  podPatch: {}
  # For the two Services through which HAProxy finds the proxies.
  servicePatch: {}

console:
  enabled: false
  # Needs access control. Without it the console has no Service, and is reached by kubectl port-forward.
  # With tlsSecret, a console that has a login serves HTTPS.
  login: false
  # Flags of mqconsole, such as --readOnly. --allowedHosts replaces the names of the Service.
  args: []
  resources: { requests: { cpu: 100m, memory: 128Mi }, limits: { memory: 512Mi } }
  podPatch: {}
  servicePatch: {}

# The pod of `helm test`. Like any client, it needs a balancer on its node.
test:
  resources: { requests: { cpu: 50m, memory: 128Mi }, limits: { memory: 512Mi } }
  podPatch: {}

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
