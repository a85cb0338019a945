# compose.yaml with tiered storage on SeaweedFS (docs/operations/tiered-storage.md). Messages are kept there for a month.
#   docker compose -f deploy/compose/compose.yaml -f deploy/compose/compose-tiered.yaml up --build
x-broker: &broker
  command: mqbroker -c /conf/broker-tiered.conf
  depends_on: [object-store]

services:
  # One copy of each object on one machine: enough to try it, not to keep orders. It creates the bucket at the first upload.
  object-store:
    image: chrislusf/seaweedfs:4.18
    command: server -s3 -dir=/data -ip=object-store -s3.config=/conf/seaweedfs-s3.json -master.volumeSizeLimitMB=1024 -volume.max=0
    security_opt: ['no-new-privileges:true']
    restart: unless-stopped
    volumes: ['./conf:/conf:ro', 'object-store:/data']

  broker-0: *broker
  broker-1: *broker
  broker-2: *broker

volumes: { object-store }
