const KEPT = '这些文件不会被提前删除，磁盘写满后该 Broker 将拒绝发送';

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
    '消费者组 {group} 在 {topic} 中的未读消息占用着 {address} 的旧日志文件',
    KEPT,
    '启动它的消费者，或等待其追上；如要放弃这些消息：{$giveUpBacklog}',
  ],
  'space-held-by-lite-group': [
    'Lite 消费者组 {group} 在 {topic} 中的未读消息占用着 {address} 的旧日志文件',
    KEPT,
    '启动它的消费者，或等待其追上；如要放弃这些消息：{$giveUpBacklog}',
  ],
  'space-held-by-topic': [
    '{topic} 中尚无消费者组读过的消息占用着 {address} 的旧日志文件',
    KEPT,
    '为该主题启动消费者；如要放弃这些消息：{$giveUpTopic}',
  ],
  'space-held-by-dead-letters': [
    '消费者组 {group} 的死信占用着 {address} 最旧的日志文件',
    KEPT,
    '重新投递它们：{$redrive}；如要放弃它们：{$giveUpTopic}',
  ],
  'space-held-by-pending': [
    '尚未完成的 {work} 占用着 {address} 最旧的日志文件',
    KEPT,
    '等待它们完成，或扩容磁盘；如要放弃它们：{$giveUpPending}',
  ],
  'owed-deleted': [
    '{name} 在过去一天内删除了已过期但仍待交付的消息：{losses}',
    '磁盘需要它们占用的空间，其读取方再也收不到这些消息',
    '如有需要请重新发送；启动其消费者，或扩容磁盘',
  ],
} as const;
