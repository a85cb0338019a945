/**
 * Tells the store's cleaner which log files readers still need (docs/decisions/0044).
 *
 * The store's retention holds cover the broker's own pending work. This folder adds what the store cannot know:
 *
 * - `findOldestNeeds` translates the needs of `../owed` into offsets of the log.
 * - `MasterRelease` combines them with the holds, and moves the few records that alone keep a file.
 * - `SlaveRelease` asks the master, so that all replicas keep the same messages.
 * - `../kept` saves what is needed of a file, so that it can go nevertheless.
 * - `DeletedMessages` reports the messages that had to go with their file.
 * - `DiskSpace` (this file) serves the cleaner, and reports what holds the space.
 */
import { Fullness, UNKNOWN_NEEDS, cleaningModeOf, type NeededLog, type OwedLog } from '@batonmq/broker-store/internals';
import { Scope, errorFields } from '@batonmq/host';
import type { Metric } from '@batonmq/metrics';
import { Requests, SPACE_HOLDER_KEY, encodeSpaceHolder, type SpaceHolder } from '@batonmq/protocol';
import { RequestRejected, ResponseCode } from '@batonmq/remoting';
import type { LifecycleHooks } from '../../capability';
import type { BrokerCore } from '../core';
import { FloorSource } from '../kept/floor-source';
import { KeptUpkeep } from '../kept/kept-upkeep';
import { LogKeeper } from '../kept/log-keeper';
import { explainFullDisk, releaseCommand } from './holder-text';
import { MasterRelease } from './master-release';
import type { Release, ReleaseQuery } from './owed';
import { SlaveRelease } from './slave-release';

const WATCH_MS = 1000;
/** How old the knowledge of owed messages in expired files may be. Only the preferences of elections rest on it. */
const EXPIRED_SEARCH_MS = 600_000;
const UNKNOWN: Release = { ...UNKNOWN_NEEDS, held: { offset: 0 } };

/** See the top of this file. */
export class DiskSpace implements OwedLog, LifecycleHooks {
  readonly saver: LogKeeper;
  private readonly upkeep: KeptUpkeep;
  private readonly asMaster: MasterRelease;
  private readonly asSlave: SlaveRelease;
  private readonly scope: Scope;
  /** The last search that was begun. They run one at a time, because each may move records. */
  private searching: Promise<unknown> = Promise.resolve();
  private latest = UNKNOWN;
  /** The monotonic time of `latest`; Infinity during a search. */
  private searchedMs = -Infinity;
  /** This process is the first master of a new replica group. */
  private isFounding = false;

  constructor(private readonly core: BrokerCore) {
    this.asMaster = new MasterRelease(core);
    this.asSlave = new SlaveRelease(core);
    this.scope = new Scope(core.host, 'watching the disk space');
    const floors = new FloorSource(core, this.asMaster, (search) => this.serially(search), this.scope);
    this.saver = new LogKeeper(core, floors, () => this.settleProgress(), this.scope);
    this.upkeep = new KeptUpkeep(core, this.saver, this.scope);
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

  async start(): Promise<void> {
    await this.upkeep.start();
    this.scope.timers.every(WATCH_MS, () => this.watch());
  }

  async beforeLead(): Promise<void> {
    const { store } = this.core;
    this.isFounding ||= store.log.maxOffset() <= 0 && !store.wasJavas;
  }

  lead(): void {
    const { config, kept, queues } = this.core;
    if (this.isFounding && config.keepFilesInNewGroup && !queues.hasBucket) kept.switch.turnOnUnlessSet();
    this.upkeep.roleChanged();
  }

  follow(): void {
    this.upkeep.roleChanged();
  }

  async stop(): Promise<void> {
    this.scope.end();
    await this.upkeep.stop();
  }

  async releaseBelow(wantedOffset: number): Promise<NeededLog> {
    const { store } = this.core;
    const found = await this.findOwn(wantedOffset);
    // Pending work has been looked for only below the wanted offset.
    const owedFrom = Math.min(found.owedFrom, wantedOffset || Infinity);
    const released = { owedFrom, neededFrom: Math.min(found.neededFrom, owedFrom) };
    if (owedFrom >= store.log.minOffset() + store.log.fileSize) await this.saveProgress();
    return released;
  }

  async beforeLoss(end: number): Promise<() => void> {
    const { deletedMessages, role, kept } = this.core;
    const report = await deletedMessages.beforeLogLoss(end);
    return () => {
      report();
      if (!role.isMaster && kept.switch.isUsed && this.latest.owedFrom < end) this.saver.noteLoss();
    };
  }

  givenUpBelow(holdName: string): number {
    return this.core.givenUp.below('', holdName);
  }

  describeHolder(): string {
    return explainFullDisk(this.core.config, this.holder);
  }

  /** Who keeps the oldest file of a disk that is low on space, or more than half of its log, as an early warning. */
  private get holder(): SpaceHolder | undefined {
    // The oldest message then keeps only itself.
    if (this.saver.isOn) return this.isLow ? this.saver.holder : undefined;
    const { offset, holder } = this.latest.held;
    const { log } = this.core.store;
    if (holder === undefined) return this.isLow && this.saver.hasFiles ? this.saver.holder : undefined;
    if (!this.isLow) return undefined;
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
      logStart: Math.max(0, store.log.minOffset()),
      ...(keepsExpired && { keptFrom: Math.max(0, store.log.minOffset()) }),
    });
    this.searchedMs = host.clock.monotonicMs();
    return this.latest;
  }

  /** For the offsets, see `Requests.ReleaseLog`. Never rejects. */
  private find(offsets: ReleaseQuery): Promise<Release> {
    return this.serially(async () => (await this.searchInRole(offsets).catch(this.warn)) ?? UNKNOWN);
  }

  private serially<T>(search: () => Promise<T>): Promise<T> {
    const found = this.searching.then(search);
    this.searching = found.catch(() => {});
    return found;
  }

  /** After a crash, an older offset would be reported as a loss of messages. */
  private async saveProgress(): Promise<void> {
    const { offsets, metadata } = this.core;
    try {
      await offsets.saveAll();
      await metadata.flush();
    } catch {
      // A disk without any space must still be cleaned. The periodic save reports the error.
    }
  }

  private async settleProgress(): Promise<void> {
    if (!this.core.role.isMaster) await this.asSlave.whenOffsetsAreCurrent(this.scope);
    await this.saveProgress();
  }

  private async searchInRole(offsets: ReleaseQuery): Promise<Release> {
    const { role, config, store, kept } = this.core;
    const { current, epoch, masterAddress } = role;
    if (this.scope.hasEnded || current === 'none') return UNKNOWN;
    if (current === 'slave') {
      return masterAddress === '' ? UNKNOWN : this.asSlave.run(masterAddress, offsets, this.scope);
    }

    const keepsExpired = offsets.keptFrom !== undefined && config.fileReservedTime === undefined;
    const unexpiredFrom = Math.max(offsets.keptFrom ?? 0, keepsExpired ? 0 : store.unexpiredStart);
    // With kept files, messages expire one by one, so a need in any file must lead to the floors.
    const keptFrom = kept.switch.isOn ? (offsets.logStart ?? 0) : unexpiredFrom;
    const found = await this.asMaster.run(keptFrom, offsets.wantedOffset);
    const release = await this.asMaster.besideKeptFiles(found, offsets.logStart ?? 0);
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
        const inLog =
          store.log.maxOffset() - Math.max(this.saver.isOn ? 0 : this.latest.held.offset, store.log.minOffset());
        return [{ labels, value: Math.max(0, inLog) + this.core.kept.files.catalog.bytes }];
      },
    };
  }
}
