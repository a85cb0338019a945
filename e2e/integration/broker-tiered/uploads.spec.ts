import { RequestCode, ResponseCode } from '@batonmq/remoting';
import { allowErrorLogs } from '../support/error-logs';
import { settle, switchMaster } from '../support/raw-client';
import { TieredGroup, bodies, numbered } from './tiered-group';

const FILE_BYTES = 16_384;

async function withOrders(keys: Record<string, string> = {}) {
  const tiered = await TieredGroup.start(keys);
  await tiered.group.createTopic('Orders');
  for (const body of numbered(5)) await tiered.group.send('Orders', 1, {}, { body });
  return { tiered, ...tiered };
}

const startsOf = (tiered: TieredGroup): number[] => tiered.segments().map((name) => parseInt(name, 10));
const filesBelow = (end: number): number[] => Array.from({ length: end / FILE_BYTES }, (_, at) => at * FILE_BYTES);

async function expectEachFileOnce(tiered: TieredGroup): Promise<void> {
  await tiered.group.expireLog();
  await tiered.uploaded();
  await tiered.cluster.world.run(12_000);
  expect(startsOf(tiered)).toEqual(filesBelow(Number(tiered.status()['tieredMaxOffset'])));
  expect(bodies(await tiered.readAll('Orders'))).toEqual(numbered(5));
}

