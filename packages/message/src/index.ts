export { MessageError, type MessageErrorCode } from './errors';

export {
  BLANK_BYTES,
  FOUND,
  MAGIC_BLANK,
  MAGIC_V1,
  MAGIC_V2,
  MAX_PROPERTIES_BYTES,
  RecordHeader,
  SYS_FLAG,
  storeTimestampPosition,
  takesQueueOffset,
} from './record/layout';
export { RecordEncoder, hostBytes, type RecordEnvelope } from './record/encoder';
export { RecordCheck } from './record/record-check';
export { PROPERTY_CRC, propertyCrcBefore } from './record/property-crc';
export { decodeMessage, type StoredMessage } from './record/stored-message';
export { decodeMessages, type ReceivedMessage } from './record/received-messages';
export { readdressed } from './record/readdress';
export { withMoreProperties } from './record/more-properties';
export { lmqOffsetOf, splitRecord, withEditedProperties } from './record/split-record';
export { propertiesOf } from './record/properties-of';
export type { TrustedOffset, UntrustedOffset } from './record/log-offset';
export { messageIdPrefix, offsetMessageId, parseOffsetMessageId } from './record/message-id';
export { parseIp } from './record/ip';
export { readInt32, readInt64, writeInt64 } from './record/int64';

export { MAX_DECOMPRESSED_BYTES, decompressBody, decompressInSteps, withoutCompression } from './decompress-body';
export { DecompressionQueue } from './decompression-queue';
export { ClientBatchReader, countBatch, encodeBatch } from './batch';
export {
  appendProperties,
  isPropertyValue,
  numberOf,
  pair,
  propertyOf,
  withProperty,
  withoutProperty,
} from './properties/text';
export { decodeProperties, encodeProperties } from './properties/codec';
export { PropertyOffsets } from './properties/offsets';
export { PROPERTY } from './properties/names';
export { indexHash, javaHash, javaHashOfBytes } from './java-hash';

export {
  DEFAULT_TOPIC,
  DLQ_PREFIX,
  TRANS_CHECK_MAX_TIME_TOPIC,
  HALF_TOPIC,
  LITE_PREFIX,
  LMQ_PREFIX,
  OP_TOPIC,
  RETRY_PREFIX,
  SCHEDULE_TOPIC,
  SYSTEM_PREFIX,
  TIMER_TOPIC,
  TRACE_TOPIC,
  groupNameProblem,
  isForbiddenToSend,
  isSystemTopic,
  topicNameProblem,
} from './names';
export { MAX_LITE_TOPIC_LENGTH, liteQueueName, liteTopicProblem, parseLiteQueueName } from './lite-topic';
export { NO_VERSION, nextVersion, sameVersion, toVersion, type DataVersion } from './data-version';
