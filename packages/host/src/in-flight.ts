/**
 * Operations in progress, by an id that it assigns, oldest first. Use it instead of a `Map` or `Set` that gains and
 * loses an entry per message: V8 replaces their tables all the time, and the discarded ones keep their values alive
 * until the next full collection (decision 21).
 */
export class InFlight<T extends object> {
  private readonly slots = new Map<number, { value: T | undefined }>();
  private lastId = 0;

  get size(): number {
    return this.slots.size;
  }

  /** Uses up an id. Ids are int32 values that count from 1 and wrap around. */
  nextId(): number {
    this.lastId = (this.lastId + 1) | 0;
    return this.lastId;
  }

  /** @returns the id */
  add(value: T, id = this.nextId()): number {
    this.slots.set(id, { value });
    return id;
  }

  has(id: number): boolean {
    return this.slots.has(id);
  }

  /** Removes an operation. @returns undefined if the id is unknown */
  take(id: number): T | undefined {
    const slot = this.slots.get(id);
    if (slot === undefined) return undefined;
    const { value } = slot;
    slot.value = undefined;
    this.slots.delete(id);
    return value;
  }

  /** The current ids, as a copy. */
  ids(): number[] {
    return [...this.slots.keys()];
  }

  *[Symbol.iterator](): Iterator<T> {
    for (const { value } of this.slots.values()) yield value as T;
  }
}
