import { Admin } from '@batonmq/admin';
import { Consumer, Producer } from '@batonmq/client';
import { RequestCode, writeJson } from '@batonmq/remoting';
import { A, B, RelayedCluster, topic } from '../support/relayed-cluster';
import { tracker, trackingFixture } from '../support/tracking-fixture';
import { settle } from '../support/traffic';

const succeed = (): void => {};
const decline = (): void => {
  throw new Error('card declined');
};

it('applies the filter of each group, and does not guess that of an offline one', async () => {
  const { consume, order, where, run, pass } = await trackingFixture({ enablePropertyFilter: 'true' });
  const billing = await consume({}, succeed);
  // Both tags have the same hash.
  await consume({ group: 'tag', subscription: 'Aa' }, succeed);
  await consume({ group: 'other-tag', subscription: 'BB' }, succeed);
  await consume({ group: 'sql', subscription: { sql: 'price > 5' } }, succeed);
  await consume({ group: 'other-sql', subscription: { sql: 'price > 50' } }, succeed);
  await consume({ group: 'caches', broadcast: true }, succeed);
  for (const subscription of ['Aa', 'x']) await consume({ group: 'mixed', subscription }, succeed);
  const id = await order({ tags: 'Aa', properties: { price: '10' } });
  await order({ tags: 'x', properties: { price: '100' } });
  await pass(30_000);
  expect(await where(id)).toEqual({
    billing: 'passed/committed',
    tag: 'passed/committed',
    'other-tag': 'filtered/filter',
    sql: 'passed/committed',
    'other-sql': 'filtered/filter',
    caches: 'unknown/broadcast',
    mixed: 'unknown/filters-differ',
  });
  await run(billing.stop());
  expect(await where(id)).toMatchObject({ billing: 'unknown/no-filter' });
  expect(await where(await order())).toMatchObject({ billing: 'waiting/offline' });
});

it.each([{}, { retryDelayMs: 10_000 }])('follows a retry, a dead letter and a redrive, with %j', async (delay) => {
  const { admin, consume, order, track, where, run, pass } = await trackingFixture();
  let handle = decline;
  await consume({ maxRetries: 1, ...delay }, () => handle());
  await consume({ group: 'shipping' }, succeed);
  const id = await order();
  expect((await track(id)).groups).toMatchObject([
    { state: 'retried', reason: 'retry-scheduled', attempt: 2, dueMs: expect.any(Number) },
    { state: 'passed' },
  ]);
  await pass(15_000);
  const [letter] = await run(admin.messages.all('%DLQ%billing'));
  expect((await track(id)).groups[0]).toMatchObject({ state: 'dead-lettered', detail: 'card declined' });
  expect(await run(admin.track('%DLQ%billing', letter!))).toEqual(await track(id));
  handle = succeed;
  await run(admin.deadLetters.redrive('billing'));
  await pass(10_000);
  expect(await where(id)).toEqual({ billing: 'consumed/retry-consumed', shipping: 'passed/committed' });
});

it('tells the messages of a batch apart, and a retry that waits for its group', async () => {
  const { consume, send, where, run, pass } = await trackingFixture();
  const consumer = await consume({}, ({ body }) => (String(body) === 'bad' ? decline() : succeed()));
  const [good, bad] = await send('good', 'bad');
  await pass(6000);
  expect(await where(good!.offsetMessageId)).toEqual({ billing: 'passed/committed' });
  await run(consumer.stop());
  await pass(10_000);
  expect(await where(bad!.messageId)).toEqual({ billing: 'retried/retry-waiting' });
});

it('shows an ordered message as waiting until it is dead-lettered', async () => {
  const { consume, order, where } = await trackingFixture();
  await consume({ ordered: true }, decline);
  await consume({ group: 'limited', ordered: true, maxRetries: 1 }, decline);
  expect(await where(await order())).toEqual({ billing: 'waiting/fetched', limited: 'dead-lettered/dead-letter' });
});

it('does not call a message consumed that a late start or a reset has skipped', async () => {
  const { admin, client, consume, order, where, run, pass } = await trackingFixture();
  await run((await consume({}, succeed)).stop());
  const id = await order();
  await run((await run(admin.offsets.planReset('billing', 'orders', 'end'))).apply());
  await consume({}, succeed);
  await consume({ group: 'last', from: 'last' }, succeed);
  await consume({ group: 'timed', from: new Date(client.host.clock.wallMs()) }, succeed);
  await consume({ group: 'first' }, succeed);
  await pass(30_000);
  const next = await order();
  const skipped = 'unknown/skipped';
  expect(await where(id)).toEqual({ billing: skipped, last: skipped, timed: skipped, first: 'passed/committed' });
  expect(new Set(Object.values(await where(next)))).toEqual(new Set(['passed/committed']));
});

