import { textOf, type Host, type Scope } from '@batonmq/host';
import type { Consensus } from '../consensus';
import type { ReplicaGroupState } from '../core/replica-group-state';
import { encodeCommand, type Observation } from '../core/command';
import { mayBeAlive } from '../core/live-view';
import type { ControllerStateMachine } from '../core/state-machine';
import type { BrokerLiveness } from './broker-liveness';

export interface HistoryRecorderDeps {
  readonly machine: ControllerStateMachine;
  readonly liveness: BrokerLiveness;
  readonly consensus: Pick<Consensus, 'propose'>;
}

const SCAN_INTERVAL_MS = 1000;
const PROPOSAL_TIMEOUT_MS = 3000;

/**
 * Adds to the history what changes no group: outages without an election, and truncations. One instance serves one term
 * as leader. It proposes one entry at a time, and an outage only after a second, so that no election waits for it.
 */
export class HistoryRecorder {
  /** Master epoch by broker name, of the groups whose master was missing in the last scan. */
  private missing = new Map<string, number>();
  private readonly waiting = new Set<string>();
  private isBusy = false;

  constructor(
    private readonly host: Pick<Host, 'log'>,
    private readonly scope: Scope,
    private readonly deps: HistoryRecorderDeps,
  ) {}

  start(): void {
    this.scope.timers.every(SCAN_INTERVAL_MS, () => this.scan());
  }

  /** Ends an outage without waiting for the next scan, so that its duration is exact. */
  appeared(brokerName: string): void {
    const group = this.deps.machine.groups.get(brokerName);
    if (group !== undefined && this.newsOf(group)?.kind === 'masterReturned') this.waiting.add(brokerName);
    this.drain();
  }

  private scan(): void {
    const missing = new Map<string, number>();
    for (const group of this.deps.machine.groups.values()) {
      if (this.isMasterMissing(group)) missing.set(group.brokerName, group.masterEpoch);
      if (this.newsOf(group) !== undefined) this.waiting.add(group.brokerName);
    }
    this.missing = missing;
    this.drain();
  }

  private isMasterAlive({ clusterName, brokerName, masterBrokerId: brokerId }: ReplicaGroupState): boolean {
    return brokerId !== undefined && this.deps.liveness.isAlive({ clusterName, brokerName, brokerId });
  }

  private isMasterMissing(group: ReplicaGroupState): boolean {
    if (group.masterBrokerId === undefined || this.isMasterAlive(group)) return false;
    return !mayBeAlive(this.deps.liveness.view(group.brokerName), group, group.masterBrokerId);
  }

  private newsOf(group: ReplicaGroupState): Observation | undefined {
    const { brokerName, masterEpoch } = group;
    const seen: Observation[] = [];
    if (this.isMasterAlive(group)) {
      seen.push({ kind: 'masterReturned', masterEpoch });
    } else if (this.missing.get(brokerName) === masterEpoch && this.isMasterMissing(group)) {
      seen.push({ kind: 'outage', masterEpoch });
    }
    for (const { brokerId, ...report } of this.deps.liveness.heartbeatsOf(brokerName)) {
      const { truncatedEpoch: epoch, truncatedBytes: bytes = 0, truncatedConfirmedBytes: confirmedBytes = 0 } = report;
      if (epoch !== undefined) seen.push({ kind: 'truncation', brokerId, epoch, bytes, confirmedBytes });
    }
    return seen.find((one) => this.deps.machine.elections.wouldRecord(group, one));
  }

  private drain(): void {
    if (this.isBusy || this.waiting.size === 0) return;
    this.isBusy = true;
    void this.proposeAll()
      .catch((error: unknown) => this.host.log.info({ error: textOf(error) }, 'postponing an entry of the history'))
      .finally(() => {
        this.isBusy = false;
      });
  }

  private async proposeAll(): Promise<void> {
    const { machine, liveness, consensus } = this.deps;
    for (const brokerName of this.waiting) {
      this.waiting.delete(brokerName);
      const group = machine.groups.get(brokerName);
      const observation = group && this.newsOf(group);
      if (observation === undefined || this.scope.hasEnded) continue;
      const command = encodeCommand({ kind: 'observe', brokerName, observation, live: liveness.view(brokerName) });
      await consensus.propose(command, PROPOSAL_TIMEOUT_MS);
    }
  }
}
