import type { ReplicationService } from '@batonmq/broker-ha';
import type { MessageStore } from '@batonmq/broker-store';
import { textOf, type Scope, type Host } from '@batonmq/host';
import { Backoff, replaceFile } from '@batonmq/host/internals';
import { splitTopicGroup } from '@batonmq/message';
import { RequestCode, RequestRejected, ResponseCode, type RemotingClient } from '@batonmq/remoting';
import type { BrokerSettings } from '../settings';
import type { Tables } from '../metadata/tables';
import type { ConsumerOffsets } from './consumer-offsets';
import type { OffsetChanges } from './offset-changes';
import type { MetadataSync } from '../sync/metadata-sync';
import type { BrokerRole } from '../role/role';
import { InSyncPeers } from '../role/in-sync-peers';
import { fingerprintOf } from '../metadata/journal-lines';
import { TableJournal } from '../metadata/table-journal';
import { bodyOf, rowsOf } from '../sync/replicated-table';
import { PageRequest, PageResponse } from '../sync/sync-headers';
import { SyncSession } from '../sync/sync-session';
import { OffsetMerge } from './offset-merge';

/** How long a takeover waits for the offsets. It must stay well below the 5 s after which an election is given up. */
const WAIT_MS = 2000;
const RETRY_MS = { min: 100, max: 1000 };
/** A master that knows of no other replica for this long stops looking for one. */
const ALONE_MS = 600_000;
const WARN_EVERY_MS = 60_000;

interface Deps {
  readonly host: Host;
  readonly config: BrokerSettings;
  readonly store: MessageStore;
  readonly tables: Tables;
  readonly offsets: ConsumerOffsets;
  readonly offsetChanges: OffsetChanges;
  readonly metadataSync: MetadataSync;
  readonly remoting: RemotingClient;
  readonly replication: ReplicationService | undefined;
  readonly role: BrokerRole;
}

/**
 * Recovers the consumer offsets after their file was deleted. A slave copies them from its master, as it always does. A
 * master merges those of all other replicas, and lets none of them copy its offsets before that, so a replica that
 * returns late still has its own. A marker file with an id of the loss keeps it known across restarts. A slave that
 * copies the offsets before the recovery has ended takes over that marker, so that it continues the recovery if it is
 * elected.
 */
export class LostOffsets {
  /** The id of the loss, until the offsets are recovered. */
  loss: string | undefined;
  /** The same, as the master has last reported it. */
  private mastersLoss: string | undefined;
  private inheriting: Promise<void> | undefined;
  private readonly marker: string;
  private readonly merge: OffsetMerge;
  /** The replicas whose offsets have been merged, by address, with the number of those offsets. */
  private readonly merged = new Map<string, number>();

  constructor(private readonly deps: Deps) {
    this.marker = `${deps.tables.directory}/offsets-lost`;
    this.merge = new OffsetMerge(deps);
    deps.offsets.onReset((reset) => this.areLost && this.merge.settle(reset));
    deps.metadataSync.onOffsetsCopied(() => {
      if (this.areLost && this.mastersLoss === undefined && deps.metadataSync.hasProgress) this.finish();
    });
  }

  get areLost(): boolean {
    return this.loss !== undefined;
  }

  /** Call when a consumer of an existing group and queue is told that it has no offset. */
  notFound(topic: string, group: string, queueId: number): void {
    if (this.areLost) this.merge.notFound(topic, group, queueId);
  }

  /** Whether this is a file of offsets that is gone. The start then goes on without it. */
  isLostFile(name: string): boolean {
    return [this.fileName, 'consumerOffset.json'].includes(name) && this.isGone(name);
  }

