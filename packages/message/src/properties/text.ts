/**
 * The properties text of a message (`name \x01 value \x02` repeated), looked into and extended without parsing it: a send
 * needs three of thirty properties, and copies the text as it came.
 */
const NAME_END = '\u0001';
const PAIR_END = '\u0002';

/** @returns undefined when the property is absent or empty */
export function propertyOf(properties: string, name: string): string | undefined {
  const at = startOf(properties, name);
  if (at < 0) return undefined;
  const end = properties.indexOf(PAIR_END, at);
  const value = properties.slice(at, end < 0 ? properties.length : end);
  return value === '' ? undefined : value;
}

const WHOLE_NUMBER = /^[+-]?\d{1,18}$/;

/** A property that is a whole number; undefined when it is absent or anything else. */
export function numberOf(properties: string, name: string): number | undefined {
  const text = propertyOf(properties, name);
  return text !== undefined && WHOLE_NUMBER.test(text) ? Number(text) : undefined;
}

/** Adds pairs at the end, closing an unfinished last pair first (older clients leave out the last separator). */
export function appendProperties(properties: string, pairs: string): string {
  return properties === '' || properties.endsWith(PAIR_END) ? properties + pairs : properties + PAIR_END + pairs;
}

export function pair(name: string, value: string): string {
  return name + NAME_END + value + PAIR_END;
}

/** Whether a text can be the value of a pair: with a separator in it, the rest would be further properties. */
export function isPropertyValue(text: string): boolean {
  return !text.includes(PAIR_END);
}

/** The text without any pair of this name; the same text when there is none. */
export function withoutProperty(properties: string, name: string): string {
  let text = properties;
  for (let at = startOf(text, name); at >= 0; at = startOf(text, name)) {
    const end = text.indexOf(PAIR_END, at);
    text = text.slice(0, at - name.length - 1) + (end < 0 ? '' : text.slice(end + 1));
  }
  return text;
}

/** Where the value of `name` begins, -1 when it is absent. */
function startOf(properties: string, name: string): number {
  const key = name + NAME_END;
  if (properties.startsWith(key)) return key.length;
  const at = properties.indexOf(PAIR_END + key);
  return at < 0 ? -1 : at + 1 + key.length;
}
