import { NotCached } from '@batonmq/broker-store/internals';
import { declareLimit, type Cancel } from '@batonmq/host';
import { Requests, ORDERED } from '@batonmq/protocol';
import {
  RequestRejected,
  ResponseCode,
  type Incoming,
  type Peer,
  type RemotingCommand,
  type Response,
} from '@batonmq/remoting';
import { entryBytes, type Reservation } from '@batonmq/remoting/internals';
import type { PopCall } from '../delivery/batch-finder';
import { MAX_ID_LENGTH } from '../delivery/master-state';
import { Popper, type Popped } from '../delivery/popper';
import type { LiteService } from '../lite-service';
import { invalid } from '../topics/catalog';

const POLLS_LIMIT = declareLimit('maxPopPollingSize');

const { PopLiteMessage } = Requests;

const MAX_COUNT = 32;
/** A request this far past its deadline is rejected, because the client has timed out. */
const LATE_MS = 500;
/** A request whose load ends this long after its deadline gets no messages, because its client has given up. */
const MAX_OVERDUE_MS = 5000;
/** A long poll ends this long before the client's deadline. */
const EARLY_MS = 50;

const TOO_MANY = 'too many requests are waiting for messages';
const NOTHING: Response = { code: ResponseCode.POLLING_TIMEOUT, remark: 'NO_MESSAGE_IN_QUEUE' };
const NEEDS_SUBSCRIPTIONS: Response = {
  ...NOTHING,
  header: PopLiteMessage.response.header.encode({
    popTime: 0,
    invisibleTime: 0,
    reviveQid: ORDERED,
    needsSubscriptions: true,
  }),
};

/** A request that waits for messages. */
interface LongPoll {
  readonly request: RemotingCommand;
  readonly peer: Peer;
  readonly header: { readonly bornTime: number; readonly pollTime: number };
  /** Validates the request. Called before each attempt. */
  call(): PopCall;
  /** @returns whether it responded, or will */
  attempt(call: PopCall): boolean;
  /** The responses at the timeout, and if too many requests are waiting. */
  readonly empty: Response;
  readonly full: Response;
}

/** POP_LITE_MESSAGE, and NOTIFICATION for lite consumers. @source PopLiteMessageProcessor */
export class PopRequests {
  private suspended = 0;
  private readonly popper: Popper;

  constructor(private readonly service: LiteService) {
    this.popper = new Popper(service.core);
  }

  readonly pop = ({ header, request, peer }: Incoming<typeof PopLiteMessage>) => {
    const { maxMsgNum: maxCount, invisibleTime: invisibleMs } = header;
    if (maxCount < 1 || maxCount > MAX_COUNT) {
      throw invalid(`maxMsgNum must be from 1 to ${MAX_COUNT}, not ${maxCount}`);
    }
    if (invisibleMs < 0) throw invalid(`invisibleTime must not be negative, found ${invisibleMs}`);
    if ((header.attemptId?.length ?? 0) > MAX_ID_LENGTH) {
      throw invalid(`attemptId is longer than ${MAX_ID_LENGTH} characters`);
    }

    const { session, client } = this.consumer(header, request, peer);
    const attemptId = session.currentAttempt(client, header.attemptId || undefined);
    const attempt = (call: PopCall): boolean => {
      if (header.hasSubscriptions && !call.client.isComplete) {
        peer.respond(request, NEEDS_SUBSCRIPTIONS);
        return true;
      }
      const popped = this.popper.pop(call);
      if (popped.batches.length > 0) void this.respond(request, peer, call, popped);
      return popped.batches.length > 0;
    };

    const wanted = { maxCount, invisibleMs, attemptId, wantsOneLiteTopic: header.wantsOneLiteTopic };
    const call = (): PopCall => ({ ...this.consumer(header, request, peer), ...wanted });
    return this.poll({
      request,
      peer,
      header,
      call,
      attempt,
      empty: NOTHING,
      full: { code: ResponseCode.POLLING_FULL },
    });
  };

  readonly notify = ({ header, request, peer, reply }: Incoming<typeof Requests.Notification>) => {
    const position = header.wantsPosition ? 0 : undefined;
    return this.poll({
      request,
      peer,
      header,
      call: () => ({ ...this.consumer(header, request, peer), maxCount: 1, invisibleMs: 0, attemptId: undefined }),
      attempt: (call) => {
        const hasMsg = (header.hasSubscriptions === true && !call.client.isComplete) || this.popper.hasMessages(call);
        if (hasMsg) peer.respond(request, reply({ hasMsg, pollingFull: false, position }));
        return hasMsg;
      },
      empty: reply({ hasMsg: false, pollingFull: false, position }),
      full: reply({ hasMsg: false, pollingFull: true, position }),
    });
  };

