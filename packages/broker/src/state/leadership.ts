import type { MessageInput, MessageStore } from '@batonmq/broker-store';
import { isLmqTopic } from '@batonmq/broker-store/internals';
import type { Host, Scope } from '@batonmq/host';
import { LRUCache } from '@batonmq/host/lru-cache';
import type { AckWaiter } from '../core/write/ack-waiter';
import { originOf } from '../core/records/record-marks';
import { LmqOutputs } from './lmq-outputs';
import type { LogApplier } from './log-applier';
import { readQueue } from './log-reader';
import { nowOf, type Leader, type LeaderLog, type Now, type PutOutcome, type StateMachine } from './state-machine';
import { systemRecord } from './system-record';
import { WriteBacklog } from './write-backlog';

const OUTPUTS_PER_STEP = 256;
const BYTES_PER_STEP = 2 << 20;
/**
 * How far before the end of the inherited log an output can lie that no progress record covers. This must exceed what
 * one step writes: `BYTES_PER_STEP`, plus a last message of the default `maxMessageSize`.
 */
const IN_DOUBT_BYTES = 8 << 20;
const MAX_QUEUES = 10_000;
const RETRY_MS = 500;

/** The search of one queue for outputs in doubt. It has reached the queue offset `offset`, and stops at `end`. */
interface QueueScan {
  offset: number;
  readonly end: number;
  readonly marks: Set<number>;
}

export interface LeadershipDeps {
  readonly host: Pick<Host, 'clock' | 'log'>;
  readonly store: MessageStore;
  readonly acks: Pick<AckWaiter, 'rejection'>;
}

/**
 * Runs the leader of a state machine for one period as master.
 *
 * A step appends its outputs and then its progress record, in the same event-loop tick. A failover can cut the log
 * between the two. The next master then finds outputs that no progress record covers, which are called "in doubt", and
 * it repeats the step. `put` recognizes those outputs by the input that they came from, and does not append them again.
 * Only outputs near the end of the inherited log can be in doubt, so only that part is searched.
 */
export class Leadership<Progress, Snapshot, L extends Leader<Progress>> implements LeaderLog {
  /** Undefined until the inherited log is applied. */
  leader: L | undefined;
  readonly inheritedEnd: number;
  inheritsFromJava = false;
  private logged: Progress | undefined;
  private inDoubtFrom = 0;
  /** By queue. */
  private readonly scans = new LRUCache<string, QueueScan>({ maxSize: MAX_QUEUES, sizeCalculation: () => 1 });
  private readonly lmqOutputs: LmqOutputs;
  private outputs = 0;
  private bytes = 0;
  private readonly backlog: WriteBacklog;

  constructor(
    private readonly deps: LeadershipDeps,
    private readonly machine: StateMachine<Progress, Snapshot, L>,
    private readonly applier: LogApplier<Progress, Snapshot>,
    readonly scope: Scope,
  ) {
    this.inheritedEnd = deps.store.log.maxOffset();
    this.backlog = new WriteBacklog(deps.store);
    this.lmqOutputs = new LmqOutputs(deps.store, this.inheritedEnd);
  }

  get end(): number {
    return this.deps.store.log.maxOffset();
  }

  get appliedOffset(): number {
    return this.applier.appliedOffset;
  }

  get hasBudget(): boolean {
    return this.outputs < OUTPUTS_PER_STEP && this.bytes < BYTES_PER_STEP;
  }

  now(): Now {
    return nowOf(this.deps.host.clock);
  }

  /**
   * Creates the leader once all inherited records are applied. A leader that started earlier would act on outdated
   * state, and repeat work that earlier masters have done.
   */
  begin(): void {
    if (this.leader !== undefined || this.appliedOffset < this.inheritedEnd) return;
    const { progress, progressAt, isImported } = this.applier;
    // Each slave has polled the Java master at another time, so their progress differs. Appending this replica's
    // progress makes all replicas continue from the same one.
    if (isImported && !this.append(progress)) return;
    this.logged = progress;
    this.inheritsFromJava = isImported;
    this.inDoubtFrom = Math.max(this.inheritedEnd - IN_DOUBT_BYTES, isImported ? 0 : progressAt);
    this.leader = this.machine.lead?.(this, progress);
  }

