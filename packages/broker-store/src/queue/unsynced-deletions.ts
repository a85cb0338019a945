import { errorFields, type Files, type Logger } from '@batonmq/host';
import { SharedTask } from '@batonmq/host/internals';

/**
 * Makes the deletion of topics durable in the background. Recovery copes with old queue files that a power loss has
 * restored, unless a new topic of that name has files of the other queue type. Only for such a topic does dispatch
 * wait.
 */
export class UnsyncedDeletions {
  private readonly topics = new Map<string, { readonly wasBatch: boolean }>();
  /** Called when deletions have become durable. */
  onSynced = (): void => {};
  private failed = false;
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

  get isEmpty(): boolean {
    return this.topics.size === 0;
  }

  /** Whether a queue of this type must not be written yet. If so, a sync that has failed is repeated. */
  delays(topic: string, isBatch: boolean): boolean {
    if (this.topics.get(topic)?.wasBatch !== !isBatch) return false;
    if (this.failed) void this.syncing.run();
    return true;
  }

  private async sync(): Promise<void> {
    const covered = [...this.topics];
    this.failed = false;
    try {
      await this.files.syncDirs(this.directories);
      for (const [topic, deletion] of covered) if (this.topics.get(topic) === deletion) this.topics.delete(topic);
      this.onSynced();
    } catch (error) {
      this.failed = true;
      this.log.warn(
        { ...errorFields(error) },
        'failed to sync the deletion of topics; the next sync of the queues retries',
      );
    }
  }
}
