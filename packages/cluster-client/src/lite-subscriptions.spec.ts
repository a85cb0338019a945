import { LiteSubscriptions } from './lite-subscriptions';
import { queueOfHash } from './queue-of-hash';

const route = {
  brokers: new Map(),
  queues: ['up', 'down'].map((brokerName) => ({ brokerName, readQueueNums: 4, writeQueueNums: 4, perm: 6 })),
};

it('bounds the changes that wait in the background for a broker that does not respond', async () => {
  const subscriptions = new LiteSubscriptions({ clientId: 'c', group: 'g', topic: 'T' });
  const names = [...'abcdefghijkl'].filter((name) => queueOfHash(route, name)?.brokerName === 'up').slice(0, 1);
  let recover = (): void => {};
  const recovered = new Promise<void>((resolve) => {
    recover = resolve;
  });
  let sent = 0;
  const invoke = async (brokerName: string) => brokerName === 'down' && recovered.then(() => sent++);
  for (let count = 0; count < 6000; count++) await subscriptions.add(route, names, undefined, invoke);
  recover();
  await subscriptions.register(route, invoke);
  expect(sent).toBe(5000 + 1);
});

it('reports the failure of one broker only when nothing waits for another', async () => {
  const subscriptions = new LiteSubscriptions({ clientId: 'c', group: 'g', topic: 'T' });
  let hasEnded = false;
  const invoke = (brokerName: string) =>
    brokerName === 'up'
      ? Promise.reject(new Error('rejected'))
      : new Promise((resolve) =>
          setImmediate(() => {
            hasEnded = true;
            return resolve(true);
          }),
        );
  await expect(subscriptions.remove(route, [...'abcdefghijkl'], invoke)).rejects.toThrow('rejected');
  expect(hasEnded).toBe(true);
});
