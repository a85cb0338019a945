import { valueIn } from './text';

/** The names that nearly every message has, by their length. */
const USUAL_NAMES: ReadonlyMap<number, readonly string[]> = new Map([
  [4, ['TAGS', 'KEYS', 'WAIT']],
  [7, ['CLUSTER']],
  [8, ['UNIQ_KEY', 'TRACE_ON']],
  [10, ['MSG_REGION']],
]);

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
    if (middle > start && middle + 1 < end) {
      properties.set(nameIn(text, start, middle), valueIn(text, middle + 1, end));
    }
    start = end + 1;
  }
  return properties;
}

/** A constant needs no allocation, and a Map need not compute its hash again. */
function nameIn(text: string, start: number, end: number): string {
  const usual = USUAL_NAMES.get(end - start);
  if (usual !== undefined) for (const name of usual) if (text.startsWith(name, start)) return name;
  return text.slice(start, end);
}

/** The same as `decodeProperties(text).get(name)`, without the Map. `propertyOf` differs for a repeated name. */
export function decodedPropertyOf(text: string, name: string): string | undefined {
  const key = `${name}\u0001`;
  let value: string | undefined;
  for (let at = text.indexOf(key); at >= 0; at = text.indexOf(key, at + 1)) {
    if (at > 0 && text[at - 1] !== '\u0002') continue;
    const start = at + key.length;
    const end = text.indexOf('\u0002', start);
    value = valueIn(text, start, end < 0 ? text.length : end) || value;
  }
  return value;
}
