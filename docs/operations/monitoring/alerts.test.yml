# promtool test rules docs/operations/monitoring/alerts.test.yml
rule_files: [alerts.yml]
evaluation_interval: 5s
tests:
  - name: a quick failover does not fire an alert
    interval: 5s
    input_series:
      - { series: 'batonmq_group_has_master{cluster="c",broker_set="a",instance="1"}', values: '1 0 0 1 1 1 1 1' }
    alert_rule_test:
      - { eval_time: 10s, alertname: BatonMQGroupWithoutMaster, exp_alerts: [] }
      - { eval_time: 35s, alertname: BatonMQGroupWithoutMaster, exp_alerts: [] }
  - name: a group without a master fires an alert that resolves after the election
    interval: 5s
    input_series:
      - { series: 'batonmq_group_has_master{cluster="c",broker_set="a",instance="1"}', values: '1 0x6 1x6' }
    alert_rule_test:
      - eval_time: 30s
        alertname: BatonMQGroupWithoutMaster
        exp_alerts:
          - exp_labels: { severity: critical, cluster: c, broker_set: a }
            exp_annotations: { summary: 'group a has no master and rejects sends' }
      - { eval_time: 45s, alertname: BatonMQGroupWithoutMaster, exp_alerts: [] }
  - name: a master with a closed port fires an alert only if it is not replaced
    interval: 5s
    input_series:
      - { series: 'batonmq_group_master_port_closed{cluster="c",broker_set="a",instance="1"}', values: '0 1x8' }
      - { series: 'batonmq_group_master_port_closed{cluster="c",broker_set="b",instance="1"}', values: '0 1 0x7' }
    alert_rule_test:
      - eval_time: 30s
        alertname: BatonMQMasterPortClosed
        exp_alerts:
          - exp_labels: { severity: critical, cluster: c, broker_set: a }
            exp_annotations:
              summary: 'no other machine can connect to the master of a, and no replica can take over: open its ports, or stop it and run mqadmin doctor'
  - name: a lite topic that waits fires an alert for its group
    interval: 1m
    input_series:
      - series: 'batonmq_lite_lag_latency_milliseconds{cluster="c",consumer_group="hooks",topic="tenants"}'
        values: '0+60000x20'
    alert_rule_test:
      - { eval_time: 12m, alertname: BatonMQLiteConsumersLate, exp_alerts: [] }
      - eval_time: 18m
        alertname: BatonMQLiteConsumersLate
        exp_alerts:
          - exp_labels: { severity: warning, cluster: c, consumer_group: hooks, topic: tenants }
            exp_annotations: { summary: 'a lite topic of tenants has waited ten minutes for hooks' }
  - name: a backlog that holds a filling disk fires an alert with the command that releases it
    interval: 1m
    input_series:
      - series: 'batonmq_storage_held_bytes{instance="1",holder="group",consumer_group="billing",topic="orders",release="mqadmin giveUpMessages -b broker-a -t orders -g billing"}'
        values: '2147483648x5'
    alert_rule_test:
      - eval_time: 2m
        alertname: BatonMQDiskHeld
        exp_alerts:
          - exp_labels:
              severity: warning
              instance: '1'
              holder: group
              consumer_group: billing
              topic: orders
              release: mqadmin giveUpMessages -b broker-a -t orders -g billing
            exp_annotations:
              summary: '1 is low on space, and keeps 2GiB for group billing orders'
              description: 'Sends stop when the disk is full. To give those messages up: mqadmin giveUpMessages -b broker-a -t orders -g billing'
  - name: the first loss of owed messages fires an alert, and that of an absent broadcasting member does not
    interval: 1m
    input_series:
      - series: 'batonmq_storage_unread_deleted_total{instance="1",holder="group",consumer_group="billing",topic="orders",is_owed="true"}'
        values: '_ _ 48x90'
      - series: 'batonmq_storage_unread_deleted_total{instance="1",holder="member",consumer_group="caches",topic="orders",is_owed="false"}'
        values: '_ _ 48x90'
    alert_rule_test:
      - eval_time: 3m
        alertname: BatonMQOwedMessagesDeleted
        exp_alerts:
          - exp_labels:
              {
                severity: critical,
                instance: '1',
                holder: group,
                consumer_group: billing,
                topic: orders,
                is_owed: 'true',
              }
            exp_annotations:
              summary: '1 has deleted expired messages for space that group billing orders had not read'
      - eval_time: 80m
        alertname: BatonMQOwedMessagesDeleted
        exp_alerts: []
  - name: a proxy that fails sends of either protocol fires an alert, and a healthy one does not
    interval: 1m
    input_series:
      - series: 'rocketmq_rpc_latency_milliseconds_count{cluster="c",node_id="healthy",protocol_type="grpc",request_code="send_message",response_code="ok"}'
        values: '0+60x10'
      - series: 'rocketmq_rpc_latency_milliseconds_count{cluster="c",node_id="healthy",protocol_type="remoting",request_code="send_message_v2",response_code="success"}'
        values: '0+60x10'
      - series: 'rocketmq_rpc_latency_milliseconds_count{cluster="c",node_id="p1",protocol_type="grpc",request_code="send_message",response_code="proxy_timeout"}'
        values: '0+60x10'
      - series: 'rocketmq_rpc_latency_milliseconds_count{cluster="c",node_id="p2",protocol_type="remoting",request_code="send_message_v2",response_code="system_error"}'
        values: '0+60x10'
    alert_rule_test:
      - eval_time: 8m
        alertname: BatonMQSendsFail
        exp_alerts:
          - exp_labels: { severity: critical, cluster: c, node_id: p1 }
            exp_annotations: { summary: 'more than 1 % of the sends to p1 fail' }
          - exp_labels: { severity: critical, cluster: c, node_id: p2 }
            exp_annotations: { summary: 'more than 1 % of the sends to p2 fail' }
  - name: a controller that cannot use etcd fires an alert
    interval: 5s
    input_series:
      - { series: 'batonmq_etcd_usable{instance="1"}', values: '1 0x10' }
      - { series: 'batonmq_etcd_usable{instance="2"}', values: '1 0 1x9' }
    alert_rule_test:
      - eval_time: 40s
        alertname: BatonMQControllerCannotUseEtcd
        exp_alerts:
          - exp_labels: { severity: warning, instance: '1' }
            exp_annotations: { summary: 'the controller 1 cannot use etcd' }
  - name: only the master fires the alert for missing in-sync replicas
    interval: 1m
    input_series:
      - { series: 'batonmq_in_sync_replicas{node_id="a",instance="1"}', values: '1x10' }
      - { series: 'batonmq_broker_is_master{node_id="a",instance="1"}', values: '1x10' }
      - { series: 'batonmq_in_sync_replicas{node_id="a",instance="2"}', values: '0x10' }
      - { series: 'batonmq_broker_is_master{node_id="a",instance="2"}', values: '0x10' }
    alert_rule_test:
      - eval_time: 8m
        alertname: BatonMQNoSecondCopy
        exp_alerts:
          - exp_labels: { severity: warning, node_id: a, instance: '1' }
            exp_annotations: { summary: 'the master of a has no in-sync slave; failover is impossible' }
  - name: lasting failures of tiered storage fire alerts, and one failed read does not
    interval: 1m
    input_series:
      - { series: 'batonmq_tiered_failing{instance="1",activity="upload"}', values: '1x20' }
      - { series: 'batonmq_tiered_failing{instance="1",activity="read"}', values: '0x2 1x4 0x12' }
      - { series: 'batonmq_tiered_upload_delay_milliseconds{node_id="a",instance="1"}', values: '0+60000x20' }
    alert_rule_test:
      - eval_time: 7m
        alertname: BatonMQTieredStorageFailing
        exp_alerts:
          - exp_labels: { severity: warning, instance: '1', activity: upload }
            exp_annotations: { summary: 'tiered storage fails on 1: upload' }
      - { eval_time: 14m, alertname: BatonMQTieredUploadsBehind, exp_alerts: [] }
      - eval_time: 17m
        alertname: BatonMQTieredUploadsBehind
        exp_alerts:
          - exp_labels: { severity: warning, node_id: a }
            exp_annotations: { summary: 'the uploads of a are more than 15 minutes behind' }
  - name: a learner that is cut off from its master fires an alert, and an idle one does not
    interval: 30s
    input_series:
      - { series: 'batonmq_slave_delay_milliseconds{instance="cut-off"}', values: '0+30000x10' }
      - { series: 'batonmq_slave_delay_milliseconds{instance="idle"}', values: '5000x10' }
    alert_rule_test:
      - eval_time: 3m
        alertname: BatonMQReplicaStale
        exp_alerts:
          - exp_labels: { severity: warning, instance: cut-off }
            exp_annotations: { summary: 'cut-off was last caught up 3m 0s ago' }
  - name: a damaged controller store fires one alert until it is replaced, and another afterwards
    interval: 30s
    input_series:
      - { series: 'batonmq_controller_store_damaged{instance="1"}', values: '0 1x5 0x5' }
      - { series: 'batonmq_controller_store_replacements_total{instance="1"}', values: '0x6 1x5' }
    alert_rule_test:
      - eval_time: 2m
        alertname: BatonMQControllerStoreDamaged
        exp_alerts:
          - exp_labels: { severity: critical, instance: '1' }
            exp_annotations: { summary: '1 cannot vote until the other controllers have a leader' }
      - { eval_time: 5m, alertname: BatonMQControllerStoreDamaged, exp_alerts: [] }
      - eval_time: 5m
        alertname: BatonMQDiskCorruptsData
        exp_alerts:
          - exp_labels: { severity: warning, instance: '1' }
            exp_annotations: { summary: '1 has repaired corrupt data: check its disk' }
  - name: a limit that is reached for minutes fires an alert, and a burst does not
    interval: 30s
    input_series:
      - { series: 'batonmq_limited_total{instance="1",limit="quota.sentBytes",user="shop"}', values: '1+5x20' }
      - { series: 'batonmq_limited_total{instance="1",limit="dispatchBacklog",user="shop"}', values: '1 900x19' }
    alert_rule_test:
      - eval_time: 7m
        alertname: BatonMQLimitReached
        exp_alerts:
          - exp_labels: { severity: warning, instance: '1', limit: quota.sentBytes, user: shop }
            exp_annotations: { summary: 'the user "shop" keeps reaching quota.sentBytes on 1' }
  - name: an authority that expires tomorrow fires an alert, and a fresh certificate does not
    interval: 30s
    input_series:
      - { series: 'batonmq_tls_expiry_seconds{instance="1",kind="authority",file="ca.crt"}', values: '86400x4' }
      - { series: 'batonmq_tls_expiry_seconds{instance="1",kind="certificate",file="a.crt"}', values: '9000000x4' }
    alert_rule_test:
      - eval_time: 1m
        alertname: BatonMQCertificateExpires
        exp_alerts:
          - exp_labels: { severity: warning, instance: '1', kind: authority, file: ca.crt }
            exp_annotations: { summary: 'renew the authority in ca.crt on 1' }
  - name: lasting symptoms fire alerts, except for the sends that a slave rejects
    interval: 1m
    input_series:
      - { series: 'batonmq_sends_failing_milliseconds{node_id="a",instance="1"}', values: '0+60000x6' }
      - { series: 'batonmq_sends_failing_milliseconds{node_id="a",instance="2"}', values: '0+60000x6' }
      - { series: 'batonmq_broker_is_master{node_id="a",instance="1"}', values: '1x6' }
      - { series: 'batonmq_broker_is_master{node_id="a",instance="2"}', values: '0x6' }
      - { series: 'batonmq_oldest_wait_milliseconds{work="sync",instance="1"}', values: '0+60000x6' }
      - { series: 'batonmq_unlisted_brokers{instance="3"}', values: '1x6' }
      - { series: 'batonmq_broker_has_role{instance="2"}', values: '0 1x5' }
      - { series: 'batonmq_consumer_stalled_milliseconds{consumer_group="g"}', values: '0+60000x6' }
      - { series: 'batonmq_consumer_differing_topics{consumer_group="g"}', values: '1x6' }
    alert_rule_test:
      - eval_time: 1m
        alertname: BatonMQSendsKeepFailing
        exp_alerts:
          - exp_labels: { severity: critical, node_id: a, instance: '1' }
            exp_annotations: { summary: 'most sends to a fail: run mqadmin doctor' }
      - eval_time: 2m
        alertname: BatonMQWorkWaits
        exp_alerts:
          - exp_labels: { severity: critical, work: sync, instance: '1' }
            exp_annotations: { summary: 'the oldest sync of 1 is overdue' }
      - eval_time: 2m
        alertname: BatonMQBrokerInNoGroup
        exp_alerts:
          - exp_labels: { severity: warning, instance: '3' }
            exp_annotations: { summary: '3 reports a running broker without a group or a role' }
      - eval_time: 6m
        alertname: BatonMQConsumersStalled
        exp_alerts:
          - exp_labels: { severity: warning, consumer_group: g }
            exp_annotations: { summary: 'g is online, but a backlog has not moved for five minutes' }
      - eval_time: 6m
        alertname: BatonMQSubscriptionsDiffer
        exp_alerts:
          - exp_labels: { severity: warning, consumer_group: g }
            exp_annotations: { summary: 'the members of g have different subscriptions' }
  - name: a filling disk fires an alert before unexpired files are deleted, and another one afterwards
    interval: 30s
    input_series:
      - { series: 'batonmq_storage_free_bytes{instance="1"}', values: '19x10' }
      - { series: 'rocketmq_storage_size_bytes{instance="1"}', values: '81x10' }
      - { series: 'batonmq_storage_unexpired_files_deleted_total{instance="1"}', values: '0x6 3x3' }
    alert_rule_test:
      - eval_time: 2m
        alertname: BatonMQDiskNearlyFull
        exp_alerts:
          - exp_labels: { severity: critical, instance: '1' }
            exp_annotations: { summary: '1 has 19% of its disk left' }
      - { eval_time: 2m, alertname: BatonMQUnexpiredFilesDeleted, exp_alerts: [] }
      - eval_time: 5m
        alertname: BatonMQUnexpiredFilesDeleted
        exp_alerts:
          - exp_labels: { severity: critical, instance: '1' }
            exp_annotations: { summary: '1 has deleted unexpired messages, because its disk is full' }
  - name: dead letters fire an alert until those of every replica group are handled
    interval: 1m
    input_series:
      - { series: 'batonmq_dead_letters_waiting{consumer_group="g",instance="1"}', values: '2x6 0x3' }
      - { series: 'batonmq_dead_letters_waiting{consumer_group="g",instance="2"}', values: '1x7 0x2' }
    alert_rule_test:
      - { eval_time: 4m, alertname: BatonMQDeadLettersWaiting, exp_alerts: [] }
      - eval_time: 6m
        alertname: BatonMQDeadLettersWaiting
        exp_alerts:
          - exp_labels: { severity: warning, consumer_group: g }
            exp_annotations: { summary: 'dead letters of g are waiting: 3' }
      - { eval_time: 9m, alertname: BatonMQDeadLettersWaiting, exp_alerts: [] }
