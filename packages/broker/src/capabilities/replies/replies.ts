import { brokerConfig, part } from '@batonmq/config';
import { Requests, sendRequests, ForwardingHeader, replyRequests, variantOf } from '@batonmq/protocol';
import {
  RequestRejected,
  ResponseCode,
  type Incoming,
  type Peer,
  type RemotingCommand,
  type Response,
  type RequestHeader,
} from '@batonmq/remoting';
import { entryBytes } from '@batonmq/remoting/internals';
import {
  PROPERTY,
  SYS_FLAG,
  propertyOf,
  withProperty,
  withoutProperty,
  DecompressionQueue,
  decompressInSteps,
  withProperties,
  withoutCompression,
} from '@batonmq/message';
import { standardCapability } from '../../capability';
import type { BrokerCore } from '../../core/core';
import { bornHostOf } from '../../core/write/born-host';
import { withUser } from './reply-address';
import { ReplyDelivery } from './reply-delivery';
import { Requesters } from './requesters';

const Push = Requests.PushReplyMessageToClient;
const keys = part(brokerConfig, 'replies', [
  'brokerClusterName',
  'storeReplyMessageEnable',
  'bindRepliesToUser',
  'haTrustedAddresses',
]);

const declaration = { keys, requests: [...replyRequests, Requests.PushReplyMessageToClient] };

type Core = Pick<
  BrokerCore,
  | 'host'
  | 'config'
  | 'store'
  | 'role'
  | 'topics'
  | 'tenants'
  | 'budgets'
  | 'clients'
  | 'remoting'
  | 'acks'
  | 'internalProducer'
  | 'requests'
  | 'putHooks'
  | 'sendHooks'
>;

/**
 * Adds request-reply messaging (broker.md 2.7): pushes a consumer's reply to the waiting producer.
 * @source ReplyMessageProcessor
 */
