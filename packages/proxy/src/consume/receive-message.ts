import { canRead } from '@batonmq/cluster-client';
import { errorFields, type Host } from '@batonmq/host';
import { ResponseCode, type RemotingCommand } from '@batonmq/remoting';
import { withDeadline } from '../access/call-context';
import { revokedError } from '../access/call-permissions';
import type { ProxyAccess } from '../access/proxy-access';
import { mapInBackground } from '../batches';
import { clientKeyOf, userOf, type Call } from '../call';
import type { Sessions } from '../clients/sessions';
import type { MetadataCache } from '../cluster/metadata-cache';
import type { GroupSettings } from '../cluster/group-settings';
import type { Routes } from '../cluster/routes';
import { OK, StatusError, brokerError, statusOf } from '../errors';
import { groupName, topicName } from '../names';
import type { ReceiveMessageRequest } from '../proto/messaging.gen';
import type { ProxySettings } from '../settings';
import { millisOf, timeOf } from '../time';
import type { ClientBodies, ClientBody } from './client-bodies';
import type { Deliveries, Delivery } from './deliveries';
import { matcherOf, readFilter, type Filter } from './filter';
import { mayLackResponse } from './may-lack-response';
import { PendingReceive, type PopResult, type ReceivePlan } from './pending-receive';
import type { Popped } from './popped';
import type { Popper } from './poppers';
import { receivedMessage } from './received-message';
import { writeHandle } from './receipt-handle';
import type { Renewals } from './renewals';
import { checkInvisibleTime } from './invisible-time';
import { ResponseMemory } from './response-memory';
import { Watches } from './watches';

/** Margin before the client's deadline. Messages in a late response would stay invisible until they time out. */
const RESERVE_MS = 500;
const CALL_MS = 3000;
const MAX_BATCH_SIZE = 32;

export interface ReceiveDeps {
  readonly host: Pick<Host, 'clock' | 'timers' | 'limits' | 'log' | 'random' | 'checksums'>;
  readonly clientBodies: ClientBodies;
  readonly config: ProxySettings;
  readonly sessions: Pick<Sessions, 'of' | 'registerReceiver' | 'isDisconnected'>;
  readonly popperFor: (call: Call, group: string, settings: GroupSettings) => Popper;
  readonly routes: Pick<Routes, 'of'>;
  readonly metadataCache: Pick<MetadataCache, 'group'>;
  readonly deliveries: Deliveries;
  readonly renewals: Renewals;
  readonly access?: Pick<ProxyAccess, 'receiveCheck'> | undefined;
}

/** Validated parameters of a receive. */
interface ReceiveParams {
  readonly group: string;
  readonly topic: string;
  readonly filter: Filter;
  readonly count: number;
  readonly invisibleMs: number;
  readonly isRenewed: boolean;
  readonly settings: GroupSettings;
}

/** A message that no client will get. */
interface Discard {
  readonly delivery: Delivery;
  /** The message id, if it is dead-lettered and not just acknowledged. */
  readonly deadLetterId?: string;
}

/** A receive that has been validated. */
interface Receive {
  readonly request: ReceiveMessageRequest;
  readonly call: Call;
  readonly params: ReceiveParams;
  readonly popper: Popper;
  readonly write: (element: object) => void;
}

/** The messages of a pop that are meant for the client. */
interface Batch {
  readonly messages: readonly Popped[];
  /** The bodies of the first messages. There are fewer than messages if they exceed what one call may decompress. */
  readonly bodies: readonly ClientBody[];
  /** Whether the client may still read the topic; undefined without access control. */
  readonly isAllowed: (() => boolean) | undefined;
}

/** What became of the messages of a pop. */
interface Outcome {
  /** False if they were put back for lack of memory, so that the receive goes on. */
  readonly isFinal: boolean;
  /** Requests to the broker that the receive must wait for. */
  readonly cleanup?: Promise<void>;
}

