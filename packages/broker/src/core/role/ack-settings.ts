import { ConfigError, effectiveAcks, hasDefaultAcks, type AckKeys, type EffectiveAcks } from '@batonmq/config';

/** The acknowledgement rule of a broker. It is fixed for the life of the process, also if a slave starts over. */
export class AckSettings {
  readonly effective: EffectiveAcks;
  readonly isDefault: boolean;
  /** The keys that the next start will find. `LiveConfig` keeps them current. */
  readonly given: AckKeys;

  constructor({ enableControllerMode, allAckInSyncStateSet, inSyncReplicas, haContinueWhenCutOff }: AckKeys) {
    this.given = { enableControllerMode, allAckInSyncStateSet, inSyncReplicas, haContinueWhenCutOff };
    this.effective = effectiveAcks(this.given);
    this.isDefault = hasDefaultAcks(this.given);
  }

  /**
   * The rule of a start with updated keys.
   * @throws ConfigError CONFIG_INVALID if the update would weaken the default rule without naming it
   */
  derive(updated: Partial<AckKeys>): EffectiveAcks {
    const keys = { ...this.given, ...updated };
    const isImplicit = keys.enableControllerMode && keys.allAckInSyncStateSet === undefined;
    if (!isImplicit || !hasDefaultAcks(this.given) || hasDefaultAcks(keys)) return effectiveAcks(keys);

    const key = keys.inSyncReplicas === undefined ? 'haContinueWhenCutOff' : 'inSyncReplicas';
    throw new ConfigError(
      'CONFIG_INVALID',
      `${key} has no effect while sends wait for the whole SyncStateSet, and would end that at the next start`,
      { key, hint: 'if you want that, first set allAckInSyncStateSet=false; both then need a restart' },
    );
  }
}
