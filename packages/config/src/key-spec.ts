import { type Defaults } from './machine-defaults';

/** A default value: a constant, or a function of the machine. */
export type Fallback<T> = T | ((machine: Defaults) => T);

/** The result of parsing a value. `warning` is set if the value is accepted but probably not what was intended. */
export type ParseResult<T> =
  | { readonly ok: true; readonly value: T; readonly warning?: string }
  | { readonly ok: false; readonly expected: string };

/** Options common to all key types. */
export interface KeyOptions {
  /** One line for tables and hints. */
  readonly doc: string;
  readonly unit?: string;
  /** How tables show a default that depends on the machine or on another key. */
  readonly defaultText?: string;
  /** The key is parsed and validated, but BatonMQ does not use it; `reason` explains why. */
  readonly accepted?: 'no effect';
  readonly reason?: string;
  /** Only the default is accepted, because ignoring another value would be unsafe. Says why, and what to do. */
  readonly remedy?: string;
  /** The value contains a secret and is never printed. */
  readonly secret?: boolean;
  /**
   * Marks a security setting. A misspelling of it is an error, because ignoring it would leave the node unprotected.
   */
  readonly securitySensitive?: boolean;
  /**
   * The key sets a data path or the node's identity and can be changed only in the file. Otherwise any client of an
   * unauthenticated port could make the node restart with an empty store or in another group.
   */
  readonly fileOnly?: boolean;
  /**
   * An update of the running server takes effect at once, so every reader must read the key on use. Other keys are only
   * written to the file, and the response says that they need a restart.
   */
  readonly live?: boolean;
}

/** The definition of one key: its parser and its default. */
export interface KeySpec<T> extends KeyOptions {
  /** For tables: `text`, `int`, `flag`, `A | B`. */
  readonly kind: string;
  readonly fallback: Fallback<T>;
  /** Parses an already trimmed value. Never throws. */
  read(text: string): ParseResult<T>;
}

/** Options of a numeric key. `min` and `max` are inclusive. */
export interface NumberOptions extends KeyOptions {
  readonly min?: number;
  readonly max?: number;
}

const INT_MIN = -(2 ** 31);
const INT_MAX = 2 ** 31 - 1;

/** Defines a string key. Any value is accepted, including the empty string. */
export function text(fallback: Fallback<string>, options: KeyOptions): KeySpec<string> {
  return { ...options, kind: 'text', fallback, read: (value) => ({ ok: true, value }) };
}

/** Defines an optional string key. An empty value is parsed as `undefined`. */
export function optionalText(
  options: KeyOptions,
  fallback?: Fallback<string | undefined>,
): KeySpec<string | undefined> {
  return {
    ...options,
    kind: 'text',
    fallback,
    read: (value) => ({ ok: true, value: value === '' ? undefined : value }),
  };
}

/** Defines a decimal integer key, by default in the range of a Java int. */
export function int(fallback: Fallback<number>, options: NumberOptions): KeySpec<number> {
  const { min = INT_MIN, max = INT_MAX } = options;
  return { ...options, kind: 'int', fallback, read: (value) => parseInteger(value, min, max, options.unit) };
}

/**
 * Defines a Java long key. Values of 2^53 and above (in practice Long.MAX_VALUE, meaning "unlimited") are clamped to
 * Number.MAX_SAFE_INTEGER with a warning.
 */
export function long(fallback: Fallback<number>, options: NumberOptions): KeySpec<number> {
  const { min = Number.MIN_SAFE_INTEGER, max = Number.MAX_SAFE_INTEGER } = options;
  return {
    ...options,
    kind: 'long',
    fallback,
    read(value) {
      const capped = cappedLong(value);
      if (capped === undefined || capped < min || capped > max) return parseInteger(value, min, max, options.unit);
      return { ok: true, value: capped, warning: `${value} is read as ${capped}` };
    },
  };
}

/**
 * Reads a value outside `low` to `high` as the nearest of the two, as RocketMQ does for this key, but with a warning.
 */
export function clamped(spec: KeySpec<number>, low: number, high: number): KeySpec<number> {
  return {
    ...spec,
    doc: `${spec.doc}; clamped to between ${low} and ${high}`,
    read(text) {
      const result = spec.read(text);
      if (!result.ok) return result;
      const value = Math.min(Math.max(result.value, low), high);
      if (value === result.value) return result;
      return { ok: true, value, warning: `${text} is read as ${value}; expected a number ${range(low, high)}` };
    },
  };
}

/** Defines a Java double key. Infinity and NaN are rejected. */
export function ratio(fallback: Fallback<number>, options: NumberOptions): KeySpec<number> {
  const { min = -Number.MAX_VALUE, max = Number.MAX_VALUE } = options;
  const bounded = options.min !== undefined || options.max !== undefined;
  const expected = bounded ? `a number ${range(options.min, options.max)}` : 'a number';
  return {
    ...options,
    kind: 'double',
    fallback,
    read(value) {
      if (!/^[+-]?(\d+(\.\d*)?|\.\d+)([eE][+-]?\d+)?[fFdD]?$/.test(value)) return { ok: false, expected };
      const number = Number(value.replace(/[fFdD]$/, ''));
      return number >= min && number <= max ? { ok: true, value: number } : { ok: false, expected };
    },
  };
}

