import { errorFields, type Cancel, type Host } from '@batonmq/host';
import { isUsableTopic } from '../queue/topic-name';

/** Removing a queue's directory takes about half a millisecond. */
const QUEUES_PER_STEP = 8;

/** Removes the directories of topics, which can have 65,536 queues, without blocking the event loop. */
export class Trash {
  private cancel: Cancel | undefined;
  /** The paths to remove, last first. */
  private left: string[] = [];

  constructor(
    private readonly host: Pick<Host, 'files' | 'timers' | 'random' | 'log'>,
    private readonly directory: string,
  ) {}

  /**
   * Removes the directory of a topic, durably once `parent` is synced. Close its files first.
   * @param topic any name; one that is no directory name has no files
   * @throws HostError
   */
  discard(parent: string, topic: string): void {
    if (!isUsableTopic(topic)) return;
    const path = `${parent}/${topic}`;
    const { files, random } = this.host;
    if (files.list(path).length <= QUEUES_PER_STEP) return files.removeTree(path);
    try {
      files.makeDirs(this.directory);
      files.rename(path, `${this.directory}/${random.bytes(8).toString('hex')}`);
      this.empty();
    } catch {
      // The disk is full, or the path is on another file system.
      files.removeTree(path);
    }
  }

  /** Starts removing the contents, including what an earlier process has left. */
  empty(): void {
    this.cancel ??= this.host.timers.after(1, () => this.step());
  }

  stop(): void {
    this.cancel?.();
    this.cancel = undefined;
  }

  private step(): void {
    const { files, log } = this.host;
    const pathsIn = (parent: string): string[] => files.list(parent).map((name) => `${parent}/${name}`);
    this.cancel = undefined;
    try {
      if (this.left.length === 0) {
        const [topic] = pathsIn(this.directory);
        if (topic === undefined) return;
        this.left = [topic, ...pathsIn(topic)];
      }
      for (const path of this.left.splice(-QUEUES_PER_STEP).reverse()) files.removeTree(path);
      this.empty();
    } catch (error) {
      log.warn({ ...errorFields(error) }, 'failed to remove the files of a deleted topic; retrying at the next start');
    }
  }
}
