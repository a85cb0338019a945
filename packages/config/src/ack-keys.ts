/** RocketMQ's default of `haMaxTimeSlaveNotCatchup`. */
export const ROCKETMQ_NOT_CAUGHT_UP_MS = 15_000;

/** The keys that choose which replicas a send waits for, as they were given. `undefined`: the key is not set. */
export interface AckKeys {
  readonly enableControllerMode: boolean;
  readonly allAckInSyncStateSet?: boolean | undefined;
  readonly inSyncReplicas?: number | undefined;
  readonly haContinueWhenCutOff?: boolean | undefined;
}

/** The values of two of those keys that are in effect. */
export interface EffectiveAcks {
  readonly allAckInSyncStateSet: boolean;
  readonly inSyncReplicas: number;
}

/**
 * Whether no key chooses a rule, so that a send waits for the whole SyncStateSet. RocketMQ would wait for no slave.
 * `haContinueWhenCutOff=true` counts as a choice, because it has no effect under any rule that waits for one.
 */
export function hasDefaultAcks(keys: AckKeys): boolean {
  const isChosen =
    keys.allAckInSyncStateSet !== undefined || keys.inSyncReplicas !== undefined || keys.haContinueWhenCutOff === true;
  return keys.enableControllerMode && !isChosen;
}

/** Call it once, at the start: the controllers elect by the rule with which a broker has registered. */
export function effectiveAcks(keys: AckKeys): EffectiveAcks {
  return {
    allAckInSyncStateSet: keys.allAckInSyncStateSet ?? hasDefaultAcks(keys),
    inSyncReplicas: keys.inSyncReplicas ?? 1,
  };
}
