// The sidebars have only the pages for a user's main tasks. The page `contents` is docs/README.md, and lists all.

/** Links from labels by route. */
const items = (labels) =>
  Object.entries(labels).map(([route, text]) => ({ text, link: `/${route}`.replace(/index$/, '') }));
const group = (text, labels) => ({ text, items: items(labels) });
/** `target` makes the browser load TypeDoc's pages, which VitePress's router does not know. */
const api = { text: 'API', link: '/api/', target: '_self' };

export const english = {
  nav: [
    ...items({
      'start/first-ten-minutes': 'Quick start',
      'deployment/controller-mode': 'Deploy',
      'operations/everyday-tasks': 'Operate',
    }),
    { text: 'Reference', link: '/reference/configuration', activeMatch: '^/reference/' },
    api,
  ],
  sidebar: [
    group('Get started', {
      introduction: 'Introduction',
      'start/first-ten-minutes': 'Quick start',
      'start/concepts': 'Concepts',
      glossary: 'Glossary',
      'start/install': 'Installation',
    }),
    group('Deploy a cluster', {
      'deployment/controller-mode': 'Automatic master/slave switching',
      'deployment/index': 'Other ways to deploy',
      'deployment/kubernetes': 'Kubernetes',
      'operations/access-control': 'Access control',
      'operations/tls': 'TLS',
    }),
    group('Write an application', {
      'applications/send-and-consume': 'Send and consume',
      'applications/connect-a-client': 'Connect a RocketMQ client',
      'packages/client/index': 'Node.js client',
      'applications/composing': 'Embed the servers',
    }),
    group('Operate a cluster', {
      'operations/everyday-tasks': 'Everyday tasks',
      'operations/manual': 'Operations manual',
      'operations/monitoring': 'Monitoring',
      'operations/console': 'Web console',
      'operations/troubleshooting': 'Troubleshooting',
      'operations/upgrade': 'Upgrade and rollback',
      'operations/stability': 'What is stable',
      'operations/rocketmq-stores': 'Stores and RocketMQ',
    }),
    group('Evaluate BatonMQ', {
      'evaluation/index': 'Compared with RocketMQ',
      'evaluation/testing': 'How BatonMQ is tested',
      'evaluation/durability': 'Durability',
      'evaluation/failover': 'Clients during a failover',
      'evaluation/compatibility': 'Compatibility with RocketMQ',
      'evaluation/benchmarks': 'Benchmarks',
      'evaluation/limitations': 'Known limitations',
    }),
    group('Understand and contribute', {
      'internals/architecture': 'Architecture',
      'internals/replication': 'Replication',
      'packages/index': 'Packages',
      contributing: 'Contributing',
    }),
    group('Look up', {
      'reference/configuration': 'Configuration keys',
      'reference/mqadmin': 'mqadmin commands',
      'reference/requests': 'Requests',
      contents: 'All pages',
    }),
  ],
};

export const chinese = {
  nav: [
    ...items({
      'zh/start/first-ten-minutes': '快速开始',
      'zh/deployment/controller-mode': '部署',
      'zh/operations/everyday-tasks': '运维',
    }),
    { text: '参考', link: '/zh/reference/configuration', activeMatch: '^/zh/reference/' },
    api,
  ],
  sidebar: [
    group('入门', {
      'zh/introduction': '简介',
      'zh/start/first-ten-minutes': '快速开始',
      'zh/start/concepts': '基本概念',
      glossary: '术语表（中英对照）',
      'zh/start/install': '安装',
    }),
    group('部署集群', {
      'zh/deployment/controller-mode': '主备自动切换',
      'zh/deployment/index': '其他部署方式',
      'zh/deployment/kubernetes': 'Kubernetes',
      'zh/operations/access-control': '权限控制',
      'zh/operations/tls': 'TLS',
    }),
    group('开发应用', {
      'zh/applications/send-and-consume': '发送与消费消息',
      'zh/applications/connect-a-client': '接入 RocketMQ 客户端',
      'zh/applications/composing': '在程序中嵌入服务端',
    }),
    group('运维集群', {
      'zh/operations/everyday-tasks': '日常操作',
      'zh/operations/manual': '运维手册',
      'operations/monitoring': '监控（英文）',
      'zh/operations/troubleshooting': '故障排查',
      'zh/operations/upgrade': '滚动升级与回滚',
      'zh/operations/stability': '稳定性承诺',
      'zh/operations/rocketmq-stores': '与 RocketMQ 互换存储',
    }),
    group('选型评估', {
      'zh/evaluation/index': '与 RocketMQ 的对比',
      'zh/evaluation/testing': 'BatonMQ 是如何测试的',
      'zh/evaluation/durability': '消息可靠性',
      'zh/evaluation/failover': '主从切换对客户端的影响',
      'evaluation/compatibility': '兼容性（英文）',
      'evaluation/benchmarks': '性能测试（英文）',
    }),
    group('原理与贡献', {
      'internals/architecture': '架构（英文）',
      'internals/replication': '复制与选举（英文）',
      'packages/index': '包一览（英文）',
      contributing: '贡献指南（英文）',
    }),
    group('参考', {
      'zh/reference/configuration': '配置项（英文）',
      'zh/reference/mqadmin': 'mqadmin 命令（英文）',
      'zh/reference/requests': '请求（英文）',
      'zh/contents': '全部文档',
    }),
  ],
  outline: { label: '本页目录' },
  sidebarMenuLabel: '目录',
  returnToTopLabel: '回到顶部',
  langMenuLabel: '切换语言',
  skipToContentLabel: '跳到正文',
  darkModeSwitchLabel: '外观',
  darkModeSwitchTitle: '切换到深色模式',
  lightModeSwitchTitle: '切换到浅色模式',
};
