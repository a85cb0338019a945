import { codeOf, errorFields, textOf, type Cancel, type Host, type Scope } from '@batonmq/host';
import { Backoff } from '@batonmq/host/internals';
import { ResponseCode } from '@batonmq/remoting';
import type { ElectionCommand } from '../core/command';
import type { ReplicaGroupState } from '../core/replica-group-state';
import { automaticElection, electionCommand, passOverCommand } from '../core/elect-master';
import type { BrokerKey } from '../core/liveness-table';
import { mayBeAlive } from '../core/live-view';
import type { ControllerStateMachine } from '../core/state-machine';
import type { Consensus } from '../consensus';
import type { BrokerLiveness } from './broker-liveness';
import type { CommandExecutor } from './command-executor';
import type { ControllerCounters } from './counters';

/** Read on each use, so that configuration updates apply. */
export interface FailoverSettings {
  readonly electMasterMaxRetryCount: number;
  readonly enableElectUncleanMaster: boolean;
  readonly scanInactiveMasterInterval: number;
}

interface AcceptanceTimer {
  readonly masterEpoch: number;
  /** The number of brokers before this one that were elected and did not accept. */
  readonly replacements: number;
  readonly cancel: Cancel;
}

const ATTEMPT_TIMEOUT_MS = 3000;
/**
 * How often a group with live brokers but no master is examined. A returning broker normally requests an election
 * itself.
 */
const REEXAMINE_MS = 1000;
const MAX_ELECTIONS_AT_ONCE = 256;
/** Time for an elected broker to accept; doubled after each replacement. */
const ACCEPT_TIMEOUT_MS = { min: 5000, max: 80_000 };

/**
 * Automatic elections by the controller leader (controller.md 5.3). An election is proposed in the tick in which the
 * master's connection closes; periodic scans are a fallback. One instance serves one term as leader.
 */
export class Failover {
  /** Groups queued for examination. */
  private readonly waiting = new Set<string>();
  private readonly running = new Set<string>();
  /** Groups that will be examined after `REEXAMINE_MS`. */
  private readonly scheduled = new Set<string>();
  /** Groups whose elected master has not accepted. */
  private readonly provisional = new Map<string, AcceptanceTimer>();

  constructor(
    private readonly host: Pick<Host, 'log'>,
    private readonly scope: Scope,
    private readonly machine: ControllerStateMachine,
    private readonly liveness: BrokerLiveness,
    private readonly consensus: Consensus,
    private readonly executor: CommandExecutor,
    private readonly settings: () => FailoverSettings,
    private readonly counters: ControllerCounters,
  ) {}

  start(): void {
    const listenMs = this.liveness.startGracePeriod();
    for (const group of this.machine.groups.values()) this.changed(group);
    const { timers } = this.scope;
    timers.every(this.settings().scanInactiveMasterInterval, () => this.scan());
    timers.after(listenMs + 1, () => this.scan());
    // Wait until the entries of earlier leaders are applied.
    this.consensus.readIndex(ATTEMPT_TIMEOUT_MS).then(
      () => this.scan(),
      (error: unknown) =>
        this.host.log.info({ error: textOf(error) }, 'the first scan for inactive masters is postponed'),
    );
  }

  lost(brokers: readonly BrokerKey[]): void {
    for (const { clusterName, brokerName, brokerId } of brokers) {
      const group = this.machine.groups.get(brokerName);
      const wasMaster = group?.masterBrokerId === brokerId && group.clusterName === clusterName;
      this.host.log.info(
        { clusterName, brokerName, brokerId, wasMaster },
        'Controller Manager received broker inactive event',
      );
      if (!wasMaster) continue;
      this.examine(brokerName);
      const { events, outcome } = this.machine.decide(this.election(group));
      if (events.length === 0) this.host.log.warn({ brokerName, reason: outcome.remark }, 'cannot replace the master');
    }
  }

  appeared({ brokerName }: BrokerKey): void {
    this.examineLater(brokerName);
  }

  /** A heartbeat or the end of a short wait can make an election possible, without any event that would start it. */
  private examineLater(brokerName: string): void {
    const group = this.machine.groups.get(brokerName);
    if (this.scheduled.has(brokerName) || group === undefined || !this.lacksMaster(group)) return;
    if (this.liveness.view(brokerName).alive.length === 0) return;
    this.scheduled.add(brokerName);
    this.scope.timers.after(REEXAMINE_MS, () => {
      this.scheduled.delete(brokerName);
      this.examine(brokerName);
    });
  }

