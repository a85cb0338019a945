import type { BrokerCore } from '../../../core/core';
import { nowOf } from '../../../state/state-machine';
import { committedOf, deliver, nextPopTime, standingOf, suspend, type Cursor } from '../cursors/cursor';
import { BatchFinder, RETRY_MS, type Found, type PopCall } from './batch-finder';

export interface Popped {
  readonly popTime: number;
  readonly batches: readonly Found[];
  /** The failed attempts of each record. */
  readonly failures: readonly number[];
}

/** Leases batches to consumers, and releases those that have not reached them. */
export class Popper {
  private readonly finder: BatchFinder;

  constructor(private readonly core: Pick<BrokerCore, 'host' | 'queues' | 'store'>) {
    this.finder = new BatchFinder(core);
  }

  /**
   * Leases up to `maxCount` messages.
   * @throws RequestRejected SYSTEM_BUSY if there are some, but none could be leased
   * @throws NotCached if the first lite topic with messages must be loaded
   */
  pop(call: PopCall): Popped {
    const { state, session, client, attemptId, invisibleMs } = call;
    const now = nowOf(this.core.host.clock);
    const found = this.finder.find(call, now);
    const popTime = nextPopTime(
      found.map(({ cursor }) => cursor),
      now.wallMs,
    );

    const owner = session.group.isExclusive ? client.id : undefined;
    const batches: Found[] = [];
    const failures: number[] = [];
    let rejection: unknown;
    for (const one of found) {
      const cursor = { ...deliver(one.cursor, one.offsets, { popTime, attemptId, now, invisibleMs }), owner };
      try {
        state.cursors.set(session.group, one.liteTopic, cursor, client.payer);
        session.block(one.liteTopic, invisibleMs, attemptId);
        batches.push(one);
        failures.push(...cursor.leases.slice(0, one.offsets.length).map((lease) => lease.failures));
      } catch (error) {
        session.block(one.liteTopic, RETRY_MS, attemptId);
        rejection = error;
      }
    }

    if (batches.length === 0 && rejection !== undefined) throw rejection;
    if (batches.length > 0) this.releaseLeftOut(call, batches);
    return { popTime, batches, failures };
  }

  /** Whether a pop would find a message. */
  hasMessages(call: PopCall): boolean {
    const found = this.finder.find(call, nowOf(this.core.host.clock));
    for (const { liteTopic } of found) call.client.inbox.add(liteTopic);
    return found.length > 0;
  }

  /** Releases batches that were not sent to the consumer. */
  withdraw(call: PopCall, { popTime, batches }: Popped): void {
    if (call.state.isClosed) return;
    for (const { liteTopic, offsets } of batches) {
      this.release(call, liteTopic, (cursor) => standingOf(cursor, offsets[0] ?? 0, popTime) === 'leased');
    }
  }

  /**
   * Releases the batches of a lost response that its repetition has left out, as it does if it asks for fewer messages.
   * The consumer goes on to its next attempt id, so they would wait for the end of their invisible time.
   */
  private releaseLeftOut(call: PopCall, batches: readonly Found[]): void {
    const { session, attemptId } = call;
    const leased = new Set(batches.map(({ liteTopic }) => liteTopic));
    for (const liteTopic of session.blockedBy(attemptId)) {
      if (!leased.has(liteTopic)) this.release(call, liteTopic, (cursor) => cursor.attemptId === attemptId);
    }
  }

  /** Ends the batch in flight without counting an attempt, if it is the one that the consumer has not received. */
  private release({ state, session }: PopCall, liteTopic: string, isUnreceived: (cursor: Cursor) => boolean): void {
    try {
      const { cursor } = state.cursors.get(session.group, liteTopic);
      if (!isUnreceived(cursor)) return;
      state.cursors.set(session.group, liteTopic, suspend(cursor, committedOf(cursor), nowOf(this.core.host.clock), 0));
      session.recheck(liteTopic);
    } catch {
      // The batch returns when its invisible time ends.
    }
  }
}
