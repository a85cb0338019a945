import type { Clock, Timers } from '@batonmq/host';
import { TimeSlice, type Steps } from '@batonmq/host/internals';
import { MessageError } from './errors';

/** No further step starts in a tick after this long. */
const SLICE_MS = 5;
/** Compressed bytes that may wait per topic. */
const MAX_WAITING_BYTES = 128 * 1024 * 1024;
/** Unfinished tasks that may wait for their next turn. Each holds its output. */
const MAX_PAUSED = 4;

interface Task {
  readonly bytes: number;
  /** @returns true when the task is finished */
  runStep(): boolean;
}

interface Backlog {
  readonly tasks: Task[];
  bytes: number;
}

/**
 * Runs the decompression of a server, whose cost producers choose. It gets a few milliseconds per event-loop tick, and
 * topics take turns, also within a task, which can take seconds.
 */
export class DecompressionQueue {
  /** By topic, in the order of their turns. Work is scheduled unless it is empty. */
  private readonly backlogs = new Map<string, Backlog>();
  private readonly paused = new Set<Task>();
  private readonly slice: TimeSlice;

  constructor(
    host: { readonly clock: Pick<Clock, 'monotonicMs'>; readonly timers: Pick<Timers, 'endOfTick'> },
    /** A server passes Infinity, and reserves the memory itself. */
    private readonly maxWaitingBytes = MAX_WAITING_BYTES,
  ) {
    this.slice = new TimeSlice(host, SLICE_MS);
  }

  /**
   * @param topic or another name for those who share a turn and a limit, such as a user
   * @param bytes the memory that `steps` holds while it waits
   * @throws MessageError TOO_MANY_REQUESTS if `maxWaitingBytes` of the topic are waiting; whatever `steps` throws
   */
  run<T>(topic: string, bytes: number, steps: Steps<T>): Promise<T> {
    return new Promise((resolve, reject) => {
      const backlog = this.backlogs.get(topic) ?? { tasks: [], bytes: 0 };
      if (backlog.bytes >= this.maxWaitingBytes) {
        throw new MessageError('TOO_MANY_REQUESTS', `${backlog.bytes} B of ${topic} are waiting to be decompressed`, {
          hint: 'retry later',
        });
      }
      const runStep = (): boolean => {
        try {
          const step = steps.next();
          if (step.done === true) resolve(step.value);
          return step.done === true;
        } catch (error) {
          reject(error as Error);
          return true;
        }
      };
      backlog.tasks.push({ bytes, runStep });
      backlog.bytes += bytes;
      if (this.backlogs.size === 0) this.slice.afterwards(() => this.runSlice());
      this.backlogs.set(topic, backlog);
    });
  }

  private runSlice(): void {
    const { slice } = this;
    slice.begin();
    for (const [topic, backlog] of this.backlogs) {
      const isTurnOver = this.runTurn(backlog);
      if (isTurnOver) this.backlogs.delete(topic);
      if (backlog.tasks.length > 0) this.backlogs.set(topic, backlog);
      if (slice.isUsedUp()) break;
    }
    if (this.backlogs.size > 0) slice.afterwards(() => this.runSlice());
  }

  /** @returns false if its task cannot be paused, and so must continue in the next slice */
  private runTurn(backlog: Backlog): boolean {
    const { paused, slice } = this;
    do {
      const task = backlog.tasks[0] as Task;
      paused.delete(task);
      while (!task.runStep()) {
        if (!slice.isUsedUp()) continue;
        if (paused.size < MAX_PAUSED) paused.add(task);
        return paused.has(task);
      }
      backlog.tasks.shift();
      backlog.bytes -= task.bytes;
    } while (backlog.tasks.length > 0 && paused.size < MAX_PAUSED && !slice.isUsedUp());
    return true;
  }
}
