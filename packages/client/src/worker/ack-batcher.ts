import type { Clock, Timers } from '@batonmq/host';
import type { Receipt, Receipts } from '../leases/receipts';
import { REQUEST_TIMEOUT_MS } from '../session/session';

/** Acknowledges the jobs that end in one event-loop tick with one request for each replica group. */
export class AckBatcher {
  private readonly open = new Map<string, { readonly batch: Receipt[]; readonly stored: Promise<void> }>();

  constructor(
    private readonly host: { readonly clock: Clock; readonly timers: Pick<Timers, 'endOfTick'> },
    private readonly receipts: Receipts,
    private readonly invisibleMs: number,
  ) {}

  /** @throws ClientError, RemotingError */
  readonly acknowledge = (receipt: Receipt): Promise<void> => {
    const { batch, stored } = this.open.getOrInsertComputed(receipt.brokerName, (brokerName) => {
      const receipts: Receipt[] = [];
      return { batch: receipts, stored: this.send(brokerName, receipts) };
    });
    batch.push(receipt);
    return stored;
  };

  /** Does not wait for earlier requests: if the next job crashes the process, this one must not run again. */
  private async send(brokerName: string, batch: readonly Receipt[]): Promise<void> {
    const { clock, timers } = this.host;
    await new Promise<void>((resolve) => timers.endOfTick(resolve));
    this.open.delete(brokerName);
    // An acknowledgement prevents a duplicate for as long as the lease lasts.
    const deadlineMs = clock.monotonicMs() + Math.max(this.invisibleMs, REQUEST_TIMEOUT_MS);
    await this.receipts.acknowledge(brokerName, batch, { deadlineMs });
  }
}
