/** The findings of `mqadmin doctor` about replica groups and their members, in Simplified Chinese. */
export const chineseReplicas = {
  'stale-master': [
    '{name} 的副本 {staleId} 缺少副本 {id}（{address}）上已确认的消息；它是从备份恢复的吗？',
    '消费者读不到这些消息',
    '先备份两者的存储；如要找回这些消息：{$elect}，这会丢失纪元 {epoch} 中偏移量 {offset} 之后的全部消息，即主节点此后接收的消息；如要放弃它们：以 haTruncateBelowConfirm=true 重启 {address}',
  ],
  'stale-candidates': [
    '{name} 的副本 {staleId} 缺少副本 {id}（{address}）上已确认的消息；它是从备份恢复的吗？',
    '{name} 没有主节点：Controller 不会选举其中任何一个副本',
    '确认副本 {id} 的存储正是所期望的那一份，再选举它：{$elect}',
  ],
  'two-masters': [
    '{name} 有两个正在运行的主节点：路由指向 {routed}，而 {address} 也注册为它的主节点',
    '两者的消息互不相通，消费者收不到发往另一个主节点的消息',
    '停止不属于本集群的 Broker（先停它们的从节点），并修正它们的 namesrvAddr 或 brokerName；保留它们的存储，其中可能有已确认的消息',
  ],
  'no-brokers': [
    '未找到任何 Broker',
    '客户端既不能发送也不能消费',
    '启动 Broker，并确认其 namesrvAddr 为 {nameServerList}',
  ],
  'group-down': [
    '{name} 的所有副本都已宕机：{addresses}',
    '其队列既不能写入也不能读取',
    '启动它们；如果该副本组已下线：{$removeGroup}',
  ],
  'group-unknown': [
    'Controller {controllerList} 不知道 {name}',
    '它们无法为其切换主节点',
    '检查其 controllerAddr；如果 Controller 丢失了状态：mqadmin restoreControllerState',
  ],
  'master-unregistered': [
    '{name} 没有已注册的主节点',
    '该副本组无法接收消息',
    '启动其主节点，并确认它能连接 NameServer',
  ],
  'no-master': [
    '{name} 没有主节点；其 SyncStateSet 为 [{ids}]',
    '该副本组无法接收消息',
    '启动一个已同步的副本：{addresses}；如果它们已永久丢失：{$preview}',
  ],
  'too-few-copies': [
    '{name} 的 SyncStateSet 有 {count} 个成员，但 inSyncReplicas 为 {needed}',
    '发往主节点的消息会失败',
    '启动或添加副本；如果可以接受更少的副本，调低 inSyncReplicas 并重启主节点',
  ],
  'too-few-in-sync': [
    '{name} 的 SyncStateSet 有 {count} 个成员，但 minInSyncReplicas 为 {needed}',
    'Master 会拒绝发送请求',
    '启动或添加副本；如果 {name} 本不该存在，请更正 {address} 的 brokerName；万不得已时才接受更少的副本，此时一次故障就可能丢失消息：{$acceptFewerCopies}，事后再改回 {needed}',
  ],
  'too-few-joined': [
    '{name} 的 SyncStateSet 有 {count} 个成员，但 minInSyncReplicas 为 {needed}；在其之外运行的有：{addresses}',
    'Master 会拒绝发送请求',
    '如果 {$haStatus} 显示它们正在追赶，请等待；否则查看它们的日志，并确认它们能连接主节点，且 TLS 设置和凭据与主节点一致',
  ],
  'replica-expired': [
    '{name} 的副本 {id}（{address}）无法追平：主节点已删除它接下来需要的日志',
    '该副本组少了一份副本',
    '先等一分钟，它通常会自动重新复制；否则请停止它，将其存储目录移到别处，只放回 brokerIdentity，再启动它',
  ],
  'replica-behind': [
    '{name} 的副本 {id}（{address}）在线，但未同步',
    '不计该副本，{name} 的 SyncStateSet 中有 {count} 个存活的成员',
    '{$haStatus}；如果它没有在追赶，请查看其日志',
  ],
  'replica-down': [
    '{name} 的副本 {id}（{address}）已宕机',
    '不计该副本，{name} 的 SyncStateSet 中有 {count} 个存活的成员',
    '启动它，如果它再次退出，请查看其输出；仅当它已永久丢失：{$removeReplica}',
  ],
  'replica-unregistered': [
    '{name} 的副本 {id}（{address}）在线，但未向 NameServer 注册',
    '无法检查它；它成为主节点后，客户端也找不到它',
    '确认其 namesrvAddr 为 {nameServerList}，且它能连接这些地址',
  ],
  'epoch-ahead': [
    '{address} 处于 {name} 的纪元 {epoch}，而 Controller 处于纪元 {masterEpoch}',
    'Controller 丢失了状态，可能选出缺少消息的副本',
    '不要重启 Broker；如果 controllerStorePath 有误，请更正；如果存储是旧的副本，停止所有 Controller，移走它们的存储后以空存储启动：见 docs/operations/manual.md 中的 “Restore a controller”',
  ],
  'epoch-behind': [
    '{address} 处于 {name} 的纪元 {epoch}，而 Controller 处于纪元 {masterEpoch}',
    '它没有从当前主节点复制',
    '确认 {address} 能连接 Controller 和主节点；如果能连接，请重启它',
  ],
  'replication-lag': [
    '从节点 {slave} 落后其主节点 {address} {mib} MiB',
    '它不能成为主节点，还会使主节点大量读盘',
    '反复执行 {$haStatus}：如果差距在扩大，说明它的网络或磁盘太慢',
  ],
  'replicas-together': [
    '{name} 的整个 SyncStateSet 都位于 {domain}',
    '该处故障后，将没有拥有全部已确认消息的副本可供选举',
    '在别处运行 {name} 的一个已同步副本',
  ],
  'no-master-electable': [
    '{name} 没有主节点；其 SyncStateSet 为 [{ids}]',
    '该副本组无法接收消息',
    '启动已同步的副本：{addresses}；仅当它们已永久丢失时：{$elect}，这会丢失纪元 {epoch} 中偏移量 {offset} 之后的全部消息；{$preview} 可估算丢失量',
  ],
  'master-cut-off': [
    'Controller 认为 {name} 没有主节点：已同步的副本 {address} 正在运行，但 Controller 收不到它的心跳',
    '该副本组无法切换；只有该 Broker 被允许独自继续时才能接收消息',
    '检查其磁盘和 controllerAddr，并确认它能连接 {controllerList}；如果还有其他已同步的副本，也可以启动它',
  ],
  'slaves-disconnected': [
    '{name} 的 {total} 个运行中的从节点里，只有 {count} 个连接着主节点',
    '其余从节点收不到新消息',
    '{$haStatus} 可列出已连接的从节点；确认其余从节点能连接主节点的 brokerIP2 和 haListenPort',
  ],
  'group-unadopted': [
    '{name} 没有主节点：其 Broker {addresses} 正在运行，但 Controller 不知道该副本组',
    '该副本组无法接收消息，Controller 在等待可能拥有更多消息的副本',
    '启动所有仍保有存储的副本；仅当没有其他存储时：{$elect}，这会丢失纪元 {epoch} 中偏移量 {offset} 之后的全部消息',
  ],
  'history-replaced': [
    '{address} 在 {name} 之外运行，主节点 {master} 的日志不是它的日志的延续；是否有空的 Broker 接管了该组？',
    '消费者无法读取该日志中的消息',
    '保留 {address} 的存储；若要恢复它的日志，请停止新的 Broker、移走它们的存储（它们已接收的消息只保存在其中）、对该副本组运行 mqadmin cleanBrokerMetadata -l，再重启旧副本：见 docs/operations/manual.md 中的 “An empty broker has taken over”',
  ],
  'broker-unlisted': [
    'Broker {address} 正在运行，但不是 {name} 的副本：{problem}',
    '它不能成为主节点，也不算作一份副本',
    '检查其 controllerAddr 和日志；如果它的 ID 已被移除或是复制来的，且 {name} 另有主节点，则停止它，移走其存储目录，再以空存储启动',
  ],
  'replica-cut-off': [
    '{name} 的副本 {id}（{address}）正在运行，但 Controller 收不到它的心跳',
    '它不能成为主节点',
    '检查其磁盘和 controllerAddr，并确认它能连接 {controllerList}',
  ],
  'replica-replaced': [
    '{name} 的副本 {id}（{address}）已停止，其地址已被另一个 ID 的副本使用',
    '该副本组重启后，Controller 可能会等待它',
    '确认那里挂载的存储卷无误；仅当它的存储是有意替换的：{$removeReplica}',
  ],
} as const;
