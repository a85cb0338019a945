/**
 * Whether `bytes[start, end)` contain `wanted`. For the few dozen bytes of a message's properties, this is several
 * times faster than `subarray` and `includes`, which call into native code.
 */
export function includesBytes(bytes: Buffer, start: number, end: number, wanted: Buffer): boolean {
  const first = wanted[0];
  for (let at = start; at + wanted.length <= end; at++) {
    if (bytes[at] !== first) continue;
    let equal = 1;
    while (equal < wanted.length && bytes[at + equal] === wanted[equal]) equal++;
    if (equal === wanted.length) return true;
  }
  return false;
}
