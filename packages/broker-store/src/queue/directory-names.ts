import { RETRY_PREFIX } from '@batonmq/message';

/** What a file system does to names. Neither is true of the usual Linux file systems. */
export interface NameRules {
  /** `orders` and `Orders` are the same directory, as by default on macOS and Windows. */
  readonly ignoresCase: boolean;
  /** See `Files.hasWindowsNames`. */
  readonly hasWindowsNames: boolean;
}

// oxlint-disable-next-line no-control-regex -- Windows forbids control characters
const FORBIDDEN = /[<>:"\\|?*\0-\x1f]|[. ]$/g;
const DEVICE = /^(?:con|prn|aux|nul|com[1-9]|lpt[1-9])(?:\.|$)/i;
/** As in Cygwin, a forbidden character is moved to this range of private characters, so the name gets no longer. */
const ESCAPE_BASE = 0xf000;
const ESCAPED = /[\uf000-\uf07f]/g;
/** `#3#Orders`, or `#3%billing` for `%RETRY%billing`: only retry topics are so long that a prefix might not fit. */
const SUBSTITUTE = /^#\d+([#%])(.*)$/s;

/** Names with the same key are the same directory. */
export const keyOf = (name: string, rules: NameRules): string => (rules.ignoresCase ? name.toLowerCase() : name);

export function isForbidden(name: string, rules: NameRules): boolean {
  return rules.hasWindowsNames && (name.search(FORBIDDEN) >= 0 || DEVICE.test(name));
}

/** A directory name that every file system accepts. `number` tells apart topics that differ only in case. */
export function substituteFor(topic: string, number: number): string {
  const name = topic.replace(FORBIDDEN, (one) => String.fromCharCode(ESCAPE_BASE + one.charCodeAt(0)));
  return name.startsWith(RETRY_PREFIX) ? `#${number}%${name.slice(RETRY_PREFIX.length)}` : `#${number}#${name}`;
}

/**
 * The topic whose files a directory holds. The inverse of {@link substituteFor}; other names are returned unchanged.
 */
export function topicIn(directory: string): string {
  const [, separator, escaped] = SUBSTITUTE.exec(directory) ?? [];
  if (escaped === undefined) return directory;
  const name = escaped.replace(ESCAPED, (one) => String.fromCharCode(one.charCodeAt(0) - ESCAPE_BASE));
  return separator === '%' ? RETRY_PREFIX + name : name;
}
