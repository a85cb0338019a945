// Made from messaging.proto and values.proto by scripts/generate-proto.mjs (npm run generate). Not for editing.
// oxfmt-ignore
export const messagingDescriptor = {"nested":{"apache":{"nested":{"rocketmq":{"nested":{"v2":{"nested":{"MessagingService":{"methods":{"Telemetry":{"requestType":"TelemetryCommand","requestStream":true,"responseType":"TelemetryCommand","responseStream":true},"QueryRoute":{"requestType":"QueryRouteRequest","responseType":"QueryRouteResponse"},"Heartbeat":{"requestType":"HeartbeatRequest","responseType":"HeartbeatResponse"},"NotifyClientTermination":{"requestType":"NotifyClientTerminationRequest","responseType":"NotifyClientTerminationResponse"},"SendMessage":{"requestType":"SendMessageRequest","responseType":"SendMessageResponse"},"EndTransaction":{"requestType":"EndTransactionRequest","responseType":"EndTransactionResponse"},"RecallMessage":{"requestType":"RecallMessageRequest","responseType":"RecallMessageResponse"},"QueryAssignment":{"requestType":"QueryAssignmentRequest","responseType":"QueryAssignmentResponse"},"ReceiveMessage":{"requestType":"ReceiveMessageRequest","responseType":"ReceiveMessageResponse","responseStream":true},"AckMessage":{"requestType":"AckMessageRequest","responseType":"AckMessageResponse"},"ChangeInvisibleDuration":{"requestType":"ChangeInvisibleDurationRequest","responseType":"ChangeInvisibleDurationResponse"},"ForwardMessageToDeadLetterQueue":{"requestType":"ForwardMessageToDeadLetterQueueRequest","responseType":"ForwardMessageToDeadLetterQueueResponse"},"PullMessage":{"requestType":"PullMessageRequest","responseType":"PullMessageResponse","responseStream":true},"GetOffset":{"requestType":"GetOffsetRequest","responseType":"GetOffsetResponse"},"UpdateOffset":{"requestType":"UpdateOffsetRequest","responseType":"UpdateOffsetResponse"},"QueryOffset":{"requestType":"QueryOffsetRequest","responseType":"QueryOffsetResponse"},"SyncLiteSubscription":{"requestType":"SyncLiteSubscriptionRequest","responseType":"SyncLiteSubscriptionResponse"}}},"QueryRouteRequest":{"fields":{"topic":{"type":"Resource","id":1},"endpoints":{"type":"Endpoints","id":2}}},"QueryRouteResponse":{"fields":{"status":{"type":"Status","id":1},"messageQueues":{"rule":"repeated","type":"MessageQueue","id":2}}},"Assignment":{"fields":{"messageQueue":{"type":"MessageQueue","id":1}}},"QueryAssignmentRequest":{"fields":{"topic":{"type":"Resource","id":1},"group":{"type":"Resource","id":2},"endpoints":{"type":"Endpoints","id":3}}},"QueryAssignmentResponse":{"fields":{"status":{"type":"Status","id":1},"assignments":{"rule":"repeated","type":"Assignment","id":2}}},"SendMessageRequest":{"fields":{"messages":{"rule":"repeated","type":"Message","id":1}}},"SendResultEntry":{"fields":{"status":{"type":"Status","id":1},"messageId":{"type":"string","id":2},"transactionId":{"type":"string","id":3},"offset":{"type":"int64","id":4},"recallHandle":{"type":"string","id":5}}},"SendMessageResponse":{"fields":{"status":{"type":"Status","id":1},"entries":{"rule":"repeated","type":"SendResultEntry","id":2}}},"TransactionResolution":{"values":{"TRANSACTION_RESOLUTION_UNSPECIFIED":0,"COMMIT":1,"ROLLBACK":2}},"TransactionSource":{"values":{"SOURCE_UNSPECIFIED":0,"SOURCE_CLIENT":1,"SOURCE_SERVER_CHECK":2}},"EndTransactionRequest":{"fields":{"topic":{"type":"Resource","id":1},"messageId":{"type":"string","id":2},"transactionId":{"type":"string","id":3},"resolution":{"type":"TransactionResolution","id":4},"source":{"type":"TransactionSource","id":5},"traceContext":{"type":"string","id":6}}},"EndTransactionResponse":{"fields":{"status":{"type":"Status","id":1}}},"RecallMessageRequest":{"fields":{"topic":{"type":"Resource","id":1},"recallHandle":{"type":"string","id":2}}},"RecallMessageResponse":{"fields":{"status":{"type":"Status","id":1},"messageId":{"type":"string","id":2}}},"ReceiveMessageRequest":{"oneofs":{"_invisibleDuration":{"oneof":["invisibleDuration"]},"_longPollingTimeout":{"oneof":["longPollingTimeout"]},"_attemptId":{"oneof":["attemptId"]}},"fields":{"group":{"type":"Resource","id":1},"messageQueue":{"type":"MessageQueue","id":2},"filterExpression":{"type":"FilterExpression","id":3},"batchSize":{"type":"int32","id":4},"invisibleDuration":{"type":"google.protobuf.Duration","id":5,"options":{"proto3_optional":true}},"autoRenew":{"type":"bool","id":6},"longPollingTimeout":{"type":"google.protobuf.Duration","id":7,"options":{"proto3_optional":true}},"attemptId":{"type":"string","id":8,"options":{"proto3_optional":true}}}},"ReceiveMessageResponse":{"oneofs":{"content":{"oneof":["status","message","deliveryTimestamp"]}},"fields":{"status":{"type":"Status","id":1},"message":{"type":"Message","id":2},"deliveryTimestamp":{"type":"google.protobuf.Timestamp","id":3}}},"AckMessageEntry":{"oneofs":{"_liteTopic":{"oneof":["liteTopic"]}},"fields":{"messageId":{"type":"string","id":1},"receiptHandle":{"type":"string","id":2},"liteTopic":{"type":"string","id":3,"options":{"proto3_optional":true}}}},"AckMessageRequest":{"fields":{"group":{"type":"Resource","id":1},"topic":{"type":"Resource","id":2},"entries":{"rule":"repeated","type":"AckMessageEntry","id":3}}},"AckMessageResultEntry":{"fields":{"messageId":{"type":"string","id":1},"receiptHandle":{"type":"string","id":2},"status":{"type":"Status","id":3}}},"AckMessageResponse":{"fields":{"status":{"type":"Status","id":1},"entries":{"rule":"repeated","type":"AckMessageResultEntry","id":2}}},"ChangeInvisibleDurationRequest":{"oneofs":{"_liteTopic":{"oneof":["liteTopic"]},"_suspend":{"oneof":["suspend"]}},"fields":{"group":{"type":"Resource","id":1},"topic":{"type":"Resource","id":2},"receiptHandle":{"type":"string","id":3},"invisibleDuration":{"type":"google.protobuf.Duration","id":4},"messageId":{"type":"string","id":5},"liteTopic":{"type":"string","id":6,"options":{"proto3_optional":true}},"suspend":{"type":"bool","id":7,"options":{"proto3_optional":true}}}},"ChangeInvisibleDurationResponse":{"fields":{"status":{"type":"Status","id":1},"receiptHandle":{"type":"string","id":2}}},"ForwardMessageToDeadLetterQueueRequest":{"oneofs":{"_liteTopic":{"oneof":["liteTopic"]}},"fields":{"group":{"type":"Resource","id":1},"topic":{"type":"Resource","id":2},"receiptHandle":{"type":"string","id":3},"messageId":{"type":"string","id":4},"deliveryAttempt":{"type":"int32","id":5},"maxDeliveryAttempts":{"type":"int32","id":6},"liteTopic":{"type":"string","id":7,"options":{"proto3_optional":true}}}},"ForwardMessageToDeadLetterQueueResponse":{"fields":{"status":{"type":"Status","id":1}}},"PullMessageRequest":{"fields":{"group":{"type":"Resource","id":1},"messageQueue":{"type":"MessageQueue","id":2},"offset":{"type":"int64","id":3},"batchSize":{"type":"int32","id":4},"filterExpression":{"type":"FilterExpression","id":5},"longPollingTimeout":{"type":"google.protobuf.Duration","id":6}}},"PullMessageResponse":{"oneofs":{"content":{"oneof":["status","message","nextOffset"]}},"fields":{"status":{"type":"Status","id":1},"message":{"type":"Message","id":2},"nextOffset":{"type":"int64","id":3}}},"GetOffsetRequest":{"fields":{"group":{"type":"Resource","id":1},"messageQueue":{"type":"MessageQueue","id":2}}},"GetOffsetResponse":{"fields":{"status":{"type":"Status","id":1},"offset":{"type":"int64","id":2}}},"UpdateOffsetRequest":{"fields":{"group":{"type":"Resource","id":1},"messageQueue":{"type":"MessageQueue","id":2},"offset":{"type":"int64","id":3}}},"UpdateOffsetResponse":{"fields":{"status":{"type":"Status","id":1}}},"QueryOffsetPolicy":{"values":{"BEGINNING":0,"END":1,"TIMESTAMP":2}},"QueryOffsetRequest":{"oneofs":{"_timestamp":{"oneof":["timestamp"]}},"fields":{"messageQueue":{"type":"MessageQueue","id":1},"queryOffsetPolicy":{"type":"QueryOffsetPolicy","id":2},"timestamp":{"type":"google.protobuf.Timestamp","id":3,"options":{"proto3_optional":true}}}},"QueryOffsetResponse":{"fields":{"status":{"type":"Status","id":1},"offset":{"type":"int64","id":2}}},"LiteSubscriptionAction":{"values":{"PARTIAL_ADD":0,"PARTIAL_REMOVE":1,"COMPLETE_ADD":2,"COMPLETE_REMOVE":3}},"OffsetOption":{"oneofs":{"offsetType":{"oneof":["policy","offset","tailN","timestamp"]}},"fields":{"policy":{"type":"Policy","id":1},"offset":{"type":"int64","id":2},"tailN":{"type":"int64","id":3},"timestamp":{"type":"int64","id":4}},"nested":{"Policy":{"values":{"LAST":0,"MIN":1,"MAX":2}}}},"SyncLiteSubscriptionRequest":{"oneofs":{"_version":{"oneof":["version"]},"_offsetOption":{"oneof":["offsetOption"]}},"fields":{"action":{"type":"LiteSubscriptionAction","id":1},"topic":{"type":"Resource","id":2},"group":{"type":"Resource","id":3},"liteTopicSet":{"rule":"repeated","type":"string","id":4},"version":{"type":"int64","id":5,"options":{"proto3_optional":true}},"offsetOption":{"type":"OffsetOption","id":6,"options":{"proto3_optional":true}}}},"SyncLiteSubscriptionResponse":{"fields":{"status":{"type":"Status","id":1}}},"HeartbeatRequest":{"oneofs":{"_group":{"oneof":["group"]}},"fields":{"group":{"type":"Resource","id":1,"options":{"proto3_optional":true}},"clientType":{"type":"ClientType","id":2}}},"HeartbeatResponse":{"fields":{"status":{"type":"Status","id":1}}},"NotifyClientTerminationRequest":{"oneofs":{"_group":{"oneof":["group"]}},"fields":{"group":{"type":"Resource","id":1,"options":{"proto3_optional":true}}}},"NotifyClientTerminationResponse":{"fields":{"status":{"type":"Status","id":1}}},"PrintThreadStackTraceCommand":{"fields":{"nonce":{"type":"string","id":1}}},"ThreadStackTrace":{"oneofs":{"_threadStackTrace":{"oneof":["threadStackTrace"]}},"fields":{"nonce":{"type":"string","id":1},"threadStackTrace":{"type":"string","id":2,"options":{"proto3_optional":true}}}},"VerifyMessageCommand":{"fields":{"nonce":{"type":"string","id":1},"message":{"type":"Message","id":2}}},"VerifyMessageResult":{"fields":{"nonce":{"type":"string","id":1}}},"RecoverOrphanedTransactionCommand":{"fields":{"message":{"type":"Message","id":1},"transactionId":{"type":"string","id":2}}},"ReconnectEndpointsCommand":{"fields":{"nonce":{"type":"string","id":1}}},"NotifyUnsubscribeLiteCommand":{"fields":{"liteTopic":{"type":"string","id":1}}},"TelemetryCommand":{"oneofs":{"_status":{"oneof":["status"]},"command":{"oneof":["settings","threadStackTrace","verifyMessageResult","recoverOrphanedTransactionCommand","printThreadStackTraceCommand","verifyMessageCommand","reconnectEndpointsCommand","notifyUnsubscribeLiteCommand"]}},"fields":{"status":{"type":"Status","id":1,"options":{"proto3_optional":true}},"settings":{"type":"Settings","id":2},"threadStackTrace":{"type":"ThreadStackTrace","id":3},"verifyMessageResult":{"type":"VerifyMessageResult","id":4},"recoverOrphanedTransactionCommand":{"type":"RecoverOrphanedTransactionCommand","id":5},"printThreadStackTraceCommand":{"type":"PrintThreadStackTraceCommand","id":6},"verifyMessageCommand":{"type":"VerifyMessageCommand","id":7},"reconnectEndpointsCommand":{"type":"ReconnectEndpointsCommand","id":8},"notifyUnsubscribeLiteCommand":{"type":"NotifyUnsubscribeLiteCommand","id":9}}},"Status":{"fields":{"code":{"type":"Code","id":1},"message":{"type":"string","id":2}}},"Code":{"values":{"CODE_UNSPECIFIED":0,"OK":20000,"MULTIPLE_RESULTS":30000,"BAD_REQUEST":40000,"ILLEGAL_ACCESS_POINT":40001,"ILLEGAL_TOPIC":40002,"ILLEGAL_CONSUMER_GROUP":40003,"ILLEGAL_MESSAGE_TAG":40004,"ILLEGAL_MESSAGE_KEY":40005,"ILLEGAL_MESSAGE_GROUP":40006,"ILLEGAL_MESSAGE_PROPERTY_KEY":40007,"INVALID_TRANSACTION_ID":40008,"ILLEGAL_MESSAGE_ID":40009,"ILLEGAL_FILTER_EXPRESSION":40010,"ILLEGAL_INVISIBLE_TIME":40011,"ILLEGAL_DELIVERY_TIME":40012,"INVALID_RECEIPT_HANDLE":40013,"MESSAGE_PROPERTY_CONFLICT_WITH_TYPE":40014,"UNRECOGNIZED_CLIENT_TYPE":40015,"MESSAGE_CORRUPTED":40016,"CLIENT_ID_REQUIRED":40017,"ILLEGAL_POLLING_TIME":40018,"ILLEGAL_OFFSET":40019,"ILLEGAL_LITE_TOPIC":40020,"INVALID_CLIENT_PROPERTIES":40021,"UNAUTHORIZED":40100,"PAYMENT_REQUIRED":40200,"FORBIDDEN":40300,"NOT_FOUND":40400,"MESSAGE_NOT_FOUND":40401,"TOPIC_NOT_FOUND":40402,"CONSUMER_GROUP_NOT_FOUND":40403,"OFFSET_NOT_FOUND":40404,"REQUEST_TIMEOUT":40800,"PAYLOAD_TOO_LARGE":41300,"MESSAGE_BODY_TOO_LARGE":41301,"MESSAGE_BODY_EMPTY":41302,"PRECONDITION_FAILED":42800,"TOO_MANY_REQUESTS":42900,"LITE_TOPIC_QUOTA_EXCEEDED":42901,"LITE_SUBSCRIPTION_QUOTA_EXCEEDED":42902,"REQUEST_HEADER_FIELDS_TOO_LARGE":43100,"MESSAGE_PROPERTIES_TOO_LARGE":43101,"INTERNAL_ERROR":50000,"INTERNAL_SERVER_ERROR":50001,"HA_NOT_AVAILABLE":50002,"NOT_IMPLEMENTED":50100,"PROXY_TIMEOUT":50400,"MASTER_PERSISTENCE_TIMEOUT":50401,"SLAVE_PERSISTENCE_TIMEOUT":50402,"UNSUPPORTED":50500,"VERSION_UNSUPPORTED":50501,"VERIFY_FIFO_MESSAGE_UNSUPPORTED":50502,"FAILED_TO_CONSUME_MESSAGE":60000}},"Resource":{"fields":{"resourceNamespace":{"type":"string","id":1},"name":{"type":"string","id":2}}},"Address":{"fields":{"host":{"type":"string","id":1},"port":{"type":"int32","id":2}}},"AddressScheme":{"values":{"ADDRESS_SCHEME_UNSPECIFIED":0,"IPv4":1,"IPv6":2,"DOMAIN_NAME":3}},"Endpoints":{"fields":{"scheme":{"type":"AddressScheme","id":1},"addresses":{"rule":"repeated","type":"Address","id":2}}},"Broker":{"fields":{"name":{"type":"string","id":1},"id":{"type":"int32","id":2},"endpoints":{"type":"Endpoints","id":3}}},"Permission":{"values":{"PERMISSION_UNSPECIFIED":0,"NONE":1,"READ":2,"WRITE":3,"READ_WRITE":4}},"MessageType":{"values":{"MESSAGE_TYPE_UNSPECIFIED":0,"NORMAL":1,"FIFO":2,"DELAY":3,"TRANSACTION":4,"LITE":5,"PRIORITY":6}},"MessageQueue":{"fields":{"topic":{"type":"Resource","id":1},"id":{"type":"int32","id":2},"permission":{"type":"Permission","id":3},"broker":{"type":"Broker","id":4},"acceptMessageTypes":{"rule":"repeated","type":"MessageType","id":5}}},"Message":{"fields":{"topic":{"type":"Resource","id":1},"userProperties":{"keyType":"string","type":"string","id":2},"systemProperties":{"type":"SystemProperties","id":3},"body":{"type":"bytes","id":4}}},"DigestType":{"values":{"DIGEST_TYPE_UNSPECIFIED":0,"CRC32":1,"MD5":2,"SHA1":3}},"Digest":{"fields":{"type":{"type":"DigestType","id":1},"checksum":{"type":"string","id":2}}},"Encoding":{"values":{"ENCODING_UNSPECIFIED":0,"IDENTITY":1,"GZIP":2}},"DeadLetterQueue":{"fields":{"topic":{"type":"string","id":1},"messageId":{"type":"string","id":2}}},"SystemProperties":{"oneofs":{"_tag":{"oneof":["tag"]},"_deliveryTimestamp":{"oneof":["deliveryTimestamp"]},"_messageGroup":{"oneof":["messageGroup"]},"_traceContext":{"oneof":["traceContext"]},"_orphanedTransactionRecoveryDuration":{"oneof":["orphanedTransactionRecoveryDuration"]},"_liteTopic":{"oneof":["liteTopic"]},"_priority":{"oneof":["priority"]},"_storeTimestamp":{"oneof":["storeTimestamp"]},"_receiptHandle":{"oneof":["receiptHandle"]},"_queueOffset":{"oneof":["queueOffset"]},"_invisibleDuration":{"oneof":["invisibleDuration"]},"_deliveryAttempt":{"oneof":["deliveryAttempt"]},"_deadLetterQueue":{"oneof":["deadLetterQueue"]}},"fields":{"tag":{"type":"string","id":1,"options":{"proto3_optional":true}},"keys":{"rule":"repeated","type":"string","id":2},"messageId":{"type":"string","id":3},"bodyDigest":{"type":"Digest","id":4},"bodyEncoding":{"type":"Encoding","id":5},"messageType":{"type":"MessageType","id":6},"bornTimestamp":{"type":"google.protobuf.Timestamp","id":7},"bornHost":{"type":"string","id":8},"deliveryTimestamp":{"type":"google.protobuf.Timestamp","id":11,"options":{"proto3_optional":true}},"messageGroup":{"type":"string","id":17,"options":{"proto3_optional":true}},"traceContext":{"type":"string","id":18,"options":{"proto3_optional":true}},"orphanedTransactionRecoveryDuration":{"type":"google.protobuf.Duration","id":19,"options":{"proto3_optional":true}},"liteTopic":{"type":"string","id":21,"options":{"proto3_optional":true}},"priority":{"type":"int32","id":22,"options":{"proto3_optional":true}},"storeTimestamp":{"type":"google.protobuf.Timestamp","id":9,"options":{"proto3_optional":true}},"storeHost":{"type":"string","id":10},"receiptHandle":{"type":"string","id":12,"options":{"proto3_optional":true}},"queueId":{"type":"int32","id":13},"queueOffset":{"type":"int64","id":14,"options":{"proto3_optional":true}},"invisibleDuration":{"type":"google.protobuf.Duration","id":15,"options":{"proto3_optional":true}},"deliveryAttempt":{"type":"int32","id":16,"options":{"proto3_optional":true}},"deadLetterQueue":{"type":"DeadLetterQueue","id":20,"options":{"proto3_optional":true}}}},"ClientType":{"values":{"CLIENT_TYPE_UNSPECIFIED":0,"PRODUCER":1,"PUSH_CONSUMER":2,"SIMPLE_CONSUMER":3,"PULL_CONSUMER":4,"LITE_PUSH_CONSUMER":5,"LITE_SIMPLE_CONSUMER":6}},"FilterType":{"values":{"FILTER_TYPE_UNSPECIFIED":0,"TAG":1,"SQL":2}},"FilterExpression":{"fields":{"type":{"type":"FilterType","id":1},"expression":{"type":"string","id":2}}},"Language":{"values":{"LANGUAGE_UNSPECIFIED":0,"JAVA":1,"CPP":2,"DOT_NET":3,"GOLANG":4,"RUST":5,"PYTHON":6,"PHP":7,"NODE_JS":8,"RUBY":9,"OBJECTIVE_C":10,"DART":11,"KOTLIN":12}},"UA":{"fields":{"language":{"type":"Language","id":1},"version":{"type":"string","id":2},"platform":{"type":"string","id":3},"hostname":{"type":"string","id":4}}},"ExponentialBackoff":{"fields":{"initial":{"type":"google.protobuf.Duration","id":1},"max":{"type":"google.protobuf.Duration","id":2},"multiplier":{"type":"float","id":3}}},"CustomizedBackoff":{"fields":{"next":{"rule":"repeated","type":"google.protobuf.Duration","id":1}}},"RetryPolicy":{"oneofs":{"strategy":{"oneof":["exponentialBackoff","customizedBackoff"]}},"fields":{"maxAttempts":{"type":"int32","id":1},"exponentialBackoff":{"type":"ExponentialBackoff","id":2},"customizedBackoff":{"type":"CustomizedBackoff","id":3}}},"Publishing":{"fields":{"topics":{"rule":"repeated","type":"Resource","id":1},"maxBodySize":{"type":"int32","id":2},"validateMessageType":{"type":"bool","id":3}}},"SubscriptionEntry":{"fields":{"topic":{"type":"Resource","id":1},"expression":{"type":"FilterExpression","id":2}}},"Subscription":{"oneofs":{"_group":{"oneof":["group"]},"_fifo":{"oneof":["fifo"]},"_receiveBatchSize":{"oneof":["receiveBatchSize"]},"_longPollingTimeout":{"oneof":["longPollingTimeout"]},"_liteSubscriptionQuota":{"oneof":["liteSubscriptionQuota"]},"_maxLiteTopicSize":{"oneof":["maxLiteTopicSize"]}},"fields":{"group":{"type":"Resource","id":1,"options":{"proto3_optional":true}},"subscriptions":{"rule":"repeated","type":"SubscriptionEntry","id":2},"fifo":{"type":"bool","id":3,"options":{"proto3_optional":true}},"receiveBatchSize":{"type":"int32","id":4,"options":{"proto3_optional":true}},"longPollingTimeout":{"type":"google.protobuf.Duration","id":5,"options":{"proto3_optional":true}},"liteSubscriptionQuota":{"type":"int32","id":6,"options":{"proto3_optional":true}},"maxLiteTopicSize":{"type":"int32","id":7,"options":{"proto3_optional":true}}}},"Metric":{"oneofs":{"_endpoints":{"oneof":["endpoints"]}},"fields":{"on":{"type":"bool","id":1},"endpoints":{"type":"Endpoints","id":2,"options":{"proto3_optional":true}}}},"Settings":{"oneofs":{"_clientType":{"oneof":["clientType"]},"_accessPoint":{"oneof":["accessPoint"]},"_backoffPolicy":{"oneof":["backoffPolicy"]},"_requestTimeout":{"oneof":["requestTimeout"]},"pubSub":{"oneof":["publishing","subscription"]}},"fields":{"clientType":{"type":"ClientType","id":1,"options":{"proto3_optional":true}},"accessPoint":{"type":"Endpoints","id":2,"options":{"proto3_optional":true}},"backoffPolicy":{"type":"RetryPolicy","id":3,"options":{"proto3_optional":true}},"requestTimeout":{"type":"google.protobuf.Duration","id":4,"options":{"proto3_optional":true}},"publishing":{"type":"Publishing","id":5},"subscription":{"type":"Subscription","id":6},"userAgent":{"type":"UA","id":7},"metric":{"type":"Metric","id":8},"clientProperties":{"keyType":"string","type":"string","id":9}}}}}}}}},"google":{"nested":{"protobuf":{"nested":{"Duration":{"fields":{"seconds":{"type":"int64","id":1},"nanos":{"type":"int32","id":2}}},"Timestamp":{"fields":{"seconds":{"type":"int64","id":1},"nanos":{"type":"int32","id":2}}}}}}}}};

