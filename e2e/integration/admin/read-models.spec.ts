import { Producer } from '@batonmq/client';
import { clientFixture, text } from '../support/client-fixture';

it('reports lag and queue owners, and changes offsets only when a plan is applied', async () => {
  const { admin, client, run, send, consume, until, committed } = await clientFixture();
  const consumer = await consume({}, () => {});
  await send('a', 'b');
  await until(() => committed() === 2);
  const lag = (group = 'billing') => run(admin.lag.of(group, { topic: 'orders', withOwners: true }));
  expect(await lag()).toMatchObject({ online: 1, lag: 0, queues: [{ client: client.host.machine.address }] });
  await expect(run(admin.offsets.planOfflineReset('billing', 'orders', 0))).rejects.toThrow('are online');
  await run(consumer.stop());

  const rewind = await run(admin.offsets.planOfflineReset('billing', 'orders', 0));
  expect(await lag()).toMatchObject({ online: 0, lag: 0 });
  await run(rewind.apply());
  expect(await run(admin.lag.all())).toMatchObject([{ group: 'billing', lag: 2 }]);
  const skip = await run(admin.offsets.planReset('billing', 'orders', 'end'));
  expect(await run(skip.apply())).toMatchObject([{ queueId: 0, offset: 2 }]);
  await run((await run(admin.offsets.planClone('billing', 'audit', 'orders'))).apply());
  expect(await lag('audit')).toMatchObject({ queues: [{ consumerOffset: 2 }] });
});

it('decodes traces and broker status, and redelivers a message', async () => {
  const { admin, cluster, client, run, consume } = await clientFixture({
    brokerProperties: { traceTopicEnable: 'true' },
  });
  const received: string[] = [];
  await consume({}, (message) => void received.push(text(message)));
  const { messageId } = await run(new Producer({ ...client, trace: true }).send({ topic: 'orders', body: 'a' }));
  await cluster.world.run(10_000);
  expect(await run(admin.messages.traces(messageId))).toMatchObject([{ type: 'Pub', isOk: true }]);
  expect(await run(admin.brokers.overview())).toMatchObject([{ brokerId: 0, summary: { isActive: true } }]);

  const [message] = await run(admin.messages.byId('orders', messageId));
  const connection = await run(admin.groups.connection('billing'));
  await run(admin.redeliver(message!, 'billing', connection!.connectionSet[0]!.clientId));
  expect(received).toEqual(['a', 'a']);
});
