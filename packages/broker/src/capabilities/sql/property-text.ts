import type { Properties } from './compile';

const SHORT_TEXT = 256;
const NAME_END = '\u0001';
const PAIR_END = '\u0002';

/** Looks up properties in their encoded form, since an expression reads only a few. The last duplicate wins. */
export class PropertyText implements Properties {
  private text = '';
  /** Lookups in a long text, which an expression can repeat thousands of times. */
  private found: Map<string, string | undefined> | undefined;
  private readonly keys = new Map<string, string>();

  reset(text: string): void {
    this.text = text;
    this.found = text.length > SHORT_TEXT ? new Map() : undefined;
  }

  get(name: string): string | undefined {
    const { found } = this;
    if (found === undefined) return this.find(name);
    if (!found.has(name)) found.set(name, this.find(name));
    return found.get(name);
  }

  private find(name: string): string | undefined {
    const { text } = this;
    const key = this.keyOf(name);
    const found = text.lastIndexOf(key);
    let at = found + key.length;
    if (found < 0) {
      // The first pair has no leading separator.
      if (!text.startsWith(name) || text[name.length] !== NAME_END) return undefined;
      at = name.length + 1;
    }
    const end = text.indexOf(PAIR_END, at);
    return end === at || at >= text.length ? undefined : text.slice(at, end < 0 ? text.length : end);
  }

  private keyOf(name: string): string {
    let key = this.keys.get(name);
    if (key === undefined) {
      key = PAIR_END + name + NAME_END;
      this.keys.set(name, key);
    }
    return key;
  }
}
