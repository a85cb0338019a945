import type { Host } from '@batonmq/host';
import { RequestRejected, ResponseCode, type Peer, type RemotingCommand } from '@batonmq/remoting';
import { entryBytes } from '@batonmq/remoting/internals';
import type { Tenants } from './tenants';

/** Each deleted name is searched for in the tables of all users. */
const ROWS_PER_SLICE = 1_000_000;
const MAX_NAMES_PER_SLICE = 64;
/** A change that takes longer is followed by a pause of the excess. */
const QUICK_MS = 100;
const MAX_PAUSE_MS = 1000;
/** Tools give up after 5 s. A later deletion could hit a topic that was created again. */
const MAX_WAIT_MS = 3000;

export interface Sender {
  readonly request: RemotingCommand;
  readonly peer: Peer;
}

/**
 * Paces the deletions and offset resets of each user. Every replica applies their records between messages, outside any
 * user's share of CPU time. Without access control, changes run at once and in one piece.
 */
export class TableChanges {
  /** Resolves when the user's next change may start. */
  private readonly tails = new Map<string, Promise<void>>();

  constructor(
    private readonly host: Pick<Host, 'clock' | 'timers'>,
    private readonly tenants: Pick<Tenants, 'userOf' | 'holderOf'>,
    private readonly rowCount: () => number,
  ) {}

  /**
   * Runs a change after the user's earlier ones.
   * @param change resolves when it is applied. It awaits `pause` between its records
   * @throws RequestRejected SYSTEM_BUSY if it would wait too long; what `change` throws
   */
  run<T>({ request, peer }: Sender, change: (pause: () => Promise<void>) => Promise<T>): Promise<T> {
    const { clock, timers } = this.host;
    const user = this.tenants.userOf(request);
    if (user === undefined) return change(async () => {});
    const held = this.tenants.holderOf(request, peer).reserve(entryBytes(request));
    const arrivedMs = clock.monotonicMs();
    let beganMs = arrivedMs;
    const begin = (): void => void (beganMs = clock.monotonicMs());
    const pause = (): Promise<void> => {
      const pauseMs = Math.min(Math.max(clock.monotonicMs() - beganMs - QUICK_MS, 0), MAX_PAUSE_MS);
      return new Promise<void>((resolve) => void timers.after(pauseMs, resolve)).then(begin);
    };
    const result = Promise.resolve(this.tails.get(user))
      .then(begin)
      .then(() => {
        if (beganMs - arrivedMs <= MAX_WAIT_MS) return change(pause);
        throw new RequestRejected(
          ResponseCode.SYSTEM_BUSY,
          "system busy: this user's earlier deletions or resets are not finished; try again",
        );
      });
    const tail = result.then(pause, pause).then(() => {
      held.release();
      if (this.tails.get(user) === tail) this.tails.delete(user);
    });
    this.tails.set(user, tail);
    return result;
  }

  /** Splits the names that a request deletes, so that each part is quick to apply. */
  *slices({ request }: Sender, names: readonly string[]): Generator<readonly string[]> {
    const isPaced = this.tenants.userOf(request) !== undefined;
    const size = isPaced ? Math.min(Math.ceil(ROWS_PER_SLICE / this.rowCount()), MAX_NAMES_PER_SLICE) : names.length;
    for (let at = 0; at < names.length; at += size) yield names.slice(at, at + size);
  }
}
