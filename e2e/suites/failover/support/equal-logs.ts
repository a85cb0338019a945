import { readFileSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { AdminQueries } from '../../../harness/admin-queries';
import { eventually } from '../../../harness/deadline';

export interface Replica {
  readonly address: string;
  readonly store: string;
}

/**
 * Waits until the commit logs of replicas are the same, byte by byte; nothing may be written any more.
 * @returns their end
 */
export async function equalLogs(replicas: readonly Replica[], limitMs = 60_000): Promise<number> {
  const queries = new AdminQueries();
  try {
    return await eventually(limitMs, 'equal logs', async () => {
      const ends = await Promise.all(replicas.map(({ address }) => queries.logEnd(address)));
      const end = ends[0] as number;
      if (new Set(ends).size > 1) throw new Error(`they end at ${ends.join()}`);
      const [first, ...others] = replicas.map(({ store }) => logOf(store, end));
      return others.every((log) => log.equals(first as Buffer)) ? end : undefined;
    });
  } finally {
    await queries.stop();
  }
}

function logOf(store: string, end: number): Buffer {
  const files = readdirSync(join(store, 'commitlog'))
    .filter((name) => Number(name) < end)
    .sort();
  const read = (name: string): Buffer => readFileSync(join(store, 'commitlog', name)).subarray(0, end - Number(name));
  return Buffer.concat(files.map(read));
}
