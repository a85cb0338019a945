import { TIMER_TOPIC, decodeMessage, pair, propertyOf } from '@batonmq/message';
import { RequestCode, ResponseCode } from '@batonmq/remoting';
import { RawClient, bodiesOf, settle, startOrders } from '../../support/raw-client';

/** Stores a timer message of `Orders`, with the body `order` and this unique key. */
async function start(uniqueKey: string, properties: Record<string, string> = {}) {
  const cluster = await startOrders(properties);
  const client = new RawClient(cluster);
  const due = pair('TIMER_DELIVER_MS', String(cluster.client('clock').clock.wallMs() + 10_000));
  const { recallHandle } = await client.send('order', '', { i: due + pair('UNIQ_KEY', uniqueKey) });
  return {
    cluster,
    recallHandle,
    recall: (handle = recallHandle) =>
      settle(cluster, client.invoke(RequestCode.RECALL_MESSAGE, { topic: 'Orders', recallHandle: handle })),
    sendMarker: (topic: string, key: string) => client.send('0', due + pair('TIMER_DEL_UNIQKEY', key), { b: topic }),
    async delivered(): Promise<string[]> {
      await cluster.world.run(15_000);
      return bodiesOf(await client.pull(0));
    },
  };
}

it.each([
  ['Orders', 'id', []],
  ['Orders', 'Orders+id', []],
  ['Orders', 'Invoices+id', ['order']],
  ['Invoices', 'id', ['order']],
  ['Invoices', 'Orders+id', ['order']],
])('after a delete marker in %s with the key %s, the message `id` of Orders leaves %j', async (topic, key, left) => {
  const { cluster, sendMarker, delivered } = await start('id');
  await cluster.createTopic('Invoices', 1);
  await sendMarker(topic, key);
  expect(await delivered()).toEqual(left);
});

it.each([
  ['id', {}, 'id'],
  ['id', { appendTopicForTimerDeleteKey: 'true' }, 'Orders+id'],
  ['Orders+id', {}, 'Orders+id'],
  ['Orders+id', { appendTopicForTimerDeleteKey: 'true' }, 'Orders+Orders+id'],
])('a recall of %s with %j writes the key %s', async (uniqueKey, properties, written) => {
  const { cluster, recall, delivered } = await start(uniqueKey, properties);
  expect((await recall()).code).toBe(ResponseCode.SUCCESS);
  expect(await delivered()).toEqual([]);
  const [marker = Buffer.alloc(0)] =
    cluster.master?.service?.store.getMessages(TIMER_TOPIC, 0, 1, 1, 4096).chunks ?? [];
  expect(propertyOf(decodeMessage(marker).properties, 'TIMER_DEL_UNIQKEY')).toBe(written);
});

it('while recall is switched off, a send gets no handle, and a recall names the key that allows it', async () => {
  const { recallHandle: earlier } = await start('id');
  const { recall, recallHandle } = await start('id', { recallMessageEnable: 'false' });
  expect(recallHandle).toBeUndefined();
  expect(await recall(earlier)).toMatchObject({
    code: ResponseCode.NO_PERMISSION,
    remark: expect.stringContaining('recallMessageEnable=true'),
  });
});
