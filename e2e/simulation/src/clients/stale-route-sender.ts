import { parseAddress, type Host } from '@batonmq/host';
import { sleep, type HostAndPort } from '@batonmq/host/internals';
import { Requests } from '@batonmq/protocol';
import { FrameReader, RemotingClient, RequestCode, readJson, writeJson, type RemotingCommand } from '@batonmq/remoting';
import { parseOffsetMessageId } from '@batonmq/message';
import type { SimulatedCluster } from '@batonmq/testing';
import { bodyOf, type History } from '../history';

const ATTEMPTS = 3;
const TIMEOUT_MS = 1500;

/** A queue as a client of RocketMQ sees it. */
interface Queue {
  readonly brokerName: string;
  readonly address: string;
  readonly id: number;
}

/** The outcome of one send. */
export interface Sent {
  readonly number: number;
  /** Messages of one key are sent one after the other, to one queue. */
  readonly key: number | undefined;
  /** Brokers and queues that were tried, one after the other. */
  readonly addresses: string[];
  readonly queueIds: number[];
  /** The response that the client received. */
  at?: { readonly queueId: number; readonly queueOffset: number };
}

/**
 * Emulates RocketMQ's default producer, whose 30 s route refresh is longer than a run. A message without a key gets
 * three attempts, each at a different address; a keyed message gets one.
 */
export class StaleRouteSender {
  readonly sent: Sent[] = [];
  open = 0;
  /** Pause between a response and the next send. */
  pauseMs = 20;
  private readonly host: Host;
  private readonly client: RemotingClient;
  private queues: readonly Queue[] = [];
  private stopped = false;

  constructor(
    private readonly cluster: SimulatedCluster,
    name: string,
    private readonly topic: string,
    private readonly history: History,
  ) {
    this.host = cluster.client(name);
    this.client = new RemotingClient(this.host);
  }

  /** Asks for the route, once. */
  async learn(): Promise<void> {
    const { brokerDatas, queueDatas } = readJson(await this.routeAsJava()) as {
      brokerDatas: { brokerName: string; brokerAddrs: Record<string, string> }[];
      queueDatas: { brokerName: string; writeQueueNums: number }[];
    };
    const addressOf = new Map(brokerDatas.map(({ brokerName, brokerAddrs }) => [brokerName, brokerAddrs['0'] ?? '']));
    this.queues = queueDatas.flatMap(({ brokerName, writeQueueNums }) =>
      Array.from({ length: writeQueueNums }, (_, id) => ({ brokerName, id, address: addressOf.get(brokerName) ?? '' })),
    );
  }

  /** Sends the route request of a Java client. */
  private async routeAsJava(): Promise<Buffer> {
    const [nameServer = ''] = this.cluster.namesrvAddress.split(';');
    const address = { ...(parseAddress(nameServer) as HostAndPort), timeoutMs: TIMEOUT_MS };
    const connection = await this.host.network.connect(address);
    const extFields = { topic: this.topic, acceptStandardJsonOnly: 'true' };
    const header = { code: RequestCode.GET_ROUTEINFO_BY_TOPIC, language: 'JAVA', version: 479, opaque: 1, flag: 0 };
    const text = writeJson({ ...header, extFields });
    const start = Buffer.alloc(8);
    start.writeUInt32BE(text.length + 4, 0);
    start.writeUInt32BE(text.length, 4);
    const response = new Promise<Buffer>((resolve, reject) => {
      const reader = new FrameReader();
      const read = ({ body }: RemotingCommand): void =>
        body === undefined ? reject(new Error('no route')) : resolve(body);
      connection.receive({ data: (bytes) => reader.push(bytes, read), close: () => reject(new Error('closed')) });
    });
    connection.write(Buffer.concat([start, text]));
    return response.finally(() => connection.end());
  }

  /** Also sends to queue 0 at `address`, like a client that fetched its route while that replica was master. */
  addStaleQueue(address: string): void {
    this.queues = [...this.queues, { ...(this.queues[0] as Queue), address }];
  }

  /** Where sends to this broker name go, by the route that was asked for last. */
  addressOf(name: string): string | undefined {
    return this.queues.find(({ brokerName }) => brokerName === name)?.address;
  }

  get brokerNames(): ReadonlySet<string> {
    return new Set(this.queues.map(({ brokerName }) => brokerName));
  }

  /** @param keys this many loops send in order, and one without */
  start(keys: number): void {
    for (let key = 0; key < keys; key++) void this.run(key);
    void this.run(undefined);
  }

  stop(): void {
    this.stopped = true;
  }

  private async run(key: number | undefined): Promise<void> {
    while (!this.stopped) {
      this.open += 1;
      await this.send(key);
      this.open -= 1;
      await sleep(this.host.timers, this.pauseMs);
    }
  }

  private async send(key: number | undefined): Promise<void> {
    const sent: Sent = { number: this.history.nextNumber(), key, addresses: [], queueIds: [] };
    this.sent.push(sent);
    let last: string | undefined;
    for (let attempt = 0; attempt < (key === undefined ? ATTEMPTS : 1); attempt++) {
      const others = this.queues.filter(({ address }) => address !== last);
      const choice = others.length === 0 ? this.queues : others;
      const queue = choice[(key ?? sent.number) % choice.length] as Queue;
      last = queue.address;
      sent.addresses.push(queue.address);
      sent.queueIds.push(queue.id);
      if (await this.attempt(sent, queue).catch(() => false)) return;
    }
  }

  private async attempt(sent: Sent, queue: Queue): Promise<boolean> {
    const header = Requests.SendMessageV2.header.encode({
      producerGroup: 'aged',
      topic: this.topic,
      defaultTopic: 'TBW102',
      defaultTopicQueueNums: 4,
      queueId: queue.id,
      sysFlag: 0,
      bornTimestamp: this.host.clock.wallMs(),
      flag: 0,
      properties: `UNIQ_KEY\u0001aged-${sent.number}\u0002`,
      reconsumeTimes: 0,
      unitMode: false,
      maxReconsumeTimes: undefined,
      batch: false,
      bname: undefined,
    });
    const request = { code: RequestCode.SEND_MESSAGE_V2, header, body: bodyOf(sent.number) };
    const response = await this.client.invoke(queue.address, request, TIMEOUT_MS);
    if (response.code !== 0) return false;
    const { msgId, queueId, queueOffset } = Requests.SendMessageV2.response.header.of(response);
    const { host, physicalOffset } = parseOffsetMessageId(msgId);
    const broker = this.cluster.brokers.find((node) => node.machine.address === host)?.name ?? host;
    sent.at = { queueId, queueOffset };
    const atMs = this.cluster.world.now();
    this.history.acknowledged.push({ number: sent.number, queueId, queueOffset, physicalOffset, broker, atMs });
    return true;
  }
}