/** Decoded as an object; a number is also accepted for encoding. */
export type Int64 = number | { toNumber(): number };

export interface Duration {
  readonly seconds: Int64;
  readonly nanos: number;
}

export interface Timestamp {
  readonly seconds: Int64;
  readonly nanos: number;
}

export interface QueryRouteRequest {
  readonly topic?: Resource | null;
  readonly endpoints?: Endpoints | null;
}

export interface QueryRouteResponse {
  readonly status?: Status | null;
  readonly messageQueues: readonly MessageQueue[];
}

export interface Assignment {
  readonly messageQueue?: MessageQueue | null;
}

export interface QueryAssignmentRequest {
  readonly topic?: Resource | null;
  readonly group?: Resource | null;
  readonly endpoints?: Endpoints | null;
}

export interface QueryAssignmentResponse {
  readonly status?: Status | null;
  readonly assignments: readonly Assignment[];
}

export interface SendMessageRequest {
  readonly messages: readonly Message[];
}

export interface SendResultEntry {
  readonly status?: Status | null;
  readonly messageId: string;
  readonly transactionId: string;
  readonly offset: Int64;
  readonly recallHandle: string;
}

export interface SendMessageResponse {
  readonly status?: Status | null;
  readonly entries: readonly SendResultEntry[];
}

