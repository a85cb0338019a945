import { parseLiteQueueName } from '@batonmq/message';
import { Requests, popRetryTopic } from '@batonmq/protocol';
import { RequestCode, RequestRejected, ResponseCode } from '@batonmq/remoting';
import type { Metadata } from '../metadata/metadata';
import type { MetadataChange, MetadataTable } from '../metadata/metadata-table';
import { tableOf } from '../metadata/patch';
import { rowsOf } from '../sync/replicated-table';

const FIELD = 'forbiddenTable';
const READ_BIT = 4;

/** @source ForbiddenType */
const FORBIDDEN_TYPES = { broker: 1, group: 2, topic: 3, broadcasting: 4, subscription: 5 };

/** NO_PERMISSION, with the header field that tells a consumer what is forbidden (broker.md 6.2). */
export const readForbidden = (type: keyof typeof FORBIDDEN_TYPES, remark: string): RequestRejected =>
  new RequestRejected(
    ResponseCode.NO_PERMISSION,
    remark,
    Requests.PullMessage.response.header.encodeSome({ forbiddenType: FORBIDDEN_TYPES[type] }),
  );

/**
 * The topics whose messages `name` can hold: itself, a lite topic's parent, and the origin of the group's pop retries.
 */
function sourcesOf(group: string, name: string): string[] {
  const prefix = [popRetryTopic('', group, 1), popRetryTopic('', group, 2)].find((one) => name.startsWith(one));
  const source = prefix === undefined ? parseLiteQueueName(name)?.parent : name.slice(prefix.length);
  return source === undefined ? [name] : [name, source];
}

/** A group's forbidden operations, as bits by topic. */
type Row = Readonly<Record<string, number>>;

/** The topics that an operator has forbidden a group to read (broker.md 4). @source SubscriptionGroupManager */
export class ForbiddenTopics {
  readonly table: MetadataTable<Row>;

  constructor(metadata: Metadata, fileName: string) {
    this.table = metadata.journaledTable(fileName, {
      name: FIELD,
      parse: (value) => tableOf(Object.entries(value as Row)) as Row,
      poll: { code: RequestCode.GET_ALL_SUBSCRIPTIONGROUP_CONFIG, rows: (body) => rowsOf(body, FIELD) },
    });
  }

  isReadable(group: string, topic: string): boolean {
    return ((this.table.get(group)?.[topic] ?? 0) & READ_BIT) === 0;
  }

  /** @throws RequestRejected NO_PERMISSION */
  requireReadable(group: string, name: string): void {
    if (this.table.get(group) === undefined) return;
    const topic = sourcesOf(group, name).find((one) => !this.isReadable(group, one));
    if (topic !== undefined) {
      throw readForbidden('subscription', `the consumer group[${group}] is forbidden for topic[${topic}]`);
    }
  }

  /** The change that allows or forbids one topic. The group's other topics keep their state. */
  change(group: string, topic: string, isReadable: boolean): MetadataChange {
    const others = Object.entries(this.table.get(group) ?? {}).filter(([name]) => name !== topic);
    const row = isReadable ? others : [...others, [topic, READ_BIT] as const];
    return this.table.change(group, row.length === 0 ? undefined : (tableOf(row) as Row));
  }

  /** The changes that remove the rows of deleted groups. */
  removal(groups: readonly string[]): MetadataChange[] {
    return groups.filter((group) => this.table.get(group)).map((group) => this.table.change(group, undefined));
  }

  /** The confirmed rows of these groups, for a response. */
  rowsOf(groups: readonly string[]): Record<string, unknown> {
    const { confirmed } = this.table;
    return tableOf(groups.filter((group) => confirmed.has(group)).map((group) => [group, confirmed.get(group)]));
  }
}
