/**
 * Numbers the states of a search in the order of their discovery. It keeps a 64-bit hash of each key, because a `Map`
 * of strings holds at most 2^24 entries. With 10^8 states, the chance that two share a hash is about 1 in 4,000.
 */
export class StateIndex {
  size = 0;
  /** Three numbers for each slot: the two halves of the hash, and the state's number plus one. */
  private slots = new Int32Array(3 << 16);

  /** The number of this key. A new key gets the number `size`, which then grows. */
  numberOf(key: string): number {
    let high = 0x811c9dc5;
    let low = 0x9e3779b9;
    for (let at = 0; at < key.length; at++) {
      const code = key.charCodeAt(at);
      high = Math.imul(high ^ code, 0x85ebca6b);
      high ^= high >>> 13;
      low = Math.imul(low ^ code, 0xc2b2ae35);
      low ^= low >>> 16;
    }
    const slot = this.slotOf(high, low);
    if (this.slots[slot + 2] !== 0) return (this.slots[slot + 2] as number) - 1;
    this.slots.set([high, low, ++this.size], slot);
    if (this.size * 5 > this.slots.length) this.grow();
    return this.size - 1;
  }

  private slotOf(high: number, low: number): number {
    const { slots } = this;
    let slot = (low & (slots.length / 3 - 1)) * 3;
    while (slots[slot + 2] !== 0 && (slots[slot] !== high || slots[slot + 1] !== low)) slot = (slot + 3) % slots.length;
    return slot;
  }

  private grow(): void {
    const old = this.slots;
    this.slots = new Int32Array(old.length * 2);
    for (let at = 0; at < old.length; at += 3) {
      if (old[at + 2] !== 0) {
        this.slots.set(old.subarray(at, at + 3), this.slotOf(old[at] as number, old[at + 1] as number));
      }
    }
  }
}
