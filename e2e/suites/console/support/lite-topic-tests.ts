import type { LocalCluster } from 'batonmq';
import { LiteConsumer, Producer } from '@batonmq/client';
import type { Scene } from './scene';
import { soon } from './tab';

export function liteTopicTests(scene: Scene<LocalCluster>): void {
  it('shows parent topics, the lag of lite groups, and one lite topic', async () => {
    const { cluster, tab } = scene;
    const { address } = await cluster.masterNode();
    const attributes = '+message.type=LITE,+lite.topic.expiration=30';
    await cluster.admin.topics.save(address, {
      topicName: 'replies',
      readQueueNums: 1,
      writeQueueNums: 1,
      perm: 6,
      attributes,
    });
    await cluster.admin.groups.save(address, {
      groupName: 'archive',
      attributes: { '+lite.bind.topic': 'replies', '+lite.sub.wildcard': 'true' },
    });
    const producer = new Producer({ nameServers: cluster.namesrvAddress });
    for (const liteTopic of ['session-1', 'session-2', 'session-2']) {
      await producer.send({ topic: 'replies', liteTopic, body: 'x' });
    }
    await producer.stop();

    await tab.page.goto('/lite-topics');
    await soon('the parent', async () =>
      expect(await tab.rows('Parent topics')).toEqual([['replies', '2', '30 min', 'archive']]),
    );
    await soon('the lag', async () => expect(await tab.value('Lag')).toBe('3'));
    await tab.click('session-2');
    await soon('its offsets', async () =>
      expect((await tab.rows('Lite topic'))[0]?.slice(0, 3)).toEqual(['broker-a', '0', '2']),
    );
    await tab.check('lite-topics');
    await tab.page.goto('/groups');
    await soon('its lag in the list', async () =>
      expect(await tab.rows('Consumer groups')).toEqual([['archive', 'Offline', '0', '3', 'replies']]),
    );
    await tab.click('archive');
    await tab.sees('session-2');
    expect(await tab.value('Lag')).toBe('3');
    await tab.page.goto('/topics/replies');
    await soon('the group of the parent', async () =>
      expect(await tab.rows('Consumer groups')).toEqual([['archive', 'Offline', '0', '3']]),
    );

    await tab.page.goto('/groups/archive');
    await tab.begin('Reset offsets', {
      'Lite topic (empty: all)': 'session-2',
      'Reset to': 'The end (skip the backlog)',
    });
    await tab.sees('Messages delivered again: 0. Messages skipped: up to 2.');
    expect(await tab.confirm()).toMatch(/were reset$/);
    await soon('the lag of the other lite topic', async () => expect(await tab.value('Lag')).toBe('1'));

    const consumer = new LiteConsumer(
      { nameServers: cluster.namesrvAddress, group: 'archive', topic: 'replies' },
      () => {},
    );
    try {
      await consumer.start();
      await tab.page.goto('/groups');
      await soon('its consumer in the list', async () =>
        expect(await tab.rows('Consumer groups')).toEqual([['archive', 'Online', '1', '0', 'replies']]),
      );
    } finally {
      await consumer.stop();
    }
    await tab.page.goto('about:blank');
    await cluster.admin.groups.delete(address, 'archive', true);
    await cluster.admin.topics.delete('replies', {});
  });
}
