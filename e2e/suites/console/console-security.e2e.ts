import { once } from 'node:events';
import { createServer, get, type IncomingMessage } from 'node:http';
import type { AddressInfo } from 'node:net';
import type { Acl, ReplicaGroup, User } from '@batonmq/admin';
import { LocalCluster } from 'batonmq';
import { startMqconsole } from '../../harness/console-process';
import { interopSuite } from '../../harness/jest/interop-suite';
import { ACCESS, ADMIN } from './support/access-keys';
import { everyAction } from './support/every-action';
import { mqadminJson } from './support/mqadmin-json';
import { useScene } from './support/scene';
import { Shop } from './support/shop';
import { Tab, soon } from './support/tab';

const SIGNED = ['--accessKey', ADMIN.accessKey, '--secretKey', ADMIN.secretKey];
/** The read-only user of docs/operations/console.md. */
const VIEWER_POLICIES = {
  'Cluster:*': ['Get', 'List'],
  'Topic:*': ['Sub', 'Get', 'List'],
  'Group:*': ['Get', 'List'],
  'Group:TOOLS_CONSUMER': ['Sub', 'Get'],
};

interopSuite('the web console on a cluster with access control', ['chromium'], () => {
  const scene = useScene(
    (directory) =>
      new LocalCluster({
        directory,
        nameServers: 1,
        brokers: 2,
        credentials: ADMIN,
        brokerProperties: ACCESS,
        namesrvProperties: ACCESS,
      }),
    '--login',
  );
  const mqadmin = <T>(command: string) => mqadminJson('-n', scene.cluster.namesrvAddress, ...SIGNED)<T>(command);
  const logIn = async (tab: Tab, user: string, password: string): Promise<void> => {
    await tab.fill({ 'User name': user, Password: password });
    await tab.click('Log in');
  };

  beforeAll(async () => {
    const shop = new Shop(scene.cluster, ADMIN);
    await shop.start();
    await soon('dead letters', async () => expect(await scene.cluster.admin.deadLetters.count('refunds')).toBe(3));
    await shop.stop();
  });

  /** Tries every action, and checks that the cluster is as before. @returns the error codes, by action */
  async function tryEverything({ page }: Tab): Promise<Record<string, string>> {
    const { admin } = scene.cluster;
    const { address } = await scene.cluster.masterNode();
    const state = () =>
      Promise.all([
        admin.topics.configs(address),
        admin.groups.configs(address),
        admin.topics.list(),
        admin.access.users(address),
        admin.access.acls(address),
        admin.deadLetters.count('refunds'),
        admin.groups.progress('billing').then(({ queues }) => queues),
        admin.replicaGroup('broker-a'),
      ]);
    const before = await state();
    const { inSync, masterBrokerId, masterEpoch } = before.at(-1) as ReplicaGroup;
    const slaveId = inSync.find(({ brokerId }) => brokerId !== masterBrokerId)?.brokerId as number;
    const codes: Record<string, string> = {};
    for (const [name, data] of Object.entries(everyAction(slaveId, masterEpoch))) {
      codes[name] = (await (await page.request.post(`/api/${name}`, { data })).json()).code;
    }
    expect(await state()).toEqual(before);
    return codes;
  }
  const allAre = (code: string) => Object.fromEntries(Object.keys(everyAction(0, 0)).map((name) => [name, code]));

  it('shows and changes nothing before a login', async () => {
    const { tab } = scene;
    await tab.page.goto('/access');
    await logIn(tab, 'admin', 'wrong');
    await tab.sees('wrong user name or password');
    await tab.check('login');
    expect(tab.takeErrors()).toEqual([expect.stringContaining('401')]);
    expect((await tab.page.request.get('/api/topology')).status()).toBe(401);
    expect(await tryEverything(tab)).toEqual(allAre('LOGIN_REQUIRED'));
    await logIn(tab, ADMIN.accessKey, ADMIN.secretKey);
    await tab.card('Users').waitFor();
    expect(await tab.page.context().cookies()).toMatchObject([{ httpOnly: true, sameSite: 'Strict' }]);
  });

  it('manages quotas', async () => {
    const { tab } = scene;
    expect(await tab.perform('Add quota', { User: 'Every user', 'Bytes sent per second': '1000000' })).toBe(
      'Saved Every user',
    );
    expect(await mqadmin('listQuota -c DefaultCluster')).toMatchObject([{ username: '*', sentBytes: 1_000_000 }]);
    await tab.perform('Edit the quota of Every user', { 'Bytes sent per second': '' });
    expect(await mqadmin('listQuota -c DefaultCluster')).toEqual([]);
  });

  it('manages users and policies', async () => {
    const { tab, mqconsole } = scene;
    for (const name of ['viewer', 'intern']) {
      expect(await tab.perform('Create user', { 'User name': name, Password: `${name}-password` })).toBe(
        `Created ${name}`,
      );
    }
    await tab.begin('Edit intern', { Enabled: false });
    await tab.check('access-user');
    expect(await tab.confirm()).toBe('Saved intern');
    for (const [Resource, actions] of Object.entries({ ...VIEWER_POLICIES, 'Topic:payments': ['Pub'] })) {
      const checked = Object.fromEntries(actions.map((action) => [action, true]));
      expect(await tab.perform('Add policy', { User: 'viewer', Resource, ...checked })).toBe(`Saved ${Resource}`);
    }
    await tab.begin('Edit Topic:payments', {
      Decision: 'Deny',
      Pub: false,
      Sub: true,
      'Source addresses': '127.0.0.0/8',
    });
    await tab.check('access-policy');
    await tab.confirm();
    await soon('the tables', async () => {
      const users = await mqadmin<User[]>('listUser -c DefaultCluster');
      const [acl] = await mqadmin<Acl[]>('listAcl -c DefaultCluster');
      expect((await tab.rows('Users')).map((row) => row.slice(0, 3))).toEqual(
        users.map((one) => [one.username, one.userType, one.username === 'intern' ? 'Disabled' : 'Enabled']),
      );
      expect((await tab.rows('Policies')).map((row) => row.slice(0, 5))).toEqual(
        acl?.policies[0]?.entries.map((one) => [
          'viewer',
          one.resource,
          one.actions.join(', '),
          one.sourceIps?.[0] ?? 'All',
          one.decision,
        ]),
      );
      expect(await tab.rows('Policies')).toContainEqual(['viewer', 'Topic:payments', 'Sub', '127.0.0.0/8', 'Deny', '']);
    });
    await tab.sees('Access control is on');
    await tab.check('access');
    expect(await tab.perform('Delete intern', { 'Type intern to confirm': 'intern' })).toBe('Deleted intern');
    expect(JSON.stringify(await mqadmin('listUser -c DefaultCluster'))).not.toContain('intern');
    await soon('the audit records', () => {
      expect(mqconsole.log()).toMatch(/"audit":"login","user":"admin"/);
      expect(mqconsole.log()).toMatch(/"audit":"changed","action":"deleteUser","user":"admin".*intern/);
    });
    expect(mqconsole.log() + (await (await tab.page.request.get('/api/access')).text())).not.toContain('-password');
  });

  it('ignores a page of another origin, although the browser has the cookie', async () => {
    const { tab, mqconsole, cluster } = scene;
    const foreign = createServer((_, response) => response.end('another site')).listen(0, '127.0.0.1');
    await once(foreign, 'listening');
    try {
      await tab.page.goto(`http://127.0.0.1:${(foreign.address() as AddressInfo).port}`);
      const attack = (init: object) => {
        const request = JSON.stringify({ method: 'POST', credentials: 'include', body: '{"name":"orders"}', ...init });
        return tab.page.evaluate(`fetch('${mqconsole.url}/api/deleteTopic', ${request}).catch(() => {})`);
      };
      await attack({ mode: 'no-cors' });
      await attack({ headers: { 'content-type': 'application/json' } });
      expect(await cluster.admin.topics.list()).toContain('orders');
      expect(mqconsole.log()).not.toContain('deleteTopic');
    } finally {
      await tab.page.goto('/access');
      foreign.close();
      tab.takeErrors();
    }
    const [rebound] = (await once(get(mqconsole.url, { headers: { host: 'attacker.example' } }), 'response')) as [
      IncomingMessage,
    ];
    expect(rebound.resume().statusCode).toBe(403);
  });

  it('lets a read-only user read what its ACL allows, and change nothing', async () => {
    const viewer = await Tab.open(scene.browser, scene.mqconsole.url);
    await viewer.page.goto('/messages?topic=orders&by=key&value=order-1');
    await logIn(viewer, 'viewer', 'viewer-password');
    await viewer.page.getByRole('link', { name: /^broker-a/ }).click();
    await viewer.sees('"customer": "c-1"');
    await viewer.click('Topology');
    await viewer.sees('Master', viewer.card('broker-a'));
    await viewer.check('topology-viewer');
    await viewer.page.goto('/groups/billing');
    await viewer.sees('broker-a / 3');
    await viewer.page.goto('/dead-letters/refunds');
    await viewer.sees('card declined');
    expect(viewer.takeErrors()).toEqual([]);

    await viewer.page.goto('/messages?topic=payments');
    await viewer.sees('Permission denied');
    await viewer.page.goto('/messages?topic=payments&by=scan&body=refund');
    await viewer.sees('Permission denied');
    await viewer.page.goto('/topics/orders');
    expect(await viewer.perform('Delete', { 'Type orders to confirm': 'orders' })).toMatch(/^Permission denied/);
    expect(await tryEverything(viewer)).toEqual(allAre('DENIED'));

    const { tab } = scene;
    await tab.perform('Delete Topic:payments', { 'Type Topic:payments to confirm': 'Topic:payments' });
    await viewer.page.goto('/messages?topic=payments');
    await soon('the policy is gone', async () => {
      await viewer.click('Search');
      expect(await viewer.rows('Messages')).toHaveLength(3);
    });
    const cookies = await viewer.page.context().cookies();
    await viewer.click('Log out');
    await viewer.page.getByLabel('Password').waitFor();
    await viewer.page.context().addCookies(cookies);
    expect((await viewer.page.request.get('/api/topics')).status()).toBe(401);
    await viewer.page.close();
  });

  it('--readOnly offers no action and rejects each, even for a Super user', async () => {
    const mqconsole = await startMqconsole(scene.cluster.namesrvAddress, '--readOnly', ...SIGNED);
    scene.defer(() => mqconsole.stop());
    const tab = await Tab.open(scene.browser, mqconsole.url);
    const views = { topology: 'Master', topics: 'orders', 'topics/orders': 'broker-a / 3', groups: 'billing' };
    const more = { 'groups/billing': 'broker-a / 3', 'dead-letters/refunds': 'card declined', access: 'viewer' };
    for (const [path, text] of Object.entries({ ...views, ...more })) {
      await tab.page.goto(`/${path}`);
      await tab.sees(text);
      expect(await tab.page.locator('main button:not(th button, .search-form button)').count()).toBe(0);
    }
    await tab.check('read-only');
    expect(await tryEverything(tab)).toEqual(allAre('READ_ONLY'));
    expect(tab.takeErrors()).toEqual([]);
  });

  it('shows a quota that was reached as a finding', async () => {
    const { tab, cluster } = scene;
    const { address } = await cluster.masterNode();
    const shop = new Shop(cluster, ADMIN);
    scene.defer(() => shop.stop());
    await cluster.admin.access.updateQuota(address, { username: ADMIN.accessKey, sentMessages: 1 });
    shop.startTraffic();
    await tab.page.goto('/');
    await soon('the warning of doctor', async () =>
      expect((await cluster.admin.doctor({ gracePeriodMs: 0 })).warnings.map(({ kind }) => kind)).toContain(
        'limit-reached',
      ),
    );
    await tab.sees(`${address} reached the limit quota.sentMessages`);
    await tab.check('limit');
  });

  it('does not listen on other addresses without --login', () =>
    expect(startMqconsole(scene.cluster.namesrvAddress, '--host', '0.0.0.0')).rejects.toThrow(/only on loopback/));
});