it('does not call a message skipped for a reset backwards, unless it was skipped before', async () => {
  const { admin, client, consume, order, where, run, pass } = await trackingFixture();
  await consume({}, succeed);
  await run((await consume({ group: 'moved' }, succeed)).stop());
  const early = await order();
  await run((await run(admin.offsets.planReset('moved', 'orders', 'end'))).apply());
  await consume({ group: 'moved' }, succeed);
  await consume({ group: 'last', from: 'last' }, succeed);
  await pass(30_000);
  const processed = await order();
  const resetTime = Math.floor(client.host.clock.wallMs());
  await pass(1000);
  const repeated = await order();

  for (const group of ['billing', 'moved', 'last']) {
    await run((await run(admin.offsets.planReset(group, 'orders', resetTime))).apply());
  }
  await pass(30_000);

  const passed = 'passed/committed';
  const skipped = 'unknown/skipped';
  expect(await where(early)).toEqual({ billing: passed, moved: skipped, last: skipped });
  for (const id of [processed, repeated]) {
    expect(await where(id)).toEqual({ billing: passed, moved: passed, last: passed });
  }
});

it('does not call a message consumed once the evidence against that is gone', async () => {
  const { cluster, admin, consume, order, where, run, pass } = await trackingFixture();
  const id = await order();
  await consume({ maxRetries: 0 }, decline);
  await consume({ group: 'last', from: 'last' }, succeed);
  await consume({ group: 'first' }, succeed);
  await pass(15_000);
  await run(admin.topics.delete('%DLQ%billing', { cluster: 'DefaultCluster' }));
  cluster.master!.start();
  await pass(45_000);
  expect(await where(id)).toEqual({
    billing: 'unknown/dead-letters-deleted',
    last: 'unknown/start-unknown',
    first: 'passed/committed',
  });
  expect(await where(await order())).toMatchObject({ last: 'passed/committed' });
});

it('cannot rule out a retry without the key index', async () => {
  const { consume, send, where, pass } = await trackingFixture({ messageIndexEnable: 'false' });
  await consume({}, decline);
  const [receipt] = await send('a');
  await pass(6000);
  expect(await where(receipt!.offsetMessageId)).toEqual({ billing: 'unknown/no-index' });
});

it('uses the offsets of the right replica group, and names what it may not or cannot read', async () => {
  const relayed = await RelayedCluster.start({ hasAccessControl: true });
  const { cluster } = relayed;
  const run = <T>(work: Promise<T>) => settle(cluster, work);
  const client = { host: cluster.client('observer'), nameServers: cluster.namesrvAddress };
  const as = (accessKey: string) => ({ ...client, credentials: { accessKey, secretKey: `${accessKey}-secret` } });
  const admin = new Admin(as('cluster'));
  const options = { ...as('cluster'), group: 'billing', topic, ordered: true };
  await run(new Consumer(options, ({ brokerName }) => (brokerName === B ? decline() : succeed())).start());
  const producer = new Producer(as('cluster'));
  const ids = new Map<string, string>();
  for (const body of 'ab') {
    const { brokerName, messageId } = await run(producer.send({ topic, body }));
    ids.set(brokerName, messageId);
  }
  for (const [username, topics] of [
    ['viewer', '*'],
    ['tenant', topic],
  ] as const) {
    const entries = ['Cluster:*', 'Group:*', `Topic:${topics}`].map((resource) => ({
      resource,
      actions: ['Get'],
      decision: 'Allow',
    }));
    for (const { address } of [relayed.master(A), relayed.master(B)]) {
      await relayed.call(
        {
          code: RequestCode.AUTH_CREATE_USER,
          header: { username },
          body: writeJson({ password: `${username}-secret` }),
        },
        address,
      );
      await relayed.call(
        {
          code: RequestCode.AUTH_CREATE_ACL,
          header: { subject: `User:${username}` },
          body: writeJson({ policies: [{ entries }] }),
        },
        address,
      );
    }
  }
  await cluster.world.run(6000);
  const where = (user: string, brokerName: string) =>
    tracker(cluster, new Admin(as(user)), topic).where(ids.get(brokerName)!);
  expect(await where('viewer', A)).toEqual({ billing: 'passed/committed' });
  expect(await where('viewer', B)).toEqual({ billing: 'waiting/fetched' });
  expect(await where('tenant', A)).toEqual({ billing: 'unknown/failed' });

  const [message] = await run(admin.messages.byId(topic, ids.get(B)!));
  relayed.master(B).machine.freeze(60_000);
  expect(await run(admin.track(topic, message!))).toMatchObject({
    groups: [{ reason: 'unreachable' }],
    unreachable: [B],
  });
});
