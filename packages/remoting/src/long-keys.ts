/**
 * V8 hashes longer strings only by their length, and keeps all property names of a process in one table. Each such name that
 * is alive anywhere would slow down the next.
 */
export const MAX_KEY_LENGTH = 16_383;

/** Whether JSON text has a member name of more than {@link MAX_KEY_LENGTH} characters, counting escapes as they are written. */
export function hasLongKey(text: string): boolean {
  if (text.length <= MAX_KEY_LENGTH) return false;
  for (let at = 0, length = 0; at < text.length; at++) {
    if (text[at] === ':' && length > MAX_KEY_LENGTH) return true;
    if (text[at] !== '"') continue;
    const start = ++at;
    while (at < text.length && text[at] !== '"') at += text[at] === '\\' ? 2 : 1;
    length = at - start;
  }
  return false;
}

/** Whether a name is a number above 9. V8 can allocate over 10 KiB for such a key of an object, and no header declares one. */
export const isLargeIndex = (name: string): boolean => name.charCodeAt(0) <= 0x39 && /^[1-9]\d+$/.test(name);
