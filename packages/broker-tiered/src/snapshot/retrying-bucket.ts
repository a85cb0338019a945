import { codeOf, textOf, type Host } from '@batonmq/host';
import { Backoff } from '@batonmq/host/internals';
import { Bucket } from '../bucket';
import { TieredError } from '../errors';
import type { JobInput, JobName, JobOutput } from '../jobs/jobs';
import type { TieredSettings } from '../keys';

/** How long one request is repeated. */
const RETRY_MINUTES = 5;
const DELAY_MS = { min: 500, max: 10_000 };

/** Told of each failure after which the request is repeated, and of the time until then. */
export type OnRetry = (error: TieredError, delayMs: number) => void;

/**
 * A bucket that repeats requests after temporary failures. A restore needs this, because nothing else would repeat its
 * work. Only for reading: an upload gives its bytes away.
 */
export class RetryingBucket extends Bucket {
  /** Each ends one wait for a retry early. */
  private readonly wakeUps = new Set<() => void>();

  constructor(
    host: Host,
    settings: TieredSettings,
    group: { readonly brokerClusterName: string; readonly brokerName: string },
    private readonly onRetry?: OnRetry,
  ) {
    super(host, settings, group);
  }

  override close(): void {
    super.close();
    for (const wakeUp of this.wakeUps) wakeUp();
  }

  protected override async request<Name extends JobName>(
    what: string,
    job: Name,
    input: JobInput<Name>,
  ): Promise<JobOutput<Name>> {
    const { clock, random } = this.host;
    const backoff = new Backoff(DELAY_MS, random);
    let giveUpMs: number | undefined;
    for (;;) {
      try {
        return await super.request(what, job, input);
      } catch (error) {
        if (codeOf(error) !== 'TIERED_UNAVAILABLE') throw error;
        giveUpMs ??= clock.monotonicMs() + RETRY_MINUTES * 60_000;
        if (clock.monotonicMs() >= giveUpMs) throw gaveUp(error);
        const delayMs = backoff.next();
        this.onRetry?.(error as TieredError, delayMs);
        await this.wait(delayMs);
      }
    }
  }

  private wait(delayMs: number): Promise<void> {
    return new Promise((resolve) => {
      const wakeUp = (): void => {
        cancel();
        this.wakeUps.delete(wakeUp);
        resolve();
      };
      const cancel = this.host.timers.after(delayMs, wakeUp);
      this.wakeUps.add(wakeUp);
    });
  }
}

const gaveUp = (cause: unknown): TieredError =>
  new TieredError('TIERED_UNAVAILABLE', `still failing after ${RETRY_MINUTES} minutes: ${textOf(cause)}`, {
    cause,
    hint: 'check the object store, or raise objectStoreTimeout for a slow link; then restore into an empty directory',
  });
