import { MemoryDisk } from '@batonmq/simulator';
import { withPowerLosses } from '../../test/power-loss';
import { configuration } from '../../test/samples';
import { readSnapshotFile, writeSnapshotFile } from './snapshot-file';

const PATH = '/backup';
const IMAGE = { group: 'g', index: 7, term: 2, data: Buffer.from('state'), configuration: configuration(1, ['n1']) };

it('replaces the previous file atomically and durably', async () => {
  await withPowerLosses({
    prepare: (files) => files.replace(PATH, 'previous'),
    change: (files) => writeSnapshotFile(files, PATH, IMAGE),
    check(files, isComplete) {
      const isReplaced = String(files.readAll(PATH)) !== 'previous';
      if (isComplete || isReplaced) expect(readSnapshotFile(files, PATH)).toEqual(IMAGE);
    },
  });
});

it('keeps the previous file if the sync fails', async () => {
  const disk = new MemoryDisk();
  disk.set(PATH, Buffer.from('previous'));
  disk.failSyncs();

  await expect(writeSnapshotFile(disk.boot(), PATH, IMAGE)).rejects.toMatchObject({ code: 'FILE_IO' });

  expect(String(disk.content(PATH))).toBe('previous');
});

it('keeps nothing of a longer temporary file that a crash has left', async () => {
  const files = new MemoryDisk().boot();
  files.replace(`${PATH}.tmp`, Buffer.alloc(1000));

  await writeSnapshotFile(files, PATH, IMAGE);

  expect(readSnapshotFile(files, PATH)).toEqual(IMAGE);
});

it('closes the files that it writes and reads', async () => {
  const files = new MemoryDisk().boot();
  const { open } = files;
  const close = jest.fn();
  files.open = (path, mode) => ({ ...open(path, mode), close });

  await writeSnapshotFile(files, PATH, IMAGE);
  readSnapshotFile(files, PATH);

  expect(close).toHaveBeenCalledTimes(2);
});

it.each([
  ['BMQRAFT1', 'BMQRAFT2'],
  ['"index":7', '"index":8'],
])('rejects a file in which %s has become %s', async (before, after) => {
  const disk = new MemoryDisk();
  await writeSnapshotFile(disk.boot(), PATH, IMAGE);
  const bytes = disk.content(PATH) as Buffer;

  bytes.write(after, bytes.indexOf(before));

  expect(() => readSnapshotFile(disk.boot(), PATH)).toThrow(expect.objectContaining({ code: 'CORRUPT' }));
});