/**
 * Defines a boolean key: `true` or `false`, case-insensitive. Other values are rejected. RocketMQ parses them as false,
 * so `allAckInSyncStateSet=yes` would silently weaken durability.
 */
export function flag(fallback: Fallback<boolean>, options: KeyOptions): KeySpec<boolean> {
  return {
    ...options,
    kind: 'flag',
    fallback,
    read(value) {
      const lower = value.toLowerCase();
      if (lower === 'true') return { ok: true, value: true };
      if (lower === 'false') return { ok: true, value: false };
      return { ok: false, expected: 'true or false' };
    },
  };
}

/** A flag whose default follows from other keys. */
export function optionalFlag(defaultText: string, options: KeyOptions): KeySpec<boolean | undefined> {
  return optional(defaultText, flag(false, options));
}

/** Makes a key `undefined` while it is absent or empty, for keys whose absence means something else than any value. */
export function optional<T>(defaultText: string, spec: KeySpec<T>): KeySpec<T | undefined> {
  return {
    ...spec,
    defaultText,
    fallback: undefined,
    read: (value) => (value === '' ? { ok: true, value: undefined } : spec.read(value)),
  };
}

/** Options of an enum key. */
export interface ChoiceOptions<T extends string> extends KeyOptions {
  /** Alternative spellings that RocketMQ accepts, in lower case. */
  readonly aliases?: Readonly<Record<string, T>>;
  /** The value used, with a warning, for unrecognized input. If unset, such input is rejected. */
  readonly otherwise?: T;
}

/** Defines an enum key. Values are case-insensitive. */
export function choice<const T extends string>(
  words: readonly T[],
  fallback: NoInfer<T>,
  options: ChoiceOptions<NoInfer<T>>,
): KeySpec<T> {
  const { aliases = {}, otherwise, ...shared } = options;
  return {
    ...shared,
    kind: words.join(' | '),
    fallback,
    read(value) {
      const lower = value.toLowerCase();
      const word =
        words.find((candidate) => candidate.toLowerCase() === lower) ??
        (Object.hasOwn(aliases, lower) ? aliases[lower] : undefined);
      if (word !== undefined) return { ok: true, value: word };
      const expected = `one of ${words.join(', ')}`;
      if (otherwise === undefined) return { ok: false, expected };
      return { ok: true, value: otherwise, warning: `"${value}" is read as ${otherwise}; expected ${expected}` };
    },
  };
}

/**
 * Restricts a key of RocketMQ to its default. For features that BatonMQ lacks, where a start without them could lose or
 * hide data, or weaken security.
 * @param remedy the reason and what to do
 */
export function onlyDefault<T>(spec: KeySpec<T>, remedy: string): KeySpec<T> {
  const expected = `${spec.fallback === undefined || spec.fallback === '' ? 'no value' : String(spec.fallback)} (${remedy})`;
  return {
    ...spec,
    remedy,
    read(value) {
      const result = spec.read(value);
      // An empty text configures nothing.
      if (result.ok && result.value === '') return result;
      return !result.ok || result.value === spec.fallback ? result : { ok: false, expected };
    },
  };
}

function parseInteger(value: string, min: number, max: number, unit: string | undefined): ParseResult<number> {
  const number = /^[+-]?\d+$/.test(value) ? Number(value) : NaN;
  if (number >= min && number <= max) return { ok: true, value: number === 0 ? 0 : number };
  const expected = `a whole number ${number > max && min >= 0 ? `from ${min} to ${max}` : range(min, max)}`;
  return { ok: false, expected: unit === undefined || unit === 'port' ? expected : `${expected} (${unit})` };
}

function cappedLong(value: string): number | undefined {
  if (!/^[+-]?\d{16,20}$/.test(value)) return undefined;
  const exact = BigInt(value.replace('+', ''));
  if (BigInt.asIntN(64, exact) !== exact) return undefined;
  if (exact > BigInt(Number.MAX_SAFE_INTEGER)) return Number.MAX_SAFE_INTEGER;
  return exact < BigInt(Number.MIN_SAFE_INTEGER) ? Number.MIN_SAFE_INTEGER : undefined;
}

function range(min: number | undefined, max: number | undefined): string {
  if (min === undefined) return `of at most ${max}`;
  if (max === undefined || max === INT_MAX || max === Number.MAX_SAFE_INTEGER) {
    return min === Number.MIN_SAFE_INTEGER ? 'of any size' : min === INT_MIN ? 'of at most 32 bits' : `from ${min} on`;
  }
  return `from ${min} to ${max}`;
}
