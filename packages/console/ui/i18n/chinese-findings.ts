import type { Finding } from '@batonmq/admin';
import { chineseControllers } from './chinese-controllers';
import { chineseDurability } from './chinese-durability';
import { chineseReplicas } from './chinese-replicas';
import { chineseSignals } from './chinese-signals';

/** The findings of `mqadmin doctor` in Simplified Chinese, with the placeholders of the English texts. */
export const chineseFindings: Record<Finding['kind'], readonly [what: string, why: string, remedy: string]> = {
  ...chineseControllers,
  ...chineseReplicas,
  ...chineseSignals,
  ...chineseDurability,
  'name-server-down': [
    'NameServer {nameServer} 无响应：{problem}',
    '只使用该 NameServer 的客户端拿不到路由，其余客户端失去冗余',
    '启动它：mqnamesrv，listenPort={port}',
  ],
  'name-servers-down': [
    '所有 NameServer 均无响应（{nameServerList}）：{problem}',
    '运行中的客户端会保留路由，但客户端无法启动，也无法跟随主从切换；仅凭这一点无法判断 Broker 的状况',
    '启动 NameServer，或更正它们的地址；不要重启 Broker',
  ],
  'routes-differ': [
    'NameServer {nameServer} 不知道 {missing}，而另一个 NameServer 知道',
    '客户端从不同的 NameServer 得到不同的路由',
    '在 Broker 的 namesrvAddr 中列出全部 NameServer，并确认它能连接 {nameServer}',
  ],
  'wrong-route': [
    'Controller 已选 {address} 为 {name} 的主节点，但客户端被路由到 {routed}',
    '不是主节点的 Broker 会拒绝发送',
    '确认 {address} 能连接 NameServer {nameServerList}（即其 namesrvAddr）；如果能连接，请重启它',
  ],
  'no-route': [
    'Controller 已选 {address} 为 {name} 的主节点，但路由中没有主节点',
    '生产者无法使用该副本组',
    '确认 {address} 能连接 NameServer {nameServerList}（即其 namesrvAddr）；如果能连接，请重启它',
  ],
  'broker-unreachable': [
    '{name} 的 Broker {address} 在路由中，但无响应：{problem}',
    '在 NameServer 移除它之前，发往它的请求都会失败',
    '启动它，或查明它为何挂起；最后一次心跳后 10 秒到 2 分钟，它会从路由中移除',
  ],
  'disk-unreadable': [
    '无法检查 {address} 的磁盘：Broker 读不到磁盘使用率',
    '该卷可能已满或未挂载',
    '确认其 CommitLog 目录存在且可以访问',
  ],
  'disk-full': [
    '{address} 的磁盘已使用 {percent} %',
    'Broker 拒绝发送',
    '扩容磁盘；如果消费者不再需要旧消息，也可缩短 fileReservedTime，再运行 {$deleteExpiredLog}',
  ],
  'disk-filling': [
    '{address} 的磁盘已使用 {percent} %',
    '旧日志文件会被提前删除；达到 diskSpaceWarningLevelRatio（默认 90 %，且剩余不足 4 GiB）时 Broker 拒绝发送',
    '扩容磁盘；如果消费者不再需要旧消息，也可缩短 fileReservedTime，再运行 {$deleteExpiredLog}',
  ],
  corruption: [
    '{address} 的 CommitLog 有 {count} 处损坏',
    '无法从该 Broker 读取这些位置的消息',
    '启动其他副本，它会自动从中修复；如果没有副本拥有这些消息，请查看 {$listDamage}',
  ],
  'misnamed-topics': [
    '{address} 的文件系统无法按原名存储这些主题：{topics}',
    '选主时该副本被视为已损坏，Java Broker 也无法在其存储中找到这些主题',
    '改用其他名称的主题并删除这些主题，或用 Linux 上的副本替换该副本',
  ],
  'damaged-queues': [
    '{address} 有损坏的压缩队列：{queues}',
    '无法从该 Broker 读取其中的消息',
    '启动其他副本，它会自动从中修复；如果没有副本拥有这些消息，请查看 {$listDamage}',
  ],
  'tiered-failing': [
    '{address} 的分级存储出错：{problem}',
    '消费旧消息的消费者会等待；CommitLog 上传之前不会被删除，磁盘写满后发送会被拒绝',
    '检查对象存储和 Broker 的 objectStore* 配置项；一次读取失败会持续报告 1 分钟',
  ],
  'uploads-behind': [
    '{name} 的上传落后 {minutes} 分钟',
    'CommitLog 上传之前不会被删除，磁盘写满后发送会被拒绝',
    '确认 mqadmin brokerStatus 中的 tieredBehindBytes 在下降，并检查到对象存储的带宽',
  ],
  'clock-ahead': [
    '{address} 的时钟比其他节点快 {seconds} 秒',
    '切换后延时消息的投递时间会出错，按时间查询也会漏掉消息',
    '用 NTP 同步时钟（chronyc tracking）',
  ],
  'clock-behind': [
    '{address} 的时钟比其他节点慢 {seconds} 秒',
    '切换后延时消息的投递时间会出错，按时间查询也会漏掉消息',
    '用 NTP 同步时钟（chronyc tracking）',
  ],
  'settings-differ': [
    '{name} 各副本的 {key} 不一致：{settings}',
    '主从切换后，副本组的行为会改变（{impact}）',
    '先确认它们都属于本集群，再选定一个取值；写入各自的配置文件，并通过 mqadmin updateBrokerConfig 或重启使其生效',
  ],
  'read-only': [
    '{address} 不可写：其 brokerPermission 为 {permission}',
    '生产者会改用其他 Broker；没有其他 Broker 时发送失败',
    '{$resetPermission}；再执行 {$addWritePerm}',
  ],
  'write-revoked': [
    '{name} 的写权限已在 {nameServers} 上被撤销',
    '生产者会改用其他 Broker；没有其他 Broker 时发送失败',
    '{$addWritePerm}',
  ],
  'users-differ': [
    '集群 {cluster} 中，用户 {users} 在 {reference} 与 {names} 上的存在与否、类型或状态不一致',
    '已撤销的用户可能仍能访问，有效的用户也可能被拒绝',
    '对整个集群重新执行最近一次 createUser、updateUser 或 deleteUser',
  ],
  'passwords-differ': [
    '集群 {cluster} 中，{users} 在 {reference} 与 {names} 上的密码不一致',
    '旧密码在部分服务器上仍然有效，而新密码在那里会被拒绝',
    '对整个集群重新执行 updateUser；如果是你自己的密码，请使用集群凭据',
  ],
  'policies-differ': [
    '集群 {cluster} 中，{users} 在 {reference} 与 {names} 上的策略不一致',
    '已撤销的权限可能仍然生效，已授予的权限也可能被拒绝',
    '用 getAcl 比较，然后对整个集群重新执行最近一次 createAcl、updateAcl 或 deleteAcl',
  ],
  'policy-ineffective': [
    '{user} 在 {names} 上的一条策略不起作用：{problem}',
    '本想拒绝的操作可能被允许，本想允许的操作可能被拒绝',
    '用 createAcl 添加本来想要的策略，再用 deleteAcl 删除这一条',
  ],
  'messages-expired': [
    '{topics} 中有 {count} 条消息在消费者组 {group} 读取之前已过期删除',
    '该组再也收不到这些消息；在它越过这些消息之前，它们仍计入堆积',
    '启动或增加消费者，或者调大 fileReservedTime',
  ],
  'backlog-unreadable': [
    '消费者组 {group} 有 {lag} 条消息留在读队列之外的 {queues} 中',
    '没有消费者读取这些队列，消息会在保留期结束时未经消费就被删除',
    '在控制台或用 mqadmin updateTopic 重新调大 readQueueNums，直到该组读完这些消息',
  ],
  'no-consumers': [
    '消费者组 {group} 没有在线成员，{topics} 中有 {lag} 条消息在等待',
    '保留期满后，它们会在未被消费的情况下被删除',
    '启动其消费者，除非它们是定时运行的；{$consumerProgress} 可查看积压',
  ],
  'group-missing': [
    '{name} 上没有消费者组 {group}，那里有 {lag} 条消息在等待该组',
    '其消费者在那里会被拒绝，保留期满后，这些消息会在未被消费的情况下被删除',
    '{$createGroup}，各项设置参照 {$groupConfig}；消费者随后可能从队尾开始消费，因此请逐个重置它在那里的队列，首先执行 {$rewindQueue}',
  ],
  'group-settings-differ': [
    '消费者组 {group} 在 {names} 上的 {keys} 不一致',
    'Proxy 会把其中一份配置用于该主题的所有 Broker，并优先采用顺序消费的配置',
    '用 {$groupConfig} 查看；用 mqadmin updateSubGroup 为整个集群统一设置，然后重启它的 gRPC 消费者',
  ],
  'lite-topic-waits': [
    '{topic} 的轻量主题 {liteTopic} 已等待消费者组 {group} {seconds} 秒，该组共有 {lag} 条消息未确认',
    '它已被挂起、处理函数较慢或反复失败，或没有消费者订阅它；轻量主题可能未经读取就过期',
    '{$consumerProgress}；结束挂起：{$resumeLiteTopic}；跳过它的第一条消息（该消费者组不会再收到它）：{$skipLiteMessage}',
  ],
  'group-stuck': [
    '消费者组 {group} 在线，但在 {queues} 中已有 {seconds} 秒没有进展（成员：{members}）',
    '堆积会增长；通常是处理函数挂起或在某条消息上反复失败，或消费者无法读取该队列',
    '{$consumerStatus}；查看该消息：{$showMessage}；跳过它（该消费者组不会再收到它）：{$skipMessage}；如果下一条消息也停滞，请先重启该成员，不要继续跳过',
  ],
  'dead-letters': [
    '消费者组 {group} 有 {count} 条消息在死信队列中',
    '它们不会再被重试',
    '{$showDeadLetters}；排除原因后执行 {$redrive}；如要放弃它们：{$discardDeadLetters}',
  ],
  'limit-reached': [
    '{address} 在 {seconds} 秒前触发了限制 {limit}',
    '客户端被延迟、拒绝或断开，发送或消费可能因此变慢',
    'Broker 日志中的 "limit reached" 警告给出了用户和原因；请降低相应负载，或调高该限制',
  ],
  'proxy-limit-reached': [
    'Proxy {proxy} 在 {seconds} 秒前触发了限制 {limit}',
    '客户端被延迟、拒绝或断开，发送或消费可能因此变慢',
    'Proxy 日志中的 "limit reached" 警告给出了用户和原因；请降低相应负载、调高该限制，或增加 Proxy',
  ],
  unchecked: [
    '无法检查 {subject}：{problem}',
    '那里的问题不会被报告',
    '先解决上面的问题；检查地址（-n、-a）和用户的权限',
  ],
  'modes-mixed': [
    '{name} 中既有 Controller 模式的 Broker（{controlled}），也有未启用该模式的 Broker（{classic}）',
    '两种模式之间不会复制，也无法主从切换',
    '以 Controller 模式重启 {classic}，先重启主节点；如果该组有两个主节点，请先停止它的生产者',
  ],
  'replica-users-differ': [
    '{users} 的账号或策略在 {name} 的主节点 {master} 与从节点 {address} 上不一致',
    '主从切换会拒绝合法用户，或恢复已撤销的权限',
    '在内容正确的 Broker 上执行 mqadmin exportUsers，再在另一个上执行 mqadmin importUsers；参见 docs/operations/manual.md 的“Move the users”',
  ],
  'replica-users-uncopied': [
    '无法确认 {name} 的从节点 {address} 已有主节点 {master} 的用户：{problem}',
    '主从切换可能拒绝合法用户，或恢复已撤销的权限',
    '排除该原因，并为两个 Broker 配置相同的 innerClientAuthenticationCredentials；参见 docs/operations/manual.md 的“Move the users”',
  ],
  'master-port-closed': [
    '{name} 的主节点 {address} 在运行，但其他机器都无法连接它，也没有副本接管',
    '发往该副本组的消息会失败，且已确认的消息可能只存在于该主节点上',
    '在防火墙中开放它的端口，并检查其 brokerIP1；如果做不到，停止它并再次运行 doctor，它会指出应选举的副本及会丢失的数据',
  ],
  'master-unreachable': [
    '{name} 的主节点 {address} 在路由中，但无响应：{problem}',
    '发往该副本组的消息会失败',
    '启动它，或查明它卡住的原因；如果它在运行，确认客户端能连接其 brokerIP1',
  ],
  'store-failed': [
    '{name} 的 {address} 无法写入 CommitLog：{problem}',
    '它既不能接收消息，也不能复制消息',
    '修复其磁盘或释放空间；如果没有自行恢复，请重启它',
  ],
  'sends-failing': [
    '发往 {name} 的消息已持续失败 {seconds} 秒（{address} 上 {count} 次尝试，含重试；最近一次为 {code}）',
    '生产者会改用其他副本组；没有其他副本组时发送失败',
    '查看生产者的错误和 {address} 的日志；{$probe} 可试发一条消息',
  ],
  'sends-rejected': [
    '{name} 的主节点 {address} 拒绝发送：{problem}',
    '生产者会改用其他副本组；没有其他副本组时发送失败',
    '确认它能连接 Controller 和各从节点：{$haStatus}；如果两者都连不上，启动其中任意一个，不要重启主节点',
  ],
  'probe-failed': [
    '发往 {name} 的测试消息失败：{problem}',
    '客户端的消息很可能同样失败',
    '查阅该响应码，并查看 {address} 的日志',
  ],
  'sync-overdue': [
    '{name} 的 {address} 等待磁盘同步 CommitLog 已有 {seconds} 秒',
    '它的新消息尚未落盘，等待刷盘的发送会失败',
    '检查磁盘；如果无法恢复，在另有已同步副本时停止该 Broker',
  ],
  'acknowledgement-overdue': [
    '{name} 的主节点 {address} 等待日志被确认已有 {seconds} 秒',
    '新消息无法被消费，等待副本的发送会失败',
    '{$haStatus} 可显示落后的从节点；启动或重新连接它，或启动 Controller 以将其移出',
  ],
  'dispatch-overdue': [
    '{name} 的主节点 {address} 已有 {seconds} 秒未把已存储的消息加入队列',
    '新消息无法被消费，发送也即将等待',
    '查看其日志，并检查其磁盘和 {$listDamage}',
  ],
  'timers-overdue': [
    '{name} 中的延迟消息已逾期 {seconds} 秒',
    '定时消息、延迟级别消息或重试消息会被延后投递',
    '查看主节点的日志；检查其时钟、负载和 {$brokerStatus}',
  ],
  'state-replaying': [
    '{address} 正在为 {state} 重放日志，还剩 {count} 条记录',
    '完成之前，它不会加入 SyncStateSet；作为主节点时，相应的工作会被推迟，但发送不受影响',
    '等待即可；其日志每 10 秒显示一次进度',
  ],
  'key-misspelt': [
    '{addresses} 的配置第 {line} 行有未知的配置项；是否应为 {key}？',
    '该行被忽略，因此没有设置 {key}',
    '更正或删除该行，然后重启；服务启动时会输出文件名',
  ],
  'option-misspelt': [
    '{addresses} 收到了未知的配置项；是否应为 {key}？',
    '它被忽略，因此没有设置 {key}',
    '在命令行中更正或删除它，然后重启',
  ],
  'setting-doubtful': [
    '{addresses} 的配置有疑问：{problem}',
    '该服务很可能没有按预期工作',
    '更正或删除该配置，然后重启',
  ],
  'errors-recurring': [
    '{addresses} 持续记录错误：{errors}',
    '它的部分工作持续失败，即使客户端尚未察觉',
    '在它的日志中搜索该文本，日志行中有详细信息',
  ],
  'failover-can-lose': [
    '按当前配置，{names} 的主从切换可能丢失已确认的消息',
    '生产者可能已收到存储成功的确认，而只有主节点有这条消息',
    '除非可以接受，否则请设置 {settings}',
  ],
  'proxy-full': [
    'Proxy {proxy} 拒绝新连接：已达到限制 {limit}',
    '除非负载均衡器将其转到其他 Proxy，否则尚未连接的客户端会失败',
    '提高该限制（openFiles 是文件描述符上限：ulimit -n 或 LimitNOFILE）、增加 Proxy，或找出泄漏连接的客户端',
  ],
  'proxy-address-unusable': [
    'Proxy {proxy} 让客户端连接 {advertised}，但从这里无法使用该地址：{problem}',
    '除非应用可以使用该地址，否则 Remoting 客户端能取得路由，却无法发送或消费',
    '检查它的 remotingAccessAddr 和 remotingAccessPort，或在应用所在的机器上重新检查',
  ],
  'proxy-grpc-unusable': [
    '从这里无法使用 Proxy {proxy} 的 gRPC 端口 {port}：{problem}',
    '除非应用可以使用该端口，否则 5.x 客户端无法连接',
    '检查它的 grpcServerPort 和防火墙，或在应用所在的机器上重新检查',
  ],
  'proxy-grpc-unknown': ['Proxy {proxy} 的 gRPC 端口', '它不报告该端口', '请用 5.x 客户端尝试'],
  'reports-unknown': ['{addresses} 的警告和错误', '{problem}', '请查看该处的日志'],
  'proxy-down': [
    'Proxy {proxy} 无响应：{problem}',
    '除非负载均衡器把它的客户端转到其他 Proxy，否则这些客户端会失败',
    '启动它；如果它在运行，确认该地址是其 remotingListenPort，而不是 gRPC 端口',
  ],
  'proxy-probe-failed': [
    '经 Proxy {proxy} 发往 {names} 的测试消息失败，而直接发送成功：{problem}',
    '其客户端的发送很可能同样失败，而负载均衡器仍认为它是健康的',
    '确认它能连接 NameServer 和各主节点，并且使用集群当前的密码；修复之前把它移出负载均衡器',
  ],
  'proxy-sends-unknown': [
    '经 Proxy {proxy} 的发送',
    '它不接受测试消息，RocketMQ 的 Proxy 默认如此：{problem}',
    '通过它向你自己的某个主题发送消息',
  ],
  'transactions-discarded': [
    '{name} 丢弃了 {count} 个回查无法确定结果的事务',
    '只有生产者仍然提交，这些消息才会投递；不会再有回查',
    '{$showDiscarded}；修复生产者的事务回查；然后重新发送已提交但未到达的消息',
  ],
  'messages-skipped': [
    '消费者组 {group} 跳过了 {topics} 的 {count} 条消息，它们在过去一天内未被读取就已过期',
    '该消费者组永远收不到这些消息',
    '如有需要请重新发送；增加消费者，或调大 fileReservedTime',
  ],
  'topics-unwritable': [
    '{topics} 没有可写的队列',
    '向这些主题的发送全部失败',
    '如果并非有意为之，在控制台中或用 mqadmin updateTopic 设置 perm 6 和写队列',
  ],
  'other-settings-differ': [
    '{name} 的各副本在以下配置上不一致：{settings}',
    '切换后副本组的行为会改变',
    '如果并非有意为之，请使用同一个值：mqadmin updateBrokerConfig，或修改文件后重启',
  ],
  'client-ids-shared': [
    '消费者组 {group} 的多个成员使用相同的客户端 ID：{ids}',
    '它们读取相同的队列，消息会被重复消费，其他队列可能无人读取',
    '为每个成员设置各自的 instanceName；已被成员替换的旧连接会在 2 分钟内消失',
  ],
  'certificate-expiring': [
    '{addresses} 的 TLS 证书或受信任的 CA 有效期只到 {time}',
    '此后依赖它的新连接都会失败',
    '请续期；服务器日志会给出文件名，该文件无需重启即可重新加载',
  ],
  'replication-port-closed': [
    '无法连接 {name} 中 {address} 的复制端口 {haAddress}：{problem}',
    '它担任主节点时，从节点无法从它复制，需要从节点的发送会失败',
    '检查它的 brokerIP2、haListenPort 和防火墙',
  ],
  'missing-files': [
    '{name} 的 {address} 缺少 {source} 上的 {count} 个尚未过期的 CommitLog 文件',
    '它担任主节点期间，消费者会跳过其中的消息，尚未投递的定时消息会丢失',
    '让 {source} 一直担任主节点，直到这些文件过期；或者在此期间补全该副本：停止它，用 mqadmin cleanBrokerMetadata 将其移除，再以空存储和 syncFromLastFile=false 启动',
  ],
  'replica-unfit': [
    '{name} 的 {address} 报告自己不适合担任主节点：{reason}',
    '选举会避开它；作为主节点，只有存在合适的副本时它才会移交',
    '其日志中的警告 "this broker is unfit to be master" 给出了详情',
  ],
  'replication-ports-unknown': [
    '{names} 的复制端口',
    '从这里一个也连接不上',
    '在某个副本所在的机器上运行 mqadmin doctor',
  ],
  'store-times-ahead': [
    '{name} 的存储时间超前于时钟：在 {time} 之前，每条新消息都使用这个时间',
    '堆积没有时长，其告警无法触发；按时间重置位点和按时间查询 Key 的结果不正确；轻量主题和已上传的数据会延迟过期',
    '如果 {address} 的时钟偏慢，请校正；否则等到该时间，或者添加一个副本组并下线这一个，因为重启和切换都无济于事',
  ],
  'group-disabled': [
    '消费者组 {group} 已被禁止消费',
    'Broker 会拒绝该组的消费者',
    '在控制台或用 mqadmin updateSubGroup 开启 consumeEnable，其余设置与 {$groupConfig} 的输出保持一致',
  ],
  'subscriptions-differ': [
    '消费者组 {group} 的成员对 {topics} 的订阅关系不一致',
    '它们可能跳过彼此的消息，或留下无人消费的队列',
    '让所有成员订阅相同的主题和过滤条件，或为每种订阅使用单独的组；{$consumerStatus} 可列出各成员',
  ],
  'batch-stuck': [
    '消费者组 {group} 的处理函数尚未完成一批消息，该批消息始于 {brokerName} 上 {topic} 的队列 {queueId} 的位点 {offset}',
    '这批消息中的任何一条都可能是原因，跳过第一条可能会丢掉正常的消息',
    '把批大小改为 1 后重启该成员，doctor 就能指出是哪条消息；{$consumerStatus}',
  ],
  'queues-unowned': [
    '消费者组 {group} 中没有成员消费 {queues}',
    '其中的消息将一直等待，直到过期被删除',
    '确认主题可读、客户端 ID 唯一，且所有成员使用相同的队列分配策略：{$consumerStatus}',
  ],
  'topics-dropped': [
    '消费者组 {group} 已不再订阅 {topics}',
    '其中的消息将一直等待，直到过期被删除',
    '重新订阅，或通过重置位点跳过堆积',
  ],
  'replication-unknown': [
    '{addresses} 上的复制状态',
    'RocketMQ 4 和 DLedger 模式的 Broker 不报告复制状态',
    '用 mqadmin brokerStatus 比较主节点和从节点的 commitLogMaxOffset',
  ],
  'symptoms-unknown': [
    '{addresses} 上被拒绝或缓慢的请求、等待中的刷盘、增长的堆积和重复投递的消息',
    'RocketMQ 的 Broker 不报告这些信息',
    '{$probe} 可试发一条消息',
  ],
  'inventory-unknown': ['完全停止的副本组', '没有 Controller 列出副本组', '用 mqadmin doctor -b 指定它们'],
  'releases-mixed': [
    '各服务器运行的发行版本不同：{releases}',
    '升级或迁移期间这是正常的；结束后仍如此，说明遗漏了某台服务器',
    '完成升级或回滚',
  ],
  'format-unknown': [
    '{name} 的主节点已写入格式 {format}，但 {address} 运行的 BatonMQ {release} 最高只能读取格式 {known}',
    '该从节点不再复制，副本组因此少了一份副本',
    '把它升级到主节点的发行版本',
  ],
  'queues-unreadable': [
    '在 {name} 上，{topics} 的写队列多于读队列',
    '多出的队列中的消息不会被任何消费者收到',
    '在控制台或用 mqadmin updateTopic 把 readQueueNums 调到与 writeQueueNums 相同',
  ],
  'not-readable': [
    '{name} 的主节点 {address} 不可读：其 brokerPermission 为 {permission}',
    '消费者无法从它获取消息',
    '{$resetPermission}',
  ],
  'lite-unknown': ['Lite 消费者组 {group} 的堆积', '某个主节点仍在统计，或不报告其等待时间', '{$consumerProgress}'],
  'proxies-unknown': ['Proxy', '它们不向任何节点注册', '如有 Proxy，用 --proxyAddress 列出'],
  'consumers-unknown': ['{names} 中的消费者组', '没有主节点响应', '请先解决该问题'],
  'progress-unknown': ['消费者组 {group} 的堆积是否在推进', '观察时间还不够长', '用更长的 --grace-period 再次检查'],
  'subscriptions-unknown': [
    '消费者组 {group} 各成员的订阅关系是否一致',
    '有成员没有报告：{problem}',
    '请比较它们的配置',
  ],
};
