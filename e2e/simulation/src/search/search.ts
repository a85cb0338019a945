import type { ControllerRules } from './controller-model';
import { Model } from './model';
import { checkRecovery, checkState } from './properties';
import type { AckRule, Bounds, State, Step } from './state';
import { StateIndex } from './state-index';

/** The acknowledgement rules that differ in what they promise. */
export const ACK_RULES = {
  'one copy': { allAckInSyncStateSet: false, inSyncReplicas: 1, minInSyncReplicas: 1 },
  'two copies': { allAckInSyncStateSet: false, inSyncReplicas: 2, minInSyncReplicas: 1 },
  'two copies, at least two members': { allAckInSyncStateSet: false, inSyncReplicas: 2, minInSyncReplicas: 2 },
  'all members': { allAckInSyncStateSet: true, inSyncReplicas: 1, minInSyncReplicas: 1 },
  'all members, at least two': { allAckInSyncStateSet: true, inSyncReplicas: 1, minInSyncReplicas: 2 },
} satisfies Record<string, AckRule>;

export interface SearchResult {
  readonly states: number;
  /** The first property that failed; undefined if all hold in every reachable state. */
  readonly violation?: string;
  /** A shortest sequence of steps that leads to the violation, each with the state after it. */
  readonly trace?: readonly string[];
}

/**
 * Visits every reachable state, breadth first.
 *
 * Recovery is checked from every state too. Each state has one successor under a fair schedule without faults, which is
 * itself a reachable state. So it suffices that every state without such a successor is healthy, and that the schedule
 * has no cycle.
 */
export function search(bounds: Bounds, rules?: Partial<ControllerRules>): SearchResult {
  const model = new Model(bounds, rules);
  const index = new StateIndex();
  /**
   * By the number of a state: from where and by which of its steps it was reached, and its successor in the fair
   * schedule.
   */
  const parents = [-1];
  const choices = [-1];
  const successors: number[] = [];
  const failure = (violation: string, number: number, ...last: number[]): SearchResult => {
    const path = last;
    for (let at = number; at > 0; at = parents[at] as number) path.unshift(choices[at] as number);
    return { states: index.size, violation, trace: traceOf(model, path) };
  };
  let level = [model.initialState()];
  index.numberOf(model.keyOf(level[0] as State));
  while (level.length > 0) {
    const nextLevel: State[] = [];
    for (const state of level) {
      const number = successors.length;
      const steps = model.stepsFrom(state);
      const progress = steps.find(({ kind }) => kind === 'progress');
      const violation = checkState(state) ?? (progress === undefined ? checkRecovery(bounds, state) : undefined);
      if (violation !== undefined) return failure(violation, number);
      const scheduled = progress ?? steps.find(({ kind }) => kind === 'start');
      successors.push(-1);
      for (const [choice, step] of steps.entries()) {
        if (step.violation !== undefined) return failure(step.violation, number, choice);
        const reached = index.numberOf(model.keyOf(step.next));
        if (step === scheduled) successors[number] = reached;
        if (reached < parents.length) continue;
        parents.push(number);
        choices.push(choice);
        nextLevel.push(step.next);
      }
    }
    level = nextLevel;
  }
  const looping = firstInCycle(successors);
  return looping === undefined ? { states: index.size } : failure('the group never comes to rest from here', looping);
}

function firstInCycle(successors: readonly number[]): number | undefined {
  const visitedFrom = new Int32Array(successors.length).fill(-1);
  for (let first = 0; first < successors.length; first++) {
    let at = first;
    for (; at >= 0 && visitedFrom[at] === -1; at = successors[at] as number) visitedFrom[at] = first;
    if (at >= 0 && visitedFrom[at] === first) return at;
  }
  return undefined;
}

function traceOf(model: Model, choices: readonly number[]): string[] {
  let state = model.initialState();
  return choices.map((choice) => {
    const { kind, name, next } = model.stepsFrom(state)[choice] as Step;
    state = next;
    const { masterEpoch, masterBrokerId = 'none', phase, syncStateSet } = next.group;
    const logs = next.replicas.map(
      ({ log, hasLostTail, process }) => `${log}${hasLostTail ? '?' : ''}${process === 'down' ? ' (down)' : ''}`,
    );
    const group = `epoch ${masterEpoch}, master ${masterBrokerId}, ${phase.kind}, set [${syncStateSet}]`;
    return `${`${kind === 'fault' ? 'FAULT: ' : ''}${name}`.padEnd(56)}${group}; logs ${logs.join(', ')}; confirmed ${next.facts.confirmed}`;
  });
}