export const TransactionResolution = {
  TRANSACTION_RESOLUTION_UNSPECIFIED: 0,
  COMMIT: 1,
  ROLLBACK: 2,
} as const;

export const TransactionSource = {
  SOURCE_UNSPECIFIED: 0,
  SOURCE_CLIENT: 1,
  SOURCE_SERVER_CHECK: 2,
} as const;

export interface EndTransactionRequest {
  readonly topic?: Resource | null;
  readonly messageId: string;
  readonly transactionId: string;
  readonly resolution: number;
  readonly source: number;
  readonly traceContext: string;
}

export interface EndTransactionResponse {
  readonly status?: Status | null;
}

export interface RecallMessageRequest {
  readonly topic?: Resource | null;
  readonly recallHandle: string;
}

export interface RecallMessageResponse {
  readonly status?: Status | null;
  readonly messageId: string;
}

export interface ReceiveMessageRequest {
  readonly group?: Resource | null;
  readonly messageQueue?: MessageQueue | null;
  readonly filterExpression?: FilterExpression | null;
  readonly batchSize: number;
  readonly invisibleDuration?: Duration | null;
  readonly autoRenew: boolean;
  readonly longPollingTimeout?: Duration | null;
  readonly attemptId?: string | null;
}

export interface ReceiveMessageResponse {
  readonly status?: Status | null;
  readonly message?: Message | null;
  readonly deliveryTimestamp?: Timestamp | null;
}

