import { MASTER, Pair } from './pair';

it('a master and a slave by configuration, then a group with a controller on the same files', async () => {
  const pair = new Pair(1);
  const { cluster } = pair;
  await pair.start();
  await pair.createTopic('Kept');
  await pair.createTopic('Gone');
  await pair.send('Kept', 20);
  await pair.send('Gone', 5);
  await pair.level();
  expect(pair.slave.store.maxOffsetInQueue('Kept', 0)).toBe(20);
  expect(pair.slave.store.maxOffsetInQueue('Gone', 0)).toBe(5);
  expect(pair.slave.role).toMatchObject({ current: 'slave', brokerId: 1 });

  await pair.deleteTopic('Gone');
  await cluster.until('the slave deletes it too', 30_000, () => pair.slave.store.maxOffsetInQueue('Gone', 0) === 0);
  expect([...pair.slave.core.topics.all()].map(({ topicName }) => topicName)).toContain('Kept');

  await pair.wait('an end', Promise.all(cluster.brokers.map((node) => node.stop())));
  for (const key of Object.keys(MASTER)) delete pair.properties[key];
  await cluster.start();
  await pair.send('Kept', 10);
  await cluster.until('all messages on both', 30_000, () =>
    cluster.brokers.every(({ service }) => service?.store.maxOffsetInQueue('Kept', 0) === 30),
  );
  expect(cluster.brokers.map(({ service }) => service?.store.maxOffsetInQueue('Gone', 0))).toEqual([0, 0]);
  expect(cluster.master?.service?.core.topics.get('Gone')).toBeUndefined();
});