/** Handles ReceiveMessage. It takes messages only when it can deliver them (decision 39). */
export class ReceiveMessage {
  private readonly pending = new Set<PendingReceive>();
  private readonly watches: Watches;
  private readonly memory: ResponseMemory;
  private isStopped = false;

  constructor(private readonly deps: ReceiveDeps) {
    this.watches = new Watches(deps.host);
    this.memory = new ResponseMemory(deps.host);
  }

  /**
   * Ends all long polls, and later ones, with an empty result. Messages that arrive later are released for redelivery.
   */
  stop(): void {
    this.isStopped = true;
    for (const one of this.pending) one.end();
  }

  /** Writes a status, the messages, and the time of their delivery. Never throws. */
  readonly respond = async (
    request: ReceiveMessageRequest,
    call: Call,
    write: (element: object) => void,
  ): Promise<void> => {
    try {
      await this.receive(request, call, write);
    } catch (error) {
      write({ status: statusOf(error) });
    }
    write({ deliveryTimestamp: timeOf(this.deps.host.clock.wallMs()) });
  };

  private async receive(request: ReceiveMessageRequest, call: Call, write: (element: object) => void): Promise<void> {
    const { clock } = this.deps.host;
    const params = await this.read(request);
    const readable = await this.brokersOf(params.topic, request.messageQueue?.broker?.name);
    this.deps.sessions.registerReceiver(call, params.group, params.topic, request);

    const popper = this.deps.popperFor(call, params.group, params.settings);
    const isOrdered = params.settings.isOrdered || popper.isPerClient;
    const attemptId = (isOrdered && request.attemptId) || undefined;
    // A push consumer has a receive at each group, and a repeated attempt must go to the group that has its batch.
    const brokerNames = request.autoRenew || attemptId !== undefined ? readable.slice(0, 1) : readable;

    const nowMs = clock.monotonicMs();
    const endMs = nowMs + this.pollMs(request, call, call.deadlineMs - nowMs);
    const receive = { request, call, params, popper, write };
    const popParams = { ...params, clientId: call.clientId, attemptId, isPush: request.autoRenew };
    const onLate = (response: RemotingCommand, brokerName: string): void =>
      void this.abandon(popper.decode(response, brokerName), params, call);

    while (!this.isStopped) {
      const watches = this.watches.retain(brokerNames, params, popper, call);
      const outcome = await this.popAndDeliver(receive, { call, popper, params: popParams, watches, endMs, onLate });
      if (outcome.cleanup !== undefined) await outcome.cleanup;
      if (outcome.isFinal) return;
    }

    throw noMessageError(params);
  }

  private async popAndDeliver(receive: Receive, plan: ReceivePlan): Promise<Outcome> {
    const pending = new PendingReceive(this.deps.host, this.memory, plan);
    let result: PopResult | undefined;
    try {
      this.pending.add(pending);
      pending.start();
      result = await pending.result;
      if (result === undefined) throw noMessageError(receive.params);
      return await this.deliver(receive, result);
    } finally {
      this.pending.delete(pending);
      result?.unreserve();
    }
  }

  /**
   * Delivers the messages of a pop. They are already invisible, so each one that the client does not get is
   * - discarded, if no client of the group should get it;
   * - abandoned, if this call cannot deliver anything: its permission was revoked, it failed, or it was cancelled; or
   * - put back, if the response has no room for it.
   *
   * Decoded messages are charged to no user, and can take 15 times their size. This method therefore never awaits a
   * broker, but leaves that to its caller, as the outcome's `cleanup`.
   */
  private async deliver(receive: Receive, result: PopResult): Promise<Outcome> {
    const { call, params, popper, write } = receive;
    const { response, brokerName } = result;
    if (response.code !== ResponseCode.SUCCESS) throw brokerError(response, `messages of ${params.topic}`);

    const isAllowed = this.deps.access?.receiveCheck(call, params);
    if (isAllowed?.() === false) {
      void this.abandon(popper.decode(response, brokerName), params, call);
      throw revokedError(params.topic);
    }

    const { messages, discarded } = this.decodeAndDiscard(receive, result);
    const bodies = await this.bodiesOrAbandon(messages, params, call);
    if (call.cancelled) return { isFinal: true, cleanup: this.abandon(messages, params, call) };
    if (messages.length === 0) {
      write({ status: statusOf(noMessageError(params)) });
      return { isFinal: true, cleanup: discarded };
    }

    return this.sendWhatFits(receive, result, { messages, bodies, isAllowed });
  }

