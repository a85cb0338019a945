import { codeOf, errorFields, silentLog, type Host, type OpenFile } from '@batonmq/host';
import { SyncQueue, parentDirectory, replacing, type SyncSteps } from '@batonmq/host/internals';
import { readJson, writeJson } from '@batonmq/remoting';
import type { JsonContent } from '@batonmq/remoting/internals';
import { BrokerError } from '../../errors';
import { fingerprintOf, type Fingerprint } from './journal-lines';
import { JsonFile } from './json-file';
import { writeWhole } from './whole-file';

const SEAL = '.sum';
/** Lines have a fixed length, so that the seal is overwritten in place, within one sector. */
const LINE_BYTES = 32;
const IMPORT_HINT = 'to use an edited file, stop the broker, put the file in place and run mqbroker importMetadata';

type SealHost = Pick<Host, 'files' | 'checksums' | 'log'>;

interface Witnesses {
  readonly file: Buffer | undefined;
  readonly copy: Buffer | undefined;
  readonly sealed: Fingerprint[];
  readonly content: Buffer | undefined;
}

/**
 * A JSON file of replicated tables, whose damage would spread to the other replicas. It has three witnesses: the file,
 * an equal copy in `.bak`, and their fingerprint in `.sum`. Any two restore the third. During a write the seal lists
 * the previous fingerprint too. Without a seal the file is taken as it is (docs/decisions/0034-damage.md).
 */
export class SealedFile {
  /** Undefined until `verify` has run. */
  private current: Fingerprint | undefined;
  /** The latest content, until it is durable. */
  private unsaved: Buffer | undefined;
  /** The number of calls of `update`, and of those that are durable or superseded by a durable one. */
  private updates = 0;
  private savedUpdates = 0;
  private readonly writes: SyncQueue;

  constructor(
    private readonly host: SealHost,
    private readonly path: string,
    /** `secret` makes the file and its copies readable only by the owner. */
    private readonly options?: { readonly secret: boolean },
  ) {
    this.writes = new SyncQueue(host.files);
  }

  /**
   * Fails as `verify` would after `unseal`, but changes nothing.
   * @throws BrokerError METADATA_UNREADABLE; HostError
   */
  check({ wasOurs, wasJavas }: { readonly wasOurs: boolean; readonly wasJavas: boolean }): void {
    const { host, path } = this;
    const keepsSeal = wasOurs || (!wasJavas && isOurs(host.files, path));
    // Damage that can be repaired is reported when `verify` does so.
    new SealedFile({ ...host, log: silentLog }, path).witnesses(keepsSeal);
  }

  /**
   * Restores whichever of the three files is wrong or missing. Does nothing after the first call.
   * @returns the fingerprint of the file
   * @throws BrokerError METADATA_UNREADABLE if no two agree; HostError
   */
  verify(): Fingerprint {
    if (this.current !== undefined) return this.current;
    const { host, path } = this;
    const { file, copy, sealed, content } = this.witnesses(true);
    const fingerprint = fingerprintOf(content, host.checksums);
    if (content !== undefined) {
      if (file?.equals(content) !== true) this.restore(file, content, sealed.length > 0);
      if (copy?.equals(content) !== true) host.files.replace(`${path}.bak`, content, this.options);
      if (sealed.join() !== fingerprint) {
        // The previous process may not have synced its renames.
        host.files.syncDir(parentDirectory(path));
        this.sealBlocking([fingerprint]);
      }
    }
    this.current = fingerprint;
    return fingerprint;
  }

  /** @returns undefined if there is no such file @throws BrokerError METADATA_UNREADABLE; HostError */
  read(): Record<string, unknown> | undefined {
    return this.verify() === fingerprintOf(undefined, this.host.checksums)
      ? undefined
      : new JsonFile(this.host, this.path).read();
  }

  get isSaved(): boolean {
    return this.unsaved === undefined;
  }

  /** Sets the content that the next `flush` writes. */
  update(value: unknown): void {
    this.unsaved = Buffer.from(writeJson(value));
    this.updates += 1;
  }

