import type { Host } from '@batonmq/host';
import type { OutgoingRequest } from './command';
import { RemotingError } from './errors';
import { MAX_HEADER_BYTES } from './frame';

/** Characters. As many shorter headers as a user can have in flight are encoded in well under a second. */
const LONG_HEADER = 2048;

/**
 * Gives each long header of a user its own turn to be signed and encoded. One event, such as a connection that opens, can
 * resume any number of requests.
 */
export class RequestPacer {
  private waiting = 0;

  constructor(
    private readonly host: Pick<Host, 'network'>,
    private readonly user: string | undefined,
  ) {}

  /**
   * Requests keep their order.
   * @returns undefined if the request can be sent now. Rejects with RemotingError HEADER_TOO_LARGE
   */
  turnFor({ header }: OutgoingRequest): Promise<unknown> | undefined {
    const shares = this.host.network.timeShares;
    if (this.user === undefined || shares === undefined) return undefined;
    let length = 0;
    for (const name in header) {
      const value = header[name];
      length += name.length + (typeof value === 'string' ? value.length : 0);
    }
    if (length < LONG_HEADER && this.waiting === 0) return undefined;
    if (length > MAX_HEADER_BYTES)
      return Promise.reject(
        new RemotingError('HEADER_TOO_LARGE', `header of at least ${length} B to send, limit ${MAX_HEADER_BYTES} B`),
      );
    this.waiting += 1;
    return shares.turn(this.user).then(() => (this.waiting -= 1));
  }
}
