import { RequestCode, ResponseCode, readJson } from '@batonmq/remoting';
import { decodeMessages } from '@batonmq/message';
import { TwoGroups, type MappingItem } from './two-groups';

const TOPIC = 'Fixed';
const onA: MappingItem = { gen: 0, queueId: 0, bname: 'broker-a', logicOffset: 0 };
const onB: MappingItem = { gen: 1, queueId: 1, bname: 'broker-b', logicOffset: 1000 };
const second: MappingItem = { gen: 0, queueId: 0, bname: 'broker-b', logicOffset: 0 };

describe('a logical queue that moves to another group', () => {
  const two = new TwoGroups(7);

  /** Reads all messages from an offset, computing their logical offsets as a client does. */
  const readAll = async (from: number): Promise<string[]> => {
    const all: string[] = [];
    for (let offset = from; ;) {
      const { code, remark, body, extFields } = await two.pull('broker-b', TOPIC, 0, offset);
      if (extFields['nextBeginOffset'] === undefined) throw new Error(`code ${code}: ${remark}`);
      const delta = Number(extFields['offsetDelta']);
      for (const message of decodeMessages(code === 0 ? (body as Buffer) : Buffer.alloc(0))) {
        all.push(`${message.queueOffset + delta} ${String(message.body)}`);
      }
      const next = Number(extFields['nextBeginOffset']);
      if (next === offset) return all;
      offset = next;
    }
  };
  const expected = [
    ...[0, 1, 2, 3, 4, 5, 6].map((at) => `${at} a${at}`),
    ...[0, 1, 2].map((at) => `${1000 + at} b${at}`),
  ];

  beforeAll(async () => {
    await two.start();
    expect((await two.map('broker-a', TOPIC, { 0: [onA] })).code).toBe(0);
    expect((await two.map('broker-b', TOPIC, { 1: [second] })).code).toBe(0);
  }, 120_000);

  it('accepts sends only on its leader group', async () => {
    for (let i = 0; i < 7; i++) {
      const { code, extFields } = await two.send('broker-a', TOPIC, 0, `a${i}`);
      expect([code, extFields['queueId'], extFields['queueOffset']]).toEqual([0, '0', String(i)]);
    }
    expect((await two.send('broker-b', TOPIC, 0, 'x')).code).toBe(ResponseCode.NOT_LEADER_FOR_QUEUE);
    expect((await two.pull('broker-b', TOPIC, 0, 0)).code).toBe(ResponseCode.NOT_LEADER_FOR_QUEUE);
  });

  it('is remapped like remappingStaticTopic does, and is read across the boundary', async () => {
    const undecided = { ...onB, logicOffset: -1 };
    expect((await two.map('broker-b', TOPIC, { 0: [onA, undecided], 1: [second] })).code).toBe(0);
    expect((await two.map('broker-a', TOPIC, { 0: [onA, undecided] })).code).toBe(0);
    expect((await two.send('broker-a', TOPIC, 0, 'x')).code).toBe(ResponseCode.NOT_LEADER_FOR_QUEUE);
    expect((await two.send('broker-b', TOPIC, 0, 'b0')).extFields['queueOffset']).toBe('-1');
    expect(await readAll(0)).toEqual(expected.slice(0, 7));
    expect((await two.map('broker-b', TOPIC, { 0: [onA, onB], 1: [second] })).code).toBe(0);
    expect((await two.send('broker-b', TOPIC, 0, 'b1')).extFields['queueOffset']).toBe('1001');
    await two.send('broker-b', TOPIC, 0, 'b2');
    expect(await readAll(0)).toEqual(expected);
    expect(await readAll(5)).toEqual(expected.slice(5));
  });

  it('has the offsets of one queue', async () => {
    const queue = { topic: TOPIC, queueId: '0' };
    const group = { ...queue, consumerGroup: 'billing' };
    expect(await two.offset('broker-b', RequestCode.GET_MIN_OFFSET, queue)).toBe(0);
    expect(await two.offset('broker-b', RequestCode.GET_MAX_OFFSET, queue)).toBe(1003);
    const byTime = { ...queue, timestamp: '0' };
    expect(await two.offset('broker-b', RequestCode.SEARCH_OFFSET_BY_TIMESTAMP, byTime)).toBe(0);
    const late = { ...queue, timestamp: String(Number.MAX_SAFE_INTEGER) };
    expect(await two.offset('broker-b', RequestCode.SEARCH_OFFSET_BY_TIMESTAMP, late)).toBe(1003);
    expect(await two.offset('broker-b', RequestCode.QUERY_CONSUMER_OFFSET, group)).toBe(-ResponseCode.QUERY_NOT_FOUND);
    // A pull auto-creates its group.
    await two.invoke('broker-a', RequestCode.PULL_MESSAGE, {
      topic: TOPIC,
      queueId: '0',
      queueOffset: '0',
      maxMsgNums: '1',
      sysFlag: '4',
      subscription: '*',
      consumerGroup: 'billing',
      lo: 'false',
    });
    for (const commitOffset of ['5', '1001']) {
      const { code } = await two.invoke('broker-b', RequestCode.UPDATE_CONSUMER_OFFSET, { ...group, commitOffset });
      expect(code).toBe(0);
      expect(await two.offset('broker-b', RequestCode.QUERY_CONSUMER_OFFSET, group)).toBe(Number(commitOffset));
    }
  });

  it('rejects a mapping that contradicts where messages are', async () => {
    const moved = await two.map('broker-b', TOPIC, { 0: [onA, { ...onB, logicOffset: 500 }] });
    expect([moved.code, moved.remark]).toEqual([1, 'queue 0: the mapping item of gen 1 cannot be changed']);
  });

  it('keeps its mapping when its former group fails over', async () => {
    const former = two.master('broker-a');
    former.kill();
    const { cluster } = two;
    await cluster.until('broker-a has another master', 60_000, () => two.hasMaster('broker-a'));
    await cluster.world.run(5000);
    expect((await two.send('broker-a', TOPIC, 0, 'x')).code).toBe(ResponseCode.NOT_LEADER_FOR_QUEUE);
    let all: string[] = [];
    for (let tries = 0; tries < 10 && all.length < expected.length; tries++) all = await readAll(0).catch(() => []);
    expect(all).toEqual(expected);
  });

  it("is routed according to its leader's registration", async () => {
    const header = { topic: TOPIC, acceptStandardJsonOnly: 'true' };
    const config = await two.invoke('broker-b', RequestCode.GET_TOPIC_CONFIG, { ...header, lo: 'true' });
    expect(readJson(config.body as Buffer)).toMatchObject({
      topicName: TOPIC,
      mappingDetail: { bname: 'broker-b', hostedQueues: { 0: [{ gen: 0 }, { gen: 1, logicOffset: 1000 }] } },
    });
    const route = await two.route(TOPIC);
    expect(route).toMatchObject({
      topicQueueMappingByBroker: { 'broker-b': { totalQueues: 2, currIdMap: { 0: 1, 1: 0 } } },
    });
  });
});
