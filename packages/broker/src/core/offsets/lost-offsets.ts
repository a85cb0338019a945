import { textOf, type Scope } from '@batonmq/host';
import { RequestCode } from '@batonmq/remoting';
import type { BrokerCore } from '../core';
import { InSyncPeers } from '../in-sync-peers';
import { fingerprintOf } from '../metadata/journal-lines';
import { TableJournal } from '../metadata/table-journal';
import { bodyOf, rowsOf } from '../replicated-table';
import { PageRequest, PageResponse } from '../sync/sync-headers';
import { SyncSession } from '../sync/sync-session';

/** How long a takeover waits for the offsets. It must stay well below the 5 s after which an election is given up. */
const WAIT_MS = 2000;
const FIRST_RETRY_MS = 100;
const MAX_RETRY_MS = 1000;
/** A master that knows of no other replica for this long stops looking for one. */
const ALONE_MS = 600_000;

type Deps = Pick<
  BrokerCore,
  | 'host'
  | 'config'
  | 'store'
  | 'tables'
  | 'offsets'
  | 'offsetChanges'
  | 'metadataSync'
  | 'remoting'
  | 'replication'
  | 'role'
>;

/**
 * Recovers the consumer offsets after their file was deleted. A slave copies them from its master, as it always does. A master
 * takes those that it lacks from the other replicas. A replica that returns late still has them, because a copy from the
 * master removes only offsets that were deleted on purpose. A marker file keeps the loss known across restarts.
 */
export class LostOffsets {
  areLost = false;
  private readonly marker: string;

  constructor(private readonly deps: Deps) {
    this.marker = `${deps.tables.directory}/offsets-lost`;
    deps.metadataSync.onOffsetsCopied(() => this.areLost && deps.metadataSync.hasProgress && this.finish());
  }

  /** Call before the tables are opened. @throws HostError */
  detect(): void {
    const { host, config, tables } = this.deps;
    const name = config.enableLmq ? 'lmqConsumerOffset.json' : 'consumerOffset.json';
    if (this.wasDeleted(name)) host.files.replace(this.marker, '');
    // The seal of a deleted file would reject the start. With LMQs, both files may be read.
    for (const one of [name, 'consumerOffset.json'])
      if (this.isGone(one)) host.files.remove(`${tables.directory}/${one}.sum`);
    this.areLost = host.files.stat(this.marker) !== undefined;
    if (this.areLost)
      host.log.warn(
        { file: name },
        'the consumer offsets were deleted; groups may skip messages unless a replica has them',
      );
  }

  /** Resolves when the offsets are recovered, or after {@link WAIT_MS}. The recovery goes on until `mastership` ends. */
  recover(mastership: Scope): Promise<void> {
    return new Promise((resolve) => {
      mastership.timers.after(WAIT_MS, resolve);
      mastership.spawn('recover the consumer offsets', () => this.askReplicas(mastership).finally(resolve));
    });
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

  /** Ends when a replica has supplied offsets, or when all have responded. */
  private async askReplicas(scope: Scope): Promise<void> {
    const { host, offsets, tables } = this.deps;
    const aloneAtMs = host.clock.monotonicMs() + ALONE_MS;
    const responded = new Set<string>();
    let recovered = 0;
    const ask = async (address: string): Promise<void> => {
      try {
        const count = await this.copyFrom(address, scope);
        if (count !== undefined) responded.add(address);
        recovered += count ?? 0;
      } catch (error) {
        host.log.debug({ address, error: textOf(error) }, 'failed to fetch consumer offsets from a replica');
      }
    };
    for (let retryMs = FIRST_RETRY_MS; ; retryMs = Math.min(2 * retryMs, MAX_RETRY_MS)) {
      const replicas = await scope.wait(this.replicas());
      await scope.wait(Promise.all(replicas.filter((one) => !responded.has(one)).map(ask)));
      const areAllAsked =
        replicas.length > 0 ? replicas.every((one) => responded.has(one)) : host.clock.monotonicMs() > aloneAtMs;
      if (recovered > 0 || areAllAsked) break;
      await scope.sleep(retryMs);
    }
    await offsets.saveAll();
    await scope.wait(tables.synced());
    this.finish();
    if (recovered > 0) host.log.warn({ queues: recovered }, 'recovered the consumer offsets from a replica');
    else host.log.warn({}, 'no replica has the deleted consumer offsets; groups may skip messages');
  }

  private async replicas(): Promise<string[]> {
    const { host, remoting, config, role, replication } = this.deps;
    if (replication === undefined) return new InSyncPeers(host, remoting, config, role).registeredSlaves();
    await replication.replicas.refresh();
    return replication.replicas.others(role.replicaId).map(([, address]) => address);
  }

  /** @returns the number of offsets taken; undefined if they refer to messages that the replica has yet to truncate */
  private async copyFrom(address: string, scope: Scope): Promise<number | undefined> {
    const { host, remoting, replication } = this.deps;
    const session = new SyncSession(host, remoting, address);
    let count = 0;
    for (let since = 'none'; ;) {
      const response = await session.fetch(RequestCode.GET_ALL_CONSUMER_OFFSET, PageRequest.encode({ since }));
      const { upTo, more, position = 0, logEnd = 0 } = PageResponse.of(response);
      if (since === 'none' && (await replication?.replicasWith(logEnd))?.includes(address) === false) return undefined;
      scope.throwIfEnded();
      const body = bodyOf(response);
      for (const [key, row] of rowsOf(body, 'offsetTable')) count += this.take(key, row ?? {}, position);
      for (const [key, offset] of Object.entries(body['lmqOffsetTable'] ?? {}))
        count += this.take(key, { 0: offset }, position);
      if (more !== true || upTo === undefined) return count;
      since = upTo;
    }
  }

  /** @param position the replica knows the resets and deletions below this commit log offset */
  private take(key: string, row: object, position: number): number {
    const { offsets, offsetChanges, store } = this.deps;
    const at = key.lastIndexOf('@');
    const [topic, group] = [key.slice(0, at), key.slice(at + 1)];
    let count = 0;
    for (const [id, theirs] of Object.entries(row)) {
      const queueId = Number(id);
      const isOutdated = offsetChanges.isChangedSince(position, topic, group, queueId);
      const offset: unknown = isOutdated ? offsets.lastReset(topic, group, queueId)?.offset : theirs;
      if (typeof offset !== 'number' || offsets.query(topic, group, queueId) !== undefined) continue;
      offsets.commit(topic, group, queueId, Math.min(offset, store.maxOffsetInQueue(topic, queueId)));
      count++;
    }
    return count;
  }

  /** Not synced: a marker that comes back only repeats the recovery. */
  private finish(): void {
    this.deps.host.files.remove(this.marker);
    this.areLost = false;
  }
}
