import { TieredError, type OpenObjectStore } from '@batonmq/broker-tiered';
import { PROPERTY } from '@batonmq/message';
import { RequestCode } from '@batonmq/remoting';
import { COMPACTED, type BrokerNode } from '../support/replica-group';
import { settle } from '../support/raw-client';
import { TieredGroup, bodies, numbered } from './tiered-group';

const SECRET = { tieredSnapshotSecret: 'sixteen characters' };
const OFFSET = { consumerGroup: 'billing', topic: 'Orders', queueId: '0' };

async function archived(keys: Record<string, string> = {}) {
  const tiered = await TieredGroup.start(keys, { controllerProperties: { enableElectUncleanMaster: 'true' } });
  const { group } = tiered;
  await group.createTopic('Orders');
  for (const body of numbered(5)) await group.send('Orders', 1, {}, { body });
  await group.expireLog();
  await tiered.uploaded();
  return { tiered, ...tiered, node: group.master };
}

async function startFrom({ cluster }: TieredGroup, node: BrokerNode): Promise<void> {
  node.start();
  await cluster.until('it is master', 60_000, () => cluster.master === node && node.service?.role.isMaster === true);
}

describe('a group that lost all its disks', () => {
  it('continues from the bucket, with its metadata, offsets and pending timers, and gets a new slave', async () => {
    const { tiered, group, cluster, node } = await archived(SECRET);
    const commit = (commitOffset: string) =>
      group.invoke(RequestCode.UPDATE_CONSUMER_OFFSET, { ...OFFSET, commitOffset });
    await tiered.pull('Orders', 0);
    await commit('3');
    await group.send('Orders', 1, { TIMER_DELAY_SEC: '90' }, { body: 'timed' });
    await cluster.world.run(2000);
    await group.fill();
    await tiered.uploaded();
    await group.send('Orders', 1, {}, { body: 'lost' });
    await group.createTopic('Late');
    await commit('6');
    await cluster.world.run(2000);
    const { slave } = group;
    const end = Number(tiered.status()['tieredMaxOffset']);

    const progress: number[] = [];
    const report = await tiered.loseDisks(node)({ onProgress: (done, total) => progress.push(done / total) });
    expect(report).toMatchObject({ remoteStart: 0, end });
    expect(report.localStart).toBeGreaterThan(0);
    expect(report.missing[0]).toMatch(`(offset ${end})`);
    expect([progress[0]! < 1, progress.at(-1)]).toEqual([true, 1]);
    await startFrom(tiered, node);
    expect((await group.invoke(RequestCode.QUERY_CONSUMER_OFFSET, OFFSET)).extFields).toMatchObject({ offset: '3' });
    expect(node.service!.core.topics.get('Late')).toBeDefined();
    expect(await group.send('Orders', 1, {}, { body: 'm5' })).toMatchObject({ queueOffset: '5' });

    slave.start();
    await group.failOver();
    await cluster.world.run(90_000);
    await group.expireLog();
    expect(bodies(await tiered.readAll('Orders'))).toEqual([...numbered(6), 'timed']);
  });

  it('continues the log of an unclean election, however often the previous master had retried', async () => {
    const { tiered, group, cluster, node } = await archived();
    const { slave } = group;
    slave.kill();
    await group.inSync(1);
    const { metadataLog } = node.service!.core;
    const commit = metadataLog.commit.bind(metadataLog);
    let timeouts = 4;
    jest.spyOn(metadataLog, 'commit').mockImplementation(async (changes) => {
      await commit(changes);
      if (timeouts-- > 0) throw new Error('the replicas did not confirm in time');
    });
    await group.send('Orders', 1, {}, { body: 'abandoned' });
    await group.fill();
    await tiered.uploaded();
    await cluster.world.run(20_000);
    node.kill();
    await startFrom(tiered, slave);
    await group.send('Orders', 1, {}, { body: 'm5' });
    await group.fill();
    await tiered.uploaded();
    await tiered.loseDisks(slave)();
    await startFrom(tiered, slave);
    expect(bodies(await tiered.readAll('Orders'))).toEqual(numbered(6));
  });

  it('restores a file that was uploaded in parts because of its many keys', async () => {
    const keys = {
      mappedFileSizeCommitLog: '2400000',
      messageIndexEnable: 'false',
      tieredStoreGroupCommitSize: '50000',
    };
    const tiered = await TieredGroup.start(keys, {
      brokers: 1,
      controllerProperties: { enableElectUncleanMaster: 'true' },
    });
    const { group } = tiered;
    const node = group.master;
    await group.createTopic('Orders');
    const KEYS = Array.from({ length: 7500 }, (_, at) => String.fromCharCode(0x4e00 + at)).join(' ');
    for (const body of numbered(85)) await group.send('Orders', 1, { KEYS }, { body });
    await tiered.uploaded();
    expect(tiered.segments()).toHaveLength(2);
    const log = group.store.log.read(0, 2_400_000);
    await tiered.loseDisks(node)();
    await startFrom(tiered, node);
    expect(group.store.log.read(0, log!.length)?.equals(log!)).toBe(true);
    await tiered.cluster.world.run(6000);
    await settle(tiered.cluster, group.store.deleteExpired());
    expect(group.store.log.minOffset()).toBe(2_400_000);
    expect(bodies(await tiered.readAll('Orders'))).toEqual(numbered(79));
  });

  it('continues the offsets of lite topics', async () => {
    const { tiered, group, node } = await archived();
    await group.createTopic('Chats', '+message.type=LITE');
    await group.send('Chats', 3, { [PROPERTY.liteTopic]: 'room' });
    for (let round = 0; round < 2; round++) await group.expireLog();
    await tiered.uploaded();
    await tiered.loseDisks(node)();
    await startFrom(tiered, node);
    expect(group.store.minOffsetInQueue('%LMQ%$Chats$room', 0)).toBe(3);
  });

  it('does not bring back a topic that was deleted after the last upload', async () => {
    const { tiered, group, cluster, node } = await archived();
    await group.invoke(RequestCode.DELETE_TOPIC_IN_BROKER, { topic: 'Orders' });
    await group.createTopic('Orders');
    await cluster.world.run(2000);
    await tiered.loseDisks(node)();
    await startFrom(tiered, node);
    await group.send('Orders', 1, {}, { body: 'new' });
    expect(bodies(await tiered.readAll('Orders'))).toEqual(['new']);
  });

  it('names compacted topics as missing, unless the whole log is restored', async () => {
    const { tiered, group, node } = await archived();
    await group.createTopic('Prices', COMPACTED);
    await group.send('Prices', 3);
    await group.expireLog();
    await tiered.uploaded();
    const restore = tiered.loseDisks(node);
    expect((await restore()).missing.at(-1)).toMatch(/compacted topics Prices$/);
    await expect(restore()).rejects.toThrow('is not empty');
    node.machine.boot().files.removeTree('/store');
    expect(await restore({ wholeLog: true })).toMatchObject({ localStart: 0 });
    await startFrom(tiered, node);
    expect(await tiered.readAll('Prices')).toHaveLength(3);
  });

  it("takes the snapshot's size of log files, unless the key is set", async () => {
    const { tiered, node } = await archived();
    const { fileSize } = node.service!.core.store.log;
    const restore = tiered.loseDisks(node);
    await expect(restore({}, { mappedFileSizeCommitLog: 2 * fileSize })).rejects.toThrow(
      `expected mappedFileSizeCommitLog=${fileSize}`,
    );
    node.machine.boot().files.removeTree('/store');
    await restore({}, { mappedFileSizeCommitLog: undefined });
    await startFrom(tiered, node);
    expect(bodies(await tiered.readAll('Orders'))).toEqual(numbered(5));
  });

  it('reports lost objects, and does not start from a restore that failed', async () => {
    const { tiered, group, bucket, cluster, node } = await archived();
    await group.expireLog();
    await tiered.uploaded();
    const restore = tiered.loseDisks(node);
    bucket.objects.delete([...bucket.objects.keys()].find((key) => key.endsWith(`${tiered.segments()[0]}/000001`))!);
    expect((await restore()).missing.at(-1)).toMatch(/\(offsets 0 to 16384, .*\) lacks 000001$/);
    node.machine.boot().files.removeTree('/store');
    await expect(restore({ wholeLog: true })).rejects.toMatchObject({ code: 'TIERED_CORRUPT' });
    node.start();
    await cluster.world.run(2000);
    expect(node.problem).toMatch('the restore of this store did not finish');
  });

  it('needs the secret, without which the bucket does not reveal the metadata', async () => {
    const { tiered, bucket, node } = await archived(SECRET);
    const snapshots = [...bucket.objects].filter(([key]) => key.includes('/snapshots/'));
    expect(snapshots.map(([, object]) => object.includes('Orders'))).toEqual(snapshots.map(() => false));
    await expect(tiered.loseDisks(node)({}, { tieredSnapshotSecret: 'another sixteen ones' })).rejects.toThrow(
      'cannot be decrypted',
    );
  });

  it.each([
    ['gets its users back from an encrypted snapshot', SECRET, true],
    ['has uploaded no users without a secret, and has warned of that', {}, false],
  ])('%s', async (_, keys, hasUsers) => {
    const { tiered, group, cluster, bucket, node } = await archived(keys);
    const warn = jest.spyOn(node.service!.core.host.log, 'warn');
    await cluster.world.run(2000);
    expect(warn).not.toHaveBeenCalled();

    await group.invoke(RequestCode.AUTH_CREATE_USER, { username: 'shop' }, '{"password":"shop-secret"}');
    await group.expireLog();
    await tiered.uploaded();
    expect([...bucket.objects.values()].filter((object) => object.includes('shop-secret'))).toEqual([]);
    const warnings = warn.mock.calls.filter(([, text]) => text.includes('set tieredSnapshotSecret'));
    expect(warnings).toHaveLength(hasUsers ? 0 : 1);

    const report = await tiered.loseDisks(node)({}, { ...SECRET, authenticationEnabled: true });
    expect(report.lacksUsers).toBe(!hasUsers);
    expect(report.missing.some((line) => line.startsWith('users and policies'))).toBe(!hasUsers);
    await startFrom(tiered, node);
    expect(node.service!.core.metadata.tables.get('users')?.confirmed.has('shop')).toBe(hasUsers);
    expect(bodies(await tiered.readAll('Orders'))).toEqual(numbered(5));
  });

  it('does not touch its uploads if it is started empty by mistake', async () => {
    const { tiered, group, bucket, cluster, node } = await archived();
    const history = tiered.status()['tieredHistory'];
    const restore = tiered.loseDisks(node);
    const before = new Map(bucket.objects);
    await startFrom(tiered, node);
    await group.expireLog();
    await cluster.world.run(10_000);
    expect([...before].filter(([key, object]) => bucket.objects.get(key) !== object)).toEqual([]);
    tiered.loseDisks(node);
    await expect(restore()).rejects.toThrow(/several histories .*--history/);
    await restore({ history });
    await startFrom(tiered, node);
    expect(bodies(await tiered.readAll('Orders'))).toEqual(numbered(5));
  });
});

