import { World } from '@batonmq/simulator';
import { LiteConsumers } from '../src/lite/lite-consumers';
import { holdTurns } from './held-turns';

it('fails the queued lists of a consumer one per turn', async () => {
  const world = new World({ seed: 1 });
  const host = world.machine('proxy').boot();
  const turns = holdTurns(host);
  const invoke = jest.fn().mockRejectedValue(new Error('the deadline has passed'));
  const consumers = new LiteConsumers({ host, brokers: { invoke } } as never);
  const context = { deadlineMs: 0, user: 'u' };
  const { subscriptions } = consumers.touch('c', 'g', 't', context);
  for (let count = 0; count < 3; count++)
    subscriptions.register({} as never, consumers.invoker(context), ['a']).catch(() => {});
  for (const count of [1, 2, 3]) {
    await world.run(1);
    expect(invoke).toHaveBeenCalledTimes(count);
    turns.grant();
  }
});
