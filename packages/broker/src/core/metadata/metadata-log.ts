import type { ReplicaGroup } from '@batonmq/broker-ha';
import type { MessageStore } from '@batonmq/broker-store';
import { systemMarkOf } from '@batonmq/broker-store/internals';
import { brokerAddresses } from '@batonmq/config';
import { textOf, type Host } from '@batonmq/host';
import { RequestRejected, ResponseCode } from '@batonmq/remoting';
import { adminCommand } from '../admin-command';
import type { BrokerRole } from '../role/role';
import type { BrokerSettings } from '../settings';
import type { Metadata } from './metadata';
import { METADATA_TOPIC, batchesOf, encodeRecord, formatOfRecord } from './metadata-record';
import type { MetadataChange } from './metadata-table';

/** Below the 5 s that RocketMQ's tools wait for a response. */
const COMMIT_TIMEOUT_MS = 4000;
/** A change is safe without the snapshot, so on a slow disk the response does not wait for it longer than this. */
const SNAPSHOT_WAIT_MS = 500;
/** Larger lists of changes are split, and then are not atomic. */
const RECORD_BYTES = 256 * 1024;
const MAX_UNCONFIRMED_RECORDS = 100_000;

export interface MetadataLogDeps {
  readonly host: Pick<Host, 'cipher' | 'clock' | 'random' | 'timers'>;
  readonly config: BrokerSettings;
  readonly store: MessageStore;
  readonly group: Pick<ReplicaGroup, 'canAccept' | 'cutOffReason' | 'hasEligibleReplicas' | 'replicateToAll'>;
  readonly role: BrokerRole;
  readonly metadata: Metadata;
}

/** The part of {@link MetadataLog} that tables use. */
export type MetadataWriter = Pick<MetadataLog, 'append' | 'commit' | 'nextOffset'>;

/** Writes metadata changes to the commit log, on the master (docs/decisions/0006). */
export class MetadataLog {
  private readonly waiting = new Set<(problem: string) => void>();
  private confirmation = Promise.resolve(false);
  private nextConfirmation: Promise<boolean> | undefined;
  private last = { logEnd: 0, queueOffset: 0 };

  constructor(private readonly deps: MetadataLogDeps) {}

  /** How many callers wait for the confirmation of a change. */
  get unconfirmedCommits(): number {
    return this.waiting.size;
  }

  /** A log offset that is above every existing message and below every message after the next record. */
  get nextOffset(): number {
    return this.deps.store.log.maxOffset() + 1;
  }

  /**
   * Appends changes that the broker makes by itself, such as auto-creation. They are as safe as the next message.
   * @returns false if this broker is not master or the log is not writable
   */
  append(changes: readonly MetadataChange[]): boolean {
    return this.write(changes) === undefined;
  }

  /**
   * Checks that {@link commit} would write a change now. Call it before appending anything in preparation for one.
   * @throws RequestRejected SYSTEM_ERROR
   */
  requireCommittable(): void {
    const { config, group, role } = this.deps;
    // The record would wait for every member, and keep all later messages from their consumers meanwhile.
    const cutOffReason = group.cutOffReason?.();
    if (cutOffReason !== undefined) throw rejected(`the change cannot be confirmed: ${cutOffReason}`);

    const acceptance = role.isMaster ? group.canAccept() : 'not-master';
    if (acceptance === 'not-master') throw rejected(NOT_MASTER);

    // If this master confirmed the record alone, the eligible replicas could no longer succeed it.
    if (acceptance === 'not-enough-in-sync' && group.hasEligibleReplicas?.() === true) {
      throw rejected(tooFewInSync(config, role.inSync.length));
    }
  }

  /**
   * Appends an administrative change. Resolves when it is flushed, on every member of the SyncStateSet, and applied.
   * Works when the disk is too full for messages, and below `minInSyncReplicas` unless replicas are eligible.
   * @throws RequestRejected SYSTEM_ERROR; the change may still take effect, and is safe to repeat
   */
  async commit(changes: readonly MetadataChange[]): Promise<void> {
    const { store } = this.deps;
    this.requireCommittable();
    const start = store.log.maxOffset();
    const failure = this.write(changes);
    const end = store.log.maxOffset();
    let problem = end === start ? undefined : await this.bounded(this.confirm(start, end));
    if (problem === TIMED_OUT && store.status().flushedOffset < end) {
      problem = "the master's disk has not synced it yet";
    }
    if (failure !== undefined) throw rejected(`the change could not be written: ${failure}`);
    if (problem !== undefined) throw rejected(`the change is not confirmed, but may take effect: ${problem}; retry it`);
  }

