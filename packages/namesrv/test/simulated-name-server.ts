import type { Host } from '@batonmq/host';
import { Requests } from '@batonmq/protocol';
import {
  RemotingClient,
  ResponseCode,
  decodeReply,
  type OutgoingRequest,
  type RemotingCommand,
  type RequestHeader,
} from '@batonmq/remoting';
import { World, type SimMachine } from '@batonmq/simulator';
import { NameServer, type NameServerConfig, type NameServerOptions } from '../src';
import { TOPICS_PER_STEP } from '../src/topic-table';

export const NAMESRV = { host: '10.0.0.1', port: 9876 };
export const ADDRESS = `${NAMESRV.host}:${NAMESRV.port}`;
export const HEARTBEAT_TIMEOUT_MS = 10_000;
/** More topics than are applied or removed in one step. The last one is T. */
export const MANY_TOPICS = [...Array.from({ length: TOPICS_PER_STEP }, (_, at) => `T${at}`), 'T'];

export interface Details extends Partial<RequestHeader<typeof Requests.RegisterBroker>> {
  readonly epoch?: number;
  readonly topics?: readonly string[];
  /** Topics that the broker has deleted. */
  readonly gone?: readonly string[];
}

/** By default, registers `name:10911` in group b of cluster C, with the topics T and U. */
export function registration(name: string, brokerId: number, details: Details = {}) {
  const { epoch = 0, topics = ['T', 'U'], gone = [], ...fields } = details;
  const header = Requests.RegisterBroker.header.encode({
    clusterName: 'C',
    brokerName: 'b',
    brokerAddr: `${name}:10911`,
    brokerId,
    haServerAddr: `${name}:10912`,
    heartbeatTimeoutMillis: HEARTBEAT_TIMEOUT_MS,
    enableActingMaster: false,
    compressed: false,
    ...fields,
  });

  const topicConfigTable: Record<string, object | null> = {};
  for (const topic of topics) topicConfigTable[topic] = {};
  for (const topic of gone) topicConfigTable[topic] = null;
  const dataVersion = { counter: 1, stateVersion: epoch, timestamp: 1 };
  const body = Buffer.from(JSON.stringify({ topicConfigSerializeWrapper: { dataVersion, topicConfigTable } }));
  return { code: Requests.RegisterBroker.code, header, body };
}

/** The real name server in the simulator, with stub brokers that only register. */
export class SimulatedNameServer {
  readonly world: World;
  readonly namesrv: SimMachine;
  private readonly clients = new Map<string, RemotingClient>();

  constructor(seed = 1) {
    this.world = new World({ seed });
    this.namesrv = this.world.machine('namesrv', { address: NAMESRV.host });
  }

  async start(
    config: Partial<NameServerConfig> = {},
    options: NameServerOptions = {},
    host: Host = this.namesrv.boot(),
  ): Promise<NameServer> {
    const server = new NameServer(host, config, options);
    await this.finish(server.start());
    return server;
  }

  machine(name: string): SimMachine {
    return this.world.machine(name, { address: `${name}.address` });
  }

  client(name: string): RemotingClient {
    let client = this.clients.get(name);
    if (client === undefined) {
      client = new RemotingClient(this.machine(name).boot());
      this.clients.set(name, client);
    }
    return client;
  }

  send(request: OutgoingRequest, from = 'observer'): Promise<RemotingCommand> {
    return this.finish(this.client(from).invoke(ADDRESS, request, 5000));
  }

  register(name: string, brokerId: number, details?: Details): Promise<RemotingCommand> {
    return this.send(registration(name, brokerId, details), name);
  }

  async route(topic = 'T', zoneName?: string) {
    const response = await this.send(Requests.GetRouteInfoByTopic.request({ topic, zoneName, zoneMode: true }));
    if (response.code === ResponseCode.TOPIC_NOT_EXIST) return undefined;
    return decodeReply(Requests.GetRouteInfoByTopic, response).body;
  }

  /** The addresses of the first group in the route of T, by broker id. */
  async members(): Promise<Record<string, string>> {
    const route = await this.route();
    return route?.brokerDatas[0]?.brokerAddrs ?? {};
  }

  async pass(ms: number): Promise<void> {
    await this.world.run(ms);
  }

  async finish<T>(promise: Promise<T>): Promise<T> {
    let isDone = false;
    const done = (): void => {
      isDone = true;
    };
    promise.then(done, done);
    expect(await this.world.run(60_000, () => isDone)).toBe(true);
    return promise;
  }
}
