import type { Cancel, Host } from '@batonmq/host';
import { Requests } from '@batonmq/protocol';
import { RequestRejected, ResponseCode, type RemotingCommand, type Response } from '@batonmq/remoting';
import type { Metadata } from './metadata';
import type { MetadataKey } from './metadata-key';
import { batchesOf } from './metadata-record';
import { statusOf } from './metadata-status';
import type { MetadataChange } from './metadata-table';

export interface SnapshotPage {
  readonly key: MetadataKey;
  readonly revision: string;
  readonly historyId?: string | undefined;
  readonly position: number;
  readonly tables: readonly string[];
  readonly rows: readonly MetadataChange[];
  /** The query for the next page; absent on the last. */
  readonly next?: string | undefined;
}

/** About two milliseconds to encode. */
const PAGE_BYTES = 96 * 1024;
const MAX_TRANSFERS = 8;
const TRANSFER_IDLE_MS = 10_000;

interface Transfer {
  readonly pages: Iterator<Omit<SnapshotPage, 'next'> & { readonly isLast: boolean }, void>;
  cancelExpiry: Cancel;
}

/** Serves the master's status and consistent snapshots of its tables to slaves. */
export class SnapshotServer {
  /** Set by access control, because a snapshot contains the key and all passwords. */
  access = { isRestricted: false, allows: (_request: RemotingCommand): boolean => true };
  private readonly transfers = new Map<string, Transfer>();

  constructor(
    private readonly host: Pick<Host, 'checksums' | 'random' | 'timers'>,
    private readonly metadata: Metadata,
    private readonly format: { readonly written: number },
  ) {}

  /** @throws RequestRejected NO_PERMISSION, SYSTEM_ERROR */
  handle(query: string, request: RemotingCommand): Response {
    if (query !== 'status' && !this.access.allows(request)) {
      const remark = 'a metadata snapshot requires the cluster credentials: set innerClientAuthenticationCredentials';
      throw new RequestRejected(ResponseCode.NO_PERMISSION, remark);
    }
    const body = query === 'status' ? statusOf(this.host.checksums, this.metadata) : this.page(query);
    if (body === undefined) throw new RequestRejected(ResponseCode.SYSTEM_ERROR, 'no such metadata snapshot');
    return {
      code: ResponseCode.SUCCESS,
      header: Requests.GetAllTopicConfig.response.header.encode({
        metadataQuery: query,
        storeFormat: this.format.written,
      }),
      body: Buffer.from(JSON.stringify(body)),
    };
  }

  stop(): void {
    for (const id of this.transfers.keys()) this.take(id);
  }

  /** Each page has its own id, so a repeated request fails instead of skipping a page. */
  private page(query: string): SnapshotPage | undefined {
    const pages = query === 'snapshot' ? this.pages() : this.take(query)?.pages;
    const step = pages?.next();
    if (pages === undefined || step === undefined || step.done === true) return undefined;
    const { isLast, ...page } = step.value;
    if (isLast) return page;
    const [oldest = ''] = this.transfers.keys();
    if (this.transfers.size >= MAX_TRANSFERS) this.take(oldest);
    const next = this.host.random.bytes(8).toString('hex');
    this.transfers.set(next, { pages, cancelExpiry: this.host.timers.after(TRANSFER_IDLE_MS, () => this.take(next)) });
    return { ...page, next };
  }

  private take(id: string): Transfer | undefined {
    const transfer = this.transfers.get(id);
    transfer?.cancelExpiry();
    this.transfers.delete(id);
    return transfer;
  }

  private *pages(): Transfer['pages'] {
    const { key, revision, historyId, position, tables } = this.metadata;
    if (key === undefined) return;

    // Rows are immutable, so copying the references is enough for a consistent view.
    const copies = [...tables.values()].map((table) => ({
      table,
      keys: [...table.confirmed.keys()],
      values: [...table.confirmed.values()],
    }));

    function* changes(): IterableIterator<MetadataChange> {
      for (const { table, keys, values } of copies) {
        for (const [at, row] of keys.entries()) yield table.change(row, values[at]);
      }
    }

    let left = copies.reduce((sum, { keys }) => sum + keys.length, 0);
    for (const rows of batchesOf(changes(), PAGE_BYTES)) {
      left -= rows.length;
      yield {
        key,
        revision,
        historyId,
        position,
        tables: [...tables.keys()],
        rows,
        isLast: left === 0,
      };
    }
  }
}
