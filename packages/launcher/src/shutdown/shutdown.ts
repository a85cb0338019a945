import { codeOf, textOf } from '@batonmq/host';
import { running } from './running';
import { requestStop } from './stop-request';

export interface ShutdownOptions {
  /** The program's `operatorPort`, polled before and after the signal. */
  readonly operatorPort: number | undefined;
  /** Total polling timeout. The program is stopped even if it expires. */
  readonly timeoutMs: number;
  /**
   * Leaves the signal to the caller. A Kubernetes preStop hook needs this: it is killed, and reported as failed, if the
   * container's program exits first.
   */
  readonly waitOnly?: boolean | undefined;
}

const PAUSE_MS = 250;
const RESPONSE_MS = 2000;

/**
 * Implements `mqshutdown`. With an operator port, waits for `/isSafeToStop` before sending SIGTERM and returns when the
 * program is no longer ready.
 * @param print prints one line
 * @returns the exit code: 1 if the program is not running or could not be signalled, or if `waitOnly` timed out
 */
export async function shutDown(
  program: string,
  { operatorPort, timeoutMs, waitOnly }: ShutdownOptions,
  print: (line: string) => void,
): Promise<number> {
  const pids = running(program);
  if (pids.length === 0) {
    print(`No ${program} running.`);
    return 1;
  }

  const untilMs = performance.now() + timeoutMs;
  if (operatorPort !== undefined) {
    const problem = await waitFor(`http://127.0.0.1:${operatorPort}/isSafeToStop`, (code) => code !== 503, untilMs);
    if (waitOnly) {
      print(problem === undefined ? `${program} is safe to stop` : `Timed out: ${problem}`);
      return problem === undefined ? 0 : 1;
    }
    if (problem !== undefined) print(`Timed out; stopping anyway: ${problem}`);
  }

  let failed = false;
  for (const pid of pids) {
    print(`The ${program}(${pid}) is running...`);
    try {
      await requestStop(pid);
      print(`Send shutdown request to ${program}(${pid}) OK`);
    } catch (error) {
      failed = true;
      print(`Cannot stop ${program}(${pid}): ${textOf(error)}`);
    }
  }

  if (failed) return 1;
  if (operatorPort === undefined) return 0;
  const busy = await waitFor(`http://127.0.0.1:${operatorPort}/readyz`, (code) => code !== 200, untilMs);
  print(busy === undefined ? `${program} stopped serving` : `${program} still serves`);
  return 0;
}

/**
 * Polls until the status is accepted or the connection is refused.
 * @returns the last response text on timeout
 */
async function waitFor(url: string, isGood: (code: number) => boolean, untilMs: number): Promise<string | undefined> {
  for (;;) {
    let text = 'no response';
    try {
      const response = await fetch(url, { signal: AbortSignal.timeout(RESPONSE_MS) });
      text = (await response.text()).trim();
      if (isGood(response.status)) return undefined;
    } catch (error) {
      // The port is not configured, or the process has exited.
      if (codeOf((error as Error).cause) === 'ECONNREFUSED') return undefined;
    }
    if (performance.now() >= untilMs) return text;
    await new Promise((resolve) => setTimeout(resolve, PAUSE_MS));
  }
}
