import { SimpleConsumer } from '@batonmq/client';
import { clientFixture } from '../support/client-fixture';

it.each(['SimpleCQ', 'BatchCQ'])('counts the messages of a batch in a %s, in and out', async (type) => {
  const { admin, cluster, member, producer, consume, run, until } = await clientFixture();
  const { address } = cluster.master!;
  const topic = 'clicks';
  await run(
    admin.topics.save(address, {
      topicName: topic,
      readQueueNums: 1,
      writeQueueNums: 1,
      perm: 6,
      attributes: `+queue.type=${type}`,
    }),
  );
  const status = async (key: string) => Number((await run(admin.brokers.status(address))).get(key));
  const stats = async (name: string, key: string) =>
    (await run(admin.brokers.stats(address, name, key))).statsMinute.sum;
  const stored = () => cluster.master!.service!.core.store.status().putCount;
  const storedBefore = stored();
  const before = await status('msgPutTotalTodayNow');
  await run(producer.sendBatch(Array.from({ length: 10 }, () => ({ topic, body: 'click' }))));
  expect(await status('msgPutTotalTodayNow')).toBe(before + 10);
  expect(stored()).toBe(storedBefore + 10);
  expect(await stats('TOPIC_PUT_NUMS', topic)).toBe(10);

  let handled = 0;
  await consume({ topic }, () => void handled++);
  await until(() => handled === 10);
  await run(new SimpleConsumer({ ...member, topic, group: 'popping' }).receive());
  for (const group of ['billing', 'popping']) expect(await stats('GROUP_GET_NUMS', `${topic}@${group}`)).toBe(10);
  expect(await status('msgGetTotalTodayNow')).toBe(20);
  // The checkpoint of the pop is no message.
  expect(await status('msgPutTotalTodayNow')).toBe(before + 10);
});