export interface AckMessageEntry {
  readonly messageId: string;
  readonly receiptHandle: string;
  readonly liteTopic?: string | null;
}

export interface AckMessageRequest {
  readonly group?: Resource | null;
  readonly topic?: Resource | null;
  readonly entries: readonly AckMessageEntry[];
}

export interface AckMessageResultEntry {
  readonly messageId: string;
  readonly receiptHandle: string;
  readonly status?: Status | null;
}

export interface AckMessageResponse {
  readonly status?: Status | null;
  readonly entries: readonly AckMessageResultEntry[];
}

export interface ChangeInvisibleDurationRequest {
  readonly group?: Resource | null;
  readonly topic?: Resource | null;
  readonly receiptHandle: string;
  readonly invisibleDuration?: Duration | null;
  readonly messageId: string;
  readonly liteTopic?: string | null;
  readonly suspend?: boolean | null;
}

export interface ChangeInvisibleDurationResponse {
  readonly status?: Status | null;
  readonly receiptHandle: string;
}

export interface ForwardMessageToDeadLetterQueueRequest {
  readonly group?: Resource | null;
  readonly topic?: Resource | null;
  readonly receiptHandle: string;
  readonly messageId: string;
  readonly deliveryAttempt: number;
  readonly maxDeliveryAttempts: number;
  readonly liteTopic?: string | null;
}

