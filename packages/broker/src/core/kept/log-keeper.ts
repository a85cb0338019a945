import {
  Fullness,
  NOTHING_KEPT,
  cleaningModeOf,
  queueName,
  reservedHoursOf,
  type DueLog,
  type KeptLog,
  type LogSaver,
} from '@batonmq/broker-store/internals';
import { codeOf, errorFields, type Scope } from '@batonmq/host';
import type { SpaceHolder } from '@batonmq/protocol';
import type { BrokerCore } from '../core';
import type { OffsetReset } from '../offsets/consumer-offsets';
import type { FloorSource } from './floor-source';
import { LEVELS, evictable, isWorthConverting, startsAt, suffices, type Floors, type Level } from './floors';
import type { KeptFile } from './kept-file';
import { KeptShrinker, type PlannedCuts } from './kept-shrinker';
import { LogConverter } from './log-converter';

const HOUR_MS = 3_600_000;

/** The floors of one search, with what they are valid for. */
export interface Round {
  readonly floors: Floors;
  /** Where the log began when the search did, and the files before that. The floors say nothing about others. */
  readonly logStart: number;
  readonly files: readonly KeptFile[];
  /** Makes the progress durable that the floors rest on. @returns false if they are outdated */
  readonly settle: () => Promise<boolean>;
}

/** What floors are asked for. Those for `join` may be uncertain, so they justify no deletion. */
type Purpose = 'plan' | 'delete' | 'join';

/** Acts on the floors: saves what is needed of due log files, and removes from the kept files what is not. */
export class LogKeeper implements LogSaver {
  /** See `FoundFloors.holder`. */
  holder: SpaceHolder | undefined;
  /** The monotonic time at which the floors were last asked for. */
  askedMs = -Infinity;
  /** It has deleted owed messages for space, so getting them again would only repeat that. */
  hasEvicted = false;
  readonly shrinker: KeptShrinker;
  readonly converter: LogConverter;
  private busy: Promise<unknown> = Promise.resolve();
  /** The offset resets since the floors were last asked for. */
  private resets: OffsetReset[] | undefined;

  /** @param saveProgress see `Round.settle` */
  constructor(
    private readonly core: BrokerCore,
    private readonly source: FloorSource,
    private readonly saveProgress: () => Promise<void>,
    private readonly scope: Scope,
  ) {
    this.converter = new LogConverter(core, scope);
    this.shrinker = new KeptShrinker(core, scope);
    core.offsets.onReset((reset) => this.resets?.push(reset));
  }

  get isOn(): boolean {
    return this.core.kept.switch.isOn;
  }

  get hasReserved(): boolean {
    return this.core.kept.retention.hasLonger;
  }

  get hasAll(): boolean {
    return this.core.kept.state === 'complete';
  }

  get hasFiles(): boolean {
    return this.core.kept.files.catalog.segments.length > 0;
  }

  save(due: DueLog): Promise<KeptLog> {
    return this.exclusively(async () => {
      const round = await this.ask(due, 'plan');
      if (round === undefined) return NOTHING_KEPT;
      const hasFreed = (await this.tidy(round).catch(this.warnIfNoRoom)) ?? false;
      const kept = hasFreed && due.verdict !== 'if-unneeded' ? NOTHING_KEPT : await this.makeRoom(round, due);
      return { ...kept, hasFreed: hasFreed || kept.hasFreed };
    }).catch((error: unknown) => {
      if (!this.scope.hasEnded) this.core.host.log.warn(errorFields(error), 'failed to save needed messages; retrying');
      return NOTHING_KEPT;
    });
  }

  /** Runs a step while nothing else changes the files. */
  exclusively<T>(step: () => Promise<T>): Promise<T> {
    const done = this.busy.then(() => {
      this.scope.throwIfEnded();
      return step();
    });
    this.busy = Promise.allSettled([done]).then(() => {
      this.resets = undefined;
    });
    return done;
  }

  /** Resolves when the steps that were begun have ended. */
  async whenIdle(): Promise<void> {
    await this.busy;
  }

  /** Only an unclean election reaches the oldest files, so other truncations wait for nothing. @throws HostError */
  beforeTruncate(logOffset: number): Promise<void> | undefined {
    return logOffset < this.converter.reach ? this.exclusively(() => this.converter.dropCopies()) : undefined;
  }

  /** Call it exclusively. @returns undefined if the floors are unknown now */
  async ask({ wantedOffset, dueOffset }: Omit<DueLog, 'verdict'>, purpose: Purpose): Promise<Round | undefined> {
    const { store, role, config, kept, host } = this.core;
    const { epoch, masterAddress } = role;
    const logStart = Math.max(0, store.log.minOffset());
    const files = kept.files.catalog.segments.filter(({ end }) => end <= logStart);
    const resets: OffsetReset[] = [];
    this.resets = resets;
    this.askedMs = host.clock.monotonicMs();

    const isJoining = purpose === 'join';
    const reservedHours = config.fileReservedTime;
    const query = { logStart, wantedOffset, dueOffset, reservedHours, isFinal: purpose === 'delete', isJoining };
    const floors = await this.source.get(query);
    if (floors === undefined) return undefined;
    this.holder = floors.holder;

    const settle = async (): Promise<boolean> => {
      await this.saveProgress();
      // A log that has failed for lack of space can be written again only after a deletion.
      if (store.log.failure() === undefined) await store.log.sync();
      const isMovedBack = ({ topic, queueId, offset }: OffsetReset): boolean =>
        offset < store.queueOffsetAt(topic, queueId, Math.max(wantedOffset, logStart));
      const isOutdated = await store.reads.complete(() => resets.some(isMovedBack));
      return !isOutdated && role.epoch === epoch && role.masterAddress === masterAddress;
    };
    return { floors, logStart, files, settle };
  }

