/** Uses bigint where a double would lose precision: 19-digit ids are common. */
export type Numeric = number | bigint;

/** @returns undefined if the text is not a number */
export function numberOf(text: string): Numeric | undefined {
  const { length } = text;
  if (length === 0 || length > 15) return length === 0 ? undefined : otherNumber(text);
  // Fast path for short numbers without sign or exponent. Dividend and divisor are exact, so rounding is correct.
  let value = 0;
  let point = length - 1;
  for (let at = 0; at < length; at++) {
    const digit = text.charCodeAt(at) - 48;
    if (digit >= 0 && digit <= 9) value = value * 10 + digit;
    else if (digit === POINT && point === length - 1 && length > 1) point = at;
    else return otherNumber(text);
  }
  return point === length - 1 ? value : value / (POWERS[length - 1 - point] as number);
}

const POINT = -2;
const POWERS = Array.from({ length: 16 }, (_, at) => 10 ** at);
const WHOLE = /^[+-]?\d+$/;
const DECIMAL = /^\s*[+-]?(\d+(?:\.\d*)?|\.\d+)(e[+-]?\d+)?[fd]?\s*$/i;

function otherNumber(text: string): Numeric | undefined {
  if (text.length > MAX_DIGITS) return undefined;
  if (WHOLE.test(text)) return text.length > 15 ? BigInt(text) : Number(text);
  return DECIMAL.test(text) ? Number.parseFloat(text) : undefined;
}

/** Longer strings are not treated as numbers, to bound the parsing cost. */
const MAX_DIGITS = 64;

export const equalNumbers = (a: Numeric, b: Numeric): boolean => a <= b && a >= b;
