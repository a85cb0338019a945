import { Fullness } from '@batonmq/broker-store/internals';
import { errorFields, type Scope } from '@batonmq/host';
import { KEPT_FILES, KEPT_FILES_KEY } from '@batonmq/protocol';
import { BrokerError } from '../../errors';
import type { BrokerCore } from '../core';
import type { DamagedQueue } from '../storage/damaged-queue';
import type { KeptFile } from './kept-file';
import { scrubKeptFiles } from './kept-scrubber';
import { KeptTransfer } from './kept-transfer';
import type { LogKeeper, Round } from './log-keeper';
import { intactBlocks, wholeChunks } from './record-pages';

const WATCH_MS = 1000;
/** Between two rounds on a disk with room, and while a repair is due. Each round examines every backlog. */
const CALM_MS = 60_000;
const REPAIR_MS = 3000;

/**
 * Keeps the kept files small and complete while the cleaner does not ask: it runs the rounds, the repairs and the
 * scrub.
 */
export class KeptUpkeep {
  private readonly transfer: KeptTransfer;
  /** The damaged files that could not be written again from their own chunks. */
  private readonly beyondRewrite = new WeakSet<KeptFile>();
  private running: Promise<unknown> | undefined;
  private ranMs = -Infinity;
  private expiredMs = -Infinity;
  private isDue = true;

  constructor(
    private readonly core: BrokerCore,
    private readonly keeper: LogKeeper,
    private readonly scope: Scope,
  ) {
    const { kept, admission, offsets, store, queues, role } = core;
    this.transfer = new KeptTransfer(core, (step) => keeper.exclusively(step), scope);
    admission.addTransfer('kept files', async () => {
      if (kept.files.gaps.length > 0) await this.runAlone();
      if (kept.files.gaps.length > 0) {
        throw new BrokerError('TRANSFER_FAILED', 'the master cannot tell yet what it keeps');
      }
    });
    offsets.onReset(({ topic, queueId, offset }) => {
      // The master resets no group to messages that it does not have.
      const isLacking = !role.isMaster && kept.switch.isUsed && offset < queues.minOffsetInQueue(topic, queueId);
      kept.isLacking ||= isLacking;
    });
    // oxlint-disable-next-line batonmq/no-own-recovery -- the manifest must be durable before the log changes
    store.beforeTruncate((offset) => keeper.beforeTruncate(offset));
    core.damagedQueues.add(() => this.damage());
    core.runtimeInfo.add(() => ({ [KEPT_FILES_KEY]: kept.state }));
    core.metrics.add({
      name: 'batonmq_storage_kept',
      kind: 'gauge',
      unit: 'bytes',
      help: 'files with the needed messages of commit log files that are deleted',
      read: () => [{ labels: {}, value: kept.files.catalog.bytes }],
    });
  }

  /** @throws HostError; StoreError STORE_FAILED */
  async start(): Promise<void> {
    const { core, scope } = this;
    await core.kept.files.load();
    await core.kept.retention.refresh();
    scope.timers.every(WATCH_MS, () => this.watch());
    scope.spawn('scrub the kept files', () => scrubKeptFiles(core, scope));
  }

  /** Call when the scope has ended. */
  async stop(): Promise<void> {
    const { files } = this.core.kept;
    await this.keeper.whenIdle();
    await files.whenSaved();
    if (files.needsSaving) await files.save().catch(this.warn);
  }

  /** Call on each change of the role. A master's messages are the group's. */
  roleChanged(): void {
    this.core.kept.isLacking &&= !this.core.role.isMaster;
    this.isDue = true;
  }

  /** It may not know the ends of its queues yet. */
  private get isJoining(): boolean {
    return !this.core.role.isMaster && this.core.admission.needsTransfer;
  }

  private watch(): void {
    const { host, config, store, kept, role } = this.core;
    const nowMs = host.clock.monotonicMs();
    if (nowMs - this.expiredMs >= config.cleanResourceInterval) {
      this.expiredMs = nowMs;
      void kept.retention.refresh();
    }
    if (kept.files.needsSaving) kept.files.save().catch(this.warn);

    const isLow = store.fullness >= Fullness.LOW;
    this.keeper.hasEvicted &&= isLow;
    const hasWork = kept.switch.isUsed || this.keeper.hasFiles || (isLow && kept.switch.isOn);
    if (!hasWork || this.running !== undefined || role.current === 'none' || this.isJoining) return;

    const needsRepair = kept.state === 'incomplete' && !this.keeper.hasEvicted;
    const isUrgent = this.isDue || needsRepair || kept.files.condemned.size > 0;
    const waitMs = isUrgent ? REPAIR_MS : isLow ? 1.5 * config.cleanResourceInterval : CALM_MS;
    // The cleaner's rounds tidy too, but only these compare a slave with its master.
    const lastMs = role.isMaster && !isUrgent ? Math.max(this.ranMs, this.keeper.askedMs) : this.ranMs;
    if (nowMs - lastMs >= waitMs) this.runAlone().catch(this.warn);
  }

