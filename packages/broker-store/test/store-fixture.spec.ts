import { type Files, nodeHost, silentLog } from '@batonmq/host';
import { WrappedFile, wrapFiles } from '../src/wrapped-files';
import { Fixture, accepted, message, removeTempRoots, tempRoot } from './store-fixture';

afterAll(removeTempRoots);

/** Real files whose background syncs, once they are held, end only when the test makes them fail. */
class HeldSyncs {
  readonly files: Files;
  private onHeld: (() => void) | undefined;
  private readonly rejections: ((error: Error) => void)[] = [];

  constructor(real: Files) {
    const run = this.run.bind(this);
    class HeldFile extends WrappedFile {
      override datasync(): Promise<void> {
        return run(() => this.file.datasync());
      }
    }
    this.files = {
      ...wrapFiles(real, (file) => new HeldFile(file)),
      syncDirs: (paths) => run(() => real.syncDirs(paths)),
    };
  }

  /** Holds all later syncs, and resolves when the first of them has begun. */
  hold(): Promise<void> {
    return new Promise((resolve) => {
      this.onHeld = resolve;
    });
  }

  fail(): void {
    for (const reject of this.rejections) reject(new Error('EIO'));
  }

  private run(sync: () => Promise<void>): Promise<void> {
    if (this.onHeld === undefined) return sync();
    this.onHeld();
    return new Promise((_, reject) => this.rejections.push(reject));
  }
}

it('a killed store writes nothing when a sync that it had begun fails', async () => {
  const host = nodeHost(silentLog);
  const syncs = new HeldSyncs(host.files);
  const fixture = await Fixture.open(tempRoot(), { flushDiskType: 'SYNC_FLUSH' }, { ...host, files: syncs.files });
  const syncing = syncs.hold();
  const { endOffset } = accepted(fixture.store.put(message('T', 0, 'unsynced')));
  const onSettled = jest.fn();
  fixture.store.whenDurable(endOffset).then(onSettled, onSettled);
  await syncing;
  await fixture.kill();
  const namesAtKill = host.files.list(fixture.root);

  syncs.fail();
  await new Promise((resolve) => setImmediate(resolve));

  expect(host.files.list(fixture.root)).toEqual(namesAtKill);
  expect(onSettled).not.toHaveBeenCalled();
});