  /** Removes the messages that nobody needs. Call it exclusively. @returns whether that has changed a file */
  async tidy({ floors, files, settle }: Round): Promise<boolean> {
    const cuts = await this.shrinker.findUnneeded(files, floors, 'needed');
    if (cuts.size > 0 && (await settle())) await this.apply(cuts);
    return this.shrinker.shrink();
  }

  /** Gives up one level after the other, the kept messages before those of the log, until there is room. */
  private async makeRoom(round: Round, due: DueLog): Promise<KeptLog> {
    const { store, config } = this.core;
    const { log } = store;
    const pressure = { mode: cleaningModeOf(config), fullness: store.fullness };
    const dueBytes = due.dueOffset - log.minOffset();
    for (const level of LEVELS) {
      const victims = evictable(level, pressure);
      if (victims !== 'none' && (await this.evict(round, level, victims))) return { ...NOTHING_KEPT, hasFreed: true };
      const isWorth = isWorthConverting(round.floors.bytes[level], dueBytes, log.fileSize);
      if (!this.isOn || !isWorth || !suffices(level, due.verdict, pressure)) continue;
      const kept = await this.convert(round, due, level).catch(this.warnIfNoRoom);
      if (kept !== undefined) return kept;
    }
    return NOTHING_KEPT;
  }

  private async convert(round: Round, { wantedOffset, dueOffset }: DueLog, level: Level): Promise<KeptLog> {
    const { store, kept } = this.core;
    const { log } = store;
    const mayLose = level !== 'needed';
    // One file may make enough room, so that the next need not lose anything.
    const limit = Math.min(mayLose ? log.minOffset() + log.fileSize : wantedOffset, store.dispatchedOffset());
    const wanted = limit - (limit % log.fileSize);
    if (wanted <= log.minOffset()) return NOTHING_KEPT;
    const end = await this.converter.convert(wanted, startsAt(round.floors, level));

    // The copy has taken time, in which a reader may have moved back.
    const final = await this.ask({ wantedOffset: end, dueOffset }, 'delete');
    if (final === undefined || !(await this.converter.hasSaved(end, startsAt(final.floors, level)))) {
      return NOTHING_KEPT;
    }
    const below = Math.min(end, final.floors.heldFrom);
    if (below < log.minOffset() + log.fileSize || !(await final.settle())) return NOTHING_KEPT;

    if (kept.files.needsSaving) await kept.files.save();
    if (level !== 'reserved') kept.savedBelow = below;
    return { below, mayLose, hasFreed: false };
  }

  private async evict({ floors, files, settle }: Round, level: Level, victims: 'expired' | 'all'): Promise<boolean> {
    const { store, config, kept, deletedMessages, role } = this.core;
    const expiryMs = store.expiryClock.nowMs() - reservedHoursOf(config) * HOUR_MS;
    const present = files.filter((file) => kept.files.catalog.has(file));
    const cuts = await this.shrinker.findEvictable(present, floors, level, victims === 'all' ? Infinity : expiryMs);
    if (cuts.size === 0) return false;

    const ends = new Map(cuts.entries().map(([{ topic, queueId }, offset]) => [queueName(topic, queueId), offset]));
    const report = await deletedMessages.beforeArchiveLoss(
      (topic, queueId) => ends.get(queueName(topic, queueId)) ?? 0,
    );
    if (!(await settle())) return false;
    for (const { file } of cuts.keys()) kept.files.condemned.add(file);
    await this.apply(cuts);
    report();
    if (level !== 'owed' && !role.isMaster) this.noteLoss();
    return this.shrinker.shrink();
  }

  /** Call when a slave has deleted messages for space that its master may still have. */
  noteLoss(): void {
    this.core.kept.isLacking = true;
    this.hasEvicted = true;
  }

  /** The next step may need less room. */
  private readonly warnIfNoRoom = (error: unknown): undefined => {
    if (codeOf(error) !== 'DISK_FULL') throw error;
    this.core.host.log.warn(errorFields(error), 'no room to write a kept file');
  };

  private async apply(cuts: PlannedCuts): Promise<void> {
    const { kept, store, queues } = this.core;
    await store.reads.forEach(cuts, ([part, offset]) => void kept.files.cut(part, offset));
    queues.noteExpiry();
    // A disk without any space must still be cleaned. The next change of the files saves the cuts too.
    if (store.fullness < Fullness.EXHAUSTED) await kept.files.save();
  }
}
