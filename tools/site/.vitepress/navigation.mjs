// The sidebars have only the pages for a user's main tasks. The page `contents` lists all others (all-pages.mjs).

/** Links from labels by route. */
const items = (labels) =>
  Object.entries(labels).map(([route, text]) => ({ text, link: `/${route}`.replace(/index$/, '') }));
const group = (text, labels) => ({ text, items: items(labels) });
/** `target` makes the browser load TypeDoc's pages, which VitePress's router does not know. */
const api = { text: 'API', link: '/api/', target: '_self' };

export const english = {
  nav: [
    ...items({
      'first-ten-minutes': 'Quick start',
      'deployment/controller-mode': 'Deploy',
      operations: 'Operate',
    }),
    { text: 'Reference', link: '/reference/configuration', activeMatch: '^/reference/' },
    api,
  ],
  sidebar: [
    group('Get started', {
      introduction: 'Introduction',
      'first-ten-minutes': 'Quick start',
      install: 'Installation',
    }),
    group('Deploy a cluster', {
      'deployment/controller-mode': 'Automatic master/slave switching',
      'deployment/index': 'Other ways to deploy',
      'deployment/kubernetes': 'Kubernetes',
      'access-control': 'Access control and TLS',
    }),
    group('Write an application', {
      'client-guide': 'Send and consume',
      clients: 'Connect a RocketMQ client',
      'packages/client/index': 'Node.js client',
      composing: 'Embed the servers',
    }),
    group('Operate a cluster', {
      operations: 'Operations manual',
      monitoring: 'Monitoring',
      console: 'Web console',
      troubleshooting: 'Troubleshooting',
      upgrade: 'Upgrade and rollback',
    }),
    group('Evaluate BatonMQ', {
      testing: 'How BatonMQ is tested',
      durability: 'Durability',
      failover: 'Clients during a failover',
      compatibility: 'Compatibility with RocketMQ',
      benchmarks: 'Benchmarks',
      limits: 'Limits',
    }),
    group('Understand and contribute', {
      architecture: 'Architecture',
      replication: 'Replication',
      'packages/index': 'Packages',
      contributing: 'Contributing',
    }),
    group('Look up', {
      'reference/configuration': 'Configuration keys',
      'reference/mqadmin': 'mqadmin commands',
      contents: 'All pages',
    }),
  ],
};

export const chinese = {
  nav: [
    ...items({ 'zh/first-ten-minutes': '快速开始', 'zh/deployment/controller-mode': '部署', 'zh/operations': '运维' }),
    { text: '参考', link: '/zh/reference/configuration', activeMatch: '^/zh/reference/' },
    api,
  ],
  sidebar: [
    group('入门', {
      'zh/introduction': '简介',
      'zh/first-ten-minutes': '快速开始',
      'zh/install': '安装',
    }),
    group('部署集群', {
      'zh/deployment/controller-mode': '主备自动切换',
      'zh/deployment/index': '其他部署方式',
      'zh/deployment/kubernetes': 'Kubernetes',
      'zh/access-control': '权限控制与 TLS',
    }),
    group('开发应用', {
      'zh/client-guide': '发送与消费消息',
      'zh/clients': '接入 RocketMQ 客户端',
      'zh/composing': '在程序中嵌入服务端',
    }),
    group('运维集群', {
      'zh/operations': '运维手册',
      monitoring: '监控（英文）',
      'zh/troubleshooting': '故障排查',
      'zh/upgrade': '滚动升级与回滚',
    }),
    group('选型评估', {
      'zh/testing': 'BatonMQ 是如何测试的',
      'zh/durability': '消息可靠性',
      'zh/failover': '主从切换对客户端的影响',
      compatibility: '兼容性（英文）',
      benchmarks: '性能测试（英文）',
    }),
    group('原理与贡献', {
      architecture: '架构（英文）',
      replication: '复制与选举（英文）',
      'packages/index': '包一览（英文）',
      contributing: '贡献指南（英文）',
    }),
    group('参考', {
      'zh/reference/configuration': '配置项（英文）',
      'zh/reference/mqadmin': 'mqadmin 命令（英文）',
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
