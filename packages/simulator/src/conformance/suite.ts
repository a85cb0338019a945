import { codeOf, type Host } from '@batonmq/host';
import { sleep } from '@batonmq/host/internals';

/** The environment of one conformance test. */
export interface HostUnderTest {
  readonly host: Host;
  /** Another host of the same network; may be the same one. */
  readonly peer: Host;
  /** The address at which the peer can reach the host. */
  readonly address: string;
  /** An empty directory for files, absolute. */
  readonly directory: string;
  /** Runs the simulation until the promise settles. A real host just returns the promise. */
  drive<T>(promise: Promise<T>): Promise<T>;
  dispose(): Promise<void> | void;
}

/** Creates a fresh environment for each test. */
export type MakeHost = () => Promise<HostUnderTest>;
/** Defines a test. Compatible with `it` from Jest, Mocha and node:test. */
export type It = (name: string, run: () => Promise<void>) => unknown;

/** Defines a test that gets a fresh host. */
export function hostTest(it: It, makeHost: MakeHost, name: string, run: (under: HostUnderTest) => Promise<void>): void {
  it(name, async () => {
    const under = await makeHost();
    try {
      await under.drive(run(under));
    } finally {
      await under.dispose();
    }
  });
}

/** Fails the test when two plain values differ. */
export function same(actual: unknown, expected: unknown, what: string): void {
  const got = textOfPlain(actual);
  const wanted = textOfPlain(expected);
  if (got !== wanted) throw new Error(`${what}: expected ${wanted}, got ${got}`);
}

export function isTrue(condition: boolean, what: string): void {
  if (!condition) throw new Error(`expected: ${what}`);
}

export function fails(code: string, what: string, call: () => unknown): void {
  try {
    call();
  } catch (error) {
    return same(codeOf(error), code, `code of the error of ${what}`);
  }
  throw new Error(`${what}: expected an error ${code}, got none`);
}

export async function rejects(code: string, what: string, promise: Promise<unknown>): Promise<void> {
  const outcome = await promise.then(
    () => 'no error',
    (error: unknown) => codeOf(error),
  );
  same(outcome, code, `code of the error of ${what}`);
}

/** Polls until the condition holds. Times out after ten seconds. */
export async function eventually(host: Host, condition: () => boolean, what: string): Promise<void> {
  const deadline = host.clock.monotonicMs() + 10_000;
  while (!condition()) {
    if (host.clock.monotonicMs() > deadline) throw new Error(`timed out waiting for: ${what}`);
    await sleep(host.timers, 2);
  }
}

const { imul } = Math;

/** Deterministic pseudo-random bytes, so that shifted or reordered data is detected. */
export function pattern(length: number, seed = 1): Buffer {
  const bytes = Buffer.allocUnsafe(length);
  let x = seed;
  for (let at = 0; at < length; at++) {
    x = (imul(x, 1103515245) + 12345) | 0;
    bytes[at] = x >>> 16;
  }
  return bytes;
}

function textOfPlain(value: unknown): string {
  if (Buffer.isBuffer(value)) return value.length > 64 ? `${value.length} B` : value.toString('hex');
  return JSON.stringify(value) ?? 'undefined';
}
