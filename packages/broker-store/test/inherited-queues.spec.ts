import { type Files, nodeHost, silentLog } from '@batonmq/host';
import { MemoryDisk } from '@batonmq/simulator';
import { UNIT_BYTES, writeUnit } from '../src/format/queue-unit';
import type { StoreOptions } from '../src/index';
import { MAX_GAP_UNITS } from '../src/queue/consume-queue';
import { bodiesOf } from './check-store';
import { Fixture, accepted, message } from './store-fixture';

const ROOT = '/store';
const LOG_FILE_BYTES = 64 << 10;
const QUEUE_FILE_BYTES = 2000;
const FIRST_FILE = '0'.repeat(20);
const QUEUE_OFFSET_POSITION = 20;

const logFileAt = (phy: number): string =>
  `${ROOT}/commitlog/${String(phy - (phy % LOG_FILE_BYTES)).padStart(20, '0')}`;

interface Written {
  readonly queue: string;
  readonly queueOffset: number;
  readonly phy: number;
  readonly size: number;
}

const named = (prefix: string, count: number): string[] => Array.from({ length: count }, (_, n) => `${prefix}${n}`);

/** A master's store, which can then be given the files that RocketMQ would have left. */
class JavaStore {
  readonly disk = new MemoryDisk();
  readonly warnings: string[] = [];
  files: Files = this.disk.boot();
  logBytesRead = 0;
  private readonly written: Written[] = [];
  private master!: Fixture;

  constructor(private readonly options: Partial<StoreOptions> = {}) {}

  async begin(): Promise<this> {
    this.master = await this.open();
    return this;
  }

  async send(topic: string, queueId: number, bodies: readonly (string | Buffer)[]): Promise<void> {
    for (const body of bodies) {
      const {
        queueOffset,
        physicalOffset: phy,
        endOffset,
      } = accepted(this.master.store.put(message(topic, queueId, body)));
      this.written.push({ queue: `${topic}/${queueId}`, queueOffset, phy, size: endOffset - phy });
    }
    await this.master.store.whenDispatched(this.master.store.log.maxOffset());
  }

  deleteTopic(topic: string): void {
    this.master.store.deleteTopic(topic);
  }

  /** Sends to another topic until the log continues in a new file. */
  fillFile(): Promise<void> {
    return this.send('Filler', 0, [Buffer.alloc(LOG_FILE_BYTES / 2), Buffer.alloc(LOG_FILE_BYTES / 2)]);
  }

  async stopAsMaster(): Promise<void> {
    await this.master.store.stop();
    this.files.remove(`${ROOT}/manifest.json`);
    this.files.replace(`${ROOT}/lock`, 'lock');
  }

  /** A slave misses each deletion. It appends a record with offset 0, and drops the others whose offset it has. */
  async stopAsSlave(): Promise<void> {
    await this.stopAsMaster();
    for (const queue of new Set(this.written.map((one) => one.queue))) {
      const units = Buffer.alloc(QUEUE_FILE_BYTES);
      let count = 0;
      for (const { queueOffset, phy, size } of this.written.filter((one) => one.queue === queue)) {
        if (queueOffset === 0 || queueOffset >= count) writeUnit(units, count++ * UNIT_BYTES, phy, size, 0);
      }
      this.files.makeDirs(`${ROOT}/consumequeue/${queue}`);
      this.files.replace(`${ROOT}/consumequeue/${queue}/${FIRST_FILE}`, units);
    }
  }

  /** Gives the records from `index` on, which must be in one queue, consecutive queue offsets from `first` on. */
  renumber(index: number, first: number): void {
    for (const [n, { phy }] of this.written.slice(index).entries()) {
      const bytes = Buffer.from(this.files.readAll(logFileAt(phy)) as Buffer);
      bytes.writeBigInt64BE(BigInt(first + n), (phy % LOG_FILE_BYTES) + QUEUE_OFFSET_POSITION);
      this.files.replace(logFileAt(phy), bytes);
    }
  }

  expireFirstFile(): void {
    this.files.remove(`${ROOT}/commitlog/${FIRST_FILE}`);
  }

  open(files = this.files): Promise<Fixture> {
    const log = { ...silentLog, warn: (_fields: object, text: string) => void this.warnings.push(text) };
    const counting = Object.assign(Object.create(files) as Files, {
      open: (...[path, mode]: Parameters<Files['open']>) => {
        const file = files.open(path, mode);
        if (!path.includes('/commitlog/')) return file;
        const readSync: typeof file.readSync = (...args) => {
          this.logBytesRead += args[2];
          return file.readSync(...args);
        };
        return Object.assign(Object.create(file) as typeof file, { readSync });
      },
    });
    return Fixture.open(ROOT, this.options, { ...nodeHost(log), files: counting });
  }

