import { spawn } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { LevelStorage } from '../src/index';

/**
 * A child process that appends, truncates and compacts, and prints what is durable. It is killed at a random time;
 * everything it printed must be recovered.
 */
const child = `
const { readFileSync } = require('node:fs');
const { transformSync } = require('@swc/core');
require.extensions['.ts'] = (module, path) => {
  const options = { jsc: { parser: { syntax: 'typescript' }, target: 'esnext' }, module: { type: 'commonjs' } };
  module._compile(transformSync(readFileSync(path, 'utf8'), options).code, path);
};
const { LevelStorage } = require(process.argv[1] + '/src/storage/level.ts');
(async () => {
  const storage = new LevelStorage(process.argv[2]);
  const { hardState, base, entries } = await storage.open();
  let last = base.index + entries.length;
  let from = base.index;
  for (let term = hardState.term + 1; ; term++) {
    const cut = Math.max(from, last - (term % 7 === 0 ? 3 : 0));
    const count = 1 + (term % 20);
    const fresh = Array.from({ length: count }, (_, i) => ({ index: cut + 1 + i, term, kind: 'data', data: Buffer.alloc(200, term) }));
    last = cut + count;
    const point = { index: last, term };
    const compaction = term % 11 === 0 ? { base: point, snapshot: { ...point, data: Buffer.alloc(30000, term) } } : {};
    if (term % 11 === 0) from = last;
    await storage.write({ hardState: { term, votedFor: 'n' + term }, truncateAfter: cut, entries: fresh, ...compaction });
    process.stdout.write(term + ' ' + last + '\\n');
  }
})();
`;

it('keeps what it acknowledged through kill -9, whole batches only', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'raft-kill-'));
  const root = join(__dirname, '..');
  for (let round = 0; round < 6; round++) {
    const args = ['--conditions=@batonmq/source', '-e', child, root, join(directory, 'log')];
    const process_ = spawn(process.execPath, args, { cwd: root, stdio: ['ignore', 'pipe', 'inherit'] });
    let said = '';
    await new Promise<void>((resolve) => {
      process_.stdout.once('data', () => setTimeout(() => process_.kill('SIGKILL'), 100 + Math.random() * 300));
      process_.stdout.on('data', (bytes: Buffer) => {
        said += String(bytes);
      });
      process_.on('close', () => resolve());
    });
    const lines = said.split('\n');
    const [term = 0, last = 0] = (lines[lines.length - 2] ?? '').split(' ').map(Number);
    const storage = new LevelStorage(join(directory, 'log'));
    const { hardState, base, entries, snapshot } = await storage.open();
    await storage.close();
    expect(hardState.term).toBeGreaterThanOrEqual(term);
    expect(hardState.votedFor).toBe(`n${hardState.term}`);
    // The batch after the last acknowledged one may be there, whole.
    if (hardState.term === term) expect(base.index + entries.length).toBe(last);
    expect(base.index).toBe(snapshot?.index ?? 0);
    if (snapshot !== undefined) expect(snapshot.data.equals(Buffer.alloc(30_000, snapshot.term))).toBe(true);
    if (base.term === hardState.term) {
      expect(entries).toHaveLength(0);
    } else {
      expect(entries[entries.length - 1]?.term).toBe(hardState.term);
      expect(entries.filter((entry) => entry.term === hardState.term)).toHaveLength(1 + (hardState.term % 20));
    }
  }
  rmSync(directory, { recursive: true, force: true });
});
