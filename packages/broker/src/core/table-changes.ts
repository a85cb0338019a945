import type { Host } from '@batonmq/host';
import { RequestRejected, ResponseCode } from '@batonmq/remoting';
import type { Sender, Tenants } from './tenants';

/** Each deleted name is searched for in the tables of all users. */
const ROWS_PER_SLICE = 1_000_000;
const MAX_NAMES_PER_SLICE = 64;
/** A change that takes longer is followed by a pause of the excess. */
const QUICK_MS = 100;
const MAX_PAUSE_MS = 1000;
/** Tools give up after 5 s. A later deletion could hit a topic that was created again. */
const MAX_WAIT_MS = 3000;
const UNFINISHED = "system busy: this user's earlier administrative changes are not finished; try again";

/**
 * Paces the deletions, offset resets, forbidden topics, request modes and static topic mappings of each user.
 * Every replica applies their records between messages, outside any
 * user's share of CPU time. Without access control, changes run at once and in one piece.
 */
export class TableChanges {
  /** Resolves when the user's next change may start. */
  private readonly tails = new Map<string, Promise<void>>();

  constructor(
    private readonly host: Pick<Host, 'clock' | 'timers'>,
    private readonly tenants: Pick<Tenants, 'userOf' | 'holding'>,
    private readonly rowCount: () => number,
  ) {}

  /**
   * Runs a change after the user's earlier ones. If there are none it starts in this tick, before the connection's next request.
   * @param change resolves when it is applied. It awaits `pause` between its records
   * @throws RequestRejected SYSTEM_BUSY if it would wait too long; what `change` throws
   */
  run<T>(sender: Sender, change: (pause: () => Promise<void>) => Promise<T>): Promise<T> {
    const { clock, timers } = this.host;
    const user = this.tenants.userOf(sender.request);
    if (user === undefined) return change(async () => {});
    return this.tenants.holding(sender, async () => {
      const arrivedMs = clock.monotonicMs();
      let beganMs = arrivedMs;
      const pause = async (): Promise<void> => {
        const pauseMs = Math.min(Math.max(clock.monotonicMs() - beganMs - QUICK_MS, 0), MAX_PAUSE_MS);
        await new Promise<void>((resolve) => void timers.after(pauseMs, resolve));
        beganMs = clock.monotonicMs();
      };
      const start = (): Promise<T> => {
        beganMs = clock.monotonicMs();
        if (beganMs - arrivedMs <= MAX_WAIT_MS) return change(pause);
        throw new RequestRejected(ResponseCode.SYSTEM_BUSY, UNFINISHED);
      };
      const result = this.tails.get(user)?.then(start) ?? change(pause);
      const tail = result.then(pause, pause).then(() => {
        if (this.tails.get(user) === tail) this.tails.delete(user);
      });
      this.tails.set(user, tail);
      return result;
    });
  }

  /** Like `run`, for a change with one record per slice. */
  runEach<Slice>(sender: Sender, slices: Iterable<Slice>, commit: (slice: Slice) => Promise<void>): Promise<void> {
    return this.run(sender, async (pause) => {
      let count = 0;
      for (const slice of slices) {
        if (count++ > 0) await pause();
        await commit(slice);
      }
    });
  }

  /** Splits the names that a request deletes, so that each part is quick to apply. */
  *slices({ request }: Sender, names: readonly string[]): Generator<readonly string[]> {
    const isPaced = this.tenants.userOf(request) !== undefined;
    const size = isPaced ? Math.min(Math.ceil(ROWS_PER_SLICE / this.rowCount()), MAX_NAMES_PER_SLICE) : names.length;
    for (let at = 0; at < names.length; at += size) yield names.slice(at, at + size);
  }
}
