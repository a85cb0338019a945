import { type MessageInput } from '@batonmq/broker-store';
import { ResponseCode } from '@batonmq/remoting';
import { pair, propertyOf, TIMER_TOPIC } from '@batonmq/message';
import { wantsTimer } from '../../core/records/timed-properties';
import { redirectTimed } from './timer-request';

const NOW = 1_700_000_000_300;
const RULES = {
  timerWheelEnable: true,
  timerPrecisionMs: 1000,
  timerMaxDelaySec: 259_200,
  timerRollWindowSlot: 172_800,
};

const message = (properties: string, more: Partial<MessageInput> = {}): MessageInput => ({
  topic: 'Orders',
  queueId: 3,
  flag: 0,
  sysFlag: 0,
  bornTimestamp: 0,
  bornHost: { host: '127.0.0.1', port: 1 },
  reconsumeTimes: 0,
  preparedTransactionOffset: 0,
  body: Buffer.alloc(0),
  properties,
  ...more,
});

const place = (properties: string, rules: Partial<typeof RULES> = {}) =>
  redirectTimed(message(properties), { ...RULES, ...rules }, NOW);

it.each([
  [pair('TIMER_DELAY_SEC', '5'), true],
  [pair('TIMER_DELIVER_MS', '5'), true],
  [pair('TIMER_DELAY_MS', ''), false],
  [pair('KEYS', 'TIMER_DELAY_SEC'), false],
])('%j is a timer message: %s', (properties, wanted) => expect(wantsTimer(properties)).toBe(wanted));

describe('redirectTimed', () => {
  it.each([
    ['seconds', pair('TIMER_DELAY_SEC', '5'), 1_700_000_005_000],
    ['milliseconds', pair('TIMER_DELAY_MS', '4800'), 1_700_000_005_000],
    ['a time', pair('TIMER_DELIVER_MS', '1700000005001'), 1_700_000_005_000],
    ['a full second: the slot before it', pair('TIMER_DELIVER_MS', '1700000005000'), 1_700_000_004_000],
    ['seconds before milliseconds', pair('TIMER_DELAY_MS', '1') + pair('TIMER_DELAY_SEC', '5'), 1_700_000_005_000],
    ['the longest delay', pair('TIMER_DELAY_SEC', '259200'), 1_700_259_200_000],
  ])('takes %s', (_what, properties, outMs) => {
    const placed = place(pair('REAL_TOPIC', 'forged') + properties) as MessageInput;
    const expectedOut = properties.includes('4800') ? 1_700_000_005_000 : outMs;
    expect([placed.topic, placed.queueId]).toEqual([TIMER_TOPIC, 0]);
    expect(['TIMER_OUT_MS', 'REAL_TOPIC', 'REAL_QID'].map((name) => propertyOf(placed.properties, name))).toEqual([
      String(expectedOut),
      'Orders',
      '3',
    ]);
  });

  it.each([
    ['no timer property', pair('KEYS', 'a')],
    ['a time that has passed', pair('TIMER_DELIVER_MS', '1700000000300')],
    ['what has been timed already', pair('TIMER_DELAY_SEC', '5') + pair('TIMER_OUT_MS', '1')],
  ])('leaves a message with %s where it is', (_what, properties) =>
    expect(place(properties)).toMatchObject({ topic: 'Orders', queueId: 3, properties }),
  );

  it.each([
    ['more than the longest delay', pair('TIMER_DELAY_SEC', '259201'), {}, ResponseCode.MESSAGE_ILLEGAL],
    ['text', pair('TIMER_DELAY_SEC', 'soon'), {}, ResponseCode.MESSAGE_ILLEGAL],
    [
      'a delete marker for the past',
      pair('TIMER_DELIVER_MS', '1') + pair('TIMER_DEL_UNIQKEY', 'T+k'),
      {},
      ResponseCode.MESSAGE_ILLEGAL,
    ],
    ['a broker without wheel', pair('TIMER_DELAY_SEC', '5'), { timerWheelEnable: false }, 1],
  ])('rejects %s', (_what, properties, rules, code) => expect(place(properties, rules)).toMatchObject({ code }));
});

it.each([
  [0, TIMER_TOPIC],
  [4, 'Orders'],
  [8, TIMER_TOPIC],
  [12, 'Orders'],
])('transaction bits %i go to %s', (sysFlag, topic) => {
  const asked = message(pair('TIMER_DELAY_SEC', '5'), { sysFlag });
  expect(redirectTimed(asked, RULES, NOW)).toMatchObject({ topic });
});

it("reserves the keys of pop receipts for the broker's own records", () => {
  const timed = pair('TIMER_DELAY_SEC', '5');
  for (const key of [pair('KEYS', 'a longer@T@0@7@g'), pair('UNIQ_KEY', 'T@0@7@g@1700@broker-a@ack')]) {
    expect(place(timed + key)).toMatchObject({ code: ResponseCode.MESSAGE_ILLEGAL });
    const own = message(timed + key, { topic: 'rmq_sys_REVIVE_LOG_main' });
    expect(redirectTimed(own, RULES, NOW)).toMatchObject({ topic: TIMER_TOPIC });
  }
  expect(place(timed + pair('KEYS', 'longer@example.com'))).toMatchObject({ topic: TIMER_TOPIC });
});
