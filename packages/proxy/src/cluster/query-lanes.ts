import type { Clock } from '@batonmq/host';
import { RequestRejected, ResponseCode } from '@batonmq/remoting';

/** A user's concurrent name server queries. More would delay all others on the shared connection, including those that find a new master. */
const LANES = 4;
/** Clients have given up by then. */
const MAX_WAIT_MS = 3000;
/** Per user. No other limit covers the background refreshes of a cache. */
const MAX_WAITING = 10_000;
const REJECTIONS_PER_TURN = 128;

interface Lanes {
  running: number;
  readonly waiting: { readonly deadlineMs: number; resume(hasLane: boolean): void }[];
}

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
  /** By user. */
  private readonly lanes = new Map<string, Lanes>();

  constructor(
    private readonly deps: LanesDeps,
    private readonly options: LanesOptions = {},
  ) {}

  async run<T>(user: string | undefined, query: () => Promise<T>): Promise<T> {
    if (user === undefined) return query();
    const { count = LANES, busy = systemBusy } = this.options;
    const lanes = this.lanes.get(user) ?? { running: 0, waiting: [] };
    this.lanes.set(user, lanes);
    if (lanes.running < count) lanes.running++;
    else if (!(await this.waitIn(lanes))) throw busy('system busy: too many queries of this user; try again');
    try {
      return await query();
    } finally {
      void this.handOver(user, lanes);
    }
  }

  private waitIn({ waiting }: Lanes): Promise<boolean> | false {
    const deadlineMs = this.deps.clock.monotonicMs() + MAX_WAIT_MS;
    return waiting.length < MAX_WAITING && new Promise((resume) => waiting.push({ deadlineMs, resume }));
  }

  /** Gives a lane to the first query that has not waited too long. */
  private async handOver(user: string, lanes: Lanes): Promise<void> {
    for (let expired = 0; lanes.waiting.length > 0; expired++) {
      if (expired % REJECTIONS_PER_TURN === 0) await this.deps.turnOf(user);
      const next = lanes.waiting.shift();
      const isTimely = next !== undefined && this.deps.clock.monotonicMs() <= next.deadlineMs;
      next?.resume(isTimely);
      if (isTimely) return;
    }
    if (--lanes.running === 0) this.lanes.delete(user);
  }
}
