/** The findings of `mqadmin doctor` about the controllers, in Simplified Chinese. */
export const chineseControllers = {
  'mixed-consensus': [
    '部分 Controller 使用 etcd，而 {controllers} 使用 Raft',
    '它们不属于同一个组，Broker 可能无法切换',
    '为所有 Controller 设置相同的 controllerConsensus：见 docs/deployment/etcd.md 中的 “Moving between Raft and etcd”',
  ],
  'etcd-unusable': [
    'Controller {controller} 无法使用 etcd：{problem}',
    'Broker 无法切换，也无法变更 SyncStateSet；现有主节点继续服务',
    '用 etcdctl endpoint health 检查 etcd，并检查该 Controller 的 controllerEtcd 配置项',
  ],
  'etcd-unusable-for-standby': [
    'Controller {controller} 无法使用 etcd：{problem}',
    '它无法接替当前的 Controller',
    '用 etcdctl endpoint health 检查 etcd，并检查该 Controller 的 controllerEtcd 配置项',
  ],
  'controller-down': [
    'Controller {controller} 无响应：{problem}',
    'Controller 组能容忍的故障变少',
    '重新启动它；除非使用 etcd，否则须使用原来的 controllerStorePath；如果它已从 Raft 退役，运行 mqadmin removeControllerPeer',
  ],
  'controller-down-no-reserve': [
    'Controller {controller} 无响应：{problem}',
    '{total} 个中有 {living} 个在线，至少需要 {needed} 个：再有故障就无法选举',
    '重新启动它；除非使用 etcd，否则须使用原来的 controllerStorePath；如果它已从 Raft 退役，运行 mqadmin removeControllerPeer',
  ],
  'controller-damaged': [
    'Controller {controller} 不参与投票：{problem}',
    'Controller 组能容忍的故障变少',
    '启动其他 Controller，它会从中复制存储；如果它是新增的，运行 mqadmin addControllerPeer；如果多数存储已丢失，请保持 Broker 运行，并以空存储启动所有 Controller：见 docs/operations/manual.md 中的 “Lost controller quorum”',
  ],
  'controller-unsigned': [
    'Broker 启用了访问控制，但以下 Controller 不对请求签名：{controllers}',
    '除非白名单放行，否则 electMaster 等计划内切换会失败',
    '为它们配置与 Broker 相同的 innerClientAuthenticationCredentials，然后逐个重启',
  ],
  'other-history': [
    '{controllers} 的存储与 {others} 的存储属于不同的 Raft 组',
    '两个组永远不会合并，并且可能选出不同的主节点',
    '先查明 Broker 跟随的是哪个组，并备份存储；然后停止 {controllers}，移走其 controllerStorePath 后重新启动；如果要保留它们的状态，见 docs/operations/manual.md 中的 “Two controller groups”',
  ],
  'states-differ': [
    '在索引 {index} 处，Controller {controllers} 的状态与 {reference} 的不同',
    '如果其中之一成为 Leader，副本组可能失去主节点或 SyncStateSet',
    '保持 {reference} 运行；逐个停止 {controllers}，移走其 controllerStorePath（使用 etcd 时除外），再用 {reference} 的版本启动',
  ],
  'apply-failed': [
    'Controller {controller} 未能应用 {problem}',
    '该变更可能没有在这个 Controller 上生效，或者在所有 Controller 上都没有生效',
    '用 mqadmin getSyncStateSet 检查该副本组，并将此错误作为缺陷报告；如果它始于一次升级，请回到之前的版本；最后一次失败一小时后不再报告此问题',
  ],
  'controller-too-old': [
    'Controller {controller} 已停止于 {problem}',
    '它既不能跟随 Leader，也不能接替 Leader',
    '保留其存储，用各 Controller 运行过的最新版本重新启动它',
  ],
  'no-quorum': [
    '没有活跃的 Controller；{total} 个中有 {living} 个有响应',
    'Broker 无法切换',
    '启动 Controller，直到有 {needed} 个在运行',
  ],
  'no-leader': [
    '没有活跃的 Controller；{total} 个中有 {living} 个有响应',
    'Broker 无法切换',
    '查看 Controller 日志，找出 Leader 选举失败的原因',
  ],
  'several-leaders': [
    '有多个 Controller 是 Leader：{controllers}',
    '它们可能为同一个副本组选出不同的主节点',
    '确认各 Controller 能互相连接或连接同一个 etcd 集群，且 {keys} 一致',
  ],
  'other-leader': [
    'Controller {controller} 跟随 {followed}，但 Leader 是 {leader}',
    'Controller 组能容忍的故障变少',
    '确认各 Controller 能互相连接或连接同一个 etcd 集群，且 {keys} 一致',
  ],
  'without-leader': [
    'Controller {controller} 没有跟随任何 Leader，但 Leader 是 {leader}',
    'Controller 组能容忍的故障变少',
    '确认各 Controller 能互相连接或连接同一个 etcd 集群，且 {keys} 一致',
  ],
  'controller-learner': [
    'Controller {id}:{controller} 仍是 Learner',
    '追平之前，它不能提高容错能力',
    '以 controllerDLegerSelfId={id} 启动它，或将其移除：{$removeController}',
  ],
  'controllers-together': [
    '位于 {domain} 的 Controller 太多，其余的不构成多数',
    '该处故障后，那里的主节点无法被替换',
    '在三个不同的位置各运行一个 Controller',
  ],
  'etcd-controllers-together': [
    '所有 Controller 都位于 {domain}',
    '该处故障后，那里的主节点无法被替换',
    '在别处再运行一个 Controller',
  ],
} as const;
