/**
 * Tells the store's cleaner which log files readers still need (docs/decisions/0044).
 *
 * The store's retention holds cover the broker's own pending work. This folder adds what the store cannot know:
 *
 * - `findOldestNeeds` translates the needs of `../owed` into offsets of the log.
 * - `MasterRelease` combines them with the holds, and moves the few records that alone keep a file.
 * - `SlaveRelease` asks the master, so that all replicas keep the same messages.
 * - `DeletedMessages` reports the messages that had to go nevertheless.
 * - `DiskSpace` (this file) serves the cleaner, and reports what holds the space.
 */
import { Fullness, UNKNOWN_NEEDS, cleaningModeOf, type NeededLog, type OwedLog } from '@batonmq/broker-store/internals';
import { Scope, errorFields } from '@batonmq/host';
import type { Metric } from '@batonmq/metrics';
import { Requests, SPACE_HOLDER_KEY, encodeSpaceHolder, type SpaceHolder } from '@batonmq/protocol';
import { RequestRejected, ResponseCode } from '@batonmq/remoting';
import type { LifecycleHooks } from '../../capability';
import type { BrokerCore } from '../core';
import { DeletedMessages } from './deleted-messages';
import { explainFullDisk, releaseCommand } from './holder-text';
import { MasterRelease } from './master-release';
import type { Release } from './owed';
import { SlaveRelease } from './slave-release';

const WATCH_MS = 1000;
/** How old the knowledge of owed messages in expired files may be. Only the preferences of elections rest on it. */
const EXPIRED_SEARCH_MS = 600_000;
const UNKNOWN: Release = { ...UNKNOWN_NEEDS, held: { offset: 0 } };

/** See the top of this file. */
export class DiskSpace implements OwedLog, LifecycleHooks {
  private readonly deleted: DeletedMessages;
  private readonly asMaster: MasterRelease;
  private readonly asSlave: SlaveRelease;
  private readonly scope: Scope;
  /** The last search that was begun. They run one at a time, because each may move records. */
  private searching: Promise<unknown> = Promise.resolve();
  private latest = UNKNOWN;
  /** The monotonic time of `latest`; Infinity during a search. */
  private searchedMs = -Infinity;

  constructor(private readonly core: BrokerCore) {
    this.deleted = new DeletedMessages(core);
    this.asMaster = new MasterRelease(core, this.deleted);
    this.asSlave = new SlaveRelease(core);
    this.scope = new Scope(core.host, 'watching the disk space');
    core.store.setOwedLog(this);
    core.metrics.add(this.metric());
    core.runtimeInfo.add((): Record<string, string> => {
      const { holder } = this;
      const isDiskFull = String(core.store.fullness >= Fullness.FULL);
      return holder === undefined ? { isDiskFull } : { isDiskFull, [SPACE_HOLDER_KEY]: encodeSpaceHolder(holder) };
    });
    core.requests.handle(Requests.ReleaseLog, async ({ header, reply }) => {
      if (!core.role.isMaster) {
        throw new RequestRejected(ResponseCode.SERVICE_NOT_AVAILABLE, 'this broker is not master');
      }
      const { owedFrom, neededFrom, held } = await this.find(header);
      return reply({}, { owedFrom, neededFrom, holder: held.holder && encodeSpaceHolder(held.holder) });
    });
  }

  get owedFrom(): number {
    return this.latest.owedFrom;
  }

  start(): void {
    this.scope.timers.every(WATCH_MS, () => this.watch());
  }

  stop(): void {
    this.scope.end();
  }

  async releaseBelow(wantedOffset: number): Promise<NeededLog> {
    const { offsets, metadata, store } = this.core;
    const found = await this.findOwn(wantedOffset);
    // Pending work has been looked for only below the wanted offset.
    const owedFrom = Math.min(found.owedFrom, wantedOffset || Infinity);
    const released = { owedFrom, neededFrom: Math.min(found.neededFrom, owedFrom) };
    if (owedFrom < store.log.minOffset() + store.log.fileSize) return released;
    try {
      // After a crash, an older offset would be reported as a loss of messages.
      await offsets.saveAll();
      await metadata.flush();
    } catch {
      // A disk without any space must still be cleaned. The periodic save reports the error.
    }
    return released;
  }

