import { Admin } from '@batonmq/admin';
import { prometheusText } from '@batonmq/metrics';
import { formatPopHandle, parsePopHandle } from '@batonmq/protocol';
import { RequestCode } from '@batonmq/remoting';
import { PopScenario, type Delivery } from '../support/pop-scenario';
import { settle } from '../support/traffic';

const HOUR_MS = 3_600_000;

/** The group `billing` has popped three messages, which are invisible for a minute. */
async function popped(keys: Record<string, string> = {}, brokers = 1) {
  const at = await PopScenario.start(keys, brokers);
  const { cluster } = at;
  const admin = new Admin({ host: at.host, nameServers: cluster.namesrvAddress });
  for (const body of 'abc') await at.send(body);
  const [a, b, c] = (await at.pop({ invisibleTime: 60_000 })) as [Delivery, Delivery, Delivery];
  async function metric(name: string): Promise<number> {
    let text = '';
    for await (const piece of prometheusText(at.host, cluster.master!.service!.core.metrics)) text += piece;
    const series = text.split('\n').filter((line) => line.startsWith(`rocketmq_consumer_${name}`));
    return series.reduce((sum, line) => sum + Number(line.split(' ').at(-1)), 0);
  }
  return {
    at,
    admin,
    a,
    b,
    c,
    ageMs: () => settle(cluster, metric('lag_latency')),
    /** Checks that the group's statistics, the broker's total and the metrics agree. */
    async lag(): Promise<{ lag: number; inflight: number }> {
      await at.pass(3000);
      const { lag, inflight } = await settle(cluster, admin.lag.of('billing'));
      expect((await settle(cluster, admin.lag.atBroker(cluster.master!.address))).totalDiff).toBe(lag);
      expect(await settle(cluster, metric('lag_messages'))).toBe(lag);
      expect(await settle(cluster, metric('inflight_messages'))).toBe(inflight);
      return { lag, inflight };
    },
    async hide(delivery: Delivery, invisibleTime: number): Promise<Delivery> {
      const { receipt } = delivery;
      const { extFields } = await at.ok(RequestCode.CHANGE_MESSAGE_INVISIBLETIME, { ...receipt, invisibleTime });
      const changes = { popTime: Number(extFields['popTime']), startOffset: Number(receipt['offset']), invisibleTime };
      const extraInfo = formatPopHandle({ ...parsePopHandle(String(receipt['extraInfo']))!, ...changes });
      return { ...delivery, receipt: { ...receipt, extraInfo } };
    },
    async stayOnline(ms: number): Promise<void> {
      const consumerDataSet = [{ groupName: 'billing', subscriptionDataSet: [{ topic: 'Orders', subString: '*' }] }];
      await at.ok(RequestCode.HEART_BEAT, {}, { clientID: 'member', consumerDataSet });
      await at.pass(ms);
    },
    async findings(): Promise<string[]> {
      const { findings } = await settle(
        cluster,
        admin.doctor({ gracePeriodMs: 0, failOn: ['group-stuck', 'no-consumers'] }),
      );
      return findings.filter(({ what }) => what.includes('billing')).map(({ kind }) => kind);
    },
  };
}

it.each(['false', 'true'])('counts a message until its ack (enablePopBufferMerge=%s)', async (enablePopBufferMerge) => {
  const { at, admin, a, b, lag, ageMs, hide } = await popped({ enablePopBufferMerge });
  expect(await lag()).toEqual({ lag: 3, inflight: 3 });
  const renewed = await hide(b, HOUR_MS);
  await at.ack(a, a, b);
  await at.pass(20_000);
  expect(await lag()).toEqual({ lag: 2, inflight: 2 });
  expect(await ageMs()).toBeGreaterThan(20_000);
  const { queues } = await settle(at.cluster, admin.lag.of('billing'));
  expect(queues).toMatchObject([{ brokerOffset: 3, consumerOffset: 3 }]);
  await at.pass(60_000);
  expect(await lag()).toEqual({ lag: 2, inflight: 1 });
  await at.ack(renewed, ...(await at.pop()));
  expect([await lag(), await ageMs()]).toEqual([{ lag: 0, inflight: 0 }, 0]);
});

