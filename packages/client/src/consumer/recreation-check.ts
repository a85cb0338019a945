import { Requests } from '@batonmq/protocol';
import { responseCodeOf } from '../errors';
import type { Session } from '../session/session';
import type { MessageQueue } from './message-queue';

const INTERVAL_MS = 30_000;

/**
 * Detects that a queue counts from 0 again, because its topic was recreated or its broker has restarted without data.
 * Once the new queue has reached a reader's offset, the broker sees nothing wrong with a pull, and the messages before
 * that offset would be skipped unnoticed. The sign is a message at offset 0 that is newer than one seen earlier.
 */
export class RecreationCheck {
  /** The latest store time that is known to belong to the original queue. */
  private knownTimestamp: number | undefined;
  /** This message may belong to a new queue, until the next check has passed. */
  private pulledTimestamp = 0;
  private checkedOffset = 0;
  private dueMs = -Infinity;

  constructor(
    private readonly session: Session,
    private readonly queue: MessageQueue,
  ) {}

  notePulled(storeTimestamp: number): void {
    this.knownTimestamp ??= storeTimestamp;
    this.pulledTimestamp = storeTimestamp;
  }

  /** A reader whose offset has not changed since the last check cannot have skipped anything. */
  isDue(offset: number): boolean {
    return offset !== this.checkedOffset && this.session.host.clock.monotonicMs() >= this.dueMs;
  }

  /**
   * @param offset the next offset to pull
   * @returns false also if the broker does not tell
   * @throws RemotingError
   */
  async wasRecreated(address: string, offset: number): Promise<boolean> {
    if (offset === 0) return false;
    const { session, knownTimestamp, pulledTimestamp } = this;
    const { topic, queueId, brokerName: bname } = this.queue;
    this.dueMs = session.host.clock.monotonicMs() + INTERVAL_MS;
    try {
      const earliest = await session.call(address, Requests.GetEarliestMsgStoreTime, { topic, queueId, bname });
      const { timestamp } = earliest.header;
      const isNewer = knownTimestamp !== undefined && timestamp > knownTimestamp;
      if (isNewer && (await this.beginsAt(address, timestamp))) return true;
      if (timestamp > 0) this.knownTimestamp = Math.max(timestamp, pulledTimestamp);
    } catch (error) {
      if (responseCodeOf(error) === undefined) throw error;
    }
    this.checkedOffset = offset;
    return false;
  }

  /**
   * The earliest store time also advances when messages expire. The minimum offset then advances with it, except in a
   * compacted queue, which keeps messages that are older than the commit log. The search finds those.
   */
  private async beginsAt(address: string, timestamp: number): Promise<boolean> {
    const { topic, queueId, brokerName: bname } = this.queue;
    const responses = await Promise.all([
      this.session.call(address, Requests.GetMinOffset, { topic, queueId, bname }),
      this.session.call(address, Requests.SearchOffsetByTimestamp, { topic, queueId, bname, timestamp }),
    ]);
    return responses.every(({ header }) => header.offset === 0);
  }
}
