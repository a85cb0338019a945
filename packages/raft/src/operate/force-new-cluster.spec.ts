import { HISTORY, TERM, compactedTo, configEntry, configuration, entriesBetween, member } from '../../test/samples';
import { MemoryDisk, MemoryStorage } from '../storage/memory';
import { forceNewCluster } from './force-new-cluster';

const LAST_INDEX = 5;

it.each([3, LAST_INDEX])('continues a log that is compacted to %d in a new term and history', async (snapshotIndex) => {
  const disk = new MemoryDisk();
  const entries = entriesBetween(snapshotIndex + 1, LAST_INDEX);
  disk.apply({ hardState: { term: TERM, votedFor: 'n2', history: HISTORY }, entries, ...compactedTo(snapshotIndex) });

  const forced = await forceNewCluster(new MemoryStorage(disk), member('n1'), { dataMayBeLost: true });

  const { hardState, entries: stored } = disk.read();
  expect(forced).toMatchObject({ snapshotIndex, lastIndex: LAST_INDEX, lastTerm: TERM });
  expect(stored).toEqual([...entries, configEntry(configuration(LAST_INDEX + 1, ['n1']), TERM + 1)]);
  expect(hardState).toMatchObject({ term: TERM + 1, votedFor: 'n1', history: { committedIndex: LAST_INDEX + 1 } });
  expect(hardState.history?.id).not.toBe(HISTORY.id);
});
