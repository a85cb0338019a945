import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { brokerConfig, readConfig, remotingServerConfig } from '@batonmq/config';
import { freePorts, nodeHost, silentLog } from '@batonmq/host';
import { prometheusText } from '@batonmq/metrics';
import { Requests } from '@batonmq/protocol';
import { RemotingClient, RequestCode, type ExtFields, type RemotingCommand } from '@batonmq/remoting';
import { Broker, type Capability } from '../src';
import { accessControl } from '../src/capabilities/access/access-control';
import { delayLevels } from '../src/capabilities/delay/delay-levels';
import { recall } from '../src/capabilities/recall/recall-messages';
import { repair } from '../src/capabilities/repair/repair';
import { timers } from '../src/capabilities/timer/timers';
import { transactions } from '../src/capabilities/transaction/transactions';

const TIMEOUT_MS = 30_000;

/** A standalone broker on free loopback ports, with a temporary store and a client. */
export class BrokerFixture {
  readonly host = nodeHost(silentLog);
  readonly client = new RemotingClient(this.host);
  private readonly directory = mkdtempSync(`${tmpdir()}/broker-spec-`);
  private listenPort = 0;
  private broker: Broker | undefined;

  /** @param capabilities in addition to the fixture's defaults */
  constructor(
    private readonly more: Readonly<Record<string, string>> = {},
    private readonly capabilities: readonly Capability[] = [],
  ) {}

  async start(): Promise<void> {
    if (this.listenPort === 0) [this.listenPort = 0] = await freePorts(1, [-2, 0, 1]);
    const properties = new Map([
      ['listenPort', String(this.listenPort)],
      ['bindAddress', '127.0.0.1'],
      ['brokerIP1', '127.0.0.1'],
      ['brokerName', 'broker-a'],
      ['storePathRootDir', this.directory],
      ['mappedFileSizeCommitLog', '4194304'],
      ['recallMessageEnable', 'true'],
      ...Object.entries(this.more),
    ]);
    const { values } = readConfig([brokerConfig, remotingServerConfig], properties, 'the spec');
    const usual = [accessControl, transactions, delayLevels, timers, recall, repair];
    this.broker = new Broker(this.host, values, [...usual, ...this.capabilities]);
    await this.broker.start();
  }

  get port(): number {
    return this.listenPort;
  }

  /** The number of completed requests with this code. */
  responded(code: number): number {
    const counts = [...(this.broker?.core.requests.counts.entries() ?? [])];
    return counts.reduce((sum, { requestCode, responses }) => sum + (requestCode === code ? responses.count : 0), 0);
  }

  /** The metrics in Prometheus text format. */
  async metrics(): Promise<string> {
    let text = '';
    for await (const piece of prometheusText(this.host, this.broker?.core.metrics ?? [])) text += piece;
    return text;
  }

  async restart(): Promise<void> {
    await this.broker?.stop();
    await this.start();
  }

  async end(): Promise<void> {
    await this.client.stop();
    await this.broker?.stop();
    rmSync(this.directory, { recursive: true });
  }

  invoke(code: number, header: ExtFields = {}, body?: Buffer): Promise<RemotingCommand> {
    return this.askPort(this.listenPort, code, header, body);
  }

  askFastPort(code: number, header: ExtFields = {}): Promise<RemotingCommand> {
    return this.askPort(this.listenPort - 2, code, header);
  }

  /** SEND_MESSAGE_V2, or SEND_BATCH_MESSAGE. */
  send(topic: string, body: Buffer | string, fields: Send = {}): Promise<RemotingCommand> {
    const { queueId = 0, properties = '', batch = false, reconsumeTimes = 0, maxReconsumeTimes } = fields;
    const header = Requests.SendMessageV2.header.encode({
      producerGroup: 'producers',
      topic,
      defaultTopic: 'TBW102',
      defaultTopicQueueNums: 4,
      queueId,
      sysFlag: 0,
      bornTimestamp: this.host.clock.wallMs(),
      flag: 0,
      properties,
      reconsumeTimes,
      unitMode: false,
      maxReconsumeTimes,
      batch,
      bname: undefined,
    });
    return this.invoke(batch ? RequestCode.SEND_BATCH_MESSAGE : RequestCode.SEND_MESSAGE_V2, header, Buffer.from(body));
  }

  pull(topic: string, queueOffset: number, fields: Pull = {}): Promise<RemotingCommand> {
    const {
      group = 'readers',
      queueId = 0,
      subscription = '*',
      suspendMs = 0,
      commitOffset,
      asTold,
      maxMsgNums = 32,
    } = fields;
    const sysFlag = (asTold === undefined ? 4 : 0) | (suspendMs > 0 ? 2 : 0) | (commitOffset === undefined ? 0 : 1);
    const header = Requests.PullMessage.header.encode({
      consumerGroup: group,
      topic,
      queueId,
      queueOffset,
      maxMsgNums,
      sysFlag,
      commitOffset: commitOffset ?? 0,
      suspendTimeoutMillis: suspendMs,
      subscription: asTold === undefined ? subscription : undefined,
      subVersion: asTold?.subVersion ?? 0,
      expressionType: asTold?.expressionType ?? 'TAG',
      maxMsgBytes: undefined,
    });
    return this.invoke(RequestCode.PULL_MESSAGE, header);
  }

  /** Polls a condition until a deadline. */
  async until(what: string, holds: () => Promise<boolean>): Promise<void> {
    for (const end = performance.now() + TIMEOUT_MS; !(await holds());) {
      if (performance.now() > end) throw new Error(`${what}: not within ${TIMEOUT_MS} ms`);
      await new Promise((resolve) => setTimeout(resolve, 10));
    }
  }

  /** Pulls until a message arrives, such as a delayed one. */
  async pullSome(topic: string, queueOffset: number): Promise<RemotingCommand> {
    let response: RemotingCommand | undefined;
    await this.until(`something in ${topic} from ${queueOffset} on`, async () => {
      response = await this.pull(topic, queueOffset, { suspendMs: 500 });
      return response.code === 0;
    });
    return response as RemotingCommand;
  }

  private askPort(port: number, code: number, header: ExtFields, body?: Buffer): Promise<RemotingCommand> {
    const request = body === undefined ? { code, header } : { code, header, body };
    return this.client.invoke(`127.0.0.1:${port}`, request, TIMEOUT_MS);
  }
}

interface Send {
  readonly queueId?: number;
  readonly properties?: string;
  readonly batch?: boolean;
  readonly reconsumeTimes?: number;
  readonly maxReconsumeTimes?: number;
}

interface Pull {
  readonly maxMsgNums?: number;
  readonly group?: string;
  readonly queueId?: number;
  readonly subscription?: string;
  readonly suspendMs?: number;
  readonly commitOffset?: number;
  /** Use the subscription from the last heartbeat instead of `subscription`. */
  readonly asTold?: { readonly subVersion: number; readonly expressionType?: string };
}

/** A body of SEND_BATCH_MESSAGE: per message size, magic, crc, flag, body, properties. */
export function clientBatch(bodies: readonly string[], properties: string): Buffer {
  return Buffer.concat(
    bodies.map((text) => {
      const body = Buffer.from(text);
      const pairs = Buffer.from(properties);
      const head = Buffer.alloc(20);
      head.writeInt32BE(20 + body.length + 2 + pairs.length, 0);
      head.writeInt32BE(body.length, 16);
      const length = Buffer.alloc(2);
      length.writeInt16BE(pairs.length);
      return Buffer.concat([head, body, length, pairs]);
    }),
  );
}
