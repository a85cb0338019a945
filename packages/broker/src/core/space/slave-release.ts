import { Fullness } from '@batonmq/broker-store/internals';
import type { Scope } from '@batonmq/host';
import { Requests, decodeSpaceHolder } from '@batonmq/protocol';
import { ResponseCode, decodeReply } from '@batonmq/remoting';
import type { BrokerCore } from '../core';
import type { Release, ReleaseQuery } from './owed';

/** The master examines every backlog, and may move records. */
const TIMEOUT_MS = 30_000;
/** Longer than two copies of the offsets take. A slave that needs more is not in sync, and copies them before it is. */
const OFFSETS_WAIT_MS = 5000;

/** Asks the master what is owed, because only it knows the members of groups and the positions of lite groups. */
export class SlaveRelease {
  private readonly copyListeners = new Set<() => void>();

  constructor(private readonly core: BrokerCore) {
    core.metadataSync.onOffsetsCopied(() => {
      for (const listener of this.copyListeners) listener();
    });
  }

  /**
   * For the offsets, see `Requests.ReleaseLog`.
   * @param scope ends the wait for the consumer offsets
   * @throws RemotingError, RequestRejected
   */
  async run(master: string, offsets: ReleaseQuery, scope: Scope): Promise<Release> {
    const { remoting, store, queues } = this.core;
    const response = await remoting.invoke(master, Requests.ReleaseLog.request(offsets), TIMEOUT_MS);
    if (response.code === ResponseCode.REQUEST_CODE_NOT_SUPPORTED) return this.keepWhatItHas(master);

    const { owedFrom, neededFrom = owedFrom, holder } = decodeReply(Requests.ReleaseLog, response).body;
    if (Math.min(owedFrom, offsets.wantedOffset) > store.log.minOffset()) await this.whenOffsetsAreCurrent(scope);
    // An uploaded file is needed again once it has expired, which the master may notice later than this slave.
    const followsMaster = queues.hasBucket && offsets.keptFrom !== undefined && store.fullness < Fullness.SHORT;
    const limit = followsMaster ? (await this.keepWhatItHas(master)).neededFrom : Infinity;
    return {
      owedFrom,
      neededFrom: Math.min(neededFrom, limit),
      held: { offset: owedFrom, holder: decodeSpaceHolder(holder) },
    };
  }

  /** RocketMQ does not tell what is unread, and deletes by its own rule. */
  private async keepWhatItHas(master: string): Promise<Release> {
    const request = Requests.GetBrokerRuntimeInfo.request({});
    const response = await this.core.remoting.invoke(master, request, TIMEOUT_MS);
    const { table } = decodeReply(Requests.GetBrokerRuntimeInfo, response).body;
    const offset = Number(table['commitLogMinOffset']) || 0;
    return { owedFrom: offset, neededFrom: offset, held: { offset } };
  }

  /**
   * After a failover, an offset from before the master's response would be reported as a loss of messages.
   * A copy also waits for the log, and so for the records that the master has moved. The first may be too early.
   */
  whenOffsetsAreCurrent(scope: Scope): Promise<void> {
    const waiting = scope.child('waiting for the consumer offsets');
    let copies = 0;
    const count = (): void => {
      copies += 1;
      if (copies === 2) waiting.end();
    };
    this.copyListeners.add(count);
    waiting.onEnd(() => this.copyListeners.delete(count));
    waiting.timers.after(OFFSETS_WAIT_MS, () => waiting.end());
    return new Promise((resolve) => void waiting.onEnd(() => resolve()));
  }
}
