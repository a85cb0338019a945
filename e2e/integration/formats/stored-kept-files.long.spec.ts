// Tiered storage excludes kept files, so they have a fixture of their own. See stored-formats.long.spec.ts.
import { FORMAT_VERSION } from '@batonmq/host/internals';
import { RequestCode } from '@batonmq/remoting';
import { fixtureDirectory, fixtureNames, readFixture, writeNewFixture, type FileSet } from './fixture-files';
import { outlineOf } from './outline';
import { StoredBroker } from './stored-broker';

const NEWEST = `format-${FORMAT_VERSION}-kept`;
const KEYS = { tieredStorageLevel: 'DISABLE', messageDelayLevel: '1s 10m' };

/** Leaves a retained topic, a half-read one, a lite topic and a delayed message in kept files. */
async function writeKeptFiles(): Promise<FileSet> {
  const broker = await StoredBroker.start(undefined, KEYS);
  const { group, cluster, admin, address } = broker;
  const commit = (commitOffset: string) =>
    broker.must(RequestCode.UPDATE_CONSUMER_OFFSET, {
      consumerGroup: 'billing',
      topic: 'Orders',
      queueId: '0',
      commitOffset,
    });
  await group.createTopic('Audit', '+reserve.time=1000000');
  await group.createTopic('Replies', '+message.type=LITE');
  for (const topic of ['Orders', 'Later']) await group.createTopic(topic, '');
  await broker.run(admin.groups.save(address, { groupName: 'billing' }));
  await broker.run(admin.groups.save(address, { groupName: 'gateway', attributes: { '+lite.bind.topic': 'Replies' } }));
  for (const body of ['one', 'two', 'three']) {
    for (const topic of ['Audit', 'Orders']) await group.send(topic, 1, { KEYS: body }, { body });
  }
  await commit('0');
  await group.send('Replies', 1, { __LITE_TOPIC: 'session' }, { body: 'reply' });
  await group.send('Later', 1, { DELAY: '2' }, { body: 'delayed' });
  await group.send('broker-a', 20, {}, { body: 'x'.repeat(3000) });

  const { disk } = group.master.machine;
  disk.foreignBytes = 0.87 * disk.capacityBytes;
  await cluster.until('the files are converted', 30_000, () => broker.core.store.log.minOffset() > 0);
  await commit('1');
  await cluster.world.run(20_000);
  return broker.kill().store;
}

it('writes the same files, records and fields as the fixture of its format version', async () => {
  const store = await writeKeptFiles();
  if (process.env['REWRITE'] === '1') writeNewFixture(fixtureDirectory(NEWEST), store);
  // The name of a kept file has a random part.
  const outline = (files: FileSet) =>
    outlineOf(new Map([...files].map(([path, bytes]) => [path.replace(/^kept\/.*/, 'kept/'), bytes])));
  expect(outline(store)).toEqual(outline(readFixture(fixtureDirectory(NEWEST))));
});

it.each(fixtureNames(/^format-\d+-kept$/))('the store %s has its kept messages', async (name) => {
  const broker = await StoredBroker.start({ store: readFixture(fixtureDirectory(name)), bucket: new Map() }, KEYS);
  expect([broker.core.store.minOffsetInQueue('Audit', 0), broker.core.kept.state]).toEqual([3, 'complete']);
  expect(await broker.pull('Audit')).toEqual(['one', 'two', 'three']);
  expect([await broker.pull('Orders'), await broker.pull('Orders', 1)]).toEqual([[], ['two', 'three']]);
  const query = { topic: 'Audit', key: 'two', maxNum: '9', beginTimestamp: '0', endTimestamp: String(2 ** 50) };
  expect(String((await broker.must(RequestCode.QUERY_MESSAGE, query)).body)).toContain('two');
  expect(await broker.consumeLite('session')).toEqual(['reply']);

  await broker.cluster.world.run(600_000);
  expect(await broker.pull('Later')).toEqual(['delayed']);
});