  /** @returns the milliseconds until the next step @throws what the leader throws */
  step(): number {
    const { leader } = this;
    if (leader === undefined) return Infinity;
    if (this.backlog.isFull()) return 1;
    const { backlog, end } = this;
    this.outputs = 0;
    this.bytes = 0;
    let waitMs: number;
    try {
      waitMs = leader.step(this.now());
    } finally {
      // Record the progress even if the step throws, because the outputs that it has appended until then stay in the
      // log.
      const { progress } = leader;
      if (progress !== this.logged && this.append(progress)) this.logged = progress;
      backlog.add(end, this.end);
    }
    if (typeof waitMs !== 'number' || Number.isNaN(waitMs)) {
      throw new TypeError(`expected step to return the milliseconds until the next one, found ${waitMs}`);
    }
    return leader.progress === this.logged ? waitMs : Math.min(waitMs, RETRY_MS);
  }

  put(output: MessageInput): PutOutcome {
    const { store, acks } = this.deps;
    if (acks.rejection() !== undefined) return 'rejected';
    const status = this.isInherited(output) ? 'PUT_OK' : store.putDerived(output).status;
    this.outputs++;
    this.bytes += output.body.length + output.properties.length;
    return outcomeOf(status);
  }

  isInherited(output: MessageInput): boolean {
    const { topic, queueId } = output;
    const mark = originOf(output);
    if (mark === undefined || mark >= this.inheritedEnd || this.inDoubtFrom >= this.inheritedEnd) return false;
    if (isLmqTopic(topic)) return this.lmqOutputs.has(topic, queueId, mark, this.inDoubtFrom);
    return this.marksIn(topic, queueId).has(mark);
  }

  /** The origin marks of a queue's outputs in doubt. After NotCached, the next call continues the same scan. */
  private marksIn(topic: string, queueId: number): ReadonlySet<number> {
    const { store } = this.deps;
    const key = `${queueId} ${topic}`;
    let scan = this.scans.get(key);
    if (scan === undefined) {
      const offset = store.queueOffsetAt(topic, queueId, this.inDoubtFrom);
      scan = { offset, end: store.queueOffsetAt(topic, queueId, this.inheritedEnd), marks: new Set() };
      this.scans.set(key, scan);
    }
    while (scan.offset < scan.end) {
      const { records, next } = readQueue(store, topic, queueId, scan.offset, scan.end - scan.offset);
      for (const mark of records.map(originOf)) if (mark !== undefined) scan.marks.add(mark);
      scan.offset = Math.max(scan.offset + 1, next);
    }
    return scan.marks;
  }

  /**
   * Appends a progress record. It may use the disk space that is reserved when messages are rejected. Otherwise a full
   * disk could never recover, because retention keeps the log until progress shows that the inputs are done.
   * @returns false if the store rejects the record for now
   */
  private append(progress: Progress | undefined): boolean {
    const { store, host } = this.deps;
    const put = store.putReserved(systemRecord(this.applier.progressTopic, progress, host.clock.wallMs()));
    const outcome = outcomeOf(put.status);
    if (put.status !== 'PUT_OK' && outcome === 'illegal') {
      host.log.error(
        { state: this.machine.name, reason: put.reason },
        'progress does not fit in a record; a failover repeats work',
      );
    }
    return outcome !== 'rejected';
  }
}

function outcomeOf(status: string): PutOutcome {
  if (status === 'PUT_OK') return 'stored';
  return status === 'MESSAGE_ILLEGAL' || status === 'PROPERTIES_SIZE_EXCEEDED' ? 'illegal' : 'rejected';
}