describe('uploads', () => {
  it('happen once per group, and let every replica delete its files', async () => {
    const { tiered, group, bucket, cluster } = await withOrders();
    const puts: string[] = [];
    bucket.onPut = (key) => void puts.push(key);
    await group.fill();
    await tiered.uploaded();
    await switchMaster(cluster);
    await expectEachFileOnce(tiered);
    expect(new Set(puts).size).toBe(puts.length);
    await settle(cluster, group.slave.service!.store.deleteExpired());
    expect(group.slave.service!.store.minOffsetInQueue('Orders', 0)).toBe(5);
    expect(await tiered.pull('Orders', 0, {}, group.slave.address)).toMatchObject({ code: 0 });
  });

  it.each(['down', 'hung', 'denied', 'corrupting'] as const)(
    'delay deletion, not sends, while the store is %s',
    async (fault) => {
      allowErrorLogs(/did not read back/);
      const { tiered, group, bucket, cluster } = await withOrders();
      bucket.fault = fault;
      // Whatever is stored differs from what was sent.
      if (fault === 'corrupting') jest.spyOn(bucket.objects, 'get').mockReturnValue(Buffer.from('other'));
      await group.fill();
      await cluster.world.run(20_000);
      for (const { service } of cluster.brokers) await settle(cluster, service!.store.deleteExpired());
      expect(cluster.brokers.map(({ service }) => service!.store.log.minOffset())).toEqual([0, 0]);
      expect(tiered.status()).toMatchObject({
        tieredMaxOffset: '0',
        tieredProblem: expect.stringMatching(/^upload: /),
      });
      expect(Number(tiered.status()['tieredBehindMs'])).toBeGreaterThanOrEqual(20_000);
      jest.restoreAllMocks();
      bucket.fault = undefined;
      await expectEachFileOnce(tiered);
      await cluster.world.run(30_000);
      expect(tiered.status()).toMatchObject({ tieredProblem: '' });
    },
  );

  it('are waited for even on a full disk, which rejects sends instead', async () => {
    const { tiered, group, bucket, cluster } = await withOrders();
    bucket.fault = 'down';
    await group.fill();
    const { files } = group.master.service!.core.host;
    const usage = jest.spyOn(files, 'diskUsage').mockReturnValue({ totalBytes: 100, usedBytes: 95, availableBytes: 5 });
    await settle(cluster, group.store.deleteExpired());
    expect(group.store.log.minOffset()).toBe(0);
    expect(await group.trySend('Orders', {})).toMatchObject({ code: ResponseCode.SERVICE_NOT_AVAILABLE });
    bucket.fault = undefined;
    await tiered.uploaded();
    await cluster.world.run(6000);
    await settle(cluster, group.store.deleteExpired());
    expect(group.store.log.minOffset()).toBeGreaterThan(0);
    usage.mockRestore();
    expect(bodies(await tiered.readAll('Orders'))).toEqual(numbered(5));
  });

  it.each(['000001', 'index'])(
    'are repeated if the master is killed at object %s, and the orphan is removed',
    async (name) => {
      const { tiered, group, bucket, cluster } = await withOrders();
      const { master } = group;
      bucket.fault = 'down';
      await group.fill();
      bucket.onPut = (key) => key.includes(`/${name}`) && key.includes('/segments/') && master.kill();
      bucket.fault = undefined;
      await cluster.until('the master is killed', 20_000, () => master.service === undefined);
      bucket.onPut = () => {};
      const [orphan] = tiered.segments();
      await group.inSync(1);
      await expectEachFileOnce(tiered);
      expect(tiered.segments()).not.toContain(orphan);
    },
  );

  it('of a deposed master neither count nor harm those of its successor', async () => {
    const { tiered, group, bucket, cluster } = await withOrders();
    const { master, slave } = group;
    bucket.fault = 'down';
    await group.fill();
    // It still reaches the object store, and believes that it is master.
    cluster.partition(
      [master.name],
      cluster.nodes.map(({ name }) => name).filter((name) => name !== master.name),
    );
    bucket.fault = undefined;
    await cluster.until('the slave is master', 20_000, () => cluster.master === slave);
    await group.expireLog();
    await cluster.world.run(20_000);
    expect(master.service!.role.isMaster).toBe(true);
    await settle(cluster, master.service!.store.deleteExpired());
    expect([tiered.status(master)['tieredMaxOffset'], master.service!.store.log.minOffset()]).toEqual(['0', 0]);
    master.kill();
    await expectEachFileOnce(tiered);
  });

  it('stop at a corrupt local record', async () => {
    allowErrorLogs(/the commit log has no valid record at offset/);
    const { tiered, group, bucket, cluster } = await withOrders();
    bucket.fault = 'down';
    await group.fill();
    const { log } = group.store;
    const read = log.read.bind(log);
    const readUnverified = log.readUnverified.bind(log);
    const corrupt = (bytes: Buffer) => Buffer.from(bytes.toString('latin1').replace('xxxx', 'xx?x'), 'latin1');
    log.read = (offset, maxBytes) => {
      const bytes = read(offset, maxBytes);
      return bytes && corrupt(bytes);
    };
    log.readUnverified = (offset, length) => readUnverified(offset, length).then(corrupt);
    bucket.fault = undefined;
    await cluster.world.run(15_000);
    expect(tiered.status()).toMatchObject({
      tieredMaxOffset: '0',
      tieredProblem: expect.stringMatching(/no valid record/),
    });
    await switchMaster(cluster);
    await expectEachFileOnce(tiered);
  });

  it.each(['the tail cache', 'another replica'])(
    "take a record from %s if it is damaged where RocketMQ's CRC does not reach",
    async (source) => {
      allowErrorLogs(/corrupt|no valid record/);
      const { tiered, group, bucket, cluster } = await withOrders();
      await group.send('Orders', 1, { colour: 'green' });
      bucket.fault = 'down';
      await group.fill();
      const { master } = group;
      if (source === 'another replica') {
        await settle(cluster, master.stop());
        master.start();
        await group.inSync(2);
      }
      const path = `/store/commitlog/${'0'.repeat(20)}`;
      const { files } = master.service!.core.host;
      const file = files.open(path, 'write');
      file.writeSync(Buffer.from('G'), 0, 1, files.readAll(path)!.indexOf('green'));
      file.close();
      if (group.master !== master) await switchMaster(cluster);
      bucket.fault = undefined;
      await tiered.uploaded();
      const uploaded = Buffer.concat([...bucket.objects.values()]);
      expect([uploaded.includes('green'), uploaded.includes('Green')]).toEqual([true, false]);
    },
  );

  it('give a record that is larger than a chunk an object of its own', async () => {
    const { tiered, group } = await withOrders({ tieredStoreGroupCommitSize: '1024' });
    await group.send('Orders', 1, {}, { body: 'y'.repeat(6000) });
    await group.expireLog();
    await tiered.uploaded();
    expect(bodies(await tiered.readAll('Orders'))).toEqual([...numbered(5), 'y'.repeat(6000)]);
  });
});

