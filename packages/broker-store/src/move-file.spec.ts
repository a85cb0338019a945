import { HostError, type Files } from '@batonmq/host';
import { World } from '@batonmq/simulator';
import { moveFile } from './move-file';

it('copies a file to another file system, durably', () => {
  const machine = new World({ seed: 1 }).machine('m');
  const { files } = machine.boot();
  const content = Buffer.concat([
    Buffer.from('head'),
    Buffer.alloc(3 << 20),
    Buffer.from('tail'),
    Buffer.alloc(2 << 20),
  ]);
  for (const directory of ['/log', '/store']) files.makeDirs(directory);
  files.syncDir('/');
  files.replace('/log/segment', content);
  const rename: Files['rename'] = () => {
    throw new HostError('FILE_IO', 'cross-device link', { cause: { code: 'EXDEV' } });
  };
  moveFile(Object.assign(Object.create(files) as Files, { rename }), '/log/segment', '/store/segment');
  expect(files.stat('/log/segment')).toBeUndefined();
  machine.crash();
  expect(machine.boot().files.readAll('/store/segment')?.equals(content)).toBe(true);
});
