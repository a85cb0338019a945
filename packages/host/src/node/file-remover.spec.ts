import { randomBytes } from 'node:crypto';
import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { FileRemover } from './file-remover';

const LARGE = 16 << 20;
const onPosix = process.platform === 'win32' ? it.skip : it;

onPosix('removes names at once, and frees large files in the background', async () => {
  const root = mkdtempSync(join(tmpdir(), 'remover-'));
  const remover = new FileRemover();
  const writeAndRemove = (bytes: number): void => {
    writeFileSync(join(root, 'file'), randomBytes(bytes), { flush: true });
    remover.remove(join(root, 'file'));
    expect(readdirSync(root)).toEqual([]);
  };
  remover.remove(join(root, 'missing'));
  writeAndRemove(1000);
  expect(remover.pendingBytes(root)).toBe(0);
  writeAndRemove(LARGE);
  writeAndRemove(LARGE);
  expect(remover.pendingBytes(root)).toBeGreaterThanOrEqual(2 * LARGE);
  while (remover.pendingBytes(root) > 0) await nextTurn();
  rmSync(root, { recursive: true });
});
