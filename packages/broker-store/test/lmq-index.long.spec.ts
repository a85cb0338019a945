import { execFileSync } from 'node:child_process';
import { cpSync, existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type Host, nodeHost, type OpenFile, silentLog } from '@batonmq/host';
import { PropertyOffsets } from '@batonmq/message';
import { exportLmqs } from '../src/index';
import { EXPIRING, LONG, numbers, QUIET, read, to } from './lmq-fixture';
import { Fixture, accepted, message, removeTempRoots, tempRoot } from './store-fixture';

/** QUIET has two messages, which have expired like the first ones of LONG. */
async function partlyExpired(root: string): Promise<{ one: Fixture; min: number }> {
  const one = await Fixture.open(root, EXPIRING);
  await one.put(to(QUIET, 0), to(QUIET, 1), ...numbers(0, 2000).map((body) => to(LONG, body)));
  await one.store.deleteExpired();
  const min = one.store.minOffsetInQueue(LONG, 0);
  expect([min > 0, min]).toEqual([true, one.store.minOffsetInQueue('T', 0) - 2]);
  return { one, min };
}

/** Counts the reads of the files whose path contains `part`. */
function countingHost(part: string): { host: Host; reads: { count: number } } {
  const host = nodeHost(silentLog);
  const reads = { count: 0 };
  const files = Object.create(host.files) as Host['files'];
  files.open = (path, mode) => {
    const file = host.files.open(path, mode);
    const readSync: OpenFile['readSync'] = file.readSync.bind(file);
    if (path.includes(part)) {
      file.readSync = (...args) => {
        reads.count++;
        return readSync(...args);
      };
    }
    return file;
  };
  return { host: { ...host, files }, reads };
}

