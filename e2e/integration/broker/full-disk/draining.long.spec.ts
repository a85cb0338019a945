import { text } from '../../support/client-fixture';
import { fillingDisk } from './filling-disk';

const GIVE_UP = 'mqadmin giveUpMessages -b broker-a -t orders -g billing';
const RELEASE = `${GIVE_UP} -n 10.0.0.1:9876`;

it('names the holder and its remedy before sends stop, in the rejection, and in a metric', async () => {
  const at = await fillingDisk({ brokers: 2 });
  const held = () => [
    ...(at
      .master()
      .metrics.find(({ name }) => name === 'batonmq_storage_held')!
      .read() as []),
  ];
  await at.sendFiles(4);
  await at.pass();
  expect([await at.holders(), held()]).toEqual([[], []]);

  at.fillTo(77);
  await at.pass();
  expect(await at.holders()).toMatchObject([{ kind: 'space-held-by-group', remedy: expect.stringContaining(GIVE_UP) }]);
  expect(held()).toMatchObject([{ labels: { consumer_group: 'billing', topic: 'orders', release: RELEASE } }]);
  expect(await at.rejection()).toBe('');

  at.fillTo(92);
  await at.pass(2000);
  expect(await at.rejection()).toMatch(
    /the disk is full: the group billing has not read the oldest messages of orders/,
  );
  expect(await at.rejection()).toContain(GIVE_UP);

  await at.followAdvice();
  await at.pass();
  expect([at.files(), await at.holders(), held()]).toEqual([[1, 1], [], []]);
  expect(await at.rejection()).toContain('no log file can be deleted now');
});

it('accepts sends again by itself on a disk that other programs keep 88 % full', async () => {
  const at = await fillingDisk();
  const { disk } = at.cluster.master!.machine;
  await at.pass(70_000);
  // The log may grow by about ten files.
  disk.capacityBytes = 8_000_000;
  disk.foreignBytes = 0.88 * disk.capacityBytes - disk.usedBytes();

  const sent: string[] = [];
  while ((await at.rejection()) === '') {
    sent.push('probe', ...(await at.sendFiles(1).catch(() => [])));
    await at.pass(1100);
  }
  expect(await at.catchUp()).toEqual(expect.arrayContaining(sent));
  await at.pass();
  expect(await at.rejection()).toBe('');
});

it('serves retries, ordered consumers, delay levels and recalls while it rejects sends', async () => {
  const at = await fillingDisk();
  await at.send('fails once', 'fails always');
  await at.run(at.producer.send({ topic: 'orders', body: 'delayed', delayLevel: 3 }));
  const receipt = await at.run(at.producer.send({ topic: 'orders', body: 'recalled', delayMs: 20_000 }));
  at.fillTo(95);
  await at.pass(2000);
  expect(await at.rejection()).toContain('the disk is full');
  await at.run(at.producer.recall('orders', receipt));

  const seen: string[] = [];
  const consumer = await at.consume({ maxRetries: 1 }, (message) => {
    seen.push(text(message));
    if (text(message) === 'fails always' || seen.length === 1) throw new Error('declined');
  });
  consumer.on('error', () => {});
  await at.pass();
  expect(seen.sort()).toEqual(['delayed', 'fails always', 'fails always', 'fails once', 'fails once']);
  expect((await at.deadLetters()).map(text)).toEqual(['fails always']);
  expect(await at.catchUp({ group: 'ledger', ordered: true })).toEqual([
    'first',
    'fails once',
    'fails always',
    'delayed',
  ]);
});

it('keeps the last space for the changes that an operator needs', async () => {
  const at = await fillingDisk();
  await at.run(at.producer.send({ topic: 'orders', body: 'reminder', delayMs: 5000 }));
  at.fillTo(99);
  await at.pass();
  expect(await at.catchUp()).toEqual([]);
  await at.run(at.admin.groups.save(at.address, { groupName: 'shipping' }));

  at.fillTo(97);
  await at.pass(3000);
  expect(await at.catchUp()).toEqual(['reminder']);
});
