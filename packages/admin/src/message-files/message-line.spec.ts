import { formatMessageLine, parseMessageLine } from './message-line';

const parse = (json: unknown) => parseMessageLine(JSON.stringify(json));

it.each([[''], ['订单\n\u0000\u2028'], ['\uFEFFa'], ['\uFFFD'], [[0xff, 0xfe, 0]], [[0xed, 0xa0, 0x80]]])(
  'keeps the body %j',
  (content) => {
    const body = Buffer.from(content as string);
    const properties = new Map([
      ['__SHARDINGKEY', 'ann'],
      ['__proto__', 'x'],
    ]);
    const message = { topic: 'orders', messageId: 'A1', keys: ['k'], tags: 'new', body };
    const line = parseMessageLine(formatMessageLine({ ...message, properties } as never));
    expect(line).toMatchObject({ ...message, orderKey: 'ann' });
    expect(Object.entries(line.properties)).toEqual([...properties]);
  },
);

describe('a line of an earlier release', () => {
  it('from the console', () => {
    const line =
      '{"topic":"%DLQ%billing","isHeld":false,"brokerName":"broker-a","queueId":0,"queueOffset":3,"messageId":"A1","keys":["k"],"storeTimestamp":5,"attempt":2,"failureReason":"declined","bytes":2,"encoding":"base64","body":"//4=","isTruncated":false,"bornTimestamp":4,"bornHost":"10.0.0.9:1","storeHost":"10.0.0.1:10911","properties":{"RETRY_TOPIC":"orders","__SHARDINGKEY":"ann"}}';
    expect(parseMessageLine(line)).toMatchObject({ topic: 'orders', orderKey: 'ann', body: Buffer.from([255, 254]) });
  });

  it('from exportTruncatedMessages', () => {
    const line =
      '{"queueId":0,"queueOffset":1,"flag":0,"topic":"rmq_sys_wheel_timer","sysFlag":0,"messageId":"A1","keys":[],"brokerName":"","attempt":1,"properties":{"REAL_TOPIC":"orders","TIMER_OUT_MS":"7000"},"bodyHex":"fffe"}';
    expect(parseMessageLine(line)).toMatchObject({ topic: 'orders', deliverAtMs: 7000, body: Buffer.from([255, 254]) });
  });
});

it.each([
  ['RMQ_SYS_TRANS_HALF_TOPIC', {}],
  ['rmq_sys_wheel_timer', { TIMER_DEL_UNIQKEY: 'A1' }],
])('does not take a record of %s %j for a message of its destination', (topic, more) => {
  expect(parse({ topic, body: '', properties: { REAL_TOPIC: 'orders', ...more } }).topic).toBe(topic);
});

it.each([
  [[{ body: 'a' }], /one JSON object on each line/],
  [{}, /body: expected a text.*found none/],
  [{ body: { id: 1 } }, /body: expected a text/],
  [{ body: 'a', bodyHex: '61' }, /either body or bodyHex/],
  [{ bodyHex: 'abc' }, /bodyHex: expected hex/],
  [{ bodyHex: '61zz' }, /bodyHex: expected hex/],
  [{ body: 'a b!', encoding: 'base64' }, /expected base64/],
  [{ body: 'caf\udce9' }, /body: expected Unicode text/],
  [{ body: 'a', encoding: 'gbk' }, /encoding/],
  [{ body: 'a', isTruncated: true }, /a whole body/],
  [{ body: 'a', keys: ['a b'] }, /without spaces/],
  [{ body: 'a', orderkey: 'ann' }, /no field "orderkey".*orderKey/],
  [{ body: 'a', Topic: 'refunds' }, /no field "Topic"/],
  [{ body: 'a', userProperties: {} }, /no field "userProperties"/],
  [{ body: 'a', bodyEncoding: 'base64' }, /no field "bodyEncoding"/],
  [{ body: 'a', value: 1 }, /either a body or a value/],
  [{ body: 'a', delayMs: '1h' }, /delayMs: expected milliseconds/],
  [{ body: 'a', properties: { DELAY: '3' } }, /a delay in the field delayMs/],
  [{ body: 'a', properties: { cents: 5 } }, /properties: expected/],
])('refuses %j', (json, problem) => {
  expect(() => parse(json)).toThrow(problem);
});

it('says how to convert a JSON array', () => {
  expect(() => parseMessageLine('[')).toThrow('jq -c');
});

it('takes the fields of a send', () => {
  const fields = { keys: 'k', liteTopic: 'chat', delayMs: 5, deliverAtMs: 6, delayLevel: 7 };
  expect(parse({ value: { id: 1 }, unused: null, ...fields })).toMatchObject({
    body: Buffer.from('{"id":1}'),
    ...fields,
  });
});

it.each([
  ['nested', '['.repeat(200) + ']'.repeat(200)],
  ['wide', `[${'[],'.repeat(300_000)}1]`],
])('refuses a %s value before it parses it', (_, value) => {
  expect(() => parseMessageLine(`{"value":${value}}`)).toThrow('at most 128 levels and 500000 values');
});

it.each(['{"orderId":12345678901234567890,"price":1.10,"2":[1e400,"\\",}:"]}', '1.0', 'null'])(
  'keeps the text of the value %s',
  (value) => {
    expect(String(parseMessageLine(`{"tags":"a,\\"value\\":1", "value" : ${value} ,"keys":["k"]}`).body)).toBe(value);
  },
);

it.each(['{"body":"a","delayMs":9,"delay\\u004ds":0}', '{"body":"a","properties":{"shop":"a","shop":"b"}}'])(
  'refuses the repeated field of %s',
  (line) => {
    expect(() => parseMessageLine(line)).toThrow(/expected "(delayMs|shop)" once/);
  },
);
