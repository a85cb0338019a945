/** How many members of the SyncStateSet have a message when it is acknowledged. */
export type AckRule = 'one' | 'several' | 'all';
export type Flush = 'ASYNC_FLUSH' | 'SYNC_FLUSH';

/** The events after which acknowledged messages may be missing, with their titles in docs/evaluation/durability.md. */
export const HAZARDS = {
  'planned-switch': 'planned switch, graceful stop',
  failover: 'failover',
  'power-loss': 'power loss of the whole set',
  'forced-election': 'unclean or forced election',
};
export type Hazard = keyof typeof HAZARDS;

/** `unreplicated`: what the next master had not copied. `unsynced`: what it had not synced to its disk. */
export type Loss = 'nothing' | 'unreplicated' | 'unsynced';

export interface Guarantee {
  readonly ack: AckRule;
  readonly flush: Flush;
  readonly loses: Readonly<Record<Hazard, Loss>>;
}

const row = (ack: AckRule, flush: Flush, failover: Loss, powerLoss: Loss): Guarantee => ({
  ack,
  flush,
  loses: { 'planned-switch': 'nothing', failover, 'power-loss': powerLoss, 'forced-election': 'unreplicated' },
});

/**
 * The table of docs/evaluation/durability.md; a spec compares the two. What consumers have seen is as safe as what was
 * acknowledged. The simulation excuses a missing message only by a cell of this table.
 */
export const GUARANTEES: readonly Guarantee[] = [
  row('all', 'SYNC_FLUSH', 'nothing', 'nothing'),
  row('all', 'ASYNC_FLUSH', 'nothing', 'unsynced'),
  row('several', 'SYNC_FLUSH', 'nothing', 'nothing'),
  row('several', 'ASYNC_FLUSH', 'nothing', 'unsynced'),
  row('one', 'SYNC_FLUSH', 'unreplicated', 'unreplicated'),
  row('one', 'ASYNC_FLUSH', 'unreplicated', 'unsynced'),
];

/** The broker keys that the guarantees depend on. */
export interface DurabilityKeys {
  readonly allAckInSyncStateSet: boolean;
  readonly inSyncReplicas: number;
  readonly minInSyncReplicas: number;
  readonly flushDiskType: string;
  readonly haContinueWhenCutOff?: boolean | undefined;
}

export function guaranteeOf({ allAckInSyncStateSet, inSyncReplicas, flushDiskType }: DurabilityKeys): Guarantee {
  const ack = allAckInSyncStateSet ? 'all' : inSyncReplicas > 1 ? 'several' : 'one';
  return GUARANTEES.find((one) => one.ack === ack && one.flush === flushDiskType) as Guarantee;
}

/** Whether a master that reaches neither the controllers nor every member goes on acknowledging sends. */
export function mayContinueCutOff(keys: DurabilityKeys, controllers: number): boolean {
  return (
    guaranteeOf(keys).ack === 'one' && keys.minInSyncReplicas <= 1 && (keys.haContinueWhenCutOff ?? controllers === 1)
  );
}

/** Whether sends stop waiting for one slave of a complete group that stays slow. */
export function outrunsSlowSlave(keys: DurabilityKeys, replicas: number): boolean {
  return survivesLossOfOne(keys, replicas) && (replicas > 2 || !keys.allAckInSyncStateSet);
}

/**
 * Whether a complete group of `replicas` (not counting learners) accepts sends after one of them has failed for good.
 */
export function survivesLossOfOne(keys: DurabilityKeys, replicas: number): boolean {
  return replicas - 1 >= Math.max(keys.minInSyncReplicas, keys.allAckInSyncStateSet ? 1 : keys.inSyncReplicas);
}
