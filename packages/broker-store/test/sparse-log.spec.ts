import { closeSync, ftruncateSync, mkdirSync, openSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import { nodeHost, silentLog, type Host } from '@batonmq/host';
import { MAGIC_BLANK } from '@batonmq/message';
import { bodiesOf } from './check-store';
import { Fixture, message, removeTempRoots, tempRoot } from './store-fixture';

afterAll(removeTempRoots);

/** A host that counts the bytes read from the commit log. */
function countingHost(): { host: Host; readBytes(): number } {
  const host = nodeHost(silentLog);
  let bytes = 0;
  const files: Host['files'] = Object.assign(Object.create(host.files) as Host['files'], {
    open: (path: string, mode: 'read' | 'write' | 'create') => {
      const file = host.files.open(path, mode);
      if (!path.includes('commitlog')) return file;
      const readSync = file.readSync.bind(file);
      file.readSync = (...call) => {
        const got = readSync(...call);
        bytes += got;
        return got;
      };
      return file;
    },
  });
  return { host: { ...host, files }, readBytes: () => bytes };
}

it('recovery after a kill does not read the sparse range after the log end', async () => {
  const root = tempRoot();
  const options = { mappedFileSizeCommitLog: 1 << 28 };
  const first = await Fixture.open(root, options);
  await first.put(...Array.from({ length: 20 }, (_, index) => message('T', 0, `m${index}`)));
  await first.kill();
  const { host, readBytes } = countingHost();
  const second = await Fixture.open(root, options, host);
  expect(bodiesOf(second.store, 'T', 0)).toHaveLength(20);
  const known = host.files.stat(`${root}/commitlog/00000000000000000000`)?.allocatedBytes;
  if (known !== undefined) expect(readBytes()).toBeLessThan(16 << 20);
  await second.store.stop();
});

const GIB = 2 ** 30;

/** Creates sparse 1 GiB files that each contain only a blank record. */
function makeFilledLog(root: string, files: number): void {
  const blank = Buffer.alloc(8);
  blank.writeInt32BE(GIB, 0);
  blank.writeInt32BE(MAGIC_BLANK, 4);
  mkdirSync(join(root, 'commitlog'), { recursive: true });
  for (let index = 0; index < files; index++) {
    const file = openSync(join(root, 'commitlog', String(index * GIB).padStart(20, '0')), 'w');
    writeSync(file, blank);
    ftruncateSync(file, GIB);
    closeSync(file);
  }
}

it('recovery of a 50 GB log after a kill reads only its end', async () => {
  const root = tempRoot();
  makeFilledLog(root, 50);
  const options = { mappedFileSizeCommitLog: GIB };
  const first = await Fixture.open(root, options);
  await first.put(...Array.from({ length: 20 }, (_, index) => message('T', 0, `m${index}`)));
  await first.kill();
  // Recovery sets the written mark, as a running broker does periodically.
  await (await Fixture.open(root, options)).kill();
  const { host, readBytes } = countingHost();
  const second = await Fixture.open(root, options, host);
  expect(second.store.log.maxOffset()).toBeGreaterThan(50 * GIB);
  expect(bodiesOf(second.store, 'T', 0)).toHaveLength(20);
  expect(readBytes()).toBeLessThan(16 << 20);
  await second.store.stop();
});
