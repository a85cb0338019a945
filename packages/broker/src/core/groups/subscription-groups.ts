import { isImplicitLmq } from '@batonmq/broker-store/internals';
import { RequestCode } from '@batonmq/remoting';
import type { JsonContent } from '@batonmq/remoting/internals';
import { groupNameProblem, type DataVersion } from '@batonmq/message';
import { rowsOf } from '../sync/replicated-table';
import type { MetadataChange, MetadataTable } from '../metadata/metadata-table';
import { tableOf } from '../metadata/patch';
import { TableVersion } from '../metadata/table-version';
import { Tombstones, type DeletionListener } from '../metadata/tombstones';
import type { TableDeps } from '../topics/topic-table';
import { ForbiddenTopics } from './forbidden-topics';
import { GroupAttributes } from './group-attributes';

/** A group's configuration, in its disk and wire format (broker.md 4). */
export interface SubscriptionGroup {
  readonly groupName: string;
  readonly consumeEnable: boolean;
  readonly consumeFromMinEnable: boolean;
  readonly consumeBroadcastEnable: boolean;
  readonly consumeMessageOrderly: boolean;
  readonly retryQueueNums: number;
  readonly retryMaxTimes: number;
  /** Backoff for gRPC consumers; only proxies interpret it. */
  readonly groupRetryPolicy?: unknown;
  readonly brokerId: number;
  readonly whichBrokerWhenConsumeSlowly: number;
  readonly notifyConsumerIdsChangedEnable: boolean;
  readonly groupSysFlag: number;
  readonly consumeTimeoutMinute: number;
  readonly attributes: Readonly<Record<string, string>>;
}

export function subscriptionGroup(groupName: string, settings: Partial<SubscriptionGroup> = {}): SubscriptionGroup {
  return {
    consumeEnable: true,
    consumeFromMinEnable: true,
    consumeBroadcastEnable: true,
    consumeMessageOrderly: false,
    retryQueueNums: 1,
    retryMaxTimes: 16,
    groupRetryPolicy: DEFAULT_RETRY_POLICY,
    brokerId: 0,
    whichBrokerWhenConsumeSlowly: 1,
    notifyConsumerIdsChangedEnable: true,
    groupSysFlag: 0,
    consumeTimeoutMinute: 15,
    attributes: {},
    ...settings,
    groupName,
  };
}

const DEFAULT_RETRY_POLICY = { type: 'CUSTOMIZED' };

const BUILT_IN = [
  'TOOLS_CONSUMER',
  'FILTERSRV_CONSUMER',
  'SELF_TEST_C_GROUP',
  'CID_ONS-HTTP-PROXY',
  'CID_ONSAPI_PULL',
  'CID_ONSAPI_PERMISSION',
  'CID_ONSAPI_OWNER',
  'CID_RMQ_SYS_TRANS',
];

export interface SubscriptionGroupOptions {
  readonly autoCreateSubscriptionGroup: boolean;
  /** LMQ groups (`%LMQ%...`) exist implicitly and are not stored. */
  readonly enableLmq: boolean;
}

const FILE = 'subscriptionGroup.json';
const POLLED = { code: RequestCode.GET_ALL_SUBSCRIPTIONGROUP_CONFIG, field: 'subscriptionGroupTable' };

/** The consumer groups: config/subscriptionGroup.json. @source SubscriptionGroupManager */
export class SubscriptionGroups {
  readonly attributes = new GroupAttributes();
  readonly forbidden: ForbiddenTopics;
  readonly tombstones: Tombstones;
  readonly table: MetadataTable<SubscriptionGroup>;
  private readonly version: TableVersion;

  constructor(
    private readonly deps: TableDeps,
    private readonly options: SubscriptionGroupOptions,
  ) {
    const { host, tables, metadata } = deps;
    const file = tables.file(FILE);
    this.version = new TableVersion(host.clock, metadata, file);
    this.tombstones = new Tombstones(host.log, metadata, FILE, 'batonDeletedGroups', POLLED);
    this.table = metadata.journaledTable(
      FILE,
      {
        name: POLLED.field,
        parse: (value, name) => subscriptionGroup(name, value as object),
        poll: { code: POLLED.code, rows: (body) => rowsOf(body, POLLED.field) },
      },
      () => BUILT_IN.map((name) => [name, {}]),
    );
    this.table.onChange(() => this.version.increment());
    this.tombstones.cover(this.table);
    this.forbidden = new ForbiddenTopics(metadata, FILE);
    this.forbidden.table.onChange(() => this.version.increment());
  }

  keys(): IterableIterator<string> {
    return this.table.confirmed.keys();
  }

  get size(): number {
    return this.table.confirmed.size;
  }

  load(): void {
    this.version.load();
  }

  get dataVersion(): DataVersion {
    return this.version.current;
  }

  get(name: string): SubscriptionGroup | undefined {
    if (this.options.enableLmq && isImplicitLmq(name)) return subscriptionGroup(name);
    return this.table.get(name);
  }

  /**
   * Returns the group, auto-creating it if allowed; otherwise undefined (response code 26). A slave returns the default
   * configuration without storing it.
   * @throws RequestRejected SYSTEM_BUSY
   */
  find(name: string, charges: { groups(created: readonly SubscriptionGroup[]): void }): SubscriptionGroup | undefined {
    const known = this.get(name);
    if (known !== undefined) return known;
    const allowed = this.options.autoCreateSubscriptionGroup || name.startsWith('CID_RMQ_SYS_');
    if (!allowed || groupNameProblem(name) !== undefined) return undefined;
    const made = subscriptionGroup(name);
    charges.groups([made]);
    this.deps.metadataLog.append([this.update(made)]);
    return made;
  }

  /** The change that creates or updates a group. */
  update(group: SubscriptionGroup): MetadataChange {
    return this.table.change(group.groupName, group);
  }

  /** The changes that delete groups. */
  deletion(...names: readonly string[]): MetadataChange[] {
    return [...this.tombstones.changes(names, this.deps.metadataLog.nextOffset), ...this.forbidden.removal(names)];
  }

  /** Adds a listener for confirmed deletions, on every replica. It must be idempotent and must not write to the log. */
  onDeleted(listener: DeletionListener): void {
    this.tombstones.onDeleted(listener);
  }

  /** The commit log offset of the group's last deletion. */
  deletedAt(name: string): number | undefined {
    return this.tombstones.table.get(name);
  }

  enterEpoch(epoch: number): void {
    this.version.enterEpoch(epoch);
  }

  /** The full table, for a response. */
  content(): JsonContent {
    return {
      dataVersion: this.dataVersion,
      forbiddenTable: () => this.forbidden.table.confirmed,
      subscriptionGroupTable: () => this.table.confirmed,
    };
  }

  page(keys: readonly string[]): Record<string, unknown> {
    const rows = keys.map((name) => [name, this.table.confirmed.get(name)] as const);
    return {
      dataVersion: this.dataVersion,
      forbiddenTable: this.forbidden.rowsOf(keys),
      subscriptionGroupTable: tableOf(rows),
    };
  }
}
