import { Producer } from '@batonmq/client';
import { Scene } from './scene';

jest.mock('@batonmq/host', () => ({ ...jest.requireActual<object>('@batonmq/host'), nodeHost: () => Scene.operator }));

it('an export names the messages that expire while it runs, and has the later ones', async () => {
  const deleteWhen = Array.from({ length: 24 }, (_, hour) => String(hour).padStart(2, '0')).join(';');
  const scene = new Scene({ mappedFileSizeCommitLog: '65536', fileReservedTime: '1', deleteWhen });
  await scene.startCluster();
  await scene.must('updateTopic -b {a} -t orders -r 1 -w 1');
  const producer = new Producer(scene.optionsOf('shop'));
  for (let index = 0; index < 400; index++) {
    await scene.finish(producer.send({ topic: 'orders', body: `#${index}#`.padEnd(1000) }));
  }
  await scene.finish(producer.stop());
  await scene.cluster.world.run(3_500_000);

  await scene.must('updateQuota -c DefaultCluster -u admin --readBytes 1000');
  const { code, text } = await scene.run('exportMessages -t orders');
  scene.stop();
  expect(text.split('\n')[0]).toMatch(/offsets \d+ to \d+ in queue 0 of orders on broker-a expired.*incomplete/);
  expect([code, text.includes('#0#'), text.includes('#399#')]).toEqual([1, true, true]);
});
