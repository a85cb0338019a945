import { BatonError, codeOf, errorFields } from './errors';
import type { Cancel, FixedText, Host, Timers } from './host';
import { sleep } from './sleep';

/** Thrown into work that has outlived its {@link Scope}. */
class ScopeEnded extends BatonError<'SCOPE_ENDED'> {}

/** Whether `error` only says that a scope has ended, which is not a failure. */
export const isScopeEnded = (error: unknown): boolean => codeOf(error) === 'SCOPE_ENDED';

/**
 * The lifetime of a role, such as master of one epoch or leader of one term. It owns the role's timers, listeners and
 * waits, and `end` cancels them all, so that nothing acts for a role that is over.
 * @example
 * const scope = new Scope(host, 'master of epoch 7');
 * scope.timers.every(200, check);
 * scope.onEnd(store.onArrival(wake));
 * scope.spawn('upload', async () => commit(await scope.wait(upload())));
 * scope.end();
 */
export class Scope {
  /** Like the Host's timers, but no task runs after the end. */
  readonly timers: Timers;
  private readonly cleanups = new Set<() => void>();
  private ended = false;

  /** @param name what has ended, for error messages and logs */
  constructor(
    private readonly host: Pick<Host, 'timers' | 'log'>,
    readonly name: string,
  ) {
    const { timers } = host;
    this.timers = {
      after: (delayMs, task) => {
        const cancel = this.own(
          timers.after(delayMs, () => {
            cancel();
            task();
          }),
        );
        return cancel;
      },
      every: (periodMs, task, firstMs) => this.own(timers.every(periodMs, task, firstMs)),
      endOfTick: (task) => timers.endOfTick(() => this.ended || task()),
    };
  }

  /** Whether `end` has been called. */
  get hasEnded(): boolean {
    return this.ended;
  }

  /** Runs the cleanups, newest first. One that throws is logged and does not stop the others. Idempotent. */
  end(): void {
    if (this.ended) return;
    this.ended = true;
    for (const cleanup of [...this.cleanups].reverse()) {
      try {
        if (this.cleanups.delete(cleanup)) cleanup();
      } catch (error) {
        this.host.log.error({ scope: this.name, ...errorFields(error) }, 'a cleanup failed');
      }
    }
  }

  /**
   * Runs `cleanup` at the end, or now if the scope has ended.
   * @returns removes the cleanup without running it
   */
  onEnd(cleanup: () => void): Cancel {
    // A function of its own, so that the same cleanup can be registered twice.
    const entry = (): void => cleanup();
    if (this.ended) cleanup();
    else this.cleanups.add(entry);
    return () => void this.cleanups.delete(entry);
  }

  /** A scope that ends with this one, or earlier. */
  child(name: string): Scope {
    const child = new Scope(this.host, name);
    child.onEnd(this.onEnd(() => child.end()));
    return child;
  }

  /** @throws BatonError SCOPE_ENDED */
  throwIfEnded(): void {
    if (this.ended) throw new ScopeEnded('SCOPE_ENDED', `no longer ${this.name}`);
  }

  /**
   * Settles like `work`, which is not itself interrupted. Another microtask can end the scope before the caller
   * resumes, so call `throwIfEnded` before a step that would then be unsafe.
   * @throws BatonError SCOPE_ENDED as soon as the scope ends
   */
  wait<T>(work: Promise<T> | T): Promise<T> {
    return new Promise((resolve, reject) => {
      const forget = this.onEnd(() => reject(new ScopeEnded('SCOPE_ENDED', `no longer ${this.name}`)));
      void Promise.resolve(work).then(resolve, reject).finally(forget);
    });
  }

  /** @throws BatonError SCOPE_ENDED as soon as the scope ends */
  sleep(delayMs: number): Promise<void> {
    return this.wait(sleep(this.timers, delayMs));
  }

  /** Runs `task` in the background, unless the scope has ended. A failure before the end is logged as a warning. */
  spawn<Text extends string>(what: FixedText<Text>, task: () => Promise<unknown>): void {
    if (this.ended) return;
    task().catch((error: unknown) => {
      if (!this.ended) this.host.log.warn({ ...errorFields(error) }, `failed to ${what}` as FixedText<Text>);
    });
  }

  private own(cancel: Cancel): Cancel {
    const forget = this.onEnd(cancel);
    return () => {
      forget();
      cancel();
    };
  }
}
