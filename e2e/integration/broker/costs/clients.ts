import { defaultsOf } from '@batonmq/config';
import { SYS_FLAG, encodeBatch, pair } from '@batonmq/message';
import { Requests } from '@batonmq/protocol';
import { Proxy, messagingService, proxyConfig, type GrpcMethods, type ProxySettings } from '@batonmq/proxy';
import { RemotingClient, writeJson, type Credentials, type OutgoingRequest } from '@batonmq/remoting';
import { RequestSigner } from '@batonmq/remoting/internals';
import { ACL } from '../../support/pop-scenario';
import { GROUP, OK, TOPIC, type GrpcResponse } from '../../support/proxied-run';
import { settle } from '../../support/raw-client';
import { CostMeter } from './cost-meter';

const topic = TOPIC.name;
const consumerGroup = GROUP.name;
const bname = 'broker-a';

const definitionOf = (method: string) => messagingService[method] as (typeof messagingService)[string];

/** The cluster that a workload runs on. */
export interface Setup {
  readonly replicas: number;
  readonly bodyBytes: number;
  readonly queues: number;
  /** The clients are an ordinary user with a policy. */
  readonly hasAccessControl: boolean;
  readonly brokerKeys: Readonly<Record<string, string>>;
}

/** Clients of one replica group and its proxy. gRPC calls bypass HTTP/2. */
export class Clients {
  readonly meter: CostMeter;
  private readonly remoting: RemotingClient;
  private credentials = JSON.parse(ACL.innerClientAuthenticationCredentials) as Credentials;
  private readonly addresses = { broker: '', proxy: '' };
  private methods: GrpcMethods = new Map();
  private readonly body: Buffer;
  /** Encoded in advance, so that the client's copy does not count. */
  private grpcSends: Buffer[] = [];
  private batch: Buffer = Buffer.alloc(0);

  constructor(private readonly setup: Setup) {
    const { replicas, bodyBytes, hasAccessControl, brokerKeys } = setup;
    this.meter = new CostMeter(replicas, { ...(hasAccessControl && ACL), ...brokerKeys });
    this.body = Buffer.alloc(bodyBytes, 'x');
    const host = this.meter.cluster.client('application');
    const signer = new RequestSigner(host.checksums);
    const sign = (request: OutgoingRequest) => signer.sign(this.credentials, request);
    this.remoting = new RemotingClient(host, hasAccessControl ? { sign } : {});
  }

  async start(): Promise<void> {
    const { cluster } = this.meter;
    await cluster.start();
    this.addresses.broker = cluster.master?.address ?? '';
    await settle(cluster, this.createResources());
    const host = this.meter.server('proxy');
    const config = { ...(defaultsOf(proxyConfig) as ProxySettings), namesrvAddr: cluster.namesrvAddress };
    const idle = (): Promise<void> => Promise.resolve();
    const proxy = new Proxy(host, config, {
      remoting: true,
      transport: (methods) => {
        this.methods = methods;
        return { port: 8081, start: idle, close: idle, stop: idle, take() {} };
      },
    });
    await settle(cluster, proxy.start());
    this.addresses.proxy = `${host.machine.address}:${proxy.remotingPort}`;
    // A new group starts at the end of the queue.
    await settle(cluster, this.invoke('broker', this.popRequest()));
  }

  /** Stores the messages that consumers will read, in all queues in turn. */
  async fill(count: number): Promise<void> {
    for (let index = 0; index < count; index++) await settle(this.meter.cluster, this.send('broker', index));
  }

  prepareGrpcSends(count: number): void {
    this.grpcSends = Array.from({ length: count }, (_, index) => {
      const systemProperties = { messageId: `id-${index}`, messageType: 1 };
      return definitionOf('SendMessage').requestSerialize({
        messages: [{ topic: TOPIC, body: this.body, systemProperties }],
      });
    });
  }

  prepareBatch(size: number): void {
    this.batch = encodeBatch(
      Array.from({ length: size }, (_, at) => ({ body: this.body, properties: pair('UNIQ_KEY', `id${at}`) })),
    );
  }

  async send(to: 'broker' | 'proxy', index: number): Promise<void> {
    await this.ok(to, { code: Requests.SendMessageV2.code, header: this.sendHeader(index), body: this.body });
  }

  async sendBatch(index: number): Promise<void> {
    await this.ok('broker', {
      code: Requests.SendBatchMessage.code,
      header: { ...this.sendHeader(index), m: true },
      body: this.batch,
    });
  }

  async sendAndCommit(index: number): Promise<void> {
    const plain = this.sendHeader(index);
    const header = {
      ...plain,
      f: SYS_FLAG.transactionPrepared,
      i: plain.i + pair('TRAN_MSG', 'true') + pair('PGROUP', 'shop'),
    };
    const { extFields } = await this.ok('broker', { code: Requests.SendMessageV2.code, header, body: this.body });
    // The offset id ends with the commit log offset, in hexadecimal.
    const commitLogOffset = Number.parseInt(String(extFields['msgId']).slice(-16), 16);
    const half = {
      producerGroup: 'shop',
      topic,
      commitLogOffset,
      tranStateTableOffset: Number(extFields['queueOffset']),
    };
    const commit = { ...half, msgId: `id${index}`, commitOrRollback: SYS_FLAG.transactionCommit };
    await this.ok('broker', { code: Requests.EndTransaction.code, header: commit });
  }

