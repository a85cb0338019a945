// BATONMQ_E2E_SCREENSHOTS=<directory> saves every view; BATONMQ_E2E_WRITE=1 renews docs/images/console-failover.png.
import { connect } from 'node:net';
import { LocalCluster } from 'batonmq';
import { startMqconsole } from '../../harness/console-process';
import { interopSuite } from '../../harness/jest/interop-suite';
import { componentTests } from './support/component-tests';
import { failoverTests, outageTests } from './support/failover-tests';
import { groupTests } from './support/group-tests';
import { liteTopicTests } from './support/lite-topic-tests';
import { trackTests } from './support/track-tests';
import { messageTests } from './support/message-tests';
import { useScene } from './support/scene';
import { Shop } from './support/shop';
import { OWN_RELEASE, Tab, soon } from './support/tab';
import { topicTests } from './support/topic-tests';

const MAX_PROXY_CONNECTIONS = 8;

interopSuite('the web console in Chromium', ['chromium'], () => {
  const scene = useScene(
    (directory) =>
      new LocalCluster({
        directory,
        proxy: true,
        proxyProperties: { maxConnections: String(MAX_PROXY_CONNECTIONS) },
        brokerProperties: { traceTopicEnable: 'true', enablePropertyFilter: 'true' },
      }),
  );
  let shop: Shop;

  it('starts with the findings of doctor', async () => {
    await scene.tab.page.goto('/');
    await scene.tab.sees('Checked brokers: 3, controllers: 3, name servers: 3, consumer groups: 0.');
    await scene.tab.sees('No problems found');
    expect(await scene.tab.card('Health').innerText()).not.toContain('holds the whole SyncStateSet');
    await scene.tab.check('overview');
  });

  it('lets no one log in to a cluster that checks no passwords', async () => {
    const mqconsole = await startMqconsole(scene.cluster.namesrvAddress, '--login');
    const data = { username: 'anyone', password: 'anything' };
    const response = await scene.tab.page.request
      .post(`${mqconsole.url}/api/login`, { data })
      .finally(() => mqconsole.stop());
    expect([response.status(), await response.text()]).toEqual([401, expect.stringContaining('accepts any password')]);
  });

  it('shows the configured proxies, also one that is down, and a limit that one has reached', async () => {
    const proxy = String(scene.cluster.grpcEndpoint).replace(/\d+$/, (port) => String(Number(port) + 1));
    const mqconsole = await startMqconsole(scene.cluster.namesrvAddress, '--proxyAddress', `${proxy};127.0.0.1:1`);
    const tab = await Tab.open(scene.browser, mqconsole.url);
    try {
      await tab.page.goto('/topology');
      await soon('the proxies', async () =>
        expect(await tab.rows('Proxies')).toEqual([
          [proxy, OWN_RELEASE, 'Up'],
          ['127.0.0.1:1', '–', 'Down'],
        ]),
      );
      await tab.sees('the proxy 127.0.0.1:1 does not respond');
      await tab.check('proxies');

      // The console has a connection too, so the last of these is one too many.
      const port = Number(proxy.split(':')[1]);
      const sockets = Array.from({ length: MAX_PROXY_CONNECTIONS }, () =>
        connect(port, '127.0.0.1')
          .on('error', () => {})
          .resume(),
      );
      await Promise.any(sockets.map((socket) => new Promise((resolve) => socket.on('close', resolve))));
      for (const socket of sockets) socket.destroy();
      await tab.page.goto('/');
      await tab.sees(`the proxy ${proxy} reached the limit maxConnections`);
      await tab.check('proxy-limit');
      expect(tab.takeErrors()).toEqual([]);
    } finally {
      await tab.page.close();
      await mqconsole.stop();
    }
  });

  it('is operated by keyboard', async () => {
    const { tab } = scene;
    const { keyboard } = tab.page;
    const focused = () => tab.page.locator(':focus');
    await tab.page.goto('/');
    await tab.card('Health').waitFor();
    await keyboard.press('Tab');
    expect(await focused().innerText()).toBe('Skip to content');
    await keyboard.type('gt');
    await tab.sees('No topics');
    await keyboard.press('Tab');
    await keyboard.press('Enter');
    await soon('the dialog has the focus', async () => expect(await focused().getAttribute('name')).toBe('name'));
    await keyboard.press('Escape');
    await soon('the focus returns', async () => expect(await focused().innerText()).toBe('Create topic'));
    await keyboard.type('/go');
    await tab.page.waitForURL('/topics?search=go');
    await keyboard.press('Tab');
    await keyboard.press('Shift+Tab');
    await keyboard.press('Shift+Tab');
    await keyboard.press('?');
    await tab.sees('Keyboard shortcuts', tab.dialog);
    await tab.check('shortcuts');
  });

  it('remembers language and theme, and has a menu on a narrow screen', async () => {
    const { tab } = scene;
    const viewport = tab.page.viewportSize() as { width: number; height: number };
    await tab.page.goto('/');
    await tab.click('Dark mode');
    await tab.click('中文');
    await tab.page.setViewportSize({ width: 390, height: 800 });
    await tab.page.reload();
    await tab.click('菜单');
    await tab.click('死信');
    await tab.sees('没有死信');
    expect(
      await tab.page.evaluate('[document.documentElement.lang, getComputedStyle(document.body).colorScheme]'),
    ).toEqual(['zh-CN', 'dark']);
    await tab.page.setViewportSize(viewport);
    await tab.click('English');
    await tab.click('Light mode');
  });

  liteTopicTests(scene);

  it('has loading and error states', async () => {
    const { tab } = scene;
    await tab.page.route('/api/topic?*', () => {});
    await tab.page.goto('/topics/missing');
    await tab.page.getByRole('main').getByRole('status', { name: 'Loading' }).waitFor();
    await tab.page.unrouteAll();
    await tab.page.reload();
    await tab.sees('no name server knows the topic missing');
    await tab.check('error');
    await tab.click('Try again');
    await tab.page.goto('/no/such/page');
    await tab.sees('There is no such page');
    expect(tab.takeErrors().filter((error) => !/404.*\/api\/topic\?/.test(error))).toEqual([]);
  });

  describe('components', () => componentTests(scene));

  describe('with traffic', () => {
    beforeAll(async () => {
      shop = new Shop(scene.cluster);
      scene.defer(() => shop.stop());
      await shop.start();
    });
    describe('topics', () => topicTests(scene, () => shop));
    describe('messages', () => messageTests(scene, () => shop));
    describe('topology', () => failoverTests(scene, () => shop));
    describe('consumer groups, after the failovers', () => groupTests(scene, () => shop));
    describe('where a message is', () => trackTests(scene, 'BatonMQ'));
    describe('an outage', () => outageTests(scene));
  });
});
