import { readFileSync } from 'node:fs';
import type { ServerProcess } from './deployment';

/** The process ids with which a supervised child has logged its startup, oldest first. */
export const pidsOf = ({ output }: ServerProcess, instance: string): number[] =>
  output
    .split('\n')
    .filter((line) => line.includes(`"instance":"${instance}"`) && line.endsWith('"msg":"started"}'))
    .map((line) => Number(/"pid":(\d+)/.exec(line)?.[1]));

/** False also for an orphan that has exited, but that the init process of a container does not reap. */
export function isRunning(pid: number): boolean {
  try {
    process.kill(pid, 0);
    return process.platform !== 'linux' || !/^State:\s+Z/m.test(readFileSync(`/proc/${pid}/status`, 'utf8'));
  } catch {
    return false;
  }
}
