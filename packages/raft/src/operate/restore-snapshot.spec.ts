import { TERM, compactedTo, configuration, entry } from '../../test/samples';
import { MemoryDisk, MemoryStorage } from '../storage/memory';
import { restoreSnapshot } from './restore-snapshot';

const IMAGE = { group: 'g', ...compactedTo(7).snapshot, configuration: configuration(1, ['n1']) };

it('stores the image with its term, and without its members', async () => {
  const disk = new MemoryDisk();

  await restoreSnapshot(new MemoryStorage(disk), IMAGE, 'g');

  expect(disk.read()).toEqual({ hardState: { term: TERM }, entries: [], ...compactedTo(7) });
});

it.each([
  ['a vote', { hardState: { term: 1, votedFor: 'n2' } }],
  ['an entry', { entries: [entry(1)] }],
  ['a snapshot', compactedTo(1)],
])('rejects and closes a storage that has %s', async (_, content) => {
  const disk = new MemoryDisk();
  disk.apply({ entries: [], ...content });
  const storage = new MemoryStorage(disk);
  const close = jest.spyOn(storage, 'close');

  await expect(restoreSnapshot(storage, IMAGE, 'g')).rejects.toMatchObject({ code: 'CONFIG' });

  expect(disk.isBlank).toBe(false);
  expect(disk.read()).toMatchObject(content);
  expect(close).toHaveBeenCalled();
});
