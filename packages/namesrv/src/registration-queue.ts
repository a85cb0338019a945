import type { Steps, TaskScheduler } from '@batonmq/host/internals';
import type { Response } from '@batonmq/remoting';

type MaybeAsyncResponse = Response | Promise<Response>;

/**
 * The result of a registration that is in the route table. The response is wrapped so that the queue does not await it:
 * a slave's response may wait for the registration of its master, which is behind it in the queue.
 */
interface Applied {
  readonly response: MaybeAsyncResponse;
}

function* applying(steps: Steps<MaybeAsyncResponse>): Steps<Applied> {
  return { response: yield* steps };
}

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
    const run = () => this.scheduler.run(applying(steps), isWanted);
    const before = this.inProgress.get(group);
    if (before !== undefined) return this.track(group, before.then(run));

    const first = steps.next();
    return first.done === true ? first.value : this.track(group, run());
  }

  private async track(group: string, work: Promise<Applied | undefined>): Promise<Response | undefined> {
    const settled = work.catch(() => {});
    this.inProgress.set(group, settled);
    void settled.then(() => {
      if (this.inProgress.get(group) === settled) this.inProgress.delete(group);
    });
    return (await work)?.response;
  }
}
