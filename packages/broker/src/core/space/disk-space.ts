/**
 * Decides what a filling disk may delete before it expires, while `cleanFileForciblyEnable` is unset
 * (docs/decisions/0044).
 *
 * The rule: only files that are owed to nobody. The store's retention holds cover the broker's own pending work. This
 * folder adds what the store cannot know:
 *
 * - `findOldestUnread` examines the positions of all readers, and the topics that have none.
 * - `MasterRelease` combines that with dead letters and holds, and moves the few records that alone keep a file.
 * - `SlaveRelease` asks the master, so that all replicas keep the same messages.
 * - `DiskSpace` (this file) serves the store's cleaner, and reports what holds the space.
 */
import type { OwedLog } from '@batonmq/broker-store/internals';
import { Scope, errorFields } from '@batonmq/host';
import { SharedTask } from '@batonmq/host/internals';
import type { Metric } from '@batonmq/metrics';
import { Requests, SPACE_HOLDER_KEY, encodeSpaceHolder, type SpaceHolder } from '@batonmq/protocol';
import { RequestRejected, ResponseCode } from '@batonmq/remoting';
import type { LifecycleHooks } from '../../capability';
import type { BrokerCore } from '../core';
import { explainFullDisk, releaseCommand } from './holder-text';
import { MasterRelease } from './master-release';
import type { Owed } from './owed';
import { SlaveRelease } from './slave-release';

/** Clients send a heartbeat every 30 s, so a new master takes no group for offline any sooner. */
const MEMBERS_RETURN_MS = 45_000;
const WATCH_MS = 1000;
const UNKNOWN: Owed = { offset: 0 };

interface Search {
  wantedOffset: number;
  found: Owed;
}

/** See the top of this file. */
export class DiskSpace implements OwedLog, LifecycleHooks {
  private readonly asMaster: MasterRelease;
  private readonly asSlave: SlaveRelease;
  private readonly scope: Scope;
  /** The cleaner, the report and the slaves share a search, which is for the highest offset that they want. */
  private readonly search = new SharedTask(() => this.searchOnce());
  private next: Search = { wantedOffset: 0, found: UNKNOWN };
  private latest = UNKNOWN;
  /** Monotonic times. `searchedMs` is Infinity during a search. */
  private searchedMs = -Infinity;
  private leadsSinceMs = Infinity;

  constructor(private readonly core: BrokerCore) {
    this.asMaster = new MasterRelease(core);
    this.asSlave = new SlaveRelease(core);
    this.scope = new Scope(core.host, 'watching the disk space');
    core.store.setOwedLog(this);
    core.metrics.add(this.metric());
    core.runtimeInfo.add((): Record<string, string> => {
      const { holder } = this;
      return holder === undefined ? {} : { [SPACE_HOLDER_KEY]: encodeSpaceHolder(holder) };
    });
    core.requests.handle(Requests.ReleaseLog, async ({ header, reply }) => {
      if (!core.role.isMaster) {
        throw new RequestRejected(ResponseCode.SERVICE_NOT_AVAILABLE, 'this broker is not master');
      }
      const { offset, holder } = await this.find(header.wantedOffset);
      return reply({}, { owedFrom: offset, holder: holder && encodeSpaceHolder(holder) });
    });
  }

  start(): void {
    this.scope.timers.every(WATCH_MS, () => this.watch());
  }

  lead(): void {
    this.leadsSinceMs = this.now();
  }

  stop(): void {
    this.scope.end();
  }

  async releaseBelow(wantedOffset: number): Promise<number> {
    const { offsets, metadata, store } = this.core;
    const released = Math.min(wantedOffset, (await this.find(wantedOffset)).offset);
    if (released < store.log.minOffset() + store.log.fileSize) return released;
    try {
      // After a crash, an older offset would look as if its group had let messages expire.
      await offsets.saveAll();
      await metadata.flush();
    } catch {
      // A disk without any space must still be cleaned. The periodic save reports the error.
    }
    return released;
  }

  describeHolder(): string {
    return explainFullDisk(this.core.config, this.holder);
  }

  /** Who keeps the oldest file of a disk that is low on space, or more than half of its log, as an early warning. */
  private get holder(): SpaceHolder | undefined {
    const { offset, holder } = this.latest;
    const { log } = this.core.store;
    if (holder === undefined || !this.isWatching) return undefined;
    const start = log.minOffset();
    const end = log.maxOffset();
    const isInLastFile = offset >= end - (end % log.fileSize);
    return !isInLastFile && offset < start + Math.max(log.fileSize, (end - start) / 2) ? holder : undefined;
  }

  private get isWatching(): boolean {
    const { config, store } = this.core;
    return config.cleanFileForciblyEnable === undefined && store.isLowOnSpace;
  }

  /** Keeps `holder` current while the disk is not yet so full that the cleaner asks. */
  private watch(): void {
    const isOld = this.now() - this.searchedMs > 1.5 * this.core.config.cleanResourceInterval;
    if (isOld && this.isWatching) void this.find(0);
  }

  private async find(wantedOffset: number): Promise<Owed> {
    const { next } = this;
    next.wantedOffset = Math.max(next.wantedOffset, wantedOffset);
    await this.search.run();
    return next.found;
  }

  private async searchOnce(): Promise<void> {
    const { host } = this.core;
    const search = this.next;
    this.next = { wantedOffset: 0, found: UNKNOWN };
    this.searchedMs = Infinity;
    try {
      search.found = await this.searchInRole(search.wantedOffset);
    } catch (error) {
      if (!this.scope.hasEnded) {
        host.log.warn(errorFields(error), 'cannot tell which log files are consumed; keeping them');
      }
    }
    this.latest = search.found;
    this.searchedMs = this.now();
  }

  private async searchInRole(wantedOffset: number): Promise<Owed> {
    const { role } = this.core;
    const { current, epoch, masterAddress } = role;
    if (this.scope.hasEnded || current === 'none') return UNKNOWN;
    if (current === 'slave') {
      return masterAddress === '' ? UNKNOWN : this.asSlave.run(masterAddress, wantedOffset, this.scope);
    }
    const owed = await this.asMaster.run(wantedOffset, this.now() - this.leadsSinceMs >= MEMBERS_RETURN_MS);
    // The positions of lite groups end with the role.
    return role.isMaster && role.epoch === epoch ? owed : UNKNOWN;
  }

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
        return [{ labels, value: store.log.maxOffset() - Math.max(this.latest.offset, store.log.minOffset()) }];
      },
    };
  }

  private now(): number {
    return this.core.host.clock.monotonicMs();
  }
}
