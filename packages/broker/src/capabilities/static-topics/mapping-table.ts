import { declareLimit } from '@batonmq/host';
import { type DataVersion, nextVersion, NO_VERSION, toVersion } from '@batonmq/message';
import { RequestCode, RequestRejected, ResponseCode } from '@batonmq/remoting';
import type { BrokerCore } from '../../core/core';
import type { MetadataChange, MetadataTable } from '../../core/metadata/metadata-table';
import type { SharedTable } from '../../core/limits/shared-table';
import { toMapping, type LeaderQueue, type Mapping, type LogicQueueMappingItem } from './mapping';
import { mappingProblem } from './mapping-rules';

/**
 * All mappings are in a registration with a Java name server and in each page of topics, so together they must fit in a
 * frame.
 */
const MAX_MAPPING_BYTES = 8 * 1024 * 1024;
/** What a smaller mapping counts for, because a name server accepts at most 20,000 per registration. */
const MIN_MAPPING_BYTES = 512;

/**
 * The static topic mappings of this broker (config/topicQueueMapping.json).
 * @source TopicQueueMappingManager
 */
export class MappingTable {
  private readonly table: MetadataTable<Mapping>;
  private readonly mappings: ReadonlyMap<string, Mapping>;
  private readonly shares: SharedTable;
  private readonly sizes = new WeakMap<Mapping, number>();
  private version: DataVersion = NO_VERSION;

  constructor(
    private readonly core: Pick<BrokerCore, 'host' | 'metadata' | 'metadataLog' | 'topics' | 'sealedFile' | 'budgets'>,
    private readonly brokerName: string,
  ) {
    const { host, metadata, topics } = core;
    const file = core.sealedFile('topicQueueMapping.json');
    metadata.saveAfter(file);

    this.table = metadata.table({
      name: 'topicQueueMappings',
      parse: toMapping,
      load: () => {
        const saved = file.read();
        this.version = toVersion(saved?.['dataVersion']);
        return Object.entries(saved?.['topicQueueMappingInfoMap'] ?? {});
      },
      save: () =>
        file.update({ topicQueueMappingInfoMap: Object.fromEntries(this.mappings), dataVersion: this.version }),
      poll: {
        code: RequestCode.GET_ALL_TOPIC_CONFIG,
        rows: (body) => Object.entries(body['topicQueueMappingDetailMap'] ?? {}),
      },
    });
    this.mappings = this.table.confirmed;

    this.shares = core.budgets.share({
      limit: declareLimit('staticTopics'),
      maxEntries: () => MAX_MAPPING_BYTES,
      size: () => [...this.all()].reduce((sum, mapping) => sum + this.bytesOf(mapping), 0),
      entriesOf: (topic) => this.bytesOf(this.get(topic)),
    });

    this.table.onChange(({ key }) => {
      this.version = nextVersion(this.version, this.version.stateVersion, host.clock);
      topics.extensionChanged(key);
    });
    topics.onDeleted((topic, logOffset) => this.table.apply(topic, null, logOffset));
  }

  get isEmpty(): boolean {
    return this.table.isEmpty;
  }

  get digest(): string {
    return this.table.digest;
  }

  get(topic: string): Mapping | undefined {
    return this.table.get(topic);
  }

  all(): IterableIterator<Mapping> {
    return this.mappings.values();
  }

  /** A queue that this broker leads. @param queueId negative: any */
  leaderQueue(topic: string, queueId: number): LeaderQueue | undefined {
    const hosted = this.get(topic)?.hostedQueues ?? {};
    const ids = queueId < 0 ? Object.keys(hosted) : [String(queueId)];
    for (const id of ids) {
      const items = hosted[id];
      const leader = items?.at(-1);
      if (items !== undefined && leader?.bname === this.brokerName) {
        return { topic, queueId: Number(id), items, leader };
      }
    }
    return undefined;
  }

  /**
   * Returns the change that merges `wanted` into the topic's mapping.
   * @param force skip validation against the existing mapping
   * @throws RequestRejected SYSTEM_ERROR if the mapping is invalid; SYSTEM_BUSY if `user` has no room for it
   */
  update(wanted: Mapping, force: boolean, user: string | undefined): MetadataChange {
    const known = this.get(wanted.topic);
    const problem = mappingProblem(this.brokerName, force ? undefined : known, wanted);
    if (problem !== undefined) throw new RequestRejected(ResponseCode.SYSTEM_ERROR, problem);
    const merged = { ...wanted, hostedQueues: { ...known?.hostedQueues, ...wanted.hostedQueues } };
    this.shares.charge(user, [[wanted.topic, this.bytesOf(merged)]]);
    return this.table.change(wanted.topic, merged);
  }

  /** Removes the oldest item of each of a topic's queues, unless its mapping has changed in the meantime. */
  async dropOldest(topic: string, queues: readonly LeaderQueue[]): Promise<void> {
    const known = this.get(topic);
    const unchanged = queues.filter(({ queueId, items }) => known?.hostedQueues[queueId] === items);
    if (known === undefined || unchanged.length === 0 || this.core.topics.isBeingDeleted(topic)) return;
    const hostedQueues = { ...known.hostedQueues };
    for (const { queueId, items } of unchanged) hostedQueues[queueId] = items.slice(1);
    await this.core.metadataLog.commit([this.table.change(topic, { ...known, hostedQueues })]);
  }

  /** Fields for the GET_ALL_TOPIC_CONFIG response. */
  details(): Record<string, unknown> {
    return { mappingDataVersion: this.version, topicQueueMappingDetailMap: Object.fromEntries(this.mappings) };
  }

  /** The queues that this broker leads, for name server registration. */
  infos(topics: readonly string[] = [...this.mappings.keys()]): Record<string, unknown> {
    const mappings = topics.flatMap((topic) => this.mappings.get(topic) ?? []);
    return Object.fromEntries(mappings.map((mapping) => [mapping.topic, this.infoOf(mapping)]));
  }

  private bytesOf(mapping: Mapping | undefined): number {
    if (mapping === undefined) return 0;
    const bytes = this.sizes.get(mapping) ?? Buffer.byteLength(JSON.stringify([mapping.topic, mapping]));
    this.sizes.set(mapping, bytes);
    return Math.max(bytes, MIN_MAPPING_BYTES);
  }

  private infoOf({ hostedQueues, ...info }: Mapping): Record<string, unknown> {
    const leaders = Object.entries(hostedQueues)
      .map(([id, items]): [string, LogicQueueMappingItem | undefined] => [id, items.at(-1)])
      .filter(([, leader]) => leader?.bname === this.brokerName);
    return { ...info, currIdMap: Object.fromEntries(leaders.map(([id, leader]) => [id, leader?.queueId])) };
  }
}
