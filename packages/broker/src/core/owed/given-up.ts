import { isLmqTopic } from '@batonmq/broker-store/internals';
import { DLQ_PREFIX, LMQ_PREFIX } from '@batonmq/message';
import { TOOLS_GROUP, isInternalGroup, popRetryTopic } from '@batonmq/protocol';
import { RequestCode } from '@batonmq/remoting';
import type { MetadataChange, MetadataTable } from '../metadata/metadata-table';
import type { WithClients } from '../steps/clients';

interface Row {
  /** The messages below this commit log offset are given up for good. */
  readonly logOffset: number;
  /** The reader has not read since, so later messages are given up too. */
  readonly isIdle: boolean;
}

type Deps = Pick<WithClients, 'metadata' | 'metadataLog' | 'topics' | 'groups' | 'offsets'>;

/** There can be millions of LMQs, so they are given up together. */
const keyOf = (topic: string, group: string): string => `${isLmqTopic(topic) ? LMQ_PREFIX : topic}@${group}`;

/**
 * The claims that an operator has ended with `giveUpMessages`. The messages stay readable until the disk needs their
 * space. An empty group stands for the messages that wait without a reader, and an empty topic for a retention hold.
 */
export class GivenUp {
  private readonly table: MetadataTable<Row>;

  constructor(private readonly deps: Deps) {
    const { metadata, topics, groups, offsets } = deps;
    this.table = metadata.journaledTable<Row>('subscriptionGroup.json', {
      name: 'batonGivenUp',
      isOutsideDigest: true,
      parse: (value) => value as Row,
      rewind: (row, logEnd) => ({ ...row, logOffset: Math.min(row.logOffset, logEnd) }),
      // A master that writes no records would not tell that a group reads again.
      poll: { code: RequestCode.GET_ALL_TOPIC_CONFIG, rows: () => [] },
    });
    topics.onDeleted((deleted, logOffset) => this.drop(({ topic }) => topic === deleted, logOffset));
    groups.onDeleted((deleted, logOffset) =>
      this.drop(({ topic, group }) => topic !== '' && group === deleted, logOffset),
    );
    // An operator who moves a group wants it to get the messages from there on.
    offsets.onReset(({ topic, group, logOffset }) => this.table.apply(keyOf(topic, group), null, logOffset));
  }

  /** @returns the commit log offset below which a reader is owed nothing of a topic; Infinity until it reads again */
  below(topic: string, group: string): number {
    const row = this.table.isEmpty ? undefined : this.table.confirmed.get(keyOf(topic, group));
    if (row === undefined) return 0;
    // Reading again counts at once, although its record is not confirmed yet.
    return row.isIdle && this.table.get(keyOf(topic, group))?.isIdle === true ? Infinity : row.logOffset;
  }

  /** The change that ends a claim. A retention hold does not read, so it loses only its present messages. */
  change(topic: string, group: string): MetadataChange {
    const row = { logOffset: this.deps.metadataLog.nextOffset, isIdle: topic !== '' };
    return this.table.change(keyOf(topic, group), row);
  }

  /** Call for each request with which a group reads a topic. The group is then owed later messages again. */
  noteRead(topic: string, group: string): void {
    if (this.table.isEmpty) return;
    const isOperator = group === TOOLS_GROUP;
    const takesWaiting = topic.startsWith(DLQ_PREFIX) ? isOperator : !isInternalGroup(group) && !isLmqTopic(topic);
    if (takesWaiting) this.resume(keyOf(topic, ''));
    // A pop reads the group's retries too.
    for (const one of [topic, popRetryTopic(topic, group, 1), popRetryTopic(topic, group, 2)]) {
      this.resume(keyOf(one, group));
    }
  }

  private resume(key: string): void {
    const row = this.table.get(key);
    if (row?.isIdle === true) this.deps.metadataLog.append([this.table.change(key, { ...row, isIdle: false })]);
  }

  private drop(matches: (names: { topic: string; group: string }) => boolean, logOffset: number): void {
    for (const key of this.table.confirmed.keys()) {
      const at = key.indexOf('@');
      if (matches({ topic: key.slice(0, at), group: key.slice(at + 1) })) this.table.apply(key, null, logOffset);
    }
  }
}
