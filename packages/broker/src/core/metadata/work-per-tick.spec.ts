import { nodeHost, silentLog, type Host } from '@batonmq/host';
import { jsonFragments, chunksPerTick } from '@batonmq/remoting/internals';
import { memoryTables } from '../../../test/memory-tables';
import { ConsumerOffsets } from '../offsets/consumer-offsets';
import { subscriptionGroup } from '../groups/subscription-groups';
import type { Patch } from './patch';

const COUNT = 20_000;
/** A row takes 2 to 4 µs to encode and write, so a tick lasts one or two milliseconds. */
const MOST_ROWS = 500;

/** A host that records the maximum work per event-loop tick. */
class TickRecorder {
  longest = 0;
  private rows = 0;
  readonly later: (() => void)[] = [];
  readonly host: Host;

  constructor() {
    const real = nodeHost(silentLog);
    const after = (_ms: number, task: () => void): (() => void) => {
      this.end();
      this.later.push(task);
      return () => {};
    };
    this.host = { ...real, timers: { ...real.timers, after } };
  }

  did(rows: number): void {
    this.rows += rows;
  }

  end(): void {
    this.longest = Math.max(this.longest, this.rows);
    this.rows = 0;
  }
}

describe('work per event-loop tick is bounded', () => {
  it('when writing or sending a large table', async () => {
    const turns = new TickRecorder();
    const rows = function* (): IterableIterator<[string, unknown]> {
      for (let index = 0; index < COUNT; index += 1) {
        turns.did(1);
        yield [`group-with-a-usual-name-${index}`, subscriptionGroup(`group-${index}`)];
      }
    };
    const text: Buffer[] = [];
    for (
      const pieces = chunksPerTick(jsonFragments({ table: rows }), turns.host.timers), next = () => pieces.next();
      ;
    ) {
      const step = next();
      await Promise.resolve();
      for (const task of turns.later.splice(0)) task();
      const { done, value } = await step;
      if (done === true) break;
      text.push(value);
    }
    turns.end();
    expect(Object.keys((JSON.parse(Buffer.concat(text).toString()) as { table: object }).table)).toHaveLength(COUNT);
    expect(turns.longest).toBeLessThan(MOST_ROWS);
  });

  it('when saving many offsets', () => {
    const turns = new TickRecorder();
    const saved = new Set<string>();
    const change = ({ offsetTable }: Patch): void => {
      const keys = Object.keys(offsetTable as object);
      turns.did(keys.length);
      for (const key of keys) saved.add(key);
    };
    const offsets = new ConsumerOffsets(turns.host, { holds: () => {}, read: () => undefined, change });
    for (let index = 0; index < COUNT; index += 1) offsets.commit(`topic-${index}`, 'readers', 0, 7);
    offsets.saveIfChanged();
    while (turns.later.length > 0) turns.later.shift()?.();
    turns.end();
    expect([saved.size, turns.longest < MOST_ROWS]).toEqual([COUNT, true]);
  });

  it('when comparing a large table with the master', () => {
    const turns = new TickRecorder();
    const { metadata } = memoryTables();
    const table = metadata.journaledTable('rows.json', { name: 'rows', parse: Number });
    table.onChange(() => turns.did(1));
    for (const size of [COUNT, 7]) {
      const rows = new Map(Array.from({ length: size }, (_, at) => [`g-${at}`, at]));
      for (const steps = metadata.replace(new Map([['rows', rows]]), 0); steps.next().done !== true;) turns.end();
      turns.end();
      expect(table.confirmed.size).toBe(size);
    }
    expect(turns.longest).toBeLessThan(MOST_ROWS);
  });
});
