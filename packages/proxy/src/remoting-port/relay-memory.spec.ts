import { silentLimits } from '@batonmq/host/internals';
import { standardRequests } from '@batonmq/protocol';
import { RequestCode } from '@batonmq/remoting';
import { commandOf } from '@batonmq/remoting/internals';
import { RelayMemory } from './relay-memory';

const text = 'x'.repeat(250_000);
const slice = Buffer.alloc(500_000).subarray(0, 1024);

describe.each([
  ['memory.state', RequestCode.PULL_MESSAGE],
  ['memory.requests', RequestCode.GET_MAX_OFFSET],
])('%s', (limit, code) => {
  it.each([
    ['remark', { remark: text }],
    ['fields', { extFields: { text, suspendTimeoutMillis: '20000' } }],
    ['network buffer', { body: slice }],
  ])('counts the %s of a waiting request, and keeps room for acks, locks and other users', (_, content) => {
    const memory = new RelayMemory({ limits: silentLimits(1 << 30) }, standardRequests);
    const reserve = (user: string, one: number) =>
      memory.reserve({ ...commandOf({ code: one, header: { suspendTimeoutMillis: '20000' } }), ...content }, { user });
    expect(() => {
      for (let count = 0; count < 600; count++) reserve('hostile', code);
    }).toThrow(`[LIMIT ${limit}]`);
    reserve('honest', code);
    reserve('hostile', RequestCode.ACK_MESSAGE);
    reserve('hostile', RequestCode.LOCK_BATCH_MQ);
  });
});

it('does not count the network buffer that pipelined sends share', () => {
  const memory = new RelayMemory({ limits: silentLimits(1 << 30) }, standardRequests);
  const send = commandOf({ code: RequestCode.SEND_MESSAGE_V2, header: { i: 'x'.repeat(500) }, body: slice });
  for (let count = 0; count < 10_000; count++) memory.reserve(send, { user: 'shop' });
  expect(memory.sends.isOverloaded(send, { user: 'shop' } as never)).toBe(false);
});
