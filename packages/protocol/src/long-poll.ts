import type { ExtFields } from '@batonmq/remoting';

/** Delay that a caller's own timeout is assumed to tolerate on top of the poll time. */
const TOLERATED_DELAY_MS = 250;

/** Undefined for an undeclared request. */
type Rules = { readonly longPollField: string | undefined; readonly leasesMessages?: boolean | undefined } | undefined;

const bornTimeOf = (header: ExtFields): number => Number(header['bornTime']) || 0;

/** How long a broker may suspend a request, in ms; 0 if it is not a long poll. */
export const pollTimeOf = (type: Rules, header: ExtFields = {}): number =>
  type?.longPollField === undefined ? 0 : Math.max(0, Number(header[type.longPollField]) || 0);

/**
 * The header fields to override so that a long poll sent `elapsedMs` late still ends at its original deadline.
 * @returns undefined if it is not a long poll
 */
export function remainingPollTime(type: Rules, header: ExtFields, elapsedMs: number): ExtFields | undefined {
  const pollMs = pollTimeOf(type, header);
  if (type?.longPollField === undefined || pollMs === 0) return undefined;
  const spentMs = Math.min(pollMs, Math.round(elapsedMs));
  const remaining = { [type.longPollField]: String(pollMs - spentMs) };
  // The poll time counts from `bornTime`, but from the arrival if the client's clock is ahead. This is right for both.
  return bornTimeOf(header) > 0 ? { ...remaining, bornTime: String(bornTimeOf(header) + spentMs) } : remaining;
}

/**
 * Whether a request sent unchanged (it is signed) and `elapsedMs` late could take messages after its caller has timed
 * out.
 */
export const outlivesCaller = (type: Rules, header: ExtFields, elapsedMs: number): boolean =>
  type?.leasesMessages === true &&
  elapsedMs > TOLERATED_DELAY_MS &&
  pollTimeOf(type, header) > 0 &&
  bornTimeOf(header) <= 0;
