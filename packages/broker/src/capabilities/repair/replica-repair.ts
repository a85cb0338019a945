import type { DamagedRange, StoreDamage } from '@batonmq/broker-store';
import { errorFields, textOf, type Cancel, type Host } from '@batonmq/host';
import { Backoff } from '@batonmq/host/internals';
import { Requests } from '@batonmq/protocol';
import { ResponseCode, type RemotingClient } from '@batonmq/remoting';

const TIMEOUT_MS = 5000;
/** No peers are known right after startup. */
const PAUSE_MS = { min: 250, max: 10_000 };

export interface ReplicaRepairDeps {
  readonly host: Pick<Host, 'log' | 'timers'>;
  readonly client: Pick<RemotingClient, 'invoke'>;
  readonly damage: Pick<StoreDamage, 'ranges' | 'subscribe' | 'repair'>;
  /** Addresses of brokers that have the same log up to `end`. */
  readonly peers: (end: number) => Promise<readonly string[]>;
  /** See `MissingFiles.expire`. */
  readonly expireMissing?: () => Promise<boolean>;
}

/**
 * Repairs the corrupt ranges found by recovery, reads or the scrubber. Records are fetched from another replica with
 * VIEW_MESSAGE_BY_ID, which Java brokers support too. Failed ranges are retried with exponential backoff.
 */
export class ReplicaRepair {
  /** The ranges whose failed repair has been logged. */
  private readonly reported = new WeakSet<DamagedRange>();
  private busy = false;
  private stopped = false;
  private readonly backoff = new Backoff(PAUSE_MS);
  private cancelPause: Cancel = () => {};
  private stopListening = (): void => {};

  constructor(private readonly deps: ReplicaRepairDeps) {}

  start(): void {
    this.stopListening = this.deps.damage.subscribe(() => {
      this.backoff.reset();
      void this.repairAll();
    });
  }

  stop(): void {
    this.stopped = true;
    this.stopListening();
    this.cancelPause();
  }

  private async repairAll(): Promise<void> {
    if (this.busy) return;
    this.busy = true;
    this.cancelPause();
    const { damage } = this.deps;
    const tried = new Set<DamagedRange>();
    const next = (): DamagedRange | undefined => damage.ranges.find((range) => !tried.has(range));
    // The finder of the damage may be in the middle of a read.
    await Promise.resolve();
    for (let range = next(); range !== undefined && !this.stopped; range = next()) {
      tried.add(range);
      await this.repair(range);
    }
    this.busy = false;
    if (this.stopped || damage.ranges.length === 0) return;
    this.cancelPause = this.deps.host.timers.after(this.backoff.next(), () => void this.repairAll());
  }

  private async repair(range: DamagedRange): Promise<void> {
    const { host, damage, peers } = this.deps;
    const isLowest = damage.ranges.every(({ from }) => from >= range.from);
    try {
      if (isLowest && (await this.deps.expireMissing?.()) === true) return;
      // Partial repairs are kept, so several peers can contribute.
      for (const peer of await peers(range.to)) {
        const end = await damage.repair(range, (offset) => this.recordOf(peer, offset));
        if (end >= range.to) return host.log.warn({ ...range, peer }, 'repaired corrupt commit log range from replica');
      }
      // Before an operator gives the range up, save what replicas that lag have of it.
      if ((await damage.repair(range, (offset) => this.recordOfAny(offset))) >= range.to) return;
      if (!this.reported.has(range)) host.log.warn({ ...range }, 'no replica can repair the commit log; retrying');
      this.reported.add(range);
    } catch (error) {
      host.log.error({ ...range, ...errorFields(error) }, 'commit log repair failed; retrying');
    }
  }

  private async recordOfAny(offset: number): Promise<Buffer | undefined> {
    for (const peer of await this.deps.peers(offset + 1)) {
      const record = await this.recordOf(peer, offset);
      if (record !== undefined) return record;
    }
    return undefined;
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
