import { RequestCode } from '@batonmq/remoting';
import { commandOf } from '@batonmq/remoting/internals';
import { RequestsInFlight } from './requests-in-flight';

const text = 'x'.repeat(250_000);
const slice = Buffer.alloc(500_000).subarray(0, 1024);

it.each([
  ['remark', { remark: text }],
  ['fields', { extFields: { text } }],
  ['network buffer', { body: slice }],
])('charges a user for the %s of its polls, but still takes its acks and locks', (_, content) => {
  const inFlight = new RequestsInFlight(256 << 20);
  const reserve = (user: string, code: number, id = 0) =>
    inFlight.reserve({ ...commandOf({ code }), ...content }, { user, id });
  expect(() => {
    for (let id = 0; id < 1100; id++) reserve('hostile', RequestCode.PULL_MESSAGE, id);
  }).toThrow('system busy');
  reserve('honest', RequestCode.PULL_MESSAGE);
  reserve('hostile', RequestCode.ACK_MESSAGE);
  reserve('hostile', RequestCode.LOCK_BATCH_MQ);
  expect(inFlight.rejections).toBe(1);
});

it('has room for 100,000 pipelined sends of one user', () => {
  const inFlight = new RequestsInFlight(256 << 20);
  const send = commandOf({ code: RequestCode.SEND_MESSAGE_V2, header: { i: 'x'.repeat(500) }, body: slice });
  for (let count = 0; count < 100_000; count++) inFlight.reserve(send, { user: 'u', id: 1 });
  expect(inFlight.rejections).toBe(0);
});
