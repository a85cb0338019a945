import { MessageModel, type ModelMessage } from '../model/message-model';
import type { WorkloadContext } from '../scenario/workload-context';
import { expectOk, type Fields, type Reply, type WireClient } from './wire-client';

interface TopicOptions {
  readonly queues?: number;
  readonly attributes?: string;
  /** Creates it on every replica group, for clients that follow routes. */
  readonly allGroups?: boolean;
}

/** A topic with its reference model and a producer that has no permission but to publish to it. */
export class TestTopic {
  readonly model: MessageModel;
  /** By queue: the offset of the first message, which is not 0 in an old store. */
  private readonly firstOffsets: readonly number[];
  /** By queue: the offset of the latest confirmed `append`. */
  private readonly lastOffsets = new Map<number, { readonly offset: number; readonly message: ModelMessage }>();

  private constructor(
    readonly context: WorkloadContext,
    readonly name: string,
    readonly queues: number,
    readonly producer: WireClient,
    readonly isCompacted: boolean,
  ) {
    this.model = new MessageModel(context);
    const store = context.cluster.master?.service?.store;
    this.firstOffsets = Array.from({ length: queues }, (_, queueId) => store?.maxOffsetInQueue(name, queueId) ?? 0);
  }

  firstOffset(queueId: number): number {
    return this.firstOffsets[queueId] ?? 0;
  }

  static async create(
    context: WorkloadContext,
    { queues = 1, attributes, allGroups }: TopicOptions = {},
  ): Promise<TestTopic> {
    const { name } = context;
    for (const admin of allGroups ? context.admins : [context.admin]) {
      await expectOk(admin.createTopic(name, queues, attributes));
    }
    return new TestTopic(
      context,
      name,
      queues,
      await context.user(`${name}-producer`, 'Pub', [`Topic:${name}`]),
      attributes?.includes('COMPACTION') === true,
    );
  }

  /** Creates a consumer group. @returns a client that has only Sub on this topic and that group */
  async createGroup(group: string, settings: object = {}): Promise<WireClient> {
    for (const admin of this.context.admins) await expectOk(admin.createGroup(group, settings));
    return this.context.user(group, 'Sub', [`Topic:${this.name}`, `Group:${group}`]);
  }

  /** Sends a message, and records in the model whether it was confirmed. */
  async send(
    message: ModelMessage,
    properties: Fields = {},
    { queueId = this.context.random.int(this.queues), sysFlag = 0 } = {},
  ): Promise<Reply> {
    // A Java producer that refills one Message object keeps its unique key.
    const key = this.context.has('reused-keys') ? { UNIQ_KEY: `${this.name}-${message.number >> 2}` } : {};
    const reply = await this.producer.send(this.name, message.body, { ...key, ...properties }, { queueId, sysFlag });
    if (reply.ok && message.state === 'unknown') message.state = 'confirmed';
    return reply;
  }

  /** `send` for messages that enter their queue at once: also checks that queue offsets only grow. */
  async append(message: ModelMessage, properties: Fields = {}): Promise<boolean> {
    const earlier = new Map(this.lastOffsets);
    const { ok, fields } = await this.send(message, properties);
    if (!ok) return false;
    const queueId = Number(fields['queueId']);
    const offset = Number(fields['queueOffset']);
    const last = earlier.get(queueId);
    if (!(offset > (last?.offset ?? -1)) && !this.isLost(last?.message) && !this.isLost(message)) {
      this.context.fail(`${message.body} was confirmed at queue offset ${offset}, after offset ${last?.offset}`);
    }
    this.lastOffsets.set(queueId, { offset, message });
    return true;
  }

  /** Whether a confirmed message is among the permitted losses, so that another one may have its offset. */
  private isLost(message: ModelMessage | undefined): boolean {
    if (message === undefined) return false;
    const { losses, history } = this.context;
    return message.state === 'unknown' || losses.isFromReplacedMaster(history, this.name, message.body);
  }
}