  private consumer(
    header: { topic: string; consumerGroup: string; clientId?: string | undefined },
    request: RemotingCommand,
    peer: Peer,
  ) {
    const { state, session } = this.service.requireConsumer(header.topic, header.consumerGroup);
    const payer = this.service.core.budgets.payerOf(request);
    return { state, session, client: state.join(session, header.clientId ?? '', peer, payer) };
  }

  private poll(poll: LongPoll) {
    const { core } = this.service;
    const { bornTime, pollTime } = poll.header;
    const nowMs = core.host.clock.wallMs();
    const waitMs = Math.min(bornTime || nowMs, nowMs) + pollTime - nowMs;
    if (waitMs < -LATE_MS) {
      throw new RequestRejected(ResponseCode.POLLING_TIMEOUT, `the request arrived ${-waitMs} ms too late`);
    }
    const { clock } = core.host;
    const deadlineMs = clock.monotonicMs() + waitMs;
    return core.loadWaits.readThrough(
      poll,
      () => this.attemptOrSuspend(poll, deadlineMs - clock.monotonicMs()),
      () => poll.empty,
    );
  }

  /** @throws NotCached */
  private attemptOrSuspend(poll: LongPoll, waitMs: number): Response | undefined {
    const { core, settings } = this.service;
    if (waitMs < -MAX_OVERDUE_MS) return poll.empty;
    const call = poll.call();
    const { client, attemptId } = call;
    // The caller has given up the earlier request with this id, and has not received its messages.
    client.inbox.waiters.get(attemptId)?.end();
    if (poll.attempt(call)) return undefined;
    if (waitMs <= EARLY_MS) return poll.empty;
    const payer = core.budgets.payerOf(poll.request);
    if (this.suspended >= settings.maxPopPollingSize) {
      return { ...poll.full, remark: core.host.limits.reached(POLLS_LIMIT, payer.user, TOO_MANY) };
    }
    const reservation = payer.tryReserve(entryBytes(poll.request));
    if (reservation === undefined) return { ...poll.full, remark: `[LIMIT memory.state] ${TOO_MANY}` };
    this.suspend(poll, call, core.tenants.waitMs(waitMs - EARLY_MS), reservation);
    return undefined;
  }

  private suspend(
    poll: LongPoll,
    { client: { inbox }, attemptId }: PopCall,
    waitMs: number,
    reservation: Reservation,
  ): void {
    const { request, peer } = poll;
    const { reads } = this.service.core.store;
    const key = attemptId ?? request;
    let isOver = false;

    /** @returns false if it was over already */
    const finish = (): boolean => {
      if (isOver) return false;
      cancel();
      reservation.release();
      inbox.waiters.delete(key);
      this.suspended -= 1;
      isOver = true;
      return true;
    };
    const end = (): void => void (finish() && peer.respond(request, poll.empty));

    const retry = (): boolean => {
      try {
        const call = isOver || peer.closed ? undefined : poll.call();
        // Validation may have closed the session, and so have ended this request.
        const isWanted = call !== undefined && !isOver;
        if (isWanted && !reads.onBehalfOf(call.session.group.name, () => poll.attempt(call))) return false;
        finish();
      } catch (error) {
        if (error instanceof NotCached) {
          void error.loaded.then(() => inbox.wake());
          return false;
        }
        if (finish()) peer.fail(request, error);
      }
      return true;
    };

    const cancel: Cancel = this.service.core.host.timers.after(waitMs, end);
    request.wasSuspended = true;
    this.suspended += 1;
    inbox.waiters.set(key, { retry, end });
    // The first attempt may have stopped before it had examined everything.
    inbox.wake();
  }

  /** The consumer may start only when every possible next master knows of its batches. */
  private async respond(request: RemotingCommand, peer: Peer, call: PopCall, popped: Popped): Promise<void> {
    const { popTime, batches, failures } = popped;
    const body = batches.flatMap(({ records }) => records);
    const bytes = body.reduce((sum, { length }) => sum + length, 0);
    try {
      await this.service.core.budgets.holding(request, () => call.state.confirmed(), bytes);
    } catch (error) {
      this.popper.withdraw(call, popped);
      return peer.fail(request, error);
    }
    if (peer.closed) return this.popper.withdraw(call, popped);

    const { parent, name } = call.session.group;
    this.service.core.traffic.out(parent, name, body.length, bytes);
    this.service.core.consumeHooks.delivering('lite', { topic: parent, consumerGroup: name }, request, peer, body);
    const fields = { popTime, invisibleTime: call.invisibleMs, reviveQid: ORDERED, orderCountInfo: failures.join(';') };
    peer.respond(request, {
      code: ResponseCode.SUCCESS,
      remark: 'FOUND',
      header: PopLiteMessage.response.header.encode(fields),
      body,
    });
  }
}