  /** Takes the store over. @returns the bodies in these queues of the topic `T` */
  async bodies(...queueIds: number[]): Promise<string[][]> {
    const { store } = await this.open();
    const found = queueIds.map((queueId) => bodiesOf(store, 'T', queueId));
    await store.stop();
    return found;
  }
}

describe('the queue of a slave that has missed the deletion of its topic', () => {
  async function recreated(oldCount: number, newCount: number): Promise<JavaStore> {
    const java = await new JavaStore().begin();
    await java.send('T', 0, named('old', oldCount));
    java.deleteTopic('T');
    await java.send('T', 0, named('new', newCount));
    await java.send('Other', 0, ['last']);
    await java.stopAsSlave();
    return java;
  }

  // With two more new messages than old ones, both ends of the queue are right.
  it.each([1, 3, 6, 7, 20])('has only the %d new messages after the takeover', async (count) => {
    const java = await recreated(5, count);

    expect(await java.bodies(0)).toEqual([named('new', count)]);
    expect(java.warnings).toEqual([expect.stringContaining('disagreed with the commit log')]);
  });

  it('is repaired if RocketMQ was killed', async () => {
    const java = await recreated(5, 20);
    java.files.replace(`${ROOT}/abort`, '4711');

    expect(await java.bodies(0)).toEqual([named('new', 20)]);
  });

  it('is repaired in a copy of the store without its lock', async () => {
    const java = await recreated(5, 20);
    for (const name of ['lock', 'batonmq-format-1']) java.files.remove(`${ROOT}/${name}`);

    expect(await java.bodies(0)).toEqual([named('new', 20)]);
  });

  it('is repaired by the next start, wherever a power loss interrupts the first', async () => {
    for (let syncs = 0, isInterrupted = true; isInterrupted; syncs++) {
      const java = await recreated(5, 20);
      let left = syncs;
      const failing = Object.assign(Object.create(java.files) as Files, {
        syncDirs: (paths: Iterable<string>) =>
          left-- > 0 ? java.files.syncDirs(paths) : Promise.reject(new Error('power loss')),
      });
      const first = await java.open(failing).catch(() => undefined);
      isInterrupted = first === undefined;
      await first?.kill();
      java.disk.powerLoss(() => 0);
      java.files = java.disk.boot();

      expect(await java.bodies(0)).toEqual([named('new', 20)]);
    }
  });

  it('keeps the offsets of the new messages that have expired', async () => {
    const java = await new JavaStore().begin();
    await java.send('T', 0, named('old', 10));
    java.deleteTopic('T');
    await java.send('T', 0, ['expired0', 'expired1']);
    await java.send('Idle', 0, named('expired', 3));
    await java.fillFile();
    await java.send('T', 0, ['kept']);
    await java.send('Other', 0, ['last']);
    await java.stopAsSlave();
    java.expireFirstFile();

    const { store } = await java.open();

    expect(store.read('T', 0, 2)).toMatchObject({ minOffset: 2, maxOffset: 3, messages: [{ queueOffset: 2 }] });
    expect(store.maxOffsetInQueue('Idle', 0)).toBe(3);
    await store.stop();
  });

  it.each([
    { oldEnd: 10, minOffset: 0 },
    { oldEnd: 10 + MAX_GAP_UNITS, minOffset: 10 + MAX_GAP_UNITS },
  ])('keeps what it has accepted as master from its old end at $oldEnd on', async ({ oldEnd, minOffset }) => {
    const java = await new JavaStore().begin();
    await java.send('T', 0, named('old', 2));
    java.deleteTopic('T');
    await java.send('T', 0, named('new', 3));
    await java.send('T', 0, named('order', 2));
    await java.stopAsSlave();
    java.renumber(-2, oldEnd);

    const { store } = await java.open();

    expect(store.minOffsetInQueue('T', 0)).toBe(minOffset);
    expect(store.read('T', 0, oldEnd).messages.map(({ body }) => String(body))).toEqual(named('order', 2));
    await store.stop();
  });

  it('is removed if it has had no message since, and another queue shows the deletion', async () => {
    const java = await new JavaStore().begin();
    for (const round of [0, 1]) for (const queueId of [0, 1, 2]) await java.send('T', queueId, [`old${round}`]);
    java.deleteTopic('T');
    await java.send('T', 3, ['first']);
    await java.send('T', 0, ['second']);
    await java.stopAsSlave();

    expect(await java.bodies(0, 1, 2, 3)).toEqual([['second'], [], [], ['first']]);
    expect(await java.bodies(0, 1, 2, 3)).toEqual([['second'], [], [], ['first']]);
  });
});

