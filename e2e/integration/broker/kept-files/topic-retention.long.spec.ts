import { Requests } from '@batonmq/protocol';
import { RemotingClient, call } from '@batonmq/remoting';
import { text } from '../../support/client-fixture';
import { keepingDisk, type KeepingDisk } from './keeping-disk';

const HOUR_MS = 3_600_000;

const stored = async (at: KeepingDisk, topic = 'audit') =>
  (await at.run(at.admin.messages.all(topic))).map((message) => text(message).trim());

async function passHours(at: KeepingDisk, hours: number): Promise<void> {
  at.cluster.world.shiftWallClocks(hours * HOUR_MS);
  // A step of the clock counts only after an hour.
  for (const { service } of at.cluster.brokers) {
    Object.assign(service!.store.expiryClock, { trustedOffsetMs: Infinity });
  }
  await at.pass(80_000);
}

const setKeptFiles = (at: KeepingDisk, isOn: boolean) =>
  at.run(
    call(
      new RemotingClient(at.client.host),
      at.cluster.master!.address,
      Requests.SetKeptFiles,
      { isOn },
      undefined,
      3000,
    ),
  );

describe.each([
  ['the default retention', {}],
  ['fileReservedTime', { fileReservedTime: '24' }],
  ['forced cleaning', { cleanFileForciblyEnable: 'true' }],
])('beside %s', (_name, brokerProperties) => {
  it('a longer reserve.time keeps consumed messages on a full disk, until it ends', async () => {
    const at = await keepingDisk({ brokerProperties });
    await at.setAttributes('audit', '+reserve.time=200');
    const first = await at.record(2);
    await at.sendFiles(3);
    await at.catchUp();
    await at.readAudit();
    await at.passDays();
    const second = await at.record(2);
    await at.readAudit();
    await at.sendFiles(3);
    await at.catchUp();
    at.fillTo(92);
    await at.pass();
    at.fillTo(0);
    expect([at.files(), await stored(at)]).toEqual([
      [1, 1],
      [...first, ...second],
    ]);

    await passHours(at, 110);
    expect(await stored(at)).toEqual(second);
    expect(await at.run(at.admin.messages.byKey('audit', 'a0'))).toEqual([]);
    await passHours(at, 100);
    expect([await stored(at), at.cluster.brokers.map(at.keptNames)]).toEqual([[], [[], []]]);
  });
});

it('a shorter reserve.time ends unread messages, which then hold no file', async () => {
  const at = await keepingDisk();
  await at.setAttributes('orders', '+reserve.time=2');
  await at.sendFiles(3);
  await passHours(at, 3);
  const young = await at.sendFiles(0.25);
  expect(await stored(at, 'orders')).toEqual(young);
  const { warnings, findings } = await at.run(at.admin.doctor({ gracePeriodMs: 0 }));
  expect([...warnings, ...findings].map(({ kind }) => kind).join()).toContain('expired');

  at.fillTo(87);
  await at.pass();
  expect([at.files(), at.cluster.brokers.map(at.keptNames)]).toEqual([
    [1, 1],
    [[], []],
  ]);
  expect(await at.catchUp()).toEqual(young);
});

it('a set fileReservedTime ends kept messages too', async () => {
  const at = await keepingDisk({ brokerProperties: { fileReservedTime: '24' } });
  const bodies = await at.record(2);
  await at.squeeze();
  expect(await stored(at)).toEqual(bodies);
  await passHours(at, 25);
  expect([await stored(at), at.cluster.brokers.map(at.keptNames)]).toEqual([[], [[], []]]);
});

it('a disk that a reserve.time fills rejects sends, and names the topic', async () => {
  const at = await keepingDisk();
  await at.setAttributes('audit', '+reserve.time=200');
  const bodies = await at.sendFiles(6, { topic: 'audit' });
  await at.readAudit();
  await at.passDays();
  at.fillTo(92);
  await at.pass();
  expect(await at.rejection()).toMatch(/reserve.time of audit .* retention -t audit/);
  expect(await stored(at)).toEqual(bodies);
  expect(await at.run(at.admin.owedMessagesOf(at.address))).toMatchObject({ retainedTopics: ['audit'] });
});

it.each([
  ['+message.type=LITE', 'lite.topic.expiration'],
  ['+cleanup.policy=COMPACTION', 'compacted'],
])('reserve.time is rejected beside %s', async (attribute, reason) => {
  const at = await keepingDisk({ brokers: 1 });
  await expect(at.setAttributes('special', `${attribute},+reserve.time=5`)).rejects.toThrow(reason);
});

describe('a group that does not keep files', () => {
  const brokerProperties = { keepFilesInNewGroup: 'false' };
  const formats = (at: KeepingDisk) => at.cluster.brokers.map(({ service }) => service!.store.format.written);

  it('stays in its format on a full disk, and rejects reserve.time, until it is told to', async () => {
    const at = await keepingDisk({ brokerProperties });
    const bodies = await at.record(1);
    await at.squeeze();
    expect([at.deletedFiles(), formats(at), at.states()]).toEqual([
      [0, 0],
      [1, 1],
      ['off', 'off'],
    ]);
    await expect(at.setAttributes('audit', '+reserve.time=200')).rejects.toThrow('mqadmin keepFiles');

    await setKeptFiles(at, true);
    await at.squeeze();
    expect([at.files(), formats(at), at.states()]).toEqual([
      [1, 1],
      [4, 4],
      ['complete', 'complete'],
    ]);
    expect(await at.readAudit()).toEqual(bodies);
  });

  it('any more serves its kept files until they are consumed', async () => {
    const at = await keepingDisk();
    await at.setAttributes('orders', '+reserve.time=5');
    await expect(setKeptFiles(at, false)).rejects.toThrow('reserve.time of orders');
    await at.setAttributes('orders', '-reserve.time');
    const bodies = await at.record(1);
    await at.squeeze();
    await setKeptFiles(at, false);

    bodies.push(...(await at.record(1)));
    await at.squeeze();
    expect(Math.min(...at.files())).toBeGreaterThan(2);
    expect(await at.readAudit()).toEqual(bodies);
    await at.pass(130_000);
    expect([at.states(), at.cluster.brokers.map(at.keptNames)]).toEqual([
      ['off', 'off'],
      [[], []],
    ]);
  });
});
