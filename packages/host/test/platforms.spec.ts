// Runs the code paths for macOS and Windows on the current system. This does not replace a run on those systems.
import { mkdtempSync, promises, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { nodeHost, silentLog } from '../src';
import { parentDirectory } from '../src/path';
import { descriptorLimit } from '../src/node/admission';
import { retryWhileBusy } from '../src/node/retry-while-busy';

const { platform } = process;
const pretend = (value: string): void => void Object.defineProperty(process, 'platform', { value });
afterEach(() => pretend(platform));

it.each([
  ['/a/b', '/a'],
  ['/a', '/'],
  ['/a/b\\c', '/a'],
  ['broker.conf', '.'],
  ['C:\\conf\\broker.conf', 'C:\\conf'],
  ['C:\\store/config/topics.json', 'C:\\store/config'],
  ['C:\\broker.conf', 'C:\\'],
])('the parent of %s is %s', (path, parent) => expect(parentDirectory(path)).toBe(parent));

it('locks a file of its own on Windows, where a locked file cannot be opened under any name', async () => {
  const root = mkdtempSync(join(tmpdir(), 'platforms-'));
  const lock = (name: string) => nodeHost(silentLog).files.lock(join(root, name, 'lock'));
  const inode = (...names: string[]) => statSync(join(root, ...names), { bigint: true }).ino;
  await (await lock('loads-the-native-module')).release();
  pretend('win32');
  const held = await lock('a');
  expect(inode('a', '.lock.holder', 'LOCK')).not.toBe(inode('a', 'lock'));
  await expect(lock('a')).rejects.toMatchObject({ code: 'FILE_LOCKED' });
  await held.release();
  rmSync(root, { recursive: true });
});

it.each([
  ['win32', 'EPERM', 7],
  ['win32', 'ENOENT', 1],
  ['linux', 'EPERM', 1],
])('on %s, an operation that fails with %s is tried %i times', (system, code, times) => {
  pretend(system);
  const operation = jest.fn(() => {
    throw Object.assign(new Error(code), { code });
  });
  expect(() => retryWhileBusy(operation)).toThrow(code);
  expect(operation).toHaveBeenCalledTimes(times);
});

it('finds the descriptor limit without /proc', () => {
  const limit = descriptorLimit();
  pretend('darwin');
  expect(descriptorLimit()).toBe(limit);
});

it('syncs directories under Yarn, whose FileHandle cannot sync', async () => {
  const handle = await promises.open(__filename);
  const sync = jest
    .spyOn(Object.getPrototypeOf(handle), 'sync')
    .mockRejectedValue(new Error('Method not implemented.'));
  await handle.close();
  const root = mkdtempSync(join(tmpdir(), 'platforms-'));
  try {
    await expect(nodeHost(silentLog).files.syncDirs([root])).resolves.toBeUndefined();
  } finally {
    sync.mockRestore();
    rmSync(root, { recursive: true });
  }
});
