# A trial on one node, without volumes or failover. Topics and messages are lost when the broker's pod is replaced.
# Do not base production values on this file: it allows elections that lose messages.
spread: { machines: none, zones: none }

controllers:
  replicas: 1
  storage: { persistent: false, size: 1Gi }
  resources: { requests: { cpu: 50m, memory: 128Mi } }
  properties:
    # A new broker pod has an empty store, and would otherwise never become master.
    enableElectUncleanMaster: true

brokers:
  replicas: 1
  # There is no other replica to wait for.
  handOverSeconds: 0
  storage: { persistent: false, size: 10Gi }
  resources: { requests: { cpu: 100m, memory: 256Mi }, limits: { memory: 1Gi } }

proxy:
  replicas: 1
  resources: { requests: { cpu: 50m, memory: 128Mi } }

balancer:
  enabled: false
