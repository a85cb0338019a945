import { ChurnMap } from '@batonmq/host/internals';

/** Cells per block (512 KiB). */
const BLOCK = 1 << 16;
/** Row layout: queue count, capacity, then (queue id, offset) pairs sorted by queue id. */
const HEAD = 2;

const cellsFor = (room: number): number => HEAD + 2 * room;

/** Offsets by key and queue, packed into typed arrays. One Map for each of 100,000 keys would cause long GC pauses. */
export class OffsetTable {
  /** The index of the first cell of each key's row. */
  private readonly rows = new ChurnMap<string, number>();
  private readonly blocks: Float64Array[] = [];
  /** The first unallocated cell. */
  private end = 0;
  private limit = 0;
  /** Free rows, by capacity. */
  private readonly spare = new Map<number, number[]>();

  /** Number of keys. */
  get size(): number {
    return this.rows.size;
  }

  keys(): IterableIterator<string> {
    return this.rows.keys();
  }

  has(key: string): boolean {
    return this.rows.has(key);
  }

  get(key: string, queueId: number): number | undefined {
    const row = this.rows.get(key);
    if (row === undefined) return undefined;
    const cells = this.cellsOf(row);
    const at = placeOf(cells, row % BLOCK, queueId);
    return at < endOf(cells, row % BLOCK) && cells[at] === queueId ? cells[at + 1] : undefined;
  }

  /** The number of queues of a key. */
  width(key: string): number {
    const row = this.rows.get(key);
    return row === undefined ? 0 : (this.cellsOf(row)[row % BLOCK] as number);
  }

  /** The queues of a key, in order. */
  *queues(key: string): IterableIterator<[queueId: number, offset: number]> {
    const row = this.rows.get(key);
    if (row === undefined) return;
    const cells = this.cellsOf(row);
    const end = endOf(cells, row % BLOCK);
    for (let at = (row % BLOCK) + HEAD; at < end; at += 2) yield [cells[at] as number, cells[at + 1] as number];
  }

  /** @returns whether the offset changed */
  set(key: string, queueId: number, offset: number): boolean {
    const row = this.rows.get(key) ?? this.take(key, 1);
    const cells = this.cellsOf(row);
    const start = row % BLOCK;
    const end = endOf(cells, start);
    const at = placeOf(cells, start, queueId);
    const isThere = at < end && cells[at] === queueId;
    if (isThere && cells[at + 1] === offset) return false;
    if (!isThere) {
      if (cells[start] === cells[start + 1]) {
        this.widen(key, row);
        return this.set(key, queueId, offset);
      }
      cells.copyWithin(at + 2, at, end);
      cells[start] = (cells[start] as number) + 1;
    }
    cells[at] = queueId;
    cells[at + 1] = offset;
    return true;
  }

  delete(key: string): boolean {
    const row = this.rows.get(key);
    if (row === undefined) return false;
    this.rows.delete(key);
    this.free(row);
    return true;
  }

  private cellsOf(row: number): Float64Array {
    return this.blocks[Math.floor(row / BLOCK)] as Float64Array;
  }

  /** Reallocates the row with a larger capacity. */
  private widen(key: string, row: number): void {
    const from = this.cellsOf(row);
    const start = row % BLOCK;
    const room = from[start + 1] as number;
    const wider = this.take(key, room < 8 ? 2 * room : Math.floor(1.5 * room));
    const to = this.cellsOf(wider);
    to.set(from.subarray(start + HEAD, endOf(from, start)), (wider % BLOCK) + HEAD);
    to[wider % BLOCK] = from[start] as number;
    this.free(row);
  }

  /** Allocates an empty row for the key. */
  private take(key: string, room: number): number {
    const row = this.spare.get(room)?.pop() ?? this.append(cellsFor(room));
    const cells = this.cellsOf(row);
    cells[row % BLOCK] = 0;
    cells[(row % BLOCK) + 1] = room;
    this.rows.set(key, row);
    return row;
  }

  private append(cells: number): number {
    if (this.end + cells > this.limit) {
      this.end = this.blocks.length * BLOCK;
      this.limit = this.end + BLOCK;
      // A row larger than a block gets a dedicated block.
      this.blocks.push(new Float64Array(Math.max(BLOCK, cells)));
    }
    const row = this.end;
    this.end += cells;
    return row;
  }

  private free(row: number): void {
    const room = this.cellsOf(row)[(row % BLOCK) + 1] as number;
    const known = this.spare.get(room);
    if (known === undefined) this.spare.set(room, [row]);
    else known.push(row);
  }
}

/** The index after the last pair of the row at `start`. */
const endOf = (cells: Float64Array, start: number): number => start + cellsFor(cells[start] as number);

/** Binary search for a queue's pair or its insertion point. */
function placeOf(cells: Float64Array, start: number, queueId: number): number {
  let low = 0;
  let high = cells[start] as number;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if ((cells[start + cellsFor(middle)] as number) < queueId) low = middle + 1;
    else high = middle;
  }
  return start + cellsFor(low);
}
