import type { Timers } from '@batonmq/host';
import { NO_VERSION, type DataVersion } from '@batonmq/message';
import { NO_TOPICS, TOPICS_MORE, TOPICS_SINCE, TOPICS_UP_TO } from '@batonmq/protocol';
import { writeJson, type ExtFields } from '@batonmq/remoting';
import { chunksPerTick } from '@batonmq/remoting/internals';
import type { BrokerRole } from '../role/role';
import type { TopicConfig } from '../topics/topic-config';
import type { TopicTable } from '../topics/topic-table';

/** Topics per incremental registration: a few milliseconds for a name server to apply. */
const MAX_DELTA_TOPICS = 1000;

/** With more changed topics, a full registration replaces the per-topic requests. */
const MAX_SINGLE = 50;

/** Leaves room for the header, and for mappings of static topics, in a frame of 16 MiB. */
const PART_BYTES = 12 * 1024 * 1024;

/** The topic data of one incremental registration. */
export interface TopicDelta {
  readonly header: ExtFields;
  readonly body: Buffer;
  /** The name server's state token after it applies this delta. */
  readonly upTo: string;
  /** Where the next delta begins if the name server has applied this one. */
  readonly cursor?: string;
  readonly more: boolean;
}

/** Builds the topic data of registrations (namesrv.md 3.3, 18). */
export class RegisteredTopics {
  constructor(
    private readonly timers: Pick<Timers, 'after'>,
    private readonly topics: TopicTable,
    private readonly role: Pick<BrokerRole, 'isMaster'>,
    /** `brokerPermission` masks the topic permissions and can change at runtime. */
    private readonly options: { readonly brokerName: string; readonly brokerPermission: number },
  ) {}

  get isMaster(): boolean {
    return this.role.isMaster;
  }

  get dataVersion(): DataVersion {
    return this.topics.dataVersion;
  }

  /** The current state token, for {@link single}. */
  get upTo(): string {
    return this.topics.changes.mark();
  }

  /**
   * Returns the changes since `state`, a token issued by this broker or the previous master. For an unknown token a
   * slave returns an empty delta and leaves the update to the master.
   */
  since(state: string, last?: Pick<TopicDelta, 'upTo' | 'cursor'>): TopicDelta {
    const permission = `${this.options.brokerPermission}/`;
    const exact = last?.upTo === state ? last.cursor : undefined;
    const known = state.startsWith(permission) ? (exact ?? state.slice(permission.length)) : NO_TOPICS;
    const { keys, token, cursor, more, fromStart } = this.topics.changes.since(known, MAX_DELTA_TOPICS);
    if (fromStart && !this.isMaster && state !== NO_TOPICS) return this.delta(state, state, [], false);
    return { ...this.delta(fromStart ? NO_TOPICS : state, `${permission}${token}`, keys, more), cursor };
  }

  private delta(since: string, upTo: string, names: readonly string[], more: boolean): TopicDelta {
    const rows = names.map((name) => {
      const topic = this.topics.confirmed.get(name);
      return `${JSON.stringify(name)}:${JSON.stringify(topic === undefined ? null : this.queuesOf(topic))}`;
    });
    const header = { [TOPICS_SINCE]: since, [TOPICS_UP_TO]: upTo, [TOPICS_MORE]: String(more) };
    return {
      header,
      body: this.bodyOf([Buffer.from(rows.join(), 'utf8')], this.topics.dataVersion, names),
      upTo,
      more,
    };
  }

  /**
   * Encodes all topics for a Java name server, split into several bodies if they exceed a frame. Pass true if the name
   * server has a different data version: it updates existing topics only when the version changes (namesrv.md 4.2), so
   * each body then gets a distinct version.
   */
  async *all(isNewVersion: boolean): AsyncIterableIterator<Buffer> {
    const { topics } = this;
    const { dataVersion } = topics;
    const rows = function* (this: RegisteredTopics): IterableIterator<string> {
      for (const topic of topics.all()) yield `${JSON.stringify(topic.topicName)}:${this.row(topic)},`;
    };
    let part: Buffer[] = [];
    let bytes = 0;
    let number = 0;
    for await (const portion of chunksPerTick(rows.call(this), this.timers)) {
      if (bytes + portion.length > PART_BYTES) {
        number += 1;
        const version = isNewVersion ? { ...dataVersion, timestamp: dataVersion.timestamp + number } : dataVersion;
        yield this.bodyOf(withoutComma(part), version);
        part = [];
        bytes = 0;
      }
      part.push(portion);
      bytes += portion.length;
    }
    yield this.bodyOf(withoutComma(part), dataVersion);
  }

  /**
   * Builds one REGISTER_TOPIC_IN_NAMESRV (217) body per topic changed since `state` (namesrv.md 2).
   * @returns undefined if there are too many
   */
  single(state: string): { topics: { topic: string; body: Buffer }[]; upTo: string } | undefined {
    const { keys, token, more, fromStart } = this.topics.changes.since(state, MAX_SINGLE);
    if (more || fromStart || keys.length > MAX_SINGLE) return undefined;
    const { brokerName } = this.options;
    const topics = keys
      .flatMap((name) => this.topics.confirmed.get(name) ?? [])
      .map((topic) => {
        const queues = { brokerName, ...this.queuesOf(topic) };
        return { topic: topic.topicName, body: writeJson({ queueDatas: [queues], brokerDatas: [] }) };
      });
    return { topics, upTo: token };
  }

  /** All that a route needs. The size of the other fields is up to the topic's creator. */
  private queuesOf(topic: TopicConfig): Record<string, number> {
    const { readQueueNums, writeQueueNums, topicSysFlag } = topic;
    return { readQueueNums, writeQueueNums, perm: this.permOf(topic), topicSysFlag };
  }

  // oxlint-disable-next-line no-unused-private-class-members -- a generator function with a bound `this` calls it
  private row(topic: TopicConfig): string {
    return JSON.stringify({ ...topic, perm: this.permOf(topic) });
  }

  private permOf({ perm }: TopicConfig): number {
    return perm & this.options.brokerPermission;
  }

  private bodyOf(rows: readonly Buffer[], dataVersion: DataVersion, names?: readonly string[]): Buffer {
    const rest = {
      dataVersion,
      mappingDataVersion: NO_VERSION,
      topicQueueMappingDetailMap: {},
      topicQueueMappingInfoMap: {},
      ...Object.assign({}, ...this.topics.extensions.map((one) => one.registered(names))),
    };
    return Buffer.concat([
      Buffer.from('{"filterServerList":[],"topicConfigSerializeWrapper":{"topicConfigTable":{'),
      ...rows,
      Buffer.from(`},${JSON.stringify(rest).slice(1)}}`, 'utf8'),
    ]);
  }
}

function withoutComma(rows: readonly Buffer[]): Buffer[] {
  const filled = rows.filter((one) => one.length > 0);
  const last = filled.pop();
  return last === undefined ? [] : [...filled, last.subarray(0, -1)];
}
