import { errorFields, type Host } from '@batonmq/host';
import { CheckedFile, parentDirectory } from '@batonmq/host/internals';
import { HaError } from '../errors';

/** A broker's permanent identity. The controller assigns `id`, starting at 1. */
export interface Identity {
  readonly clusterName: string;
  readonly brokerName: string;
  readonly id: number;
}

/** An id that was requested but not yet granted. The check code makes retries idempotent. */
export interface TemporaryIdentity extends Identity {
  /** `ip:port;ms` */
  readonly checkCode: string;
}

/**
 * Stores the broker identity as `<cluster>#<brokerName>#<id>`. The `-temp` file appends `#<ip:port>;<ms>`. Unlike in
 * RocketMQ, writes are atomic and synced; they throw HostError on failure. Unreadable files are treated as absent.
 *
 * `.bak` is a checksummed copy, so that its own damage shows. It repairs a damaged file, but does not replace a missing
 * one: deleting the file is how a copied store gets an id of its own.
 * @source BrokerMetadata, TempBrokerMetadata
 */
export class IdentityFile {
  private readonly copyFile: CheckedFile<string[]>;

  constructor(
    private readonly host: Pick<Host, 'files' | 'checksums' | 'log'>,
    private readonly path: string,
  ) {
    this.copyFile = new CheckedFile(host, `${path}.bak`, 'identity');
  }

  /**
   * The granted identity; undefined if the file is missing, or it and its copy are damaged.
   * @throws HaError HA_IDENTITY_MISMATCH if the file and its copy have different ids
   */
  read(): Identity | undefined {
    if (this.host.files.stat(this.path) === undefined) return undefined;
    const own = this.fields(this.path, 3);
    const copy = this.copy();
    const isValid = own !== undefined && identityOf(own) !== undefined;
    // With the same id, the names are damaged: no edit of them keeps the id valid at the controller.
    const fields = isValid && own[2] !== copy?.[2] ? own : copy;
    if (copy !== undefined && fields !== undefined && fields[2] !== copy[2]) {
      throw new HaError('HA_IDENTITY_MISMATCH', `${this.path} has the id ${fields[2]}, but its .bak has ${copy[2]}`, {
        hint: 'correct the file; if it is right (see mqadmin getSyncStateSet), delete the .bak',
      });
    }
    return fields === undefined ? undefined : identityOf(fields);
  }

  /** The requested identity; undefined if the `-temp` file is missing, unreadable or damaged. */
  readTemporary(): TemporaryIdentity | undefined {
    const fields = this.fields(this.temporaryPath, 4);
    const identity = fields === undefined ? undefined : identityOf(fields);
    return identity === undefined ? undefined : { ...identity, checkCode: fields?.at(-1) ?? '' };
  }

  /** Stores the granted identity and its copy durably, unless they are there already. @throws HostError */
  write({ clusterName, brokerName, id }: Identity): void {
    const text = `${clusterName}#${brokerName}#${id}`;
    if (this.copy()?.join('#') !== text) {
      this.replace(this.copyFile.path, this.copyFile.encode([clusterName, brokerName, String(id)]));
    }
    if (this.fields(this.path, 3)?.join('#') !== text) this.replace(this.path, text);
  }

  /** Stores a requested identity durably in the `-temp` file. @throws HostError */
  writeTemporary({ clusterName, brokerName, id, checkCode }: TemporaryIdentity): void {
    this.replace(this.temporaryPath, `${clusterName}#${brokerName}#${id}#${checkCode}`);
  }

  /** Deletes the `-temp` file. @throws HostError */
  removeTemporary(): void {
    this.host.files.remove(this.temporaryPath);
  }

  private get temporaryPath(): string {
    return `${this.path}-temp`;
  }

  private copy(): string[] | undefined {
    const { path } = this.copyFile;
    try {
      const fields = this.copyFile.read();
      if (typeof fields !== 'string') return fields;
      if (fields === 'damaged') this.host.log.warn({ path }, 'an identity file is damaged and not used');
    } catch (error) {
      this.host.log.warn({ path, ...errorFields(error) }, 'an identity file cannot be read');
    }
    return undefined;
  }

  private replace(path: string, content: string | Buffer): void {
    this.host.files.makeDirs(parentDirectory(path));
    this.host.files.replace(path, content);
  }

  private fields(path: string, count: number): string[] | undefined {
    try {
      const text = this.host.files.readAll(path)?.toString('utf8').trim();
      if (text === undefined) return undefined;
      const fields = text.split('#');
      if (fields.length === count && fields.every((part) => part !== '')) return fields;
      this.host.log.warn({ path, bytes: text.length }, 'an identity file is damaged and not used');
    } catch (error) {
      this.host.log.warn({ path, ...errorFields(error) }, 'an identity file cannot be read');
    }
    return undefined;
  }
}

function identityOf(fields: string[]): Identity | undefined {
  const id = Number(fields[2]);
  if (!Number.isSafeInteger(id) || id < 1) return undefined;
  return { clusterName: fields[0] as string, brokerName: fields[1] as string, id };
}
