import { StoreError, type MessageStore } from '@batonmq/broker-store';
import { errorFields, type Host } from '@batonmq/host';
import { runInTicks } from '@batonmq/host/internals';
import { decodeMessage, TIMER_TOPIC } from '@batonmq/message';
import { RequestCode } from '@batonmq/remoting';
import type { BrokerRole } from '../../core/role/role';
import type { JavaAdapter } from '../../state/state-machine';
import { scanTimerLog } from './files/scan-timer-log';
import { slotTime } from './files/slot-assignment';
import { TimerCheckpointFile, decodeTimerCheckpoint, type TimerCheckpoint } from './files/timer-checkpoint';
import type { TimerStore } from './files/timer-store';
import { WheelFile } from './files/wheel-file';
import { firstPendingOffset } from './first-pending';
import { timedRecordOf } from './timer-copy';
import type { TimerMetrics } from './timer-metrics';
import { ALL_SLOTS, withRange, type TimerProgress } from './timer-progress';

/** How far a Java broker's checkpoint may be ahead of its deliveries. */
const CHECKPOINT_LEAD_MS = 10_000;
const RECORDS_PER_LOG_LINE = 5_000_000;

export interface TimerJavaDeps {
  readonly host: Pick<Host, 'files' | 'clock' | 'timers' | 'log'>;
  readonly store: MessageStore;
  readonly role: BrokerRole;
  readonly timers: TimerStore;
  readonly metrics: TimerMetrics;
}

/** `config/timercheck`, `timerwheel`, `config/timermetrics` and GET_TIMER_CHECK_POINT. */
export class TimerJava implements JavaAdapter<TimerProgress> {
  readonly requestCode = RequestCode.GET_TIMER_CHECK_POINT;
  private readonly checkFile: TimerCheckpointFile;
  private readonly wheelFile: WheelFile;
  private counter = 0;

  /** @param root `storePathRootDir` */
  constructor(
    private readonly deps: TimerJavaDeps,
    private readonly root: string,
  ) {
    const { files } = deps.host;
    this.checkFile = new TimerCheckpointFile(files, `${root}/config/timercheck`);
    this.wheelFile = new WheelFile(deps.host, `${root}/timerwheel`, deps.timers.wheel.fileBytes);
  }

  importPolled(body: Buffer | undefined, current: TimerProgress | undefined): TimerProgress | undefined {
    return this.import(decodeTimerCheckpoint(body), current);
  }

  importFiles(): TimerProgress | undefined {
    const { host, store, timers } = this.deps;
    const progress = this.import(this.checkFile.read(), undefined);
    const [range] = progress ?? [];
    if (range === undefined) return progress;

    const [beforeMs, below] = range;
    const nodes = scanTimerLog(host.files, `${this.root}/timerlog`);
    const isDone = (phy: number): boolean => {
      const bytes = store.recordAtTrustedOffset(phy);
      const record = bytes && timedRecordOf(decodeMessage(bytes));
      return record !== undefined && timers.lastSlotMs(record) < beforeMs;
    };

    try {
      const from = firstPendingOffset({ records: this.timerRecords(), below, beforeMs, nodes, isDone });
      const records = store.maxOffsetInQueue(TIMER_TOPIC, 0) - store.queueOffsetAt(TIMER_TOPIC, 0, from);
      host.log.info({ from, records }, "replaying RocketMQ's timer messages from the oldest that may be pending");
      return withRange(progress, [ALL_SLOTS, from]);
    } catch (error) {
      nodes.return();
      host.log.warn(
        { ...errorFields(error) },
        "cannot tell which of RocketMQ's timer messages are done; replaying all",
      );
      return progress;
    }
  }

  /** The commit log offsets of the timer topic's records. @throws StoreError STORE_CORRUPT unless they ascend */
  private *timerRecords(): Generator<number> {
    const { host, store } = this.deps;
    const first = store.minOffsetInQueue(TIMER_TOPIC, 0);
    const total = store.maxOffsetInQueue(TIMER_TOPIC, 0) - first;
    // Each offset is yielded only after the next one, because a damaged unit that points ahead would end the search.
    let phy = store.logOffsetOf(TIMER_TOPIC, 0, first);
    for (let done = 1; done <= total; done++) {
      const next = store.logOffsetOf(TIMER_TOPIC, 0, first + done);
      if (next <= phy) throw new StoreError('STORE_CORRUPT', `unit ${first + done} of ${TIMER_TOPIC} is out of order`);
      yield phy;
      phy = next;
      if (done % RECORDS_PER_LOG_LINE === 0) host.log.info({ done, total }, "checking RocketMQ's timer messages");
    }
  }

  /**
   * Every message below the commit log offset `appliedOffset` is linked, and no pending one is before the read time.
   */
  checkpoint(appliedOffset: number): TimerCheckpoint {
    const { host, store, role, timers } = this.deps;
    const timestamp = host.clock.wallMs();
    const position = store.queueOffsetAt(TIMER_TOPIC, 0, appliedOffset);
    return {
      readTimeMs: Math.min(slotTime(timestamp, timers.shape.precisionMs), timers.wheel.slots[0]?.timeMs ?? Infinity),
      timerLogEnd: timers.log.end,
      position,
      handled: position,
      version: { stateVersion: role.epoch, timestamp, counter: this.counter },
    };
  }

  prepareExport(_progress: TimerProgress | undefined, appliedOffset: number): () => Promise<void> {
    const { host, timers, metrics } = this.deps;
    const { wheelFile } = this;
    const { removals } = wheelFile;
    this.counter++;
    const check = this.checkpoint(appliedOffset);
    const isComplete = !wheelFile.exists;
    const encoding = timers.wheel.takeChanged(isComplete);
    return async () => {
      const pages = await runInTicks(host.timers, encoding);
      if (pages.length > 0 && removals === wheelFile.removals) await wheelFile.write(pages, isComplete);
      if (removals !== wheelFile.removals) return;
      timers.wheel.markSaved();
      await this.checkFile.save(check);
      await metrics.save();
    };
  }

  withdrawExport(): Promise<void> {
    return this.checkFile.forgetLinks();
  }

  /** Call before the timer log is deleted. It does not wait for the disk after `withdrawExport`. @throws HostError */
  forgetLinks(): void {
    this.checkFile.forgetLinksBlocking();
    this.wheelFile.remove();
  }

  private import(check: TimerCheckpoint | undefined, current: TimerProgress | undefined): TimerProgress | undefined {
    if (check === undefined || check.readTimeMs <= 0) return undefined;
    const { store } = this.deps;
    const beforeMs = check.readTimeMs - CHECKPOINT_LEAD_MS;
    // A message that is stored after its slot is delivered at once, so later ones are in doubt whatever their slot.
    const next = Math.min(check.handled, store.offsetByTime(TIMER_TOPIC, 0, beforeMs, 'LOWER'));
    if (next <= store.minOffsetInQueue(TIMER_TOPIC, 0)) return check.handled > 0 ? (current ?? []) : undefined;
    const last = Math.min(next, store.maxOffsetInQueue(TIMER_TOPIC, 0)) - 1;
    return withRange(current, [beforeMs, store.logOffsetOf(TIMER_TOPIC, 0, last) + 1]);
  }
}
