import { Admin } from '@batonmq/admin';
import { PopScenario } from '../support/pop-scenario';
import { GROUP, TOPIC, createProxy, roundTrip } from '../support/proxied-run';
import { settle } from '../support/traffic';

/** The group `billing` has given up one message, at its second attempt. It has once had a remoting consumer. */
async function withDeadLetter() {
  const at = await PopScenario.start();
  const { cluster } = at;
  const { address } = cluster.master!;
  const admin = new Admin({ host: at.host, nameServers: cluster.namesrvAddress });
  const run = <T>(work: Promise<T>) => settle(cluster, work);
  for (const groupName of ['billing', 'repair']) await run(admin.groups.save(address, { groupName, retryMaxTimes: 1 }));
  await at.createTopic('%RETRY%billing');
  await run(admin.groups.commit(address, 'billing', { topic: '%RETRY%billing', brokerName: '', queueId: 0 }, 0));
  await at.send('unlucky', { TAGS: 'paid', UNIQ_KEY: 'id' });
  await at.pop({ invisibleTime: 1000 });
  await at.deadLetter((await at.pop({ pollTime: 10_000 }))[0]);
  await at.pass(2000);
  const proxy = createProxy(cluster);
  return {
    at,
    redrive: () => run(admin.deadLetters.redrive('billing')),
    count: (group = 'billing') => run(admin.deadLetters.count(group)),
    makeOrdered: () => run(admin.groups.save(address, { groupName: 'billing', consumeMessageOrderly: true })),
    async join(expression: string): Promise<void> {
      const subscription = { group: GROUP, subscriptions: [{ topic: TOPIC, expression: { type: 1, expression } }] };
      const command = roundTrip('Telemetry', { settings: { clientType: 2, subscription } });
      const call = { clientId: 'one', language: 'JAVA', version: '5', remote: 'x:1', deadlineMs: 0, cancelled: false };
      await run(proxy.messaging.telemetry.take(command as never, call, { send: () => true, end() {} }));
      await at.pass(2000);
    },
    /** Receives four times without an ack. @returns the number of each delivery attempt */
    async attempts(group: string, topic: string): Promise<number[]> {
      const request = {
        group: { name: group },
        messageQueue: { topic: { name: topic } },
        invisibleDuration: { seconds: 10 },
      };
      const seen: number[] = [];
      for (let round = 0; round < 4; round++) {
        const responses = await run(proxy.client('one').receive(1, request));
        seen.push(...responses.flatMap(({ message }) => message?.systemProperties.deliveryAttempt ?? []));
        if (round < 2) await at.pass(10_000);
      }
      return seen;
    },
  };
}

it('gives the reader of a dead-letter topic its own attempts, and no more', async () => {
  const { attempts, count } = await withDeadLetter();
  expect(await attempts('repair', '%DLQ%billing')).toEqual([1, 2]);
  expect(await count('repair')).toBe(1);
});

it('redrives to the gRPC consumers of the group, and to no other group', async () => {
  const { at, join, redrive, attempts } = await withDeadLetter();
  await join('paid');
  expect(await redrive()).toBe(1);
  expect(await attempts('billing', 'Orders')).toEqual([1, 2]);
  expect(await at.pull('Orders')).toEqual(['unlucky']);
  expect(await redrive()).toBe(1);
});

it('keeps a letter that no present consumer would get', async () => {
  const { join, redrive, makeOrdered, count } = await withDeadLetter();
  await expect(redrive()).rejects.toThrow('no push consumer, worker or gRPC consumer');
  await join('refunded');
  await expect(redrive()).rejects.toThrow(/no worker or gRPC consumer of billing subscribes.*-i id -t/s);
  await makeOrdered();
  await join('*');
  await expect(redrive()).rejects.toThrow('is ordered');
  expect(await count()).toBe(1);
});
