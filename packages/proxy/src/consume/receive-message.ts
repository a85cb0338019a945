import { canRead } from '@batonmq/cluster-client/internals';
import type { Host } from '@batonmq/host';
import { ResponseCode, type RemotingCommand } from '@batonmq/remoting';
import { withDeadline } from '../access/call-context';
import { revokedError } from '../access/call-permissions';
import type { ProxyAccess } from '../access/proxy-access';
import { mapInBackground } from '../batches';
import { clientKeyOf, pollContext, userOf, type Call } from '../call';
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
import type { Popped } from './popped';
import type { Popper } from './poppers';
import { receivedMessage } from './received-message';
import { writeHandle } from './receipt-handle';
import type { Renewals } from './renewals';
import { checkInvisibleTime } from './invisible-time';

/** Margin before the client's deadline. Messages in a late response would stay invisible until they time out. */
const RESERVE_MS = 500;
const CALL_MS = 3000;
const MAX_BATCH_SIZE = 32;

const NO_MESSAGE_CODES = new Set<number>([ResponseCode.POLLING_TIMEOUT, ResponseCode.PULL_NOT_FOUND]);

export interface ReceiveDeps {
  readonly host: Pick<Host, 'clock' | 'log' | 'random' | 'checksums'>;
  readonly clientBodies: ClientBodies;
  readonly config: ProxySettings;
  readonly sessions: Pick<Sessions, 'of'>;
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

/** Handles ReceiveMessage by pop with long polling. */
export class ReceiveMessage {
  private readonly suspended = new Set<() => void>();
  private isStopped = false;

  constructor(private readonly deps: ReceiveDeps) {}

  /**
   * Ends all long polls, and later ones, with an empty result. Messages that arrive later are released for redelivery.
   */
  stop(): void {
    this.isStopped = true;
    for (const wake of this.suspended) wake();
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

  /**
   * Never awaits a broker while it holds decoded messages, which are charged to nobody and can take 15 times their
   * size.
   */
  private async receive(
    request: ReceiveMessageRequest,
    call: Call,
    write: (element: object) => void,
  ): Promise<unknown> {
    const params = await this.read(request);
    const brokerName = await this.brokerFor(params.topic, request.messageQueue?.broker?.name);
    if (this.isStopped) throw noMessageError(params);
    const popper = this.deps.popperFor(call, params.group, params.settings);
    const popping = this.pop(popper, params, brokerName, request, call);
    const response = await this.unlessStopped(popping);
    const release = (unsent: readonly Popped[], afterMs?: number): Promise<void> =>
      this.release(
        unsent.map((one) => deliveryOf(one, params)),
        call,
        afterMs,
      );
    if (response === undefined) {
      popping.then((late) => release(popper.decode(late, brokerName))).catch(() => {});
      throw noMessageError(params);
    }
    if (response.code !== ResponseCode.SUCCESS) throw popError(response, params);
    const isAllowed = this.deps.access?.receiveCheck(call, params);
    if (isAllowed?.() === false) {
      void release(popper.decode(response, brokerName));
      throw revokedError(params.topic);
    }
    const { popped, discarded } = this.forThisClient(() => popper.decode(response, brokerName), params, call);
    const messages = popped.map(({ message }) => message);
    const bodies = await this.deps.clientBodies.of(messages, call).catch((error: unknown) => {
      void release(popped);
      throw error;
    });
    if (call.cancelled) return release(popped);
    if (popped.length === 0) {
      write({ status: statusOf(noMessageError(params)) });
      return discarded;
    }
    void release(popped.splice(bodies.length), 0);
    write({ status: OK });
    for (const [index, one] of popped.entries()) {
      const given = writeHandle(one.handle);
      const attempt = one.reconsumeTimes + 1;
      if (params.isRenewed) {
        this.deps.renewals.add(clientKeyOf(call), given, deliveryOf(one, params), attempt, userOf(call), isAllowed);
      }
      const topic = request.messageQueue?.topic;
      write({
        message: receivedMessage(this.deps.host, one.message, topic, given, attempt, bodies[index] as ClientBody),
      });
    }
    return undefined;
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
      settings: await metadataCache.group(group),
    };
  }

  /** Prefers the broker that the client requested, if it has readable queues. */
  private async brokerFor(topic: string, wanted: string | undefined): Promise<string> {
    const readable = (await this.deps.routes.of(topic)).queues.filter(canRead);
    const chosen = readable.find(({ brokerName }) => brokerName === wanted) ?? readable[0];
    if (chosen === undefined) throw new StatusError('FORBIDDEN', `the topic ${topic} has no queue that can be read`);
    return chosen.brokerName;
  }