describe("a master's deleted topic", () => {
  it.each([
    ['has the last records of the log', []],
    ['has earlier records', ['later']],
  ])('stays deleted if it %s', async (_, later) => {
    const java = await new JavaStore().begin();
    await java.send('Other', 0, ['first']);
    for (const queueId of [0, 1]) await java.send('T', queueId, named('old', 2));
    java.deleteTopic('T');
    await java.send('Other', 0, later);
    await java.stopAsMaster();

    expect(await java.bodies(0, 1)).toEqual([[], []]);
    expect(java.warnings).toEqual([]);
  });

  it('stays deleted in the queues that have had no message since it was created again', async () => {
    const java = await new JavaStore().begin();
    for (const queueId of [0, 1]) await java.send('T', queueId, named('old', 2));
    java.deleteTopic('T');
    await java.send('T', 0, ['new']);
    await java.stopAsMaster();

    expect(await java.bodies(0, 1)).toEqual([['new'], []]);
    expect(java.warnings).toEqual([]);
  });
});

it.each([
  ['one queue of a topic', 'consumequeue/T/1'],
  ['all queues of the store', 'consumequeue'],
])('rebuilds %s, which no deletion would have removed', async (_, lost) => {
  const java = await new JavaStore().begin();
  for (const queueId of [0, 1, 0]) await java.send('T', queueId, [`in${queueId}`]);
  await java.stopAsMaster();
  java.files.removeTree(`${ROOT}/${lost}`);

  expect(await java.bodies(0, 1)).toEqual([['in0', 'in0'], ['in1']]);
});

it.each([
  ['their directories', (): void => {}],
  [
    'only lost+found',
    (files: Files): void => files.rename(`${ROOT}/consumequeue/T`, `${ROOT}/consumequeue/lost+found`),
  ],
])('rebuilds all queues if their files were removed, and %s stayed', async (_, change) => {
  const java = await new JavaStore().begin();
  for (const body of ['first', 'second']) await java.send('T', 0, [body]);
  await java.stopAsMaster();
  java.files.remove(`${ROOT}/consumequeue/T/0/${FIRST_FILE}`);
  change(java.files);

  expect(await java.bodies(0)).toEqual([['first', 'second']]);
});

it('rebuilds a batch queue to which a slave has appended the messages of a new topic', async () => {
  const java = await new JavaStore({ isBatchTopic: (topic) => topic === 'T' }).begin();
  const path = `${ROOT}/batchconsumequeue/T/0/${FIRST_FILE}`;
  await java.send('T', 0, named('old', 2));
  const units = java.files.readAll(path) as Buffer;
  java.deleteTopic('T');
  await java.send('T', 0, named('new', 3));
  await java.stopAsMaster();
  (java.files.readAll(path) as Buffer).copy(units, 2 * 46);
  java.files.replace(path, units);

  expect(await java.bodies(0)).toEqual([named('new', 3)]);
});

it('reads only a small part of a log whose queues agree with it', async () => {
  const java = await new JavaStore().begin();
  for (let file = 0; file < 40; file++) await java.fillFile();
  await java.stopAsMaster();
  java.logBytesRead = 0;

  const { store } = await java.open();

  expect(java.logBytesRead).toBeLessThan(store.log.maxOffset() / 4);
  expect(java.warnings).toEqual([]);
  await store.stop();
});

it.each([
  ['an ordinary queue', 'T', {}],
  ['a batch queue', 'T', { isBatchTopic: (): boolean => true }],
  ['an LMQ', '%LMQ%t', { enableLmq: true, enableMultiDispatch: true }],
])('dispatches a new record whose offset %s already has, and those after it', async (_, topic, options) => {
  const java = new JavaStore(options);
  const { store } = await java.open();
  const put = (body: string): number => accepted(store.put(message(topic, 0, body))).endOffset;
  await store.whenDispatched(named('old', 4).map(put).at(-1) as number);
  const other = await Fixture.open('/other', options, { ...nodeHost(silentLog), files: java.files });
  // The other log is just as long, but its queue has only reached offset 2.
  const unrelated = `${topic.slice(0, -1)}u`;
  await other.put(...[topic, topic, unrelated, unrelated].map((to) => message(to, 0, 'xxxx')));
  const from = other.store.log.maxOffset();
  const end = await other.put(message(topic, 0, 'new2'), message(topic, 0, 'new3'));

  store.log.append(from, other.store.log.read(from, end - from) as Buffer);
  await store.log.sync();
  await store.whenDispatched(end);
  store.log.rebuildQueueOffsets();
  await store.whenDispatched(put('new4'));

  expect(bodiesOf(store, topic, 0)).toEqual(['old0', 'old1', 'new2', 'new3', 'new4']);
  expect(java.warnings).toEqual([expect.stringContaining('older messages at the offset of a new one')]);
  await Promise.all([store.stop(), other.store.stop()]);
});
