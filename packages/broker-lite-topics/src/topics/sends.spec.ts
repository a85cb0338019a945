import { PROPERTY, pair } from '@batonmq/message';
import { ResponseCode } from '@batonmq/remoting';
import { LiteSends } from './sends';

it('enforces the quota without visiting all parents for each new lite topic', () => {
  let nowMs = 0;
  const add = jest.fn();
  const core = {
    host: { clock: { monotonicMs: () => nowMs } },
    store: { maxOffsetInQueue: () => 0 },
    tenants: { share() {} },
    requests: { intercept() {} },
    putHooks: { add, addValidator() {} },
  };
  const catalog = { isParent: () => true, parents: () => ({ length: 50_000 }), count: jest.fn(() => 7) };
  const settings = { enableLmqQuota: true, maxLmqConsumeQueueNum: 9 };
  const sends = new LiteSends(core as never, settings as never, catalog as never, { isPending() {} } as never);
  const send = (name: string): unknown => {
    const { lmq, code } = add.mock.calls[0][0].place({ topic: 'P', properties: pair(PROPERTY.liteTopic, name) });
    return code ?? sends.arrived(lmq);
  };
  const results = ['a', 'b', 'c'].map(send);
  expect(catalog.count).toHaveBeenCalledTimes(1);
  expect(results).toEqual([undefined, undefined, ResponseCode.LMQ_QUOTA_EXCEEDED]);
  nowMs = 1000;
  expect(send('c')).toBeUndefined();
});