it('a new replica copies only the local tail, and serves everything once it is master', async () => {
  const { tiered, group } = await withOrders();
  await group.expireLog();
  const localStart = group.store.log.minOffset();
  await group.replaceDisk();
  await group.failOver();
  expect(group.store.log.minOffset()).toBe(localStart);
  await group.send('Orders', 1, {}, { body: 'm5' });
  expect(bodies(await tiered.readAll('Orders'))).toEqual(numbered(6));
});

it('a new replica serves the uploaded messages of a topic that was created again', async () => {
  const { tiered, group } = await withOrders();
  await group.expireLog();
  await group.invoke(RequestCode.DELETE_TOPIC_IN_BROKER, { topic: 'Orders' });
  await group.createTopic('Orders');
  await group.send('Orders', 2, {}, { body: 'new' });
  await group.expireLog();
  await group.replaceDisk();
  await group.failOver();
  expect(bodies(await tiered.readAll('Orders'))).toEqual(['new', 'new']);
});

it('a slave reports a bucket that lacks the uploads of its group', async () => {
  allowErrorLogs(/last upload/);
  const { tiered, group, cluster } = await withOrders();
  await group.expireLog();
  await tiered.uploaded();
  tiered.bucket.objects.clear();
  await cluster.world.run(31_000);
  expect(tiered.status(group.slave)['tieredProblem']).toMatch(/^probe: .* is missing.*objectStoreBucket/s);
});

it('remote retention deletes old segments and moves the start of the queues', async () => {
  const { tiered, group, cluster } = await withOrders({ tieredStoreFileReservedTime: String(100 / 3600) });
  await group.createTopic('Idle');
  await group.send('Idle');
  await group.expireLog();
  await cluster.world.run(60_000);
  for (const body of numbered(3, 5)) await group.send('Orders', 1, {}, { body });
  await group.expireLog();
  expect(startsOf(tiered)[0]).toBe(0);
  await cluster.world.run(45_000);
  expect(startsOf(tiered)[0]).toBe(Number(tiered.status()['tieredMinOffset']));
  expect(startsOf(tiered)[0]).toBeGreaterThan(0);
  const moved = await tiered.pull('Orders', 0);
  expect(moved).toMatchObject({
    code: ResponseCode.PULL_OFFSET_MOVED,
    extFields: { nextBeginOffset: '5', minOffset: '5' },
  });
  expect(bodies(await tiered.readAll('Orders', 5))).toEqual(numbered(3, 5));
  expect((await group.invoke(RequestCode.GET_MIN_OFFSET, { topic: 'Idle', queueId: '0' })).extFields).toMatchObject({
    offset: '1',
  });
  expect([...tiered.bucket.objects.keys()].filter((key) => key.includes('/snapshots/')).length).toBeLessThanOrEqual(3);
});

it('brokers that start with their clocks ahead do not expire the uploads', async () => {
  allowErrorLogs(/clock/);
  const { tiered, group, cluster } = await withOrders();
  for (let file = 0; file < 2; file++) await group.expireLog();
  await tiered.uploaded();
  const yearMs = 365 * 86_400_000;
  for (const broker of cluster.brokers) broker.kill();
  cluster.world.shiftWallClocks(yearMs);
  for (const broker of cluster.brokers) void broker.start();
  await cluster.until('a master', 60_000, () => cluster.master !== undefined);
  await cluster.world.run(2000);
  cluster.world.shiftWallClocks(-yearMs);
  await cluster.world.run(12_000);
  expect(startsOf(tiered)[0]).toBe(0);
  expect(bodies(await tiered.readAll('Orders'))).toEqual(numbered(5));
});

it('allows a topic only as many queues as its row of the catalog can hold', async () => {
  const { tiered, group } = await withOrders();
  for (const queues of [32, 200]) {
    const header = { topic: 'Wide', defaultTopic: 'TBW102', perm: 6, readQueueNums: queues, writeQueueNums: queues };
    await group.invoke(RequestCode.UPDATE_AND_CREATE_TOPIC, header);
  }
  for (let queueId = 0; queueId < 200; queueId++) await group.trySend('Wide', {}, { queueId });
  expect(group.store.maxOffsetInQueue('Wide', 31)).toBe(1);
  await group.fill();
  await tiered.uploaded();
});
