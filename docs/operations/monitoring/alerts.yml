groups:
  - name: batonmq
    rules:
      - alert: BatonMQNodeDown
        expr: up{job=~"batonmq.*"} == 0
        for: 1m
        labels: { severity: warning }
        annotations: { summary: '{{ $labels.instance }} is unreachable' }
      - alert: BatonMQGroupWithoutMaster
        expr: min by (cluster, broker_set) (batonmq_group_has_master) == 0
        for: 15s
        labels: { severity: critical }
        annotations: { summary: 'group {{ $labels.broker_set }} has no master and rejects sends' }
      - alert: BatonMQMasterPortClosed
        expr: max by (cluster, broker_set) (batonmq_group_master_port_closed) == 1
        for: 15s
        labels: { severity: critical }
        annotations:
          summary: 'no other machine can connect to the master of {{ $labels.broker_set }}, and no replica can take over: open its ports, or stop it and run mqadmin doctor'
      - alert: BatonMQControllersWithoutLeader
        expr: max by (group) (role{peer_id!=""}) < 3
        for: 30s
        labels: { severity: critical }
        annotations: { summary: 'controllers of {{ $labels.group }} have no leader: no master can be elected' }
      - alert: BatonMQControllerCannotUseEtcd
        expr: batonmq_etcd_usable == 0
        for: 30s
        labels: { severity: warning }
        annotations: { summary: 'the controller {{ $labels.instance }} cannot use etcd' }
      - alert: BatonMQTwoMasters
        expr: count by (cluster, node_id) (batonmq_broker_is_master == 1) > 1
        for: 1m
        labels: { severity: critical }
        annotations: { summary: 'group {{ $labels.node_id }} has more than one master' }
      - alert: BatonMQNoSecondCopy
        expr: batonmq_in_sync_replicas < 2 and batonmq_broker_is_master == 1
        for: 5m
        labels: { severity: warning }
        annotations: { summary: 'the master of {{ $labels.node_id }} has no in-sync slave; failover is impossible' }
      - alert: BatonMQReplicaBehind
        expr: batonmq_replica_lag_bytes > 256 * 1024 * 1024
        for: 5m
        labels: { severity: warning }
        annotations: { summary: '{{ $labels.replica }} is {{ $value | humanize1024 }}B behind its master' }
      - alert: BatonMQReplicaStale
        expr: batonmq_slave_delay_milliseconds / 1000 > 60
        for: 1m
        labels: { severity: warning }
        annotations: { summary: '{{ $labels.instance }} was last caught up {{ $value | humanizeDuration }} ago' }
      - alert: BatonMQManyElections
        expr: max(sum by (instance) (increase(batonmq_elections_total[1h]))) > 5
        labels: { severity: warning }
        annotations: { summary: '{{ $value | humanize }} elections in an hour' }
      - alert: BatonMQSendsFail
        expr: |
          sum by (cluster, node_id) (rate(rocketmq_rpc_latency_milliseconds_count{request_code=~"send_.*",response_code!~"success|ok"}[5m]))
            > 0.01 * sum by (cluster, node_id) (rate(rocketmq_rpc_latency_milliseconds_count{request_code=~"send_.*"}[5m]))
        for: 5m
        labels: { severity: critical }
        annotations: { summary: 'more than 1 % of the sends to {{ $labels.node_id }} fail' }
      - alert: BatonMQSendsKeepFailing
        expr: batonmq_sends_failing_milliseconds > 30000 and batonmq_broker_is_master == 1
        labels: { severity: critical }
        annotations: { summary: 'most sends to {{ $labels.node_id }} fail: run mqadmin doctor' }
      - alert: BatonMQWorkWaits
        expr: batonmq_oldest_wait_milliseconds > 30000
        for: 30s
        labels: { severity: critical }
        annotations: { summary: 'the oldest {{ $labels.work }} of {{ $labels.instance }} is overdue' }
      - alert: BatonMQBrokerInNoGroup
        expr: batonmq_unlisted_brokers > 0 or batonmq_broker_has_role == 0
        for: 2m
        labels: { severity: warning }
        annotations: { summary: '{{ $labels.instance }} reports a running broker without a group or a role' }
      - alert: BatonMQConsumersStalled
        expr: max by (cluster, consumer_group) (batonmq_consumer_stalled_milliseconds) > 300000
        labels: { severity: warning }
        annotations: { summary: '{{ $labels.consumer_group }} is online, but a backlog has not moved for five minutes' }
      - alert: BatonMQSubscriptionsDiffer
        expr: max by (cluster, consumer_group) (batonmq_consumer_differing_topics) > 0
        for: 5m
        labels: { severity: warning }
        annotations: { summary: 'the members of {{ $labels.consumer_group }} have different subscriptions' }
      - alert: BatonMQDeadLettersWaiting
        expr: sum by (cluster, consumer_group) (batonmq_dead_letters_waiting) > 0
        for: 5m
        labels: { severity: warning }
        annotations: { summary: 'dead letters of {{ $labels.consumer_group }} are waiting: {{ $value }}' }
      - alert: BatonMQConsumersLate
        expr: max by (cluster, consumer_group, topic) (rocketmq_consumer_lag_latency_milliseconds{is_system="false"}) > 600000
        for: 5m
        labels: { severity: warning }
        annotations: { summary: '{{ $labels.consumer_group }} lags by more than ten minutes on {{ $labels.topic }}' }
      - alert: BatonMQLiteConsumersLate
        expr: max by (cluster, consumer_group, topic) (batonmq_lite_lag_latency_milliseconds) > 600000
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: 'a lite topic of {{ $labels.topic }} has waited ten minutes for {{ $labels.consumer_group }}'
      - alert: BatonMQDiskNearlyFull
        expr: batonmq_storage_free_bytes / (batonmq_storage_free_bytes + rocketmq_storage_size_bytes) < 0.2
        for: 1m
        labels: { severity: critical }
        annotations: { summary: '{{ $labels.instance }} has {{ $value | humanizePercentage }} of its disk left' }
      - alert: BatonMQDiskHeld
        expr: batonmq_storage_held_bytes > 0
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }} is low on space, and keeps {{ $value | humanize1024 }}B for {{ $labels.holder }} {{ $labels.consumer_group }} {{ $labels.topic }}'
          description: 'Sends stop when the disk is full. To give those messages up: {{ $labels.release }}'
      - alert: BatonMQUnexpiredFilesDeleted
        expr: increase(batonmq_storage_unexpired_files_deleted_total[1h]) > 0
        labels: { severity: critical }
        annotations: { summary: '{{ $labels.instance }} has deleted unexpired messages, because its disk is full' }
      - alert: BatonMQOwedMessagesDeleted
        # A series begins with its first loss, which `increase` alone would miss.
        expr: >-
          increase(batonmq_storage_unread_deleted_total{is_owed="true"}[1h]) > 0
          or (batonmq_storage_unread_deleted_total{is_owed="true"} unless batonmq_storage_unread_deleted_total offset 1h)
        labels: { severity: critical }
        annotations:
          summary: '{{ $labels.instance }} has deleted expired messages for space that {{ $labels.holder }} {{ $labels.consumer_group }} {{ $labels.topic }} had not read'
      - alert: BatonMQLogDamaged
        expr: batonmq_storage_damaged_ranges > 0
        for: 1m
        labels: { severity: critical }
        annotations:
          { summary: 'no replica has repaired the damaged messages of {{ $labels.instance }}: run mqadmin doctor' }
      - alert: BatonMQControllerStoreDamaged
        expr: batonmq_controller_store_damaged == 1
        for: 1m
        labels: { severity: critical }
        annotations: { summary: '{{ $labels.instance }} cannot vote until the other controllers have a leader' }
      - alert: BatonMQDiskCorruptsData
        expr: increase(batonmq_storage_repairs_total[1h]) > 0 or increase(batonmq_controller_store_replacements_total[1h]) > 0
        labels: { severity: warning }
        annotations: { summary: '{{ $labels.instance }} has repaired corrupt data: check its disk' }
      - alert: BatonMQTieredStorageFailing
        expr: batonmq_tiered_failing == 1
        for: 6m
        labels: { severity: warning }
        annotations: { summary: 'tiered storage fails on {{ $labels.instance }}: {{ $labels.activity }}' }
      - alert: BatonMQTieredUploadsBehind
        expr: max by (cluster, node_id) (batonmq_tiered_upload_delay_milliseconds) > 900000
        labels: { severity: warning }
        annotations: { summary: 'the uploads of {{ $labels.node_id }} are more than 15 minutes behind' }
      - alert: BatonMQEventLoopBusy
        expr: histogram_quantile(0.99, sum by (le, instance) (rate(batonmq_event_loop_delay_milliseconds_bucket[5m]))) > 100
        for: 5m
        labels: { severity: warning }
        annotations: { summary: 'p99 event-loop delay of {{ $labels.instance }} is {{ $value | humanize }} ms' }
      - alert: BatonMQLimitReached
        expr: sum by (instance, limit, user) (increase(batonmq_limited_total[2m])) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          { summary: 'the user "{{ $labels.user }}" keeps reaching {{ $labels.limit }} on {{ $labels.instance }}' }
      - alert: BatonMQCertificateExpires
        expr: min by (instance, kind, file) (batonmq_tls_expiry_seconds or batonmq_proxy_tls_expiry_seconds) < 14 * 86400
        labels: { severity: warning }
        annotations: { summary: 'renew the {{ $labels.kind }} in {{ $labels.file }} on {{ $labels.instance }}' }