  /** Resolves when the last update, or a later one, is durable. @throws HostError; the next call retries */
  flush(): Promise<void> {
    return this.writes.run(this.writing(this.updates));
  }

  /** `update` and `flush`, blocking the event loop for five syncs. @throws HostError */
  writeBlocking(value: unknown): void {
    this.update(value);
    this.writes.runBlocking(this.writing(this.updates));
  }

  private *writing(wanted: number): SyncSteps {
    const { host, path, options, updates, unsaved: content } = this;
    if (content === undefined || this.savedUpdates >= wanted) return;
    const next = fingerprintOf(content, host.checksums);
    host.files.makeDirs(parentDirectory(path));
    this.writeSeal([next, this.verify()]).close();
    yield { file: path + SEAL };
    yield* replacing(host.files, path, content, options);
    this.current = next;
    yield* replacing(host.files, `${path}.bak`, content, options);
    this.settle();
    this.savedUpdates = updates;
    if (updates === this.updates) this.unsaved = undefined;
  }

  /**
   * The first step of writing a large file without blocking: writes its next version and the copy. Then call `seal` and
   * `install`, sync the directory, and call `settle`. Each throws HostError.
   */
  stage(host: Pick<Host, 'files' | 'checksums' | 'timers'>, content: JsonContent): ReturnType<typeof writeWhole> {
    return writeWhole(host, [`${this.path}.new`, `${this.path}.bak.new`], content);
  }

  /** Durably admits the staged version. */
  async seal(next: Fingerprint): Promise<void> {
    if (next === this.verify()) return;
    const file = this.writeSeal([next, this.verify()]);
    await file.datasync().finally(() => file.close());
  }

  install(next: Fingerprint): void {
    const { host, path } = this;
    host.files.rename(`${path}.new`, path);
    this.current = next;
    host.files.rename(`${path}.bak.new`, `${path}.bak`);
  }

  /** Stops admitting the previous version. The new one must be durable. */
  settle(): void {
    this.writeSeal([this.verify()]).close();
  }

  /** Reads the three files, and the content that they prove. */
  private witnesses(usesSeal: boolean): Witnesses {
    const file = this.readAll(this.path);
    const copy = this.readAll(`${this.path}.bak`);
    const sealed = usesSeal ? parseSeal(this.readAll(this.path + SEAL)) : [];
    const content = sealed.length === 0 ? this.unsealed(file, copy) : this.agreed(file, copy, sealed);
    return { file, copy, sealed, content };
  }

  private agreed(file: Buffer | undefined, copy: Buffer | undefined, sealed: Fingerprint[]): Buffer | undefined {
    const versions = [file, copy];
    const fingerprints = versions.map((one) => fingerprintOf(one, this.host.checksums));
    const found = sealed.find((one) => fingerprints.includes(one));
    if (found !== undefined) return versions[fingerprints.indexOf(found)];
    if (file !== undefined && copy?.equals(file) === true && isJson(file)) return file;
    throw new BrokerError('METADATA_UNREADABLE', `neither ${this.path} nor its .bak is as this broker wrote it`, {
      hint: `restore it or, if another replica is master, move the store directory aside; ${IMPORT_HINT}`,
    });
  }

  /** As a Java broker reads it: `.bak` has the previous content, and is used if a crash left no valid file. */
  private unsealed(file: Buffer | undefined, copy: Buffer | undefined): Buffer | undefined {
    if (new JsonFile(this.host, this.path).read() === undefined) return undefined;
    return file !== undefined && isJson(file) ? file : copy;
  }

  private restore(wrong: Buffer | undefined, content: Buffer, wasSealed: boolean): void {
    const { host, path, options } = this;
    if (wrong !== undefined) host.files.replace(`${path}.rejected`, wrong, options);
    host.files.replace(path, content, options);
    if (wasSealed) {
      host.log.warn({ path, hint: IMPORT_HINT }, 'metadata file is damaged or was edited; restored it from its copy');
    }
  }

