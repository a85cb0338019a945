import { brokerConfig, readConfig, remotingServerConfig } from '@batonmq/config';
import { RemotingClient, RequestCode } from '@batonmq/remoting';
import { World } from '@batonmq/simulator';
import { Broker } from '../../src/broker';
import { delayLevels } from '../../src/capabilities/delay/delay-levels';
import { pop } from '../../src/capabilities/pop/pop';
import { timers } from '../../src/capabilities/timer/timers';
import { messagesOf } from './pop-fixture';

const TOPIC = 'SELF_TEST_TOPIC';
const QUEUE = { consumerGroup: 'g', topic: TOPIC, queueId: '0' };
const SETTINGS = {
  brokerName: 'broker-a',
  brokerIP1: '10.0.0.1',
  storePathRootDir: '/store',
  fileReservedTime: '0',
  keepFilesInNewGroup: 'false',
  mappedFileSizeCommitLog: '65536',
  mappedFileSizeConsumeQueue: '20000',
  mappedFileSizeTimerLog: '52000',
  maxHashSlotNum: '100',
  maxIndexNum: '4000',
};

/** A broker in virtual time, with `count` messages in files that have expired. */
async function setUp(more: Record<string, string> = {}, count = 1) {
  const world = new World({ seed: 1, traceLevel: 'warn' });
  const host = world.machine('10.0.0.1').boot();
  const client = new RemotingClient(host);
  const until = async <T>(work: Promise<T>): Promise<T> => {
    let done = false;
    void Promise.allSettled([work]).then(() => {
      done = true;
    });
    await world.run(60_000, () => done);
    return work;
  };
  const properties = new Map(Object.entries({ ...SETTINGS, ...more }));
  const { values } = readConfig([brokerConfig, remotingServerConfig], properties, 'the spec');
  let broker = new Broker(host, values, [delayLevels, timers, pop]);
  await until(broker.start());
  const put = (topic: string, body: Buffer) =>
    broker.core.store.put({
      topic,
      queueId: 0,
      body,
      properties: '',
      flag: 0,
      sysFlag: 0,
      bornTimestamp: 1,
      reconsumeTimes: 0,
      bornHost: { host: '10.0.0.2', port: 1 },
      preparedTransactionOffset: 0,
    });
  for (let i = 0; i < count; i++) put(TOPIC, Buffer.from('order'));
  for (let i = 0; i < 3; i++) put('filler', Buffer.alloc(40_000));
  await world.run(1000);
  const invoke = (code: number, header: Record<string, string>) =>
    until(client.invoke('10.0.0.1:10911', { code, header: { ...QUEUE, ...header } }, 3000));
  return {
    world,
    invoke,
    core: broker.core,
    take: async (fields: Record<string, string> = {}) => {
      const times = { invisibleTime: '20000', pollTime: '0', bornTime: String(host.clock.wallMs()) };
      const { code, extFields, body } = await invoke(RequestCode.POP_MESSAGE, {
        ...times,
        maxMsgNums: '1',
        initMode: '0',
        ...fields,
      });
      return messagesOf({ code, header: extFields, body: [body ?? Buffer.alloc(0)] });
    },
    restart: async () => {
      await until(broker.stop());
      broker = new Broker(host, values, [delayLevels, timers, pop]);
      await until(broker.start());
    },
    /** Cleans once per second. @returns the min offset of the queue */
    clean: async (seconds: number) => {
      for (let i = 0; i < seconds; i++) {
        await world.run(1000);
        await until(broker.core.store.deleteExpired());
      }
      return broker.core.store.minOffsetInQueue(TOPIC, 0);
    },
  };
}

jest.setTimeout(120_000);

it.each(['plain', 'buffered', 'renewed', 'restarted'])(
  'keeps a popped message until it is revived: %s',
  async (kind) => {
    const { take, invoke, restart, clean } = await setUp({ enablePopBufferMerge: String(kind === 'buffered') });
    const [popped] = await take();
    if (kind === 'renewed') {
      const header = { extraInfo: popped?.handle ?? '', offset: '0', invisibleTime: '40000' };
      expect((await invoke(RequestCode.CHANGE_MESSAGE_INVISIBLETIME, header)).code).toBe(0);
    }
    expect(await clean(2)).toBe(0);
    if (kind === 'restarted') await restart();
    expect(await clean(55)).toBe(1);
    expect((await take({ queueId: '-1' })).map(({ message }) => String(message.body))).toEqual(['order']);
  },
);