it.each([
  ['kill', 3],
  ['switch', 3],
  ['stop', 1],
] as const)('keeps counting it after a %s of the master, twice', async (how, brokers) => {
  const { at, a, b, c, lag, hide } = await popped({}, brokers);
  await at.ack(a);
  const renewed = await hide(b, HOUR_MS);
  await at.pass(3000);
  await at.loseMaster(how);
  expect(await lag()).toEqual({ lag: 2, inflight: 2 });
  await at.ack(c);
  await at.pass(120_000);
  await at.loseMaster(how);
  expect(await lag()).toEqual({ lag: 1, inflight: 1 });
  await at.ack(renewed);
  expect(await lag()).toEqual({ lag: 0, inflight: 0 });
});

it('counts revived messages towards the topic that is named', async () => {
  const { at, admin } = await popped();
  await at.pass(80_000);
  expect(await settle(at.cluster, admin.lag.of('billing', { topic: 'Orders' }))).toMatchObject({ lag: 3, inflight: 0 });
});

it('counts a message once after a reset to before it', async () => {
  const { at, lag } = await popped();
  await at.reset(1);
  expect(await lag()).toEqual({ lag: 3, inflight: 1 });
});

it('lets doctor report a handler that hangs, but neither a slow one nor a scheduled retry', async () => {
  const { at, a, b, c, hide, stayOnline, findings } = await popped();
  await hide(a, HOUR_MS);
  await stayOnline(50_000);
  await at.ack(b);
  const renewed = await hide(c, HOUR_MS);
  await stayOnline(50_000);
  expect(await findings()).not.toContain('group-stuck');
  await stayOnline(60_000);
  expect(await findings()).toEqual(['group-stuck']);
  await at.ack(renewed);
  await stayOnline(90_000);
  expect(await findings()).toEqual([]);
});

it('counts the backlog of a removed queue, and reports it only if it is no longer readable', async () => {
  const { at, a, b, c, lag, findings } = await popped();
  await at.ack(a, b, c);
  const topic = { topic: 'Orders', defaultTopic: 'TBW102', readQueueNums: 2, writeQueueNums: 2, perm: 6 };
  await at.ok(RequestCode.UPDATE_AND_CREATE_TOPIC, topic);
  await at.pop();
  await at.send('stranded', {}, { e: 1 });
  await at.createTopic('Orders');
  expect(await lag()).toEqual({ lag: 1, inflight: 0 });
  expect(await findings()).not.toContain('backlog-unreadable');

  // As an earlier release has left it.
  const { topics } = at.cluster.master!.service!.core;
  topics.put({ ...topics.get('Orders')!, readQueueNums: 1 });
  expect(await lag()).toEqual({ lag: 1, inflight: 0 });
  expect(await findings()).toContain('backlog-unreadable');
});

it('keeps the age of a backlog that retention has deleted', async () => {
  const { at, a, b, c, ageMs, findings } = await popped({ fileReservedTime: '72' });
  await at.ack(a, b, c);
  await at.pass(70_000);
  await at.send('unread');
  await at.createTopic('Other');
  for (let n = 0; n < 20; n++) await at.send(Buffer.alloc(4000), {}, { b: 'Other' });
  at.shiftClocks(96 * HOUR_MS);
  for (let round = 0; round < 6; round++) {
    await at.ok(RequestCode.DELETE_EXPIRED_COMMITLOG, {});
    await at.pass(20_000);
  }
  expect(await findings()).toEqual(['messages-expired']);
  expect(await ageMs()).toBeGreaterThan(96 * HOUR_MS);
});
