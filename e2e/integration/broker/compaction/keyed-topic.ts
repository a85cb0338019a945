import { Producer } from '@batonmq/client';
import { Requests } from '@batonmq/protocol';
import { RemotingClient, RequestCode } from '@batonmq/remoting';
import { decodeMessages } from '@batonmq/message';
import type { SimulatedCluster } from '@batonmq/testing';
import { settle } from '../../support/traffic';

const TOPIC = 'Prices';

/** A compacted topic of one queue in a simulated cluster, and what its producer has sent. */
export class KeyedTopic {
  /** The value of each key that was acknowledged last. */
  readonly last = new Map<string, string>();
  private readonly client: RemotingClient;
  private readonly producer: Producer;
  private count = 0;

  constructor(private readonly cluster: SimulatedCluster) {
    this.client = new RemotingClient(cluster.client('reader'));
    this.producer = new Producer({ host: cluster.client('producer'), nameServers: cluster.namesrvAddress });
  }

  async create(): Promise<void> {
    const header = Requests.UpdateAndCreateTopic.header.encode({
      topic: TOPIC,
      defaultTopic: 'TBW102',
      readQueueNums: 1,
      writeQueueNums: 1,
      perm: 6,
      order: false,
      topicFilterType: 'SINGLE_TAG',
      topicSysFlag: 0,
      attributes: '+cleanup.policy=COMPACTION',
    });
    const request = { code: RequestCode.UPDATE_AND_CREATE_TOPIC, header };
    await settle(this.cluster, this.client.invoke(this.master, request, 5000));
  }

  /** Sends until so many are acknowledged, each with one of `keys`. */
  async send(messages: number, keys: number): Promise<void> {
    for (let sent = 0; sent < messages;) {
      const key = `k${Math.floor(this.cluster.world.random.next() * keys)}`;
      const value = `v${++this.count}`;
      const message = { topic: TOPIC, keys: [key], body: Buffer.from(value) };
      const isSent = await settle(
        this.cluster,
        this.producer.send(message).then(
          () => true,
          () => false,
        ),
      );
      // A failed send may still be stored, so overwrite the key.
      if (!isSent) continue;
      this.last.set(key, value);
      sent += 1;
    }
  }

  /** The value that a new consumer finds last for each key, and how many messages it read. */
  async read(address = this.master): Promise<{ values: Map<string, string>; messages: number }> {
    const values = new Map<string, string>();
    let messages = 0;
    for (let from = 0; ;) {
      const header = Requests.PullMessage.header.encode({
        consumerGroup: 'readers',
        topic: TOPIC,
        queueId: 0,
        queueOffset: from,
        maxMsgNums: 32,
        sysFlag: 4,
        commitOffset: 0,
        suspendTimeoutMillis: 0,
        subVersion: 0,
        subscription: '*',
        expressionType: 'TAG',
        maxMsgBytes: undefined,
      });
      const request = { code: RequestCode.PULL_MESSAGE, header };
      const { body, extFields } = await settle(this.cluster, this.client.invoke(address, request, 5000));
      const next = Number(extFields['nextBeginOffset']);
      for (const { properties, body: value } of decodeMessages(body ?? Buffer.alloc(0))) {
        values.set(properties.get('KEYS') ?? '', String(value));
        messages += 1;
      }
      if (next === from) return { values, messages };
      from = next;
    }
  }

  private get master(): string {
    return this.cluster.master?.address ?? '';
  }
}
