import { RaftError } from '../errors';
import type { RaftStorage } from '../storage/storage';
import { checkImage } from '../validation';
import type { GroupImage } from './snapshot-file';

/**
 * Initializes the empty storage of a stopped node from `image`. Run it with the same image for each initial voter. The
 * image's membership is discarded; the nodes' `peers` define the new group, which gets a history id of its own.
 * @throws RaftError CONFIG when the storage is not empty or the image is of another group
 */
export async function restoreSnapshot(storage: RaftStorage, image: GroupImage, group: string): Promise<void> {
  checkImage(image);
  if (image.group !== group) {
    throw new RaftError('CONFIG', `the snapshot belongs to group ${image.group}, not ${group}`);
  }
  const { index, term, data } = image;
  const found = await storage.open();
  try {
    const { hardState, entries, snapshot } = found;
    if (hardState.term > 0 || entries.length > 0 || snapshot !== undefined) {
      throw new RaftError('CONFIG', 'the storage is not empty', { hint: 'restore into a new directory' });
    }
    await storage.write({
      hardState: { term, votedFor: undefined },
      entries: [],
      base: { index, term },
      snapshot: { index, term, data },
    });
  } finally {
    await storage.close();
  }
}