  /** Call before the tables are opened. @throws HostError */
  detect(): void {
    const { host, tables } = this.deps;
    const name = this.fileName;
    if (this.wasDeleted(name)) host.files.replace(this.marker, host.random.bytes(8).toString('hex'));
    // The seal of a deleted file would reject the start. With LMQs, both files may be read.
    for (const one of [name, 'consumerOffset.json']) {
      if (this.isGone(one)) host.files.remove(`${tables.directory}/${one}.sum`);
    }
    this.loss = host.files.readAll(this.marker)?.toString();
    if (this.areLost) {
      host.log.warn(
        { file: name },
        'the consumer offsets were deleted; groups may skip messages unless a replica has them',
      );
    }
  }

  /**
   * Call on a slave before it applies a page of offsets. Resolves when the master's loss, if any, is recorded durably.
   * @throws HostError
   */
  async inheritOffsetLoss(loss: string | undefined): Promise<void> {
    const { host, metadataSync } = this.deps;
    while (this.inheriting !== undefined) await this.inheriting.catch(() => {});
    this.mastersLoss = loss;
    // A replica keeps its own loss until it has saved a whole copy, because the other replicas know more until then.
    if (loss === undefined || loss === this.loss || (this.areLost && !metadataSync.hasProgress)) return;
    this.inheriting = replaceFile(host.files, this.marker, loss).finally(() => {
      this.inheriting = undefined;
    });
    await this.inheriting;
    this.restart(loss);
  }

  /**
   * Resolves when the offsets are recovered, or after {@link WAIT_MS}; at once if this process has the offsets that the
   * group was already being served with. The recovery goes on until `mastership` ends.
   */
  recover(mastership: Scope): Promise<void> {
    return new Promise((resolve) => {
      if (this.deps.metadataSync.hasProgress) resolve();
      else mastership.timers.after(WAIT_MS, resolve);
      mastership.spawn('recover the consumer offsets', () => this.askReplicas(mastership).finally(resolve));
    });
  }

  /** @throws RequestRejected SYSTEM_BUSY if a copy would overwrite offsets that only this replica may have */
  requireMerged(replica: string): void {
    if (!this.areLost || this.merged.has(replica)) return;
    throw new RequestRejected(
      ResponseCode.SYSTEM_BUSY,
      `the master has lost its consumer offsets and must first fetch those of ${replica}`,
    );
  }

  private get fileName(): string {
    return this.deps.config.enableLmq ? 'lmqConsumerOffset.json' : 'consumerOffset.json';
  }

  private has(name: string): boolean {
    return this.deps.host.files.stat(`${this.deps.tables.directory}/${name}`) !== undefined;
  }

  private isGone(name: string): boolean {
    return !this.has(name) && !this.has(`${name}.bak`);
  }

  /** A checkpoint writes and seals all tables, so the seal of the topics shows that there was a file of offsets too. */
  private wasDeleted(name: string): boolean {
    const { host, tables } = this.deps;
    if (!this.isGone(name)) return false;
    if (!this.has(`${name}.sum`) && !(this.has('topics.json.sum') && this.isGone('consumerOffset.json'))) return false;
    // A journal that has never seen the file has all the offsets.
    const journaled = new TableJournal(host, tables.directory).read().get(name);
    return [...(journaled?.fingerprints ?? [])].join() !== fingerprintOf(undefined, host.checksums);
  }

  /** Ends only when all replicas have responded, because any of them may know a group that the others do not. */
  private async askReplicas(scope: Scope): Promise<void> {
    const { host } = this.deps;
    const { merged } = this;
    const aloneAtMs = host.clock.monotonicMs() + ALONE_MS;
    const backoff = new Backoff(RETRY_MS);
    let warnAtMs = host.clock.monotonicMs() + WARN_EVERY_MS;

    for (;;) {
      const replicas = await scope.wait(this.replicas());
      const missing = replicas.filter((one) => !merged.has(one));
      await scope.wait(this.mergeFrom(missing, scope));
      const areAllMerged =
        replicas.length > 0 ? replicas.every((one) => merged.has(one)) : host.clock.monotonicMs() > aloneAtMs;
      if (areAllMerged && !this.merge.needsRewind) break;

      if (missing.length > 0 && host.clock.monotonicMs() >= warnAtMs) {
        warnAtMs = host.clock.monotonicMs() + WARN_EVERY_MS;
        const hint = 'start them, or remove retired ones with mqadmin cleanBrokerMetadata';
        host.log.warn({ missing, hint }, 'the recovery of deleted consumer offsets is waiting for replicas');
      }
      await scope.sleep(backoff.next());
    }

    await this.save(scope);
    if ([...merged.values()].every((count) => count === 0)) {
      host.log.warn({}, 'no replica has the deleted consumer offsets; groups may skip messages');
    }
    this.finish();
  }

