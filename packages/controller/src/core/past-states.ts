import type { ReplicaGroupState, ReplicaGroups } from './replica-group-state';

/** The part of the replicated state that decisions read. */
export interface DecisionState {
  readonly groups: ReplicaGroups;
  /** Groups that were removed while they had live brokers. */
  readonly cleaned: ReadonlySet<string>;
}

/** What the command at `index` may have replaced. */
interface Replaced {
  readonly index: number;
  readonly brokerName: string;
  readonly group: ReplicaGroupState | undefined;
  readonly cleaned: ReadonlySet<string>;
}

const KEPT_COMMANDS = 1000;

/** Reconstructs recent states, so that controllers can be compared at one index while their log grows. */
export class PastStates {
  private readonly replaced: Replaced[] = [];

  /** Call before a command is applied. `cleaned` is kept, so it must be replaced rather than modified. */
  remember(index: number, brokerName: string, { groups, cleaned }: DecisionState): void {
    this.replaced.push({ index, brokerName, group: groups.get(brokerName), cleaned });
    if (this.replaced.length > KEPT_COMMANDS) this.replaced.shift();
  }

  /**
   * @param current the state at `appliedIndex`
   * @returns the state after the entry at `index`; undefined if that is not applied yet, or is too old
   */
  at(index: number, appliedIndex: number, current: DecisionState): DecisionState | undefined {
    const [oldest] = this.replaced;
    const firstKnownIndex = oldest === undefined ? appliedIndex : oldest.index - 1;
    if (index < firstKnownIndex || index > appliedIndex) return undefined;
    const groups = new Map(current.groups);
    let { cleaned } = current;
    for (const undone of this.replaced.filter((one) => one.index > index).reverse()) {
      if (undone.group === undefined) groups.delete(undone.brokerName);
      else groups.set(undone.brokerName, undone.group);
      cleaned = undone.cleaned;
    }
    return { groups, cleaned };
  }
}
