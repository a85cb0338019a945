import { RequestCode } from '@batonmq/remoting';
import { COMPACTED, Group } from '../../support/replica-group';

const topicList = Array.from({ length: 12 }, (_, index) => `Prices${index}`);

afterEach(() => jest.restoreAllMocks());

async function filled(body: string) {
  const group = await Group.start(
    { compactionMappedFileSize: '460', compactionCqMappedFileSize: '92' },
    { brokers: 1 },
  );
  for (const topic of topicList) {
    await group.createTopic(topic, COMPACTED);
    await group.send(topic, 1, {}, { body });
  }
  await group.cluster.world.run(20_000);
  const { files } = group.cluster.client('observer');
  const stage = jest.spyOn(Object.getPrototypeOf(files) as typeof files, 'stage');
  const writes = (): number => stage.mock.calls.filter(([path]) => path.endsWith('/position-checkpoint')).length;
  return { group, writes };
}

it('writes the checkpoint once for a list of deleted topics', async () => {
  const { group, writes } = await filled('m');
  expect(group.count('Prices3')).toBe(1);
  const deleted = await group.invoke(RequestCode.DELETE_TOPIC_IN_BROKER_LIST, {}, JSON.stringify({ topicList }));
  expect([deleted.code, writes()]).toEqual([0, 1]);
  await group.createTopic('Prices3', COMPACTED);
  await group.powerCycle();
  expect(group.count('Prices3')).toBe(0);
});

it('writes the checkpoint once at a start with queues whose last message was not copied', async () => {
  const { group, writes } = await filled('too large'.repeat(100));
  await group.powerCycle();
  expect(writes()).toBe(1);
});
