import { silentLimits } from '@batonmq/host/internals';
import { PROPERTY, pair } from '@batonmq/message';
import { ResponseCode, type RequestRejected } from '@batonmq/remoting';
import { LiteSends } from './sends';

it('enforces the quota without visiting all parents for each new lite topic', () => {
  let nowMs = 0;
  const add = jest.fn();
  const core = {
    host: { clock: { monotonicMs: () => nowMs }, limits: silentLimits() },
    store: { maxOffsetInQueue: () => 0 },
    limits: { chargeLmq() {} },
    requests: { intercept() {} },
    putHooks: { add, addValidator() {} },
  };
  const catalog = { isParent: () => true, parents: () => ({ length: 50_000 }), count: jest.fn(() => 7) };
  const settings = { enableLmqQuota: true, maxLmqConsumeQueueNum: 9 };
  const sends = new LiteSends(core as never, settings as never, catalog as never, { isPending() {} } as never);
  const send = (name: string): unknown => {
    const [hook] = add.mock.calls[0];
    const placed = hook.place({ topic: 'P', properties: pair(PROPERTY.liteTopic, name) });
    try {
      hook.charge(placed, {});
    } catch (error) {
      return (error as RequestRejected).responseCode;
    }
    return sends.arrived(placed.lmq);
  };
  const results = ['a', 'b', 'c'].map(send);
  expect(catalog.count).toHaveBeenCalledTimes(1);
  expect(results).toEqual([undefined, undefined, ResponseCode.LMQ_QUOTA_EXCEEDED]);
  nowMs = 1000;
  expect(send('c')).toBeUndefined();
});
