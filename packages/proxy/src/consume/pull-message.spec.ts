import { defaultsOf } from '@batonmq/config';
import type { CallContext } from '../access/call-context';
import type { Call } from '../call';
import { proxyConfig } from '../settings';
import { PullMessage } from './pull-message';

it('does not retry a pull long after its poll time, or after its client has gone', async () => {
  let context: CallContext | undefined;
  const pulling = new PullMessage({
    host: { clock: { monotonicMs: () => 0 } },
    config: defaultsOf(proxyConfig),
    brokers: {
      invoke: async (_name: string, _request: object, given: CallContext) => {
        context = given;
        return { code: 2 };
      },
    },
  } as never);
  const messageQueue = { topic: { name: 'orders' }, id: 0, broker: { name: 'broker-a' } };
  const request = { group: { name: 'billing' }, messageQueue, offset: 0, batchSize: 1 };
  await pulling.respond(request as never, { deadlineMs: 3_600_000, cancelled: true } as Call, () => {});
  expect([context?.deadlineMs, context?.isAbandoned?.()]).toEqual([3000, true]);
});
