import type { Host } from '@batonmq/host';
import { decodeMessages, encodeProperties, type ReceivedMessage } from '@batonmq/message';
import {
  RemotingClient,
  RequestCode,
  ResponseCode,
  signWith,
  type Credentials,
  type ExtFields,
  type RemotingCommand,
} from '@batonmq/remoting';

export type Fields = Readonly<Record<string, string | number | boolean | undefined>>;

export interface Reply {
  readonly ok: boolean;
  /** -1 if there was no response. */
  readonly code: number;
  readonly remark: string;
  readonly fields: Readonly<ExtFields>;
  readonly body: Buffer;
}

export interface Pulled extends Reply {
  readonly messages: readonly ReceivedMessage[];
  readonly next: number;
}

interface Transport {
  readonly host: Host;
  readonly remoting: RemotingClient;
  readonly note: (text: string) => void;
}

const TIMEOUT_MS = 3500;
/** A slave waits for two copies of the consumer offsets before each batch of files that it converts. */
const CLEANING_TIMEOUT_MS = 30_000;
const EMPTY = Buffer.alloc(0);

/**
 * Sends single requests and never retries, so the model knows the outcome of every attempt. Headers are spelled out
 * here as in a foreign client: sharing the product's declarations would hide mistakes in them.
 */
export class WireClient {
  constructor(
    private readonly transport: Transport,
    private readonly address: () => string,
    readonly credentials?: Credentials,
  ) {}

  to(address: string | (() => string)): WireClient {
    return new WireClient(this.transport, typeof address === 'string' ? () => address : address, this.credentials);
  }

  as(credentials: Credentials | undefined): WireClient {
    return new WireClient(this.transport, this.address, credentials);
  }

  /** Never rejects. @param body bytes, text, or a value to send as JSON */
  async call(code: number, fields: Fields = {}, body: string | object = EMPTY): Promise<Reply> {
    const { host, remoting, note } = this.transport;
    const bytes = Buffer.isBuffer(body) ? body : Buffer.from(typeof body === 'string' ? body : JSON.stringify(body));
    const request = { code, header: Object.fromEntries(textEntries(fields)), body: bytes };
    const signed = this.credentials === undefined ? request : signWith(host.checksums, this.credentials)(request);
    const address = this.address();
    const timeoutMs = code === RequestCode.DELETE_EXPIRED_COMMITLOG ? CLEANING_TIMEOUT_MS : TIMEOUT_MS;
    const reply = await remoting.invoke(address, signed, timeoutMs).then(replyOf, noReply);
    if (!reply.ok && reply.code !== ResponseCode.PULL_NOT_FOUND && reply.code !== ResponseCode.POLLING_TIMEOUT) {
      note(`request ${code} to ${address}: ${reply.code} ${reply.remark}`);
    }
    return reply;
  }

  /** Handles a one-way request from a broker. */
  onRequest(code: number, handle: (request: Reply, from: string) => void): void {
    this.transport.remoting.handle(code, (request, peer) => void handle(replyOf(request), peer.remote));
  }

  createTopic(topic: string, queues = 1, attributes?: string): Promise<Reply> {
    return this.call(RequestCode.UPDATE_AND_CREATE_TOPIC, { ...topicHeader(topic, queues), attributes });
  }

  createGroup(groupName: string, settings: object = {}): Promise<Reply> {
    return this.call(RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP, {}, { groupName, ...settings });
  }

  createUser({ accessKey: username, secretKey: password }: Credentials): Promise<Reply> {
    return this.call(RequestCode.AUTH_CREATE_USER, { username }, { username, password, userType: 'Normal' });
  }

  /** @param resources such as `Topic:orders` or `Group:billing` */
  grant(username: string, action: 'Pub' | 'Sub', resources: readonly string[]): Promise<Reply> {
    const subject = `User:${username}`;
    const entries = resources.map((resource) => ({ resource, actions: [action], decision: 'Allow' }));
    return this.call(RequestCode.AUTH_CREATE_ACL, { subject }, { subject, policies: [{ entries }] });
  }

  async send(
    topic: string,
    body: string | Buffer,
    properties: Fields = {},
    { queueId = 0, sysFlag = 0, batch = false } = {},
  ): Promise<Reply> {
    const { host, note } = this.transport;
    const i = encodeProperties(new Map(textEntries({ UNIQ_KEY: host.random.bytes(8).toString('hex'), ...properties })));
    const header = {
      a: topic,
      b: topic,
      c: 'TBW102',
      d: 1,
      e: queueId,
      f: sysFlag,
      g: host.clock.wallMs(),
      h: 0,
      i,
      m: batch,
    };
    const reply = await this.call(batch ? RequestCode.SEND_BATCH_MESSAGE : RequestCode.SEND_MESSAGE_V2, header, body);
    if (typeof body === 'string') {
      note(`sent ${body} to ${topic}: ${reply.code} @${reply.fields['queueOffset']} ${reply.fields['msgId']}`);
    }
    return reply;
  }

  /** @param queue `topic`, `consumerGroup`, and any header field to override */
  async pull(queue: Fields, queueOffset: number, suspendTimeoutMillis = 0): Promise<Pulled> {
    const reply = await this.call(RequestCode.PULL_MESSAGE, {
      queueId: 0,
      queueOffset,
      maxMsgNums: 32,
      commitOffset: 0,
      suspendTimeoutMillis,
      sysFlag: suspendTimeoutMillis > 0 ? 6 : 4,
      subscription: '*',
      subVersion: 0,
      expressionType: 'TAG',
      ...queue,
    });
    const next = Number(reply.fields['nextBeginOffset'] ?? queueOffset);
    return { ...reply, next, messages: reply.ok ? decodeMessages(reply.body) : [] };
  }

  /** Everything that a queue retains, with the last response. */
  async readAll(queue: Fields): Promise<Pulled> {
    const messages: ReceivedMessage[] = [];
    for (let offset = 0; ;) {
      const pulled = await this.pull(queue, offset);
      messages.push(...pulled.messages);
      // A slave does not move a consumer past expired messages.
      const next = Math.max(pulled.next, Number(pulled.fields['minOffset'] ?? 0));
      if (next <= offset) return { ...pulled, messages };
      offset = next;
    }
  }
}

export function topicHeader(topic: string, queues: number): Fields {
  return {
    topic,
    defaultTopic: 'TBW102',
    readQueueNums: queues,
    writeQueueNums: queues,
    perm: 6,
    topicFilterType: 'SINGLE_TAG',
    order: false,
  };
}

/** For a request over a connection that was idle during the faults: the first attempt may find that it was reset. */
export async function expectOkAfterFaults(request: () => Promise<Reply>): Promise<void> {
  const first = await request();
  await expectOk(first.code === -1 ? request() : Promise.resolve(first));
}

/** For requests to a healthy cluster. @throws Error unless the response is a success */
export async function expectOk(request: Promise<Reply>): Promise<Reply> {
  const reply = await request;
  if (!reply.ok) throw new Error(`a healthy cluster returned ${reply.code} ${reply.remark}`);
  return reply;
}

function textEntries(fields: Fields): [string, string][] {
  const entries: [string, string][] = [];
  for (const key in fields) if (fields[key] !== undefined) entries.push([key, String(fields[key])]);
  return entries;
}

function replyOf({ code, remark = '', extFields, body = EMPTY }: RemotingCommand): Reply {
  return { ok: code === ResponseCode.SUCCESS, code, remark, fields: extFields, body };
}

function noReply({ message }: Error): Reply {
  return { ok: false, code: -1, remark: message, fields: {}, body: EMPTY };
}
