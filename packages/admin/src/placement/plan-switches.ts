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
  const masters = new Masters(groups);
  const obstacles: string[] = [];
  for (const group of groups.filter(({ master }) => isDrained(master))) {
    const [best] = group.slaves
      .filter((slave) => !isDrained(slave))
      .sort((a, b) => a.priority - b.priority || masters.compare(a, b, 0));
    if (best === undefined) obstacles.push(`${group.brokerName} has no live in-sync replica elsewhere`);
    else masters.move(group, best);
  }
  return { switches: masters.switches(), obstacles };
}

/** Evens out the number of masters per machine, and then per zone. Plans nothing if they are already even. */
export function planSpread(groups: readonly PlacedGroup[]): SwitchPlan {
  const masters = new Masters(groups);
  const places = new Map(groups.flatMap(({ master, slaves }) => [master, ...slaves]).map((one) => [one.machine, one]));
  for (let hasMoved = true; hasMoved;) {
    hasMoved = false;
    for (const place of [...places.values()].sort((a, b) => masters.compare(b, a, 0))) {
      if (relieve(masters, place)) hasMoved = true;
    }
  }
  return { switches: masters.switches(), obstacles: [] };
}

/**
 * Moves one master off a machine, if that makes the distribution more even. A less loaded machine may have no replica
 * of its groups, so this searches for the shortest chain of switches, which leaves the machines in between as they
 * were.
 */
function relieve(masters: Masters, source: Place): boolean {
  const chains = new Map<string, (readonly [PlacedGroup, PlacedReplica])[]>([[source.machine, []]]);
  for (const [machine, before] of chains) {
    for (const group of masters.on(machine)) {
      for (const replica of [group.master, ...group.slaves]) {
        if (chains.has(replica.machine) || replica.priority > group.master.priority) continue;
        const chain = [...before, [group, replica] as const];
        chains.set(replica.machine, chain);
        if (masters.compare(replica, source, 1) >= 0) continue;
        for (const step of chain) masters.move(...step);
        return true;
      }
    }
  }
  return false;
}

/** The planned master of each group. */
class Masters {
  private readonly planned = new Map<PlacedGroup, PlacedReplica>();
  private readonly byMachine = new Map<string, Set<PlacedGroup>>();
  private readonly countByZone = new Map<string | undefined, number>();
  /** One per machine, so that nodes that disagree about it cannot keep the search from ending. */
  private readonly zones = new Map<string, string | undefined>();

  constructor(groups: readonly PlacedGroup[]) {
    for (const { master, slaves } of groups) {
      for (const one of [master, ...slaves]) this.zones.set(one.machine, one.zone);
    }
    for (const group of groups) this.move(group, group.master);
  }

  on(machine: string): ReadonlySet<PlacedGroup> {
    return this.byMachine.get(machine) ?? new Set();
  }

  /** Negative if `a`, with `extra` more masters, has fewer than `b`: on its machine, or else in its zone. */
  compare(a: Place, b: Place, extra: number): number {
    const zoneA = this.zones.get(a.machine);
    const zoneB = this.zones.get(b.machine);
    const byZone = zoneA === zoneB ? 0 : this.inZone(zoneA) + extra - this.inZone(zoneB);
    return this.on(a.machine).size + extra - this.on(b.machine).size || byZone;
  }

  move(group: PlacedGroup, to: PlacedReplica): void {
    const from = this.planned.get(group);
    if (from !== undefined) {
      this.byMachine.get(from.machine)?.delete(group);
      this.count(from, -1);
    }
    this.planned.set(group, to);
    this.byMachine.set(to.machine, (this.byMachine.get(to.machine) ?? new Set<PlacedGroup>()).add(group));
    this.count(to, 1);
  }

  switches(): MasterSwitch[] {
    return [...this.planned]
      .filter(([{ master }, to]) => to.machine !== master.machine || to.zone !== master.zone)
      .map(([{ cluster, brokerName, master }, to]) => ({ cluster, brokerName, from: master, to }));
  }

  private inZone(zone: string | undefined): number {
    return this.countByZone.get(zone) ?? 0;
  }

  private count({ machine }: Place, change: number): void {
    const zone = this.zones.get(machine);
    this.countByZone.set(zone, this.inZone(zone) + change);
  }
}
