import { copyString } from '@batonmq/host/internals';
import { HeapEstimate } from './heap-estimate';
import { pathOf, resolveReferences, type Reference } from './json-references';
import { MAX_DEPTH, MAX_KEY_LENGTH } from './long-keys';

/** Characters per string and values per document; both exceed what the largest cluster needs. */
const MAX_TEXT = 1024 * 1024;
const MAX_VALUES = 5_000_000;
/** Average values allowed per member of a large table. */
const VALUES_PER_MEMBER = 20;
/** Maximum length of a string with fastjson-only escapes, which are about 100 times slower to decode. */
const MAX_NONSTANDARD_STRING = 32 * 1024;
/** Shorter strings take less time to decode here than JSON.parse takes to fail. */
const SHORT_STRING = 256;
/**
 * Total length of all object keys as JSON text. Nested object keys are rejected: each level doubles the backslashes.
 */
const MAX_KEY_TEXT = 16 * 1024 * 1024;

const ESCAPES: Record<string, string> = { n: '\n', t: '\t', r: '\r', b: '\b', f: '\f', v: '\v', '0': '\0' };

const ESCAPE = /\\(?:u([\da-f]{4})|x([\da-f]{2})|(.))/gis;
const WORD = /[^\s,:[\]{}"'/]{1,4096}/y;
const NUMBER = /^[+-]?(\d+(\.\d*)?|\.\d+)([eE][+-]?\d+)?$/;

/** V8 copies substrings up to this length; longer ones retain the whole source string. */
const COPIED_CHARACTERS = 12;

const CHARACTERS_PER_TOKEN = 4;
const PAUSED = -1;

const COMMA = 0x2c;
const COLON = 0x3a;
const SLASH = 0x2f;
const BACKSLASH = 0x5c;
const QUOTE = 0x22;
const APOSTROPHE = 0x27;
const OPENS_ARRAY = 0x5b;
const ENDS_ARRAY = 0x5d;
const OPENS_OBJECT = 0x7b;
const ENDS_OBJECT = 0x7d;

/** Keys of larger objects are recorded while parsing, because Object.keys takes 100 ms for 200,000 members. */
const LARGE_OBJECT = 5000;
const namesOfLarge = new WeakMap<object, readonly string[]>();

/** Like Object.keys, but constant-time for large incrementally parsed objects, where duplicate keys may be repeated. */
export const memberNames = (value: object): readonly string[] => namesOfLarge.get(value) ?? Object.keys(value);

/** An object or array whose end has not been read. */
interface OpenContainer {
  readonly into: unknown[] | Record<string, unknown>;
  readonly end: number;
  /** This container is used as a key. */
  readonly isKey: boolean;
  /** Key of the next value. */
  name: string;
  members: number;
  /** Keys so far; only for large objects. */
  names?: string[];
}

/**
 * V8 allocates a slot for every smaller index, 12 KB for `{1023:0}`, unless the object has ever had a very large one.
 */
export function makeSparse(object: Record<string, unknown>): void {
  const index = 2 ** 30;
  if (index in object) return;
  object[index] = undefined;
  delete object[index];
}

type Next = 'value' | 'item' | 'colon' | 'separator';

/**
 * Parses fastjson's dialect: integers, objects and bare words as keys, single quotes, comments and trailing commas
 * (remoting.md 9.3). Works in bounded steps, so large input does not block the event loop. One instance per document.
 */
export class JsonReader {
  private readonly open: OpenContainer[] = [];
  private at = 0;
  private next: Next = 'value';
  /** How many values have been read. */
  values = 0;
  /** The memory of those values. */
  readonly heap = new HeapEstimate();
  private keyText = 0;
  private hasNonstandardString = false;
  /** Cached position of the next backslash. */
  private nextEscape = -1;
  private readonly result: unknown[] = [];
  private readonly references: Reference[] = [];
  private readonly maxValues: number;

  /**
   * @param maxMembers limit per object or array, because growing one copies it. The document may have 20 times as many
   * values
   */
  constructor(
    private readonly text: string,
    private readonly maxMembers = MAX_VALUES,
  ) {
    this.maxValues = Math.min(MAX_VALUES, maxMembers * VALUES_PER_MEMBER);
  }

  /**
   * Parses the whole document synchronously.
   * @throws Error with the position
   */
  read(): unknown {
    while (!this.step(MAX_VALUES));
    return this.value();
  }

  /**
   * Returns the parsed value with references resolved. Call after `step` returned true.
   * @throws Error if references exceed the expansion limit
   */
  value(): unknown {
    resolveReferences(this.result, this.references);
    return this.result[0];
  }

  /**
   * Parses at most the given number of tokens, and about 4 characters per token.
   * @returns true when the document is complete
   * @throws Error with the position
   */
  step(tokens: number): boolean {
    const pauseAt = this.at + tokens * CHARACTERS_PER_TOKEN;
    for (let left = tokens; left > 0 && this.at < pauseAt; left -= 1) {
      const char = this.skipBlank(pauseAt);
      if (char === PAUSED) return false;
      if (this.next === 'separator' && this.open.length === 0) {
        if (this.at < this.text.length) throw this.error('unexpected text after the value');
        return true;
      }
      this.readToken(char);
    }
    return false;
  }

  private error(what: string): Error {
    return new Error(`${what} at character ${this.at}`);
  }

  /** @returns the next significant character code, NaN at the end, or PAUSED */
  private skipBlank(pauseAt: number): number {
    const { text } = this;
    for (;;) {
      const char = text.charCodeAt(this.at);
      if (this.at >= pauseAt && this.at < text.length) return PAUSED;
      if (char <= 32) this.at += 1;
      else if (char === SLASH && text[this.at + 1] === '/') this.skipTo('\n');
      else if (char === SLASH && text[this.at + 1] === '*') this.skipTo('*/');
      else return char;
    }
  }

  private skipTo(end: string): void {
    const found = this.text.indexOf(end, this.at + 2);
    this.at = found < 0 ? this.text.length : found + end.length;
  }

  private readToken(char: number): void {
    const inner = this.open.at(-1);
    switch (this.next) {
      case 'value':
        return this.valueFrom(char);
      case 'colon':
        if (char !== COLON) throw this.error('":" expected');
        this.at += 1;
        this.next = 'value';
        return;
      case 'separator':
        if (char !== COMMA && char !== inner?.end) {
          throw this.error(`"," or "${String.fromCharCode(inner?.end ?? 0)}" expected`);
        }
        this.next = 'item';
        return;
      case 'item':
        if (char === COMMA) this.at += 1;
        else if (char === inner?.end) this.close();
        else if (inner?.end === ENDS_ARRAY) this.valueFrom(char);
        else this.nameFrom(char, inner as OpenContainer);
        return;
      default:
        return this.next satisfies never;
    }
  }

  private valueFrom(char: number): void {
    if (char === OPENS_OBJECT) this.start({}, ENDS_OBJECT);
    else if (char === OPENS_ARRAY) this.start([], ENDS_ARRAY);
    else if (char === QUOTE || char === APOSTROPHE) this.put(this.quoted(char));
    else this.put(this.digits() ?? this.literal());
  }

  /** Reads a key. Strings and bare words are used verbatim; an object or array becomes its JSON text. */
  private nameFrom(char: number, inner: OpenContainer): void {
    if (char === OPENS_OBJECT || char === OPENS_ARRAY) {
      if (this.open.some(({ isKey }) => isKey)) throw this.error('an object in a key has a key that is an object');
      if (char === OPENS_OBJECT) this.start({}, ENDS_OBJECT, true);
      else this.start([], ENDS_ARRAY, true);
      return;
    }
    inner.name = char === QUOTE || char === APOSTROPHE ? this.quoted(char) : String(this.digits() ?? this.word());
    this.next = 'colon';
  }

  private start(into: OpenContainer['into'], end: number, isKey = false): void {
    if (this.open.length >= MAX_DEPTH) throw this.error('nested too deeply');
    this.open.push({ into, end, isKey, name: '', members: 0 });
    this.at += 1;
    this.next = 'item';
  }

  private close(): void {
    const { into, isKey, names } = this.open.pop() as OpenContainer;
    if (names !== undefined) namesOfLarge.set(into, names);
    this.at += 1;
    if (!isKey) {
      this.noteReference(into);
      return this.put(into);
    }
    const name = JSON.stringify(into);
    this.keyText += name.length;
    if (this.keyText > MAX_KEY_TEXT) throw this.error('object keys too large');
    (this.open.at(-1) as OpenContainer).name = name;
    this.next = 'colon';
  }

  private noteReference(value: object): void {
    const path = pathOf(value);
    if (path === undefined) return;
    const inner = this.open.at(-1);
    if (inner === undefined) this.references.push({ holder: this.result, key: 0, path });
    else if (Array.isArray(inner.into)) this.references.push({ holder: inner.into, key: inner.into.length, path });
    else this.references.push({ holder: inner.into, key: inner.name, path });
  }

  private put(value: unknown): void {
    this.next = 'separator';
    this.values += 1;
    this.heap.addValue(value);
    if (this.values > this.maxValues) throw this.error(`more than ${this.maxValues} values`);

    const inner = this.open.at(-1);
    if (inner === undefined) {
      this.result[0] = value;
      return;
    }

    const { into, name } = inner;
    inner.members += 1;
    if (inner.members > this.maxMembers) throw this.error(`more than ${this.maxMembers} members of one list or object`);
    if (Array.isArray(into)) {
      into.push(value);
      return;
    }

    if (name.length > MAX_KEY_LENGTH) throw this.error(`a key of more than ${MAX_KEY_LENGTH} characters`);
    this.heap.addKey(name, inner.members - 1, this.open.length);
    if (inner.members === LARGE_OBJECT) inner.names = Object.keys(into);
    inner.names?.push(name);
    if (Number(name) > inner.members) makeSparse(into);

    // An assignment would change the object's prototype.
    if (name === '__proto__') {
      Object.defineProperty(into, name, { value, enumerable: true, configurable: true, writable: true });
    } else {
      into[name] = value;
    }
  }

  /** Fast path for small unsigned integers, the most common bare words. */
  private digits(): number | undefined {
    const { text, at } = this;
    let value = 0;
    let end = at;
    for (; end <= at + 15; end += 1) {
      const digit = text.charCodeAt(end) - 0x30;
      if (!(digit >= 0 && digit <= 9)) break;
      value = value * 10 + digit;
    }
    const after = text.charCodeAt(end);
    const isOne = after === COMMA || after === COLON || after === ENDS_OBJECT || after === ENDS_ARRAY;
    if (!isOne || end === at || (end > at + 1 && text.charCodeAt(at) === 0x30)) return undefined;
    this.at = end;
    return value;
  }

  /** A bare name, number or literal. */
  private word(): string {
    WORD.lastIndex = this.at;
    const match = WORD.exec(this.text)?.[0];
    if (match === undefined) throw this.error('value expected');
    this.at += match.length;
    return match;
  }

  /** NaN is read as null, which is how Java writes it. */
  private literal(): unknown {
    const start = this.at;
    const word = this.word();
    if (word === 'true') return true;
    if (word === 'false') return false;
    if (word === 'null' || word === 'NaN' || word === 'undefined') return null;
    if (NUMBER.test(word)) return Number(word);
    this.at = start;
    throw this.error('value expected');
  }

  private quoted(quote: number): string {
    const { text, at } = this;
    const end = this.endOfText(quote);
    this.at = end + 1;
    if (this.nextEscape < at) {
      const found = text.indexOf('\\', at);
      this.nextEscape = found < 0 ? text.length : found;
    }
    const isPlain = this.nextEscape > end;
    if (isPlain && end - at <= COPIED_CHARACTERS) return text.slice(at + 1, end);
    if (quote === QUOTE && !(this.hasNonstandardString && end - at < SHORT_STRING)) {
      try {
        // JSON.parse also copies; a substring would retain the whole document.
        return JSON.parse(text.slice(at, end + 1)) as string;
      } catch {
        // The string has escapes or characters that only fastjson accepts.
        this.hasNonstandardString = true;
      }
    }
    if (end - at > MAX_NONSTANDARD_STRING) throw this.error('string with nonstandard escapes too long');
    return copyString(this.unescape(text.slice(at + 1, end), at));
  }

  private endOfText(quote: number): number {
    const mark = quote === QUOTE ? '"' : "'";
    const limit = this.at + MAX_TEXT;
    for (let from = this.at + 1; ;) {
      const end = this.text.indexOf(mark, from);
      if (end < 0) throw this.error('unterminated string');
      if (end > limit) throw this.error('string too long');
      let first = end;
      while (first > from && this.text.charCodeAt(first - 1) === BACKSLASH) first -= 1;
      if ((end - first) % 2 === 0) return end;
      from = end + 1;
    }
  }

  private unescape(raw: string, at: number): string {
    return raw.replace(ESCAPE, (_all, four?: string, two?: string, char = '') => {
      const digits = four ?? two;
      if (digits !== undefined) return String.fromCharCode(Number.parseInt(digits, 16));
      if (char === 'u' || char === 'x') throw new Error(`bad escape in the text at character ${at}`);
      return ESCAPES[char] ?? char;
    });
  }
}