export interface ForwardMessageToDeadLetterQueueResponse {
  readonly status?: Status | null;
}

export interface PullMessageRequest {
  readonly group?: Resource | null;
  readonly messageQueue?: MessageQueue | null;
  readonly offset: Int64;
  readonly batchSize: number;
  readonly filterExpression?: FilterExpression | null;
  readonly longPollingTimeout?: Duration | null;
}

export interface PullMessageResponse {
  readonly status?: Status | null;
  readonly message?: Message | null;
  readonly nextOffset?: Int64 | null;
}

export interface GetOffsetRequest {
  readonly group?: Resource | null;
  readonly messageQueue?: MessageQueue | null;
}

export interface GetOffsetResponse {
  readonly status?: Status | null;
  readonly offset: Int64;
}

export interface UpdateOffsetRequest {
  readonly group?: Resource | null;
  readonly messageQueue?: MessageQueue | null;
  readonly offset: Int64;
}

export interface UpdateOffsetResponse {
  readonly status?: Status | null;
}

export const QueryOffsetPolicy = {
  BEGINNING: 0,
  END: 1,
  TIMESTAMP: 2,
} as const;

export interface QueryOffsetRequest {
  readonly messageQueue?: MessageQueue | null;
  readonly queryOffsetPolicy: number;
  readonly timestamp?: Timestamp | null;
}

