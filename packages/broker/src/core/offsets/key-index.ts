import { ChurnMap, ChurnSet } from '@batonmq/host/internals';

/** Keys by name. Each of a million LMQs usually has a single key, which therefore takes no set. */
export class KeyIndex {
  private readonly keys = new ChurnMap<string, string | Set<string>>();

  of(name: string): Iterable<string> {
    const known = this.keys.get(name) ?? [];
    return typeof known === 'string' ? [known] : known;
  }

  add(name: string, key: string): void {
    const known = this.keys.get(name);
    if (known === undefined) this.keys.set(name, key);
    else if (typeof known !== 'string') known.add(key);
    else if (known !== key) this.keys.set(name, new ChurnSet([known, key]));
  }

  delete(name: string, key: string): void {
    const known = this.keys.get(name);
    const wasLast = typeof known === 'object' ? known.delete(key) && known.size === 0 : known === key;
    if (wasLast) this.keys.delete(name);
  }
}
