import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { Admin } from '@batonmq/admin';
import { Producer } from '@batonmq/client';
import { nodeHost, silentLog } from '@batonmq/host';
import { pair, parseOffsetMessageId } from '@batonmq/message';
import { Requests } from '@batonmq/protocol';
import { RemotingClient, ResponseCode, type RemotingCommand } from '@batonmq/remoting';
import { javaProgram } from '../../../harness/client-programs';
import { brokersOf, masterOf, type Cluster } from '../../../harness/cluster';
import { eventually } from '../../../harness/deadline';
import type { LineProgram } from '../../../harness/line-program';
import { controllersOf } from '../../../harness/mqadmin';
import type { Names } from './normalize-output';

const MESSAGES = 200;
const QUEUES = 2;
const LIMIT_MS = 60_000;
const MAX_ATTEMPTS = 120;
const RETRY_DELAY_MS = 500;

/** Placeholder values for one cluster. */
export type Values = Record<string, string>;

/** Java's tool reads the send time from an id: the ms since the start of the month (remoting.md 12.2). */
function uniqueKey(counter: number): string {
  const now = new Date();
  const id = Buffer.alloc(16, 1);
  id.writeUInt32BE(now.getTime() - new Date(now.getFullYear(), now.getMonth()).getTime(), 10);
  id.writeUInt16BE(counter, 14);
  return id.toString('hex').toUpperCase();
}

/**
 * On a slow machine, RocketMQ's flow control rejects a send without storing it. Other failures are not repeated, since
 * the message may have been stored.
 */
async function repeatedWhileBusy(send: () => Promise<RemotingCommand>): Promise<RemotingCommand> {
  for (let attempt = 1; ; attempt++) {
    const response = await send();
    if (response.code !== ResponseCode.SYSTEM_BUSY || attempt === MAX_ATTEMPTS) return response;
    await setTimeout(RETRY_DELAY_MS);
  }
}

/**
 * Sends as a Java producer does. Ours adds a send id that only our brokers store, so the records would differ.
 * @returns the id of one message, and the commit log offset of the first
 */
async function sendOrders(cluster: Cluster, count: number): Promise<{ message: string; logStart: string }> {
  const client = new RemotingClient(nodeHost(silentLog));
  const { address } = await masterOf(cluster);
  const found = { message: '', logStart: '' };
  try {
    for (let n = 0; n < count; n++) {
      const id = uniqueKey(n);
      const properties = { UNIQ_KEY: id, TAGS: n % 4 === 0 ? 'paid' : 'new', KEYS: `order-${n}`, WAIT: 'true' };
      const request = Requests.SendMessage.request({
        producerGroup: 'writers',
        topic: 'orders',
        defaultTopic: 'TBW102',
        defaultTopicQueueNums: QUEUES,
        queueId: n % QUEUES,
        sysFlag: 0,
        bornTimestamp: Date.now(),
        flag: 0,
        batch: false,
        reconsumeTimes: 0,
        unitMode: false,
        properties: Object.entries(properties)
          .map(([name, value]) => pair(name, value))
          .join(''),
      });
      const { code, remark, extFields } = await repeatedWhileBusy(() =>
        client.invoke(address, { ...request, body: Buffer.from(`order ${n}`) }, LIMIT_MS),
      );
      if (code !== 0) throw new Error(`order ${n} was rejected with code ${code}: ${remark}`);
      if (n === 0) found.logStart = String(parseOffsetMessageId(String(extFields['msgId'])).physicalOffset);
      if (n === 7) found.message = id;
    }
  } finally {
    await client.stop();
  }
  return found;
}

/**
 * Test data for the admin commands: a topic with keyed and tagged messages, a group that has consumed half of it, a
 * connected Java consumer and a connected producer.
 */
export class AdminState {
  private constructor(
    private readonly cluster: Cluster,
    private readonly producer: Producer,
    private readonly consumer: LineProgram,
    private readonly fixed: Values,
  ) {}

  static async in(cluster: Cluster, directory: string): Promise<AdminState> {
    mkdirSync(directory, { recursive: true });
    const nameServers = cluster.namesrvAddress;
    const started = String(Date.now());
    await cluster.createTopic('orders', QUEUES);
    await cluster.createTopic('%RETRY%halfway', 1); // RocketMQ's tool looks there for the brokers of a group

    const producer = new Producer({ nameServers, group: 'writers' });
    const { message, logStart } = await sendOrders(cluster, MESSAGES - 1);
    // Connects the producer. No command prints this record.
    await producer.send({ topic: 'orders', body: 'last order', tags: 'new', queueId: QUEUES - 1 });

    const start = await javaProgram('client-5.4.0', directory);
    let consumed = 0;
    const consumer = start('Consumer', { namesrv: nameServers, topic: 'orders', group: 'readers' }, ({ event }) => {
      if (event === 'consumed') consumed++;
    });
    await consumer.first('ready', LIMIT_MS);
    await eventually(LIMIT_MS, 'a consumer that has read everything', () => Promise.resolve(consumed >= MESSAGES));

    const admin = new Admin({ nameServers });
    try {
      await eventually(LIMIT_MS, 'consumer offsets are committed (every 5 s)', async () => {
        const { queues } = await admin.groups.progress('readers');
        // The retry topic's offset may be committed later.
        return queues.length === QUEUES + 1 && queues.every((queue) => queue.consumerOffset === queue.brokerOffset);
      });
      const { address } = await masterOf(cluster);
      await admin.groups.save(address, { groupName: 'halfway' });
      for (let queueId = 0; queueId < QUEUES; queueId++) {
        await admin.groups.commit(
          address,
          'halfway',
          { brokerName: 'broker-a', topic: 'orders', queueId },
          MESSAGES / QUEUES / 2,
        );
      }
      const client = (await admin.groups.connection('readers'))?.connectionSet[0]?.clientId ?? '';
      writeFileSync(
        join(directory, 'topics.json'),
        JSON.stringify([{ topicName: 'listed', readQueueNums: 2, writeQueueNums: 2 }]),
      );
      writeFileSync(join(directory, 'groups.json'), JSON.stringify([{ groupName: 'listed-group', retryMaxTimes: 5 }]));
      return new AdminState(cluster, producer, consumer, { directory, started, message, client, logStart });
    } finally {
      await admin.stop();
    }
  }

  /** Current placeholder values; the master may have changed. */
  async values(): Promise<Values> {
    const controllers = controllersOf(this.cluster);
    const master = await masterOf(this.cluster);
    const slave = brokersOf(this.cluster).find((broker) => broker.address !== master.address);
    const { masterBrokerId, syncStateSet } = await this.cluster.groupState();
    return {
      ...this.fixed,
      master: master.address,
      slave: slave?.address ?? '',
      slaveId: String(syncStateSet.find((id) => id !== masterBrokerId) ?? ''),
      controllers: controllers.join(';'),
      controller: controllers[0] ?? '',
      namesrv: this.cluster.namesrvAddress,
    };
  }

  /** The cluster-specific values to mask in command output. */
  names(values: Values): Names {
    const servers = (values['namesrv'] ?? '').split(';');
    const controllers = (values['controllers'] ?? '').split(';');
    return [
      ...servers.map((address) => [address, 'namesrv'] as const),
      ...controllers.map((address) => [address, 'controller'] as const),
      ...['client', 'master', 'slave', 'directory'].map((name) => [values[name] ?? '', name] as const),
    ].filter(([value]) => value !== '');
  }

  async stop(): Promise<void> {
    await this.producer.stop();
    await this.consumer.stop().catch(() => this.consumer.kill());
  }
}
