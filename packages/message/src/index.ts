export { MessageError, type MessageErrorCode } from './errors';
export {
  RecordHeader,
  SYS_FLAG,
  BLANK_BYTES,
  FOUND,
  MAGIC_BLANK,
  MAGIC_V1,
  MAGIC_V2,
  MAX_PROPERTIES_BYTES,
  storeTimestampPosition,
  takesQueueOffset,
} from './record/layout';
export { RecordEncoder, hostBytes } from './record/encoder';
export { decodeMessage, type StoredMessage } from './record/stored-message';
export { RecordReader } from './record/record-reader';
export { decodeMessages, type ReceivedMessage } from './record/received-messages';
export { offsetMessageId, parseOffsetMessageId, messageIdPrefix, offsetMessageIds } from './record/message-id';
export {
  decompressBody,
  MAX_DECOMPRESSED_BYTES,
  decompressInSteps,
  decompressStart,
  isCompressed,
  withoutCompression,
} from './decompress-body';
export { ClientBatchReader, encodeBatch, countBatch } from './batch';
export {
  numberOf,
  pair,
  propertyOf,
  withProperty,
  withoutProperty,
  appendProperties,
  isPropertyValue,
  splitLmqNames,
  listedLmqNames,
  withProperties,
} from './properties/text';
export { decodeProperties, decodedPropertyOf, encodeProperties } from './properties/codec';
export { DEAD_SINCE, PROPERTY } from './properties/names';
export {
  FORMER_NAMES,
  presentNameOf,
  renamedNumberOf,
  renamedPropertyOf,
  withoutRenamedProperty,
} from './properties/renamed';
export {
  DLQ_PREFIX,
  RETRY_PREFIX,
  groupNameProblem,
  isSystemTopic,
  topicNameProblem,
  DEFAULT_TOPIC,
  TRANS_CHECK_MAX_TIME_TOPIC,
  HALF_TOPIC,
  LITE_PREFIX,
  LMQ_PREFIX,
  OP_TOPIC,
  SCHEDULE_TOPIC,
  SYSTEM_PREFIX,
  TIMER_TOPIC,
  TRACE_TOPIC,
  isForbiddenToSend,
} from './names';
export { NO_VERSION, nextVersion, sameVersion, toVersion, type DataVersion } from './data-version';
export { DecompressionQueue } from './decompression-queue';
export { javaHash, javaHashOfBytes } from './java-hash';
export { MAX_LITE_TOPIC_LENGTH, liteQueueName, liteTopicProblem, parseLiteQueueName } from './lite-topic';
export { PropertyOffsets } from './properties/offsets';
export { readInt32, readInt64, writeInt32, writeInt64 } from './record/int64';
export { parseIp } from './record/ip';
export type { TrustedOffset, UntrustedOffset } from './record/log-offset';
export { withMoreProperties } from './record/more-properties';
export { propertiesOf } from './record/properties-of';
export { PROPERTY_CRC, propertyCrcBefore } from './record/property-crc';
export { readdressed } from './record/readdress';
export { RecordCheck } from './record/record-check';
export { lmqOffsetOf, splitRecord, withEditedProperties, withTopic } from './record/split-record';
export { splitTopicGroup } from './topic-group-key';