describe('a restore from an object store that fails', () => {
  it('repeats each listing and download, and tells of each retry', async () => {
    const { tiered, node } = await archived();
    const failed = new Set<string>();
    const failOnce = (request: string): void => {
      if (failed.has(request)) return;
      failed.add(request);
      throw new TieredError('TIERED_UNAVAILABLE', request);
    };
    const openObjectStore: OpenObjectStore = async (settings, host) => {
      const store = await tiered.bucket.open(settings, host);
      return {
        ...store,
        get(key, extent, signal) {
          failOnce(`GET ${key} ${extent}`);
          return store.get(key, extent, signal);
        },
        list(folder, page, signal) {
          failOnce(`LIST ${folder} ${page}`);
          return store.list(folder, page, signal);
        },
      };
    };

    const retried: string[] = [];
    await tiered.loseDisks(node)({ openObjectStore, wholeLog: true, onRetry: ({ message }) => retried.push(message) });
    expect(retried).toEqual([...failed]);
    await startFrom(tiered, node);
    expect(bodies(await tiered.readAll('Orders'))).toEqual(numbered(5));
  });

  it('gives up on a silent store after five minutes, and at once if it is denied', async () => {
    const { tiered, cluster, node } = await archived();
    const restore = tiered.loseDisks(node);
    const onRetry = jest.fn();
    tiered.bucket.fault = 'denied';
    await expect(restore({ onRetry })).rejects.toMatchObject({ code: 'TIERED_DENIED' });
    expect(onRetry).not.toHaveBeenCalled();

    tiered.bucket.fault = 'hung';
    const startMs = cluster.world.now();
    await expect(restore({ onRetry })).rejects.toThrow('still failing after 5 minutes: no response');
    expect(Math.floor((cluster.world.now() - startMs) / 60_000)).toBe(5);
  });
});
