import { RequestRejected, ResponseCode } from '@batonmq/remoting';
import { MAX_FRAME_BYTES } from '@batonmq/remoting/internals';

/** A queue's row in a report on offsets, with one digit for each number, and without the names. */
const MIN_ROW_BYTES = 112;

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
    this.bytes += count * (MIN_ROW_BYTES + this.brokerName.length + topic.length);
    if (this.bytes <= MAX_FRAME_BYTES) return;
    throw new RequestRejected(ResponseCode.INVALID_PARAMETER, `the queues do not fit in a response: ${this.advice}`);
  }
}
