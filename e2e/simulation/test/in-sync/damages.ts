import type { Files } from '@batonmq/host';

type Damage = (files: Files, path: string, older: Buffer | undefined) => void;

/** Changes the file in place, so that open handles see it. */
const rewriting =
  (change: (bytes: Buffer, used: number, older: Buffer | undefined) => Buffer): Damage =>
  (files, path, older) => {
    const before = Buffer.from(files.readAll(path)!);
    const bytes = change(before, before.findLastIndex((byte) => byte !== 0) + 1, older);
    const file = files.open(path, 'write');
    file.writeSync(bytes, 0, bytes.length, 0);
    file.truncateSync(bytes.length);
    file.close();
  };

/** What a disk can do to a file. `older` is its earlier content. */
export const DAMAGES: Readonly<Record<string, Damage>> = {
  'a flipped bit': rewriting((bytes, used) => bytes.fill(bytes[used >> 1]! ^ 1, used >> 1, (used >> 1) + 1)),
  'a zeroed block': rewriting((bytes, used) => bytes.fill(0, used >> 1, Math.min(bytes.length, (used >> 1) + 512))),
  truncation: rewriting((bytes, used) => bytes.subarray(0, used >> 1)),
  deletion: (files, path) => files.remove(path),
  'an older version': rewriting((bytes, _used, older) => older ?? bytes),
};