  private async runAlone(): Promise<void> {
    while (this.running !== undefined) await this.running;
    const run = this.run();
    this.running = Promise.allSettled([run]).then(() => {
      this.running = undefined;
      this.ranMs = this.core.host.clock.monotonicMs();
    });
    return run;
  }

  private async run(): Promise<void> {
    const { keeper, transfer } = this;
    const { kept, store, role } = this.core;
    const { files } = kept;
    const round = await keeper.exclusively(() => this.tidy());
    if (round === undefined) return;

    const lacks = await transfer.findLacks(round.floors);
    if (!round.floors.isUncertain) kept.isLacking = lacks.length > 0;
    const mayGrow = !keeper.hasEvicted && store.fullness < Fullness.NEARLY_FULL;
    if (files.gaps.length > 0 || files.damaged.size > 0 || (kept.isLacking && mayGrow && lacks.length > 0)) {
      await transfer.repair(round, mayGrow ? lacks : []);
      // Only certain floors can show that a new replica has got everything.
      const isUnchecked = round.floors.isUncertain && (kept.isLacking || this.isJoining);
      kept.isLacking = isUnchecked || (await transfer.findLacks(round.floors)).length > 0;
    }

    // A new master may still have files although its predecessor had none left.
    const hasOnlyCopies = files.catalog.segments.every(({ end }) => end > store.log.minOffset());
    const isLeft = !kept.switch.isOn && !keeper.hasFiles && files.gaps.length === 0;
    const isUsed = !hasOnlyCopies || (kept.switch.isUsed && !isLeft);
    if (role.isMaster && isUsed !== kept.switch.isUsed) await kept.switch.set({ isUsed });
  }

  private async tidy(): Promise<Round | undefined> {
    const { keeper } = this;
    const { store, kept } = this.core;
    const { log } = store;
    if (kept.files.damaged.values().some(({ end }) => end > log.minOffset())) await keeper.converter.dropCopies();
    // If only the index or the summary is damaged, or if a read has failed by chance, no other replica is needed.
    for (const file of [...kept.files.damaged].filter((one) => !this.beyondRewrite.has(one))) {
      await keeper.shrinker.rewrite([file], wholeChunks(kept.files)).catch(() => this.beyondRewrite.add(file));
    }

    const dueOffset = log.maxOffset() - (log.maxOffset() % log.fileSize);
    const purpose = this.isJoining ? 'join' : 'plan';
    const round = await keeper.ask({ wantedOffset: Math.max(0, log.minOffset()), dueOffset }, purpose);
    if (round === undefined || purpose === 'join') return round;
    this.isDue = await keeper.tidy(round).catch((error: unknown) => this.warn(error) ?? false);
    return round;
  }

  /** A new replica's gaps are no damage, unless it has become master. */
  private damage(): DamagedQueue[] {
    const { kept } = this.core;
    const { gaps, damaged } = kept.files;
    const ends = [...(this.isJoining ? [] : gaps).map(({ to }) => to), ...[...damaged].map(({ end }) => end)];
    if (ends.length === 0) return [];
    return [{ topic: KEPT_FILES, queueId: 0, to: Math.max(...ends), giveUp: () => this.giveUp() }];
  }

  private giveUp(): Promise<void> {
    const { host, kept, queues } = this.core;
    const { files } = kept;
    return this.keeper.exclusively(async () => {
      const fields = { damagedFiles: files.damaged.size, gaps: files.gaps.length };
      for (const file of [...files.damaged]) await this.keeper.shrinker.rewrite([file], intactBlocks(host, files));
      await files.swap([], [], []);
      queues.noteExpiry();
      host.log.warn(fields, 'gave up the damaged and missing messages of the kept files');
    });
  }

  private readonly warn = (error: unknown): undefined => {
    if (!this.scope.hasEnded) this.core.host.log.warn(errorFields(error), 'failed to update the kept files; retrying');
  };
}
