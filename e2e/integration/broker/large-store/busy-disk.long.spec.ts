import { ColdGroup, range } from './cold-group';

it('timer messages are punctual while 16 groups saturate the disk', async () => {
  const groups = 16;
  const queuesPerGroup = 4;
  const cold = await ColdGroup.start(groups * queuesPerGroup, { accessMessageInMemoryMaxRatio: '0' });
  const { world } = cold.cluster;
  await cold.group.createTopic('Reminders', '', 1);
  for (let round = 0; round < 8; round++) {
    await cold.all(groups * queuesPerGroup, (queueId) => cold.send('Orders', queueId, {}));
  }
  const dueMs = world.now() + 13_000;
  for (let index = 0; index < 5; index++) {
    await cold.run(cold.send('Filler', 0, {}, 0, 'x'.repeat(60_000)));
    await cold.run(cold.send('Reminders', 0, { TIMER_DELAY_SEC: 13 }));
  }
  await cold.age();
  const { store } = cold.broker;
  const load = jest.spyOn(store.reads.loader, 'load');
  cold.group.master.machine.disk.slow(200);

  await world.run(dueMs - 1000 - world.now());
  let unanswered = groups * queuesPerGroup;
  for (const queueId of range(unanswered)) {
    void cold.pull(queueId, 0, { consumerGroup: `lagging-${queueId % groups}` }).then(() => unanswered--);
  }
  await cold.cluster.until('the delivery', 3000, () => store.maxOffsetInQueue('Reminders', 0) === 5);
  expect(unanswered).toBeGreaterThan(groups);
  const owners = new Set(load.mock.calls.map(([, owner]) => owner));
  expect([...owners].filter((owner) => typeof owner === 'string')).toHaveLength(groups);
});

it('writing the timer wheel waits for none of its uncached pages', async () => {
  const cold = await ColdGroup.start(1);
  // A page has 128 slots.
  const schedule = () => cold.all(100, (page) => cold.send('Orders', 0, { TIMER_DELAY_SEC: 600 + 128 * page }, 0, 'm'));
  await schedule();
  await cold.evict();
  const wheel = () => cold.broker.core.host.files.stat('/store/timerwheel')!;
  const { modifiedMs } = wheel();
  await schedule();
  await cold.cluster.until('the wheel is written', 20_000, () => wheel().modifiedMs > modifiedMs);
  expect(cold.violations).toEqual([]);
});

it('a sync of all queues appends to their uncached ends in slices', async () => {
  const queues = 100;
  const cold = await ColdGroup.start(queues);
  const sendToEach = () => cold.all(queues, (queueId) => cold.send('Orders', queueId, {}, 0, 'm'));
  await sendToEach();
  await cold.evict();
  await sendToEach();
  await cold.run(cold.broker.store.syncQueues());
  expect(cold.violations).toEqual([]);
});

it('deleteExpiredCommitLog awaits the scan of many timers, and names what keeps a file', async () => {
  const cold = await ColdGroup.start(1, { mappedFileSizeCommitLog: String(128 << 10), keepFilesInNewGroup: 'false' });
  await cold.age();
  const { log } = cold.broker.store;
  const timersFile = log.maxOffset() - (log.maxOffset() % log.fileSize);
  expect(timersFile / log.fileSize).toBeGreaterThan(cold.broker.store.options.deleteFileBatchMax);
  for (let round = 0; round < 8; round++) {
    await cold.all(1000, () => cold.send('Orders', 0, { TIMER_DELAY_SEC: 3600 }, 0, 'm'));
  }

  const deletion = cold.run(cold.admin.brokers.deleteExpiredCommitLog(cold.group.master.address));
  await expect(deletion).rejects.toThrow('it is still needed for timer messages');
  expect(log.minOffset()).toBe(timersFile);
});
