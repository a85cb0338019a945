import { Consumer, Producer, PullConsumer, SimpleConsumer } from '@batonmq/client';
import { clientFixture, recordingLog } from '../support/client-fixture';

it('clients are ready from start to stop, while a master responds', async () => {
  const { cluster, member, producer, send, run } = await clientFixture();
  const consumers = [
    new Consumer(member, () => {}),
    new PullConsumer({ ...member, group: 'audit' }),
    new SimpleConsumer({ ...member, group: 'workers' }),
  ];
  const clients = [producer, ...consumers];
  const readiness = () => run(Promise.all(clients.map(async (one) => (await one.status()).ready)));
  expect(await readiness()).toEqual([true, false, false, true]);
  await run(Promise.all(consumers.map((one) => one.start())));
  await send('1');
  expect(await readiness()).not.toContain(false);
  cluster.partition(['application'], ['broker-1']);
  expect(await readiness()).not.toContain(true);
  cluster.heal();
  for (const { name } of cluster.nameServers) cluster.kill(name);
  await cluster.world.run(10_000);
  expect(await readiness()).not.toContain(false);
  await run(Promise.all(clients.map((one) => one.stop())));
  expect(await readiness()).not.toContain(true);
});

it('a consumer is not ready while its group is disabled', async () => {
  const { cluster, admin, run, consume } = await clientFixture();
  const consumer = await consume({}, () => {});
  for (const consumeEnable of [false, true]) {
    await run(admin.groups.save(cluster.master!.address, { groupName: 'billing', consumeEnable }));
    await cluster.world.run(consumeEnable ? 2000 : 20_000);
    expect(await run(consumer.status())).toMatchObject({ ready: consumeEnable });
  }
});

it('a transaction checker can be registered while the cluster is down', async () => {
  const { cluster, client, run, until } = await clientFixture();
  const { log, codes } = recordingLog();
  const checkTransaction = jest.fn(async () => 'commit' as const);
  const earlier = new Producer({ ...client, group: 'shop', checkTransaction });
  await run(
    earlier.sendInTransaction({ topic: 'orders', body: 'x' }, async () => 'unknown').then(() => earlier.stop()),
  );
  for (const { name } of cluster.nodes) cluster.kill(name);
  const producer = new Producer({ ...client, log, group: 'shop', checkTransaction });
  expect(await run(producer.status())).toMatchObject({ ready: false });
  await run(producer.register(['orders']));
  await until(() => codes.includes('NO_NAME_SERVER'));
  for (const { name } of cluster.nodes) cluster.restart(name);
  await until(() => checkTransaction.mock.calls.length > 0);
  expect(await run(producer.status())).toEqual({ ready: true, problems: [], warnings: [], timedOutHandlers: 0 });
});
