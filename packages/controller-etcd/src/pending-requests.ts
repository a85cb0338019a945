import type { Timers } from '@batonmq/host';
import { EtcdError } from './etcd-error';

const MAX_PENDING = 10_000;

/** A caller that waits for a result. Settling it again has no effect. */
export interface Pending<Request, Result> {
  readonly request: Request;
  resolve(result: Result): void;
  reject(error: unknown): void;
}

/** A bounded queue of requests with timeouts. A request leaves the queue when it is taken or settled. */
export class PendingRequests<Request, Result> {
  private readonly queued = new Set<Pending<Request, Result>>();

  constructor(private readonly timers: Pick<Timers, 'after'>) {}

  get size(): number {
    return this.queued.size;
  }

  /** @throws EtcdError TIMEOUT; DROPPED if the queue is full */
  add(request: Request, timeoutMs: number): Promise<Result> {
    return new Promise((resolve, reject) => {
      if (this.queued.size >= MAX_PENDING) {
        throw new EtcdError('DROPPED', `${MAX_PENDING} requests are waiting for etcd`);
      }
      const settle =
        <T>(finish: (value: T) => void) =>
        (value: T): void => {
          cancel();
          this.queued.delete(pending);
          finish(value);
        };
      const pending: Pending<Request, Result> = { request, resolve: settle(resolve), reject: settle(reject) };
      const late = (): void => pending.reject(new EtcdError('TIMEOUT', `no result from etcd within ${timeoutMs} ms`));
      const cancel = this.timers.after(timeoutMs, late);
      this.queued.add(pending);
    });
  }

  /** The queued requests, oldest first. */
  peek(): Pending<Request, Result>[] {
    return [...this.queued];
  }

  /** Removes the oldest requests, for as long as `fits` returns true. */
  take(fits: (request: Request) => boolean): Pending<Request, Result>[] {
    const taken: Pending<Request, Result>[] = [];
    for (const pending of this.queued) {
      if (!fits(pending.request)) break;
      this.queued.delete(pending);
      taken.push(pending);
    }
    return taken;
  }

  rejectAll(error: unknown): void {
    for (const pending of this.peek()) pending.reject(error);
  }
}
