import { brokerConfig, readConfig, storePaths } from '@batonmq/config';
import type { Host } from '@batonmq/host';
import { Prng, World } from '@batonmq/simulator';
import { checkpointMetadata } from '../src/core/metadata/checkpoint-metadata';
import { checkpointOffline } from '../src/core/metadata/offline-checkpoint';
import { Tables } from '../src/core/metadata/tables';

const DIRECTORY = '/store/config';
const SEEDS = 12 * Math.max(1, Number(process.env['BATONMQ_DEPTH'] ?? 1));
const KEYS = 12;

/** A versioned key-value table, like the topic and group tables. */
class TestTable {
  readonly rows = new Map<string, unknown>();
  version = 0;
  readonly tables: Tables;
  private readonly file;

  constructor(host: Host) {
    this.tables = new Tables(host, DIRECTORY);
    this.file = this.tables.file('words.json');
    this.file.holds(() => ({ dataVersion: this.version, words: () => this.rows }));
  }

  load(): void {
    this.tables.open();
    const saved = this.file.read();
    this.version = Number(saved?.['dataVersion'] ?? 0);
    for (const [key, value] of Object.entries(saved?.['words'] ?? {})) this.rows.set(key, value);
    this.tables.start();
  }

  set(changes: readonly (readonly [string, unknown])[]): void {
    this.file.change({ dataVersion: this.version + 1, words: Object.fromEntries(changes) });
    this.version += 1;
    for (const [key, value] of changes) {
      if (value === null) this.rows.delete(key);
      else this.rows.set(key, value);
    }
  }
}

const textOfRows = (rows: Iterable<[string, unknown]>): string => JSON.stringify([...rows].sort());

/** Restarts a table after kills, power losses and clean stops. Each recovered state must have existed before. */
async function runRestarts(seed: number): Promise<void> {
  const world = new World({ seed });
  const prng = new Prng(seed + 1);
  const machine = world.machine('broker');
  /** Serialized rows by version, starting at the newest version that must survive. */
  let states = new Map([[0, '[]']]);
  let confirmed = 0;
  for (let life = 0; life < 8; life += 1) {
    const host = machine.boot();
    const words = new TestTable(host);
    words.load();
    const read = textOfRows(words.rows);
    expect([words.version >= confirmed, read]).toEqual([true, states.get(words.version)]);
    states = new Map([[words.version, read]]);
    // Recovered state may have been served, so it must survive from now on.
    confirmed = words.version;
    for (let step = prng.int(60); step > 0; step -= 1) {
      const names = Array.from({ length: 1 + prng.int(3) }, () =>
        prng.chance(0.1) ? '__proto__' : `k${prng.int(KEYS)}`,
      );
      words.set([...new Set(names)].map((name) => [name, prng.chance(0.3) ? null : { n: words.version, text: 'é\n' }]));
      const { version } = words;
      states.set(version, textOfRows(words.rows));
      if (prng.chance(0.3)) {
        void words.tables.synced().then(() => {
          confirmed = Math.max(confirmed, version);
        });
      }
      if (prng.chance(0.1)) words.tables.checkpoint().catch(() => {});
      if (prng.chance(0.4)) await world.run(prng.int(3));
    }
    const end = prng.int(4);
    if (end === 0) {
      let stopped = false;
      void words.tables.stop().then(() => {
        stopped = true;
      });
      expect(await world.run(60_000, () => stopped)).toBe(true);
      expect(host.files.list(DIRECTORY).filter((name) => name.endsWith('.journal'))).toEqual([]);
      confirmed = words.version;
      machine.crash();
    } else if (end === 1) {
      machine.kill();
      confirmed = words.version;
      const other = machine.boot();
      if (prng.chance(0.5)) {
        checkpointOffline(other, DIRECTORY);
        const file = JSON.parse(other.files.readAll(`${DIRECTORY}/words.json`)?.toString() ?? '{}') as {
          words?: object;
        };
        expect(textOfRows(Object.entries(file.words ?? {}))).toBe(states.get(words.version));
      }
      machine.kill();
    } else {
      machine.crash();
    }
  }
}

