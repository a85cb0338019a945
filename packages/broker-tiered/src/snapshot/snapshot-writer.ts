import type { MetadataChange } from '@batonmq/broker';
import type { BrokerCore } from '@batonmq/broker/internals';
import type { QueueEnd } from '@batonmq/broker-store/internals';
import type { Steps } from '@batonmq/host/internals';
import { LITE_PREFIX } from '@batonmq/message';
import type { Bucket } from '../bucket';
import type { Catalog } from '../catalog';
import { snapshotName, snapshotsFolder } from '../format/paths';
import type { TieredSettings } from '../keys';
import type { UploadSession } from '../upload/upload-session';
import { encodePart, encodeSnapshot, type GroupOffsets, type SnapshotPart } from './snapshot';
import { USERS_TABLE, isUserTable } from './user-tables';

/** About a millisecond of work. */
const ITEMS_PER_STEP = 250;

export interface SnapshotWriterDeps {
  readonly core: Pick<BrokerCore, 'host' | 'store' | 'metadata' | 'offsets'>;
  readonly settings: TieredSettings;
  readonly bucket: Bucket;
  readonly catalog: Catalog;
}

/** Uploads the master's snapshots. */
export class SnapshotWriter {
  private sequence = 0;
  /** Identifies the content of the last upload. */
  private written = '';
  private hasWarnedOfUsers = false;

  constructor(
    private readonly deps: SnapshotWriterDeps,
    private readonly session: UploadSession,
  ) {}

  /** Does nothing if nothing has changed. @throws TieredError */
  async write(): Promise<void> {
    const { core, bucket, catalog, settings } = this.deps;
    const { host, store } = core;
    this.warnOfOmittedUsers();

    // The hold of tiered storage keeps this below the log end, where later pending messages will be.
    // This completes the scans of the holds, which would otherwise claim the whole log.
    await store.retention.findBelow(0);
    const heldFrom = await store.reads.complete(() => Math.max(store.log.minOffset(), store.retention.lowestOffset()));
    this.session.check();

    const lines: Buffer[] = [];
    const crc = await this.session.run(this.encodeContent(lines));
    const logEnd = store.log.maxOffset();
    if (this.written === `${logEnd} ${crc}`) return;

    const header = {
      storeFormat: store.format.written,
      takenMs: host.clock.wallMs(),
      fileSize: store.log.fileSize,
      logEnd,
      heldFrom,
    };

    const { history, epoch } = catalog.state;
    const path = snapshotsFolder(history) + snapshotName(epoch, this.sequence++, logEnd);
    lines.unshift(encodePart({ header }));
    const object = await this.session.run(encodeSnapshot(host, path, lines, settings.tieredSnapshotSecret));

    // A new master deletes the snapshots of one that has not learned of the election yet.
    await bucket.putVerified(path, object, true);
    this.written = `${logEnd} ${crc}`;
  }

  private warnOfOmittedUsers(): void {
    const { core, settings } = this.deps;
    if (this.hasWarnedOfUsers || settings.tieredSnapshotSecret !== undefined) return;
    const users = core.metadata.tables.get(USERS_TABLE)?.confirmed.size ?? 0;
    if (users === 0) return;
    this.hasWarnedOfUsers = true;
    core.host.log.warn(
      { users },
      'users and policies are not uploaded, so a restore would lack them: set tieredSnapshotSecret on all replicas',
    );
  }

  /** @returns the CRC-32 of the lines */
  private *encodeContent(lines: Buffer[]): Steps<number> {
    const { checksums } = this.deps.core.host;
    let crc = 0;

    function* add<T>(items: Iterable<T | undefined>, partOf: (batch: T[]) => SnapshotPart): Steps<void> {
      let batch: T[] = [];
      let seen: number = 0;
      const flush = (): void => {
        if (batch.length === 0) return;
        const line = encodePart(partOf(batch));
        crc = checksums.crc32(line, crc);
        lines.push(line);
        batch = [];
      };

      for (const item of items) {
        if (item !== undefined) batch.push(item);
        if (++seen % ITEMS_PER_STEP !== 0) continue;
        flush();
        yield;
      }
      flush();
    }

    yield* add(this.rows(), (rows) => ({ rows }));
    yield* add(this.queueEnds(), (queueEnds) => ({ queueEnds }));
    yield* add(this.offsets(), (offsets) => ({ offsets }));
    return crc;
  }

  private *rows(): Generator<MetadataChange> {
    const { core, settings } = this.deps;
    const isEncrypted = settings.tieredSnapshotSecret !== undefined;
    const tables = [...core.metadata.tables.values()].filter(
      ({ definition }) => isEncrypted || !isUserTable(definition.name),
    );

    // Rows are immutable, so copying the references is enough for a consistent view.
    const copies = tables.map((table) => ({
      table,
      keys: [...table.confirmed.keys()],
      values: [...table.confirmed.values()],
    }));
    for (const { table, keys, values } of copies) {
      for (const [at, key] of keys.entries()) yield table.change(key, values[at]);
    }
  }

  private *queueEnds(): Generator<QueueEnd | undefined> {
    const { catalog, core } = this.deps;
    const { store } = core;
    for (const [topic, queues] of catalog.queueTable.confirmed) {
      for (const [id, { endOffset: maxOffset }] of Object.entries(queues)) {
        // An LMQ can be deleted without a tombstone.
        const exists = store.maxOffsetInQueue(topic, Number(id)) >= maxOffset;
        yield exists ? { topic, queueId: Number(id), maxOffset, isBatch: store.hasBatchQueues(topic) } : undefined;
      }
    }
    // The catalog lacks lite topics, whose offsets must continue too.
    for (const { name: topic, maxOffset } of store.lmqs.list(LITE_PREFIX)) {
      yield { topic, queueId: 0, maxOffset, isBatch: false };
    }
    const expired = store.queueEndsBelow(catalog.start);
    for (let next = expired.next(); next.done !== true; next = expired.next()) yield next.value;
  }

  private *offsets(): Generator<GroupOffsets> {
    for (const { topic, group, queues } of this.deps.core.offsets.all()) yield [topic, group, [...queues]];
  }
}
