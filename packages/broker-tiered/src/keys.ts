import {
  choice,
  flag,
  int,
  long,
  optionalText,
  ratio,
  schema,
  text,
  onlyDefault,
  type ValuesOf,
} from '@batonmq/config';

/** The configuration keys of tiered storage. @source org.apache.rocketmq.tieredstore.MessageStoreConfig */
export const tieredKeys = schema('tiered storage', {
  tieredStorageLevel: choice(['DISABLE', 'NOT_IN_DISK'], 'DISABLE', {
    fileOnly: true,
    doc: 'NOT_IN_DISK uploads the commit log to an object store, and reads from there what the disk no longer has',
  }),
  objectStoreEndpoint: optionalText({ fileOnly: true, doc: 'URL of the object store; not needed for Amazon S3' }),
  objectStoreBucket: optionalText({ fileOnly: true, doc: 'an existing bucket; replica groups can share one' }),
  objectStoreRegion: text('us-east-1', { fileOnly: true, doc: 'region of the bucket' }),
  objectStorePathStyle: flag(true, {
    fileOnly: true,
    doc: 'with objectStoreEndpoint: name the bucket in the path, not in the host name',
  }),
  objectStoreAccessKey: optionalText({
    fileOnly: true,
    secret: true,
    doc: "access key; without it, the AWS SDK's default credentials are used",
  }),
  objectStoreSecretKey: optionalText({ fileOnly: true, secret: true, doc: 'secret key of objectStoreAccessKey' }),
  objectStoreTimeout: int(10_000, { min: 100, unit: 'ms', doc: 'time limit of one request to the object store' }),
  tieredStoreFileReservedTime: ratio(72, {
    min: 0,
    unit: 'hours',
    doc: 'retention in the object store; fileReservedTime is that on the local disk',
  }),
  tieredStoreDeleteFileEnable: onlyDefault(
    flag(true, { fileOnly: true, doc: 'deletes expired objects' }),
    'expired objects are always deleted; raise tieredStoreFileReservedTime, and remove the key',
  ),
  tieredStoreDeleteFileInterval: int(3_600_000, {
    min: 100,
    unit: 'ms',
    doc: 'interval between removals of expired and orphaned objects',
  }),
  tieredStoreGroupCommitSize: int(4 << 20, {
    min: 1024,
    max: 16 << 20,
    unit: 'bytes',
    doc: 'size of the uploaded objects',
  }),
  tieredReadCacheSize: long(64 << 20, { min: 32 << 20, unit: 'bytes', doc: 'memory for data from the object store' }),
  tieredSnapshotInterval: int(60_000, {
    min: 100,
    unit: 'ms',
    doc: 'interval between uploads of the metadata and consumer offsets that a restore needs',
  }),
  tieredSnapshotSecret: optionalText({
    fileOnly: true,
    secret: true,
    securitySensitive: true,
    doc: 'random text that encrypts the uploaded metadata; without it, users are left out; required with access control',
  }),
});

/** The values of {@link tieredKeys}. */
export type TieredSettings = ValuesOf<typeof tieredKeys>;