  private async save(scope: Scope): Promise<void> {
    await this.deps.offsets.saveAll();
    await scope.wait(this.deps.tables.synced());
  }

  /** Asks each replica once. Groups go back only afterwards, so that they go to the highest of the offsets. */
  private async mergeFrom(replicas: readonly string[], scope: Scope): Promise<void> {
    const { host, role } = this.deps;
    const failed = (error: unknown): undefined =>
      void host.log.debug({ error: textOf(error) }, 'failed to recover consumer offsets; retrying');
    const counts = await Promise.all(replicas.map((address) => this.copyFrom(address, scope).catch(failed)));
    scope.throwIfEnded();
    if (this.merge.needsRewind && !(role.isMaster && (await this.merge.rewind().catch(failed)))) return;
    // A merged replica replaces its offsets with a copy, so they must be durable here first.
    if (counts.some((count) => count !== undefined)) await this.save(scope);
    for (const [at, address] of replicas.entries()) {
      const queues = counts[at];
      if (queues === undefined) continue;
      this.merged.set(address, queues);
      if (queues > 0) host.log.warn({ address, queues }, 'recovered the consumer offsets from a replica');
    }
  }

  private async replicas(): Promise<string[]> {
    const { host, remoting, config, role, replication } = this.deps;
    if (replication === undefined) return new InSyncPeers(host, remoting, config, role).registeredSlaves();
    await replication.replicas.refresh();
    return replication.replicas.others(role.replicaId).map(([, address]) => address);
  }

  /** @returns the number of its offsets; undefined if they refer to messages that the replica has yet to truncate */
  private async copyFrom(address: string, scope: Scope): Promise<number | undefined> {
    const { host, remoting, replication } = this.deps;
    const session = new SyncSession(host, remoting, address);
    let count = 0;
    for (let since = 'none'; ;) {
      const response = await session.fetch(RequestCode.GET_ALL_CONSUMER_OFFSET, PageRequest.encode({ since }));
      const { upTo, more, position = 0, logEnd = 0, loss } = PageResponse.of(response);
      if (since === 'none' && (await replication?.replicasWith(logEnd))?.includes(address) === false) return undefined;
      scope.throwIfEnded();
      const body = bodyOf(response);
      const isAfterLoss = loss === this.loss;
      for (const [key, row] of rowsOf(body, 'offsetTable')) count += this.take(key, row ?? {}, position, isAfterLoss);
      for (const [key, offset] of Object.entries(body['lmqOffsetTable'] ?? {})) {
        count += this.take(key, { 0: offset }, position, isAfterLoss);
      }
      if (more !== true || upTo === undefined) return count;
      since = upTo;
    }
  }

  /** @param position the replica knows the resets and deletions below this commit log offset */
  private take(key: string, row: object, position: number, isAfterLoss: boolean): number {
    const { topic, group } = splitTopicGroup(key);
    let count = 0;
    for (const [id, offset] of Object.entries(row)) {
      if (typeof offset !== 'number') continue;
      this.merge.add({ topic, group, queueId: Number(id), offset, position }, isAfterLoss);
      count++;
    }
    return count;
  }

  /** Not synced: a marker that comes back only repeats the recovery. */
  private finish(): void {
    this.deps.host.files.remove(this.marker);
    this.restart(undefined);
  }

  private restart(loss: string | undefined): void {
    this.loss = loss;
    this.merged.clear();
    this.merge.clear();
  }
}
