/**
 * Counts the entries of a list that all users share. As in a `MemoryBudget`, no user may hold more than remains free.
 * Entries without a user are limited only in total.
 * @example
 * if (polls.allows(user, maxPolls)) polls.add(user, 1);
 */
export class SharedCount {
  private readonly held = new Map<string | undefined, number>();
  private sum = 0;

  /** The entries of all users. */
  get total(): number {
    return this.sum;
  }

  /** Whether `user` may add `count` entries to a list of at most `max`. A user's first entry needs only a free place. */
  allows(user: string | undefined, max: number, count = 1): boolean {
    const free = max - this.sum - count;
    const wanted = (this.held.get(user) ?? 0) + count;
    return free >= 0 && (user === undefined || wanted === 1 || wanted <= free);
  }

  /** @param count negative to remove entries */
  add(user: string | undefined, count: number): void {
    const held = (this.held.get(user) ?? 0) + count;
    if (held === 0) this.held.delete(user);
    else this.held.set(user, held);
    this.sum += count;
  }
}
