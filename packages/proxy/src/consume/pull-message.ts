import type { Host } from '@batonmq/host';
import { Requests } from '@batonmq/protocol';
import { ResponseCode } from '@batonmq/remoting';
import { decodeMessages, encodeProperties, lmqOffsetOf, type ReceivedMessage } from '@batonmq/message';
import { pullFrom, revokedError } from '../access/call-permissions';
import type { ProxyAccess } from '../access/proxy-access';
import { pollContext, type Call } from '../call';
import type { Brokers } from '../cluster/brokers';
import { OK, StatusError, brokerError, statusOf } from '../errors';
import { groupName } from '../names';
import type { PullMessageRequest } from '../proto/messaging.gen';
import type { ProxySettings } from '../settings';
import { millisOf, numberOf } from '../time';
import { matcherOf, readFilter, type Filter } from './filter';
import { queueNamed } from './offsets';
import type { ClientBodies } from './client-bodies';
import { receivedMessage } from './received-message';

const MAX_BATCH_SIZE = 32;
const RESERVE_MS = 500;
/** PullSysFlag bits: long polling, with the subscription in the request (broker.md 6.1). */
const SUSPEND_AND_SUBSCRIPTION = 2 | 4;

const EMPTY = new Set<number>([
  ResponseCode.PULL_NOT_FOUND,
  ResponseCode.PULL_RETRY_IMMEDIATELY,
  ResponseCode.PULL_OFFSET_MOVED,
]);

interface PullDeps {
  readonly host: Pick<Host, 'clock' | 'checksums'>;
  readonly clientBodies: ClientBodies;
  readonly config: ProxySettings;
  readonly brokers: Pick<Brokers, 'invoke'>;
  readonly access?: Pick<ProxyAccess, 'receiveCheck'> | undefined;
}

/** Handles PullMessage: reads one queue from an offset, without invisible time or acks. */
export class PullMessage {
  constructor(private readonly deps: PullDeps) {}

  /** Writes a status, the messages and the next offset. */
  readonly respond = async (
    request: PullMessageRequest,
    call: Call,
    write: (element: object) => void,
  ): Promise<void> => {
    try {
      await this.pull(request, call, write);
    } catch (error) {
      write({ status: statusOf(error) });
    }
  };

  private async pull(request: PullMessageRequest, call: Call, write: (element: object) => void): Promise<void> {
    const { host, config, brokers, access } = this.deps;
    const { topic, queueId, brokerName } = queueNamed(request.messageQueue);
    const filter = readFilter(request.filterExpression);

    const leftMs = call.deadlineMs - host.clock.monotonicMs() - RESERVE_MS;
    const wantedMs = millisOf(request.longPollingTimeout) ?? 0;
    const pollMs = Math.floor(
      Math.max(0, Math.min(wantedMs, leftMs, config.grpcClientConsumerMaxLongPollingTimeoutMillis)),
    );

    const group = groupName(request.group);
    const outgoing = Requests.PullMessage.request({
      consumerGroup: group,
      topic,
      queueId,
      queueOffset: numberOf(request.offset),
      maxMsgNums: Math.min(Math.max(1, request.batchSize), MAX_BATCH_SIZE),
      sysFlag: SUSPEND_AND_SUBSCRIPTION,
      commitOffset: 0,
      suspendTimeoutMillis: pollMs,
      subscription: filter.expression,
      subVersion: 0,
      expressionType: filter.type,
    });

    const response = await brokers.invoke(brokerName, outgoing, pollContext(call, host.clock.monotonicMs() + pollMs));
    if (access?.receiveCheck(call, { topic, group }, pullFrom)() === false) throw revokedError(topic);
    const isEmpty = EMPTY.has(response.code);
    if (!isEmpty && response.code !== ResponseCode.SUCCESS) throw brokerError(response, `messages of ${topic}`);

    const { nextBeginOffset, offsetDelta = 0 } = Requests.PullMessage.response.header.of(response);
    const messages = isEmpty || response.body === undefined ? [] : matching(response.body, filter);
    const nothing = new StatusError('MESSAGE_NOT_FOUND', `nothing in queue ${queueId} of ${topic} yet`);
    const bodies = await this.deps.clientBodies.of(messages, call);

    write({ status: messages.length === 0 ? statusOf(nothing) : OK });
    for (const [index, message] of messages.entries()) {
      const body = bodies[index];
      if (body === undefined) {
        const offset = lmqOffsetOf(encodeProperties(message.properties), topic) ?? message.queueOffset;
        return write({ nextOffset: offset + offsetDelta });
      }
      write({ message: receivedMessage(host, message, request.messageQueue?.topic, undefined, 1, body) });
    }
    write({ nextOffset: nextBeginOffset });
  }
}

/** Not inlined, because a waiting call would keep the other decoded messages in memory. */
function matching(records: Buffer, filter: Filter): ReceivedMessage[] {
  const matches = matcherOf(filter);
  return decodeMessages(records).filter(({ properties }) => matches(properties.get('TAGS')));
}
