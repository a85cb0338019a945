import type { Network, TimeOwner, Timers } from './host';

/** A long-running task that yields every few milliseconds. */
export type Steps<T> = Generator<undefined, T, undefined>;

/**
 * Steps that can also wait, with `awaitInSteps`. Run them with a {@link TaskScheduler}, which awaits what they yield.
 */
export type WaitingSteps<T> = Generator<Promise<void> | undefined, T, undefined>;

interface Task {
  /** @returns true when the task is finished */
  runStep(): boolean;
  /** What the last step has yielded. */
  awaited?: Promise<void> | undefined;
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
  run<T>(steps: WaitingSteps<T>, isWanted: () => boolean = () => true): Promise<T | undefined> {
    return new Promise((resolve, reject) => {
      const runStep = (): boolean => {
        try {
          const step = isWanted() ? steps.next() : { done: true as const, value: undefined };
          if (step.done === true) resolve(step.value);
          else task.awaited = step.value;
          return step.done === true;
        } catch (error) {
          reject(error as Error);
          return true;
        }
      };
      const task: Task = { runStep };
      this.queue.push(task);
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
    /** @returns whether the task's next step can run now */
    const step = (): boolean => {
      if (work.runStep()) this.next();
      else if (work.awaited === undefined) return true;
      else void work.awaited.then(() => this.runStep(work));
      return false;
    };
    if (share?.network.timeShares === undefined) this.timers.after(0, () => step() && this.runStep(work));
    else share.network.timeShares.run(share.owner, step);
  }
}

/** Runs all steps synchronously and returns the result. @throws Error if a step waits, which could never end */
export function runToCompletion<T>(steps: WaitingSteps<T>): T {
  for (;;) {
    const step = steps.next();
    if (step.done === true) return step.value;
    if (step.value !== undefined) throw new Error('expected steps that do not wait; run these with a TaskScheduler');
  }
}

/** Resolves after pending I/O has been handled. A long asynchronous loop awaits it between its parts. */
export const yieldToEventLoop = (timers: Pick<Timers, 'endOfTick'>): Promise<void> =>
  new Promise((resolve) => timers.endOfTick(resolve));

/** Runs the first step at once, and each further one in a tick of its own. */
export async function runInTicks<T>(timers: Pick<Timers, 'endOfTick'>, steps: Steps<T>): Promise<T> {
  for (let step = steps.next(); ; step = steps.next()) {
    if (step.done === true) return step.value;
    await yieldToEventLoop(timers);
  }
}

/** Like `await`, within a task: yields until a promise has settled, and not for a value. @throws its reason */
export function* awaitInSteps<T>(promise: T | Promise<T>): WaitingSteps<T> {
  if (typeof (promise as Promise<T> | undefined)?.then !== 'function') return promise as T;
  let outcome: PromiseSettledResult<T> | undefined;
  const ended = Promise.allSettled([promise]).then(([settled]) => {
    outcome = settled;
  });
  while (outcome === undefined) yield ended;
  if (outcome.status === 'rejected') throw outcome.reason;
  return outcome.value;
}
