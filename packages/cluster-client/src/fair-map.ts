import { ChurnMap, ChurnSet } from '@batonmq/host/internals';

/** A bounded map that users share. When it is full, the user who has the most entries loses the one that was set longest ago. */
export class FairMap<T> {
  private readonly entries = new ChurnMap<string, { readonly value: T; readonly user: string | undefined }>();
  private readonly keysByUser = new Map<string | undefined, Set<string>>();

  constructor(private readonly maxEntries: number) {}

  get(key: string): T | undefined {
    return this.entries.get(key)?.value;
  }

  set(key: string, value: T, user: string | undefined): void {
    this.delete(key);
    if (this.entries.size >= this.maxEntries) this.evict();
    this.entries.set(key, { value, user });
    this.keysByUser.set(user, (this.keysByUser.get(user) ?? new ChurnSet<string>()).add(key));
  }

  delete(key: string): void {
    const user = this.entries.get(key)?.user;
    const keys = this.keysByUser.get(user);
    if (keys?.delete(key) && keys.size === 0) this.keysByUser.delete(user);
    this.entries.delete(key);
  }

  private evict(): void {
    let most = new Set<string>();
    for (const keys of this.keysByUser.values()) if (keys.size > most.size) most = keys;
    const [oldest] = most;
    if (oldest !== undefined) this.delete(oldest);
  }
}
