export { MessageError, type MessageErrorCode } from './errors';

export { RecordHeader, SYS_FLAG } from './record/layout';
export { RecordEncoder } from './record/encoder';
export { decodeMessage, type StoredMessage } from './record/stored-message';
export { decodeMessages, type ReceivedMessage } from './record/received-messages';
export { offsetMessageId, parseOffsetMessageId } from './record/message-id';

export { decompressBody } from './decompress-body';
export { ClientBatchReader, encodeBatch } from './batch';
export { numberOf, pair, propertyOf, withProperty, withoutProperty } from './properties/text';
export { decodeProperties, encodeProperties } from './properties/codec';
export { PROPERTY } from './properties/names';

export { DLQ_PREFIX, RETRY_PREFIX, groupNameProblem, isSystemTopic, topicNameProblem } from './names';
