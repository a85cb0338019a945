import { BrokerError, type Capability, type LifecycleHooks } from '@batonmq/broker';
import { defaultsOf, type BrokerConfig } from '@batonmq/config';
import { standardCapability, type BrokerCore, SegmentArchive } from '@batonmq/broker/internals';
import { declareLimit, type Cancel } from '@batonmq/host';
import { Bucket } from './bucket';
import { bucketReader } from './bucket-reader';
import { Catalog } from './catalog';
import { TieredError } from './errors';
import { Health } from './health';
import { tieredKeys, type TieredSettings } from './keys';
import { monitor } from './monitoring';
import type { OpenObjectStore } from './object-store';
import { restoreMarker } from './snapshot/restore';
import { Uploader } from './upload/uploader';

/** Slaves and idle masters make no other requests, so wrong credentials would show only when they are needed. */
const PROBE_MS = 30_000;
const MIN_SECRET_LENGTH = 16;
/** More than a queue takes in its topic's row of the catalog. A row that exceeds one record would stop all uploads. */
const QUEUE_BYTES = 256;

type Core = Pick<
  BrokerCore,
  | 'host'
  | 'config'
  | 'store'
  | 'startChecks'
  | 'metadata'
  | 'metadataLog'
  | 'topics'
  | 'tenants'
  | 'offsets'
  | 'queues'
  | 'deletedMessages'
  | 'metrics'
  | 'runtimeInfo'
>;

/**
 * Creates the capability that keeps the commit log in an object store beyond its local retention
 * (docs/operations/tiered-storage.md). It registers nothing unless `tieredStorageLevel` enables it.
 * @throws BrokerError BAD_CONFIG, when the broker is constructed
 * @example
 * const broker = new Broker(host, config, [...capabilities, tieredStorage(openS3)]);
 */
export const tieredStorage = (openObjectStore: OpenObjectStore): Capability =>
  standardCapability({ keys: tieredKeys, check }, (core: Core, settings) => {
    if (settings.tieredStorageLevel !== 'DISABLE') return enable(core, settings, openObjectStore);
    if (settings.objectStoreBucket !== undefined) {
      core.host.log.warn({}, 'objectStoreBucket has no effect without tieredStorageLevel=NOT_IN_DISK');
    }
    return {};
  });

function enable(core: Core, settings: TieredSettings, openObjectStore: OpenObjectStore): LifecycleHooks {
  const { host, config } = core;
  validate(config, settings);
  const catalog = new Catalog(core);
  core.topics.maxQueues = Math.floor(Math.min(config.maxMessageSize, config.mappedFileSizeCommitLog) / QUEUE_BYTES);
  const health = new Health(host);
  const bucket = new Bucket(host, settings, config);
  const reader = bucketReader(bucket, settings.tieredReadCacheSize, host.limits);
  // Not even a full disk overrides this hold: sends are rejected instead.
  core.store.retention.hold({ name: 'tiered storage', offset: () => catalog.end });
  const archive = new SegmentArchive(core, {
    catalog,
    reader,
    limits: { reads: declareLimit('tieredReads'), queries: declareLimit('tieredQueries') },
    watch: (read) => void read.catch((error: unknown) => health.failed('read', error)),
  });
  core.queues.setBucket(archive, () => settings.tieredStoreFileReservedTime);
  monitor(core, { bucket, catalog, cache: reader.cache, health });

  const probe = (): void => {
    checkAccess(bucket, catalog).then(
      () => health.succeeded('probe'),
      (error: unknown) => health.failed('probe', error),
    );
  };
  core.startChecks.push(async () => {
    if (host.files.stat(restoreMarker(config)) !== undefined) {
      throw new TieredError('TIERED_RESTORE', 'the restore of this store did not finish', {
        hint: 'empty the store directory and restore it again',
      });
    }
    // This fails if the SDK is not installed, and sends no request. A later refusal would leave its thread running.
    await bucket.open(openObjectStore);
    bucket.close();
  });

  let cancelProbe: Cancel = () => {};
  return {
    async start() {
      await bucket.open(openObjectStore);
      cancelProbe = host.timers.every(PROBE_MS, probe, 0);
    },
    lead(epoch, scope) {
      new Uploader({ core, settings, bucket, catalog, reader, health }, epoch, scope).start();
    },
    stop() {
      cancelProbe();
      bucket.close();
    },
  };
}

/** A listing alone also succeeds in another bucket or folder than the group's, and without s3:GetObject. */
async function checkAccess(bucket: Bucket, catalog: Catalog): Promise<void> {
  await bucket.list('');
  const newest = catalog.segments.at(-1);
  if (newest === undefined || (await bucket.find(newest.folder + newest.index, [0, 1])) !== undefined) return;
  throw new TieredError('TIERED_CORRUPT', `the group's last upload, ${bucket.folder}${newest.folder}, is missing`, {
    hint: 'objectStoreBucket, objectStoreEndpoint and brokerClusterName must be the same on all replicas, and not change',
  });
}

/** For settings that are not in effect yet. A broker passes the keys of its capabilities too. */
function check(config: BrokerConfig): string[] {
  const settings = { ...defaultsOf(tieredKeys), ...config };
  if (settings.tieredStorageLevel !== 'DISABLE') validate(config, settings);
  return [];
}

function validate(config: BrokerConfig, settings: TieredSettings): void {
  const { objectStoreBucket, objectStoreEndpoint: endpoint, tieredSnapshotSecret: secret } = settings;
  const fail = (problem: string, hint?: string): never => {
    throw new BrokerError('BAD_CONFIG', problem, { hint });
  };

  if (objectStoreBucket === undefined) fail('tieredStorageLevel=NOT_IN_DISK requires objectStoreBucket');
  if (/[/\s]/.test(objectStoreBucket ?? '')) {
    fail(`expected objectStoreBucket to be a name, without a scheme or folder, found ${objectStoreBucket}`);
  }

  // The endpoint appears in logs, in responses to clients and in the configuration that the broker reports.
  if (endpoint?.includes('@') === true) {
    fail('objectStoreEndpoint must not contain credentials', 'use objectStoreAccessKey and objectStoreSecretKey');
  }
  if (endpoint !== undefined && !(/^https?:\/\/./.test(endpoint) && URL.canParse(endpoint))) {
    fail(`expected objectStoreEndpoint to start with http:// or https:// and be a valid URL, found ${endpoint}`);
  }

  if ((settings.objectStoreAccessKey === undefined) !== (settings.objectStoreSecretKey === undefined)) {
    fail('objectStoreAccessKey and objectStoreSecretKey must be set together');
  }

  const hasAccessControl = config.authenticationEnabled || config.authorizationEnabled || config.aclEnable;
  if (secret === undefined ? hasAccessControl : secret.length < MIN_SECRET_LENGTH) {
    fail(
      `expected a tieredSnapshotSecret of at least ${MIN_SECRET_LENGTH} characters: it encrypts the uploaded passwords`,
      'generate one with `openssl rand -hex 32`, use it on all replicas, and keep a copy for a restore',
    );
  }
}
