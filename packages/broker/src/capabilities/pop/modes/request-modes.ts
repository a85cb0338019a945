import { declareLimit } from '@batonmq/host';
import { RequestCode } from '@batonmq/remoting';
import type { BrokerCore } from '../../../core/core';
import type { SharedTable } from '../../../core/limits/shared-table';
import type { MetadataTable } from '../../../core/metadata/metadata-table';

/** How a group fetches the messages of a topic. @source SetMessageRequestModeRequestBody */
export interface RequestMode {
  readonly topic: string;
  readonly consumerGroup: string;
  readonly mode: 'PULL' | 'POP';
  readonly popShareQueueNum: number;
}

/** The format of messageRequestMode.json and of the GET_ALL_MESSAGE_REQUEST_MODE response. */
export interface RequestModesJson {
  readonly messageRequestModeMap: Readonly<Record<string, Readonly<Record<string, RequestMode>>>>;
}

/** Each change rewrites their file. */
const MAX_BYTES = 8 << 20;
const ROW_BYTES = 64;
const bytesOf = (key: string): number => ROW_BYTES + 2 * Buffer.byteLength(JSON.stringify(key));

/**
 * The configured request modes, by topic and group.
 * @source MessageRequestModeManager
 */
export class RequestModes {
  private readonly table: MetadataTable<RequestMode>;
  private readonly shares: SharedTable;

  constructor(
    private readonly core: Pick<BrokerCore, 'sealedFile' | 'metadata' | 'metadataLog' | 'topics' | 'budgets'>,
  ) {
    const file = core.sealedFile('messageRequestMode.json');
    core.metadata.saveAfter(file);
    this.table = core.metadata.table({
      name: 'messageRequestModes',
      parse: (value) => value as RequestMode,
      load: () => readModes(file.read()),
      save: () => file.update(this.toJson()),
      poll: { code: RequestCode.GET_ALL_MESSAGE_REQUEST_MODE, rows: readModes },
    });
    this.shares = core.budgets.share({
      limit: declareLimit('requestModes'),
      maxEntries: () => MAX_BYTES,
      size: this.table.weigh((_, key) => bytesOf(key)),
      entriesOf: (key) => (this.table.get(key) === undefined ? 0 : bytesOf(key)),
    });
    core.topics.onDeleted((topic, logOffset) => {
      for (const [key, mode] of this.table.confirmed) if (mode.topic === topic) this.table.apply(key, null, logOffset);
    });
  }

  get(topic: string, group: string): RequestMode | undefined {
    return this.table.confirmed.get(keyOf(topic, group));
  }

  /** @throws RequestRejected if the change is not confirmed, or `user` has no room for it */
  set(mode: RequestMode, user: string | undefined): Promise<void> {
    const key = keyOf(mode.topic, mode.consumerGroup);
    this.shares.charge(user, [[key, bytesOf(key)]]);
    return this.core.metadataLog.commit([this.table.change(key, mode)]);
  }

  toJson(): RequestModesJson {
    return writeModes(this.table.confirmed.values());
  }
}

const keyOf = (topic: string, group: string): string => `${topic}@${group}`;

export function writeModes(modes: Iterable<RequestMode>): RequestModesJson {
  const topics = new Map<string, Map<string, RequestMode>>();
  for (const mode of modes) topics.getOrInsert(mode.topic, new Map()).set(mode.consumerGroup, mode);
  const rows = [...topics].map(([topic, groups]) => [topic, Object.fromEntries(groups)] as const);
  return { messageRequestModeMap: Object.fromEntries(rows) };
}

/** Reads {@link RequestModesJson}. Invalid entries are skipped. */
export function readModes(json: unknown): [key: string, mode: RequestMode][] {
  return Object.values(recordOf(recordOf(json)['messageRequestModeMap']))
    .flatMap((groups) => Object.values(recordOf(groups)).flatMap((value) => requestModeOf(value) ?? []))
    .map((mode) => [keyOf(mode.topic, mode.consumerGroup), mode]);
}

/** @returns undefined if the topic or group is missing, or the mode is unknown */
export function requestModeOf(value: unknown): RequestMode | undefined {
  const { topic, consumerGroup, mode = 'PULL', popShareQueueNum = 0 } = recordOf(value);
  if (typeof topic !== 'string' || typeof consumerGroup !== 'string' || (mode !== 'PULL' && mode !== 'POP')) {
    return undefined;
  }
  return {
    topic,
    consumerGroup,
    mode,
    popShareQueueNum: Number.isInteger(popShareQueueNum) ? Number(popShareQueueNum) : 0,
  };
}

const recordOf = (value: unknown): Record<string, unknown> =>
  typeof value === 'object' && value !== null ? (value as Record<string, unknown>) : {};
