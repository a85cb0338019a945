import { setTimeout as sleep } from 'node:timers/promises';

interface Freshness {
  /** How long a value is used without reading it again. */
  readonly freshMs: number;
  /** It is also fresh for this multiple of the time that reading took, which limits the load on a large cluster. */
  readonly costFactor?: number;
}

/** How long a request waits for a new value if there is an older one. */
const WAIT_MS = 200;
/** A value is not shown for longer than this after it should have been read again. */
const MAX_STALE_MS = 60_000;

/** A value that is read on demand, once for all callers. While a read is slow, callers get the previous value. */
export class Cached<T> {
  private current: { readonly value: T; readonly freshUntilMs: number } | undefined;
  private previous: T | undefined;
  private loading: Promise<T> | undefined;

  /** @param read gets the last value that it returned */
  constructor(
    private readonly read: (previous: T | undefined) => Promise<T>,
    private readonly freshness: Freshness,
    private readonly nowMs: () => number = () => performance.now(),
  ) {}

  /** Waits for the read only if there is no usable value. */
  async get(): Promise<T> {
    return (await this.peek()) ?? this.loading ?? this.reload();
  }

  /** Like `get`, but resolves to undefined instead of waiting. */
  async peek(): Promise<T | undefined> {
    const { current } = this;
    const staleMs = this.nowMs() - (current?.freshUntilMs ?? -Infinity);
    if (staleMs < 0) return current?.value;
    return Promise.race([
      this.loading ?? this.reload(),
      sleep(WAIT_MS, staleMs < MAX_STALE_MS ? current?.value : undefined),
    ]);
  }

  /** The next call waits for a read that starts after this one. */
  invalidate(): void {
    this.current = undefined;
    this.loading = undefined;
  }

  private reload(): Promise<T> {
    const startMs = this.nowMs();
    const loading: Promise<T> = this.read(this.previous).then(
      (value) => {
        if (this.loading !== loading) return value;
        const { freshMs, costFactor = 0 } = this.freshness;
        const nowMs = this.nowMs();
        this.current = { value, freshUntilMs: nowMs + Math.max(freshMs, costFactor * (nowMs - startMs)) };
        this.previous = value;
        this.loading = undefined;
        return value;
      },
      (error: unknown) => {
        // The user may have lost the permission to see the old value.
        if (this.loading === loading) this.invalidate();
        throw error;
      },
    );
    this.loading = loading;
    return loading;
  }
}
