import { Consumer, NonRetryableError, SuspendError } from '@batonmq/client';
import { EXPIRING, PARENT, liteFixture, never, numbers } from './fixture';

const WILDCARD = { '+lite.sub.wildcard': 'true' };
const YEAR_MS = 365 * 86_400_000;

const decline = (): never => {
  throw new NonRetryableError('declined');
};

describe.each([
  ['wildcard', WILDCARD],
  ['subscribing', {}],
])('a %s group', (kind, attributes) => {
  async function fixture(properties: Record<string, string> = {}) {
    const at = await liteFixture(attributes, properties);
    return {
      ...at,
      async start(...args: Parameters<typeof at.consume>) {
        const started = await at.consume(...args);
        if (kind !== 'wildcard') for (const name of ['a', 'b']) await at.run(started.consumer.subscribe(name));
        await at.cluster.world.run(3000);
        return started;
      },
      async reset(to: number | 'end' | { offset: number }, liteTopic?: string) {
        const plan = await at.run(at.admin.offsets.planReset('gateway', PARENT, to, { liteTopic }));
        await at.run(plan.apply());
        await at.cluster.world.run(3000);
        return plan;
      },
      lag: async (group = 'gateway') => (await at.run(at.admin.lag.of(group))).lag,
    };
  }

  it('replays one lite topic from a time, and all from their start', async () => {
    const { cluster, client, send, start, reset } = await fixture();
    await send('a', '0');
    await send('b', 'other');
    const { bodies } = await start('worker');
    const sinceMs = client.host.clock.wallMs();
    await send('a', '1', '2');
    await cluster.world.run(3000);

    expect(await reset(sinceMs, 'a')).toMatchObject({ replayed: 2, skipped: 0 });
    expect([bodies('a'), bodies('b')]).toEqual([['0', '1', '2', '1', '2'], ['other']]);
    expect(await reset(0)).toMatchObject({ replayed: 4 });
    expect([bodies('a').slice(5), bodies('b')]).toEqual([numbers(3), ['other', 'other']]);
  });

  it('gets a replay and a redriven letter that were asked for while it was offline, from the next master', async () => {
    const { cluster, admin, run, send, start, reset, failover, lag } = await fixture();
    await send('a', '0', '1');
    await send('b', 'bad');
    const first = await start('first', {}, ({ liteTopic }) => (liteTopic === 'b' ? decline() : undefined));
    await cluster.world.run(40_000);
    await run(first.consumer.stop());

    await reset({ offset: 1 }, 'a');
    expect(await run(admin.deadLetters.redrive('gateway'))).toBe(1);
    expect(await lag()).toBe(2);
    await failover();
    const { bodies } = await start('second');
    expect([bodies('a'), bodies('b'), await lag()]).toEqual([['1'], ['bad'], 0]);
  });

  it('is resumed without an attempt, but not beside a running handler', async () => {
    const { cluster, admin, run, send, start } = await fixture();
    await send('a', '0', '1');
    await send('b', 'running');
    let isSuspended = true;
    const { received, bodies } = await start('worker', {}, ({ liteTopic }) => {
      if (liteTopic === 'b') return never();
      if (isSuspended) throw new SuspendError(YEAR_MS);
      return undefined;
    });
    isSuspended = false;

    const resume = (liteTopic: string) =>
      run(
        admin.liteTopics.reset(cluster.master!.address, {
          group: 'gateway',
          topic: PARENT,
          liteTopic,
          isPreview: false,
        }),
      );
    expect((await resume('a')).blockedMs).toBe(0);
    expect((await resume('b')).blockedMs).toBeGreaterThan(0);
    await cluster.world.run(3000);
    expect([bodies('a'), bodies('b')]).toEqual([['0', '0', '1'], ['running']]);
    expect(received.map(({ attempt }) => attempt)).toEqual([1, 1, 1, 1]);
  });

  it('is the only one that gets, or is owed, its redriven letter, which can fail again', async () => {
    const { cluster, client, admin, run, send, start, createGroup, lag } = await fixture();
    for (const group of ['online', 'stopped', 'behind']) await createGroup(group, attributes);
    const plain: string[] = [];
    await run(
      new Consumer({ ...client, group: 'plain', topic: PARENT }, ({ body }) => void plain.push(String(body))).start(),
    );
    await send('a', 'bad');
    const own = await start('worker', {}, ({ body }) => (String(body) === 'bad' ? decline() : undefined));
    const online = await start('online', { group: 'online' });
    await run((await start('stopped', { group: 'stopped' })).consumer.stop());

    for (let round = 0; round < 2; round++) {
      expect(await run(admin.deadLetters.redrive('gateway'))).toBe(1);
      await cluster.world.run(3000);
    }
    expect([await lag(), await lag('online'), await lag('stopped')]).toEqual([0, 0, 0]);
    const { backlogs } = await run(admin.owedMessagesOf(cluster.master!.address));
    expect(backlogs.map(({ group }) => group)).not.toContain('stopped');

    await send('a', 'next');
    const behind = await start('behind', { group: 'behind' });
    expect(own.bodies()).toEqual(['bad', 'bad', 'bad', 'next']);
    expect(own.received[2]).toMatchObject({
      topic: PARENT,
      liteTopic: 'a',
      attempt: 1,
      messageId: own.received[0]!.messageId,
    });
    for (const bodies of [online.bodies(), behind.bodies(), plain]) expect(bodies).toEqual(['bad', 'next']);
  });

  it('gets a letter whose lite topic has expired', async () => {
    const { cluster, admin, run, send, start, until, ends } = await fixture(EXPIRING);
    await send('a', 'bad');
    let calls = 0;
    const { bodies } = await start('worker', {}, () => (calls++ === 0 ? decline() : undefined));
    await until(() => ends('a').every((end) => end === 0));
    await run(admin.deadLetters.redrive('gateway'));
    await cluster.world.run(3000);
    expect([bodies(), ends('a')]).toEqual([
      ['bad', 'bad'],
      [1, 1],
    ]);
  });
});

it('waits for the measurement of a large parent, and does not report an old one', async () => {
  const { cluster, admin, run, send, sendToEach } = await liteFixture(WILDCARD);
  await sendToEach(numbers(2100), String);
  expect((await run(admin.lag.of('gateway'))).lag).toBe(2100);
  await send('a', 'more');
  await cluster.world.run(130_000);
  expect((await run(admin.lag.of('gateway'))).lag).toBe(2101);
});

it('shows an offline group with a backlog to doctor and the console', async () => {
  const { admin, run, send } = await liteFixture(WILDCARD);
  await send('a', '0', '1');
  const config = await run(admin.groups.findConfig((await run(admin.brokers.masters()))[0]!.address, 'gateway'));
  const detail = await run(admin.views.group('gateway', undefined, config));
  expect(detail).toMatchObject({ lag: 2, lagMs: expect.any(Number) });
  expect(admin.views.groupWarnings('gateway', detail)).toMatchObject([{ kind: 'no-consumers', values: { lag: 2 } }]);
});
