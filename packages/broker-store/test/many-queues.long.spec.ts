import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type Host, silentLog } from '@batonmq/host';
import { MessageStore } from '../src/index';
import { Fixture, accepted, hostOfBoot, message, removeTempRoots, tempRoot, testOptions } from './store-fixture';

afterAll(removeTempRoots);

const QUEUES = 20;
const NEVER_MS = 1 << 30;
const OPTIONS = { isBatchTopic: (topic: string) => topic === 'batch', flushIntervalConsumeQueue: NEVER_MS };
const REPLICA = { ...OPTIONS, enableControllerMode: true };

/** Counts the operations on queue files and the bytes read from the log, and notes the kind of recovery. */
function observed() {
  const real = hostOfBoot('a');
  const seen = { reads: 0, syncs: 0, logBytes: 0, way: '', beforeSync: async (): Promise<void> => {} };
  const open: Host['files']['open'] = (path, mode) => {
    const file = real.files.open(path, mode);
    const { readSync, datasync } = file;
    const isQueue = path.includes('consumequeue');
    file.readSync = (target, start, length, position) => {
      if (isQueue) seen.reads++;
      else if (path.includes('/commitlog/')) seen.logBytes += length;
      return readSync.call(file, target, start, length, position);
    };
    if (isQueue) {
      file.datasync = async () => {
        seen.syncs++;
        await seen.beforeSync();
        await datasync.call(file);
      };
    }
    return file;
  };
  const log = {
    ...silentLog,
    info: ({ way }: { way?: string }) => {
      seen.way = way ?? seen.way;
    },
    child: () => log,
  };
  const host: Host = { ...real, log, files: Object.assign(Object.create(real.files) as Host['files'], { open }) };
  return { host, seen };
}

const oneEach = (topic: string, body = 'm') => Array.from({ length: QUEUES }, (_, id) => message(topic, id, body));

describe.each(['ordinary', 'batch'])('a replica with unsynced %s queues', (topic) => {
  /** Its log continues with an unconfirmed record and a part of the next. */
  async function replica() {
    const master = await Fixture.open(tempRoot(), OPTIONS);
    const first = await master.put(...oneEach(topic));
    const confirmed = await master.put(...oneEach(topic));
    const whole = await master.put(message(topic, 0, 'unconfirmed'));
    await master.put(message(topic, 0, 'partial'));
    const killed = await Fixture.open(tempRoot(), REPLICA, hostOfBoot('a'));
    killed.store.log.append(0, master.store.log.read(0, whole) as Buffer);
    killed.store.log.setConfirmOffset(confirmed);
    await killed.store.whenDispatched(confirmed);
    await killed.kill();
    // This recovery writes the units, and the next takes them for unsynced.
    await (await Fixture.open(killed.root, REPLICA, hostOfBoot('a'))).kill();
    const { host, seen } = observed();
    const { store } = await Fixture.open(killed.root, REPLICA, host);
    store.log.append(whole, master.store.log.read(whole, 60) as Buffer);
    await master.store.stop();
    seen.reads = 0;
    return { store, seen, first, confirmed, whole };
  }

  it('truncates undispatched records without reading or syncing a queue', async () => {
    const { store, seen, confirmed, whole } = await replica();
    expect(await store.log.truncateIncompleteTail()).toBe(whole);
    await store.log.truncate(confirmed);
    expect(store.queueOffsetAt(topic, 0, confirmed)).toBe(2);
    expect(seen).toMatchObject({ reads: 0, syncs: 0 });
    expect(accepted(store.put(message(topic, 0, 'next'))).queueOffset).toBe(2);
    await store.stop();
    expect(seen.syncs).toBe(QUEUES);
  });

  it('syncs and truncates its log while several queues are being synced', async () => {
    const { store, seen, confirmed } = await replica();
    let resume = (): void => {};
    const held = new Promise<void>((resolve) => {
      resume = resolve;
    });
    const begun = new Promise<void>((resolve) => {
      seen.beforeSync = () => {
        resolve();
        return held;
      };
    });
    const synced = store.syncQueues();
    await begun;
    await store.log.truncateIncompleteTail();
    await store.log.sync();
    await store.log.truncate(confirmed);
    expect(seen.syncs).toBeGreaterThan(1);
    resume();
    await synced;
    await store.stop();
  });

  it('syncs the removal of units before it truncates their records', async () => {
    const { store, seen, first } = await replica();
    const logEnds: number[] = [];
    seen.beforeSync = async () => void logEnds.push(store.log.maxOffset());
    await store.log.truncate(first);
    expect(logEnds.filter((end) => end > first)).toHaveLength(QUEUES);
    await store.stop();
  });
});

