import { errorFields, textOf, type Files, type Logger } from '@batonmq/host';
import { parentDirectory } from '@batonmq/host/internals';
import { readJson, writeJson } from '@batonmq/remoting';
import { BrokerError } from '../../errors';

/**
 * One of the broker's config/*.json files. Replaced atomically, with the previous content kept as `.bak`, which Java
 * brokers read if the file is missing (store-format.md 15.1).
 */
export class JsonFile {
  /** The file is corrupt and must not overwrite a valid `.bak`. */
  private damaged = false;
  /** The `save` in progress. */
  private saving: Promise<void> = Promise.resolve();

  constructor(
    private readonly host: { readonly files: Files; readonly log: Logger },
    private readonly path: string,
  ) {}

  /** Created by the first write: a feature that was never used has no directory yet. */
  private get directory(): string {
    return parentDirectory(this.path);
  }

  /**
   * @returns undefined if neither the file nor its `.bak` exists
   * @throws BrokerError METADATA_UNREADABLE if all existing copies are corrupt: starting empty would lose data
   */
  read(): Record<string, unknown> | undefined {
    let problem: unknown;
    for (const path of [this.path, `${this.path}.bak`]) {
      const bytes = this.host.files.readAll(path);
      if (bytes === undefined || bytes.length === 0) continue;
      try {
        const value = readJson(bytes);
        if (typeof value === 'object' && value !== null) return value as Record<string, unknown>;
      } catch (error) {
        problem = error;
        this.damaged ||= path === this.path;
        this.host.log.error({ path, ...errorFields(error) }, 'metadata file is damaged');
      }
    }
    if (problem === undefined) return undefined;
    throw new BrokerError('METADATA_UNREADABLE', `neither ${this.path} nor its .bak can be read: ${textOf(problem)}`, {
      hint: 'restore the file from another replica of the group',
    });
  }

  /**
   * Resolves when the value is durable. Calls are serialized.
   * @throws HostError
   */
  async save(value: unknown): Promise<void> {
    const bytes = Buffer.from(writeJson(value));
    const former = this.saving;
    const put = async (): Promise<void> => {
      await former.catch(() => {});
      await this.put(bytes);
    };
    this.saving = put();
    return this.saving;
  }

  private async put(bytes: Buffer): Promise<void> {
    const written = `${this.path}.next`;
    this.host.files.makeDirs(this.directory);
    const file = this.host.files.open(written, 'create');
    try {
      file.truncateSync(0);
      file.writeSync(bytes, 0, bytes.length, 0);
      await file.datasync();
    } finally {
      file.close();
    }
    const { files } = this.host;
    if (!this.damaged && files.stat(this.path) !== undefined) files.rename(this.path, `${this.path}.bak`);
    files.rename(written, this.path);
    this.damaged = false;
    // Otherwise a power loss could lose both the file and its `.bak`.
    await files.syncDirs([this.directory]);
  }
}
