import { choice, flag, onlyDefault, optionalText, text } from '../key-spec';

const EXPORT =
  'BatonMQ cannot read metadata from RocksDB; export it with RocketMQ’s mqadmin rocksDBConfigToJson, then remove the key';
const drain = (what: string, where = 'RocksDB'): string =>
  `BatonMQ cannot read ${what} from ${where}; let RocketMQ finish them, then remove the key`;

/** Keys with which RocketMQ keeps data where BatonMQ would not find it. @source BrokerConfig, MessageStoreConfig */
export const rejectedBrokerKeys = {
  messageStorePlugIn: onlyDefault(
    text('', { doc: 'store plug-in classes' }),
    'Java plug-ins cannot run, and their data cannot be read; remove the key, and for tiered storage set tieredStorageLevel=NOT_IN_DISK and objectStoreBucket, or raise fileReservedTime',
  ),
  storeType: onlyDefault(
    choice(['default', 'defaultRocksDB'], 'default', {
      otherwise: 'default',
      doc: 'where consume queues and metadata are kept',
    }),
    EXPORT,
  ),
  configManagerVersion: onlyDefault(
    text('v1', { doc: 'where metadata is kept' }),
    'BatonMQ cannot read metadata from RocksDB; start with an empty store, as a slave of the RocketMQ broker, and remove the key',
  ),
  popConsumerKVServiceInit: onlyDefault(
    flag(false, { doc: 'initializes the RocksDB pop service' }),
    drain('unacknowledged pops'),
  ),
  popConsumerKVServiceEnable: onlyDefault(
    flag(false, { doc: 'uses the RocksDB pop service' }),
    drain('unacknowledged pops'),
  ),
  timerRocksDBEnable: onlyDefault(flag(false, { doc: 'keeps timer messages in RocksDB' }), drain('timer messages')),
  timerWheelSnapshotFlush: onlyDefault(
    flag(false, { doc: 'saves the timer wheel as snapshots' }),
    drain('timer messages', 'snapshots of the wheel'),
  ),
  transRocksDBEnable: onlyDefault(
    flag(false, { doc: 'keeps open transactions in RocksDB' }),
    drain('open transactions'),
  ),
  indexRocksDBEnable: flag(false, {
    doc: 'RocketMQ keeps a key index in RocksDB; rejected with `indexFileWriteEnable=false`',
  }),
  indexFileWriteEnable: flag(true, {
    doc: 'RocketMQ keeps a key index in files; BatonMQ follows `messageIndexEnable`',
  }),
  readOnlyCommitLogStorePaths: onlyDefault(
    optionalText({ fileOnly: true, doc: 'read-only commit log directories, comma-separated' }),
    'their messages would not be found; add the directories to storePathCommitLog, and remove the key',
  ),
};
