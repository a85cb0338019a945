import { RemotingClient, RequestCode, ResponseCode, writeJson } from '@batonmq/remoting';
import { SimulatedCluster } from '@batonmq/testing';
import { allowErrorLogs } from '../support/error-logs';
import { settle } from '../support/traffic';

const SYNC_MS = 1500;
/** Stands for the response that asks the caller to repeat a change, which has no code of its own. */
const NOT_CONFIRMED = -1;
const QUEUES = {
  defaultTopic: 'TBW102',
  readQueueNums: '1',
  writeQueueNums: '1',
  perm: '6',
  topicFilterType: 'SINGLE_TAG',
  order: 'false',
};

async function begin(brokers: number, brokerProperties: Record<string, string> = {}) {
  const cluster = new SimulatedCluster({
    seed: 3,
    brokers,
    controllers: 1,
    pace: 'default',
    network: { lossRate: 0 },
    brokerProperties,
  });
  await cluster.start();
  await cluster.createTopic('Orders', 1);
  const client = new RemotingClient(cluster.client('client'));
  const ask = async (code: number, header: Record<string, string>, body?: Buffer): Promise<number> => {
    const { address } = cluster.master ?? cluster.brokers[0]!;
    const response = await client.invoke(address, { code, header, ...(body && { body }) }, 30_000);
    return response.remark?.includes('the change is not confirmed') ? NOT_CONFIRMED : response.code;
  };
  const send = (topic: string, name = 'TAGS', value = 'a'): Promise<number> => {
    const header = { a: 'shop', b: topic, c: 'TBW102', d: '1', e: '0', f: '0', g: '1', h: '0' };
    return ask(RequestCode.SEND_MESSAGE_V2, { ...header, i: `${name}\u0001${value}\u0002` }, Buffer.alloc(500, 'm'));
  };
  const slowDown = (ms: number): void => cluster.brokers.forEach(({ machine }) => machine.disk.slow(ms));
  return { cluster, world: cluster.world, ask, send, slowDown };
}

/** These cover the five seconds after which the brokers repeat their periodic syncs. */
const START_TIMES_MS = [0, 625, 1250, 1875, 2500, 3125, 3750, 4375];

it.each(START_TIMES_MS)('with ASYNC_FLUSH, slow disks delay no send and cause no election (+%d ms)', async (ms) => {
  const { cluster, world, ask, send, slowDown } = await begin(2, {
    allAckInSyncStateSet: 'true',
    enableLmq: 'true',
    enableMultiDispatch: 'true',
    fileReservedTime: '0',
    mappedFileSizeCommitLog: '32768',
    mappedFileSizeConsumeQueue: '400',
    brokerConfigPath: '/etc/broker.conf',
    compactionMappedFileSize: '4600',
    compactionCqMappedFileSize: '920',
    compactionScheduleInternal: '10000',
  });
  const create = (topic: string, attributes = '') =>
    ask(RequestCode.UPDATE_AND_CREATE_TOPIC, { topic, ...QUEUES, attributes });
  for (const topic of ['Prices', 'Old']) await settle(cluster, create(topic, '+cleanup.policy=COMPACTION'));
  await settle(cluster, send('Old', 'KEYS'));
  await world.run(10_000 + ms);
  slowDown(SYNC_MS);
  const mode = { topic: 'Orders', consumerGroup: 'billing', mode: 'POP', popShareQueueNum: 0 };
  const changes = [
    () => create('New'),
    () => send('New'),
    () => send('Automatic'),
    () => ask(RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP, {}, writeJson({ groupName: 'billing' })),
    () => ask(RequestCode.SET_MESSAGE_REQUEST_MODE, {}, writeJson(mode)),
    () => ask(RequestCode.DELETE_TOPIC_IN_BROKER, { topic: 'New' }),
    () => ask(RequestCode.DELETE_TOPIC_IN_BROKER, { topic: 'Old' }),
    () => ask(RequestCode.UPDATE_BROKER_CONFIG, {}, Buffer.from('deleteWhen=05')),
    async () => {
      const { store } = cluster.master!.service!;
      // The log is held until the snapshots are durable.
      while (store.log.minOffset() === 0) await Promise.all([store.deleteExpired(), create('Orders')]);
      return 0;
    },
  ];
  const sends = [
    () => send('Orders'),
    () => send('Orders', 'DELAY', '1'),
    () => send('Orders', 'TIMER_DELAY_SEC', '2'),
    () => send('%RETRY%billing', 'DELAY', '1'),
    () => send('Orders', 'INNER_MULTI_DISPATCH', '%LMQ%a'),
    () => send('Prices', 'KEYS'),
  ];
  const codes: number[] = [];
  void (async () => {
    for (const change of changes) {
      // A change times out if it has to wait for three syncs, which depends on the brokers' periodic work.
      const code = await change();
      codes.push(code === NOT_CONFIRMED ? await change() : code);
    }
  })();
  let longestMs = 0;
  for (let count = 0; count < 1000 && codes.length < changes.length; count++) {
    const startMs = world.now();
    expect(await settle(cluster, sends[count % sends.length]!())).toBe(0);
    longestMs = Math.max(longestMs, world.now() - startMs);
    await world.run(250);
  }
  expect(longestMs).toBeLessThan(200);
  expect(codes).toEqual(changes.map(() => 0));

  expect(cluster.groupState()?.masterEpoch).toBe(1);
});

it.each(['ASYNC_FLUSH', 'SYNC_FLUSH'])('with %s, failovers end if all disks are slow', async (flushDiskType) => {
  allowErrorLogs(/the disk has not responded/);
  const { cluster, world, send, slowDown } = await begin(3, { flushDiskType, allAckInSyncStateSet: 'false' });
  const sendFor = async (ms: number): Promise<number[]> => {
    const codes = new Set<number>();
    for (const endMs = world.now() + ms; world.now() < endMs; await world.run(500)) {
      codes.add(await settle(cluster, send('Orders')));
    }
    return [...codes];
  };
  await sendFor(12_000);
  slowDown(SYNC_MS);
  cluster.master!.machine.stall(3000);
  // Each broker may step down once, but only at a moment when another member looks healthy.
  await sendFor(120_000);
  // That moment can come late, so the step-downs that remain may each disturb one of the following periods.
  let hasSettled = false;
  for (let period = 0; period <= cluster.brokers.length && !hasSettled; period++) {
    const epoch = cluster.groupState()?.masterEpoch;
    const codes = await sendFor(30_000);
    hasSettled = codes.every((code) => code === 0) && cluster.groupState()?.masterEpoch === epoch;
  }
  expect(hasSettled).toBe(true);
  expect(cluster.groupState()?.masterEpoch).toBeGreaterThan(1);
  expect(cluster.groupState()?.masterEpoch).toBeLessThanOrEqual(2 + cluster.brokers.length);
});

it.each([
  [{}, 4000, ResponseCode.SUCCESS, 4000],
  [{}, 20_000, ResponseCode.FLUSH_DISK_TIMEOUT, 5000],
  [{ syncFlushTimeout: '1000' }, 4000, ResponseCode.FLUSH_DISK_TIMEOUT, 1000],
])('with SYNC_FLUSH, %j and syncs of %d ms, a send gets code %d after %d ms', async (keys, syncMs, code, afterMs) => {
  const { cluster, world, send, slowDown } = await begin(1, { flushDiskType: 'SYNC_FLUSH', ...keys });
  slowDown(syncMs);
  const startMs = world.now();
  expect(await settle(cluster, send('Orders'))).toBe(code);
  expect(world.now() - startMs).toBeCloseTo(afterMs, -2);
});
