/** The forms of a time, for help texts and errors. */
export const TIME_FORMS = 'now, ms since 1970, ISO 8601 such as 2026-01-31T08:00:00Z, or yyyy-MM-dd#HH:mm:ss:SSS';

/** Milliseconds since 1970, or why the text cannot be read with certainty. */
export type ParsedTime = { readonly ms: number } | { readonly problem: string };

/** RocketMQ's users pass Long.MAX_VALUE for "unbounded". */
const UNBOUNDED = '9223372036854775807';
const MINUTE_MS = 60_000;
const DAY_MS = 86_400_000;

const ZONE = String.raw`(?<zone>Z|[+-](?:[01]\d|2[0-3])(?::?[0-5]\d)?)?`;
const FRACTION = String.raw`[.,](?<fraction>\d{1,9})`;
/** ISO 8601's extended form, and RocketMQ's, in which a colon precedes a number of milliseconds. */
const EXTENDED = new RegExp(
  String.raw`^(\d{4})-(\d\d)-(\d\d)(?:[#T ](\d\d):(\d\d)(?::(\d\d)(?::(?<millis>\d{1,3})|${FRACTION})?)? ?${ZONE})?$`,
  'i',
);
const BASIC = new RegExp(String.raw`^(\d{4})(\d\d)(\d\d)T(\d\d)(\d\d)(?:(\d\d)(?:${FRACTION})?)?${ZONE}$`, 'i');

/** Reads a time in one of the {@link TIME_FORMS}. One without a zone is local. */
export function parseTime(given: string, nowMs: number): ParsedTime {
  const text = given.trim();
  if (text === 'now') return { ms: nowMs };
  if (/^-?\d+$/.test(text)) return fromNumber(text);
  const match = EXTENDED.exec(text) ?? BASIC.exec(text);
  return match === null ? { problem: 'it has none of these forms' } : fromFields(match);
}

/** Every time from 2001 to 2286 has 13 digits. Any other number would silently mean the beginning or the end. */
function fromNumber(digits: string): ParsedTime {
  if (digits === UNBOUNDED) return { ms: Number.MAX_SAFE_INTEGER };
  if (/^([01]|[1-9]\d{12})$/.test(digits)) return { ms: Number(digits) };
  if (digits.startsWith('-')) return { problem: 'a time cannot be negative, or relative to now' };
  if (digits.length === 10) return { problem: `if these are seconds, write ${digits}000` };
  if ([8, 12, 14].includes(digits.length)) return { problem: 'if this is a date, write it with separators' };
  return { problem: 'milliseconds since 1970 have 13 digits, and 0 is the beginning' };
}

function fromFields(match: RegExpExecArray): ParsedTime {
  const [, year, month, day, hour = '00', minute = '00', second = '00'] = match;
  const { millis, fraction = '', zone } = match.groups ?? {};
  const written = `${year}-${month}-${day}T${hour}:${minute}:${second}`;

  // `Date` carries a field that is too large into the next one, so only the way back shows an impossible date.
  const asUtcMs = Date.parse(`${written}Z`);
  if (Number.isNaN(asUtcMs) || !new Date(asUtcMs).toISOString().startsWith(written)) {
    return { problem: 'there is no such date or time; the order is year, month, day' };
  }

  const [ms, other] =
    zone === undefined ? localInstantsOf(asUtcMs) : [Temporal.Instant.from(written + zone).epochMilliseconds];
  if (ms === undefined || other !== undefined) {
    const change = ms === undefined ? 'skips' : 'repeats';
    return { problem: `a change of the local clocks ${change} this time; add its UTC offset, such as +01:00` };
  }
  const partMs = Number(millis ?? fraction.padEnd(3, '0').slice(0, 3));
  // To a broker, a negative time means the end.
  return { ms: Math.max(0, ms + partMs) };
}

/**
 * The instants at which local clocks show these fields: none or two when daylight saving time begins or ends.
 * Temporal would misread the local zone: it takes `TZ=CST-8` for UTC, and throws if `TZ` is empty.
 */
function localInstantsOf(asUtcMs: number): number[] {
  const behindMs = (ms: number): number => new Date(ms).getTimezoneOffset() * MINUTE_MS;
  const candidates = new Set([asUtcMs - DAY_MS, asUtcMs + DAY_MS].map((nearMs) => asUtcMs + behindMs(nearMs)));
  return [...candidates].filter((ms) => ms - behindMs(ms) === asUtcMs);
}
