import type { Host, Scope } from '@batonmq/host';
import { Backoff } from '@batonmq/host/internals';
import { ResponseCode, type RemotingClient } from '@batonmq/remoting';
import type { ReplicaGroupState } from '../core/replica-group-state';
import { preferredOver } from '../core/master-priority';
import type { ControllerStateMachine } from '../core/state-machine';
import type { BrokerLiveness } from './broker-liveness';
import type { CommandExecutor } from './command-executor';
import { requestMasterTransfer } from './master-transfer';

export interface PreferredMastersDeps {
  readonly machine: ControllerStateMachine;
  readonly liveness: BrokerLiveness;
  readonly executor: CommandExecutor;
  readonly client: Pick<RemotingClient, 'invoke'>;
  readonly enabled: () => boolean;
}

const CHECK_INTERVAL_MS = 5000;
/** How long a group must be unchanged; doubled after each transfer attempt. */
const STABLE_MS = { min: 30_000, max: 3_600_000, halfLifeMs: 3_600_000 };

interface StablePeriod {
  readonly masterEpoch: number;
  readonly syncStateSetEpoch: number;
  sinceMs: number;
  readonly neededMs: Backoff;
}

/** Transfers the master role back to preferred brokers that have caught up, one healthy group at a time. */
export class PreferredMasters {
  private readonly stablePeriods = new Map<string, StablePeriod>();
  private busy = false;

  constructor(
    private readonly host: Pick<Host, 'clock' | 'log'>,
    private readonly scope: Scope,
    private readonly deps: PreferredMastersDeps,
  ) {}

  start(): void {
    const { scope } = this;
    scope.timers.every(CHECK_INTERVAL_MS, () => scope.spawn('elect the preferred broker', () => this.check()));
  }

  private async check(): Promise<void> {
    const { machine, enabled } = this.deps;
    if (!enabled()) return this.stablePeriods.clear();
    if (this.busy) return;
    this.busy = true;
    try {
      for (const group of machine.groups.values()) {
        const successor = this.isStable(group)
          ? preferredOver(group, this.deps.liveness.view(group.brokerName))
          : undefined;
        if (successor !== undefined) return await this.change(group, successor);
      }
    } finally {
      this.busy = false;
    }
  }

  private isStable({ brokerName, masterEpoch, syncStateSetEpoch }: ReplicaGroupState): boolean {
    const nowMs = this.host.clock.monotonicMs();
    const before = this.stablePeriods.get(brokerName);
    if (before?.masterEpoch === masterEpoch && before.syncStateSetEpoch === syncStateSetEpoch) {
      return nowMs - before.sinceMs >= before.neededMs.valueAt(nowMs);
    }
    const neededMs = before?.neededMs ?? new Backoff(STABLE_MS);
    this.stablePeriods.set(brokerName, { masterEpoch, syncStateSetEpoch, sinceMs: nowMs, neededMs });
    return false;
  }

  private async change(group: ReplicaGroupState, brokerId: number): Promise<void> {
    const { brokerName, masterEpoch, masterBrokerId } = group;
    const { client, executor, liveness } = this.deps;
    const period = this.stablePeriods.get(brokerName) as StablePeriod;
    period.sinceMs = this.host.clock.monotonicMs();
    period.neededMs.raise(period.sinceMs);
    const readiness = await this.scope.wait(requestMasterTransfer(client, group, brokerId));
    if (readiness.kind !== 'ready') return; // an unprepared election could fail sends or lose messages
    const { code } = await executor.decide({
      kind: 'designateMaster',
      brokerName,
      brokerId,
      unclean: false,
      ifMasterEpoch: masterEpoch,
      cause: 'preferred',
      mode: 'transferred',
      live: liveness.view(brokerName),
    });
    if (code === ResponseCode.SUCCESS) {
      this.host.log.info({ brokerName, masterBrokerId, successor: brokerId }, 'preferred broker elected master');
    }
  }
}
