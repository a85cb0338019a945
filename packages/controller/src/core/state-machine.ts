import { textOf } from '@batonmq/host';
import { ResponseCode } from '@batonmq/remoting';
import { adoptBrokers } from './adopt-brokers';
import { alterSyncStateSet } from './alter-sync-state-set';
import { applyBrokerId } from './apply-broker-id';
import { brokenInvariant, type ReplicaGroupState, type ReplicaGroups } from './replica-group-state';
import { cleanBrokerData } from './clean-broker-data';
import { decodeCommand, type Command } from './command';
import { succeed, type Decision, type Outcome } from './decision';
import { decideElection } from './elect-master';
import { applyEvent, type Event } from './event';
import { registerBroker } from './register-broker';
import { ElectionHistory } from './election-history';
import { PastStates, type DecisionState } from './past-states';
import { decodeSnapshot, encodeSnapshot } from './snapshot';

/** Receives an event and the resulting group; undefined if the group was removed. */
export type EventListener = (event: Event, group: ReplicaGroupState | undefined) => void;

/** A committed command that has thrown an exception, whose text is `error`. */
export interface ApplyFailure extends Pick<Command, 'kind' | 'brokerName'> {
  readonly index: number;
  readonly error: string;
}

/**
 * The deterministic, replicated state of the controllers. A command holds the request and the leader's liveness view.
 * It is validated when applied, so validation sees all earlier changes (controller.md 2.3, 4).
 * @source ReplicasInfoManager
 */
export class ControllerStateMachine {
  private table = new Map<string, ReplicaGroupState>();
  private history = new ElectionHistory();
  private cleanedAlive: ReadonlySet<string> = new Set();
  private past = new PastStates();
  private readonly listeners: EventListener[] = [];
  private readonly failureListeners: ((failure: ApplyFailure) => void)[] = [];

  /** The replica groups by broker name, as of the last applied command. */
  get groups(): ReplicaGroups {
    return this.table;
  }

  /**
   * Whether adoption is allowed without enableAdoptBrokers: this group or all existing ones were adopted, or this group
   * was removed while it had live brokers.
   */
  mayAdopt(brokerName: string): boolean {
    if (this.table.get(brokerName)?.adopted === true) return true;
    return this.cleanedAlive.has(brokerName) || [...this.table.values()].every(({ adopted }) => adopted === true);
  }

  /** Recent elections, outages and SyncStateSet changes of each cluster. */
  get elections(): ElectionHistory {
    return this.history;
  }

  /** Calls `listener` after each applied event, in order, but not on `restore`. It must not throw. */
  onEvent(listener: EventListener): void {
    this.listeners.push(listener);
  }

  /** Calls `listener` for each exception while a command is applied. It must not throw. */
  onFailure(listener: (failure: ApplyFailure) => void): void {
    this.failureListeners.push(listener);
  }

  /** See {@link PastStates.at}. */
  stateAt(index: number, appliedIndex: number): DecisionState | undefined {
    return this.past.at(index, appliedIndex, { groups: this.table, cleaned: this.cleanedAlive });
  }

  /** Dry run: the outcome and events of a command in the current state. */
  decide(command: Command): Decision {
    const group = this.table.get(command.brokerName);
    switch (command.kind) {
      case 'alterSyncStateSet':
        return alterSyncStateSet(group, command);
      case 'electMaster':
      case 'designateMaster':
      case 'acceptElection':
      case 'declineElection':
      case 'resignMaster':
      case 'passOverMaster':
        return decideElection(group, command);
      case 'registerBroker':
        return registerBroker(group, command);
      case 'applyBrokerId':
        return applyBrokerId(group, command, this.groups.size);
      case 'cleanBrokerData':
        return cleanBrokerData(group, command);
      case 'adoptBrokers':
        return adoptBrokers(group, command);
      case 'observe':
        return succeed({});
      default:
        return command satisfies never;
    }
  }

  /**
   * Applies an encoded command; see {@link decodeOutcome}. An invalid command yields SYSTEM_ERROR.
   * @throws ControllerError COMMAND_UNSUPPORTED
   */
  apply(data: Buffer, index = 0): Buffer {
    const command = decodeCommand(data);
    const decision = command === undefined ? failed('not a command') : this.attempt(command, index);
    return encodeOutcome(decision.outcome);
  }

  /** Serializes the replicated state, including the election history, as JSON. */
  snapshot(): Buffer {
    return encodeSnapshot({ groups: this.table, elections: this.history, cleaned: this.cleanedAlive });
  }

  /** @throws ControllerError SNAPSHOT_UNREADABLE */
  restore(snapshot: Buffer): void {
    ({ groups: this.table, elections: this.history, cleaned: this.cleanedAlive } = decodeSnapshot(snapshot));
    this.past = new PastStates();
  }

  private attempt(command: Command, index: number): Decision {
    const { kind, brokerName } = command;
    this.past.remember(index, brokerName, { groups: this.table, cleaned: this.cleanedAlive });
    try {
      const decision = this.decide(command);
      this.commit(command, decision.events);
      return decision;
    } catch (error) {
      for (const listener of this.failureListeners) listener({ index, kind, brokerName, error: textOf(error) });
      return failed(textOf(error));
    }
  }

  private commit(command: Command, events: readonly Event[]): void {
    const { brokerName } = command;
    const before = this.table.get(brokerName);
    const steps: (ReplicaGroupState | undefined)[] = [];
    let group = before;
    for (const event of events) {
      const next = applyEvent(group, event);
      const broken = next && brokenInvariant(group, next);
      if (broken !== undefined) throw new Error(`${brokerName}: ${broken}`);
      steps.push(next);
      group = next;
    }
    if (group === undefined) this.table.delete(brokerName);
    else this.table.set(brokerName, group);
    events.forEach((event, at) => this.history.record(at === 0 ? before : steps[at - 1], steps[at], event, command));
    if (command.kind === 'observe' && group !== undefined) {
      this.history.observe(group, command.observation, command.live);
    }
    this.noteCleaning(command, before, group);
    events.forEach((event, at) => this.listeners.forEach((listener) => listener(event, steps[at])));
  }

  private noteCleaning(
    command: Command,
    before: ReplicaGroupState | undefined,
    after: ReplicaGroupState | undefined,
  ): void {
    if (after !== undefined && this.cleanedAlive.has(after.brokerName)) {
      this.cleanedAlive = new Set([...this.cleanedAlive].filter((name) => name !== after.brokerName));
    }
    if (before === undefined || after !== undefined || command.kind !== 'cleanBrokerData') return;
    if (!command.live.alive.some(({ clusterName }) => clusterName === before.clusterName)) return;
    this.cleanedAlive = new Set([...this.cleanedAlive, before.brokerName].slice(-MAX_CLEANED));
  }
}

/** The oldest names are evicted beyond this limit. */
const MAX_CLEANED = 1000;

function failed(remark: string): Decision {
  return { outcome: { code: ResponseCode.SYSTEM_ERROR, remark }, events: [] };
}

function encodeOutcome(outcome: Outcome): Buffer {
  return Buffer.from(JSON.stringify(outcome), 'utf8');
}

/** Reads what {@link ControllerStateMachine.apply} returned. */
export function decodeOutcome(bytes: Buffer): Outcome {
  return JSON.parse(bytes.toString('utf8')) as Outcome;
}
