import { numberOf, propertyOf, withoutProperty } from './text';

/**
 * The names under which builds up to commit 7f600835 stored BatonMQ's own properties, by their present names. Their
 * records stay in logs and buckets, and their clients still write the failure reason, so no entry may be removed.
 */
export const FORMER_NAMES = {
  batonclockatput: 'CLOCK_AT_PUT',
  batondeletecrc: '__TIMER_DEL_CRC',
  batonfailurereason: '__FAILURE_REASON',
  batonsender: 'BATON_SENDER',
  batonsendid: '__SEND_ID',
} as const;

type Renamed = keyof typeof FORMER_NAMES;

const PRESENT_NAMES = new Map<string, string>(Object.entries(FORMER_NAMES).map(([name, former]) => [former, name]));

/** Translates a former name, and returns any other unchanged. */
export const presentNameOf = (name: string): string => PRESENT_NAMES.get(name) ?? name;

/** Like `propertyOf`, under either name. The present one has precedence. */
export const renamedPropertyOf = (properties: string, name: Renamed): string | undefined =>
  propertyOf(properties, name) ?? propertyOf(properties, FORMER_NAMES[name]);

/** Like `numberOf`, under either name. */
export const renamedNumberOf = (properties: string, name: Renamed): number | undefined =>
  numberOf(properties, name) ?? numberOf(properties, FORMER_NAMES[name]);

/** Like `withoutProperty`, for both names. */
export const withoutRenamedProperty = (properties: string, name: Renamed): string =>
  withoutProperty(withoutProperty(properties, name), FORMER_NAMES[name]);