export const replies = standardCapability(declaration, (core: Core, settings) => {
  const { host, clients, topics, requests, role, acks, internalProducer } = core;
  const hasTenants = core.config.authorizationEnabled || core.config.aclEnable;
  const replyTopic = `${settings.brokerClusterName}_REPLY_TOPIC`;
  topics.reserve({ topicName: replyTopic, queues: 1, shared: true });

  /** Replies require no permission, so they are stored only in topics that any user may write to. */
  const isKept = ({ topic, queueId }: Reply): boolean => {
    if (topic !== replyTopic && (hasTenants || topics.isClosed(topic))) return false;
    return queueId >= 0 && queueId < (topics.get(topic)?.writeQueueNums ?? 0);
  };

  // Trusted addresses indicate Java brokers, which cannot deliver to an address with a user.
  const isBound = settings.bindRepliesToUser ?? (hasTenants && !settings.haTrustedAddresses);
  const requesters = new Requesters(clients);
  const delivery = new ReplyDelivery(core, requesters);

  /** Where the replies to a message go; empty if it expects none. */
  const addressOf = (properties: string | undefined, request: RemotingCommand): string => {
    const address = requesterOf(properties);
    if (address === '' || !isBound) return address;
    return withUser(address, core.tenants.userOf(request));
  };

  if (isBound) {
    core.putHooks.addStamp((properties, request) => {
      const address = addressOf(properties, request);
      return address === '' ? properties : withProperty(properties, 'REPLY_TO_CLIENT', address);
    });
  }

  requests.intercept((request, peer) => {
    const address = addressOf(variantOf(sendRequests, request.code)?.header.field(request, 'properties'), request);
    if (address !== '' && ForwardingHeader.field(request, 'hop') === undefined) {
      requesters.sent(address, peer, () => core.tenants.principalOf(request, peer));
    }
    return undefined;
  });

  // Relayed by the master.
  requests.handle(Push, async ({ header, body }) => {
    const remark = await delivery.push(requesterOf(header.properties), Push.request(header, body));
    return remark === undefined ? { code: ResponseCode.SUCCESS } : { code: ResponseCode.SYSTEM_ERROR, remark };
  });

  const push = async (
    request: RemotingCommand,
    peer: Peer,
    reply: Reply,
    body: Buffer,
  ): Promise<string | undefined> => {
    const born = bornHostOf(request, peer);
    const nowMs = host.clock.wallMs();
    const { regionId, traceOn } = core.config;
    const added = { MSG_REGION: regionId, TRACE_ON: String(traceOn), PUSH_REPLY_TIME: nowMs };
    const header = {
      ...reply,
      properties: withProperties(reply.properties, added),
      reconsumeTimes: 0,
      unitMode: false,
      bornHost: `${born.host}:${born.port}`,
      storeHost: peer.remote,
      storeTimestamp: nowMs,
    };
    const cost = { sender: core.tenants.userOf(request), bytes: entryBytes(reply) + body.length };
    return delivery.push(requesterOf(reply.properties), Push.request(header, body), cost);
  };

  const decompression = new DecompressionQueue(host, Infinity);

  /** Any user may reply, and RocketMQ's clients decompress without a limit, so tenants get only plain bodies. */
  const pushSafely = async (
    request: RemotingCommand,
    peer: Peer,
    reply: Reply,
    user = '',
  ): Promise<string | undefined> => {
    const body = request.body ?? Buffer.alloc(0);
    const { sysFlag } = reply;
    if (!hasTenants || sysFlag === withoutCompression(sysFlag)) return push(request, peer, reply, body);
    const { maxMessageSize } = core.store.options;
    const plain = await decompression.run(
      user,
      body.length,
      decompressInSteps({ sysFlag, body }, host.compression, maxMessageSize),
    );
    if (plain === undefined) {
      throw new RequestRejected(
        ResponseCode.MESSAGE_ILLEGAL,
        `the compressed reply is corrupt or expands beyond maxMessageSize (${maxMessageSize} B)`,
      );
    }
    const reservation = core.budgets.payerOf(request).reserve(plain.length);
    return push(request, peer, { ...reply, sysFlag: withoutCompression(sysFlag) }, plain).finally(() =>
      reservation.release(),
    );
  };

  const deliver = async ({ header: reply, request, peer }: IncomingReply): Promise<Response> => {
    // The reply stays in memory until the requester responds, which it may never do.
    const bytes = entryBytes({ ...request, body: undefined }) + (request.body?.length ?? 0);
    const reservation = core.budgets.payerOf(request).reserve(bytes);
    const problem = await pushSafely(request, peer, reply, reservation.user).finally(() => reservation.release());

    const { regionId, traceOn } = core.config;
    const { header } = Requests.SendReplyMessage.reply({
      msgId: '0',
      queueId: reply.queueId,
      queueOffset: 0,
      regionId,
      traceOn,
    });
    if (problem !== undefined) return { code: ResponseCode.SYSTEM_ERROR, remark: problem, header };

    if (settings.storeReplyMessageEnable && isKept(reply)) {
      const { topic, queueId, flag, sysFlag, bornTimestamp, properties } = reply;
      const message = {
        topic,
        queueId,
        flag,
        // The copy is a plain message: a reply has passed none of the checks of a send.
        sysFlag: sysFlag & ~(SYS_FLAG.transactionMask | SYS_FLAG.innerBatch),
        bornTimestamp,
        properties: [PROPERTY.lmqNames, PROPERTY.lmqOffsets].reduce(withoutProperty, properties),
        body: request.body ?? Buffer.alloc(0),
      };

      const stored = await internalProducer.send({
        ...message,
        bornHost: bornHostOf(request, peer),
        reconsumeTimes: 0,
        preparedTransactionOffset: 0,
      });
      // The reply has been delivered, so a failure to store the copy is not reported to the sender.
      if (stored.code !== ResponseCode.SUCCESS) host.log.debug({ topic, code: stored.code }, 'failed to store reply');
    }

    return { code: ResponseCode.SUCCESS, header };
  };

  const handle = (incoming: IncomingReply): Promise<Response> | Response | undefined => {
    if (role.current !== 'master') {
      throw new RequestRejected(
        ResponseCode.SERVICE_NOT_AVAILABLE,
        'service not available now: this broker is not master',
      );
    }
    const unready = acks.rejection();
    if (unready !== undefined) return unready;
    if (core.sendHooks.isEmpty) return deliver(incoming);
    const { header, request, peer } = incoming;
    return core.sendHooks.around({ header, request, peer, kind: 'reply' }, (responder) => {
      deliver(incoming).then(
        (response) => responder.respond(request, response),
        (error: unknown) => responder.fail(request, error),
      );
      return undefined;
    });
  };

  for (const type of replyRequests) requests.handle(type, handle);
  return { follow: () => delivery.follow() };
});

const requesterOf = (properties = ''): string => propertyOf(properties, 'REPLY_TO_CLIENT') ?? '';

type IncomingReply = Incoming<typeof Requests.SendReplyMessage>;
type Reply = RequestHeader<typeof Requests.SendReplyMessage>;
