import { Producer } from '@batonmq/client';
import { Requests } from '@batonmq/protocol';
import { RemotingClient, RequestCode, readJson } from '@batonmq/remoting';
import { decodeMessages } from '@batonmq/message';
import { SimulatedCluster } from '@batonmq/testing';
import { settle } from '../support/traffic';
import { ColdGroup, messagesOf } from './large-store/cold-group';

const TOPIC = 'Orders';
/** Treats the whole log as cold data. */
const brokerProperties = { accessMessageInMemoryMaxRatio: '0', slaveReadEnable: 'true' };

interface Pulled {
  readonly code: number;
  readonly next: number;
  /** Broker id for the next pull. */
  readonly suggested: number;
  readonly count: number;
  readonly tookMs: number;
}

/** Readers of a topic with 60 messages. */
class Reading {
  readonly cluster: SimulatedCluster;
  private readonly client: RemotingClient;

  constructor(more: Readonly<Record<string, string>> = {}) {
    this.cluster = new SimulatedCluster({
      seed: 11,
      controllers: 1,
      brokerProperties: { ...brokerProperties, ...more },
    });
    this.client = new RemotingClient(this.cluster.client('reader'));
  }

  async start(): Promise<void> {
    const { cluster } = this;
    await cluster.start();
    await cluster.createTopic(TOPIC, 1);
    const producer = new Producer({ host: cluster.client('producer'), nameServers: cluster.namesrvAddress });
    for (let i = 0; i < 60; i++) await settle(cluster, producer.send({ topic: TOPIC, body: Buffer.alloc(500) }));
    await cluster.world.run(3000);
  }

  /** The address of a broker id, as clients find it. */
  async addressOf(brokerId: number): Promise<string> {
    const header = { topic: TOPIC, acceptStandardJsonOnly: 'true' };
    const route = this.client.invoke(
      this.cluster.nameServers[0]?.address ?? '',
      { code: RequestCode.GET_ROUTEINFO_BY_TOPIC, header },
      5000,
    );
    const { body } = await settle(this.cluster, route);
    const { brokerDatas } = readJson(body as Buffer) as { brokerDatas: { brokerAddrs: Record<string, string> }[] };
    return brokerDatas[0]?.brokerAddrs[brokerId] ?? '';
  }

  pull(address: string, queueOffset: number, maxMsgNums = 10, consumerGroup = 'readers'): Promise<Pulled> {
    return settle(this.cluster, this.request(address, queueOffset, maxMsgNums, consumerGroup));
  }

  async request(address: string, queueOffset: number, maxMsgNums: number, consumerGroup: string): Promise<Pulled> {
    const header = Requests.PullMessage.header.encode({
      consumerGroup,
      topic: TOPIC,
      queueId: 0,
      queueOffset,
      maxMsgNums,
      sysFlag: 4,
      maxMsgBytes: undefined,
      commitOffset: 0,
      suspendTimeoutMillis: 0,
      subVersion: 0,
      subscription: '*',
      expressionType: 'TAG',
    });
    const before = this.cluster.world.now();
    const request = this.client.invoke(address, { code: RequestCode.PULL_MESSAGE, header }, 30_000);
    const { code, extFields, body } = await request;
    return {
      code,
      next: Number(extFields['nextBeginOffset']),
      suggested: Number(extFields['suggestWhichBrokerId']),
      count: code === 0 ? decodeMessages(body as Buffer).length : 0,
      tookMs: this.cluster.world.now() - before,
    };
  }
}

it('a lagging consumer reads from a slave, then returns to the master', async () => {
  const reading = new Reading();
  await reading.start();
  const places: number[] = [];
  let brokerId = 0;
  let offset = 0;
  let read = 0;
  while (read < 60 && places.length < 30) {
    const { next, suggested, count } = await reading.pull(await reading.addressOf(brokerId), offset);
    places.push(brokerId);
    offset = next;
    brokerId = suggested;
    read = read + count;
  }
  expect(read).toBe(60);
  const masterId = reading.cluster.groupState()?.masterBrokerId;
  expect(places[0]).toBe(0);
  expect(new Set(places.slice(1)).size).toBe(1);
  expect([0, masterId]).not.toContain(places[1]);
  const { suggested } = await reading.pull(await reading.addressOf(brokerId), 60);
  expect(suggested).toBe(0);
}, 120_000);

it('a burst of cold pulls is answered in full, and a pull at the end of the queue does not wait for it', async () => {
  const cold = await ColdGroup.start(1, { accessMessageInMemoryMaxRatio: '0' });
  await cold.all(60, () => cold.send(TOPIC, 0, {}));
  await cold.age();
  const answered: number[] = [];
  const offsets = Array.from({ length: 61 }, (_, offset) => offset);
  const pulls = offsets.map((offset) => cold.pull(0, offset, { maxMsgNums: 1 }).finally(() => answered.push(offset)));
  const pulled = await cold.run(Promise.all(pulls));
  expect(pulled.map((one) => [messagesOf(one).length, Number(one.extFields['nextBeginOffset'])])).toEqual([
    ...offsets.slice(1).map((next) => [1, next]),
    [0, 60],
  ]);
  expect(answered.indexOf(60)).toBeLessThan(30);
}, 120_000);

it('cold read flow control throttles only the group over its limit', async () => {
  const reading = new Reading({ coldDataFlowControlEnable: 'true', cgColdReadThreshold: '5000' });
  await reading.start();
  const master = reading.cluster.master?.address ?? '';
  let offset = 0;
  let slowest = 0;
  while (offset < 50) {
    const { next, tookMs } = await reading.pull(master, offset);
    expect(next).toBeGreaterThan(offset);
    slowest = Math.max(slowest, tookMs);
    offset = next;
    expect((await reading.pull(master, 59, 1, 'modest')).tookMs).toBeLessThan(500);
  }
  expect(slowest).toBeGreaterThan(1000);
}, 120_000);
