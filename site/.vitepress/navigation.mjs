import { repository } from '../repository.mjs';
import { routeOf, titleOf } from '../routes.mjs';

const linkOf = (route) => `/${route}`.replace(/index$/, '');
const pages = repository.files
  .filter((file) => file.endsWith('.md'))
  .map((file) => ({ route: routeOf(file), title: titleOf(String(repository.read(file))) }));

/** Sidebar items from labels by route. */
const items = (labels) => Object.entries(labels).map(([route, text]) => ({ text, link: linkOf(route) }));
/** Sidebar items for the pages whose route matches, with their titles up to the first colon. */
const matching = (pattern) =>
  pages
    .filter(({ route }) => pattern.test(route))
    .map(({ route, title }) => ({ text: title.split(':')[0], link: linkOf(route) }));
/**
 * `target` makes the browser load TypeDoc's pages, which VitePress's router does not know. A sidebar's "Next page"
 * would drop it.
 */
const api = { text: 'API', link: '/api/', target: '_self' };

/** Lists the pages of docs/ that no group names, so that a new page is never unreachable. */
function withRemainingPages(groups) {
  const listed = new Set(groups.flatMap((group) => group.items.map(({ link }) => link)));
  const remaining = matching(/^(?!index$)(deployment\/)?[^/]+$/).filter(({ link }) => !listed.has(link));
  return remaining.length === 0 ? groups : [...groups, { text: 'More', items: remaining }];
}

export const english = {
  nav: [
    ...items({
      'deployment/controller-mode': 'Deploy',
      'first-ten-minutes': 'Quick start',
      architecture: 'Architecture',
    }),
    { text: 'Reference', link: '/reference/configuration', activeMatch: '^/reference/' },
    api,
  ],
  sidebar: withRemainingPages([
    {
      text: 'Getting started',
      items: items({
        'deployment/controller-mode': 'Automatic master/slave switching',
        introduction: 'Introduction',
        'first-ten-minutes': 'Quick start',
        install: 'Installation',
        architecture: 'Architecture',
        glossary: 'Glossary',
      }),
    },
    {
      text: 'Deployment',
      items: items({
        'deployment/index': 'Overview',
        'deployment/distribution': 'The distribution',
        'deployment/systemd': 'systemd',
        'deployment/docker': 'Docker',
        'deployment/kubernetes': 'Kubernetes',
        'deployment/keepalived': 'Floating IP addresses',
        'deployment/networks': 'DNS, IPv6 and NAT',
        'deployment/remoting-proxy': 'Remoting clients behind a proxy',
        'deployment/cores': 'Using several cores',
        composing: 'Composing your own deployment',
        zones: 'Zones',
        'second-site': 'A second site',
        etcd: 'Controllers on etcd',
        configuration: 'Configuration and logs',
      }),
    },
    {
      text: 'Operations',
      items: items({
        operations: 'Operations manual',
        troubleshooting: 'Troubleshooting',
        console: 'Web console',
        monitoring: 'Monitoring',
        'access-control': 'Access control and TLS',
        'tiered-storage': 'Tiered storage',
        upgrade: 'Upgrade and rollback',
      }),
    },
    {
      text: 'Clients',
      items: items({
        'client-guide': 'Application guide',
        clients: 'Clients',
        'packages/client/index': 'Node.js client',
        '5x-clients': 'gRPC clients',
        'lite-topics': 'Lite topics',
        failover: 'Clients during a failover',
        'examples/index': 'Examples',
      }),
    },
    {
      text: 'Guarantees and limits',
      items: items({
        testing: 'How BatonMQ is tested',
        replication: 'Replication and elections',
        durability: 'Durability',
        quotas: 'Quotas and limits',
        limits: 'Limits',
        compatibility: 'Compatibility',
        benchmarks: 'Benchmarks',
        capacity: 'Capacity planning',
      }),
    },
    {
      text: 'Reference',
      items: items({
        'reference/configuration': 'Configuration keys',
        'reference/mqadmin': 'mqadmin commands',
        'reference/requests': 'Remoting requests',
        'access-by-service': 'Permissions by service',
      }),
    },
    { text: 'Packages', collapsed: true, items: matching(/^packages\/(?!client\/)[^/]+\/index$/) },
    { text: 'Design decisions', collapsed: true, items: matching(/^decisions\//) },
    {
      text: 'Project',
      collapsed: true,
      items: items({
        contributing: 'Contributing',
        releasing: 'Releasing',
        'e2e/index': 'End-to-end tests',
        'e2e/integration/index': 'Integration tests',
        'e2e/simulation/index': 'Simulation',
        security: 'Security policy',
        changelog: 'Changelog',
      }),
    },
    { text: "Developers' appendix: RocketMQ's protocols", collapsed: true, items: matching(/^protocol\//) },
  ]),
};

export const chinese = {
  nav: [
    ...items({ 'zh/deployment/controller-mode': '部署', 'zh/first-ten-minutes': '快速开始', 'zh/upgrade': '升级' }),
    { text: '参考', link: '/zh/reference/configuration', activeMatch: '^/zh/reference/' },
    api,
  ],
  sidebar: [
    {
      text: '入门',
      items: items({
        'zh/deployment/controller-mode': '主备自动切换',
        'zh/introduction': '简介',
        'zh/first-ten-minutes': '快速开始',
        'zh/install': '安装',
      }),
    },
    {
      text: '部署与升级',
      items: items({
        'zh/deployment/index': '部署概览',
        'zh/deployment/distribution': '发行包',
        'zh/deployment/systemd': 'systemd',
        'zh/deployment/docker': 'Docker',
        'zh/deployment/kubernetes': 'Kubernetes',
        'zh/deployment/keepalived': '浮动 IP',
        'zh/deployment/networks': 'DNS、IPv6 与 NAT',
        'zh/deployment/remoting-proxy': 'Remoting 客户端经 Proxy 接入',
        'zh/deployment/cores': '利用多核',
        'zh/composing': '组合自己的部署',
        'zh/upgrade': '滚动升级与回滚',
      }),
    },
    {
      text: '开发与运维',
      items: items({
        'zh/client-guide': '应用开发指南',
        'zh/clients': '客户端',
        'zh/failover': '主从切换对客户端的影响',
        'zh/durability': '消息可靠性',
        'zh/access-control': '权限控制与 TLS',
        'zh/operations': '运维手册',
        'zh/troubleshooting': '故障排查',
      }),
    },
    {
      text: '参考（英文）',
      items: items({
        'zh/reference/configuration': '配置项',
        'zh/reference/mqadmin': 'mqadmin 命令',
        'zh/reference/requests': 'Remoting 请求',
      }),
    },
    {
      text: '更多文档（英文）',
      items: items({
        architecture: '架构',
        console: 'Web 控制台',
        limits: '限制',
        benchmarks: '性能测试',
        glossary: '中英术语表',
      }),
    },
  ],
  outline: { label: '本页目录' },
  docFooter: { prev: '上一页', next: '下一页' },
  sidebarMenuLabel: '目录',
  returnToTopLabel: '回到顶部',
  langMenuLabel: '切换语言',
  skipToContentLabel: '跳到正文',
  darkModeSwitchLabel: '外观',
  darkModeSwitchTitle: '切换到深色模式',
  lightModeSwitchTitle: '切换到浅色模式',
};
