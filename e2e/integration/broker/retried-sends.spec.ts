import { pair, parseOffsetMessageId } from '@batonmq/message';
import { RESEND_FLAG, SEND_ID } from '@batonmq/protocol';
import { RequestCode, type ExtFields } from '@batonmq/remoting';
import type { SimulatedCluster } from '@batonmq/testing';
import { RawClient, bodiesOf, settle, startOrders, switchMaster } from '../support/raw-client';

const FIRST = { [SEND_ID]: 'one' };
const RETRY = { ...FIRST, [RESEND_FLAG]: 'true' };
const TIMER = pair('TIMER_DELAY_SEC', '20');

describe('a send that is retried at the next master', () => {
  let cluster: SimulatedCluster;
  let client: RawClient;
  beforeEach(async () => {
    cluster = await startOrders();
    client = new RawClient(cluster);
  });

  async function sendTwice(properties: string): Promise<[ExtFields, ExtFields]> {
    const first = await client.send('order', properties, FIRST);
    await switchMaster(cluster);
    await cluster.world.run(1500);
    return [first, await client.send('order', properties, RETRY)];
  }
  async function delivered(): Promise<string[]> {
    await cluster.world.run(25_000);
    return bodiesOf(await client.pull(0));
  }

  it.each([
    ['plain', ''],
    ['timer', TIMER],
    ['delay level', pair('DELAY', '3')],
  ])('gets the first response and is delivered once: %s', async (_kind, properties) => {
    const [first, retry] = await sendTwice(properties);
    expect(await delivered()).toEqual(['order']);
    expect(retry).toEqual(first);
  });

  it('is delivered once without the key index', async () => {
    cluster = await startOrders({ messageIndexEnable: 'false' });
    client = new RawClient(cluster);
    await sendTwice('');
    expect(await delivered()).toEqual(['order']);
  });

  it('is not delivered after a successful recall', async () => {
    const [, { recallHandle }] = await sendTwice(TIMER);
    const recall = client.invoke(RequestCode.RECALL_MESSAGE, { topic: 'Orders', recallHandle });
    expect(await settle(cluster, recall)).toMatchObject({ code: 0 });
    expect(await delivered()).toEqual([]);
  });

  it.each([
    ['in the same tick', 0],
    ['while the slaves are paused', 300],
  ])('is stored once if the first attempt is not confirmed yet: %s', async (_when, gapMs) => {
    for (const broker of cluster.brokers) if (broker !== cluster.master) broker.machine.freeze(1000);
    const first = client.beginSend('order', '', FIRST);
    await cluster.world.run(gapMs);
    const retry = await client.send('order', '', RETRY);
    expect(await delivered()).toEqual(['order']);
    expect(retry).toEqual((await first).extFields);
  });

  it('opens one transaction', async () => {
    const [first, retry] = await sendTwice(pair('TRAN_MSG', 'true') + pair('PGROUP', 'shop'));
    expect(retry).toEqual(first);
    const commit = client.invoke(RequestCode.END_TRANSACTION, {
      producerGroup: 'shop',
      tranStateTableOffset: retry['queueOffset'],
      commitLogOffset: String(parseOffsetMessageId(String(retry['msgId'])).physicalOffset),
      commitOrRollback: '8',
      msgId: 'reused',
    });
    expect(await settle(cluster, commit)).toMatchObject({ code: 0 });
    expect(await delivered()).toEqual(['order']);
  });

  it('is not mistaken for a timer message of another topic', async () => {
    await cluster.createTopic('Invoices', 1);
    await client.send('order', TIMER, { ...FIRST, b: 'Invoices' });
    await client.send('order', TIMER, RETRY);
    expect(await delivered()).toEqual(['order']);
  });
});
