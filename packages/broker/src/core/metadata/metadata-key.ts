import type { Host } from '@batonmq/host';
import { BrokerError } from '../../errors';
import { SealedFile } from './sealed-file';

const SECRET_BYTES = 32;

/** The key that encrypts and authenticates a replica group's metadata records. Slaves receive it with a snapshot. */
export interface MetadataKey {
  /** 32 bytes, in hex. */
  readonly secret: string;
  /** Whether access control was enabled when the key was generated. If not, any client may have fetched it. */
  readonly isRestricted: boolean;
}

export function generateKey({ random }: Pick<Host, 'random'>, isRestricted: boolean): MetadataKey {
  return { secret: random.bytes(SECRET_BYTES).toString('hex'), isRestricted };
}

/** @throws BrokerError METADATA_UNREADABLE */
export function parseKey(json: unknown): MetadataKey {
  const { secret, isRestricted } = (json ?? {}) as Partial<MetadataKey>;
  if (typeof secret !== 'string' || Buffer.from(secret, 'hex').length !== SECRET_BYTES) {
    throw new BrokerError('METADATA_UNREADABLE', `expected a metadata key of ${SECRET_BYTES} bytes in hex`);
  }
  return { secret, isRestricted: isRestricted === true };
}

/** config/metadata.key, readable only by its owner. Every change is durable on return. */
export class KeyFile {
  readonly file: SealedFile;

  constructor(host: Pick<Host, 'files' | 'checksums' | 'log'>, directory: string) {
    this.file = new SealedFile(host, `${directory}/metadata.key`, { secret: true });
  }

  /** @throws BrokerError METADATA_UNREADABLE; HostError */
  read(): MetadataKey | undefined {
    const json = this.file.read();
    return json?.['secret'] === undefined ? undefined : parseKey(json);
  }

  write(key: MetadataKey): void {
    this.file.writeBlocking(key);
  }

  remove(): void {
    if (this.read() !== undefined) this.file.writeBlocking({});
  }
}
