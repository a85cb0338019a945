# compose.yaml with the controllers on a three-member etcd (docs/deployment/etcd.md). The name servers then store no controller state.
#   docker compose -f deploy/compose/compose.yaml -f deploy/compose/compose-etcd.yaml up --build
x-etcd: &etcd
  image: gcr.io/etcd-development/etcd:v3.7.5
  command: /usr/local/bin/etcd
  read_only: true
  cap_drop: [ALL]
  security_opt: ['no-new-privileges:true']
  restart: unless-stopped
  healthcheck:
    test: [CMD, etcdctl, endpoint, health]
    interval: 10s
    timeout: 5s

# Plaintext and without users: only the services of this project can reach these ports.
x-etcd-environment: &etcd-environment
  ETCD_DATA_DIR: /data
  ETCD_LISTEN_CLIENT_URLS: http://0.0.0.0:2379
  ETCD_LISTEN_PEER_URLS: http://0.0.0.0:2380
  ETCD_INITIAL_CLUSTER: etcd-0=http://etcd-0:2380,etcd-1=http://etcd-1:2380,etcd-2=http://etcd-2:2380
  ETCD_AUTO_COMPACTION_RETENTION: 1h

services:
  etcd-0:
    <<: *etcd
    environment:
      <<: *etcd-environment
      ETCD_NAME: etcd-0
      ETCD_ADVERTISE_CLIENT_URLS: http://etcd-0:2379
      ETCD_INITIAL_ADVERTISE_PEER_URLS: http://etcd-0:2380
    volumes: ['etcd-0:/data']
  etcd-1:
    <<: *etcd
    environment:
      <<: *etcd-environment
      ETCD_NAME: etcd-1
      ETCD_ADVERTISE_CLIENT_URLS: http://etcd-1:2379
      ETCD_INITIAL_ADVERTISE_PEER_URLS: http://etcd-1:2380
    volumes: ['etcd-1:/data']
  etcd-2:
    <<: *etcd
    environment:
      <<: *etcd-environment
      ETCD_NAME: etcd-2
      ETCD_ADVERTISE_CLIENT_URLS: http://etcd-2:2379
      ETCD_INITIAL_ADVERTISE_PEER_URLS: http://etcd-2:2380
    volumes: ['etcd-2:/data']

  namesrv-0:
    command: mqnamesrv -c /conf/namesrv-etcd.conf --property controllerDLegerSelfId=n0
  namesrv-1:
    command: mqnamesrv -c /conf/namesrv-etcd.conf --property controllerDLegerSelfId=n1
  namesrv-2:
    command: mqnamesrv -c /conf/namesrv-etcd.conf --property controllerDLegerSelfId=n2

volumes: { etcd-0, etcd-1, etcd-2 }
