import type { MessageInput } from '@batonmq/broker-store';
import {
  DEAD_SINCE,
  DLQ_PREFIX,
  PROPERTY,
  liteQueueName,
  liteTopicProblem,
  propertyOf,
  withProperty,
  withoutProperty,
  type StoredMessage,
} from '@batonmq/message';
import type { Requests } from '@batonmq/protocol';
import type { Incoming, Response } from '@batonmq/remoting';
import type { Payer } from '@batonmq/remoting/internals';
import { contentOf } from '../../../core/records/content-of';
import { copyLetters } from '../../../core/records/copy-letters';
import { liteRedriveTopic } from '../../../core/records/lite-redrive';
import { skipBelow } from '../cursors/cursor';
import { entriesOf } from '../delivery/own-records';
import { lagOf } from '../lag';
import type { LiteService } from '../lite-service';
import { busy } from '../system-record';
import { invalid, type BoundGroup } from '../topics/catalog';

const READ_COUNT = 64;
const READ_BYTES = 1 << 20;

type Redrive = Incoming<typeof Requests.RedriveDeadLetters>;

/** REDRIVE_DEAD_LETTERS for a lite group: appends each letter to its lite topic, where other groups pass over it. */
export class RedriveRequests {
  constructor(private readonly service: LiteService) {}

  readonly redrive = (incoming: Redrive): Promise<Response> =>
    this.service.core.budgets.holding(incoming.request, () => this.copyAll(incoming));

  private async copyAll({ header, body: { letters }, request }: Redrive): Promise<Response> {
    const { core, catalog } = this.service;
    const { topic, queueId } = header;
    const { state } = this.service.requireMaster();
    const group = catalog.requireGroup(header.group);
    catalog.requireParent(group.parent);
    if (topic !== DLQ_PREFIX + group.name) throw invalid(`expected ${DLQ_PREFIX}${group.name}, found ${topic}`);

    const payer = core.budgets.payerOf(request);
    const liteTopics = new Set<string>();
    const queueOffsets = letters.map(({ queueOffset }) => queueOffset);
    const copy = (letter: StoredMessage): Promise<Response> => {
      const liteTopic = this.liteTopicOf(letter, group, payer);
      liteTopics.add(liteTopic);
      core.budgets.copied(request, letter.totalSize);
      return core.internalProducer.put(copyOf(letter, group, liteTopic));
    };
    try {
      return await copyLetters(core, { topic, queueId, queueOffsets }, copy);
    } finally {
      // Also after a failure, for the copies before it.
      await core.store.whenDispatched(core.store.log.maxOffset());
      const others = catalog.groups(group.parent).filter(({ name }) => name !== group.name);
      await core.store.reads.forEach(liteTopics, (liteTopic) => this.offer(group, liteTopic, payer));
      for (const other of others) for (const liteTopic of liteTopics) await this.passOver(other, liteTopic, payer);
      await state.confirmed();
    }
  }

  /** @throws RequestRejected INVALID_PARAMETER, SYSTEM_BUSY */
  private liteTopicOf({ properties, queueOffset }: StoredMessage, { parent }: BoundGroup, { user }: Payer): string {
    const { store, limits } = this.service.core;
    const liteTopic = propertyOf(properties, PROPERTY.liteTopic);
    if (liteTopic === undefined || liteTopicProblem(liteTopic) !== undefined) {
      throw invalid(`the letter at offset ${queueOffset} has no lite topic; name a topic to publish to`);
    }

    const lmq = liteQueueName(parent, liteTopic);
    if (this.service.deletions.isPending(lmq)) throw busy(`${liteTopic} may be expiring`);
    if (store.maxOffsetInQueue(lmq, 0) === 0) limits.chargeLmq(user, liteQueueName(parent, ''), lmq);
    return liteTopic;
  }

  /** With a cursor, the letters are owed to the group and count as its lag, even if no consumer subscribes now. */
  private offer(group: BoundGroup, liteTopic: string, payer: Payer): void {
    const { state } = this.service.requireMaster();
    const { cursor, isKnown } = state.cursors.get(group, liteTopic);
    state.reopen(group, liteTopic, payer);
    if (!isKnown) state.cursors.set(group, liteTopic, cursor, payer);
  }

  /** Moves a group that has caught up beyond the letters, which would otherwise be owed to it until it pops again. */
  private async passOver(group: BoundGroup, liteTopic: string, payer: Payer): Promise<void> {
    const { queues } = this.service.core;
    const step = (): boolean => {
      const { state } = this.service.requireMaster();
      const { queue, cursor } = state.cursors.get(group, liteTopic);
      if (cursor.leases.length > 0 || (lagOf(state, group, liteTopic)?.count ?? 0) === 0) return false;
      const { chunks, nextBeginOffset, release } = queues.getMessages(queue, 0, cursor.next, READ_COUNT, READ_BYTES);
      const own = entriesOf(chunks, queue, group).find(({ record }) => record !== undefined);
      release?.();
      const next = own?.offset ?? nextBeginOffset;
      if (next <= cursor.next) return false;
      state.cursors.set(group, liteTopic, skipBelow(cursor, next), payer);
      return true;
    };
    while (await queues.complete(step));
  }
}

function copyOf(letter: StoredMessage, { parent, name }: BoundGroup, liteTopic: string): MessageInput {
  return {
    ...contentOf(letter),
    topic: liteRedriveTopic(parent, name),
    queueId: 0,
    lmq: liteQueueName(parent, liteTopic),
    sysFlag: letter.sysFlag,
    reconsumeTimes: 0,
    preparedTransactionOffset: 0,
    // If it fails again, it is a new dead letter of the parent.
    properties: withProperty(withoutProperty(letter.properties, DEAD_SINCE), 'RETRY_TOPIC', parent),
  };
}
