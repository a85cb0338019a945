import { join } from 'node:path';
import { ResponseCode, decodeReply } from '@batonmq/remoting';
import { requiredPermissions } from '../harness/differential/permissions';
import { recordResponses, responseDifferences } from '../harness/differential/responses';
import { steps, type Responses } from '../harness/differential/steps';
import { removeTemporaryDirectory, temporaryDirectory } from '../harness/paths';
import { interopSuite } from '../support/interop-suite';

/** Every known difference from RocketMQ's responses. An entry that no longer applies fails the test too. */
const RESPONSE_DIFFERENCES = {
  // A slave forwards sends, so that old routes keep working.
  'SEND_MESSAGE_V2, at a slave': 'code 0, Java 2',
  // A Java slave accepts the change and loses it at its next sync.
  'UPDATE_AND_CREATE_TOPIC, at a slave': 'code 1, Java 0',
  // The more specific TOPIC_NOT_EXIST.
  'QUERY_CONSUME_QUEUE, unknown names': 'code 17, Java 1',
  // Zeros in an error response; clients do not read them.
  'POP_MESSAGE, unknown names': 'lacks invisibleTime, popTime, restNum, reviveQid',
  // Only super users see passwords, even with access control off.
  AUTH_GET_USER: 'lacks body.password (string)',
  AUTH_LIST_USER: 'lacks body[].password (string)',
  // Replicas compare logs by epoch; there is no such offset.
  RESET_MASTER_FLUSH_OFFSET: 'code 1, Java 0',
  // Replicas relay replies to each other with it; this one has no fields.
  PUSH_REPLY_MESSAGE_TO_CLIENT: 'code 1, Java 3',

  // fastjson also writes computed getters and in-memory tables.
  QUERY_CONSUME_TIME_SPAN: `lacks ${['consume', 'max', 'min'].map((one) => `body.consumeTimeSpanSet[].${one}TimeStampStr (string)`).join(', ')}`,
  GET_ALL_CONSUMER_OFFSET: 'lacks body.groupTopicMap, body.pullOffsetTable',
  // Empty here; only registrations at name servers fill them.
  GET_ALL_TOPIC_CONFIG: 'lacks body.topicQueueMappingDetailMap.*.currIdMap, body.topicQueueMappingInfoMap',

  // For RocksDB stores and acting masters, which BatonMQ does not have.
  CHECK_ROCKSDB_CQ_WRITE_PROGRESS: 'code 3, Java 0',
  EXPORT_ROCKSDB_CONFIG_TO_JSON: 'code 3, Java 1',
  POP_ROLLBACK: 'code 3, Java 0',
  NOTIFY_MIN_BROKER_ID_CHANGE: 'code 3, Java 1',
  SWITCH_TIMER_ENGINE: 'code 3, Java 29',
  // Added in RocketMQ 5.5.1.
  DELETE_TOPIC_IN_BROKER_LIST: 'code 0, Java 3',
  DELETE_SUBSCRIPTION_GROUP_LIST: 'code 0, Java 3',
};

const ALSO_SUB = ['Topic:Orders Get|Sub', 'Topic:Orders Get'];

/** What BatonMQ and RocketMQ require where they differ; docs/access-control.md gives the reasons. */
const PERMISSION_DIFFERENCES = {
  GET_MAX_OFFSET: ALSO_SUB,
  GET_MIN_OFFSET: ALSO_SUB,
  GET_EARLIEST_MSG_STORETIME: ALSO_SUB,
  SEARCH_OFFSET_BY_TIMESTAMP: ALSO_SUB,
  POLLING_INFO: ['Group:poppers Get|Sub, Topic:Orders Get|Sub', 'Group:poppers Get, Topic:Orders Get'],
  CONSUMER_SEND_MSG_BACK: ['Group:billing Sub, Topic:Orders Sub', 'Group:billing Sub'],
  VIEW_MESSAGE_BY_ID: ['Topic:* Get|List', 'Topic:Orders Get'],
  CONSUME_MESSAGE_DIRECTLY: ['Group:billing Sub, Topic:* Get|List', 'Group:billing Sub, Topic:Orders Sub'],
  CLONE_GROUP_OFFSET: [
    'Group:billing Get, Group:poppers Update, Topic:Orders Update',
    'Group:poppers Update, Topic:Orders Update',
  ],
};

interopSuite('every request, sent to RocketMQ 5.5.0 and to BatonMQ', ['jdk', 'maven'], () => {
  let directory: string;
  let java: Responses;
  let ours: Responses;

  beforeAll(async () => {
    directory = await temporaryDirectory('differential');
    java = await recordResponses('java', join(directory, 'java'));
    ours = await recordResponses('batonmq', join(directory, 'batonmq'));
  });
  afterAll(() => removeTemporaryDirectory(directory));

  it("gets RocketMQ's response code and fields", () => {
    expect(responseDifferences(java, ours)).toEqual(RESPONSE_DIFFERENCES);
  });

  it('gets responses that its declaration decodes', () => {
    for (const { name, type } of steps) {
      for (const response of [java.get(name)!, ours.get(name)!]) {
        if (response.code === ResponseCode.SUCCESS) expect(() => decodeReply(type, response)).not.toThrow();
      }
    }
  });

  it("requires RocketMQ's permissions", async () => {
    const required = await requiredPermissions(java, directory);
    expect(required.length).toBeGreaterThan(80);
    const different = required.filter((one) => one.ours !== one.java);
    expect(Object.fromEntries(different.map((one) => [one.name, [one.ours, one.java]]))).toEqual(
      PERMISSION_DIFFERENCES,
    );
  });
});
