import type { Election, SyncStateChange } from '@batonmq/protocol';

/** What the controllers have recorded, newest first. */
export interface History {
  /** With the outages in which no election was possible. */
  readonly elections: readonly (Election & { readonly loss: Loss })[];
  readonly syncStateChanges: readonly SyncStateChange[];
}

/** What became of the acknowledged messages. */
export interface Loss {
  /** `possible` until a replica with more data is seen; `unknown` if a Java broker is involved. */
  readonly verdict: 'none' | 'unknown' | 'possible' | 'lost';
  /** For `lost`: commit log bytes, which may include unacknowledged messages and internal records. */
  readonly bytes?: number;
}

/** One period in which a replica group had no serving master. */
export interface Incident {
  /** Oldest first. The first has the cause and the former master, the last the outcome. */
  readonly steps: readonly [Election, ...Election[]];
  /** The worst of the steps. */
  readonly loss: Loss;
  /** False if no controller saw the master go. The incident then began before `sinceMs`, and lasted longer. */
  readonly isStartKnown: boolean;
}

export function lossOf({ lossRisk, missingBytes = 0, truncations, lastMasterBrokerId }: Election): Loss {
  // Without a risk, only a truncation that an operator has allowed removes acknowledged messages.
  const truncated = truncations.map(({ bytes, confirmedBytes }) => (lossRisk === undefined ? confirmedBytes : bytes));
  const bytes = Math.max(missingBytes, ...truncated);
  if (lossRisk === 'unknown') return { verdict: 'unknown' };
  if (bytes > 0) return { verdict: 'lost', bytes };
  const wasReplicated = lossRisk === 'unreplicated' && truncations.some((one) => one.brokerId === lastMasterBrokerId);
  return { verdict: lossRisk === undefined || wasReplicated ? 'none' : 'possible' };
}

const VERDICTS: readonly Loss['verdict'][] = ['none', 'unknown', 'possible', 'lost'];
const worseFirst = (a: Loss, b: Loss): number =>
  VERDICTS.indexOf(b.verdict) - VERDICTS.indexOf(a.verdict) || (b.bytes ?? 0) - (a.bytes ?? 0);

/** With these causes, a controller has found the master missing, and not seen it go. */
const FOUND_MISSING: readonly string[] = ['master-lost', 'master-restarted', 'broker-request'];

/** Takes the first step of an incident. */
const isStartKnown = ({ cause, sinceMs, timeMs, formerMasterBrokerId }: Election): boolean =>
  !FOUND_MISSING.includes(cause) || sinceMs < timeMs || formerMasterBrokerId === undefined;

/** Groups the entries of a history by incident. Both are newest first. */
export function incidentsOf(elections: readonly Election[]): Incident[] {
  const byStart = new Map<string, Incident['steps']>();
  for (const one of elections) {
    const key = `${one.sinceMs} ${one.brokerName}`;
    byStart.set(key, [one, ...(byStart.get(key) ?? [])]);
  }
  return [...byStart.values()].map((steps) => ({
    steps,
    loss: steps.map(lossOf).sort(worseFirst)[0] as Loss,
    isStartKnown: isStartKnown(steps[0]),
  }));
}