  /** Call after each committed change. Each election restarts the acceptance timer; an acceptance cancels it. */
  changed({ brokerName, masterEpoch, phase }: ReplicaGroupState): void {
    if (phase.kind === 'vacant') this.examineLater(brokerName);
    const pending = this.provisional.get(brokerName);
    if (phase.kind === 'provisional' && pending?.masterEpoch === masterEpoch) return;
    pending?.cancel();
    if (phase.kind !== 'provisional') {
      this.provisional.delete(brokerName);
      return;
    }
    this.await(brokerName, masterEpoch, pending === undefined ? 0 : pending.replacements + 1);
  }

  private await(brokerName: string, masterEpoch: number, replacements: number): void {
    const timeoutMs = Backoff.after(replacements, ACCEPT_TIMEOUT_MS);
    const cancel = this.scope.timers.after(timeoutMs, () => {
      const group = this.machine.groups.get(brokerName);
      if (group?.masterEpoch !== masterEpoch || group.phase.kind !== 'provisional') return;
      this.await(brokerName, masterEpoch, replacements);
      const command = passOverCommand(group, this.liveness.electionView(group));
      if (this.running.has(brokerName) || this.machine.decide(command).events.length === 0) return;
      const fields = { brokerName, masterBrokerId: group.masterBrokerId, masterEpoch, waitedMs: timeoutMs };
      this.host.log.warn(fields, 'elected broker did not accept the master role; electing another');
      this.run(brokerName, command);
    });
    this.provisional.set(brokerName, { masterEpoch, replacements, cancel });
  }

  /** Elects a master for a group that has none, or a dead one, if that would change anything. */
  examine(brokerName: string): void {
    if (this.scope.hasEnded) return;
    if (this.running.has(brokerName) || this.running.size >= MAX_ELECTIONS_AT_ONCE) {
      this.waiting.add(brokerName);
      return;
    }
    const command = this.wanted(brokerName);
    if (command === undefined) this.examineLater(brokerName);
    else this.run(brokerName, command);
  }

  private run(brokerName: string, command: ElectionCommand): void {
    this.running.add(brokerName);
    void this.elect(brokerName, command).finally(() => {
      this.running.delete(brokerName);
      const next = [...this.waiting].slice(0, MAX_ELECTIONS_AT_ONCE - this.running.size);
      for (const name of next) this.waiting.delete(name);
      for (const name of next) this.examine(name);
    });
  }

  private scan(): void {
    for (const brokerName of this.machine.groups.keys()) this.examine(brokerName);
  }

  private lacksMaster(group: ReplicaGroupState): boolean {
    const { clusterName, brokerName, masterBrokerId, masterEpoch } = group;
    if (masterBrokerId === undefined) return masterEpoch > 0;
    if (this.liveness.isContested({ clusterName, brokerName, brokerId: masterBrokerId })) return false;
    return !mayBeAlive(this.liveness.view(brokerName), group, masterBrokerId);
  }

  /** The election that would change something now. */
  private wanted(brokerName: string): ElectionCommand | undefined {
    const group = this.machine.groups.get(brokerName);
    if (group === undefined || !this.lacksMaster(group)) return undefined;
    return automaticElection(group, this.liveness.electionView(group), this.settings().enableElectUncleanMaster);
  }

  private election(group: ReplicaGroupState): ElectionCommand {
    return electionCommand(group, this.liveness.electionView(group), this.settings().enableElectUncleanMaster);
  }

  private async elect(brokerName: string, first: ElectionCommand): Promise<void> {
    let command: ElectionCommand | undefined = first;
    for (let attempt = 1; command !== undefined && !this.scope.hasEnded; attempt++) {
      try {
        const outcome = await this.executor.propose(command, ATTEMPT_TIMEOUT_MS);
        this.counters.elected(brokerName, outcome);
        if (outcome.code === ResponseCode.SUCCESS) {
          this.host.log.info({ brokerName, ...outcome.header }, `Elect a new master in broker-set: ${brokerName} done`);
        } else {
          this.host.log.warn(
            { brokerName, code: outcome.code, remark: outcome.remark },
            'Failed to elect a new master for broker-set',
          );
        }
        return;
      } catch (error) {
        const fields = { brokerName, attempt, ...errorFields(error) };
        this.host.log.warn(fields, 'Failed to elect a new master for broker-set');
        const isFatal = codeOf(error) === 'NOT_LEADER' || codeOf(error) === 'STOPPED';
        if (isFatal || attempt >= this.settings().electMasterMaxRetryCount) return;
        command = this.wanted(brokerName);
      }
    }
  }
}
