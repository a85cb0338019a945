import { RESERVE_TIME, reserveHoursOf, type Retention } from '@batonmq/protocol';

type Attributes = Readonly<Record<string, string>>;

/** What a broker without `fileReservedTime` keeps of messages that every group has read. */
export const USUAL_RESERVED_HOURS = 72;

/** Turns `+a=b,-c` into the form that topic lists have. */
export const attributeChangesOf = (text = ''): Attributes =>
  Object.fromEntries(text.split(',').map((item) => [item.split('=')[0] ?? '', item.split('=')[1] ?? '']));

/**
 * The `reserve.time` that a topic has after a change of its attributes; undefined for the broker's retention.
 * @param changes `+name` or a bare name sets an attribute, and `-name` removes it
 */
export function reserveHoursAfter(present: Attributes | undefined, changes: Attributes = {}): number | undefined {
  const [key, value] = Object.entries(changes).findLast(([name]) => name.replace(/^[+-]/, '') === RESERVE_TIME) ?? [];
  if (key?.startsWith('-')) return undefined;
  // A broker rejects a value that is no number, so the present one stays.
  return reserveHoursOf(Number.isNaN(Number(value)) ? present : { [RESERVE_TIME]: String(value) });
}

/** Which messages a retention deletes. */
export interface AgeLimit {
  /** Undefined if it is the broker's retention, and that is unknown. */
  readonly hours: number | undefined;
  readonly sparesUnread: boolean;
}

/**
 * The limit that a change of `reserve.time` brings; undefined if it cannot delete anything. A first `reserve.time` can,
 * even if it is longer than the broker's, because a broker may keep unread messages for longer still.
 * @param broker undefined if it is unknown
 */
export function limitAfter(
  beforeHours: number | undefined,
  afterHours: number | undefined,
  broker: Pick<Retention, 'keepsFiles' | 'brokerHours'> | undefined,
): AgeLimit | undefined {
  if (broker?.keepsFiles === false) return undefined;
  if (afterHours !== undefined) {
    return afterHours < (beforeHours ?? Infinity) ? { hours: afterHours, sparesUnread: false } : undefined;
  }
  if (beforeHours === undefined) return undefined;
  if (broker === undefined) return { hours: undefined, sparesUnread: false };
  const hours = broker.brokerHours ?? USUAL_RESERVED_HOURS;
  return hours < beforeHours ? { hours, sparesUnread: broker.brokerHours === undefined } : undefined;
}