  private bodiesOrAbandon(messages: readonly Popped[], params: ReceiveParams, call: Call): Promise<ClientBody[]> {
    const stored = messages.map(({ message }) => message);
    return this.deps.clientBodies.of(stored, call).catch((error: unknown) => {
      void this.abandon(messages, params, call);
      throw error;
    });
  }

  /** Sends the messages that have a body, if there is memory for the response, and puts back all others. */
  private sendWhatFits(receive: Receive, { response, brokerName }: PopResult, batch: Batch): Outcome {
    const { call, params } = receive;
    const { messages, bodies } = batch;
    const source = { brokerName, topic: params.topic, group: params.group };
    const bodyBytes = bodies.reduce((sum, { body }) => sum + body.length, 0);
    // A body that was not decompressed is a slice of the broker's response, and keeps all of that in memory.
    const heldBytes = Math.max(bodyBytes, response.body?.length ?? 0);
    if (!this.memory.hold(source, call, bodies.length, heldBytes)) {
      return { isFinal: false, cleanup: this.putBack(messages, params, call) };
    }

    const withoutBody = messages.slice(bodies.length);
    void this.putBack(withoutBody, params, call);
    this.send(receive, batch);
    return { isFinal: true };
  }

  /** Writes the status and each message that has a body, and starts their renewals. */
  private send({ request, call, params, write }: Receive, { messages, bodies, isAllowed }: Batch): void {
    const { host, sessions, renewals } = this.deps;
    // Renewals end with the session, so none may start after it has ended during the wait.
    const isRenewed = params.isRenewed && sessions.of(clientKeyOf(call)) !== undefined;
    const recipient = isRenewed && { user: userOf(call), isAllowed, mayLackMessage: mayLackResponse(sessions, call) };
    const topic = request.messageQueue?.topic;
    write({ status: OK });
    for (const [index, body] of bodies.entries()) {
      const popped = messages[index] as Popped;
      const handle = writeHandle(popped.handle);
      const attempt = popped.reconsumeTimes + 1;
      if (recipient) renewals.add(clientKeyOf(call), handle, deliveryOf(popped, params), attempt, recipient);
      write({ message: receivedMessage(host, popped.message, topic, handle, attempt, body) });
    }
  }

  private async read(request: ReceiveMessageRequest): Promise<ReceiveParams> {
    const { config, metadataCache } = this.deps;
    const topic = topicName(request.messageQueue?.topic);
    const group = groupName(request.group);
    const isRenewed = request.autoRenew && config.enableProxyAutoRenew;
    const requestedMs = millisOf(request.invisibleDuration) ?? config.defaultInvisibleTimeMills;
    if (!isRenewed) checkInvisibleTime(requestedMs, config.minInvisibleTimeMillsForRecv, config.maxInvisibleTimeMills);
    return {
      group,
      topic,
      filter: readFilter(request.filterExpression),
      count: Math.min(Math.max(1, request.batchSize), MAX_BATCH_SIZE),
      invisibleMs: isRenewed ? config.defaultInvisibleTimeMills : requestedMs,
      isRenewed,
      settings: await metadataCache.group(group, topic),
    };
  }

  /** The replica groups with readable queues, beginning with the one that the client requested. */
  private async brokersOf(topic: string, wanted = ''): Promise<string[]> {
    const names = (await this.deps.routes.of(topic)).queues.filter(canRead).map(({ brokerName }) => brokerName);
    if (names.length === 0) throw new StatusError('FORBIDDEN', `the topic ${topic} has no queue that can be read`);
    const first = Math.max(0, names.indexOf(wanted));
    return [...names.slice(first), ...names.slice(0, first)];
  }

