import type { TopicStatus } from '@batonmq/admin';
import type { LocalCluster } from 'batonmq';
import { mqadminJson, shown } from './mqadmin-json';
import type { Scene } from './scene';
import { ORDERS, type Shop } from './shop';
import { soon } from './tab';

export function topicTests(scene: Scene<LocalCluster>, shop: () => Shop): void {
  const mqadmin = <T>(command: string) => mqadminJson('-n', scene.cluster.namesrvAddress)<T>(command);

  it('lists topics and their queues as mqadmin does', async () => {
    const { tab } = scene;
    await tab.page.goto('/topics');
    await soon('the list', async () =>
      expect((await tab.rows('Topics')).map((row) => [row[0], row[2], row[3]])).toEqual([
        ['clicks', '2', '0'],
        ['orders', '4', shown(ORDERS)],
        ['payments', '1', '3'],
      ]),
    );
    await tab.check('topics');
    await tab.click('orders');
    const { queues } = await mqadmin<TopicStatus>('topicStatus -t orders');
    await soon('the queues', async () =>
      expect((await tab.rows('Queues')).map((row) => row.slice(0, 3))).toEqual(
        queues.map((one) => [`broker-a / ${one.queueId}`, shown(one.minOffset), shown(one.maxOffset)]),
      ),
    );
    await soon('the groups', async () =>
      expect(await tab.rows('Consumer groups')).toEqual([['billing', 'Online', '1', '0']]),
    );
    await tab.card('Throughput').locator('canvas').waitFor();
    await tab.check('topic');
  });

  it('lets the server sort the topics', async () => {
    const { tab } = scene;
    await tab.page.goto('/topics');
    for (const first of ['orders', 'clicks']) {
      await tab.click('Messages', tab.page.getByRole('table', { name: 'Topics', exact: true }));
      await soon('the first row', async () => expect((await tab.rows('Topics'))[0]?.[0]).toBe(first));
    }
  });

  it('creates, edits and deletes a topic', async () => {
    const { tab, cluster } = scene;
    const config = async () => (await cluster.admin.topics.configsOf('invoices', {}))[0]?.config;
    await tab.page.goto('/topics');
    await tab.begin('Create topic', {
      Name: 'invoices',
      'Message type': 'FIFO',
      'Write queues': '2',
      'Read queues': '3',
    });
    await tab.check('topic-create');
    expect(await tab.confirm()).toBe('Created invoices');
    const attributes = { 'message.type': 'FIFO' };
    expect(await config()).toMatchObject({ writeQueueNums: 2, readQueueNums: 3, perm: 6, attributes });
    expect(await tab.perform('Create topic', { Name: 'invoices' })).toMatch(/exists already/);
    expect(tab.takeErrors()).toEqual([expect.stringContaining('409')]);

    await tab.click('invoices');
    expect(await tab.perform('Edit', { 'Write queues': '3', Permission: 'Read only' })).toBe('Saved invoices');
    expect(await config()).toMatchObject({ writeQueueNums: 3, readQueueNums: 3, perm: 4, attributes });
    await soon('the settings', async () =>
      expect(await tab.rows('Settings')).toEqual([['broker-a', '3', '3', 'Read only', '–']]),
    );

    await tab.begin('Delete', { 'Type invoices to confirm': 'invoice' });
    expect(await tab.dialog.getByRole('button', { name: 'Delete' }).isDisabled()).toBe(true);
    await tab.fill({ 'Type invoices to confirm': 'invoices' });
    expect(await tab.confirm()).toBe('Deleted invoices');
    expect(await config()).toBeUndefined();
    expect(await cluster.admin.topics.list()).not.toContain('invoices');
    await tab.page.waitForURL('/topics');
    // The page may have polled the topic once more. The reload cancels that poll if it is still running.
    await tab.page.reload();
    expect(tab.takeErrors().filter((error) => !error.includes('/api/topic?'))).toEqual([]);
  });

  it('searches, sorts and pages on the server, and keeps that in the URL', async () => {
    const { tab, cluster } = scene;
    const names = Array.from({ length: 30 }, (_, at) => `sensor-${at + 10}`);
    const configs = names.map((topicName) => ({ topicName, readQueueNums: 1, writeQueueNums: 1, perm: 6 }));
    await cluster.admin.topics.saveAll((await cluster.masterNode()).address, configs);
    const lists = (expected: string[]) =>
      soon('the page', async () => expect((await tab.rows('Topics')).map(([name]) => name)).toEqual(expected));
    await tab.page.goto('/topics');
    await tab.fill({ 'Search topics': 'SENSOR' });
    await lists(names.slice(0, 25));
    await tab.click('Next page');
    await lists(names.slice(25));
    await tab.page.reload();
    await tab.sees('26–30 of 30');
    await tab.click('Name');
    await lists(names.slice(5).reverse());
    await tab.fill({ 'Search topics': 'billing' });
    await tab.sees('Nothing matches the search.');
    await tab.check('topics-empty');
    await tab.fill({ Kind: 'Retry' });
    await tab.click('%RETRY%billing');
    await tab.page.reload();
    await soon('a name with percent signs', async () => expect(await tab.rows('Queues')).toHaveLength(1));
  });

  it('sorts the topics of all pages by messages, rate and lag', async () => {
    const { tab, cluster } = scene;
    const { address } = await cluster.masterNode();
    for (const [topic, length] of Object.entries({ 'sensor-37': 5, 'sensor-38': 9 })) {
      await shop().producer.sendBatch(Array.from({ length }, () => ({ topic, body: '21 °C' })));
    }
    await cluster.admin.groups.save(address, { groupName: 'archive' });
    await cluster.admin.groups.commit(
      address,
      'archive',
      { topic: 'sensor-37', brokerName: 'broker-a', queueId: 0 },
      1,
    );
    for (const [column, first] of [
      ['Messages', 'sensor-38'],
      ['Produced per second', 'sensor-38'],
      ['Lag', 'sensor-37'],
    ] as const) {
      await tab.page.goto('/topics?search=sensor');
      await tab.click(column, tab.page.getByRole('table'));
      await soon(column, async () => expect((await tab.rows('Topics'))[0]?.[0]).toBe(first));
    }
    expect((await tab.rows('Topics'))[0]?.[5]).toBe('4');
    await cluster.admin.groups.delete(address, 'archive', true);
  });
}