describe('metadata tables', () => {
  it('keep all changes after a kill and all flushed changes after a power loss', async () => {
    for (let seed = 0; seed < SEEDS; seed += 1) {
      await runRestarts(seed).catch((error: unknown) => {
        throw new Error(`seed ${seed}`, { cause: error });
      });
    }
  });
  const host = (seed: number): Host => new World({ seed }).machine('broker').boot();
  const started = (on: Host): TestTable => {
    const words = new TestTable(on);
    words.load();
    return words;
  };

  const journalBytes = ({ files }: Host): number =>
    files
      .list(DIRECTORY)
      .filter((name) => name.endsWith('.journal'))
      .reduce((sum, name) => sum + (files.stat(`${DIRECTORY}/${name}`)?.bytes ?? 0), 0);

  it.each([false, true])('reach the disk only after their prerequisites; saved: %s', async (isSaved) => {
    const world = new World({ seed: 4 });
    const machine = world.machine('broker');
    const words = started(machine.boot());
    let finish = (): void => {};
    const flushed = new Promise<void>((resolve) => {
      finish = resolve;
    });
    words.tables.prerequisites.push({ isSaved: false, flush: () => flushed });
    words.set([['a', 1]]);
    words.set([['a', 2]]);
    void words.tables.checkpoint();
    await world.run(1000);
    if (isSaved) finish();
    await world.run(1000);
    expect(started(machine.boot()).rows.get('a')).toBe(isSaved ? 2 : undefined);
  });

  it('are checkpointed when the journal outgrows the files', async () => {
    const world = new World({ seed: 4 });
    const on = world.machine('broker').boot();
    const words = started(on);
    for (let step = 0; step < 100; step += 1) words.set([[`k${step % 3}`, `${step}`.padEnd(2000)]]);
    // The full segment is deleted; a new one has the later changes.
    const before = journalBytes(on);
    const isFolded = (): boolean => on.files.stat(`${DIRECTORY}/words.json`) !== undefined && journalBytes(on) < before;
    expect(await world.run(60_000, isFolded)).toBe(true);
  });

  it('can be checkpointed offline while the store is not locked', async () => {
    const world = new World({ seed: 5 });
    const machine = world.machine('broker');
    started(machine.boot()).set([['a', 1]]);
    machine.kill();
    const on = machine.boot();
    const { values } = readConfig([brokerConfig], new Map([['storePathRootDir', '/store']]), 'the spec');
    const outcomes: unknown[] = [];
    const checkpoint = async (): Promise<void> => {
      outcomes.push(await checkpointMetadata(on, values).catch((error: { code: string }) => error.code));
    };
    const lock = on.files.lock(storePaths(values).lock);
    void lock
      .then(checkpoint)
      .then(async () => (await lock).release())
      .then(checkpoint)
      .then(checkpoint);
    expect(await world.run(60_000, () => outcomes.length === 3)).toBe(true);
    expect(outcomes).toEqual(['FILE_LOCKED', ['words.json'], []]);
    expect([journalBytes(on), String(on.files.readAll(`${DIRECTORY}/words.json`))]).toEqual([
      0,
      '{"dataVersion":1,"words":{"a":1}}',
    ]);
  });

  it('keep external changes and add the missing journal entries', () => {
    const on = host(1);
    const words = started(on);
    words.set([
      ['ours', 1],
      ['both', 1],
      ['gone', null],
    ]);
    on.files.replace(`${DIRECTORY}/words.json`, '{"dataVersion":9,"words":{"both":2,"gone":2}}');
    const again = started(on);
    expect([again.version, Object.fromEntries(again.rows)]).toEqual([9, { ours: 1, both: 2, gone: 2 }]);
    expect(on.files.list(DIRECTORY)).toEqual(['words.json', 'words.json.bak', 'words.json.sum']);
  });

  it('recover from a failed flush with a checkpoint', async () => {
    const world = new World({ seed: 2 });
    const machine = world.machine('broker');
    const words = started(machine.boot());
    machine.disk.failSyncs((path) => path.endsWith('tables-1.journal'));
    words.set([['a', 1]]);
    let done = false;
    void words.tables.synced().then(() => {
      done = true;
    });
    expect(await world.run(60_000, () => done)).toBe(true);
    machine.crash();
    // The power loss may have restored the deleted segment.
    machine.disk.heal();
    expect(Object.fromEntries(started(machine.boot()).rows)).toEqual({ a: 1 });
  });

  it('are unchanged after a failed write', () => {
    const world = new World({ seed: 3 });
    const machine = world.machine('broker');
    const words = started(machine.boot());
    words.set([['a', 1]]);
    machine.disk.failWrites('DISK_FULL');
    expect(() => words.set([['b', 'x'.repeat(5000)]])).toThrow(expect.objectContaining({ code: 'DISK_FULL' }) as Error);
    machine.disk.heal();
    words.set([['c', 1]]);
    machine.kill();
    expect(Object.fromEntries(started(machine.boot()).rows)).toEqual({ a: 1, c: 1 });
  });
});

it('leaves the files and the journal alone when it stops without having loaded them', async () => {
  const world = new World({ seed: 6 });
  const host = world.machine('broker').boot();
  const running = new TestTable(host);
  running.load();
  running.set([['a', 1]]);
  const before = host.files.list(DIRECTORY);
  let stopped = false;
  void new TestTable(host).tables.stop().then(() => {
    stopped = true;
  });
  await world.run(60_000, () => stopped);
  expect(host.files.list(DIRECTORY)).toEqual(before);
});
