/** The warnings of `mqadmin doctor` about what applications suffer, in Simplified Chinese. */
export const chineseSignals = {
  'requests-denied': [
    '请求持续因无权限被拒绝：{requests}，位于 {addresses}',
    '这些应用无法在此发送或消费',
    '通常是 AccessKey 或密钥有误，或该用户缺少对该主题或消费者组的策略；客户端的错误会说明是哪一种；另请检查主题的读写权限',
  ],
  'topics-not-found': [
    '客户端持续请求不存在的主题：{requests}，位于 {addresses}',
    '它们的发送会失败，消费者收不到消息，而且往往没有报错',
    '通常是主题名或其命名空间拼写有误、客户端使用了另一个集群的 NameServer，或主题已被删除或尚未创建；请与 {$topicList} 的结果比较',
  ],
  'groups-not-found': [
    '客户端持续请求不存在的消费者组：{requests}，位于 {addresses}',
    '这些消费者收不到消息',
    '通常是组名拼写有误，或 autoCreateSubscriptionGroup 已关闭而该组尚未创建；可在控制台或用 mqadmin updateSubGroup 创建',
  ],
  'filters-rejected': [
    '过滤条件持续被拒绝：{requests}，位于 {addresses}',
    '这些消费者收不到消息',
    '通常是 SQL 过滤需要在 Broker 上设置 enablePropertyFilter=true，或表达式无效；消费者的错误会说明是哪一种',
  ],
  'requests-throttled': [
    '请求持续被限流：{requests}，位于 {addresses}',
    '这些应用会失败或落后',
    '通常是服务过载，或达到了某个配额或限制，客户端的错误会给出其名称；请降低负载、添加副本组，或调高该限制',
  ],
  'requests-invalid': [
    '请求持续因无效被拒绝：{requests}，位于 {addresses}',
    '这些消息没有被存储或消费，重试也无济于事',
    '通常是消息超过了 maxMessageSize、消息类型（顺序、延时、事务）与主题的 message.type 不符，或某个属性或时间超出范围；客户端的错误会说明是哪一种',
  ],
  'requests-failing': [
    '请求持续失败：{requests}，位于 {addresses}',
    '这些应用会失败或落后',
    '请查看客户端的错误和服务的日志；对消费者，常见原因是使用了 SQL 过滤却未设置 enablePropertyFilter=true；对生产者，常见原因是某项功能未开启、副本过慢，或 Proxy 连不上主节点',
  ],
  'sends-slow': [
    '发往 {name} 的消息已持续 {seconds} 秒每条耗时约 {ms} 毫秒（{address} 上共 {count} 条）',
    '生产者需要等待，发送可能超时并被重复',
    '通常是主节点过载，或磁盘、从节点或发送钩子过慢；请检查它的 CPU 和磁盘，以及 {$haStatus}',
  ],
  'sends-slow-replica': [
    '发往 {name} 的消息已持续 {seconds} 秒每条耗时约 {ms} 毫秒（{address} 上共 {count} 条）；它们在等待从节点 {slave}',
    '生产者需要等待，发送可能超时并被重复',
    '通常是该从节点的网络、磁盘或 CPU 过慢或过载；{$haStatus} 可显示它落后多少',
  ],
  'sends-slow-disk': [
    '发往 {name} 的消息已持续 {seconds} 秒每条耗时约 {ms} 毫秒（{address} 上共 {count} 条）；它们在等待主节点的磁盘',
    '生产者需要等待，发送可能超时并被重复',
    '通常是存储卷被限速、被共用或即将损坏；请检查它，或让另一个同步中的副本担任主节点',
  ],
  'sends-slow-process': [
    '发往 {name} 的消息已持续 {seconds} 秒每条耗时约 {ms} 毫秒（{address} 上共 {count} 条）；主节点的进程反复停顿',
    '生产者需要等待，发送可能超时并被重复',
    '通常是 CPU 限额在限制它，或所在机器过载或在使用交换空间；请给它更多 CPU 或内存，或让另一个同步中的副本担任主节点',
  ],
  'group-behind': [
    '消费者组 {group} 在 {topics} 上越落越远：最早的消息已等待 {age} 秒，堆积在 {seconds} 秒内从 {before} 条变为 {lag} 条，涉及 {queues}（成员：{members}）',
    '消息的处理越来越晚，还可能在消费之前就被保留策略删除',
    '通常是处理函数或它调用的服务过慢、消费者太少，或大部分消息集中在一个队列；{$consumerStatus} 可显示各成员',
  ],
  'offsets-beyond': [
    '消费者组 {group} 的位点超出了 {queues} 的末尾；第一个位点是 {offset}，而 {topic} 的该队列止于 {end}',
    '其堆积显示为 0，而且可能跳过新消息',
    '通常是位点被手工设置或复制自另一个集群，或存储是恢复而来的；请查明从何时开始，再在控制台或用 mqadmin resetOffsetByTime 重置到该时间',
  ],
  'messages-repeated': [
    '消费者组 {group} 反复收到 {topics} 的同一批消息：{seconds} 秒内有 {count} 次重试发生在第三次或更多次失败之后，单条消息最多已失败 {failures} 次',
    '处理及其副作用被重复执行，这些消息可能永远处理不完',
    '通常是处理函数一直抛出异常、耗时超过不可见时间（invisibleMs），或没有确认消息；请查看消费者的日志；{$consumerStatus} 可显示各成员',
  ],
} as const;
