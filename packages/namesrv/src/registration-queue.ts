import type { Steps, TaskScheduler } from '@batonmq/host/internals';
import type { Response } from '@batonmq/remoting';

type MaybeAsyncResponse = Response | Promise<Response>;

/** Applies each group's registrations in arrival order, even though a large one spans many event-loop ticks. */
export class RegistrationQueue {
  /** The last queued registration of each group. */
  private readonly inProgress = new Map<string, Promise<unknown>>();

  constructor(private readonly scheduler: TaskScheduler) {}

  /** @returns the response; resolves to undefined if the registration was cancelled */
  enqueue(
    group: string,
    steps: Steps<MaybeAsyncResponse>,
    isWanted: () => boolean,
  ): MaybeAsyncResponse | Promise<Response | undefined> {
    const before = this.inProgress.get(group);
    if (before !== undefined) {
      return this.track(
        group,
        before.then(() => this.scheduler.run(steps, isWanted)),
      );
    }
    const first = steps.next();
    return first.done === true ? first.value : this.track(group, this.scheduler.run(steps, isWanted));
  }

  private async track(group: string, work: Promise<MaybeAsyncResponse | undefined>): Promise<Response | undefined> {
    const settled = work.catch(() => {});
    this.inProgress.set(group, settled);
    void settled.then(() => {
      if (this.inProgress.get(group) === settled) this.inProgress.delete(group);
    });
    return work;
  }
}
