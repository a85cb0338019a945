import type { Delivery } from '@batonmq/client';
import { clientFixture, recordingLog, text } from '../support/client-fixture';

it.each([
  ['a retry', {}],
  ['a delay', { delayMs: 2000 }],
  ['a delay level', { delayLevel: 1 }],
  ['a delay given as a property', { properties: { tenant: 'acme', TIMER_DELAY_SEC: '2' } }],
])('a message with the properties of one that had %s has only its own delay', async (what, fields) => {
  const { cluster, producer, consume, run, until } = await clientFixture();
  await cluster.createTopic('follow-ups', 1);
  const followUps: Delivery[] = [];
  await consume({ group: 'last', topic: 'follow-ups' }, (message) => followUps.push(message));
  let received: Delivery | undefined;
  await consume({ log: recordingLog().log }, (message) => {
    if (what === 'a retry' && message.attempt === 1) throw new Error('the database is busy');
    received = message;
  });
  const sentMs = cluster.world.now();
  await run(producer.send({ topic: 'orders', body: 'first', properties: { tenant: 'acme' }, ...fields }));
  await until(() => received !== undefined);
  expect(cluster.world.now() - sentMs).toBeGreaterThan(900);

  const followUp = { topic: 'follow-ups', properties: Object.fromEntries(received?.properties ?? []) };
  await run(producer.send({ ...followUp, body: 'in an hour', delayMs: 3_600_000 }));
  await run(producer.send({ ...followUp, body: 'now' }));
  await run(producer.sendBatch([{ ...followUp, body: 'in a batch' }]));
  await cluster.world.run(500);
  expect(followUps.map(text).sort()).toEqual(['in a batch', 'now']);
  await cluster.world.run(12_000);
  expect(followUps).toHaveLength(2);
  for (const { properties } of followUps) {
    expect(properties.get('tenant')).toBe('acme');
    expect([...properties.keys()].filter((name) => /DELAY|TIMER|RETRY|RECONSUME|ORIGIN|REAL/.test(name))).toEqual([]);
  }
});

it.each([1, 2])('the properties of attempt %i do not send a new message to the same LMQ', async (attempt) => {
  const brokerProperties = { enableLmq: 'true', enableMultiDispatch: 'true' };
  const { cluster, producer, consume, run, until } = await clientFixture({ brokerProperties });
  let received: Delivery | undefined;
  await consume({ log: recordingLog().log }, (message) => {
    if (message.attempt < attempt) throw new Error('the database is busy');
    received ??= message;
  });
  await run(producer.send({ topic: 'orders', body: 'first', properties: { INNER_MULTI_DISPATCH: '%LMQ%room' } }));
  await until(() => received !== undefined);

  const properties = Object.fromEntries(received?.properties ?? []);
  await run(producer.send({ topic: 'orders', body: 'follow-up', properties }));
  await cluster.world.run(500);
  expect(cluster.master?.service?.store.maxOffsetInQueue('%LMQ%room', 0)).toBe(1);
});