  private readAll(path: string): Buffer | undefined {
    try {
      return this.host.files.readAll(path);
    } catch (error) {
      if (codeOf(error) !== 'FILE_UNREADABLE') throw error;
      this.host.log.warn({ path, ...errorFields(error) }, 'metadata file cannot be read');
      return undefined;
    }
  }

  private sealBlocking(fingerprints: Fingerprint[]): void {
    const file = this.writeSeal(fingerprints);
    try {
      file.datasyncSync();
    } finally {
      file.close();
    }
  }

  /** @returns the open file, not synced */
  private writeSeal(fingerprints: Fingerprint[]): OpenFile {
    const lines = [0, 1].map((at) => `${(fingerprints[at] ?? '').padEnd(LINE_BYTES - 1)}\n`);
    const file = this.host.files.open(this.path + SEAL, 'create');
    try {
      file.writeSync(Buffer.from(lines.join('')), 0, 2 * LINE_BYTES, 0);
    } catch (error) {
      file.close();
      throw error;
    }
    return file;
  }
}

/**
 * Makes the next start take the files of a directory as they are. Durable on return.
 * @param wasJavas false if the store's last user is unknown; files that Java cannot have written then stay sealed
 * @throws HostError
 */
export function unseal({ files }: Pick<Host, 'files'>, directory: string, wasJavas: boolean): void {
  const seals = files
    .list(directory)
    .filter((name) => name.endsWith(SEAL))
    .filter((name) => wasJavas || !isOurs(files, `${directory}/${name.slice(0, -SEAL.length)}`));
  for (const name of seals) files.remove(`${directory}/${name}`);
  if (seals.length > 0) files.syncDir(directory);
}

/** Java brokers never write these two files, and drop our fields from the others. */
function isOurs(files: Host['files'], path: string): boolean {
  if (/\/(authUsers\.json|metadata\.key)$/.test(path)) return true;
  try {
    const bytes = files.readAll(path);
    return bytes !== undefined && Object.keys(readJson(bytes) as object).some((key) => key.startsWith('baton'));
  } catch {
    // `verify` reports an unreadable file, and uses its copy.
    return false;
  }
}

/** The names of the sealed files in a directory that differ from their seal. @throws HostError */
export function changedFiles({ files, checksums }: SealHost, directory: string): string[] {
  const read = (name: string): Buffer | undefined => files.readAll(`${directory}/${name}`);
  return files
    .list(directory)
    .flatMap((name) => (name.endsWith(SEAL) ? [name.slice(0, -SEAL.length)] : []))
    .filter((name) => !parseSeal(read(name + SEAL)).includes(fingerprintOf(read(name), checksums)));
}

/**
 * Accepts the sealed files of a directory that were edited or deleted.
 * @returns their names
 * @throws BrokerError METADATA_UNREADABLE, before anything is changed, if one is not JSON; HostError
 */
export function acceptEdits(host: SealHost, directory: string): string[] {
  const { files } = host;
  const read = (name: string): Buffer | undefined => files.readAll(`${directory}/${name}`);
  const edited = changedFiles(host, directory);
  const invalid = edited.find((name) => !isJson(read(name) ?? Buffer.from('{}')));
  if (invalid !== undefined) {
    throw new BrokerError('METADATA_UNREADABLE', `${directory}/${invalid} is not a JSON object`, {
      hint: 'correct it, or start the broker, which restores it from its copy',
    });
  }
  for (const name of edited) for (const end of [SEAL, '.bak']) files.remove(`${directory}/${name}${end}`);
  if (edited.length > 0) files.syncDir(directory);
  return edited;
}

/** A seal whose first write was cut short is none. */
function parseSeal(bytes: Buffer | undefined): Fingerprint[] {
  return (bytes?.length === 2 * LINE_BYTES && bytes.toString('latin1').match(/[\w-]+/g)) || [];
}

function isJson(bytes: Buffer): boolean {
  try {
    const value = readJson(bytes);
    return typeof value === 'object' && value !== null;
  } catch {
    return false;
  }
}