  /** Pulls the queues in turn, as a consumer of a backlog does. */
  pull(from: 'broker' | 'proxy', index: number, maxMsgNums = 1): Promise<void> {
    const { queues } = this.setup;
    const queue = { queueId: index % queues, queueOffset: Math.floor(index / queues) * maxMsgNums };
    const position = { consumerGroup, topic, bname, ...queue, commitOffset: 0, maxMsgNums };
    const subscription = { sysFlag: 4, subscription: '*', subVersion: 0, suspendTimeoutMillis: 0 };
    return this.read(from, Requests.PullMessage.request({ ...position, ...subscription }), maxMsgNums);
  }

  pop(from: 'broker' | 'proxy'): Promise<void> {
    return this.read(from, this.popRequest());
  }

  async grpcSend(index: number): Promise<void> {
    await this.call('SendMessage', this.grpcSends[index] as Buffer);
  }

  async grpcReceiveAndAck(): Promise<void> {
    const responses = await this.call('ReceiveMessage', {
      group: GROUP,
      messageQueue: { topic: TOPIC, broker: { name: bname } },
      batchSize: 1,
      invisibleDuration: { seconds: 60 },
      longPollingTimeout: { seconds: 5 },
    });
    const entries = responses.flatMap(({ message }) => message?.systemProperties ?? []);
    expect(entries).toHaveLength(1);
    await this.call('AckMessage', { group: GROUP, topic: TOPIC, entries });
  }

  private async createResources(): Promise<void> {
    const readQueueNums = this.setup.queues;
    const writeQueueNums = this.setup.queues;
    const header = { topic, defaultTopic: 'TBW102', readQueueNums, writeQueueNums, perm: 6 };
    await this.ok('broker', { code: Requests.UpdateAndCreateTopic.code, header });
    if (!this.setup.hasAccessControl) return;
    const user = { accessKey: 'shop', secretKey: 'secret' };
    const entries = [`Topic:${topic}`, `Group:${consumerGroup}`].map((resource) => ({
      resource,
      actions: ['Pub', 'Sub'],
      decision: 'Allow',
    }));
    await this.ok('broker', {
      code: Requests.AuthCreateUser.code,
      header: { username: 'shop' },
      body: writeJson({ password: user.secretKey }),
    });
    await this.ok('broker', {
      code: Requests.AuthCreateAcl.code,
      header: { subject: 'User:shop' },
      body: writeJson({ policies: [{ entries }] }),
    });
    this.credentials = user;
  }

  private sendHeader(index: number) {
    const i = pair('UNIQ_KEY', `id${index}`) + pair('WAIT', 'true');
    return { a: 'shop', b: topic, e: index % this.setup.queues, i, n: bname };
  }

  private popRequest(): OutgoingRequest {
    const times = { invisibleTime: 60_000, pollTime: 0, bornTime: 0 };
    const header = { consumerGroup, topic, bname, queueId: -1, maxMsgNums: 1, initMode: 0, ...times };
    return { code: Requests.PopMessage.code, header };
  }

  private async read(from: 'broker' | 'proxy', request: OutgoingRequest, count = 1): Promise<void> {
    const { body } = await this.ok(from, request);
    // Each record begins with its size. Decoding them would count as work.
    let found = 0;
    for (let at = 0; body !== undefined && at < body.length; at += body.readInt32BE(at)) found++;
    expect(found).toBe(count);
  }

  private async ok(to: 'broker' | 'proxy', request: OutgoingRequest): ReturnType<RemotingClient['invoke']> {
    const response = await this.invoke(to, request);
    expect([response.code, response.code === 0 || response.remark]).toEqual([0, true]);
    return response;
  }

  private invoke(to: 'broker' | 'proxy', request: OutgoingRequest): ReturnType<RemotingClient['invoke']> {
    return this.remoting.invoke(this.addresses[to], request, 3000);
  }

  private async call(name: string, request: object): Promise<GrpcResponse[]> {
    const { path, requestSerialize, responseDeserialize } = definitionOf(name);
    const method = this.methods.get(path);
    if (method?.requestStream !== false) throw new Error(`${name} does not take a single request`);
    const header = (key: string) => (key === 'x-mq-client-id' ? 'one' : undefined);
    const call = { remote: '10.1.1.1:1', deadlineMs: Infinity, cancelled: false, header };
    const encoded = await method.respond(call, Buffer.isBuffer(request) ? request : requestSerialize(request));
    const responses = encoded.map((bytes) => responseDeserialize(bytes) as GrpcResponse);
    expect(responses.flatMap(({ status }) => status?.code ?? [])).toEqual([OK]);
    return responses;
  }
}
