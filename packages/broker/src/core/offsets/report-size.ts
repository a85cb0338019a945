import { RequestRejected, ResponseCode } from '@batonmq/remoting';
import { MAX_FRAME_BYTES } from '@batonmq/remoting/internals';

/** A queue's row in a report on offsets, with one digit for each number, and without the names. */
const MIN_ROW_BYTES = 112;
/** What surrounds the rows of one topic and group. */
const TABLE_BYTES = 35;
const TIMESTAMP_DIGITS = 13;

const moreDigits = (value: number): number => String(value).length - 1;

/** Adds up the least size of a report, so that one that cannot be sent is not built either. */
export class ReportSize {
  private bytes = 0;

  /** @param advice what to do instead */
  constructor(
    private readonly brokerName: string,
    private readonly advice: string,
  ) {}

  /** @throws RequestRejected */
  addQueues(topic: string, count: number): void {
    this.add(count * (MIN_ROW_BYTES + this.brokerName.length + topic.length));
  }

  /** Like `addQueues`, for one queue whose offsets are known. */
  addRow(topic: string, queueId: number, row: { brokerOffset: number; consumerOffset: number }): void {
    const time = row.consumerOffset > 0 ? TIMESTAMP_DIGITS - 1 : 0;
    this.addQueues(topic, 1);
    this.add(moreDigits(queueId) + moreDigits(row.brokerOffset) + 2 * moreDigits(row.consumerOffset) + time);
  }

  addTable(): void {
    this.add(TABLE_BYTES);
  }

  private add(bytes: number): void {
    this.bytes += bytes;
    if (this.bytes <= MAX_FRAME_BYTES) return;
    throw new RequestRejected(ResponseCode.INVALID_PARAMETER, `the queues do not fit in a response: ${this.advice}`);
  }
}
