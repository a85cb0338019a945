import { Producer } from '@batonmq/client';
import { trackingFixture } from '../support/tracking-fixture';

it.each([{ delayMs: 30_000 }, { delayLevel: 4 }])(
  'finds and counts a message with %j before it is due',
  async (delay) => {
    const { admin, cluster, client, producer, consume, order, track, where, run, pass } = await trackingFixture();
    await consume({}, () => {});
    await cluster.createTopic('other', 1);
    await order({ topic: 'other', keys: 'order-1', ...delay });
    const sentMs = client.host.clock.wallMs();
    const receipt = await run(producer.send({ topic: 'orders', body: 'a', keys: 'order-1', ...delay }));
    await pass(2000);
    const { held, groups } = await track(receipt.messageId);
    expect(groups).toMatchObject([{ group: 'billing', state: 'not-due' }]);
    expect(Math.abs(held!.dueMs! - sentMs - 30_000)).toBeLessThan(2000);
    expect((await run(admin.search.byKey('orders', 'order-1', 10))).items).toHaveLength(1);
    expect(await run(admin.topics.delayed('orders'))).toEqual({ count: 1, isComplete: true });
    await pass(20_000);
    await order(delay);
    expect(await run(admin.topics.delayed('orders'))).toEqual({ count: 2, isComplete: true });
    await pass(12_000);
    expect(await run(admin.topics.delayed('orders'))).toEqual({ count: 1, isComplete: true });
    expect((await run(admin.search.byKey('orders', 'order-1', 10))).items).toMatchObject([{ topic: 'orders' }]);
    for (const id of [receipt.messageId, receipt.offsetMessageId]) {
      expect(await where(id)).toEqual({ billing: 'passed/committed' });
    }
  },
);

it('shows a recalled message as cancelled', async () => {
  const { admin, producer, track, run, pass } = await trackingFixture({ recallMessageEnable: 'true' });
  const receipt = await run(producer.send({ topic: 'orders', body: 'a', delayMs: 30_000 }));
  await run(producer.recall('orders', receipt));
  await pass(2000);
  expect((await track(receipt.messageId)).held).toMatchObject({ state: 'cancelled', reason: 'recalled' });
  expect(await run(admin.topics.delayed('orders'))).toMatchObject({ count: 0 });
});

it('tells the outcomes of transactions apart', async () => {
  const { client, consume, where, run, pass } = await trackingFixture({ transactionCheckMax: '1' });
  await consume({}, () => {});
  const producer = new Producer({ ...client, group: 'shop', checkTransaction: async () => 'unknown' });
  const end = async (outcome: 'commit' | 'rollback' | 'unknown'): Promise<string> => {
    const { messageId } = await run(producer.sendInTransaction({ topic: 'orders', body: 'a' }, async () => outcome));
    await pass(6000);
    return messageId;
  };
  expect(await where(await end('commit'))).toEqual({ billing: 'passed/committed' });
  expect(await where(await end('rollback'))).toEqual({ billing: 'cancelled/rolled-back' });
  const open = await end('unknown');
  expect(await where(open)).toEqual({ billing: 'waiting/undecided' });
  await pass(180_000);
  expect(await where(open)).toEqual({ billing: 'cancelled/abandoned' });
});
