import type { GroupLag, ReplicaGroup, TopicStatus } from '@batonmq/admin';
import { masterOf } from '../../harness/cluster';
import { JavaCluster } from '../../harness/java-cluster';
import { interopSuite } from '../../harness/jest/interop-suite';
import { mqadminJson } from './support/mqadmin-json';
import { useScene } from './support/scene';
import { Shop } from './support/shop';
import { soon } from './support/tab';
import { trackTests } from './support/track-tests';

interopSuite('the web console against RocketMQ', ['chromium', 'jdk', 'maven'], () => {
  const scene = useScene(
    (directory) =>
      new JavaCluster({ directory, nameServers: 1, brokers: 2, brokerProperties: { enablePropertyFilter: 'true' } }),
  );
  const mqadmin = <T>(command: string) => mqadminJson('-n', scene.cluster.namesrvAddress)<T>(command);
  /** RocketMQ stores a retried send twice. */
  let orders: number;

  beforeAll(async () => {
    const shop = new Shop(scene.cluster);
    await shop.start();
    orders = (await mqadmin<TopicStatus>('topicStatus -t orders')).queues.reduce((sum, one) => sum + one.maxOffset, 0);
    await soon('the orders are billed', async () =>
      expect((await mqadmin<GroupLag>('consumerProgress -g billing')).lag).toBe(0),
    );
    await scene.tab.page.goto('/dead-letters/refunds');
    // A retried send or send-back adds a duplicate to the three dead letters.
    await scene.tab.sees(/1–([3-9]) of \1/).finally(() => shop.stop());
  });

  it('shows the topology, and says that there is no election history', async () => {
    const { tab, cluster } = scene;
    await tab.click('Overview');
    const { queues } = await mqadmin<TopicStatus>('topicStatus -t %DLQ%refunds');
    await soon('the finding', async () => {
      // On a slow machine, more severe findings can come first.
      const more = tab.card('Health').getByRole('button', { name: 'Show more' });
      if (await more.isVisible()) await more.click();
      expect(await tab.card('Health').innerText()).toContain(
        `${queues[0]?.maxOffset} messages of the group refunds are in the dead-letter queue`,
      );
    });
    await tab.click('Topology');
    const { 'broker-a': group } = await mqadmin<Record<string, ReplicaGroup>>('getSyncStateSet -b broker-a');
    await tab.sees(`Epoch ${group?.masterEpoch}`);
    await tab.sees('SyncStateSet: replicas 1, 2');
    await tab.sees(
      'Master',
      tab
        .card('broker-a')
        .getByRole('listitem')
        .filter({ hasText: (await masterOf(cluster)).address }),
    );
    expect(await tab.rows('Controllers')).toEqual([['n0', cluster.controllerAddress, 'Leader', '–', '–', 'Up']]);
    await tab.sees('Only BatonMQ controllers record elections.');
    await tab.begin('Switch master', { [`Replica ${3 - (group?.masterBrokerId ?? 0)}`]: true });
    await tab.sees('the last acknowledged messages may be lost');
    await tab.click('Cancel');
    await tab.click('Access control');
    await tab.sees('Access control is off');
    await tab.sees(/^(No users|These brokers do not manage users)$/);
  });

  it('finds and sends messages', async () => {
    const { tab } = scene;
    const searches = { 'by=newest': orders, 'by=key&value=order-3': 1, [`by=time&from=1&to=${Date.now()}`]: orders };
    for (const [search, count] of Object.entries(searches)) {
      await tab.page.goto(`/messages?topic=orders&${search}`);
      await soon(search, async () => expect(await tab.rows('Messages')).toHaveLength(count));
    }
    await tab.page.goto('/messages?topic=clicks&by=tail');
    expect(await tab.perform('Send message', { Body: 'hello' })).toMatch(/^Sent message/);
    await tab.page.getByRole('link', { name: /^broker-a/ }).click();
    await tab.sees('hello', tab.card('Body'));
  });

  it('changes topics, groups and offsets', async () => {
    const { tab } = scene;
    await tab.page.goto('/groups/billing');
    expect(await tab.perform('Reset offsets', { 'Reset to': 'The oldest message' })).toMatch(/were reset$/);
    await soon('the lag', async () => expect(await tab.value('Lag')).toBe(String(orders)));
    expect(await tab.value('Lag in time')).toMatch(/^[\d.]+ (s|min)$/);
    expect(await tab.perform('Edit', { Retries: '5' })).toBe('Saved billing');
    await tab.click('Consumer groups');
    await soon('the list', async () =>
      expect((await tab.rows('Consumer groups'))[0]).toEqual(['billing', 'Offline', '0', String(orders), 'orders']),
    );
    await tab.click('Topics');
    expect(await tab.perform('Create topic', { Name: 'invoices' })).toBe('Created invoices');
    await tab.click('invoices');
    expect(await tab.perform('Edit', { 'Read queues': '9' })).toBe('Saved invoices');
    expect(await tab.perform('Delete', { 'Type invoices to confirm': 'invoices' })).toBe('Deleted invoices');
    await tab.page.waitForURL('/topics');
    // Routes follow a change with a delay. The reload cancels a poll whose error would arrive during the next test.
    await tab.page.reload();
    expect(tab.takeErrors().filter((error) => !error.includes('/api/topic?'))).toEqual([]);
  });

  describe('where a message is', () => trackTests(scene, 'RocketMQ'));
});
