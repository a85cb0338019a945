/** Multiplies all timeouts. They only catch hangs, and a loaded machine can be seven times slower. */
export const TIMEOUT_FACTOR = 8;

/** A wait timed out. */
class DeadlineError extends Error {
  override readonly name = 'DeadlineError';
}

/** Awaits a promise. @throws DeadlineError after `limitMs` times the timeout factor */
export async function within<T>(limitMs: number, what: string, promise: Promise<T>): Promise<T> {
  let timer: NodeJS.Timeout | undefined;
  const late = new Promise<never>((_, reject) => {
    const late = (): void => reject(new DeadlineError(`${what}: not within ${limitMs * TIMEOUT_FACTOR} ms`));
    timer = setTimeout(late, limitMs * TIMEOUT_FACTOR);
  });
  try {
    return await Promise.race([promise, late]);
  } finally {
    clearTimeout(timer);
  }
}

/**
 * Polls `probe` until it returns something other than undefined or false. Exceptions are retried.
 * @throws DeadlineError after `limitMs` times the timeout factor, with the last exception's message
 */
export async function eventually<T>(
  limitMs: number,
  what: string,
  probe: () => Promise<T | undefined | false> | T | undefined | false,
  everyMs = 50,
): Promise<T> {
  const end = performance.now() + limitMs * TIMEOUT_FACTOR;
  let reason = '';
  while (true) {
    try {
      const response = await probe();
      if (response !== undefined && response !== false) return response;
    } catch (error) {
      reason = `; last: ${error instanceof Error ? error.message : String(error)}`;
    }
    if (performance.now() >= end) {
      throw new DeadlineError(`${what}: not within ${limitMs * TIMEOUT_FACTOR} ms${reason}`);
    }
    await new Promise((resolve) => setTimeout(resolve, everyMs));
  }
}