  async beforeLoss(end: number): Promise<() => void> {
    const losses = (await this.deleted.findBelow(end).catch(this.warn)) ?? [];
    return () => (this.core.role.isMaster ? this.deleted.note(losses) : this.deleted.noteLacking(losses));
  }

  givenUpBelow(holdName: string): number {
    return this.core.givenUp.below('', holdName);
  }

  describeHolder(): string {
    return explainFullDisk(this.core.config, this.holder);
  }

  /** Who keeps the oldest file of a disk that is low on space, or more than half of its log, as an early warning. */
  private get holder(): SpaceHolder | undefined {
    const { offset, holder } = this.latest.held;
    const { log } = this.core.store;
    if (holder === undefined || !this.isLow) return undefined;
    const start = log.minOffset();
    const end = log.maxOffset();
    const isInLastFile = offset >= end - (end % log.fileSize);
    return !isInLastFile && offset < start + Math.max(log.fileSize, (end - start) / 2) ? holder : undefined;
  }

  private get isLow(): boolean {
    const { config, store } = this.core;
    return cleaningModeOf(config) === 'unowed' && store.fullness >= Fullness.LOW;
  }

  /** Keeps `latest` current while the cleaner does not ask. */
  private watch(): void {
    const { config, store, host } = this.core;
    const keepsExpired = config.fileReservedTime === undefined && store.unexpiredStart > store.log.minOffset();
    const ageMs = host.clock.monotonicMs() - this.searchedMs;
    const isUrgent = this.isLow || (keepsExpired && this.latest === UNKNOWN);
    const isDue = isUrgent ? ageMs > 1.5 * config.cleanResourceInterval : keepsExpired && ageMs > EXPIRED_SEARCH_MS;
    if (isDue) void this.findOwn(0);
  }

  private async findOwn(wantedOffset: number): Promise<Release> {
    const { config, store, role, host } = this.core;
    // A slave that has just started cannot tell yet which files have expired, so it lets its master say that.
    const needsSpace = !role.isMaster && store.fullness >= Fullness.NEEDED;
    const keepsExpired = config.fileReservedTime === undefined && !needsSpace;
    this.searchedMs = Infinity;
    this.latest = await this.find({
      wantedOffset,
      ...(keepsExpired && { keptFrom: Math.max(0, store.log.minOffset()) }),
    });
    this.searchedMs = host.clock.monotonicMs();
    return this.latest;
  }

  /** For the offsets, see `Requests.ReleaseLog`. Never rejects. */
  private find(offsets: { keptFrom?: number; wantedOffset: number }): Promise<Release> {
    const found = this.searching.then(async () => (await this.searchInRole(offsets).catch(this.warn)) ?? UNKNOWN);
    this.searching = found;
    return found;
  }

  private async searchInRole(offsets: { keptFrom?: number; wantedOffset: number }): Promise<Release> {
    const { role, config, store } = this.core;
    const { current, epoch, masterAddress } = role;
    if (this.scope.hasEnded || current === 'none') return UNKNOWN;
    if (current === 'slave') {
      return masterAddress === '' ? UNKNOWN : this.asSlave.run(masterAddress, offsets, this.scope);
    }

    const keepsExpired = offsets.keptFrom !== undefined && config.fileReservedTime === undefined;
    const keptFrom = Math.max(offsets.keptFrom ?? 0, keepsExpired ? 0 : store.unexpiredStart);
    const release = await this.asMaster.run(keptFrom, offsets.wantedOffset);
    // The positions of lite groups end with the role.
    return role.isMaster && role.epoch === epoch ? release : UNKNOWN;
  }

  private readonly warn = (error: unknown): undefined => {
    if (!this.scope.hasEnded) this.core.host.log.warn(errorFields(error), 'cannot tell which log files are consumed');
  };

  private metric(): Metric {
    const { config, store } = this.core;
    return {
      name: 'batonmq_storage_held',
      kind: 'gauge',
      unit: 'bytes',
      help: 'commit log that a filling disk keeps for unconsumed messages, by their holder and the command that gives them up',
      read: () => {
        const { holder } = this;
        if (holder === undefined) return [];
        const { kind, group, topic, work } = holder;
        const labels = { holder: work || kind, consumer_group: group, topic, release: releaseCommand(config, holder) };
        return [{ labels, value: store.log.maxOffset() - Math.max(this.latest.held.offset, store.log.minOffset()) }];
      },
    };
  }
}
