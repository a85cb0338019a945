// Runs the recipe "A console for teams" of docs/operations/console.md, and changes accounts under open sessions.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Consumer, Producer } from '@batonmq/client';
import { silentLog } from '@batonmq/host';
import { LocalCluster } from 'batonmq';
import { interopSuite } from '../../harness/jest/interop-suite';
import { E2E_ROOT } from '../../harness/paths';
import { ACCESS, ADMIN } from './support/access-keys';
import { mqadminJson } from './support/mqadmin-json';
import { useScene } from './support/scene';
import { Tab, soon } from './support/tab';

const GUIDE = readFileSync(join(E2E_ROOT, '../docs/operations/console.md'), 'utf8');
const RECIPE = [...GUIDE.matchAll(/^mqadmin (.* -s User:shop .*)$/gm)].map(([, line]) => line!.replaceAll("'", ''));

interopSuite('the console for a team', ['chromium'], () => {
  const scene = useScene(
    (directory) =>
      new LocalCluster({
        directory,
        nameServers: 1,
        brokers: 1,
        credentials: ADMIN,
        brokerProperties: { ...ACCESS, autoCreateTopicEnable: 'false' },
        namesrvProperties: ACCESS,
      }),
    '--login',
    '--cluster',
    'DefaultCluster',
  );
  let address: string;
  const access = () => scene.cluster.admin.access;
  const logIn = async (tab: Tab, user: string, password = `${user}-password`) => {
    await tab.fill({ 'User name': user, Password: password });
    await tab.click('Log in');
    await tab.page.getByRole('button', { name: 'Log out' }).waitFor();
  };
  const openAsAdmin = async (path: string) => {
    const tab = await Tab.open(scene.browser, scene.mqconsole.url);
    await tab.page.goto(path);
    await logIn(tab, 'admin');
    return tab;
  };

  beforeAll(async () => {
    const { cluster } = scene;
    ({ address } = await cluster.masterNode());
    for (const username of ['shop', 'hr-bot']) {
      await access().createUser(address, { username, password: `${username}-password` });
    }
    const mqadmin = mqadminJson('-n', cluster.namesrvAddress, '--accessKey', 'admin', '--secretKey', ADMIN.secretKey);
    expect(RECIPE.length).toBeGreaterThan(0);
    for (const line of RECIPE) await mqadmin(line);

    const options = { nameServers: cluster.namesrvAddress, credentials: ADMIN, log: silentLog };
    const producer = new Producer(options);
    for (const topic of ['shop-orders', 'hr-salaries', 'prices']) {
      await cluster.createTopic(topic, 1);
      await producer.send({ topic, body: 'first', keys: 'k1' });
    }
    for (const topicName of ['shop-chats', 'hr-chats']) {
      const config = { topicName, readQueueNums: 1, writeQueueNums: 1, perm: 6, attributes: '+message.type=LITE' };
      await cluster.admin.topics.save(address, config);
    }
    // Each team also consumes a topic of another.
    const subscriptions = [
      ['shop-billing', 'shop-orders'],
      ['shop-pricing', 'prices'],
      ['hr-audit', 'shop-orders'],
    ] as const;
    for (const [group, topic] of subscriptions) {
      const consumer = new Consumer({ ...options, group, topic, from: 'first', maxRetries: 0 }, () => {
        throw new Error('declined');
      });
      await consumer.start();
      await soon('its dead letter', async () => expect(await cluster.admin.deadLetters.count(group)).toBe(1));
      await consumer.stop();
    }
    await producer.send({ topic: 'prices', body: 'unread' });
    await producer.stop();
  });

  it('shows its own topics and groups, and nothing of others', async () => {
    const { tab } = scene;
    await tab.page.goto('/');
    await logIn(tab, 'shop');
    const pages = {
      '/': 'shop-billing',
      '/topics?kind=all': 'shop-orders',
      '/topics/shop-orders': 'shop-billing',
      '/lite-topics': 'shop-chats',
      '/groups?builtIn=true': 'shop-pricing',
      '/groups/shop-pricing': 'broker-a / 0',
      '/dead-letters': 'shop-billing',
      '/dead-letters/shop-billing': 'declined',
      '/messages?topic=shop-orders': 'first',
      '/access': 'This page needs the permission Get on the cluster.',
    };
    for (const [path, text] of Object.entries(pages)) {
      await tab.page.goto(path);
      await tab.sees(text);
      expect(await tab.page.locator('body').innerText()).not.toMatch(/hr-|\badmin\b|Permission denied|Topology/);
    }
    await tab.page.goto('/');
    await tab.sees('shop-billing');
    await tab.check('team-overview');
    await tab.page.goto('/groups/shop-pricing');
    expect([await tab.value('Lag'), await tab.value('Lag in time')]).toEqual(['1', '–']);
    for (const name of ['access', 'topology']) expect((await tab.page.request.get(`/api/${name}`)).status()).toBe(403);

    await tab.page.goto('/messages?topic=shop-orders&by=key&value=k1');
    await tab.page.getByRole('link', { name: /^broker-a/ }).click();
    await tab.sees('first', tab.card('Body'));
    await tab.sees('shop-billing', tab.card('Where is it?'));
    expect(await tab.card('Where is it?').innerText()).not.toContain('hr-');
    await tab.page.goto('about:blank');
    expect(tab.takeErrors().filter((error) => !error.includes('/api/traces'))).toEqual([]);
  });

  it('manages them, and no others', async () => {
    const { tab } = scene;
    await tab.page.goto('/topics');
    expect(await tab.perform('Create topic', { Name: 'hr-bonus' })).toMatch(/^Permission denied/);
    expect(tab.takeErrors()).toEqual([expect.stringContaining('403')]);
    expect(await tab.perform('Create topic', { Name: 'shop-returns' })).toBe('Created shop-returns');
    await tab.click('shop-returns');
    expect(await tab.perform('Edit', { 'Write queues': '12' })).toBe('Saved shop-returns');
    await soon('the send', async () => expect(await tab.perform('Send message', { Body: 'x' })).toMatch(/^Sent/));
    expect(await tab.perform('Delete', { 'Type shop-returns to confirm': 'shop-returns' })).toBe(
      'Deleted shop-returns',
    );

    const resize = { data: { name: 'shop-orders', writeQueueNums: 2, readQueueNums: 2 } };
    expect((await tab.page.request.post('/api/updateTopic', resize)).status()).toBe(200);
    const producer = new Producer({ nameServers: scene.cluster.namesrvAddress, credentials: ADMIN, log: silentLog });
    await soon('the new queue has a message', () => producer.send({ topic: 'shop-orders', body: 'x', queueId: 1 }));
    await producer.stop();
    Object.assign(resize.data, { writeQueueNums: 1, readQueueNums: 1 });
    const response = await tab.page.request.post('/api/updateTopic', resize);
    expect([response.status(), await response.text()]).toEqual([200, expect.not.stringContaining('hr-')]);
    // The removed queue stays readable for the group of the other team.
    const { admin } = scene.cluster;
    const [master] = await admin.brokers.masters();
    const config = await admin.topics.config(master!.address, 'shop-orders');
    expect(config).toMatchObject({ writeQueueNums: 1, readQueueNums: 2 });

    await tab.page.goto('/groups');
    expect(await tab.perform('Create group', { Name: 'shop-refunds' })).toBe('Created shop-refunds');
    await tab.page.goto('/dead-letters/shop-billing');
    expect(await tab.perform('Redrive', { 'Publish to topic': 'shop-orders' })).toBe('Messages redriven: 1');
    await tab.page.goto('/groups/shop-billing');
    expect(await tab.perform('Reset offsets', { 'Reset to': 'The oldest message' })).toMatch(/were reset$/);
    expect(await tab.perform('Edit', { Retries: '3' })).toBe('Saved shop-billing');
    expect(await tab.perform('Delete', { 'Type shop-billing to confirm': 'shop-billing' })).toBe(
      'Deleted shop-billing',
    );
    await tab.page.goto('/');
    expect(tab.takeErrors().filter((error) => !/404.*\/api\/(topic|group)\?/.test(error))).toEqual([]);
  });

  it('opens a message that a user without Sub has found by its key', async () => {
    const entries = [{ resource: 'Topic:hr-salaries', actions: ['Get'], decision: 'Allow' }];
    await access().createAcl(address, { subject: 'User:shop', policies: [{ entries }] });
    const { tab } = scene;
    await soon('the policy applies', async () => {
      await tab.page.goto('/messages?topic=hr-salaries&by=key&value=k1');
      await tab.page.getByRole('link', { name: /^broker-a/ }).click({ timeout: 2000 });
    });
    await tab.sees('first', tab.card('Body'));
    await tab.page.goto('/');
    expect(tab.takeErrors().filter((error) => !error.includes('status of 403'))).toEqual([]);
  });

  it('says that a logout has failed', async () => {
    const { tab } = scene;
    await tab.page.route('/api/logout', (route) => route.abort());
    await tab.click('Log out');
    await tab.sees('You are still logged in');
    await tab.page.unrouteAll();
    expect(tab.takeErrors()).toEqual([expect.stringContaining('/api/logout')]);
  });

  it('ends a session with its password, and a new password does not enable its user', async () => {
    const { tab } = scene;
    const admin = await openAsAdmin('/access');
    await admin.begin('Edit shop', { Password: 'second' });
    await access().updateUser(address, { username: 'shop', userStatus: 'disable' });
    expect(await admin.confirm()).toBe('Saved shop');
    expect(await access().user(address, 'shop')).toMatchObject({ password: 'second', userStatus: 'disable' });
    await tab.sees('Your password was changed, or your user was disabled or deleted.');
    await tab.check('revoked');
    expect(tab.takeErrors().filter((error) => !error.includes('status of 401'))).toEqual([]);
    await admin.page.close();
  });

  it('changes only the named rates and fields, and refuses what would have no effect', async () => {
    const admin = await openAsAdmin('/access?search=hr');
    await access().updateQuota(address, { username: 'hr-bot', sentMessages: 5 });
    expect(await admin.perform('Add quota', { 'Bytes sent per second': '9' })).toBe('Saved hr-bot');
    expect(await access().quotas(address)).toMatchObject([{ username: 'hr-bot', sentMessages: 5, sentBytes: 9 }]);
    expect(await admin.perform('Add quota')).toMatch(/nothing was changed/);

    expect(await admin.perform('Add policy', { Resource: 'Topic:a,Topic:b', Pub: true })).toMatch(
      /expected one resource/,
    );
    expect(await admin.perform('Add policy', { Resource: 'Topic:a', Pub: true })).toBe('Saved Topic:a');
    await admin.begin('Edit Topic:a', { Sub: true });
    const denial = { resource: 'Topic:a', actions: ['Pub'], decision: 'Deny' };
    await access().updateAcl(address, { subject: 'User:hr-bot', policies: [{ entries: [denial] }] });
    await admin.confirm();
    expect((await access().acl(address, 'User:hr-bot')).policies[0]?.entries).toMatchObject([
      { ...denial, actions: ['Pub', 'Sub'] },
    ]);

    const causes = { 'hr-bot': /exists already/, 'hr ': /white space/, '*': /must not be \*/, cluster: /innerClient/ };
    for (const [name, cause] of Object.entries(causes)) {
      expect(await admin.perform('Create user', { 'User name': name, Password: 'x' })).toMatch(cause);
    }
    expect(await admin.perform('Edit hr-bot', { Password: '  ' })).toMatch(/white space/);
    await admin.perform('Delete hr-bot', { 'Type hr-bot to confirm': 'hr-bot' });
    expect(await access().quotas(address)).toEqual([]);
    await admin.page.close();
  });

  it('follows a login in another tab', async () => {
    const { tab } = scene;
    const data = { username: ADMIN.accessKey, password: ADMIN.secretKey };
    await tab.page.request.post('/api/login', { data });
    await tab.click('Access control');
    await tab.sees('You: use mqadmin updateUser');
  });
});
