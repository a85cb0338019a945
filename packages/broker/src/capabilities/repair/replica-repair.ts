import type { DamagedRange, MessageStore } from '@batonmq/broker-store';
import { textOf, type Cancel, type Host } from '@batonmq/host';
import { Requests } from '@batonmq/protocol';
import { ResponseCode, type RemotingClient } from '@batonmq/remoting';

const TIMEOUT_MS = 5000;
/** Maximum number of queued ranges. The next scrub finds dropped ones again. */
const MAX_WAITING = 64;
/** Initial retry backoff. No peers are known right after startup. */
const FIRST_PAUSE_MS = 1000;
const LONGEST_PAUSE_MS = 60_000;

export interface ReplicaRepairDeps {
  readonly host: Pick<Host, 'log' | 'timers'>;
  readonly client: Pick<RemotingClient, 'invoke'>;
  readonly store: Pick<MessageStore, 'onDamage' | 'repair'>;
  /** Addresses of brokers that have the same log. */
  readonly peers: () => Promise<readonly string[]>;
}

/**
 * Repairs the corrupt ranges found by recovery or the scrub. Records are fetched from another replica with
 * VIEW_MESSAGE_BY_ID, which Java brokers support too. Failed ranges are retried with exponential backoff.
 */
export class ReplicaRepair {
  private waiting: DamagedRange[] = [];
  private busy = false;
  private stopped = false;
  private pauseMs = FIRST_PAUSE_MS;
  private cancelPause: Cancel = () => {};
  private stopListening = (): void => {};

  constructor(private readonly deps: ReplicaRepairDeps) {}

  start(): void {
    this.stopListening = this.deps.store.onDamage((range) => {
      const isKnown = this.waiting.some(({ from, to }) => from === range.from && to === range.to);
      if (isKnown || this.waiting.length >= MAX_WAITING) return;
      this.waiting.push(range);
      this.pauseMs = FIRST_PAUSE_MS;
      void this.repairAll();
    });
  }

  stop(): void {
    this.stopped = true;
    this.stopListening();
    this.cancelPause();
    this.waiting.length = 0;
  }

  private async repairAll(): Promise<void> {
    if (this.busy) return;
    this.busy = true;
    this.cancelPause();
    const left: DamagedRange[] = [];
    for (let range = this.waiting[0]; range !== undefined && !this.stopped; range = this.waiting[0]) {
      if (!(await this.repair(range))) left.push(range);
      this.waiting.shift();
    }
    this.busy = false;
    if (this.stopped || left.length === 0) return;
    this.waiting = left;
    this.cancelPause = this.deps.host.timers.after(this.pauseMs, () => void this.repairAll());
    this.pauseMs = Math.min(2 * this.pauseMs, LONGEST_PAUSE_MS);
  }

  /** @returns whether the whole range was repaired */
  private async repair(range: DamagedRange): Promise<boolean> {
    const { host, store, peers } = this.deps;
    try {
      // Partial repairs are kept, so several peers can contribute.
      for (const peer of await peers()) {
        const end = await store.repair(range, (offset) => this.recordOf(peer, offset));
        if (end < range.to) continue;
        host.log.warn({ ...range, peer }, 'repaired corrupt commit log range from replica');
        return true;
      }
      host.log.warn({ ...range }, 'no in-sync replica can repair the commit log; retrying');
    } catch (error) {
      host.log.error({ ...range, error: textOf(error) }, 'commit log repair failed; retrying');
    }
    return false;
  }

  private async recordOf(peer: string, offset: number): Promise<Buffer | undefined> {
    if (this.stopped) return undefined;
    const request = Requests.ViewMessageById.request({ offset, forRepair: true });
    try {
      const response = await this.deps.client.invoke(peer, request, TIMEOUT_MS);
      return response.code === ResponseCode.SUCCESS ? response.body : undefined;
    } catch (error) {
      this.deps.host.log.debug({ peer, offset, error: textOf(error) }, 'failed to fetch record from replica');
      return undefined;
    }
  }
}
