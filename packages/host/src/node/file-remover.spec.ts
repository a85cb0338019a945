import { randomBytes } from 'node:crypto';
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { FileRemover } from './file-remover';

const LARGE = 16 << 20;
const onPosix = process.platform === 'win32' ? it.skip : it;

onPosix('removes names at once, and frees the files in the background', async () => {
  const root = mkdtempSync(join(tmpdir(), 'remover-'));
  const remover = new FileRemover();
  const writeAndRemove = (bytes: number): void => {
    writeFileSync(join(root, 'file'), randomBytes(bytes), { flush: true });
    remover.remove(join(root, 'file'));
    expect(readdirSync(root)).toEqual([]);
  };
  remover.remove(join(root, 'missing'));
  expect(remover.pendingBytes(root)).toBe(0);
  // More small files than may wait.
  for (let i = 0; i < 100; i++) writeAndRemove(4096);
  expect(remover.pendingBytes(root)).toBeGreaterThan(0);
  writeAndRemove(LARGE);
  writeAndRemove(LARGE);
  expect(remover.pendingBytes(root)).toBeGreaterThanOrEqual(2 * LARGE);
  while (remover.pendingBytes(root) > 0) await nextTurn();
  rmSync(root, { recursive: true });
});

onPosix('frees the file that a rename replaces in the background', async () => {
  const root = mkdtempSync(join(tmpdir(), 'remover-'));
  const remover = new FileRemover();
  writeFileSync(join(root, 'file'), randomBytes(8192), { flush: true });
  writeFileSync(join(root, 'file.new'), 'new');
  remover.rename(join(root, 'file.new'), join(root, 'file'));
  expect(readFileSync(join(root, 'file'), 'utf8')).toBe('new');
  expect(remover.pendingBytes(root)).toBeGreaterThanOrEqual(8192);
  while (remover.pendingBytes(root) > 0) await nextTurn();
  rmSync(root, { recursive: true });
});
