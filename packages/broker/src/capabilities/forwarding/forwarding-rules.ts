import type { RetryRules } from '@batonmq/cluster-client';
import { codeOf, textOf } from '@batonmq/host';
import { ForwardingHeader } from '@batonmq/protocol';
import type { RemotingCommand } from '@batonmq/remoting';
import { isOneway, limitOf } from '@batonmq/remoting/internals';

/**
 * The retry rules for one forwarded request. They are stricter than a client's, because the client retries too:
 * whatever a master responds is passed on, and a request with an unknown outcome is repeated only if that cannot
 * duplicate it.
 */
export class ForwardingRules implements RetryRules {
  /**
   * @param isRepeatable the request is idempotent, or the next master can deduplicate it against its log
   * @param mayBeProcessed whether an attempt may have reached a master before this broker got the request
   * @param failure the reason to report if no attempt is made; afterwards, why the last one failed
   */
  constructor(
    private readonly request: RemotingCommand,
    private readonly isRepeatable: boolean,
    private mayBeProcessed: boolean,
    public failure: string,
  ) {}

  get abandonsReplaced(): boolean {
    return this.isRepeatable;
  }

  isResend(): boolean {
    return this.mayBeProcessed;
  }

  retriesResponse(response: RemotingCommand): boolean {
    if (ForwardingHeader.field(response, 'notMaster')) this.failure = 'there is no master';
    // The sender of a one-way request would not learn of the rejection.
    else if (isOneway(this.request) && limitOf(response) !== undefined) this.failure = response.remark ?? '';
    else return false;
    return true;
  }

  retriesError(error: unknown): boolean {
    this.failure = textOf(error);
    if (codeOf(error) === 'CONNECT_FAILED') return true;
    // The forwarding fields made it too large, and would do so again.
    if (codeOf(error) === 'HEADER_TOO_LARGE' || codeOf(error) === 'FRAME_TOO_LARGE') return false;
    this.failure = `no response from the master: ${textOf(error)}`;
    this.mayBeProcessed = true;
    return this.isRepeatable;
  }
}
