# Three name servers with embedded controllers, a replica group of three brokers, and two proxies behind HAProxy:
#   docker compose -f deploy/compose/compose.yaml up --build
name: batonmq

x-node: &node
  image: ${BATONMQ_IMAGE:-batonmq}
  build: { context: ../.., dockerfile: deploy/docker/Dockerfile }
  read_only: true
  cap_drop: [ALL]
  security_opt: ['no-new-privileges:true']
  restart: unless-stopped
  # Time for a master to transfer leadership and forward the remaining requests.
  stop_grace_period: 60s
  healthcheck:
    test: [CMD, node, -e, "fetch('http://127.0.0.1:9870/readyz').then(({ ok }) => process.exit(ok ? 0 : 1))"]
    interval: 10s
    timeout: 5s
    start_period: 60s

services:
  namesrv-0:
    <<: *node
    command: mqnamesrv -c /conf/namesrv.conf --property controllerDLegerSelfId=n0
    volumes: ['./conf:/conf:ro', 'namesrv-0:/home/rocketmq/store']
  namesrv-1:
    <<: *node
    command: mqnamesrv -c /conf/namesrv.conf --property controllerDLegerSelfId=n1
    volumes: ['./conf:/conf:ro', 'namesrv-1:/home/rocketmq/store']
  namesrv-2:
    <<: *node
    command: mqnamesrv -c /conf/namesrv.conf --property controllerDLegerSelfId=n2
    volumes: ['./conf:/conf:ro', 'namesrv-2:/home/rocketmq/store']

  broker-0:
    <<: *node
    command: mqbroker -c /conf/broker.conf
    volumes: ['./conf:/conf:ro', 'broker-0:/home/rocketmq/store']
  broker-1:
    <<: *node
    command: mqbroker -c /conf/broker.conf
    volumes: ['./conf:/conf:ro', 'broker-1:/home/rocketmq/store']
  broker-2:
    <<: *node
    command: mqbroker -c /conf/broker.conf
    volumes: ['./conf:/conf:ro', 'broker-2:/home/rocketmq/store']

  proxy-0: &proxy
    <<: *node
    command: mqproxy -c /conf/proxy.conf --property remotingAccessAddr=${BATONMQ_ADDRESS:-127.0.0.1}
    volumes: ['./conf:/conf:ro']
  proxy-1: *proxy

  balancer:
    image: haproxy:2.6
    read_only: true
    cap_drop: [ALL]
    security_opt: ['no-new-privileges:true']
    restart: unless-stopped
    command: haproxy -W -db -f /conf/haproxy.cfg
    volumes: ['./conf:/conf:ro']
    # Access control is off, so only this machine may connect, unless BATONMQ_ADDRESS is its address in a network.
    ports: ['${BATONMQ_ADDRESS:-127.0.0.1}:8080:8080', '${BATONMQ_ADDRESS:-127.0.0.1}:8081:8080']

volumes: { namesrv-0, namesrv-1, namesrv-2, broker-0, broker-1, broker-2 }
