import { textOf, type Files, type Logger } from '@batonmq/host';
import { SharedTask } from '@batonmq/host/internals';

/**
 * Makes the deletion of topics durable in the background. Recovery copes with old queue files that a power loss has
 * restored, unless a new topic of that name has files of the other queue type. Only such a topic waits for the disk.
 */
export class UnsyncedDeletions {
  private readonly topics = new Map<string, { readonly wasBatch: boolean }>();
  private readonly syncing = new SharedTask(() => this.sync());

  /** @param directories the parents of the topics' directories */
  constructor(
    private readonly files: Files,
    private readonly log: Logger,
    private readonly directories: readonly string[],
  ) {}

  add(topic: string, wasBatch: boolean): void {
    this.topics.set(topic, { wasBatch });
    void this.syncing.run();
  }

  /** @throws HostError */
  beforeAppend(topic: string, isBatch: boolean): void {
    if (this.topics.size === 0 || this.topics.get(topic)?.wasBatch !== !isBatch) return;
    for (const directory of this.directories)
      if (this.files.stat(directory) !== undefined) this.files.syncDir(directory);
    this.topics.clear();
  }

  private async sync(): Promise<void> {
    const covered = [...this.topics];
    try {
      await this.files.syncDirs(this.directories);
      for (const [topic, deletion] of covered) if (this.topics.get(topic) === deletion) this.topics.delete(topic);
    } catch (error) {
      this.log.warn(
        { error: textOf(error) },
        'failed to sync the deletion of topics; the next sync of the queues retries',
      );
    }
  }
}
