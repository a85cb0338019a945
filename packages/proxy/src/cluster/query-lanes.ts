import type { Clock } from '@batonmq/host';

/** A user's concurrent queries. More would delay all others on the shared connection, including those that find a new master. */
const LANES = 4;
/** Clients have given up by then. */
const MAX_WAIT_MS = 3000;

interface LanesDeps {
  readonly clock: Pick<Clock, 'monotonicMs'>;
  turnOf(user: string): Promise<void> | undefined;
}

/** Limits the concurrent name server queries of each user. */
export class QueryLanes {
  /** By user: the end of the last query in each lane. */
  private readonly lanes = new Map<string, Promise<void>[]>();

  /** @param busy creates the error for a query that has waited too long */
  constructor(
    private readonly deps: LanesDeps,
    private readonly busy: (text: string) => Error,
  ) {}

  run<T>(user: string | undefined, query: () => Promise<T>): Promise<T> {
    const { clock } = this.deps;
    if (user === undefined) return query();
    const lanes = this.lanes.get(user) ?? [];
    const deadlineMs = clock.monotonicMs() + MAX_WAIT_MS;
    const resume = async (): Promise<T> => {
      await this.deps.turnOf(user);
      if (clock.monotonicMs() <= deadlineMs) return query();
      throw this.busy('system busy: too many route queries of this user; try again');
    };
    const earlier = lanes.length < LANES ? undefined : lanes.shift();
    const response = earlier?.then(resume) ?? query();
    const free = (): void => {
      if (lanes.includes(end)) void lanes.splice(lanes.indexOf(end), 1);
      if (lanes.length === 0) this.lanes.delete(user);
    };
    const end = response.then(free, free);
    lanes.push(end);
    this.lanes.set(user, lanes);
    return response;
  }
}
