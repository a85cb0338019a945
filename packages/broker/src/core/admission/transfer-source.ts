import type { MessageStore } from '@batonmq/broker-store';
import type { Scope } from '@batonmq/host';
import { Requests } from '@batonmq/protocol';
import { ResponseCode, type OutgoingRequest, type RemotingClient, type RemotingCommand } from '@batonmq/remoting';
import { BrokerError } from '../../errors';

const TIMEOUT_MS = 10_000;
const POLL_MS = 20;

export interface TransferSourceDeps {
  readonly store: Pick<MessageStore, 'dispatchedOffset'>;
  readonly remoting: Pick<RemotingClient, 'invoke'>;
}

/**
 * The master that a slave copies state from. Every method rejects with SCOPE_ENDED once the slave's role has changed.
 */
export class TransferSource {
  constructor(
    private readonly deps: TransferSourceDeps,
    readonly address: string,
    readonly scope: Scope,
  ) {}

  /** @param accepted response codes other than SUCCESS that the caller handles @throws BrokerError; RemotingError */
  async invoke(request: OutgoingRequest, accepted: readonly number[] = []): Promise<RemotingCommand> {
    this.scope.throwIfEnded();
    // Replicas share physical queues: the master must not translate the offsets of static topics.
    const header = { ...request.header, lo: 'false' };
    const response = await this.deps.remoting.invoke(this.address, { ...request, header }, TIMEOUT_MS);
    this.scope.throwIfEnded();
    const { code, remark = '' } = response;
    if (code === ResponseCode.SUCCESS || accepted.includes(code)) return response;
    throw new BrokerError('TRANSFER_FAILED', `request ${request.code} failed with code ${code}: ${remark}`);
  }

  /** Resolves when the local queues have everything that the master's log holds now. */
  async catchUp(): Promise<void> {
    const response = await this.invoke(Requests.GetBrokerRuntimeInfo.request({}));
    const { table } = Requests.GetBrokerRuntimeInfo.response.body.of(response);
    await this.whenDispatched(Number(table['commitLogMaxOffset']));
  }

  /** Resolves when the local queues have the log up to `logEnd`. */
  whenDispatched(logEnd: number): Promise<void> {
    return this.until(() => this.deps.store.dispatchedOffset() >= logEnd);
  }

  async until(condition: () => boolean): Promise<void> {
    for (this.scope.throwIfEnded(); !condition(); this.scope.throwIfEnded()) await this.scope.sleep(POLL_MS);
  }
}