export interface QueryOffsetResponse {
  readonly status?: Status | null;
  readonly offset: Int64;
}

export const LiteSubscriptionAction = {
  PARTIAL_ADD: 0,
  PARTIAL_REMOVE: 1,
  COMPLETE_ADD: 2,
  COMPLETE_REMOVE: 3,
} as const;

export interface OffsetOption {
  readonly policy?: number | null;
  readonly offset?: Int64 | null;
  readonly tailN?: Int64 | null;
  readonly timestamp?: Int64 | null;
}

export interface SyncLiteSubscriptionRequest {
  readonly action: number;
  readonly topic?: Resource | null;
  readonly group?: Resource | null;
  readonly liteTopicSet: readonly string[];
  readonly version?: Int64 | null;
  readonly offsetOption?: OffsetOption | null;
}

export interface SyncLiteSubscriptionResponse {
  readonly status?: Status | null;
}

export interface HeartbeatRequest {
  readonly group?: Resource | null;
  readonly clientType: number;
}

export interface HeartbeatResponse {
  readonly status?: Status | null;
}

export interface NotifyClientTerminationRequest {
  readonly group?: Resource | null;
}

export interface NotifyClientTerminationResponse {
  readonly status?: Status | null;
}

export interface PrintThreadStackTraceCommand {
  readonly nonce: string;
}

