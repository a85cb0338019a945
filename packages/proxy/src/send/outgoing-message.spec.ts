import { defaultsOf } from '@batonmq/config';
import type { Call } from '../call';
import { codecOf } from '../grpc/service';
import { Encoding, MessageType, type Message } from '../proto/messaging.gen';
import { proxyConfig, type ProxySettings } from '../settings';
import { timeOf } from '../time';
import { outgoingMessage } from './outgoing-message';

const NOW = 1_767_225_600_000;
const config = { ...(defaultsOf(proxyConfig) as ProxySettings), maxMessageSize: 100, userPropertyMaxNum: 2 };
const call: Call = {
  clientId: 'c',
  language: 'JAVA',
  version: '5',
  remote: '10.0.0.7:4711',
  deadlineMs: 0,
  cancelled: false,
};

/** Converts a message after a protobuf round trip. */
function outgoing(system: object, user: Record<string, string> = {}, body = 'x') {
  const { encode, decode } = codecOf('Message');
  const systemProperties = { messageId: 'id-1', bornTimestamp: timeOf(NOW - 5), ...system };
  const message = decode(encode({ userProperties: user, systemProperties, body: Buffer.from(body) })) as Message;
  return outgoingMessage(message, 'T', call, config, NOW);
}

describe('a message of a 5.x client', () => {
  it('maps its fields to broker properties', () => {
    const { properties, ...rest } = outgoing({ tag: 't', keys: ['a', 'b'], messageGroup: 'g' }, { color: 'red' });
    expect(rest).toEqual({
      id: 'id-1',
      topic: 'T',
      body: Buffer.from('x'),
      sysFlag: 0,
      bornMs: NOW - 5,
      type: MessageType.FIFO,
      group: 'g',
    });
    expect(Object.fromEntries(properties)).toEqual({
      color: 'red',
      UNIQ_KEY: 'id-1',
      TAGS: 't',
      KEYS: 'a b',
      __SHARDINGKEY: 'g',
      __BORNHOST: '10.0.0.7',
      BORN_TIMESTAMP: String(NOW - 5),
      RECONSUME_TIME: '0',
      PGROUP: 'T',
    });
  });

  it.each([
    ['normal', {}, MessageType.NORMAL, 0, {}],
    ['packed', { bodyEncoding: Encoding.GZIP }, MessageType.NORMAL, 1, {}],
    [
      'delayed',
      { deliveryTimestamp: timeOf(NOW + 60_000) },
      MessageType.DELAY,
      0,
      { TIMER_DELIVER_MS: `${NOW + 60_000}` },
    ],
    [
      'half',
      { messageType: MessageType.TRANSACTION, orphanedTransactionRecoveryDuration: timeOf(1500) },
      MessageType.TRANSACTION,
      4,
      { TRAN_MSG: 'true', CHECK_IMMUNITY_TIME_IN_SECONDS: '2' },
    ],
  ])('that is %s', (_what, system, type, sysFlag, expected) => {
    const message = outgoing(system);
    expect(message).toMatchObject({ type, sysFlag });
    expect(Object.fromEntries(message.properties)).toMatchObject(expected);
  });

  it.each<[string, object, Record<string, string>, string]>([
    ['ILLEGAL_MESSAGE_ID', { messageId: ' ' }, {}, 'x'],
    ['ILLEGAL_MESSAGE_ID', { messageId: 'a\u0002DELAY\u00013' }, {}, 'x'],
    ['BAD_REQUEST', { bornHost: 'a\u0002DELAY\u00013' }, {}, 'x'],
    ['BAD_REQUEST', { traceContext: 'a\u0002DELAY\u00013' }, {}, 'x'],
    ['ILLEGAL_LITE_TOPIC', { liteTopic: 'a/b' }, {}, 'x'],
    ['ILLEGAL_LITE_TOPIC', { liteTopic: 'l'.repeat(65) }, {}, 'x'],
    ['MESSAGE_PROPERTY_CONFLICT_WITH_TYPE', { liteTopic: 'l', messageGroup: 'g' }, {}, 'x'],
    ['BAD_REQUEST', { priority: -1 }, {}, 'x'],
    ['MESSAGE_PROPERTY_CONFLICT_WITH_TYPE', { priority: 3, messageGroup: 'g' }, {}, 'x'],
    ['MESSAGE_BODY_EMPTY', {}, {}, ''],
    ['MESSAGE_BODY_TOO_LARGE', {}, {}, 'x'.repeat(101)],
    ['ILLEGAL_MESSAGE_TAG', { tag: 'a|b' }, {}, 'x'],
    ['ILLEGAL_MESSAGE_TAG', { tag: ' ' }, {}, 'x'],
    ['ILLEGAL_MESSAGE_KEY', { keys: ['a', ''] }, {}, 'x'],
    ['ILLEGAL_MESSAGE_KEY', { keys: ['a\u0001'] }, {}, 'x'],
    ['ILLEGAL_MESSAGE_GROUP', { messageGroup: 'g'.repeat(64) }, {}, 'x'],
    ['ILLEGAL_MESSAGE_PROPERTY_KEY', {}, { DELAY: '3' }, 'x'],
    ['ILLEGAL_MESSAGE_PROPERTY_KEY', {}, { a: 'b\u0002DELAY\u00013' }, 'x'],
    ['MESSAGE_PROPERTIES_TOO_LARGE', {}, { a: '1', b: '2', c: '3' }, 'x'],
    ['MESSAGE_PROPERTIES_TOO_LARGE', {}, { a: 'x'.repeat(16_384) }, 'x'],
    ['ILLEGAL_DELIVERY_TIME', { deliveryTimestamp: timeOf(NOW + 25 * 3_600_000) }, {}, 'x'],
    [
      'BAD_REQUEST',
      { messageType: MessageType.TRANSACTION, orphanedTransactionRecoveryDuration: timeOf(3_601_000) },
      {},
      'x',
    ],
  ])('is rejected with %s: %j %j', (code, system, user, body) => {
    expect(() => outgoing(system, user, body)).toThrow(expect.objectContaining({ code }));
  });
});
