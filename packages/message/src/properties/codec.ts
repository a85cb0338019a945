import { valueIn } from './text';

/** Encodes each pair as `name 0x01 value 0x02`, like RocketMQ 5.2 and later. Omits undefined and empty values. */
export function encodeProperties(
  properties: Iterable<readonly [string, string]> | Readonly<Record<string, string | undefined>>,
): string {
  let text = '';
  const pairs = Symbol.iterator in properties ? properties : Object.entries(properties);
  for (const [name, value] of pairs as Iterable<readonly [string, string | undefined]>) {
    if (value !== undefined && value !== '') text += `${name}\u0001${value}\u0002`;
  }
  return text;
}

/**
 * Parses a properties string and never throws. Skips pairs with an empty name or value, keeps the last duplicate, and
 * accepts a missing final separator.
 * @source MessageDecoder.string2messageProperties
 */
export function decodeProperties(text: string): Map<string, string> {
  const properties = new Map<string, string>();
  for (let start = 0, middle = -1; start < text.length;) {
    let end = text.indexOf('\u0002', start);
    if (end < 0) end = text.length;
    // Searching again for each pair without a value would take quadratic time.
    if (middle < start) middle = text.indexOf('\u0001', start);
    if (middle < 0) break;
    if (middle > start && middle + 1 < end) properties.set(text.slice(start, middle), valueIn(text, middle + 1, end));
    start = end + 1;
  }
  return properties;
}
