/**
 * Whose turn a load takes: a consumer group, by its name, or one kind of the broker's own work, by a symbol.
 */
export type LoadOwner = string | symbol;

/** Work that starts when it has had all its turns. It may wait for several owners, whose turns then add up. */
export interface Waiting {
  turnsLeft: number;
}

/** The waiting work of each owner, oldest first. The owner with the next turn comes first. */
type Ring<T> = Map<LoadOwner, T[]>;

/**
 * Shares the disk among the owners of loads (docs/decisions/0001).
 *
 * In order of arrival, a timer message would wait behind the backlogs of all consumers, which can take many seconds.
 * So every second turn goes to the broker's own work, however many consumer groups are waiting. Within each half, the
 * owners take turns. A half that has nothing to do leaves its turns to the other.
 */
export class Turns<T extends Waiting> {
  private readonly broker: Ring<T> = new Map();
  private readonly groups: Ring<T> = new Map();
  private isBrokersTurn = false;

  add(owner: LoadOwner, work: T): void {
    const ring = typeof owner === 'string' ? this.groups : this.broker;
    const queue = ring.get(owner);
    if (queue === undefined) ring.set(owner, [work]);
    else queue.push(work);
  }

  /** Removes and returns the work that starts next; undefined if none is waiting. */
  take(): T | undefined {
    const { broker, groups } = this;
    while (broker.size + groups.size > 0) {
      this.isBrokersTurn = groups.size === 0 || (broker.size > 0 && !this.isBrokersTurn);
      const work = giveTurn(this.isBrokersTurn ? broker : groups);
      if (work !== undefined) return work;
    }
    return undefined;
  }
}

/** Gives a turn to the first owner, who then goes last. @returns its work, if that has now had all its turns */
function giveTurn<T extends Waiting>(ring: Ring<T>): T | undefined {
  const [owner, queue] = ring.entries().next().value as [LoadOwner, T[]];
  // Work that has started in another owner's turn costs this owner nothing.
  while (queue[0]?.turnsLeft === 0) queue.shift();

  const [work] = queue;
  if (work !== undefined) work.turnsLeft--;
  const started = work?.turnsLeft === 0 ? queue.shift() : undefined;

  ring.delete(owner);
  if (queue.length > 0) ring.set(owner, queue);
  return started;
}