it('keeps a FIFO message across a restart, until its lock is abandoned', async () => {
  const { world, take, restart, clean } = await setUp();
  await take({ order: 'true' });
  await restart();
  await clean(25);
  expect(await take({ order: 'true' })).toHaveLength(1);
  world.shiftWallClocks(25 * 3_600_000);
  expect(await clean(2)).toBe(1);
});

describe('a message that was popped while the clock was a month ahead', () => {
  const MONTH_MS = 30 * 24 * 3_600_000;

  it('is kept until it is revived, one invisible time after the correction', async () => {
    const { world, take, clean } = await setUp();
    world.shiftWallClocks(MONTH_MS);
    await take();
    world.shiftWallClocks(-MONTH_MS);

    expect(await clean(15)).toBe(0);
    expect(await clean(40)).toBe(1);
  });

  it('is kept for a day after the correction if its FIFO group never returns', async () => {
    const { world, take, clean } = await setUp();
    world.shiftWallClocks(MONTH_MS);
    await take({ order: 'true' });
    world.shiftWallClocks(-MONTH_MS);
    expect(await clean(10)).toBe(0);

    world.shiftWallClocks(25 * 3_600_000);
    expect(await clean(2)).toBe(1);
  });

  it('still blocks its FIFO queue after a restart, until it is acknowledged', async () => {
    const { world, take, invoke, restart } = await setUp({}, 2);
    world.shiftWallClocks(MONTH_MS);
    const [first] = await take({ order: 'true' });
    world.shiftWallClocks(-MONTH_MS);
    await world.run(10_000);
    await restart();
    await world.run(1000);
    expect(await take({ order: 'true' })).toEqual([]);

    await invoke(RequestCode.ACK_MESSAGE, { extraInfo: first?.handle ?? '', offset: '0' });
    const [second] = await take({ order: 'true' });
    expect(second?.message.queueOffset).toBe(1);
  });
});

it('finds the oldest message behind more checkpoints than one pass reads', async () => {
  const { take, invoke, clean } = await setUp({}, 2000);
  const [popped] = await take({ invisibleTime: '1000' });
  const header = { extraInfo: popped?.handle ?? '', invisibleTime: '600000' };
  for (let i = 0; i <= 2100; i++) {
    await invoke(RequestCode.CHANGE_MESSAGE_INVISIBLETIME, { ...header, offset: i < 2100 ? '1999' : '1000' });
  }
  const min = await clean(15);
  expect(min).toBeGreaterThan(0);
  expect(min).toBeLessThanOrEqual(1000);
});

it('records the start of a group on many queues in few records, and saves them together', async () => {
  const { world, invoke, take, core } = await setUp();
  const queues = { topic: 'wide', readQueueNums: '1024', writeQueueNums: '1024' };
  await invoke(RequestCode.UPDATE_AND_CREATE_TOPIC, {
    ...queues,
    defaultTopic: 'TBW102',
    perm: '6',
    topicFilterType: 'SINGLE_TAG',
    order: 'false',
  });
  const append = jest.spyOn(core.metadataLog, 'append');
  const save = jest.spyOn(core.metadata, 'save');
  const apply = jest.spyOn(core.offsets, 'applyStart');
  await take({ topic: 'wide', queueId: '-1', initMode: '1' });
  await world.run(100);
  expect(new Set(apply.mock.calls.map(([{ queueId }]) => queueId)).size).toBe(1024);
  expect(append.mock.calls.length).toBeLessThan(40);
  expect(save.mock.calls.length).toBeLessThan(10);
});

it('keeps a FIFO queue locked although the clock is briefly behind, also across a restart', async () => {
  const { world, take, restart } = await setUp();
  const popInOrder = () => take({ order: 'true', invisibleTime: '60000' });
  expect(await popInOrder()).toHaveLength(1);

  world.shiftWallClocks(-120_000);
  await world.run(11_000);
  expect(await popInOrder()).toEqual([]);
  world.shiftWallClocks(120_000);
  expect(await popInOrder()).toEqual([]);

  await restart();
  await world.run(40_000);
  expect(await popInOrder()).toEqual([]);
  await world.run(10_000);
  expect(await popInOrder()).toHaveLength(1);
});
