import { copyString } from './copy-string';

/**
 * Deleted keys are remembered until there is one for every so many entries. A hash bucket then gets about 100 at most.
 */
const ENTRIES_PER_DELETED_KEY = 32;

/** Takes the place of a key that was added again. As a new object, it has a random hash. */
class Alias<K> {
  constructor(readonly key: K) {}
}

const keyOf = <K>(slot: K): K => (slot instanceof Alias ? (slot.key as K) : slot);

/** Tells under which slot, the key itself or an alias, a collection has a key. */
class Slots<K> {
  /** Null for a deleted key. */
  private readonly aliases = new Map<K, Alias<K> | null>();
  // oxlint-disable-next-line no-unused-private-class-members -- a static method reads it
  private deletedCount = 0;

  find(key: K): K {
    return (this.aliases.get(key) ?? key) as K;
  }

  findOrAdd(key: K): K {
    if (this.aliases.get(key) === null) {
      this.aliases.set(key, new Alias(key));
      this.deletedCount -= 1;
    }
    return this.find(key);
  }

  /** @param size of the collection after the deletion */
  static afterDeletion<K>(slots: Slots<K> | undefined, key: K, size: number): Slots<K> | undefined {
    if (slots === undefined && size < ENTRIES_PER_DELETED_KEY) return undefined;
    slots ??= new Slots();
    const { aliases } = slots;
    // Callers copy only the keys that they add.
    aliases.set(typeof key === 'string' ? (copyString(key) as K) : key, null);
    if (++slots.deletedCount * ENTRIES_PER_DELETED_KEY <= size) return slots;
    if (slots.deletedCount === aliases.size) return undefined;
    for (const [known, alias] of aliases) if (alias === null) aliases.delete(known);
    slots.deletedCount = 0;
    return slots;
  }
}

/**
 * A Map in which clients can have the same key added and deleted many times. V8 leaves each deleted entry in its hash
 * bucket until the table is full, so in a plain Map of 130,000 entries, a lookup of that key can be made to take
 * 0.4 ms. Order and iteration are those of a Map. Copy it to one for `structuredClone`.
 */
export class ChurnMap<K, V> extends Map<K, V> {
  #slots: Slots<K> | undefined;

  constructor(entries: Iterable<readonly [K, V]> = []) {
    super();
    for (const [key, value] of entries) super.set(key, value);
  }

  override get(key: K): V | undefined {
    return super.get(this.#slots?.find(key) ?? key);
  }

  override has(key: K): boolean {
    return super.has(this.#slots?.find(key) ?? key);
  }

  override set(key: K, value: V): this {
    return super.set(this.#slots?.findOrAdd(key) ?? key, value);
  }

  // Map's own versions of these two call neither `get` nor `set`, so they would miss a key that has an alias.
  override getOrInsert(key: K, value: V): V {
    return this.getOrInsertComputed(key, () => value);
  }

  override getOrInsertComputed(key: K, compute: (key: K) => V): V {
    if (!this.has(key)) this.set(key, compute(key));
    return this.get(key) as V;
  }

  override delete(key: K): boolean {
    if (!super.delete(this.#slots?.find(key) ?? key)) return false;
    this.#slots = Slots.afterDeletion(this.#slots, key, this.size);
    return true;
  }

  override clear(): void {
    super.clear();
    this.#slots = undefined;
  }

  override *keys(): MapIterator<K> {
    for (const slot of super.keys()) yield keyOf(slot);
  }

  override *entries(): MapIterator<[K, V]> {
    for (const [slot, value] of super.entries()) yield [keyOf(slot), value];
  }

  override [Symbol.iterator](): MapIterator<[K, V]> {
    return this.entries();
  }

  override forEach(visit: (value: V, key: K, map: Map<K, V>) => void, thisArg?: unknown): void {
    for (const [key, value] of this) visit.call(thisArg, value, key, this);
  }
}

/** The Set that corresponds to {@link ChurnMap}. Copy it to a plain one for `union` and similar methods. */
export class ChurnSet<K> extends Set<K> {
  #slots: Slots<K> | undefined;

  constructor(keys: Iterable<K> = []) {
    super();
    for (const key of keys) super.add(key);
  }

  override has(key: K): boolean {
    return super.has(this.#slots?.find(key) ?? key);
  }

  override add(key: K): this {
    return super.add(this.#slots?.findOrAdd(key) ?? key);
  }

  override delete(key: K): boolean {
    if (!super.delete(this.#slots?.find(key) ?? key)) return false;
    this.#slots = Slots.afterDeletion(this.#slots, key, this.size);
    return true;
  }

  override clear(): void {
    super.clear();
    this.#slots = undefined;
  }

  override *values(): SetIterator<K> {
    for (const slot of super.values()) yield keyOf(slot);
  }

  override keys(): SetIterator<K> {
    return this.values();
  }

  override *entries(): SetIterator<[K, K]> {
    for (const key of this) yield [key, key];
  }

  override [Symbol.iterator](): SetIterator<K> {
    return this.values();
  }

  override forEach(visit: (value: K, key: K, set: Set<K>) => void, thisArg?: unknown): void {
    for (const key of this) visit.call(thisArg, key, key, this);
  }
}
