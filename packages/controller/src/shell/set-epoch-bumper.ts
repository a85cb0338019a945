import { errorFields, type Host, type Scope } from '@batonmq/host';
import type { ReplicaGroupState } from '../core/replica-group-state';
import type { ControllerStateMachine } from '../core/state-machine';
import type { BrokerLiveness } from './broker-liveness';
import type { CommandExecutor } from './command-executor';

export interface SetEpochBumperDeps {
  readonly machine: ControllerStateMachine;
  readonly liveness: BrokerLiveness;
  readonly executor: CommandExecutor;
}

/** Longer than a Java slave takes to connect and join the SyncStateSet. */
const CHECK_INTERVAL_MS = 20_000;
/** Higher than any epoch reached by regular changes. */
const HIGHEST_EPOCH = 1_000_000;

/**
 * Doubles the SyncStateSet epoch of an adopted group until its master changes the set. A Java master ignores sets at or
 * below its own epoch, which it does not report. Slaves could then never join, leaving no successor.
 */
export class SetEpochBumper {
  /** By broker name: the epoch at the last check. */
  private seen = new Map<string, number>();

  constructor(
    private readonly host: Pick<Host, 'log'>,
    private readonly scope: Scope,
    private readonly deps: SetEpochBumperDeps,
  ) {}

  start(): void {
    const { scope } = this;
    scope.timers.every(CHECK_INTERVAL_MS, () => scope.spawn('check adopted SyncStateSets', () => this.check()));
  }

  private async check(): Promise<void> {
    const { machine } = this.deps;
    const before = this.seen;
    this.seen = new Map();
    for (const group of [...machine.groups.values()].filter((one) => this.mayBeIgnored(one))) {
      this.scope.throwIfEnded();
      const { brokerName, syncStateSetEpoch } = group;
      if (before.get(brokerName) === syncStateSetEpoch) {
        await this.raise(group).catch((error: unknown) => {
          this.host.log.warn({ brokerName, ...errorFields(error) }, 'the epoch of a SyncStateSet could not be raised');
        });
      }
      this.seen.set(brokerName, machine.groups.get(brokerName)?.syncStateSetEpoch ?? 0);
    }
  }

  private mayBeIgnored({
    clusterName,
    brokerName,
    masterBrokerId,
    replicas,
    isUnchangedSinceAdoption,
    syncStateSetEpoch,
  }: ReplicaGroupState): boolean {
    if (isUnchangedSinceAdoption !== true || masterBrokerId === undefined || syncStateSetEpoch >= HIGHEST_EPOCH) {
      return false;
    }
    // A BatonMQ master takes any set of a new master epoch.
    if (replicas.get(masterBrokerId)?.acceptsElections === true) return false;
    const living = [...replicas.keys()].filter((brokerId) =>
      this.deps.liveness.isAlive({ clusterName, brokerName, brokerId }),
    );
    return living.includes(masterBrokerId) && living.length > 1;
  }

  private async raise(group: ReplicaGroupState): Promise<void> {
    const { clusterName, brokerName, masterBrokerId, masterEpoch, highestBrokerId, syncStateSetEpoch } = group;
    this.host.log.warn(
      { brokerName, masterBrokerId, syncStateSetEpoch },
      'the master has not applied its SyncStateSet; raising the epoch',
    );
    await this.deps.executor.decide({
      kind: 'adoptBrokers',
      overwrite: true,
      clusterName,
      brokerName,
      masterBrokerId,
      masterEpoch,
      highestBrokerId,
      replicas: [...group.replicas.values()],
      syncStateSet: group.syncStateSet,
      syncStateSetEpoch,
      syncStateSetEpochStep: syncStateSetEpoch,
      live: this.deps.liveness.view(brokerName),
    });
  }
}
