import { pair, parseOffsetMessageId } from '@batonmq/message';
import { RESEND_FLAG, SEND_ID } from '@batonmq/protocol';
import { RequestCode, type ExtFields } from '@batonmq/remoting';
import type { SimulatedCluster } from '@batonmq/testing';
import { RawClient, bodiesOf, settle, startOrders } from '../support/raw-client';

// Java's producer keeps the UNIQ_KEY of a Message object that is sent more than once.
describe.each([
  ['different', ['a', 'b', 'c']],
  ['identical', ['a', 'a', 'a']],
])('%s messages with one UNIQ_KEY', (_kind, bodies) => {
  let cluster: SimulatedCluster;
  let client: RawClient;
  beforeEach(async () => {
    cluster = await startOrders();
    client = new RawClient(cluster);
  });

  const storedAfter = async (ms: number): Promise<string[]> => {
    await cluster.world.run(ms);
    return bodiesOf(await client.pull(0)).sort();
  };
  const sendAll = async (properties = '', sender = client): Promise<ExtFields[]> => {
    const receipts = [];
    for (const body of bodies) receipts.push(await sender.send(body, properties));
    return receipts;
  };
  const failOver = async (): Promise<void> => {
    const former = cluster.master;
    cluster.kill(former?.name ?? '');
    await cluster.until('a new master', 60_000, () => ![undefined, former].includes(cluster.master));
    await cluster.world.run(1000);
  };
  const dueIn = (ms: number): string => pair('TIMER_DELIVER_MS', String(cluster.client('clock').clock.wallMs() + ms));

  it('are all stored when a slave forwards them', async () => {
    // Unlike a real clock, the simulated one does not advance within an event-loop tick.
    for (const { clock } of cluster.brokers.flatMap(({ service }) => service?.core.host ?? [])) {
      const read = clock.monotonicMs.bind(clock);
      let reads = 0;
      jest.spyOn(clock, 'monotonicMs').mockImplementation(() => read() + reads++ * 1e-6);
    }
    await sendAll('', new RawClient(cluster, 'slave'));
    expect(await storedAfter(100)).toEqual(bodies);
  });

  it('are stored once per request when each is retried', async () => {
    for (const [id, body] of [...bodies.entries(), ...bodies.entries()]) {
      const receipt = await client.send(body, '', { [RESEND_FLAG]: 'true', [SEND_ID]: String(id) });
      expect(receipt['queueOffset']).toBe(String(id));
    }
    expect(await storedAfter(100)).toEqual(bodies);
  });

  it('are all stored when retries have no id', async () => {
    for (const body of bodies) await client.send(body, '', { [RESEND_FLAG]: 'true' });
    expect(await storedAfter(100)).toEqual(bodies);
  });

  it('are all delivered by the timer when the master fails between two of them', async () => {
    await sendAll(dueIn(3000));
    const store = cluster.master?.service?.store;
    if (store === undefined) throw new Error('no master');
    const put = store.putDerived.bind(store);
    jest
      .spyOn(store, 'putDerived')
      .mockImplementationOnce(put)
      .mockReturnValue({ status: 'SERVICE_NOT_AVAILABLE' } as ReturnType<typeof put>);
    expect(await storedAfter(5000)).toEqual(['a']);
    await failOver();
    expect(await storedAfter(10_000)).toEqual(bodies);
  });

  it('are all delivered after a delay level and a failover', async () => {
    await sendAll(pair('DELAY', '2'));
    await failOver();
    expect(await storedAfter(10_000)).toEqual(bodies);
  });

  it('are recalled together only if they could be retries of one send', async () => {
    const [first] = await sendAll(dueIn(5000));
    const header = { topic: 'Orders', recallHandle: first?.['recallHandle'] };
    expect(await settle(cluster, client.invoke(RequestCode.RECALL_MESSAGE, header))).toMatchObject({ code: 0 });
    expect(await storedAfter(10_000)).toEqual(bodies.filter((body) => body !== 'a'));
  });

  it('are all committed by the next master, next to a plain message with that key', async () => {
    const halves = await sendAll(pair('TRAN_MSG', 'true') + pair('PGROUP', 'shop'));
    await client.send('plain');
    await failOver();
    for (const { msgId = '', queueOffset } of halves) {
      const commit = client.invoke(RequestCode.END_TRANSACTION, {
        producerGroup: 'shop',
        tranStateTableOffset: queueOffset,
        commitLogOffset: String(parseOffsetMessageId(String(msgId)).physicalOffset),
        commitOrRollback: '8',
        msgId: 'reused',
      });
      expect(await settle(cluster, commit)).toMatchObject({ code: 0 });
    }
    expect(await storedAfter(100)).toEqual([...bodies, 'plain']);
  });

  it('are all redelivered by the next master after a pop without an ack', async () => {
    await sendAll();
    expect(bodiesOf(await settle(cluster, client.pop(0, 5000)))).toEqual(bodies);
    await cluster.world.run(2000);
    await failOver();
    await cluster.world.run(30_000);
    expect(bodiesOf(await settle(cluster, client.pop(0))).sort()).toEqual(bodies);
  });
});