describe('the LMQ index', () => {
  afterAll(removeTempRoots);

  it('has no files until it is used, and none per queue', async () => {
    const root = tempRoot();
    const options = { mappedFileSizeCommitLog: 16 << 20 };
    await (await Fixture.open(root, options)).store.stop();
    expect(readdirSync(root).filter((name) => name.includes('lmq'))).toEqual([]);
    let one = await Fixture.open(root, options);
    await one.put(...numbers(0, 5000).map((body) => to(`%LMQ%$T$${body}`, body)));
    await one.store.stop();
    expect([readdirSync(join(root, 'consumequeue')), readdirSync(join(root, 'lmqindex')).length]).toEqual([['T'], 2]);
    one = await Fixture.open(root, options);
    expect([one.store.lmqs.count('%LMQ%$T$'), read(one.store, '%LMQ%$T$4321')]).toEqual([5000, ['4321']]);
    await one.store.stop();
  });

  it('hashes the tag of a message once for all its LMQs', async () => {
    const one = await Fixture.open(tempRoot(), { enableLmq: true, enableMultiDispatch: true });
    const hashes = jest.spyOn(PropertyOffsets.prototype, 'tagsCode');
    const names = numbers(0, 20).map((id) => `%LMQ%${id}`);
    await one.put({ ...message('T', 0, 'body'), properties: `INNER_MULTI_DISPATCH\x01${names.join()}` });
    const count = hashes.mock.calls.length;
    hashes.mockRestore();
    expect([one.store.lmqs.count(), count]).toEqual([20, 2]);
    await one.store.stop();
  });

  it('finds any offset of a long queue in few reads', async () => {
    const root = tempRoot();
    const options = { mappedFileSizeCommitLog: 16 << 20 };
    const first = await Fixture.open(root, options);
    await first.put(...numbers(0, 40_000).map((body) => to(LONG, body)));
    await first.store.stop();
    const { host, reads } = countingHost('lmqindex');
    const { store } = await Fixture.open(root, options, host);
    for (const offset of [39_999, 0, 1, 31, 32, 33, 1023, 1024, 16_385, 32_767, 32_768]) {
      reads.count = 0;
      expect(read(store, LONG, offset, 1)).toEqual([`${offset}`]);
      expect(reads.count).toBeLessThan(offset === 39_999 ? 5 : 150);
    }
    reads.count = 0;
    expect(store.queueOffsetAt(LONG, 0, store.logOffsetOf('T', 0, 12_345))).toBe(12_345);
    expect(reads.count).toBeLessThan(100);
    expect(read(store, LONG)).toEqual(numbers(0, 40_000));
    await store.stop();
  });

  it('translates commit log offsets like a queue in files, also expired ones', async () => {
    const { store } = (await partlyExpired(tempRoot())).one;
    for (let phy = 0; phy < store.log.maxOffset() + 200; phy += 97) {
      expect([LONG, QUIET].map((lmq) => store.queueOffsetAt(lmq, 0, phy))).toEqual([
        store.queueOffsetAt('T', 0, phy) - 2,
        2,
      ]);
    }
    await store.stop();
  });

  it('follows retention, deletes its own files, and keeps the offsets of expired queues', async () => {
    const root = tempRoot();
    let one = await Fixture.open(root, { ...EXPIRING, flushIntervalConsumeQueue: 1 });
    await one.put(to(QUIET, 0), to(QUIET, 1));
    const time = one.store.lmqs.get(QUIET)?.lastStoreTimestamp;
    let end = 0;
    while (existsSync(join(root, 'lmqindex/00000000000000000000')) || end < 1000) {
      await one.put(...numbers(end, end + 100).map((body) => to(LONG, body)));
      end += 100;
      await one.store.deleteExpired();
    }
    await one.store.stop();
    one = await Fixture.open(root);
    expect(one.store.lmqs.get(QUIET)).toEqual({ name: QUIET, maxOffset: 2, lastStoreTimestamp: time });
    const min = one.store.minOffsetInQueue('T', 0) - 2;
    expect([read(one.store, QUIET), read(one.store, LONG)]).toEqual([[], numbers(min, end)]);
    await one.store.stop();
  });

  it('keeps the messages after a deletion, whenever it is applied', async () => {
    const one = await Fixture.open(tempRoot());
    const logEnd = await one.put(to(LONG, 0), to(QUIET, 0));
    const { endOffset } = [to(LONG, 1), to(QUIET, 1)].map((each) => accepted(one.store.put(each)))[1]!;
    one.store.forgetTopic(LONG, logEnd);
    await one.store.whenDispatched(endOffset);
    one.store.forgetTopic(QUIET, logEnd);
    await one.put(to(LONG, 2), to(QUIET, 2));
    for (const name of [LONG, QUIET]) {
      expect([one.store.minOffsetInQueue(name, 0), read(one.store, name)]).toEqual([1, ['1', '2']]);
    }
    await one.store.stop();
  });

  it('includes messages that are sent to an LMQ as their topic', async () => {
    const root = tempRoot();
    let one = await Fixture.open(root);
    await one.put(to(LONG, 0), message(LONG, 0, '1'), to(LONG, 2), { ...message(LONG, 0, '3'), lmq: LONG });
    await one.kill();
    one = await Fixture.open(root);
    await one.put(message(LONG, 0, '4'));
    expect([read(one.store, LONG), one.store.maxOffsetInQueue(LONG, 0)]).toEqual([numbers(0, 5), 5]);
    await one.store.stop();
  });

  it('gives a new replica the ends and times of expired queues', async () => {
    const { one: master } = await partlyExpired(tempRoot());
    const root = tempRoot();
    let replica = await Fixture.open(root);
    const { log } = master.store;
    for (let at = log.minOffset(); at < log.maxOffset(); at = replica.store.log.maxOffset()) {
      replica.store.log.append(at, log.read(at, 1 << 20) as Buffer);
    }
    await replica.store.whenDispatched(log.maxOffset());
    const ends = Array.from({ [Symbol.iterator]: () => master.store.queueEndsBelow(log.minOffset()) });
    await replica.store.restoreQueueEnds(ends.filter((end) => end !== undefined));
    await replica.kill();
    replica = await Fixture.open(root);
    expect(new Set(replica.store.lmqs.list())).toEqual(new Set(master.store.lmqs.list()));
    expect(read(replica.store, LONG)).toEqual(read(master.store, LONG));
    await Promise.all([master.store.stop(), replica.store.stop()]);
  });

  it.each<[string, (root: string) => void]>([
    ['was deleted', (root) => rmSync(join(root, 'lmqindex'), { recursive: true })],
    ['lacks a file', (root) => rmSync(join(root, 'lmqindex/00000000000000000000'))],
    ['has a corrupt checkpoint', (root) => writeFileSync(join(root, 'lmqindex/checkpoint'), 'x')],
    [
      "is in RocketMQ's RocksDB",
      (root) => {
        for (const name of ['lmqindex', 'lmqstart']) rmSync(join(root, name), { recursive: true });
        mkdirSync(join(root, 'consumequeue_rocksdb'));
      },
    ],
  ])('is rebuilt from the log if it %s', async (_what, damage) => {
    const root = tempRoot();
    let one = await Fixture.open(root);
    await one.put(...numbers(0, 2000).map((body) => to(LONG, body)));
    await one.store.stop();
    damage(root);
    one = await Fixture.open(root);
    await one.put(to(LONG, 2000));
    expect(read(one.store, LONG)).toEqual(numbers(0, 2001));
    await one.store.stop();
  });

  it('serves a corrupt unit from the log, and is rebuilt at the next start', async () => {
    const root = tempRoot();
    let one = await Fixture.open(root);
    await one.put(...numbers(0, 10).map((body) => to(LONG, body)));
    await one.store.syncQueues();
    const path = join(root, 'lmqindex/00000000000000000000');
    const bytes = readFileSync(path);
    writeFileSync(path, bytes.fill(7, bytes.length - 100, bytes.length - 99));
    expect(read(one.store, LONG)).toEqual(numbers(0, 10));
    await one.put(to(LONG, 10));
    expect(read(one.store, LONG)).toEqual(numbers(0, 11));
    await one.store.stop();
    one = await Fixture.open(root);
    expect(read(one.store, LONG)).toEqual(numbers(0, 11));
    await one.store.stop();
  });

  it('lets the log be truncated after one of its files was deleted, and is rebuilt at the next start', async () => {
    const root = tempRoot();
    let one = await Fixture.open(root);
    const kept = await one.put(to(LONG, 0));
    await one.put(to(LONG, 'truncated'));
    await one.store.syncQueues();
    rmSync(join(root, 'lmqindex/00000000000000000000'));
    await one.store.log.truncate(kept);
    await one.put(to(LONG, 1));
    await one.store.stop();
    one = await Fixture.open(root);
    expect(read(one.store, LONG)).toEqual(numbers(0, 2));
    await one.store.stop();
  });

  it('is rebuilt if a broker that does not know it has replaced the end of the log', async () => {
    const root = tempRoot();
    const saved = tempRoot();
    let one = await Fixture.open(root);
    const kept = await one.put(to(LONG, 0));
    await one.put(to(LONG, 'truncated'), to(LONG, 'truncated too'));
    await one.store.syncQueues();
    cpSync(join(root, 'lmqindex'), saved, { recursive: true });
    await one.store.log.truncate(kept);
    await one.put(...numbers(1, 9).map((body) => to(LONG, body)));
    await one.store.stop();
    cpSync(saved, join(root, 'lmqindex'), { recursive: true });
    one = await Fixture.open(root);
    expect(read(one.store, LONG)).toEqual(numbers(0, 9));
    await one.store.stop();
  });

  it('is exported as queue files by the command, which the next start imports', async () => {
    const root = tempRoot();
    const { one, min } = await partlyExpired(root);
    await expect(exportLmqs(nodeHost(silentLog), root)).rejects.toMatchObject({ code: 'STORE_LOCKED' });
    await one.kill();
    await expect(exportLmqs(nodeHost(silentLog), root)).rejects.toThrow(/unclean shutdown/);
    await (await Fixture.open(root)).store.stop();
    const command = [join(__dirname, '../bin/broker-store.mjs'), 'export-lmq', root];
    expect(execFileSync(process.execPath, command, { encoding: 'utf8' })).toBe('exported 2 LMQs\n');
    expect(readdirSync(root).filter((name) => name.includes('lmq'))).toEqual([]);
    expect(readdirSync(join(root, 'consumequeue')).sort()).toEqual([LONG, QUIET, 'T']);
    const again = await Fixture.open(root);
    expect(readdirSync(join(root, 'consumequeue'))).toEqual(['T']);
    await again.put(to(QUIET, 2));
    expect([again.store.minOffsetInQueue(QUIET, 0), read(again.store, QUIET)]).toEqual([2, ['2']]);
    expect(read(again.store, LONG)).toEqual(numbers(min, 2000));
    await again.store.stop();
  });
});
