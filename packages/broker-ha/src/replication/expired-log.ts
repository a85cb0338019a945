import { HaError, SET_STORE_ASIDE } from '../errors';

interface ExpiredLog {
  /** End of the log that the slave has in common with the master, by their epochs. */
  readonly commonEnd: number;
  readonly masterStart: number;
  /** See `RoleListener.historyId`. */
  readonly ownHistory: string | undefined;
  readonly masterHistory: string | undefined;
  /** False only if a controller has said that the slave is outside the SyncStateSet. */
  readonly mayBeMember: boolean;
}

/**
 * Decides whether a slave whose log ends before the master's begins may discard it (docs/internals/replication.md,
 * "Retention"). The logs have no record in common that could be compared, so the history id must show that the epochs
 * are those of one installation. A member keeps its log, because it could be elected at any moment.
 * @throws HaError HA_LOG_EXPIRED if it may not
 */
export function requireDiscardable(log: ExpiredLog): void {
  const text = `this replica needs the log from ${log.commonEnd}, the master's begins at ${log.masterStart}`;
  if (log.ownHistory === undefined || log.ownHistory !== log.masterHistory) {
    throw new HaError('HA_LOG_EXPIRED', `${text}, and this store may have data that the group lacks`, {
      hint: SET_STORE_ASIDE,
    });
  }
  if (log.mayBeMember) {
    throw new HaError('HA_LOG_EXPIRED', text, {
      hint: 'it starts over once a controller reports that it has left the SyncStateSet',
    });
  }
}
