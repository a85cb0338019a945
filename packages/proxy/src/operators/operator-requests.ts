import type { Host } from '@batonmq/host';
import { decodeMessages, type ReceivedMessage } from '@batonmq/message';
import { Requests } from '@batonmq/protocol';
import { RequestCode, ResponseCode, writeJson, type RemotingCommand, type Response } from '@batonmq/remoting';
import { MAX_FRAME_BYTES } from '@batonmq/remoting/internals';
import type { ProxyAccess } from '../access/proxy-access';
import { connectionOf, consumeTypeOf, subscriptionsOf, versionOf } from '../clients/member-info';
import type { Session, Sessions } from '../clients/sessions';
import type { Brokers } from '../cluster/brokers';
import type { ClientBodies } from '../consume/client-bodies';
import { receivedMessage } from '../consume/received-message';
import { StatusError, brokerError } from '../errors';
import { Code, type TelemetryCommand } from '../proto/messaging.gen';
import { offsetInMessageId } from '../transaction/transaction-id';
import type { ClientCommands } from './client-commands';

const CALL_MS = 3000;
/** The members of a group should all have the same topics, and one can have a third of this. */
const MAX_GROUP_TOPICS = 10_000;
/** Of the client ids, versions and filters in a connection list, as JSON. Enough for 50,000 ordinary clients. */
const MAX_LIST_BYTES = 4 << 20;

/** The codes of the requests that can be about a 5.x client. */
export const ABOUT_CLIENTS: ReadonlySet<number> = new Set([
  RequestCode.GET_CONSUMER_CONNECTION_LIST,
  RequestCode.GET_CONSUMER_RUNNING_INFO,
  RequestCode.CONSUME_MESSAGE_DIRECTLY,
]);

interface OperatorDeps {
  readonly host: Pick<Host, 'clock' | 'checksums'>;
  readonly clientBodies: ClientBodies;
  readonly brokers: Pick<Brokers, 'invoke' | 'names'>;
  readonly sessions: Pick<Sessions, 'consumer' | 'consumersOf'>;
  readonly clientCommands: Pick<ClientCommands, 'invoke'>;
  readonly access: Pick<ProxyAccess, 'signerFor'> | undefined;
}

/** Handles consumer admin requests (broker.md 10) for 5.x clients, which are not registered with brokers. */
export class OperatorRequests {
  constructor(private readonly deps: OperatorDeps) {}

  /** Handles a request that a broker has authorized and passed on, with the message that it is about, if any. */
  handleForwarded(request: RemotingCommand): Promise<Response> | Response {
    const [message] = decodeMessages(request.body ?? Buffer.alloc(0));
    return this.handle(request, message) ?? { code: ResponseCode.SYSTEM_ERROR, remark: 'the consumer is not online' };
  }

  /** @returns undefined when it is not about a 5.x client of this proxy */
  handle(request: RemotingCommand, message?: ReceivedMessage): Promise<Response> | undefined {
    if (!ABOUT_CLIENTS.has(request.code)) return undefined;
    const { header: fields } = Requests.GetConsumerRunningInfo;
    const consumerGroup = fields.field(request, 'consumerGroup') ?? '';
    const clientId = fields.field(request, 'clientId') ?? '';
    if (request.code === RequestCode.GET_CONSUMER_CONNECTION_LIST) return this.connections(consumerGroup);
    const session = this.deps.sessions.consumer(consumerGroup, clientId);
    if (session === undefined) return undefined;
    if (request.code === RequestCode.GET_CONSUMER_RUNNING_INFO) {
      return this.runningInfo(session, fields.of(request).jstackEnable);
    }
    return this.consume(session, request, message);
  }

  /** `mqadmin consumerConnection` */
  private connections(group: string): Promise<Response> | undefined {
    const members = this.deps.sessions.consumersOf(group);
    if (members.length === 0) return undefined;
    const connectionSet = members.map(connectionOf);
    const byTopic = new Map<string, { subString: string }>();
    for (const member of members) {
      for (const one of subscriptionsOf(member)) byTopic.set(one.topic, one);
      if (byTopic.size > MAX_GROUP_TOPICS) {
        throw new StatusError('BAD_REQUEST', `the members of ${group} have more than ${MAX_GROUP_TOPICS} topics`, {
          hint: 'give them the same subscriptions',
        });
      }
    }
    checkListSize(group, [
      ...connectionSet.map(({ clientId, versionDesc = '' }) => clientId + versionDesc),
      ...Array.from(byTopic.values(), ({ subString }) => subString),
    ]);
    const subscriptionTable = Object.fromEntries(byTopic);
    const how = { consumeType: consumeTypeOf(members[0] as Session), messageModel: 'CLUSTERING' };
    const body = { connectionSet, subscriptionTable, ...how, consumeFromWhere: 'CONSUME_FROM_LAST_OFFSET' };
    return Promise.resolve(success(body));
  }

