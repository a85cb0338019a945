// The workloads run on the simulator's host. This checks that the Node.js host adds no work to the calls that they
// count.
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { nodeHost, silentLog } from '@batonmq/host';
import { KIB, after, countBuiltIns, noCosts } from './cost-meter';

const MODULES = [process.getBuiltinModule('node:fs'), process.getBuiltinModule('node:zlib')] as object[];

/** The functions of `node:fs` and `node:zlib` that `work` calls, and the bytes that it copies. */
function workOf(work: () => unknown): { calls: string[]; copiedBytes: number } {
  const costs = noCosts();
  const calls: string[] = [];
  const restores = MODULES.flatMap((module) =>
    Object.entries(Object.getOwnPropertyDescriptors(module))
      .filter(([name, { value, writable }]) => /^[a-z]/.test(name) && typeof value === 'function' && writable)
      .map(([name]) => after(module as Record<string, () => unknown>, name, () => void calls.push(name))),
  );
  restores.push(countBuiltIns(costs));
  try {
    work();
  } finally {
    restores.forEach((restore) => restore());
  }
  return { calls, copiedBytes: costs.copiedBytes };
}

it('a write, a read and a checksum of the Node.js host are one call each, and copy nothing', () => {
  const { files, checksums } = nodeHost(silentLog);
  const directory = mkdtempSync(join(tmpdir(), 'batonmq-costs-'));
  const file = files.open(join(directory, 'log'), 'create');
  const body = Buffer.alloc(KIB);
  try {
    expect(workOf(() => file.writeSync(body, 0, KIB, 0))).toEqual({ calls: ['writeSync'], copiedBytes: 0 });
    expect(workOf(() => file.readSync(body, 0, KIB, 0))).toEqual({ calls: ['readSync'], copiedBytes: 0 });
    expect(workOf(() => checksums.crc32(body))).toEqual({ calls: ['crc32'], copiedBytes: 0 });
  } finally {
    file.close();
    rmSync(directory, { recursive: true });
  }
});