export interface ThreadStackTrace {
  readonly nonce: string;
  readonly threadStackTrace?: string | null;
}

export interface VerifyMessageCommand {
  readonly nonce: string;
  readonly message?: Message | null;
}

export interface VerifyMessageResult {
  readonly nonce: string;
}

export interface RecoverOrphanedTransactionCommand {
  readonly message?: Message | null;
  readonly transactionId: string;
}

export interface ReconnectEndpointsCommand {
  readonly nonce: string;
}

export interface NotifyUnsubscribeLiteCommand {
  readonly liteTopic: string;
}

export interface TelemetryCommand {
  readonly status?: Status | null;
  readonly settings?: Settings | null;
  readonly threadStackTrace?: ThreadStackTrace | null;
  readonly verifyMessageResult?: VerifyMessageResult | null;
  readonly recoverOrphanedTransactionCommand?: RecoverOrphanedTransactionCommand | null;
  readonly printThreadStackTraceCommand?: PrintThreadStackTraceCommand | null;
  readonly verifyMessageCommand?: VerifyMessageCommand | null;
  readonly reconnectEndpointsCommand?: ReconnectEndpointsCommand | null;
  readonly notifyUnsubscribeLiteCommand?: NotifyUnsubscribeLiteCommand | null;
}

export interface Status {
  readonly code: number;
  readonly message: string;
}

export const Code = {
  CODE_UNSPECIFIED: 0,
  OK: 20000,
  MULTIPLE_RESULTS: 30000,
  BAD_REQUEST: 40000,
  ILLEGAL_ACCESS_POINT: 40001,
  ILLEGAL_TOPIC: 40002,
  ILLEGAL_CONSUMER_GROUP: 40003,
  ILLEGAL_MESSAGE_TAG: 40004,
  ILLEGAL_MESSAGE_KEY: 40005,
  ILLEGAL_MESSAGE_GROUP: 40006,
  ILLEGAL_MESSAGE_PROPERTY_KEY: 40007,
  INVALID_TRANSACTION_ID: 40008,
  ILLEGAL_MESSAGE_ID: 40009,
  ILLEGAL_FILTER_EXPRESSION: 40010,
  ILLEGAL_INVISIBLE_TIME: 40011,
  ILLEGAL_DELIVERY_TIME: 40012,
  INVALID_RECEIPT_HANDLE: 40013,
  MESSAGE_PROPERTY_CONFLICT_WITH_TYPE: 40014,
  UNRECOGNIZED_CLIENT_TYPE: 40015,
  MESSAGE_CORRUPTED: 40016,
  CLIENT_ID_REQUIRED: 40017,
  ILLEGAL_POLLING_TIME: 40018,
  ILLEGAL_OFFSET: 40019,
  ILLEGAL_LITE_TOPIC: 40020,
  INVALID_CLIENT_PROPERTIES: 40021,
  UNAUTHORIZED: 40100,
  PAYMENT_REQUIRED: 40200,
  FORBIDDEN: 40300,
  NOT_FOUND: 40400,
  MESSAGE_NOT_FOUND: 40401,
  TOPIC_NOT_FOUND: 40402,
  CONSUMER_GROUP_NOT_FOUND: 40403,
  OFFSET_NOT_FOUND: 40404,
  REQUEST_TIMEOUT: 40800,
  PAYLOAD_TOO_LARGE: 41300,
  MESSAGE_BODY_TOO_LARGE: 41301,
  MESSAGE_BODY_EMPTY: 41302,
  PRECONDITION_FAILED: 42800,
  TOO_MANY_REQUESTS: 42900,
  LITE_TOPIC_QUOTA_EXCEEDED: 42901,
  LITE_SUBSCRIPTION_QUOTA_EXCEEDED: 42902,
  REQUEST_HEADER_FIELDS_TOO_LARGE: 43100,
  MESSAGE_PROPERTIES_TOO_LARGE: 43101,
  INTERNAL_ERROR: 50000,
  INTERNAL_SERVER_ERROR: 50001,
  HA_NOT_AVAILABLE: 50002,
  NOT_IMPLEMENTED: 50100,
  PROXY_TIMEOUT: 50400,
  MASTER_PERSISTENCE_TIMEOUT: 50401,
  SLAVE_PERSISTENCE_TIMEOUT: 50402,
  UNSUPPORTED: 50500,
  VERSION_UNSUPPORTED: 50501,
  VERIFY_FIFO_MESSAGE_UNSUPPORTED: 50502,
  FAILED_TO_CONSUME_MESSAGE: 60000,
} as const;

export interface Resource {
  readonly resourceNamespace: string;
  readonly name: string;
}

export interface Address {
  readonly host: string;
  readonly port: number;
}

export const AddressScheme = {
  ADDRESS_SCHEME_UNSPECIFIED: 0,
  IPv4: 1,
  IPv6: 2,
  DOMAIN_NAME: 3,
} as const;

