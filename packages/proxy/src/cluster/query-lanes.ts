import type { Clock } from '@batonmq/host';
import { RequestRejected, ResponseCode } from '@batonmq/remoting';

/** A user's concurrent name server queries. More would delay all others on the shared connection, including those that find a new master. */
const LANES = 4;
/** Clients have given up by then. */
const MAX_WAIT_MS = 3000;

interface LanesDeps {
  readonly clock: Pick<Clock, 'monotonicMs'>;
  turnOf(user: string): Promise<void> | undefined;
}

interface LanesOptions {
  /** Lanes per user. Default: those for name server queries. */
  readonly count?: number;
  /** Creates the error for a query that has waited too long. Default: SYSTEM_BUSY. */
  readonly busy?: (text: string) => Error;
}

const systemBusy = (text: string): Error => new RequestRejected(ResponseCode.SYSTEM_BUSY, text);

/** Limits the concurrent queries of each user. */
export class QueryLanes {
  /** By user: the end of the last query in each lane. */
  private readonly lanes = new Map<string, Promise<void>[]>();

  constructor(
    private readonly deps: LanesDeps,
    private readonly options: LanesOptions = {},
  ) {}

  run<T>(user: string | undefined, query: () => Promise<T>): Promise<T> {
    const { clock } = this.deps;
    const { count = LANES, busy = systemBusy } = this.options;
    if (user === undefined) return query();
    const lanes = this.lanes.get(user) ?? [];
    const deadlineMs = clock.monotonicMs() + MAX_WAIT_MS;
    const resume = async (): Promise<T> => {
      await this.deps.turnOf(user);
      if (clock.monotonicMs() <= deadlineMs) return query();
      throw busy('system busy: too many queries of this user; try again');
    };
    const earlier = lanes.length < count ? undefined : lanes.shift();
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
