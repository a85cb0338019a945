import { defaultsOf } from '@batonmq/config';
import { pair } from '@batonmq/message';
import { Requests } from '@batonmq/protocol';
import { Proxy, messagingService, proxyConfig, type GrpcMethods, type ProxySettings } from '@batonmq/proxy';
import { RemotingClient, type OutgoingRequest } from '@batonmq/remoting';
import { GROUP, OK, TOPIC, type GrpcResponse } from '../../support/proxied-run';
import { settle } from '../../support/raw-client';
import { CostMeter, KIB, type Costs } from './cost-meter';

const COUNT = 40;
/** Allows for background work. One more call per message, or one more copy of the body, adds 1. */
const TOLERANCE = 0.3;
const [topic, consumerGroup, bname] = [TOPIC.name, GROUP.name, 'broker-a'];

const definitionOf = (method: string) => messagingService[method] as (typeof messagingService)[string];

/** Clients of one broker and its proxy. Each request carries one message. gRPC calls bypass HTTP/2. */
class Clients {
  readonly meter = new CostMeter(1);
  private readonly remoting = new RemotingClient(this.meter.cluster.client('application'));
  private readonly addresses = { broker: '', proxy: '' };
  private methods: GrpcMethods = new Map();
  private readonly body: Buffer;
  /** Encoded in advance, so that the client's copy does not count. */
  private readonly grpcSends: Buffer[];

  constructor(bodyBytes: number) {
    const body = (this.body = Buffer.alloc(bodyBytes, 'x'));
    this.grpcSends = Array.from({ length: 2 * COUNT }, (_, index) => {
      const systemProperties = { messageId: `id-${index}`, messageType: 1 };
      return definitionOf('SendMessage').requestSerialize({ messages: [{ topic: TOPIC, body, systemProperties }] });
    });
  }

  /** Stores the messages that consumers will read. */
  async start(): Promise<void> {
    const { cluster } = this.meter;
    await cluster.start();
    await cluster.createTopic(topic, 1);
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
    this.addresses.broker = cluster.master?.address ?? '';
    this.addresses.proxy = `${host.machine.address}:${proxy.remotingPort}`;
    // A new group starts at the end of the queue.
    await settle(cluster, this.invoke('broker', this.popRequest()));
    for (let index = 0; index < 2 * COUNT; index++) await settle(cluster, this.send('broker', -1 - index));
  }

  async send(to: 'broker' | 'proxy', index: number): Promise<void> {
    const header = { b: topic, e: '0', i: pair('UNIQ_KEY', `id${index}`) + pair('WAIT', 'true'), n: bname };
    const { code } = await this.invoke(to, { code: Requests.SendMessageV2.code, header, body: this.body });
    expect(code).toBe(0);
  }

  pull(from: 'broker' | 'proxy', queueOffset: number): Promise<void> {
    const position = { consumerGroup, topic, bname, queueId: 0, queueOffset, commitOffset: 0, maxMsgNums: 1 };
    const subscription = { sysFlag: 4, subscription: '*', subVersion: 0, suspendTimeoutMillis: 0 };
    return this.read(from, Requests.PullMessage.request({ ...position, ...subscription }));
  }

  pop(from: 'broker' | 'proxy'): Promise<void> {
    return this.read(from, this.popRequest());
  }

  async grpcSend(index: number): Promise<void> {
    await this.call('SendMessage', this.grpcSends[index] as Buffer);
  }

  async grpcReceiveAndAck(): Promise<void> {
    const responses = await this.call('ReceiveMessage', {
      ...{ group: GROUP, messageQueue: { topic: TOPIC, broker: { name: bname } }, batchSize: 1 },
      ...{ invisibleDuration: { seconds: 60 }, longPollingTimeout: { seconds: 5 } },
    });
    const entries = responses.flatMap(({ message }) => message?.systemProperties ?? []);
    expect(entries).toHaveLength(1);
    await this.call('AckMessage', { group: GROUP, topic: TOPIC, entries });
  }

  private popRequest(): OutgoingRequest {
    const times = { invisibleTime: 60_000, pollTime: 0, bornTime: 0 };
    const header = { consumerGroup, topic, bname, queueId: -1, maxMsgNums: 1, initMode: 0, ...times };
    return { code: Requests.PopMessage.code, header };
  }

  private async read(from: 'broker' | 'proxy', request: OutgoingRequest): Promise<void> {
    const { code, body } = await this.invoke(from, request);
    expect([code, Math.floor((body?.length ?? 0) / this.body.length)]).toEqual([0, 1]);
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

const PATHS = {
  send: (clients, index) => clients.send('broker', index),
  pull: (clients, index) => clients.pull('broker', index),
  pop: (clients) => clients.pop('broker'),
  'relayed send': (clients, index) => clients.send('proxy', index),
  'relayed pull': (clients, index) => clients.pull('proxy', index),
  'gRPC send': (clients, index) => clients.grpcSend(index),
  'gRPC receive and ack': (clients) => clients.grpcReceiveAndAck(),
} satisfies Record<string, (clients: Clients, index: number) => Promise<void>>;

/** The body is copied into the tail cache, which is still growing. */
const STORING = { fileWrites: 2, checksummedBytes: 1, copiedBytes: 1, allocatedBytes: 1.6 };

/** Costs that are not listed are 0. A lower cost fails too: either record it, or the meter has missed calls. */
it.each<[keyof typeof PATHS, number, Partial<Costs>]>([
  ['send', 16, { ...STORING, socketWrites: 1, jsonCalls: 4 }],
  // A small slice of the tail cache is copied, so that an unread response does not keep its segment.
  ['pull', 16, { socketWrites: 1, jsonCalls: 5, copiedBytes: 1 }],
  ['pop', 16, { fileWrites: 2, socketWrites: 1, jsonCalls: 8, copiedBytes: 1 }],
  // The relay parses and writes the header of the request, but not that of the response, and does not copy the body.
  ['relayed send', 16, { ...STORING, socketWrites: 4, jsonCalls: 6 }],
  ['relayed pull', 16, { socketWrites: 4, jsonCalls: 8, copiedBytes: 1 }],
  // This body spans two reads. Only its final receiver joins them.
  ['relayed send', 96, { ...STORING, copiedBytes: 2, allocatedBytes: 0, socketWrites: 5, jsonCalls: 6 }],
  // The client and the relay each copy a small body into the buffer of its header.
  ['relayed send', 1, { fileWrites: 2, checksummedBytes: 2.2, copiedBytes: 3, socketWrites: 3, jsonCalls: 6 }],
  ['gRPC send', 16, { ...STORING, socketWrites: 3, jsonCalls: 4 }],
  ['gRPC receive and ack', 16, { fileWrites: 4, copiedBytes: 4, socketWrites: 4, jsonCalls: 14 }],
])('a %s of %d KiB has the recorded costs', async (path, kib, recorded) => {
  const clients = new Clients(kib * KIB);
  await clients.start();
  const costs = await clients.meter.measure(kib * KIB, COUNT, (index) => PATHS[path](clients, index));
  const expected = Object.keys(costs).map((name) => [name, recorded[name as keyof Costs] ?? 0] as const);
  const found = expected.map(([name, value]) => {
    const cost = costs[name as keyof Costs];
    return [name, Math.abs(cost - value) <= TOLERANCE ? value : cost];
  });
  expect(Object.fromEntries(found)).toEqual(Object.fromEntries(expected));
});