  private pop(
    popper: Popper,
    params: ReceiveParams,
    brokerName: string,
    request: ReceiveMessageRequest,
    call: Call,
  ): Promise<RemotingCommand> {
    const { host } = this.deps;
    const nowMs = host.clock.monotonicMs();
    const pollMs = this.pollMs(request, call, call.deadlineMs - nowMs);
    return popper.pop(
      { ...params, clientId: call.clientId, brokerName, pollMs, attemptId: request.attemptId || undefined },
      pollContext(call, nowMs + pollMs),
    );
  }

  private unlessStopped(popping: Promise<RemotingCommand>): Promise<RemotingCommand | undefined> {
    return new Promise((resolve, reject) => {
      const wake = (): void => resolve(undefined);
      this.suspended.add(wake);
      popping.then(resolve, reject).finally(() => this.suspended.delete(wake));
    });
  }

  private pollMs(request: ReceiveMessageRequest, call: Call, leftMs: number): number {
    const { grpcClientConsumerMinLongPollingTimeoutMillis: min, grpcClientConsumerMaxLongPollingTimeoutMillis: max } =
      this.deps.config;
    const requestTimeoutMs = millisOf(this.deps.sessions.of(clientKeyOf(call))?.settings.requestTimeout) ?? 0;
    const wantedMs = millisOf(request.longPollingTimeout) ?? leftMs - requestTimeoutMs / 2;
    return Math.floor(Math.max(0, Math.min(Math.max(min, Math.min(max, wantedMs)), leftMs - RESERVE_MS)));
  }

  /**
   * Starts to ack messages that matched only by tag hash and to dead-letter those past maxAttempts, and returns the
   * rest.
   */
  private forThisClient(
    decode: () => readonly Popped[],
    params: ReceiveParams,
    call: Call,
  ): { popped: Popped[]; discarded: Promise<void> } {
    const matches = matcherOf(params.filter);
    const popped: Popped[] = [];
    const discards: Discard[] = [];
    for (const one of decode()) {
      const { properties } = one.message;
      if (!matches(properties.get('TAGS'))) {
        discards.push({ delivery: deliveryOf(one, params) });
      } else if (one.reconsumeTimes >= params.settings.maxAttempts) {
        discards.push({ delivery: deliveryOf(one, params), deadLetterId: properties.get('UNIQ_KEY') ?? '' });
      } else {
        popped.push(one);
      }
    }
    return { popped, discarded: this.discard(discards, call) };
  }

  private discard(discards: readonly Discard[], call: Call): Promise<void> {
    const { host, deliveries } = this.deps;
    const context = withDeadline(call, host.clock.monotonicMs() + CALL_MS);
    return mapInBackground(call, discards, async ({ delivery, deadLetterId }) => {
      try {
        if (deadLetterId === undefined) await deliveries.ack(delivery, context);
        else await deliveries.deadLetter(delivery, deadLetterId, context);
      } catch (error) {
        host.log.warn({ error: String(error) }, 'failed to ack or dead-letter message; retrying on redelivery');
      }
    });
  }

  /** Returns messages that no client has seen, without counting a delivery attempt. */
  private release(
    unsent: readonly Delivery[],
    call: Call,
    afterMs = this.deps.config.invisibleTimeMillisWhenClear,
  ): Promise<void> {
    const context = withDeadline(call, this.deps.host.clock.monotonicMs() + CALL_MS);
    return mapInBackground(call, unsent, (one) =>
      this.deps.deliveries.changeInvisibleTime(one, afterMs, context, true).catch(() => {}),
    );
  }
}

const deliveryOf = ({ handle }: Popped, { group, topic }: ReceiveParams): Delivery => ({ handle, group, topic });

const noMessageError = ({ topic, group }: ReceiveParams): StatusError =>
  new StatusError('MESSAGE_NOT_FOUND', `no new message of ${topic} for ${group} yet`);

function popError(response: RemotingCommand, params: ReceiveParams): StatusError {
  if (NO_MESSAGE_CODES.has(response.code)) return noMessageError(params);
  if (response.code !== ResponseCode.POLLING_FULL) return brokerError(response, `messages of ${params.topic}`);
  return new StatusError('TOO_MANY_REQUESTS', `too many long polls on ${params.topic}: ${response.remark}`, {
    hint: 'raise popPollingSize on the broker',
  });
}
