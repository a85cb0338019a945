import { ChurnMap } from '@batonmq/host/internals';
import { LITE_PREFIX, LMQ_PREFIX } from '@batonmq/message';
import { HEAD_RECORD_BYTES, type Head } from './journal-records';

const CELLS = 7;

/**
 * `%LMQ%$parent$` for the LMQ of a lite topic, or a longer prefix of it; `%LMQ%$` without a second `$`; otherwise
 * empty.
 */
function namespaceOf(name: string): string {
  if (name[LMQ_PREFIX.length] !== '$') return '';
  return name.slice(0, name.indexOf('$', LITE_PREFIX.length) + 1) || LITE_PREFIX;
}

/**
 * The names and heads of all LMQs, by id. The heads share one typed array, which the garbage collector never visits.
 */
export class LmqHeads {
  size = 0;
  /** The size of a snapshot, roughly. */
  bytes = 0;
  private readonly names: (string | undefined)[] = [];
  /** Ids by namespace and name. */
  private readonly namespaces = new ChurnMap<string, Map<string, number>>();
  private cells = new Float64Array(16 * CELLS);
  /** Contains every unused id below `idLimit`, and after a replay also some that are in use. */
  private readonly spareIds: number[] = [];

  /** All ids are below it. */
  get idLimit(): number {
    return this.names.length;
  }

  idOf(name: string): number | undefined {
    return this.namespaces.get(namespaceOf(name))?.get(name);
  }

  /** undefined for an unused id. */
  nameOf(id: number): string | undefined {
    return this.names[id];
  }

  unusedId(): number {
    for (let id = this.spareIds.pop(); id !== undefined; id = this.spareIds.pop()) {
      if (this.names[id] === undefined) return id;
    }
    return this.names.length;
  }

  /** @param name must not be a slice, which would keep a longer string alive */
  add(id: number, name: string): void {
    while (this.names.length < id) this.spareIds.push(this.names.push(undefined) - 1);
    this.names[id] = name;
    if ((id + 1) * CELLS > this.cells.length) {
      const bigger = new Float64Array(2 * id * CELLS);
      bigger.set(this.cells);
      this.cells = bigger;
    }
    const namespace = namespaceOf(name);
    const ids = this.namespaces.get(namespace);
    if (ids === undefined) this.namespaces.set(namespace, new ChurnMap([[name, id]]));
    else ids.set(name, id);
    this.size++;
    this.bytes += HEAD_RECORD_BYTES + name.length;
  }

  remove(id: number): void {
    const name = this.names[id];
    if (name === undefined) return;
    const namespace = namespaceOf(name);
    const ids = this.namespaces.get(namespace);
    ids?.delete(name);
    if (ids?.size === 0) this.namespaces.delete(namespace);
    this.names[id] = undefined;
    this.spareIds.push(id);
    this.size--;
    this.bytes -= HEAD_RECORD_BYTES + name.length;
  }

  clear(): void {
    this.namespaces.clear();
    this.size = 0;
    this.bytes = 0;
    this.names.length = 0;
    this.spareIds.length = 0;
  }

  get(id: number): Head {
    const { cells } = this;
    const at = id * CELLS;
    return {
      minOffset: cells[at] as number,
      maxOffset: cells[at + 1] as number,
      lastStoreTimestamp: cells[at + 2] as number,
      minPhy: cells[at + 3] as number,
      lastPhy: cells[at + 4] as number,
      last: cells[at + 5] as number,
      lastJump: cells[at + 6] as number,
    };
  }

  set(id: number, head: Head): void {
    const { cells } = this;
    const at = id * CELLS;
    cells[at] = head.minOffset;
    cells[at + 1] = head.maxOffset;
    cells[at + 2] = head.lastStoreTimestamp;
    cells[at + 3] = head.minPhy;
    cells[at + 4] = head.lastPhy;
    cells[at + 5] = head.last;
    cells[at + 6] = head.lastJump;
  }

  /** The queues with a record that starts at or after `phy`. */
  *reaching(phy: number): IterableIterator<number> {
    for (let id = 0; id < this.names.length; id++) {
      if ((this.cells[id * CELLS + 4] as number) >= phy && this.names[id] !== undefined) yield id;
    }
  }

  /** Takes constant time for a namespace, and for no prefix. */
  count(prefix: string): number {
    if (LMQ_PREFIX.startsWith(prefix)) return this.size;
    if (prefix !== LITE_PREFIX && namespaceOf(prefix) === prefix) return this.namespaces.get(prefix)?.size ?? 0;
    let count = 0;
    for (const ids = this.ids(prefix); ids.next().done !== true;) count++;
    return count;
  }

  *ids(prefix: string): IterableIterator<number> {
    const namespace = namespaceOf(prefix);
    for (const key of namespace.length > LITE_PREFIX.length ? [namespace] : this.namespaces.keys()) {
      if (key === '' && namespace !== '') continue;
      for (const [name, id] of this.namespaces.get(key) ?? []) if (name.startsWith(prefix)) yield id;
    }
  }
}
