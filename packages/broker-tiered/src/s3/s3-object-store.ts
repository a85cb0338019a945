import {
  DeleteObjectCommand,
  GetObjectCommand,
  ListObjectsV2Command,
  PutObjectCommand,
  S3Client,
  type S3ServiceException,
} from '@aws-sdk/client-s3';
import { textOf } from '@batonmq/host';
import { unshared } from '@batonmq/host/internals';
import { TieredError } from '../errors';
import type { TieredSettings } from '../keys';
import type { Extent, ObjectListing, ObjectStore } from '../object-store';

const BUCKET_HINT = 'check objectStoreBucket and objectStoreRegion';
const CREDENTIALS_HINT = 'check objectStoreAccessKey, objectStoreSecretKey and their permissions';

/** An {@link ObjectStore} on the S3 API. It needs PutObject, GetObject, DeleteObject and ListBucket. */
export class S3ObjectStore implements ObjectStore {
  private readonly client: S3Client;
  private readonly bucket: string | undefined;
  private readonly place: string;

  constructor(settings: TieredSettings) {
    const {
      objectStoreEndpoint: endpoint,
      objectStoreAccessKey: accessKeyId,
      objectStoreSecretKey: secretAccessKey,
    } = settings;
    this.bucket = settings.objectStoreBucket;
    this.place = `bucket ${this.bucket} at ${endpoint ?? 'Amazon S3'}`;
    this.client = new S3Client({
      region: settings.objectStoreRegion,
      ...(endpoint !== undefined && { endpoint, forcePathStyle: settings.objectStorePathStyle }),
      ...(accessKeyId && secretAccessKey && { credentials: { accessKeyId, secretAccessKey } }),
      // Every upload is read back and every frame has a CRC. More checksums would only cost time.
      requestChecksumCalculation: 'WHEN_REQUIRED',
      responseChecksumValidation: 'WHEN_REQUIRED',
      expectContinueHeader: false,
    });
  }

  async put(key: string, bytes: Buffer, abortSignal: AbortSignal): Promise<void> {
    const command = new PutObjectCommand({ Bucket: this.bucket, Key: key, Body: bytes });
    command.middlewareStack.add(
      (next) => (args) => {
        (args.request as { headers: Record<string, string> }).headers['x-amz-content-sha256'] = 'UNSIGNED-PAYLOAD';
        return next(args);
      },
      { step: 'build' },
    );
    await this.client.send(command, { abortSignal }).catch((error: unknown) => this.fail('PUT', key, error));
  }

  async get(key: string, extent: Extent | undefined, abortSignal: AbortSignal): Promise<Buffer | undefined> {
    const Range = extent && `bytes=${extent[0]}-${extent[0] + extent[1] - 1}`;
    try {
      const command = new GetObjectCommand({ Bucket: this.bucket, Key: key, Range });
      const { Body } = await this.client.send(command, { abortSignal });
      const parts: Buffer[] = [];
      for await (const part of Body as AsyncIterable<Buffer>) parts.push(part);
      // The read cache keeps small blocks, and counts only their length.
      return unshared(Buffer.concat(parts));
    } catch (error) {
      const { name } = error as Error;
      if (name === 'NoSuchKey') return undefined;
      return name === 'InvalidRange' ? Buffer.alloc(0) : this.fail('GET', key, error);
    }
  }

  async list(folder: string, page: string | undefined, abortSignal: AbortSignal): Promise<ObjectListing> {
    const command = new ListObjectsV2Command({
      Bucket: this.bucket,
      Prefix: folder,
      Delimiter: '/',
      ContinuationToken: page,
    });
    const listing = await this.client
      .send(command, { abortSignal })
      .catch((error: unknown) => this.fail('LIST', folder, error));
    const { Contents = [], CommonPrefixes = [], IsTruncated, NextContinuationToken } = listing;
    const keys = [...Contents.map(({ Key }) => Key), ...CommonPrefixes.map(({ Prefix }) => Prefix)];
    const names = keys.map((key = '') => key.slice(folder.length)).filter((name) => name !== '');
    return { names, next: IsTruncated ? NextContinuationToken : undefined };
  }

  async delete(key: string, abortSignal: AbortSignal): Promise<void> {
    const command = new DeleteObjectCommand({ Bucket: this.bucket, Key: key });
    await this.client.send(command, { abortSignal }).catch((error: unknown) => this.fail('DELETE', key, error));
  }

  close(): void {
    this.client.destroy();
  }

  private fail(method: string, key: string, cause: unknown): never {
    const { name, $metadata } = cause as Partial<S3ServiceException>;
    const message = `${method} ${key} in ${this.place} failed: ${name}: ${textOf(cause)}`;
    const hint = hintFor(name, $metadata?.httpStatusCode);
    throw new TieredError(hint === undefined ? 'TIERED_UNAVAILABLE' : 'TIERED_DENIED', message, { cause, hint });
  }
}

/** What the operator must change. Undefined for a failure that may pass by itself, which includes any unknown one. */
function hintFor(name: string | undefined, status: number | undefined): string | undefined {
  switch (name) {
    // Alibaba OSS and Tencent COS send these with status 403.
    case 'SecondLevelDomainForbidden':
    case 'PathStyleDomainForbidden':
      return 'set objectStorePathStyle=false: this object store needs the bucket in the host name';
    case 'NoSuchBucket':
    case 'InvalidBucketName':
    case 'AuthorizationHeaderMalformed':
      return BUCKET_HINT;
    case 'InvalidRequest':
      return 'check the settings of the bucket; Object Lock is not supported';
    case 'CredentialsProviderError':
      return CREDENTIALS_HINT;
    default:
      if (status === 301) return BUCKET_HINT;
      return status === 401 || status === 403 ? CREDENTIALS_HINT : undefined;
  }
}
