import type { MessageQueue, Session } from '@batonmq/client/internals';
import { ClientError, succeeded } from '@batonmq/cluster-client';
import { Requests, TOOLS_GROUP } from '@batonmq/protocol';
import { decodeReply } from '@batonmq/remoting';

/** A broker ends a lock that has not been renewed for 60 s, so this outlasts one whose holder was killed. */
const MAX_WAIT_MS = 70_000;
const POLL_MS = 500;
const RENEW_MS = 5000;

/** The broker's lock on a dead-letter queue. Without it, two operators would copy what the other has just handled. */
export class QueueLease {
  private readonly clientId: string;
  private renewedMs = -Infinity;

  constructor(
    private readonly session: Session,
    private readonly queue: MessageQueue,
  ) {
    // Two calls of one client exclude each other too.
    this.clientId = `${session.clientId}#${session.host.random.next().toString(36).slice(2)}`;
  }

  /** @param onWait called once, if another client has the lock @throws ClientError TIMEOUT, ABORTED, REQUEST_FAILED */
  async acquire(signal?: AbortSignal, onWait?: () => void): Promise<void> {
    if (await this.lock()) return;
    onWait?.();
    const { clock } = this.session.host;
    const deadlineMs = clock.monotonicMs() + MAX_WAIT_MS;
    while (clock.monotonicMs() < deadlineMs) {
      await this.session.pause(POLL_MS, signal);
      if (await this.lock()) return;
    }
    throw this.taken();
  }

  /** @throws ClientError TIMEOUT if the lock has passed to another client; REQUEST_FAILED */
  async renew(): Promise<void> {
    if (this.session.host.clock.monotonicMs() - this.renewedMs < RENEW_MS) return;
    if (!(await this.lock())) throw this.taken();
  }

  /** Never rejects, because the lock also ends by itself. */
  async release(): Promise<void> {
    await this.session.invokeMaster(this.queue, Requests.UnlockBatchMq.request({}, this.body())).catch(() => {});
  }

  private async lock(): Promise<boolean> {
    const { session, queue } = this;
    const askedMs = session.host.clock.monotonicMs();
    const response = await session.invokeMaster(queue, Requests.LockBatchMq.request({}, this.body()));
    const { lockOKMQSet } = decodeReply(Requests.LockBatchMq, succeeded(response, `locking ${queue.topic}`)).body;
    if (lockOKMQSet.length === 0) return false;
    this.renewedMs = askedMs;
    return true;
  }

  private body() {
    const { topic, brokerName, queueId } = this.queue;
    return { consumerGroup: TOOLS_GROUP, clientId: this.clientId, mqSet: [{ topic, brokerName, queueId }] };
  }

  private taken(): ClientError {
    const { topic, brokerName } = this.queue;
    return new ClientError('TIMEOUT', `another redrive or discard is working on ${topic} on ${brokerName}`, {
      hint: 'repeat this one when that has ended',
    });
  }
}
