/**
 * V8 hashes longer strings only by their length, and keeps all property names of a process in one table. Each such name
 * that is alive anywhere would slow down the next.
 */
export const MAX_KEY_LENGTH = 16_383;

/**
 * Whether JSON text has a member name of more than {@link MAX_KEY_LENGTH} characters, counting escapes as they are
 * written.
 */
export function hasLongKey(text: string): boolean {
  if (text.length <= MAX_KEY_LENGTH) return false;
  for (let at = 0, length = 0; at < text.length; at++) {
    if (text[at] === ':' && length > MAX_KEY_LENGTH) return true;
    if (text[at] !== '"') continue;
    const start = at + 1;
    at = endOfString(text, at);
    length = at - start;
  }
  return false;
}

/**
 * Whether a name is a number above 9. V8 can allocate over 10 KiB for such a key of an object, and no header declares
 * one.
 */
export const isLargeIndex = (name: string): boolean => name.charCodeAt(0) <= 0x39 && /^[1-9]\d+$/.test(name);

/** A header is parsed and its names are sorted before anyone is authenticated. RocketMQ's have fewer than 50 values. */
export const MAX_HEADER_VALUES = 256;
/** Shorter text is cheap whatever it contains. */
const UNCHECKED_LENGTH = 1024;

/** Whether JSON text is long and has more than {@link MAX_HEADER_VALUES} values, at any depth. */
export function hasManyValues(text: string, max = MAX_HEADER_VALUES): boolean {
  if (text.length <= UNCHECKED_LENGTH) return false;
  for (let at = 0, count = 0; at < text.length; at++) {
    const char = text[at];
    if (char === '"') at = endOfString(text, at);
    else if ((char === ',' || char === '[' || char === '{') && ++count > max) return true;
  }
  return false;
}

/** Deeper than any RocketMQ body. Protects recursive consumers from stack overflow. */
export const MAX_DEPTH = 128;

/** Whether JSON text is nested more than {@link MAX_DEPTH} levels deep. */
export function isTooDeep(text: string): boolean {
  for (let at = 0, depth = 0; at < text.length; at++) {
    const char = text[at];
    if (char === '"') at = endOfString(text, at);
    else if (char === ']' || char === '}') depth--;
    else if ((char === '[' || char === '{') && ++depth > MAX_DEPTH) return true;
  }
  return false;
}

export function endOfString(text: string, quoteAt: number): number {
  let at = quoteAt + 1;
  while (at < text.length && text[at] !== '"') at += text[at] === '\\' ? 2 : 1;
  return at;
}
