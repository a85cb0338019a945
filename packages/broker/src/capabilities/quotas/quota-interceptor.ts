import { declareLimit } from '@batonmq/host';
import { Requests, pullRequests, remainingPollTime, variantOf, type RequestDeclaration } from '@batonmq/protocol';
import {
  RequestCode,
  ResponseCode,
  type Peer,
  type RemotingCommand,
  type RequestInterceptor,
  type Response,
} from '@batonmq/remoting';
import {
  FLAG_ONEWAY,
  HELD,
  LimitExceeded,
  entryBytes,
  isOneway,
  relayedRequest,
  setFields,
  whenAnswered,
} from '@batonmq/remoting/internals';
import type { BrokerCore } from '../../core/core';
import { againFrom } from '../../handlers/pull/pull-response';
import { bodyBytesOf, changeCountOf, sendCostOf } from './request-costs';
import type { Rate, TokenBuckets } from './token-buckets';
import { WaitingRequests } from './waiting-requests';

const QUOTA_LIMITS = {
  sentMessages: declareLimit('quota.sentMessages'),
  sentBytes: declareLimit('quota.sentBytes'),
  readBytes: declareLimit('quota.readBytes'),
  changes: declareLimit('quota.changes'),
};

/** A read that is no long poll waits too, because its client would ask again at once. */
const MIN_READ_WAIT_MS = 400;
/** Less than a client's usual timeout: a pull names a poll time even if it does not want to be suspended. */
const MAX_READ_WAIT_MS = 2000;
const COMMIT_FLAG = 1;
const SEND_RATES = ['sentMessages', 'sentBytes'] as const;

/**
 * Applies the quotas to authorized requests. Sends and changes over a quota are rejected. Reads wait and then return
 * nothing, because an error would stall a consumer for seconds. Unlike Kafka, it does not stop reading a connection,
 * which also carries acks and heartbeats. Only one-way sends do that, because their sender cannot be told.
 */
export class QuotaInterceptor {
  private readonly reads: WaitingRequests;
  private readonly onewaySends: WaitingRequests;

  /** @param userOf undefined if no quota applies to the request */
  constructor(
    private readonly core: Pick<BrokerCore, 'host' | 'requests' | 'catalog' | 'budgets' | 'role'>,
    private readonly buckets: TokenBuckets,
    private readonly userOf: (request: RemotingCommand) => string | undefined,
  ) {
    this.reads = new WaitingRequests(core.host, (user) => this.isOver(user, 'readBytes'));
    this.onewaySends = new WaitingRequests(core.host, (user) => SEND_RATES.some((rate) => this.isOver(user, rate)));
  }

  readonly intercept: RequestInterceptor = (request, peer) => {
    const user = this.userOf(request);
    if (user === undefined) return undefined;
    const type = this.core.catalog.get(request.code);
    switch (type?.kind) {
      case 'send':
        return this.send(user, request, peer);
      case 'read':
        return this.read(user, type, request, peer);
      case 'change':
        if (this.isOver(user, 'changes')) throw this.rejection(user, 'changes');
        return this.record(user, 'changes', changeCountOf(request));
      default:
        return undefined;
    }
  };

  /** A send-back is never refused, but the bytes that it copies leave less for its user's sends. */
  readonly copied = (request: RemotingCommand, bytes: number): void => {
    const user = this.userOf(request);
    if (user !== undefined) this.record(user, 'sentBytes', bytes);
  };

