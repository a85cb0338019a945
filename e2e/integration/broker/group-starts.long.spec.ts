import { RemotingClient, RequestCode, ResponseCode } from '@batonmq/remoting';
import { WireClient } from '@batonmq/simulation';
import { clientFixture } from '../support/client-fixture';

const LAST = 'CONSUME_FROM_LAST_OFFSET';

/** Every queue with a message counts as old. Requests are those of RocketMQ's clients. */
async function withOldQueues(brokerProperties = {}) {
  const properties = { accessMessageInMemoryMaxRatio: '0', ...brokerProperties };
  const at = await clientFixture({ brokers: 2, brokerProperties: properties }, 2);
  const { cluster, run, client } = at;
  const transport = { host: client.host, remoting: new RemotingClient(client.host), note() {} };
  const wire = new WireClient(transport, () => cluster.master!.address);
  const send = async (queueId: number, count = 1): Promise<void> => {
    for (let sent = 0; sent < count; sent++) await run(at.producer.send({ topic: 'orders', queueId, body: 'a book' }));
  };
  await send(0, 3);
  await send(1, 2);

  async function join(groupName: string, consumeFromWhere = LAST, consumeType = 'CONSUME_PASSIVELY'): Promise<void> {
    const consumer = { groupName, consumeType, consumeFromWhere, messageModel: 'CLUSTERING' };
    await run(wire.call(RequestCode.HEART_BEAT, {}, { clientID: 'java', consumerDataSet: [consumer] }));
  }
  /** Undefined if the client is left to decide. */
  async function ask(consumerGroup: string, queueId: number): Promise<number | undefined> {
    const { code, fields } = await run(
      wire.call(RequestCode.QUERY_CONSUMER_OFFSET, { topic: 'orders', consumerGroup, queueId }),
    );
    expect([ResponseCode.SUCCESS, ResponseCode.QUERY_NOT_FOUND]).toContain(code);
    return code === ResponseCode.SUCCESS ? Number(fields['offset']) : undefined;
  }
  async function failOver(): Promise<void> {
    const former = cluster.master!;
    former.kill();
    await at.until(() => cluster.master !== undefined && cluster.master !== former);
  }
  async function pop(consumerGroup: string, queueId = -1): Promise<number> {
    const fields = { consumerGroup, topic: 'orders', queueId, maxMsgNums: 32, invisibleTime: 60_000, initMode: 1 };
    const { body } = await run(
      wire.call(RequestCode.POP_MESSAGE, { ...fields, pollTime: 0, bornTime: 0, order: false }),
    );
    return String(body).split('a book').length - 1;
  }
  return { ...at, wire, send, join, ask, failOver, pop };
}

it("a topic's first group gets what has waited for it in every queue, and a later one starts at the end", async () => {
  const at = await withOldQueues();
  await at.join('first');
  await at.join('later');
  const starts = [
    await at.ask('first', 0),
    await at.ask('later', 1),
    await at.ask('first', 1),
    await at.ask('later', 0),
  ];
  expect(starts).toEqual([0, 2, 0, 3]);
});

it('the first answer outlasts an immediate failover, also in a queue that was not asked for', async () => {
  const at = await withOldQueues();
  await at.join('first');
  await at.ask('first', 0);
  await at.join('later');
  expect(await at.ask('later', 0)).toBe(3);
  await at.failOver();
  await at.send(0);
  await at.send(1);
  await at.join('later');
  expect([await at.ask('later', 0), await at.ask('later', 1)]).toEqual([3, 2]);
});

it.each([
  ['asks for a time', 'CONSUME_FROM_TIMESTAMP', 'CONSUME_PASSIVELY', false],
  ['pulls by itself, and is a later one', LAST, 'CONSUME_ACTIVELY', true],
])('a group that %s chooses its start, which its first pull records', async (_name, from, type, isLater) => {
  const at = await withOldQueues();
  if (isLater) await at.pop('first');
  await at.join('billing', from, type);
  expect(await at.ask('billing', 0)).toBeUndefined();
  await at.run(at.wire.pull({ topic: 'orders', consumerGroup: 'billing' }, 1));
  await at.send(0);
  await at.failOver();
  expect(await at.ask('billing', 0)).toBe(1);
});

it.each([
  ['a full disk', {}, 0.95],
  ['too few replicas', { minInSyncReplicas: '2' }, 0],
])('a group starts while %s rejects sends', async (_name, properties, usage) => {
  const at = await withOldQueues(properties);
  const { cluster } = at;
  cluster.brokers.find((one) => one !== cluster.master)!.kill();
  cluster.master!.machine.disk.foreignBytes = usage * cluster.master!.machine.disk.capacityBytes;
  await cluster.world.run(30_000);
  await expect(at.send(0)).rejects.toThrow();
  await at.join('first');
  expect(await at.ask('first', 0)).toBe(0);
});

it("a topic's first popping group gets what has waited for it, although another starts in between", async () => {
  const at = await withOldQueues();
  const counts = [await at.pop('first', 0), await at.pop('later', 1), await at.pop('first', 1)];
  expect(counts).toEqual([3, 1, 2]);
});

it("a later group's first pop decides its start in the other queues too", async () => {
  const at = await withOldQueues();
  await at.pop('first');
  await at.pop('later', 0);
  await at.send(1, 5);
  expect(await at.pop('later', 1)).toBe(5);
});

it('initPopOffsetByCheckMsgInMem=false starts even the first popping group at the end', async () => {
  const at = await withOldQueues({ initPopOffsetByCheckMsgInMem: 'false' });
  expect(await at.pop('first')).toBe(2);
});

it('a group that replaces a deleted one gets only the messages after the deletion', async () => {
  const at = await withOldQueues();
  await at.join('retired');
  await at.ask('retired', 0);
  await at.run(at.admin.groups.delete(at.cluster.master!.address, 'retired', true));
  await at.send(0, 2);
  await at.join('billing');
  expect(await at.ask('billing', 0)).toBe(3);
});

it("our client starts at the end if it asks for that, even as a topic's first group", async () => {
  const at = await withOldQueues();
  await at.cluster.world.run(2000);
  let count = 0;
  await at.consume({ from: 'last' }, () => void count++);
  await at.cluster.world.run(3000);
  await at.send(0);
  await at.cluster.world.run(3000);
  expect(count).toBe(1);
});

it.each([
  [{}, ResponseCode.FLUSH_SLAVE_TIMEOUT],
  [{ allowWaitFalse: 'true' }, ResponseCode.SUCCESS],
])('with %j, a send with WAIT=false that no slave has gets the code %d', async (properties, code) => {
  const at = await withOldQueues({ ...properties, slaveTimeout: '100' });
  at.cluster.brokers.find((one) => one !== at.cluster.master)!.machine.freeze(1000);
  expect(await at.run(at.wire.send('orders', 'a book', { WAIT: 'false' }))).toMatchObject({ code });
});
