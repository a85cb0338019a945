import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { nodeHost, silentLog, type Files } from '@batonmq/host';
import { nodeChecksums, runToCompletion } from '@batonmq/host/internals';
import { HEADER_BYTES, IndexFile } from './index-file';

let directory: string;
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'index-file-'));
});
afterEach(() => rmSync(directory, { recursive: true }));

/** Files whose syncs complete only when the test calls `endSync`. */
function slowFiles(): { files: Files; endSync: () => void } {
  const { files } = nodeHost(silentLog);
  const waiting: (() => void)[] = [];
  const open: Files['open'] = (path, mode) =>
    Object.assign(Object.create(files.open(path, mode)) as ReturnType<Files['open']>, {
      datasync: () => new Promise<void>((resolve) => waiting.push(resolve)),
    });
  const endSync = (): void => waiting.splice(0).forEach((resolve) => resolve());
  return { files: Object.assign(Object.create(files) as Files, { open }), endSync };
}

/** Found by the crash simulation (seed 1001606). */
it('a truncation during a slot sync is preserved when the sync completes', async () => {
  const { files, endSync } = slowFiles();
  const file = new IndexFile({ files, checksums: nodeChecksums }, join(directory, '20260101000000000'), 1, 10);
  const found = (hash: number): number[] => {
    const places: number[] = [];
    file.query(hash, 0, 2 ** 50, (phy) => places.push(phy) > 0);
    return places;
  };
  file.create(0, 0);
  [100, 200, 300].forEach((phy, i) => file.put(i + 1, phy, 1_000_000));
  const sealing = file.seal();
  file.truncateAbove(200);
  endSync();
  expect(await sealing).toBe(false);
  file.put(4, 200, 1_000_000);
  expect([1, 2, 3, 4].map(found)).toEqual([[100], [], [], [200]]);

  const again = file.seal();
  endSync();
  expect(await again).toBe(true);
  expect([1, 2, 3, 4].map(found)).toEqual([[100], [], [], [200]]);
  file.close();
});

it.each([
  { field: 'hash', offset: 0, value: 0 },
  { field: 'link', offset: 16, value: 0 },
  { field: 'link', offset: 16, value: 2 },
])('keeps the synced keys if a power loss has set the $field of a later entry to $value', ({ offset, value }) => {
  const host = nodeHost(silentLog);
  const path = join(directory, '20260101000000000');
  const slotCount = 2;
  const written = new IndexFile(host, path, slotCount, 10);
  written.create(0, 0);
  written.put(1, 100, 1_000_000);
  written.put(2, 200, 1_000_000);
  written.put(1, 300, 1_000_000);
  written.writeHeader();
  written.close();

  const bytes = readFileSync(path);
  const thirdEntry = HEADER_BYTES + 4 * slotCount + 3 * 20;
  bytes.writeInt32BE(value, thirdEntry + offset);
  writeFileSync(path, bytes);

  const recovered = new IndexFile(host, path, slotCount, 10);
  recovered.loadHeader();
  recovered.prepare(false);
  recovered.truncateAbove(300);
  const found: number[] = [];
  for (const hash of [1, 2]) recovered.query(hash, 0, 2 ** 50, (phy) => found.push(phy) > 0);
  expect(found).toEqual([100, 200]);
  expect(runToCompletion(recovered.verify())).toBe(true);
  recovered.close();
});