describe.each(['ordinary', 'batch'])('the written mark, with %s queues,', (topic) => {
  /** Restarts the store, which moves the mark to the end of the log. */
  async function marked(fixture: Fixture): Promise<Fixture> {
    await fixture.store.stop();
    return Fixture.open(fixture.root, OPTIONS, hostOfBoot('a'));
  }

  async function recovered(fixture: Fixture, deletions: [string, number][] = []) {
    await fixture.kill();
    const { host, seen } = observed();
    const store = new MessageStore(host, testOptions(fixture.root, OPTIONS));
    await store.load(deletions);
    const ends = [0, 1].map((id) => store.maxOffsetInQueue(topic, id));
    await store.stop();
    return { way: seen.way, ends };
  }

  it.each([0, 1])('is accepted after a topic was deleted and got %i new messages', async (count) => {
    const first = await Fixture.open(tempRoot(), OPTIONS);
    const end = await first.put(message('kept', 0, 'm'), ...oneEach(topic));
    first.store.deleteTopic(topic);
    await first.put(...oneEach(topic).slice(0, count), message('kept', 0, 'm'));
    expect(await recovered(await marked(first), [[topic, end]])).toEqual({ way: 'killed', ends: [count, 0] });
  });

  it.each([
    ['killed', false],
    ['lost', true],
  ])('is still compared if the newest queue begins after it: %s', async (way, losesQueue) => {
    const first = await Fixture.open(tempRoot(), OPTIONS);
    await first.put(message(topic, 0, 'below'));
    const second = await marked(first);
    await second.put(message(topic, 1, 'above'));
    await second.store.syncQueues();
    const directory = topic === 'batch' ? 'batchconsumequeue' : 'consumequeue';
    if (losesQueue) rmSync(join(second.root, directory, topic, '0'), { recursive: true });
    expect(await recovered(second)).toEqual({ way, ends: [1, 1] });
  });
});

describe('opening batch queues', () => {
  it.each([1, 64, 65, 1000, 5000, 5555])('finds the end of %i units with few reads', async (count) => {
    const options = { ...OPTIONS, mapperFileSizeBatchConsumeQueue: 46_000 };
    const first = await Fixture.open(tempRoot(), options);
    await first.put(...Array.from({ length: count }, () => message('batch', 0, 'm')));
    await first.store.stop();
    const { host, seen } = observed();
    const { store } = await Fixture.open(first.root, options, host);
    expect(seen.reads).toBeLessThan(20);
    expect(store.maxOffsetInQueue('batch', 0)).toBe(count);
    await store.stop();
  });

  it.each([0, 64, 100, 192, 299])('loses no message if unit %i of 300 is zeroed', async (index) => {
    const options = { ...OPTIONS, mapperFileSizeBatchConsumeQueue: 46_000 };
    const first = await Fixture.open(tempRoot(), options);
    await first.put(...Array.from({ length: 300 }, (_, at) => message('batch', 0, `<${at}>`)));
    await first.store.stop();
    const path = join(first.root, 'batchconsumequeue/batch/0', '0'.repeat(20));
    writeFileSync(path, readFileSync(path).fill(0, index * 46, (index + 1) * 46));
    const { store } = await Fixture.open(first.root, options);
    for (let at = 0; at < 300; at++) {
      expect(Buffer.concat(store.getMessages('batch', 0, at, 1, 1 << 20).chunks).includes(`<${at}>`)).toBe(true);
    }
    await store.stop();
  });

  it('does not read a window of the log for each queue', async () => {
    const options = { ...OPTIONS, mappedFileSizeCommitLog: 1 << 20 };
    const first = await Fixture.open(tempRoot(), options);
    await first.put(...oneEach('batch').reverse());
    await first.put(message('ordinary', 0, Buffer.alloc(1_000_000)));
    await first.store.stop();
    const { host, seen } = observed();
    const { store } = await Fixture.open(first.root, options, host);
    expect(seen.logBytes).toBeLessThan(4 << 20);
    await store.stop();
  });
});
