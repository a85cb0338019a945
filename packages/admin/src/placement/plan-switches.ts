import type { Place } from './place';

/** A live member of a SyncStateSet. */
export interface PlacedReplica extends Place {
  readonly brokerId: number;
  readonly address: string;
  /** Its `brokerElectionPriority`. The controllers return the master role to the lowest. */
  readonly priority: number;
}

export interface PlacedGroup {
  readonly cluster: string;
  readonly brokerName: string;
  readonly master: PlacedReplica;
  readonly slaves: readonly PlacedReplica[];
}

/** A planned change of master. */
export interface MasterSwitch {
  readonly cluster: string;
  readonly brokerName: string;
  readonly from: PlacedReplica;
  readonly to: PlacedReplica;
}

/** The switches that reach a goal, and why it is not reached in the other groups. */
export interface SwitchPlan {
  readonly switches: readonly MasterSwitch[];
  readonly obstacles: readonly string[];
}

/** Moves each master in a drained place to the in-sync slave outside it whose machine has the fewest masters. */
export function planDrain(groups: readonly PlacedGroup[], isDrained: (place: Place) => boolean): SwitchPlan {
  const masters = new PlannedMasters(groups);
  const obstacles: string[] = [];
  for (const group of groups.filter(({ master }) => isDrained(master))) {
    const [best] = group.slaves
      .filter((slave) => !isDrained(slave))
      .sort((a, b) => a.priority - b.priority || masters.compareLoad(a, b));
    if (best === undefined) obstacles.push(`${group.brokerName} has no live in-sync replica elsewhere`);
    else masters.move(group, best);
  }
  return { switches: masters.switches(), obstacles };
}

/**
 * Evens out the number of masters per machine, and then per zone. Plans nothing if they are already even. Each round
 * tries to take one master off each machine, and the plan is complete when a round moves none.
 */
export function planSpread(groups: readonly PlacedGroup[]): SwitchPlan {
  const masters = new PlannedMasters(groups);
  const placeByMachine = new Map<string, Place>(groups.flatMap(replicasOf).map((one) => [one.machine, one]));
  let hasMoved: boolean;
  do {
    hasMoved = false;
    const mostLoadedFirst = [...placeByMachine.values()].sort((a, b) => masters.compareLoad(b, a));
    for (const source of mostLoadedFirst) {
      const chain = shortestChainFrom(source, masters);
      for (const { group, to } of chain) masters.move(group, to);
      if (chain.length > 0) hasMoved = true;
    }
  } while (hasMoved);
  return { switches: masters.switches(), obstacles: [] };
}

/** One step of a chain: `to` becomes the master of `group`. */
interface Move {
  readonly group: PlacedGroup;
  readonly to: PlacedReplica;
}

/**
 * Finds the fewest moves that take one master off `source` and make the distribution more even. A less loaded machine
 * may have no replica of the groups on `source`. A master then moves from `source` to B, and another one from B to C,
 * which leaves the load of B as it was. This is a breadth-first search over the machines.
 * @returns no moves if there is no such chain
 */
function shortestChainFrom(source: Place, masters: PlannedMasters): Move[] {
  const visited = new Set([source.machine]);
  const queue: { machine: string; chain: Move[] }[] = [{ machine: source.machine, chain: [] }];
  for (let next = queue.shift(); next !== undefined; next = queue.shift()) {
    for (const move of movesFrom(next.machine, masters)) {
      const { machine } = move.to;
      if (visited.has(machine)) continue;
      visited.add(machine);
      const chain = [...next.chain, move];
      if (masters.isMoreEvenAfterMove(source, move.to)) return chain;
      queue.push({ machine, chain });
    }
  }
  return [];
}

/** The possible moves of a machine's masters. None goes to a less preferred replica: the controllers would undo it. */
function* movesFrom(machine: string, masters: PlannedMasters): Generator<Move> {
  for (const group of masters.groupsOn(machine)) {
    for (const to of replicasOf(group)) {
      if (to.priority <= group.master.priority) yield { group, to };
    }
  }
}

const replicasOf = ({ master, slaves }: PlacedGroup): PlacedReplica[] => [master, ...slaves];

/** The master of each group after the moves planned so far. The load of a machine or zone is its number of masters. */
class PlannedMasters {
  private readonly masterByGroup = new Map<PlacedGroup, PlacedReplica>();
  private readonly groupsByMachine = new Map<string, Set<PlacedGroup>>();
  private readonly loadByZone = new Map<string | undefined, number>();
  /** A machine has one zone even if its nodes report different ones. Otherwise the search might not end. */
  private readonly zoneByMachine = new Map<string, string | undefined>();

  constructor(groups: readonly PlacedGroup[]) {
    for (const { machine, zone } of groups.flatMap(replicasOf)) this.zoneByMachine.set(machine, zone);
    for (const group of groups) this.move(group, group.master);
  }

  /** The groups whose planned master is on that machine. */
  groupsOn(machine: string): ReadonlySet<PlacedGroup> {
    return this.groupsByMachine.get(machine) ?? new Set();
  }

  /** Negative if `a` has less load than `b`. The machines are compared first, and their zones break a tie. */
  compareLoad(a: Place, b: Place): number {
    return this.machineLoad(a) - this.machineLoad(b) || this.zoneLoad(a) - this.zoneLoad(b);
  }

  /** Whether `to`, with one more master, would still have less load than `from` has now. */
  isMoreEvenAfterMove(from: Place, to: Place): boolean {
    const machineLoadAfter = this.machineLoad(to) + 1;
    if (machineLoadAfter !== this.machineLoad(from)) return machineLoadAfter < this.machineLoad(from);
    return this.zoneLoad(to) + 1 < this.zoneLoad(from);
  }

  move(group: PlacedGroup, to: PlacedReplica): void {
    const from = this.masterByGroup.get(group);
    if (from !== undefined) {
      this.groupsByMachine.get(from.machine)?.delete(group);
      this.addZoneLoad(from, -1);
    }
    this.masterByGroup.set(group, to);
    this.groupsByMachine.getOrInsertComputed(to.machine, () => new Set()).add(group);
    this.addZoneLoad(to, 1);
  }

  /** One switch for each group whose planned master is in another place than its current one. */
  switches(): MasterSwitch[] {
    return [...this.masterByGroup]
      .filter(([{ master }, to]) => to.machine !== master.machine || to.zone !== master.zone)
      .map(([{ cluster, brokerName, master }, to]) => ({ cluster, brokerName, from: master, to }));
  }

  private machineLoad({ machine }: Place): number {
    return this.groupsOn(machine).size;
  }

  private zoneLoad({ machine }: Place): number {
    return this.loadByZone.get(this.zoneByMachine.get(machine)) ?? 0;
  }

  private addZoneLoad(place: Place, change: number): void {
    this.loadByZone.set(this.zoneByMachine.get(place.machine), this.zoneLoad(place) + change);
  }
}
