import { FailingMasters, type CallResult, type TopicRoute } from '@batonmq/cluster-client';
import { codeOf, textOf } from '@batonmq/host';
import { ResponseCode, type OutgoingRequest, type RemotingCommand } from '@batonmq/remoting';
import { ClientError, responseCodeOf } from '../errors';
import { REQUEST_TIMEOUT_MS, type Session } from '../session/session';
import type { ProducerOptions, SendOptions } from './options';
import type { Target } from './queue-selector';
import { RejectingMasters } from './rejecting-masters';

/** Responses that a producer retries, besides those of a broker that is not master (broker.md 2.6). */
const RETRYABLE = new Set<number>([
  ResponseCode.SYSTEM_ERROR,
  ResponseCode.TOPIC_NOT_EXIST,
  ResponseCode.FLUSH_DISK_TIMEOUT,
  ResponseCode.FLUSH_SLAVE_TIMEOUT,
  ResponseCode.SLAVE_NOT_AVAILABLE,
  ResponseCode.GO_AWAY,
]);

/** NO_PERMISSION can be transient (a read-only broker) or permanent (ACL), so its retries are limited. */
const MAX_FORBIDDEN = 4;

/** The topic has fewer queues than the route says. Only the remark tells this from other invalid parameters. */
const isUnknownQueue = ({ code, remark = '' }: RemotingCommand): boolean =>
  code === ResponseCode.INVALID_PARAMETER && /^request queueId\W\d+\W+is illegal/.test(remark);

/** Retries a producer's request until it is acknowledged or times out. */
export class Sender {
  private readonly rejecting: RejectingMasters;
  /** The masters, by address, whose last attempt has ended without a response. */
  private readonly silent: FailingMasters;

  constructor(
    private readonly session: Session,
    private readonly options: Pick<ProducerOptions, 'sendTimeoutMs' | 'attemptTimeoutMs'>,
  ) {
    this.rejecting = new RejectingMasters(session.host.clock);
    this.silent = new FailingMasters(session.host.clock);
  }

  /** Whether a master does not respond or keeps rejecting the topic's sends, so that another one is better. */
  avoids(topic: string, address: string): boolean {
    return this.isSilent(address) || this.rejecting.pauseMs(topic, address) > 0;
  }

  isSilent(address: string): boolean {
    return this.silent.isAvoided(address);
  }

  /**
   * @param select selects the target of an attempt; undefined if none is available yet
   * @param hasFixedQueue whether the application has chosen the queue id, which a new route then cannot correct
   * @throws ClientError SEND_FAILED, ABORTED, STOPPED
   */
  async untilAcknowledged(
    topic: string,
    select: (route: TopicRoute) => Target | undefined | Promise<Target | undefined>,
    request: (target: Target) => OutgoingRequest,
    { signal, timeoutMs = this.options.sendTimeoutMs ?? 10_000 }: SendOptions = {},
    hasFixedQueue = false,
  ): Promise<CallResult<Target>> {
    const { session, rejecting, silent } = this;
    let forbidden = 0;
    let wasRejected = false;
    try {
      const result = await session.masters.invoke<Target>({
        client: session,
        lookup: session.routes.lookup(topic),
        deadlineMs: session.host.clock.monotonicMs() + timeoutMs,
        attemptTimeoutMs: this.options.attemptTimeoutMs ?? REQUEST_TIMEOUT_MS,
        signal,
        target: () => {
          const route = session.routes.cached(topic);
          const target = route === undefined ? session.routeToSend(topic).then(select) : select(route);
          // A first attempt never waits, so that every send learns why it fails, and a recovery is noticed at once.
          return wasRejected ? this.afterPause(topic, target) : target;
        },
        request: (target) => {
          silent.noteAttempt(target.address);
          return request(target);
        },
        isRetryable: (response) => {
          if (response.code === ResponseCode.NO_PERMISSION) return ++forbidden < MAX_FORBIDDEN;
          return RETRYABLE.has(response.code) || (!hasFixedQueue && isUnknownQueue(response));
        },
        onRejection: ({ address }) => {
          wasRejected = true;
          silent.noteRecovery(address);
          rejecting.noteRejection(topic, address);
        },
        onNoResponse: ({ address }) => silent.noteFailure(address),
      });
      silent.noteRecovery(result.target.address);
      const { code, remark = '' } = result.response;
      if (code !== ResponseCode.SUCCESS) {
        throw new ClientError('REQUEST_FAILED', `code ${code}: ${remark}`, { responseCode: code });
      }
      rejecting.noteSuccess(topic, result.target.address);
      return result;
    } catch (cause) {
      if (codeOf(cause) === 'ABORTED' || codeOf(cause) === 'STOPPED') throw cause;
      throw new ClientError('SEND_FAILED', `message to ${topic} was not acknowledged: ${textOf(cause)}`, {
        cause,
        responseCode: responseCodeOf(cause),
      });
    }
  }

  private async afterPause(
    topic: string,
    selected: Target | undefined | Promise<Target | undefined>,
  ): Promise<Target | undefined> {
    const target = await selected;
    const pauseMs = target === undefined ? 0 : this.rejecting.pauseMs(topic, target.address);
    if (pauseMs > 0) await this.session.pause(pauseMs);
    return target;
  }
}