  /**
   * Whether no other master had been elected when this was called. It commits a record that changes nothing, which a
   * successor would not acknowledge. Concurrent callers share the next record. False while changes are rejected.
   */
  confirmLeadership(): Promise<boolean> {
    this.nextConfirmation ??= this.confirmation.then(() => {
      this.nextConfirmation = undefined;
      this.confirmation = this.commit([NO_CHANGE]).then(
        () => true,
        () => false,
      );
      return this.confirmation;
    });
    return this.nextConfirmation;
  }

  /** Changes up to this size share a record, and so take effect together. */
  get maxRecordBytes(): number {
    const { store } = this.deps;
    return Math.min(RECORD_BYTES, store.options.maxMessageSize / 2, store.log.fileSize / 2);
  }

  /** Resolves when everything appended so far is applied, or after the commit timeout. */
  async whenApplied(): Promise<void> {
    const { store, metadata } = this.deps;
    if (this.last.logEnd <= metadata.position) return;
    await this.bounded(store.whenDispatched(this.last.logEnd).then(() => undefined));
  }

  /** Call on losing the master role: unconfirmed records may be truncated. */
  stepDown(): void {
    this.deps.metadata.dropPending(Infinity);
    this.last = { logEnd: 0, queueOffset: 0 };
    for (const finish of this.waiting) finish(NOT_MASTER);
  }

  /** @returns the problem, if any */
  private async confirm(start: number, end: number): Promise<string | undefined> {
    const { store, group, metadata } = this.deps;
    const [outcome] = await Promise.all([group.replicateToAll(start, end), store.log.sync()]);
    if (outcome !== 'ok') return outcome === 'timeout' ? TIMED_OUT : NOT_MASTER;
    await store.whenDispatched(end);
    if (metadata.position < end) return 'its record could not be applied';
    // A failure is logged and retried elsewhere. It does not affect the outcome, because the log has the change.
    await this.bounded(
      metadata.flush().then(() => undefined),
      SNAPSHOT_WAIT_MS,
    );
    return undefined;
  }

  private bounded(work: Promise<string | undefined>, timeoutMs = COMMIT_TIMEOUT_MS): Promise<string | undefined> {
    return new Promise((resolve) => {
      const finish = (problem: string | undefined): void => {
        cancel();
        this.waiting.delete(finish);
        resolve(problem);
      };
      const cancel = this.deps.host.timers.after(timeoutMs, () => finish(TIMED_OUT));
      this.waiting.add(finish);
      work.then(finish, (error: unknown) => finish(textOf(error)));
    });
  }

  /** @returns the problem, if any */
  private write(all: readonly MetadataChange[]): string | undefined {
    const { host, store, role, metadata } = this.deps;
    const { key } = metadata;
    if (!role.isMaster || key === undefined) return NOT_MASTER;
    if (this.last.queueOffset - store.maxOffsetInQueue(METADATA_TOPIC, 0) >= MAX_UNCONFIRMED_RECORDS) {
      return `${MAX_UNCONFIRMED_RECORDS} earlier changes are waiting for replication`;
    }
    const maxBytes = this.maxRecordBytes;
    for (const changes of batchesOf(all, maxBytes)) {
      const body = encodeRecord(host, key, { at: store.log.maxOffset(), changes });
      const { maxMessageSize } = store.options;
      if (body.length > maxMessageSize) return `body of ${body.length} B, limit ${maxMessageSize} B`;
      const preparedTransactionOffset = systemMarkOf(formatOfRecord(body));
      const bornTimestamp = host.clock.wallMs();
      const result = store.putReserved({ ...MESSAGE, preparedTransactionOffset, bornTimestamp, body });
      if (result.status !== 'PUT_OK') return result.reason ?? result.status;
      this.last = { logEnd: result.endOffset, queueOffset: result.queueOffset };
      for (const [table, row, value] of changes) metadata.tables.get(table)?.addPending(row, value, result.endOffset);
    }
    return undefined;
  }
}

const MESSAGE = {
  topic: METADATA_TOPIC,
  queueId: 0,
  flag: 0,
  sysFlag: 0,
  bornHost: { host: '0.0.0.0', port: 0 },
  reconsumeTimes: 0,
  properties: '',
};

const NO_CHANGE: MetadataChange = ['', '', null];
const NOT_MASTER = 'this broker is not the master of its group';
const TIMED_OUT = 'not all in-sync replicas have it yet';

const tooFewInSync = (config: BrokerSettings, members: number): string =>
  `the change is rejected, because the in-sync replicas are not enough (IN_SYNC_REPLICAS_NOT_ENOUGH): ` +
  `${config.brokerName} has ${members} and needs ${config.minInSyncReplicas}; start a replica, or accept fewer copies with ` +
  adminCommand(config, [
    'updateBrokerConfig',
    '-b',
    brokerAddresses(config).address,
    '-k',
    'minInSyncReplicas',
    '-v',
    String(members),
  ]);

const rejected = (remark: string): RequestRejected => new RequestRejected(ResponseCode.SYSTEM_ERROR, remark);