  private pollMs(request: ReceiveMessageRequest, call: Call, leftMs: number): number {
    const { grpcClientConsumerMinLongPollingTimeoutMillis: min, grpcClientConsumerMaxLongPollingTimeoutMillis: max } =
      this.deps.config;
    const requestTimeoutMs = millisOf(this.deps.sessions.of(clientKeyOf(call))?.settings.requestTimeout) ?? 0;
    const wantedMs = millisOf(request.longPollingTimeout) ?? leftMs - requestTimeoutMs / 2;
    return Math.floor(Math.max(0, Math.min(Math.max(min, Math.min(max, wantedMs)), leftMs - RESERVE_MS)));
  }

  /**
   * Decodes a pop, starts to ack the messages that matched only by tag hash and to dead-letter those past maxAttempts,
   * and returns the rest. Decoding here keeps the discarded messages out of `deliver`, which would hold them while it
   * waits.
   */
  private decodeAndDiscard(
    { call, params, popper }: Receive,
    { response, brokerName }: PopResult,
  ): { messages: Popped[]; discarded: Promise<void> } {
    const matches = matcherOf(params.filter);
    const messages: Popped[] = [];
    const discards: Discard[] = [];
    for (const one of popper.decode(response, brokerName)) {
      const { properties } = one.message;
      if (!matches(properties.get('TAGS'))) {
        discards.push({ delivery: deliveryOf(one, params) });
      } else if (one.reconsumeTimes >= params.settings.maxAttempts) {
        discards.push({ delivery: deliveryOf(one, params), deadLetterId: properties.get('UNIQ_KEY') ?? '' });
      } else {
        messages.push(one);
      }
    }
    return { messages, discarded: this.discard(discards, call) };
  }

  private discard(discards: readonly Discard[], call: Call): Promise<void> {
    const { host, deliveries } = this.deps;
    const context = withDeadline(call, host.clock.monotonicMs() + CALL_MS);
    return mapInBackground(call, discards, async ({ delivery, deadLetterId }) => {
      try {
        if (deadLetterId === undefined) await deliveries.ack(delivery, context);
        else await deliveries.deadLetter(delivery, deadLetterId, context);
      } catch (error) {
        host.log.warn({ ...errorFields(error) }, 'failed to ack or dead-letter message; retrying on redelivery');
      }
    });
  }

  /** Releases messages that this call cannot deliver. They are visible again after `invisibleTimeMillisWhenClear`. */
  private abandon(messages: readonly Popped[], params: ReceiveParams, call: Call): Promise<void> {
    const unsent = messages.map((one) => deliveryOf(one, params));
    return this.release(unsent, call, this.deps.config.invisibleTimeMillisWhenClear);
  }

  /** Releases messages that only lacked room in this response, so that the next pop can take them at once. */
  private putBack(messages: readonly Popped[], params: ReceiveParams, call: Call): Promise<void> {
    const unsent = messages.map((one) => deliveryOf(one, params));
    return this.release(unsent, call, 0);
  }

  /**
   * Makes messages that no client has seen visible after `afterMs`, without counting a delivery attempt. If that fails,
   * they are redelivered when their invisible time ends.
   */
  private release(unsent: readonly Delivery[], call: Call, afterMs: number): Promise<void> {
    const context = withDeadline(call, this.deps.host.clock.monotonicMs() + CALL_MS);
    return mapInBackground(call, unsent, (one) =>
      this.deps.deliveries.changeInvisibleTime(one, afterMs, context, true).catch(() => {}),
    );
  }
}

const deliveryOf = ({ handle }: Popped, { group, topic }: ReceiveParams): Delivery => ({ handle, group, topic });

const noMessageError = ({ topic, group }: ReceiveParams): StatusError =>
  new StatusError('MESSAGE_NOT_FOUND', `no new message of ${topic} for ${group} yet`);