export interface Endpoints {
  readonly scheme: number;
  readonly addresses: readonly Address[];
}

export interface Broker {
  readonly name: string;
  readonly id: number;
  readonly endpoints?: Endpoints | null;
}

export const Permission = {
  PERMISSION_UNSPECIFIED: 0,
  NONE: 1,
  READ: 2,
  WRITE: 3,
  READ_WRITE: 4,
} as const;

export const MessageType = {
  MESSAGE_TYPE_UNSPECIFIED: 0,
  NORMAL: 1,
  FIFO: 2,
  DELAY: 3,
  TRANSACTION: 4,
  LITE: 5,
  PRIORITY: 6,
} as const;

export interface MessageQueue {
  readonly topic?: Resource | null;
  readonly id: number;
  readonly permission: number;
  readonly broker?: Broker | null;
  readonly acceptMessageTypes: readonly number[];
}

export interface Message {
  readonly topic?: Resource | null;
  readonly userProperties: Readonly<Record<string, string>>;
  readonly systemProperties?: SystemProperties | null;
  readonly body: Buffer;
}

export const DigestType = {
  DIGEST_TYPE_UNSPECIFIED: 0,
  CRC32: 1,
  MD5: 2,
  SHA1: 3,
} as const;

export interface Digest {
  readonly type: number;
  readonly checksum: string;
}

export const Encoding = {
  ENCODING_UNSPECIFIED: 0,
  IDENTITY: 1,
  GZIP: 2,
} as const;

export interface DeadLetterQueue {
  readonly topic: string;
  readonly messageId: string;
}

export interface SystemProperties {
  readonly tag?: string | null;
  readonly keys: readonly string[];
  readonly messageId: string;
  readonly bodyDigest?: Digest | null;
  readonly bodyEncoding: number;
  readonly messageType: number;
  readonly bornTimestamp?: Timestamp | null;
  readonly bornHost: string;
  readonly deliveryTimestamp?: Timestamp | null;
  readonly messageGroup?: string | null;
  readonly traceContext?: string | null;
  readonly orphanedTransactionRecoveryDuration?: Duration | null;
  readonly liteTopic?: string | null;
  readonly priority?: number | null;
  readonly storeTimestamp?: Timestamp | null;
  readonly storeHost: string;
  readonly receiptHandle?: string | null;
  readonly queueId: number;
  readonly queueOffset?: Int64 | null;
  readonly invisibleDuration?: Duration | null;
  readonly deliveryAttempt?: number | null;
  readonly deadLetterQueue?: DeadLetterQueue | null;
}

export const ClientType = {
  CLIENT_TYPE_UNSPECIFIED: 0,
  PRODUCER: 1,
  PUSH_CONSUMER: 2,
  SIMPLE_CONSUMER: 3,
  PULL_CONSUMER: 4,
  LITE_PUSH_CONSUMER: 5,
  LITE_SIMPLE_CONSUMER: 6,
} as const;

export const FilterType = {
  FILTER_TYPE_UNSPECIFIED: 0,
  TAG: 1,
  SQL: 2,
} as const;

export interface FilterExpression {
  readonly type: number;
  readonly expression: string;
}

export const Language = {
  LANGUAGE_UNSPECIFIED: 0,
  JAVA: 1,
  CPP: 2,
  DOT_NET: 3,
  GOLANG: 4,
  RUST: 5,
  PYTHON: 6,
  PHP: 7,
  NODE_JS: 8,
  RUBY: 9,
  OBJECTIVE_C: 10,
  DART: 11,
  KOTLIN: 12,
} as const;

export interface UA {
  readonly language: number;
  readonly version: string;
  readonly platform: string;
  readonly hostname: string;
}

export interface ExponentialBackoff {
  readonly initial?: Duration | null;
  readonly max?: Duration | null;
  readonly multiplier: number;
}

export interface CustomizedBackoff {
  readonly next: readonly Duration[];
}

export interface RetryPolicy {
  readonly maxAttempts: number;
  readonly exponentialBackoff?: ExponentialBackoff | null;
  readonly customizedBackoff?: CustomizedBackoff | null;
}

export interface Publishing {
  readonly topics: readonly Resource[];
  readonly maxBodySize: number;
  readonly validateMessageType: boolean;
}

export interface SubscriptionEntry {
  readonly topic?: Resource | null;
  readonly expression?: FilterExpression | null;
}

export interface Subscription {
  readonly group?: Resource | null;
  readonly subscriptions: readonly SubscriptionEntry[];
  readonly fifo?: boolean | null;
  readonly receiveBatchSize?: number | null;
  readonly longPollingTimeout?: Duration | null;
  readonly liteSubscriptionQuota?: number | null;
  readonly maxLiteTopicSize?: number | null;
}

export interface Metric {
  readonly on: boolean;
  readonly endpoints?: Endpoints | null;
}

export interface Settings {
  readonly clientType?: number | null;
  readonly accessPoint?: Endpoints | null;
  readonly backoffPolicy?: RetryPolicy | null;
  readonly requestTimeout?: Duration | null;
  readonly publishing?: Publishing | null;
  readonly subscription?: Subscription | null;
  readonly userAgent?: UA | null;
  readonly metric?: Metric | null;
  readonly clientProperties: Readonly<Record<string, string>>;
}
