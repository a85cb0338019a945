const KEPT = '这些空间不会被提前释放，磁盘写满后该 Broker 将拒绝发送';

/** The findings of `mqadmin doctor` about copies of messages and the space that they hold, in Simplified Chinese. */
export const chineseDurability = {
  'no-successor': [
    '在有从节点重新加入 SyncStateSet 之前，{name} 的主节点 {master} 没有继任者，新消息只在一块磁盘上',
    '新消息只在主节点上，它一旦故障，该副本组只能等待它恢复',
    '启动从节点或恢复其连接，并等待它追上',
  ],
  'flushing-differs': [
    '{name} 各副本的 flushDiskType 不同：{addresses} 在消息落盘之前就会确认',
    '只由 ASYNC_FLUSH 副本确认的消息可能因断电而丢失，例如其他副本不在 SyncStateSet 中时',
    '完成升级，或让所有副本使用相同的 flushDiskType',
  ],
  'space-held-by-group': [
    '消费者组 {group} 在 {topic} 中的未读消息占用着 {address} 的磁盘空间',
    KEPT,
    '启动它的消费者，或等待其追上；如要放弃这些消息：{$giveUpBacklog}',
  ],
  'space-held-by-lite-group': [
    'Lite 消费者组 {group} 在 {topic} 中的未读消息占用着 {address} 的磁盘空间',
    KEPT,
    '启动它的消费者，或等待其追上；如要放弃这些消息：{$giveUpBacklog}',
  ],
  'space-held-by-topic': [
    '{topic} 中尚无消费者组读过的消息占用着 {address} 的磁盘空间',
    KEPT,
    '为该主题启动消费者；如要放弃这些消息：{$giveUpTopic}',
  ],
  'space-held-by-retention': [
    '{topic} 的 reserve.time 所保留的消息占用着 {address} 的磁盘空间',
    KEPT,
    '扩容磁盘，或缩短该时长；查看该时长及其修改方法：{$retention}',
  ],
  'space-held-by-dead-letters': [
    '消费者组 {group} 的死信占用着 {address} 的磁盘空间',
    KEPT,
    '重新投递它们：{$redrive}；如要放弃它们：{$giveUpTopic}',
  ],
  'space-held-by-pending': [
    '尚未完成的 {work} 占用着 {address} 的磁盘空间',
    KEPT,
    '等待它们完成，或扩容磁盘；如要放弃它们：{$giveUpPending}',
  ],
  'keeps-no-files': [
    '{name} 没有开启保留文件，而它的所有副本都已支持',
    '一条未读的旧消息会占住其后的所有日志文件，主题也不能有自己的保留时长',
    '确认不再需要回滚到较早的版本或 RocketMQ 之后：{$keepFiles}',
  ],
  'reserve-time-ignored': [
    '{name} 没有开启保留文件，{topics} 的 reserve.time 在那里不生效',
    '这些消息按 Broker 的保留时长删除，可能更早，也可能更晚',
    '移除该属性，或为该副本组开启保留文件；查看开启后会删除什么：{$previewKeepFiles}',
  ],
  'reserve-time-tiered': [
    '{name} 使用分级存储，{topics} 的 reserve.time 在那里不生效',
    '所有主题在存储桶中的保留时长都是 tieredStoreFileReservedTime',
    '移除该属性，并把该配置项设为各主题所需的最长保留时长',
  ],
  'kept-files-incomplete': [
    '{name} 的 {address} 的保留文件不完整或已损坏',
    '部分旧消息少了一份副本，且无法从该 Broker 读取',
    '启动其他副本，它会自动从中修复，并为它的磁盘腾出空间；如果没有副本拥有这些消息，请查看 {$listDamage}',
  ],
  'missing-kept-files': [
    '{name} 的 {address} 缺少 {source} 的保留文件中的消息',
    '它担任主节点期间，消费者会跳过这些消息',
    '让 {source} 一直担任主节点，并升级该副本；如要迁移到 RocketMQ：{$stopKeepingFiles}',
  ],
  'owed-deleted': [
    '{name} 在过去一天内删除了已过期但仍待交付的消息：{losses}',
    '磁盘需要它们占用的空间，其读取方再也收不到这些消息',
    '如有需要请重新发送；启动其消费者，或扩容磁盘',
  ],
} as const;
