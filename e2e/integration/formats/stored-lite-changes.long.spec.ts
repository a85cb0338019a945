// What operators leave for a wildcard group that is offline. See stored-formats.long.spec.ts.
import { LiteConsumer, NonRetryableError } from '@batonmq/client';
import { FORMAT_VERSION } from '@batonmq/host/internals';
import { fixtureDirectory, fixtureNames, readFixture, writeNewFixture, type FileSet } from './fixture-files';
import { outlineOf } from './outline';
import { StoredBroker } from './stored-broker';

const NEWEST = `format-${FORMAT_VERSION}-lite`;
const KEYS = { tieredStorageLevel: 'DISABLE' };
const WILDCARD = { '+lite.bind.topic': 'Hooks', '+lite.sub.wildcard': 'true' };

async function consume(broker: StoredBroker, group: string, declined?: string): Promise<string[]> {
  const { cluster } = broker;
  const bodies: string[] = [];
  const client = { host: cluster.client(group), nameServers: cluster.namesrvAddress };
  const consumer = new LiteConsumer({ ...client, group, topic: 'Hooks' }, ({ body }) => {
    bodies.push(String(body));
    if (String(body) === declined) throw new NonRetryableError('declined');
  });
  await broker.run(consumer.on('error', () => {}).start());
  await cluster.world.run(5000);
  await broker.run(consumer.stop());
  return bodies.sort();
}

/** Leaves a redriven letter and a replay for the group `sender`, and nothing for `auditor`. */
async function writeChanges(): Promise<FileSet> {
  const broker = await StoredBroker.start(undefined, KEYS);
  const { group, admin, address } = broker;
  await group.createTopic('Hooks', '+message.type=LITE');
  for (const groupName of ['sender', 'auditor']) {
    await broker.run(admin.groups.save(address, { groupName, attributes: WILDCARD }));
  }
  for (const body of ['redriven', 'replayed', 'done']) await group.send('Hooks', 1, { __LITE_TOPIC: body }, { body });
  await consume(broker, 'sender', 'redriven');
  await consume(broker, 'auditor');

  await broker.run(admin.deadLetters.redrive('sender'));
  const plan = await broker.run(admin.offsets.planReset('sender', 'Hooks', 0, { liteTopic: 'replayed' }));
  await broker.run(plan.apply());
  await broker.cluster.world.run(10_000);
  return broker.kill().store;
}

it('writes the same files, records and fields as the fixture of its format version', async () => {
  const store = await writeChanges();
  if (process.env['REWRITE'] === '1') writeNewFixture(fixtureDirectory(NEWEST), store);
  expect(outlineOf(store)).toEqual(outlineOf(readFixture(fixtureDirectory(NEWEST))));
});

it.each(fixtureNames(/^format-\d+-lite$/))('the store %s has the letter and the replay of one group', async (name) => {
  const broker = await StoredBroker.start({ store: readFixture(fixtureDirectory(name)), bucket: new Map() }, KEYS);
  await broker.cluster.until(
    'a route',
    10_000,
    () => broker.cluster.nameServers[0]!.service!.groups('Hooks').length > 0,
  );
  expect(await consume(broker, 'sender')).toEqual(['redriven', 'replayed']);
  expect(await consume(broker, 'auditor')).toEqual([]);
});