  private send(user: string, request: RemotingCommand, peer: Peer): Response | undefined {
    const { messages, bytes, isRetry } = sendCostOf(request);
    const record = (): undefined => {
      this.record(user, 'sentMessages', messages);
      this.record(user, 'sentBytes', bytes);
    };
    if (isRetry) return record();
    const exceeded = SEND_RATES.find((rate) => this.isOver(user, rate));
    if (exceeded !== undefined && !isOneway(request)) throw this.rejection(user, exceeded);
    if (!isOneway(request) || !this.onewaySends.mustWait(user)) return record();
    const reservation = this.core.budgets.waitPayerOf(request).reserve(entryBytes(request));
    const resumeReading = peer.pause?.();
    if (exceeded !== undefined) this.reportDelay(user, exceeded);
    const end = (): void => {
      reservation.release();
      record();
      this.core.requests.resume(request, peer, this.intercept);
      resumeReading?.();
    };
    this.onewaySends.add(user, { deadlineMs: Infinity, end });
    return HELD;
  }

  private read(user: string, type: RequestDeclaration, request: RemotingCommand, peer: Peer): Response | undefined {
    const { host, budgets, requests } = this.core;
    whenAnswered(request, (response) => this.record(user, 'readBytes', bodyBytesOf(response)));
    if (!this.reads.mustWait(user)) return undefined;

    const pull = variantOf(pullRequests, request.code)?.header.of(request);
    if (pull !== undefined && (pull.sysFlag & COMMIT_FLAG) !== 0) this.commitNow(request, peer, pull);

    const reservation = budgets.payerOf(request).reserve(entryBytes(request));
    const remark = this.reportDelay(user, 'readBytes');
    const sinceMs = host.clock.monotonicMs();
    const end = (isAdmitted: boolean): void => {
      reservation.release();
      if (isAdmitted && !peer.closed) {
        setFields(
          request,
          remainingPollTime(type, relayedRequest(request).header ?? {}, host.clock.monotonicMs() - sinceMs),
        );
        requests.resume(request, peer, this.intercept);
      } else if (pull !== undefined) {
        peer.respond(request, againFrom(pull.queueOffset, remark));
      } else if (type.leasesMessages) {
        peer.respond(request, { code: ResponseCode.POLLING_TIMEOUT, remark });
      } else {
        peer.fail(request, this.rejection(user, 'readBytes'));
      }
    };

    const waitMs = Math.min(Math.max(type.pollTimeOf(request), MIN_READ_WAIT_MS), MAX_READ_WAIT_MS);
    this.reads.add(user, { deadlineMs: sinceMs + waitMs, end });
    return HELD;
  }

  /** Takes the offset commit out of a pull. After the wait it would be lost, or could overwrite an offset reset. */
  private commitNow(request: RemotingCommand, peer: Peer, pull: { sysFlag: number; commitOffset: number }): void {
    const { role, requests } = this.core;
    // The two requests name their fields alike. A slave has already forwarded the commit.
    const commit = { ...request, code: RequestCode.UPDATE_CONSUMER_OFFSET, flag: FLAG_ONEWAY };
    if (role.isMaster && pull.commitOffset >= 0) requests.resume(commit, peer, this.intercept);
    setFields(request, Requests.PullMessage.header.encodeSome({ sysFlag: pull.sysFlag & ~COMMIT_FLAG }));
  }

  private isOver(user: string, rate: Rate): boolean {
    return this.buckets.waitMs(user, rate, this.core.host.clock.monotonicMs()) > 0;
  }

  private record(user: string, rate: Rate, amount: number): undefined {
    this.buckets.record(user, rate, amount, this.core.host.clock.monotonicMs());
  }

  private reportDelay(user: string, rate: Rate): string {
    return this.core.host.limits.reached(QUOTA_LIMITS[rate], user, this.reason(user, rate));
  }

  private rejection(user: string, rate: Rate): LimitExceeded {
    return new LimitExceeded(this.core.host.limits, QUOTA_LIMITS[rate], user, this.reason(user, rate));
  }

  private reason(user: string, rate: Rate): string {
    const waitMs = Math.ceil(this.buckets.waitMs(user, rate, this.core.host.clock.monotonicMs()));
    return `the user ${user} exceeds ${this.buckets.limitOf(user, rate)} per second; retry in ${waitMs} ms, or see mqadmin updateQuota`;
  }
}
