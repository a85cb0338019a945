import { language } from './preferences';

const NONE = '–';
type Maybe = number | null | undefined;

export const formatNumber = (value: Maybe, maximumFractionDigits = 0): string =>
  value == null ? NONE : value.toLocaleString(language.value, { maximumFractionDigits });

export const formatRate = (value: Maybe): string => formatNumber(value, value != null && value < 100 ? 1 : 0);

/** Uses the largest unit of which the value has at least one. */
function inUnits(value: Maybe, units: readonly (readonly [size: number, name: string])[]): string {
  const [size, name] = units.findLast(([one], at) => at === 0 || one <= (value ?? 0)) ?? [1, ''];
  return value == null ? NONE : `${formatRate(value / size)} ${name}`;
}

export const formatBytes = (bytes: Maybe): string =>
  inUnits(
    bytes,
    ['B', 'KiB', 'MiB', 'GiB', 'TiB'].map((name, at) => [1024 ** at, name]),
  );

export const formatDuration = (ms: Maybe): string =>
  inUnits(ms, [
    [1, 'ms'],
    [1000, 's'],
    [60_000, 'min'],
    [3_600_000, 'h'],
    [86_400_000, 'd'],
  ]);

/** `YYYY-MM-DDTHH:mm:ss` in the browser's time zone, as a `datetime-local` input has it. */
export const localTime = (epochMs: number): string =>
  new Date(epochMs - new Date(epochMs).getTimezoneOffset() * 60_000).toISOString().slice(0, 19);

/** Clients choose some timestamps, so one may be beyond the range of dates. */
export const formatTime = (epochMs: Maybe): string =>
  epochMs && epochMs > 0 && epochMs < 2.5e14 ? localTime(epochMs).replace('T', ' ') : NONE;

/** `HH:mm:ss` */
export const formatClock = (epochMs: number): string => localTime(epochMs).slice(11);

export const formatList = (items: readonly (string | number)[] | undefined): string => items?.join(', ') || NONE;
