import type { Network, TimeOwner, Timers } from './host';

/** A long-running task that yields every few milliseconds. */
export type Steps<T> = Generator<undefined, T, undefined>;

interface Task {
  /** @returns true when the task is finished */
  runStep(): boolean;
}

/** Runs long tasks in FIFO order, one step per event-loop tick, so that they do not block other requests. */
export class TaskScheduler {
  private readonly queue: Task[] = [];
  private isWorking = false;

  /**
   * @param share where users take turns, the steps fill this owner's turns instead. Use it for work that a request
   * waits for: one short step per tick is next to no time while others fill the ticks
   */
  constructor(
    private readonly timers: Pick<Timers, 'after'>,
    private readonly share?: { readonly network: Pick<Network, 'timeShares'>; readonly owner: TimeOwner },
  ) {}

  /**
   * Queues a task.
   * @param isWanted checked before each step; false cancels the task
   * @returns the task's result, or undefined if cancelled. Rejects if the task throws
   */
  run<T>(steps: Steps<T>, isWanted: () => boolean = () => true): Promise<T | undefined> {
    return new Promise((resolve, reject) => {
      const runStep = (): boolean => {
        try {
          const step = isWanted() ? steps.next() : { done: true as const, value: undefined };
          if (step.done === true) resolve(step.value);
          return step.done === true;
        } catch (error) {
          reject(error as Error);
          return true;
        }
      };
      this.queue.push({ runStep });
      if (!this.isWorking) this.next();
    });
  }

  private next(): void {
    const first = this.queue.shift();
    this.isWorking = first !== undefined;
    if (first !== undefined) this.runStep(first);
  }

  private runStep(work: Task): void {
    const { share } = this;
    if (share?.network.timeShares === undefined) {
      this.timers.after(0, () => (work.runStep() ? this.next() : this.runStep(work)));
    } else {
      share.network.timeShares.run(share.owner, () => (work.runStep() ? this.next() : true));
    }
  }
}

/** Runs all steps synchronously and returns the result. */
export function runToCompletion<T>(steps: Steps<T>): T {
  for (;;) {
    const step = steps.next();
    if (step.done === true) return step.value;
  }
}

/** Resolves after pending I/O has been handled. A long asynchronous loop awaits it between its parts. */
export const yieldToEventLoop = (timers: Pick<Timers, 'endOfTick'>): Promise<void> =>
  new Promise((resolve) => timers.endOfTick(resolve));
