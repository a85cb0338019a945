import { readFileSync } from 'node:fs';
import type { GroupLag } from '@batonmq/admin';
import type { LocalCluster } from 'batonmq';
import { mqadminJson, shown } from './mqadmin-json';
import type { Scene } from './scene';
import { ORDERS, type Shop } from './shop';
import { soon } from './tab';

export function groupTests(scene: Scene<LocalCluster>, shop: () => Shop): void {
  const progress = (group: string) =>
    mqadminJson('-n', scene.cluster.namesrvAddress)<GroupLag>(`consumerProgress -g ${group}`);

  it('shows the lag and the owner of each queue, and why a group is stuck', async () => {
    const { tab, cluster } = scene;
    let release = (): void => {};
    const released = new Promise<void>((resolve) => {
      release = resolve;
    });
    const consumer = await shop().consume('shipping', 'orders', (body) =>
      body.includes('"c-3"') ? released : undefined,
    );
    try {
      await tab.page.goto('/groups/shipping');
      await tab.sees('the group shipping is online, but has made no progress');
      const clientId = (await cluster.admin.groups.connection('shipping'))?.connectionSet[0]?.clientId;
      await soon('the queues', async () => {
        const { lag, queues } = await progress('shipping');
        const rows = await tab.rows('Queues');
        expect(rows.map((row) => row.slice(0, 5))).toEqual(
          queues.map((one) => [
            one.topic,
            `broker-a / ${one.queueId}`,
            ...[one.consumerOffset, one.brokerOffset, one.lag].map(shown),
          ]),
        );
        expect(rows.filter(([topic]) => topic === 'orders').map((row) => row.slice(5))).toEqual(
          Array(4).fill([expect.stringMatching(/^[\d.]+ (s|min)$/), clientId]),
        );
        expect([await tab.value('Lag'), await tab.value('Members')]).toEqual([shown(lag), '1']);
      });
      await tab.check('group');
      await tab.page.context().grantPermissions(['clipboard-read', 'clipboard-write']);
      const command = `mqadmin consumerStatus -g shipping -n '${scene.cluster.namesrvAddress}'`;
      await tab.click(`Copy ${command}`);
      await tab.sees('Copied');
      expect(await tab.page.evaluate('navigator.clipboard.readText()')).toBe(command);
      await tab.page.getByRole('link', { name: 'Open the first unconsumed message' }).click();
      await tab.sees('"customer": "c-3"');

      await tab.click('Consumer groups');
      const { lag } = await progress('shipping');
      await soon('the list, by lag', async () =>
        expect((await tab.rows('Consumer groups')).filter(([name]) => name !== 'analytics')).toEqual([
          ['shipping', 'Online', '1', shown(lag), 'orders'],
          ['billing', 'Online', '1', '0', 'orders'],
          ['refunds', 'Online', '1', '0', 'payments'],
        ]),
      );
      await tab.check('groups');
      await tab.page.getByLabel('Show built-in groups').click();
      await tab.sees('TOOLS_CONSUMER');
    } finally {
      release();
      await consumer.stop();
    }
  });

  it('previews an offset reset, and changes nothing until it is confirmed', async () => {
    const { tab } = scene;
    await soon('the group has caught up', async () => expect((await progress('shipping')).lag).toBe(0));
    await tab.page.goto('/groups/shipping');
    await tab.begin('Reset offsets', { 'Reset to': 'The oldest message' });
    await tab.sees(`Messages delivered again: up to ${ORDERS}. Messages skipped: 0.`);
    await tab.check('group-reset');
    await tab.click('Cancel');
    expect((await progress('shipping')).lag).toBe(0);

    expect(await tab.perform('Reset offsets', { 'Reset to': 'A point in time', Time: '2020-01-01T00:00' })).toBe(
      'The offsets of shipping were reset',
    );
    expect((await progress('shipping')).lag).toBe(ORDERS);
    await tab.sees(/no member of the group \S+ is online/);

    await tab.begin('Reset offsets', { 'Reset to': 'The end (skip the backlog)' });
    await tab.sees(`Messages delivered again: 0. Messages skipped: up to ${ORDERS}.`);
    const previewed = (await tab.rows('Preview')).map((row) => row[2]);
    await tab.confirm();
    const { queues } = await progress('shipping');
    expect(queues.filter(({ topic }) => topic === 'orders').map((one) => shown(one.consumerOffset))).toEqual(previewed);
  });

  it('creates, edits and deletes a group', async () => {
    const { tab, cluster } = scene;
    const config = async () =>
      (await cluster.admin.groups.configs((await cluster.masterNode()).address)).find(
        (one) => one.groupName === 'audit',
      );
    await tab.page.goto('/groups');
    await tab.begin('Create group', { Name: 'audit', Retries: '3' });
    await tab.check('group-create');
    expect(await tab.confirm()).toBe('Created audit');
    expect(await config()).toMatchObject({ retryMaxTimes: 3, consumeEnable: true });
    await tab.click('audit');
    await tab.sees('The group has committed nothing yet');
    expect(await tab.perform('Edit', { 'Allow consuming': false })).toBe('Saved audit');
    expect(await config()).toMatchObject({ retryMaxTimes: 3, consumeEnable: false });
    await tab.sees('consuming is disabled for the group audit');
    expect(await tab.perform('Delete', { 'Type audit to confirm': 'audit' })).toBe('Deleted audit');
    expect(await config()).toBeUndefined();
    await tab.page.waitForURL('/groups');
    expect(tab.takeErrors().filter((error) => !error.includes('/api/group?'))).toEqual([]);
  });

  it('inspects, exports and redrives dead letters', async () => {
    const { tab, cluster } = scene;
    await tab.page.goto('/dead-letters');
    await soon('the groups', async () => expect(await tab.rows('Dead letters')).toEqual([['refunds', '3']]));
    await tab.check('dead-letter-groups');
    await tab.click('refunds');
    await tab.sees('card declined');
    const bodies = (await tab.rows('Messages')).map((row) => row[5]);
    expect([...bodies].sort()).toEqual(['refund 1', 'refund 2', 'refund 3']);
    await tab.check('dead-letters');

    const [download] = await Promise.all([tab.page.waitForEvent('download'), tab.click('Export')]);
    const lines = readFileSync(await download.path(), 'utf8')
      .trim()
      .split('\n');
    expect(lines.map((line) => JSON.parse(line))).toMatchObject(
      bodies.map((body) => ({ body, failureReason: 'card declined' })),
    );

    shop().isRepaired = true;
    await tab.page.getByLabel('Last error contains').fill('gateway');
    await tab.page.keyboard.press('Enter');
    await tab.sees('Nothing matches the search.');
    await tab.page.getByLabel('Last error contains').fill('declined');
    await tab.page.keyboard.press('Enter');
    await tab.sees('1–3 of 3');
    await tab.page.getByRole('button', { name: 'Redrive the letter' }).first().click();
    await tab.check('dead-letters-redrive');
    expect(await tab.confirm()).toBe('Messages redriven: 1');
    await tab.sees('1–2 of 2');
    expect(await tab.perform('Redrive', { 'Publish to topic': 'payments' })).toBe('Messages redriven: 2');
    await tab.sees('No dead letters');
    await soon('the consumer gets them', () => expect([...shop().refunded].sort()).toEqual([...bodies].sort()));
    expect(await cluster.admin.deadLetters.count('refunds')).toBe(0);
  });

  it('discards one dead letter, and then the others', async () => {
    const { tab, cluster } = scene;
    shop().isRepaired = false;
    for (const body of ['fraud 1', 'fraud 2', 'fraud 3']) await shop().producer.send({ topic: 'payments', body });
    await soon('the letters', async () => expect(await cluster.admin.deadLetters.count('refunds')).toBe(3));
    await tab.page.goto('/dead-letters/refunds');
    await tab.sees('1–3 of 3');
    const listed = async () => (await tab.rows('Messages')).map((row) => row[5]);
    const [first, second, third] = await listed();

    const row = tab.page.getByRole('row').filter({ hasText: second });
    const size = tab.page.viewportSize()!;
    await tab.page.setViewportSize({ width: 1280, height: 800 });
    const box = (await row.getByRole('button', { name: 'Discard the letter' }).boundingBox())!;
    expect(box.x + box.width).toBeLessThanOrEqual(1280);
    await tab.page.setViewportSize(size);
    await row.getByRole('button', { name: 'Discard the letter' }).click();
    await tab.check('dead-letters-discard');
    expect(await tab.confirm()).toBe('Messages discarded: 1');
    await soon('the others stay', async () => expect(await listed()).toEqual([first, third]));
    await tab.page.getByRole('row').filter({ hasText: first }).getByRole('link').click();
    await tab.sees('Dead letters: refunds');
    await tab.check('dead-letter');
    expect(await tab.perform('Discard')).toBe('Messages discarded: 1');
    await tab.sees('This letter is no longer waiting');
    await tab.click('Dead letters: refunds');
    expect(await tab.perform('Discard')).toBe('Messages discarded: 1');
    await tab.sees('No dead letters');
    expect(shop().refunded).toHaveLength(3);
  });
}
