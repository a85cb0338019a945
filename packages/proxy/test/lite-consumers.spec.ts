import { silentLimits } from '@batonmq/host/internals';
import { Pool } from '@batonmq/remoting/internals';
import { World } from '@batonmq/simulator';
import type { CallContext } from '../src/access/call-context';
import { LiteConsumers } from '../src/lite/lite-consumers';

it('fails the queued lists of a consumer one per tick', async () => {
  const world = new World({ seed: 1 });
  const host = world.machine('proxy').boot();
  const endOfTick = jest.spyOn(host.timers, 'endOfTick').mockImplementation(() => {});
  const invoke = jest.fn().mockRejectedValue(new Error('the deadline has passed'));
  const consumers = new LiteConsumers({
    host,
    memory: new Pool(silentLimits(), 'memory.state', 1 << 20),
    brokers: { invoke },
  } as never);
  const context = { deadlineMs: 0, user: 'u' };
  const { subscriptions } = consumers.touch('c', 'g', 't', context);
  for (let count = 0; count < 3; count++) {
    subscriptions.register({} as never, consumers.invoker(context), ['a']).catch(() => {});
  }
  for (const count of [1, 2, 3]) {
    await world.run(1);
    expect(invoke).toHaveBeenCalledTimes(count);
    endOfTick.mock.lastCall?.[0]();
  }
});

it("charges a user for its consumers' changes in the background", async () => {
  const world = new World({ seed: 1 });
  const consumers = new LiteConsumers({
    host: world.machine('proxy').boot(),
    memory: new Pool(silentLimits(), 'memory.state', 23_500),
  } as never);
  const route = { queues: [{ brokerName: 'a', readQueueNums: 1, perm: 6 }] } as never;
  const waiting: (() => void)[] = [];
  const invoke = () => new Promise<void>((resolve) => waiting.push(resolve));
  for (const _round of [0, 1]) {
    for (let id = 0; id < 50; id++) {
      await consumers.touch(`c${id}`, 'g', 't', { deadlineMs: 0, user: 'u' }).subscriptions.remove(route, [], invoke);
    }
    expect(waiting).toHaveLength(10);
    for (const respond of waiting.splice(0)) respond();
    await world.run(1);
  }
});

it('frees the names of a removed consumer, ends its retries, and sends no emptied list', async () => {
  const world = new World({ seed: 1 });
  const attempts: { context: CallContext; respond(response: object): void }[] = [];
  const consumers = new LiteConsumers({
    host: world.machine('proxy').boot(),
    memory: new Pool(silentLimits(), 'memory.state', 1 << 20),
    routes: { of: async () => undefined },
    brokers: {
      invoke: (_name: string, _request: object, context: CallContext) =>
        new Promise((respond) => attempts.push({ context, respond })),
    },
  } as never);
  const route = { queues: [{ brokerName: 'a', readQueueNums: 1, perm: 6 }] } as never;
  const call = { deadlineMs: Infinity };
  const { subscriptions } = consumers.touch('c', 'g', 't', call);
  const invoke = consumers.invoker(call, subscriptions);
  subscriptions.names.add('old');
  void subscriptions.add(route, ['new'], undefined, invoke);
  const queued = subscriptions.register(route, invoke);
  await world.run(1);
  await consumers.remove({ clientId: 'c', group: 'g' });
  expect(attempts[0]?.context.mayRetry?.()).toBe(false);
  attempts[0]?.respond({ code: 0 });
  await expect(queued).rejects.toMatchObject({ code: 'STOPPED' });
  expect(subscriptions.names.size).toBe(0);
});