  /** `mqadmin consumerStatus`; `-s` adds a thread dump. */
  private async runningInfo(session: Session, withStacks: boolean): Promise<Response> {
    const response = withStacks
      ? await this.deps.clientCommands.invoke(session, (nonce) => ({ printThreadStackTraceCommand: { nonce } }))
      : undefined;
    return report({
      properties: {
        ...session.settings.clientProperties,
        PROP_CLIENT_VERSION: versionOf(session) ?? '',
        PROP_CONSUME_TYPE: consumeTypeOf(session),
        PROP_CONSUMER_START_TIMESTAMP: '0',
      },
      subscriptionSet: subscriptionsOf(session),
      mqTable: {},
      mqPopTable: {},
      statusTable: {},
      jstack: response?.threadStackTrace?.threadStackTrace ?? undefined,
    });
  }

  /** `mqadmin queryMsgById -g -d`: redelivers the message to the client's listener. */
  private async consume(session: Session, request: RemotingCommand, given?: ReceivedMessage): Promise<Response> {
    const { host, clientCommands } = this.deps;
    const message = given ?? (await this.find(request));
    const body = await this.deps.clientBodies.ofOne(message);
    const startMs = host.clock.monotonicMs();
    const shown = receivedMessage(host, message, { name: message.topic }, undefined, 1, body);
    const response = await clientCommands.invoke(session, (nonce) => ({
      verifyMessageCommand: { nonce, message: shown },
    }));
    return report({
      order: false,
      autoCommit: true,
      consumeResult: outcomeOf(response),
      remark: response.status?.message,
      spentTimeMills: Math.round(host.clock.monotonicMs() - startMs),
    });
  }

  private async find(request: RemotingCommand): Promise<ReceivedMessage> {
    const { brokers, host, access } = this.deps;
    const { msgId, brokerName } = Requests.ConsumeMessageDirectly.header.of(request);
    const offset = offsetInMessageId(msgId);
    const outgoing = Requests.ViewMessageById.request({ offset: Number.isSafeInteger(offset) ? offset : -1 });
    let failure: unknown;
    for (const name of brokerName === undefined ? await brokers.names() : [brokerName]) {
      const context = { deadlineMs: host.clock.monotonicMs() + CALL_MS, credentials: access?.signerFor(request) };
      const response = await brokers.invoke(name, outgoing, context).catch((error: unknown) => {
        failure = error;
      });
      if (response === undefined) continue;
      if (response.code === ResponseCode.NO_PERMISSION) throw brokerError(response, `message ${msgId}`);
      const [message] = response.code === ResponseCode.SUCCESS ? decodeMessages(response.body ?? Buffer.alloc(0)) : [];
      if (message !== undefined) return message;
    }
    if (failure !== undefined) throw failure;
    throw new StatusError('NOT_FOUND', `no broker has a message ${msgId}`, {
      hint: 'use the offset message id',
    });
  }
}

/** Stops early: the members of a group can have hundreds of megabytes, which take seconds to serialize. */
function checkListSize(group: string, texts: readonly string[]): void {
  let bytes = 0;
  if (
    texts.every((text) => {
      bytes += Buffer.byteLength(JSON.stringify(text));
      return bytes <= MAX_LIST_BYTES;
    })
  ) {
    return;
  }
  throw new StatusError('BAD_REQUEST', `the ids and filters of ${group} take more than ${MAX_LIST_BYTES} B`, {
    hint: 'use shorter ones, or several groups',
  });
}

const success = (body: object): Response => ({ code: ResponseCode.SUCCESS, body: writeJson(body, MAX_FRAME_BYTES) });

/** For what one client has reported. */
function report(content: object): Response {
  const body = writeJson(content, MAX_FRAME_BYTES);
  if (body.length <= MAX_LIST_BYTES) return { code: ResponseCode.SUCCESS, body };
  throw new StatusError(
    'BAD_REQUEST',
    `the client's report takes ${body.length} B, at most ${MAX_LIST_BYTES} are allowed`,
  );
}

const outcomeOf = ({ status }: TelemetryCommand): string => {
  if (status?.code === Code.OK) return 'CR_SUCCESS';
  return status?.code === Code.FAILED_TO_CONSUME_MESSAGE ? 'CR_LATER' : 'CR_THROW_EXCEPTION';
};
