import { Consumer, Producer, SimpleConsumer } from '@batonmq/client';
import { Requests } from '@batonmq/protocol';
import { clientFixture, recordingLog, text } from '../support/client-fixture';
import { settle } from '../support/raw-client';
import { A, B, RelayedCluster } from '../support/relayed-cluster';

it('a queue that waits for the lock of a crashed consumer is logged, although errors have a listener', async () => {
  const { cluster, client, member, send, run, consume, until, committed } = await clientFixture();
  const machine = cluster.world.machine('crashes');
  await run(new Consumer({ ...member, host: machine.boot(), ordered: true }, () => {}).start());
  await cluster.world.run(1000);
  machine.kill();
  await send('1');
  const { log, codes } = recordingLog();
  const host = { ...client.host, log: { ...log, child: () => client.host.log } };
  const consumer = await consume({ host, ordered: true }, () => {});
  consumer.on('error', () => {});
  await cluster.world.run(10_000);
  expect(new Set(codes)).toEqual(new Set(['QUEUE_LOCKED']));
  expect((await run(consumer.status())).warnings[0]).toMatchObject({ code: 'QUEUE_LOCKED' });
  await until(() => committed() === 1);
  await cluster.world.run(60_000);
  expect((await run(consumer.status())).warnings).toEqual([]);
});

describe('a moved offset', () => {
  it('is reported after a reset', async () => {
    const { cluster, admin, send, run, consume, until, committed } = await clientFixture();
    await send('1', '2', '3');
    const warnings: string[] = [];
    (await consume({}, () => {})).on('warning', ({ message }) => warnings.push(message));
    await until(() => committed() === 3);
    await run(admin.groups.reset(cluster.master!.address, 'billing', 'orders', { queueId: 0, offset: 1 }));
    await until(() => warnings.length > 0);
    expect(warnings).toEqual([expect.stringContaining('moved from 3 to 1')]);
  });

  it.each([1, 2, 3])('skips none of %d messages in a queue that has begun again', async (count) => {
    const { cluster, client, admin, send, run, consume, until, committed } = await clientFixture();
    const { log, codes } = recordingLog();
    await send('old', 'old');
    const handled: string[] = [];
    await consume({ log, host: cluster.client('consumer') }, (message) => handled.push(text(message)));
    await until(() => committed() === 2);
    cluster.partition(['consumer'], ['broker-1']);
    await cluster.world.run(35_000);
    await run(admin.topics.delete('orders', {}));
    await cluster.createTopic('orders', 1);
    await run(new Producer(client).sendBatch(Array(count).fill({ topic: 'orders', body: 'new' })));
    cluster.heal();
    await until(() => handled.length === 2 + count);
    expect(codes).toContain('OFFSET_MOVED');
  });
});

describe('the subscriptions of a group', () => {
  it.each([
    ['other tags', { subscription: 'paid' }, ['SUBSCRIPTIONS_DIFFER']],
    ['another topic', { topic: 'refunds' }, ['SUBSCRIPTIONS_DIFFER']],
    ['the same tags in another order', { subscription: 'paid||new' }, []],
  ])('are compared with a member that has %s', async (_, other, expected) => {
    const { cluster, consume } = await clientFixture();
    await cluster.createTopic('refunds', 1);
    const { log, codes } = recordingLog();
    await consume({ log, subscription: 'new || paid' }, () => {});
    await consume(other, () => {});
    await cluster.world.run(10_000);
    expect(codes).toEqual(expected);
  });

  it.each(['directly', 'through a proxy'])('are compared for a user who may only subscribe, %s', async (way) => {
    const relayed = await RelayedCluster.start({ hasAccessControl: true });
    const { cluster } = relayed;
    const credentials = { accessKey: 'ann', secretKey: 'password-of-ann' };
    const user = { username: 'ann', password: credentials.secretKey };
    const entries = ['Topic:Orders', 'Group:billing'].map((resource) => ({
      resource,
      actions: ['Sub'],
      decision: 'Allow',
    }));
    for (const { address } of [relayed.master(A), relayed.master(B)]) {
      await relayed.call(Requests.AuthCreateUser.request({ username: 'ann' }, user), address);
      await relayed.call(Requests.AuthCreateAcl.request({ subject: 'User:ann' }, { policies: [{ entries }] }), address);
    }
    const { log, codes } = recordingLog();
    const nameServers = way === 'directly' ? cluster.namesrvAddress : relayed.proxy.nameServer;
    const member = { host: cluster.client('shop'), nameServers, credentials, log, group: 'billing', topic: 'Orders' };
    for (const subscription of ['new', 'paid']) {
      const consumer = new Consumer({ ...member, subscription }, () => {});
      await settle(cluster, consumer.start());
      expect(await settle(cluster, consumer.status())).toMatchObject({ problems: [] });
    }
    await cluster.world.run(6000);
    expect(codes).toEqual(['SUBSCRIPTIONS_DIFFER', 'SUBSCRIPTIONS_DIFFER']);
  });

  it.each([0, 1])('can change in a rolling release, after which member %d is alone and silent', async (kept) => {
    const { cluster, producer, run, consume } = await clientFixture({}, 2);
    const { log, codes } = recordingLog();
    const filters = ['old', 'new'];
    const handled: unknown[] = [];
    const members: Consumer[] = [];
    for (const subscription of filters) {
      members.push(await consume({ log, subscription }, ({ tags }) => handled.push(tags)));
    }
    await run(members[1 - kept]!.stop());
    codes.length = 0;
    for (const tags of [...filters, ...filters].sort()) await run(producer.send({ topic: 'orders', tags, body: 'x' }));
    await cluster.world.run(40_000);
    expect([handled, codes]).toEqual([[filters[kept], filters[kept]], []]);
  });

  it.each([
    [{ subscription: 'paid' }, ['SUBSCRIPTIONS_DIFFER']],
    [{ topic: 'refunds' }, []],
  ])('of pop consumers may differ only in the topic: %j', async (other, expected) => {
    const { cluster, member, run } = await clientFixture();
    await cluster.createTopic('refunds', 1);
    const { log, codes } = recordingLog();
    await run(new SimpleConsumer({ ...member, ...other }).start());
    await run(new SimpleConsumer({ ...member, log }).receive({ timeoutMs: 1000 }));
    expect(codes).toEqual(expected);
  });
});
