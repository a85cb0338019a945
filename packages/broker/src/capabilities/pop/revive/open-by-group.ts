interface Link<T> {
  readonly value: T;
  next?: Link<T>;
}

interface Group<T> {
  bytes: number;
  oldest: Link<T>;
  newest: Link<T>;
}

/**
 * The open checkpoints of each consumer group, oldest first. When memory runs out, `ReviveTracker` revives those of the
 * largest group early, so that the other groups get no duplicates. This class finds that group, within a factor of two,
 * without scanning all groups. Pure.
 */
export class OpenByGroup<T> {
  /** Of all groups. */
  bytes = 0;
  private readonly groups = new Map<string, Group<T>>();
  /** By the number of leading zeros in their size, so the largest come first. */
  private readonly bySize = Array.from({ length: 32 }, () => new Set<Group<T>>());

  get oldestOfLargest(): T | undefined {
    const [largest] = this.bySize.find(({ size }) => size > 0) ?? [];
    return largest?.oldest.value;
  }

  push(name: string, value: T, bytes: number): void {
    const link = { value };
    const group = this.groups.get(name);
    if (group === undefined) {
      this.groups.set(name, { bytes: 0, oldest: link, newest: link });
    } else {
      group.newest.next = link;
      group.newest = link;
    }
    this.resize(name, bytes);
  }

  /** Removes the oldest entry of a group, which has this size. */
  shift(name: string, bytes: number): void {
    const group = this.groups.get(name) as Group<T>;
    this.resize(name, -bytes);
    if (group.oldest.next === undefined) this.groups.delete(name);
    else group.oldest = group.oldest.next;
  }

  resize(name: string, change: number): void {
    const group = this.groups.get(name) as Group<T>;
    const from = Math.clz32(group.bytes);
    const to = Math.clz32(group.bytes + change);
    group.bytes += change;
    this.bytes += change;
    if (from === to) return;
    this.bySize[from]?.delete(group);
    this.bySize[to]?.add(group);
  }
}
