/** Collects items and lets a test wait for a given count. */
export class Inbox<T> {
  readonly items: T[] = [];
  private readonly waiting: { readonly isEnough: (items: readonly T[]) => boolean; resolve(): void }[] = [];

  readonly take = (item: T): void => {
    this.items.push(item);
    for (const one of this.waiting) if (one.isEnough(this.items)) one.resolve();
  };

  /** Never rejects; the test timeout ends the wait. */
  until(isEnough: (items: readonly T[]) => boolean): Promise<void> {
    if (isEnough(this.items)) return Promise.resolve();
    return new Promise((resolve) => this.waiting.push({ isEnough, resolve }));
  }

  count(count: number): Promise<void> {
    return this.until((items) => items.length >= count);
  }
}
