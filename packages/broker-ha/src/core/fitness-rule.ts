/** Why a broker is unfit (docs/internals/replication.md, "An unfit master"). */
export interface Problem {
  readonly kind:
    | 'disk-failed'
    | 'disk-hung'
    | 'disk-full'
    | 'cannot-write'
    | 'port-closed'
    | 'unreachable'
    | 'deleting';
  /** For the log. */
  readonly reason: string;
  /** It was seen a moment ago, but not now. It is still reported, but is no reason to hand over. */
  readonly mayBeOver?: boolean;
}

/** What a broker knows about itself at one moment. */
export interface FitnessFacts {
  /** `stepped-down`: its heartbeats are suspended, whatever its role is. */
  readonly state: 'slave' | 'master' | 'handing-over' | 'stepped-down';
  readonly problem: Problem | undefined;
  /** The log has failed, or sends have waited too long for a sync. `problem` says which. */
  readonly isDiskDead: boolean;
  /** The problem has lasted for as long as a master bears it. */
  readonly isDue: boolean;
  /** The slaves in a master's set. `healthy`: enough of them acknowledge for an election without the master. */
  readonly slaves: 'none' | 'impaired' | 'healthy';
  /** The master lacks members, and needs to know whether they run. */
  readonly awaitsSlaves: boolean;
  /** Whether the controller has just named a successor; undefined if it has not been asked. */
  readonly hasSuccessor?: boolean | undefined;
}

export type FitnessDecision =
  | 'nothing'
  /** Suspend the heartbeats, so that the controllers replace this broker. That needs nothing from its disk. */
  | 'step-down'
  | 'resume-heartbeats'
  /** A handover would wait for the sends in progress, which a hung disk does not complete. */
  | 'wait-for-disk'
  /** Ask which replicas stand by, and decide again with the response. */
  | 'ask-controller'
  | 'hand-over'
  /** No replica can do better, and this master can still serve reads. */
  | 'keep-role';

/**
 * Decides what a broker does about its fitness. Pure. The first row that applies decides.
 *
 * | state | condition | decision |
 * |---|---|---|
 * | stepped-down | the disk works again | resume-heartbeats |
 * | slave | the disk has failed | step-down |
 * | master, handing-over | the disk has failed, and the set has a slave | step-down |
 * | master, handing-over | the disk hangs, and the slaves are healthy | step-down |
 * | master | the disk hangs | wait-for-disk |
 * | master | not asked yet: a handover is due, a deletion waits, or slaves are awaited | ask-controller |
 * | master | it has a problem, and no successor | keep-role |
 * | master | a handover is due, and it has a successor | hand-over |
 * | any | otherwise | nothing |
 */
export function decideFitness(facts: FitnessFacts): FitnessDecision {
  const { state, problem, isDiskDead, hasSuccessor } = facts;
  if (state === 'stepped-down') return isDiskDead ? 'nothing' : 'resume-heartbeats';
  if (isDiskDead && mayStepDown(facts)) return 'step-down';
  if (state !== 'master') return 'nothing';
  if (problem?.kind === 'disk-hung') return 'wait-for-disk';

  if (hasSuccessor === undefined) return needsController(facts) ? 'ask-controller' : 'nothing';
  if (problem === undefined) return 'nothing';
  if (!hasSuccessor) return 'keep-role';
  return isHandoverDue(facts) ? 'hand-over' : 'nothing';
}

function mayStepDown({ state, problem, slaves }: FitnessFacts): boolean {
  return problem?.kind === 'disk-failed' ? state === 'slave' || slaves !== 'none' : slaves === 'healthy';
}

/** A deletion asks at once, because it need not wait at all if there is no successor. */
function needsController(facts: FitnessFacts): boolean {
  return isHandoverDue(facts) || facts.problem?.kind === 'deleting' || facts.awaitsSlaves;
}

function isHandoverDue({ problem, isDue }: FitnessFacts): boolean {
  return isDue && problem !== undefined && problem.mayBeOver !== true;
}
