import { Requests } from '@batonmq/protocol';
import { RemotingClient } from '@batonmq/remoting';
import { SimulatedCluster } from '@batonmq/testing';
import { GROUP, OK, TOPIC, createProxy, type SimulatedClient, type GrpcResponse } from '../support/proxied-run';

const LONG_WORK_MS = 100_000;
/** Longer than any invisible time that a proxy asks for. */
const ALL_BACK_MS = 200_000;

describe('a message received through one proxy', () => {
  let cluster: SimulatedCluster;
  let first: SimulatedClient;
  let second: SimulatedClient;

  beforeAll(async () => {
    cluster = new SimulatedCluster({ seed: 4, brokers: 2, controllers: 1, pace: 'default' });
    await cluster.start();
    await cluster.createTopic(TOPIC.name, 1);
    first = createProxy(cluster, 'proxy-1').client('worker');
    second = createProxy(cluster, 'proxy-2').client('worker');
  });

  async function done<T>(work: Promise<T>): Promise<T> {
    let isOver = false;
    const mark = (): void => {
      isOver = true;
    };
    work.then(mark, mark);
    await cluster.until('a response', 60_000, () => isOver);
    return work;
  }
  const messagesOf = async (told: Promise<GrpcResponse[]>): Promise<NonNullable<GrpcResponse['message']>[]> =>
    (await done(told)).flatMap(({ message }) => message ?? []);
  const receive = (from: SimulatedClient) => messagesOf(from.receive(8, { autoRenew: true }));
  const acknowledge = async (one: NonNullable<GrpcResponse['message']>): Promise<number | undefined> => {
    const { messageId, receiptHandle } = one.systemProperties;
    const entries = [{ messageId, receiptHandle }];
    return (await done(second.invoke('AckMessage', { group: GROUP, topic: TOPIC, entries }))).status?.code;
  };
  async function receiveOne(): Promise<NonNullable<GrpcResponse['message']>> {
    const waiting = first.receive(8, { autoRenew: true });
    expect((await done(first.send('work'))).status?.code).toBe(OK);
    const [one, ...more] = await messagesOf(waiting);
    expect(more).toEqual([]);
    return one as NonNullable<GrpcResponse['message']>;
  }

  it('takes few requests to the broker at a time, however many entries an ack has', async () => {
    const { messageId, receiptHandle } = (await receiveOne()).systemProperties;
    const entries = Array.from({ length: 200 }, () => ({ messageId, receiptHandle }));
    const pending = { now: 0, most: 0 };
    const { invoke } = Object.getOwnPropertyDescriptors(RemotingClient.prototype);
    const spy = jest.spyOn(RemotingClient.prototype, 'invoke').mockImplementation(function (
      this: RemotingClient,
      ...args
    ) {
      const response = invoke.value!.apply(this, args);
      if (args[1].code !== Requests.AckMessage.code) return response;
      pending.most = Math.max(pending.most, ++pending.now);
      return response.finally(() => pending.now--);
    });
    const { status } = await done(second.invoke('AckMessage', { group: GROUP, topic: TOPIC, entries }));
    spy.mockRestore();
    expect([status?.code, pending.most]).toEqual([OK, 32]);
  });

  it.each([
    ['soon', 1000, false],
    ['after long work, for which it was renewed', LONG_WORK_MS, false],
    ['after long work, and from another master', LONG_WORK_MS, true],
  ])('is acknowledged through another proxy %s, and is not redelivered', async (_when, workMs, failover) => {
    const one = await receiveOne();
    await cluster.world.run(workMs / 2);
    if (failover) {
      const { name = '' } = cluster.master ?? {};
      cluster.kill(name);
      await cluster.until('another master', 60_000, () => ![undefined, name].includes(cluster.master?.name));
      cluster.restart(name);
    }
    await cluster.world.run(workMs / 2);
    expect(await receive(second)).toEqual([]);
    expect(await acknowledge(one)).toBe(OK);
    await cluster.world.run(ALL_BACK_MS);
    expect(await receive(second)).toEqual([]);
  });

  it.each([
    ['its proxy, in a batch', () => first, 1],
    ['another proxy, alone', () => second, 0],
  ])('is acknowledged together with others through %s, and is not redelivered', async (_how, through, batches) => {
    await acknowledge(await receiveOne());
    for (const body of ['a', 'b', 'c']) await done(first.send(body));
    const entries = (await receive(first)).map(({ systemProperties }) => systemProperties);
    expect(entries).toHaveLength(3);
    const batchAcks = jest.spyOn(Requests.BatchAckMessage, 'request').mockClear();
    const singleAcks = jest.spyOn(Requests.AckMessage, 'request').mockClear();
    expect((await done(through().invoke('AckMessage', { group: GROUP, topic: TOPIC, entries }))).status?.code).toBe(OK);
    expect([batchAcks.mock.calls.length, singleAcks.mock.calls.length]).toEqual([batches, batches === 0 ? 3 : 0]);
    await cluster.world.run(LONG_WORK_MS);
    expect(await receive(second)).toEqual([]);
  });
});
