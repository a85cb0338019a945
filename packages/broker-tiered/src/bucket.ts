import type { Host } from '@batonmq/host';
import { TieredError, corruptObject } from './errors';
import type { Chunk, ChunkInput } from './jobs/build-chunk';
import { localRunner, type JobInput, type JobName, type JobOutput, type JobRunner } from './jobs/jobs';
import { ThreadRunner } from './jobs/thread-runner';
import type { TieredSettings } from './keys';
import type { Extent, OpenObjectStore } from './object-store';

/** A replica group's folder in the object store. Every request has a time limit. Paths are relative to the folder. */
export class Bucket {
  readonly counts = { requests: 0, failures: 0, uploadedBytes: 0, downloadedBytes: 0 };
  private readonly aborts = new Set<(error: Error) => void>();
  readonly folder: string;
  /** Undefined before `open` and after `close`. */
  private runner: JobRunner | undefined;

  constructor(
    protected readonly host: Host,
    private readonly settings: TieredSettings,
    group: { readonly brokerClusterName: string; readonly brokerName: string },
  ) {
    this.folder = `${group.brokerClusterName}/${group.brokerName}/`;
  }

  async open(openObjectStore: OpenObjectStore): Promise<void> {
    const { host, settings } = this;
    const { source } = openObjectStore;
    this.runner =
      source === undefined
        ? localRunner(host.checksums, await openObjectStore(settings, host))
        : await ThreadRunner.start({ source, settings });
  }

  /** Takes ownership of `input.bytes`. @throws TieredError */
  async buildChunk(input: ChunkInput): Promise<Chunk> {
    if (this.runner === undefined) throw stopped();
    return this.runner.run('buildChunk', input, new AbortController().signal);
  }

  /**
   * Uploads an object, and resolves when it has been read back unchanged. Takes ownership of it.
   * @param mayBeRemoved whether another broker can delete it in between
   * @throws TieredError
   */
  async putVerified(path: string, object: Buffer, mayBeRemoved = false): Promise<void> {
    const key = this.folder + path;
    const { bytes } = await this.request(`PUT ${path}`, 'put', { key, bytes: object });
    this.counts.uploadedBytes += bytes.length;
    const { isEqual, size } = await this.request(`GET ${path}`, 'matches', { key, bytes });
    this.counts.downloadedBytes += size;
    if (isEqual) return;
    if (size === 0 && mayBeRemoved) {
      throw new TieredError('TIERED_UNAVAILABLE', `object ${key} is missing after its upload`);
    }
    throw new TieredError('TIERED_CORRUPT', `object ${this.folder}${path} did not read back as it was uploaded`, {
      hint: 'check the object store; the upload is repeated',
    });
  }

  /** Downloads whole frames, and verifies them. @throws TieredError, also if the object is missing */
  async getFrames(path: string, extent?: Extent): Promise<Buffer> {
    const key = this.folder + path;
    const { bytes } = await this.request(`GET ${path}`, 'getFrames', { key, extent, path });
    if (bytes === undefined) throw corruptObject(key, 'is missing');
    this.counts.downloadedBytes += bytes.length;
    return bytes;
  }

  /** @returns undefined if the object is missing @throws TieredError */
  async find(path: string, extent?: Extent): Promise<Buffer | undefined> {
    const { bytes } = await this.request(`GET ${path}`, 'get', { key: this.folder + path, extent });
    this.counts.downloadedBytes += bytes?.length ?? 0;
    return bytes;
  }

  /** The sorted names in a folder; those of subfolders end with `/`. @throws TieredError */
  async list(folder: string): Promise<string[]> {
    const names: string[] = [];
    let page: string | undefined;
    do {
      const listing = await this.request(`LIST ${folder}`, 'list', { key: this.folder + folder, page });
      names.push(...listing.names);
      page = listing.next;
    } while (page !== undefined);
    return names.sort();
  }

  /** @throws TieredError */
  async delete(path: string): Promise<void> {
    await this.request(`DELETE ${path}`, 'delete', { key: this.folder + path });
  }

  /** Fails the requests in progress and all later ones. */
  close(): void {
    for (const abort of this.aborts) abort(stopped());
    this.runner?.close();
    this.runner = undefined;
  }

  protected async request<Name extends JobName>(
    what: string,
    job: Name,
    input: JobInput<Name>,
  ): Promise<JobOutput<Name>> {
    const { runner } = this;
    const { objectStoreTimeout: timeoutMs } = this.settings;
    if (runner === undefined) throw stopped();

    const controller = new AbortController();
    let abort: (error: Error) => void = () => {};
    const aborted = new Promise<never>((_, reject) => {
      abort = reject;
    });
    const cancel = this.host.timers.after(timeoutMs, () =>
      abort(new TieredError('TIERED_UNAVAILABLE', `no response from the object store in ${timeoutMs} ms: ${what}`)),
    );

    this.aborts.add(abort);
    this.counts.requests++;
    try {
      return await Promise.race([runner.run(job, input, controller.signal), aborted]);
    } catch (error) {
      this.counts.failures++;
      controller.abort();
      throw error;
    } finally {
      cancel();
      this.aborts.delete(abort);
    }
  }
}

const stopped = (): TieredError => new TieredError('TIERED_STOPPED', 'the broker has stopped');
