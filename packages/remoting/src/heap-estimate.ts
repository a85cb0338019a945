// Sizes in V8 on 64-bit machines, in bytes, rounded up.
const SLOT = 16;
const BOXED_NUMBER = 16;
const STRING = 24;
const EMPTY_CONTAINER = 64;
/** The first item of an array allocates 17 slots. */
const FIRST_ITEM = 136;
const FIRST_MEMBER = 64;
/** A hidden class or an entry of a hash table, and the key. */
const NEW_KEY = 140;

/** An object with more members may become a hash table, which shares nothing with other objects. */
const MAX_SHARED_KEYS = 12;

/**
 * Estimates the memory of JSON values while they are parsed. One price per value will not do: nested arrays take a
 * hundred times their text, and at that price a broker could not register its topics. Those are cheap because objects
 * with the same keys in the same order share a hidden class, so a key is charged unless the previous object had it.
 */
export class HeapEstimate {
  bytes = 0;
  /** The first keys of the latest object, by nesting depth. */
  private readonly shapes: string[][] = [];

  /** Adds a value without its contents. */
  addValue(value: unknown): void {
    this.bytes += SLOT;
    if (typeof value === 'string') this.bytes += STRING + value.length;
    else if (typeof value === 'number' && (value | 0) !== value) this.bytes += BOXED_NUMBER;
    else if (Array.isArray(value) && value.length > 0) this.bytes += EMPTY_CONTAINER + FIRST_ITEM;
    else if (typeof value === 'object' && value !== null) this.bytes += EMPTY_CONTAINER;
  }

  /** @param index the position of the key in its object, from 0 */
  addKey(key: string, index: number, depth: number): void {
    if (index === 0) this.bytes += FIRST_MEMBER;
    this.shapes[depth] ??= [];
    const shape = this.shapes[depth];
    // Each object has its own table for numeric keys.
    if (shape[index] === key && Number.isNaN(Number(key))) return;
    this.bytes += NEW_KEY + key.length;
    if (index >= MAX_SHARED_KEYS) return;
    shape.length = index;
    shape.push(key);
  }
}
