import { silentLog } from '@batonmq/host';
import { World } from '@batonmq/simulator';
import { maskBadSectors } from './bad-sectors';

const PAGE = 4096;

function disk() {
  const machine = new World({ seed: 1 }).machine('broker');
  const raw = machine.boot().files;
  for (const path of ['/a', '/b']) raw.replace(path, Buffer.alloc(3 * PAGE, 7));
  return { machine, raw, files: maskBadSectors(raw, silentLog) };
}

const page = (value: number): Buffer => Buffer.alloc(PAGE, value);

it('reads an unreadable page as zeros, and makes it readable by the first write', () => {
  const { machine, raw, files } = disk();
  machine.disk.breakSector('/a', PAGE);
  expect(files.readAll('/a')?.equals(Buffer.concat([page(7), page(0), page(7)]))).toBe(true);
  files.open('/a', 'write').writeSync(Buffer.of(1), 0, 1, PAGE);
  expect(raw.readAll('/a')?.equals(Buffer.concat([page(7), page(0).fill(1, 0, 1), page(7)]))).toBe(true);
});

it('fails if a second file is unreadable before any read has succeeded', () => {
  const { machine, files } = disk();
  const read = (path: string): number => files.open(path, 'read').readSync(page(0), 0, PAGE, 0);
  for (const path of ['/a', '/b']) machine.disk.breakSector(path, 0);
  expect(read('/a')).toBe(PAGE);
  expect(() => read('/b')).toThrow(expect.objectContaining({ code: 'FILE_UNREADABLE' }));
});
