import type { MessageStore } from '@batonmq/broker-store';
import { codeOf, errorFields, type Host } from '@batonmq/host';
import { Requests } from '@batonmq/protocol';
import { RequestCode, type RemotingCommand } from '@batonmq/remoting';
import type { Metadata } from '../metadata/metadata';
import type { ConsumerOffsets } from '../offsets/consumer-offsets';
import { parseKey } from '../metadata/metadata-key';
import { compareStatus, statusOf, type MetadataStatus } from '../metadata/metadata-status';
import { type SnapshotPage } from '../metadata/snapshot-server';
import type { SyncSession } from './sync-session';
import { TablePoller, type CustomPoll } from './table-poller';

const Topics = Requests.GetAllTopicConfig;

/** The interval at which Java slaves poll. */
const CHECK_MS = 10_000;
const RECHECK_MS = 1000;

export interface TableSyncDeps {
  readonly host: Host;
  readonly store: MessageStore;
  readonly metadata: Metadata;
  readonly offsets: ConsumerOffsets;
  /** Stops applying the log's metadata records, while a snapshot replaces the tables. */
  pauseApplying(): void;
  resumeApplying(): void;
}

/** Gives a slave the tables that its log cannot: a snapshot from a master that writes records, or polled tables. */
export class TableSync {
  /** Whether the master writes no metadata or progress records. False until the first check. */
  isJavaMaster = false;
  /** Whether the master has written a format that this release cannot read. */
  hasUnknownFormat = false;
  private readonly poller: TablePoller;
  /** Whether this master has sent a snapshot. */
  private hasSnapshot = false;

  constructor(
    private readonly deps: TableSyncDeps,
    customPolls: readonly CustomPoll[],
  ) {
    this.poller = new TablePoller(deps.host.checksums, deps.metadata, customPolls);
  }

  /**
   * @returns the milliseconds until the next check
   * @throws StoreError FORMAT_UNKNOWN
   */
  async check(session: SyncSession): Promise<number> {
    const { host, store, metadata } = this.deps;
    const logEnd = store.log.maxOffset();
    const response = await this.query(session, 'status');
    this.isJavaMaster = Topics.response.header.field(response, 'metadataQuery') === undefined;
    if (this.isJavaMaster) {
      await this.poller.poll(session, response, logEnd);
      return CHECK_MS;
    }
    const verdict = compareStatus(
      statusOf(host.checksums, metadata),
      jsonOf<MetadataStatus>(response),
      store.dispatchedOffset(),
    );
    if (verdict === 'equal') return CHECK_MS;
    // Another master's snapshot is only known to be a prefix of this master's log if the local log covers it.
    const isCovered = this.hasSnapshot || (store.log.minOffset() >= 0 && metadata.position <= store.log.maxOffset());
    if (verdict === 'unknown' && isCovered) return RECHECK_MS;
    await this.installSnapshot(session);
    return CHECK_MS;
  }

  /** Each response states the master's format, which is checked before the body is parsed. Java masters state none. */
  private async query(session: SyncSession, metadataQuery: string): Promise<RemotingCommand> {
    const { host, store } = this.deps;
    const response = await session.fetch(RequestCode.GET_ALL_TOPIC_CONFIG, Topics.header.encode({ metadataQuery }));
    const format = Topics.response.header.field(response, 'storeFormat') ?? 0;
    try {
      store.format.accept(format, `the store of the master ${session.master}`);
    } catch (error) {
      if (codeOf(error) === 'FORMAT_UNKNOWN' && !this.hasUnknownFormat) {
        this.hasUnknownFormat = true;
        host.log.error({ ...errorFields(error) }, 'cannot follow a master with a newer format');
      }
      throw error;
    }
    this.hasUnknownFormat = false;
    return response;
  }

  private async installSnapshot(session: SyncSession): Promise<void> {
    const { host, metadata, offsets } = this.deps;
    this.deps.pauseApplying();
    try {
      const { key, revision, historyId, position, contents } = await download((query) => this.query(session, query));
      if (metadata.key?.secret !== key.secret) metadata.dropKey();
      // Deletions and resets in the snapshot overwrite offsets that may be newer.
      offsets.share.restart();
      await session.run(metadata.replace(contents, position));
      metadata.position = position;
      metadata.revision = revision;
      metadata.historyId = historyId;
      await metadata.flush();
      session.checkOpen();
      metadata.setKey(key);
      this.hasSnapshot = true;
      host.log.info({ master: session.master, position }, "replaced the metadata tables with the master's snapshot");
    } finally {
      // Closing the session has already resumed the applier, and the next session may have paused it again.
      if (!session.isClosed) this.deps.resumeApplying();
    }
  }
}

async function download(ask: (query: string) => Promise<RemotingCommand>) {
  const fetch = async (query: string): Promise<SnapshotPage> => jsonOf(await ask(query));
  let page = await fetch('snapshot');
  const key = parseKey(page.key);
  const contents = new Map(page.tables.map((name) => [name, new Map<string, unknown>()]));
  for (; ; page = await fetch(page.next)) {
    for (const [table, row, value] of page.rows) contents.get(table)?.set(row, value);
    if (page.next === undefined) {
      return { key, revision: page.revision, historyId: page.historyId, position: page.position, contents };
    }
  }
}

/** Parses exactly as records are parsed, so that both give the same rows. */
const jsonOf = <T>({ body }: RemotingCommand): T => JSON.parse(String(body)) as T;
